// Goal: catch changes that make the brokers copy a batch more often. If a change saves a copy,
// lower the limits in this test. test/sim/storage/batch-costs checks the other costs of a batch.
// Method: three real brokers count the bytes that pass through the copy functions. Batches are sent
// one at a time. The count is rounded to whole copies, because other traffic grows with the time.
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { batchOf } from '../../support/sim-broker.ts';

/** Enough to hide what is copied only once, such as the responses that compare the clocks. */
const BATCHES = 2000;

/**
 * Returns a script that counts the bytes that a broker copies in memory, and appends the total to
 * `path` on exit. Copies smaller than half a batch are ignored, because they are only headers.
 */
const counter = (path: string, batchBytes: number): string => `
  let copied = 0;
  const note = (bytes) => { if (bytes >= ${batchBytes / 2}) copied += bytes; };
  const wrap = (owner, name, bytesOf) => {
    const real = owner[name];
    owner[name] = function (...args) {
      const result = real.apply(this, args);
      note(bytesOf(result, args));
      return result;
    };
  };
  const typed = Object.getPrototypeOf(Uint8Array.prototype);
  wrap(typed, 'set', (_, [source]) => source.length);
  wrap(typed, 'slice', (result) => result.length);
  wrap(Buffer.prototype, 'copy', (count) => count);
  wrap(Buffer, 'concat', (result) => result.length);
  process.on('exit', () => require('node:fs').appendFileSync(${JSON.stringify(path)}, copied + '\\n'));`;

// Three of the copies are deliberate: each broker keeps the batch in a pooled slab.
test.each([
  [1024, 10],
  [16 * 1024, 5],
])('the brokers copy a batch of %i bytes at most %d times', async (batchBytes, copiesMax) => {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-copies-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const [program, counts] = [join(directory, 'count.cjs'), join(directory, 'counts')];
  writeFileSync(program, counter(counts, batchBytes));
  const wrapper = ['env', `NODE_OPTIONS=--require ${JSON.stringify(program)}`];
  await using cluster = await ClusterProcesses.start({ environmentOf: () => ({ wrapper }) });
  const tp = { topic: 'copied', partition: 0 };
  await cluster.createTopic(tp.topic, 1);
  const connection = await cluster.client(await cluster.leaderOf(tp));
  const records = batchOf('x'.repeat(batchBytes));
  for (let n = 0; n < BATCHES; n += 1) {
    await connection.produce({ ...tp, records, acks: -1, timeoutMs: 30_000 });
  }
  for (const nodeId of cluster.nodeIds) await cluster.stopBroker(nodeId);
  const lines = readFileSync(counts, 'utf8').trim().split('\n');
  expect(lines).toHaveLength(3);
  const copies = lines.reduce((sum, line) => sum + Number(line), 0) / BATCHES / records.length;
  expect(Math.round(copies)).toBeLessThanOrEqual(copiesMax);
  expect(copies).toBeGreaterThan(copiesMax / 2);
});
