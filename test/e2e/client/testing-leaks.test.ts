// Goal: a hundred consecutive clusters in one process leak nothing, even if brokers were killed and
// links cut. Method: a separate process that inspects its own resources after every tenth cluster.
import { removeSync } from 'fs-extra/esm';
import { execFile } from 'node:child_process';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { expect, it, onTestFinished } from 'vitest';
import { builtCommand } from '../../support/built-command.ts';
import { TEST_MS_MAX, WAIT_MS_MAX } from '../../support/time-limits.ts';

const SCRIPT = fileURLToPath(new URL('testing-hundred-clusters.mjs', import.meta.url));
const CLUSTERS = 100;
/**
 * The allowed heap growth between the first and the last clusters of the test. Some growth is
 * normal, because V8 compiles code early on. If every cluster leaked, the heap would grow by about
 * twenty times this limit.
 */
const HEAP_BYTES_MAX = 4_000_000;

interface Look {
  readonly resources: readonly string[];
  readonly listeners: readonly string[];
  readonly directories: readonly string[];
  readonly heapBytes: number;
}

it('starting and stopping a hundred test clusters leaks no handles, timers, listeners, directories or memory', async () => {
  const module = join(dirname(await builtCommand()), '../library/testing.mjs');
  // Use a separate directory, so that it contains only this process's clusters.
  const temporary = mkdtempSync(join(tmpdir(), 'flotilla-leaks-'));
  onTestFinished(() => removeSync(temporary));
  const { stdout } = await promisify(execFile)(
    process.execPath,
    ['--expose-gc', SCRIPT, module, String(CLUSTERS)],
    { timeout: TEST_MS_MAX, env: { ...process.env, TMPDIR: temporary } },
  );
  const { before, looks } = JSON.parse(stdout) as { before: Look; looks: Look[] };
  expect(looks).toHaveLength(CLUSTERS / 10);
  for (const look of looks) {
    expect(look.resources).toEqual(before.resources);
    expect(look.directories).toEqual(before.directories);
    expect(look.listeners).toEqual(looks[0]!.listeners);
  }
  expect(leastHeap(looks.slice(-3)) - leastHeap(looks.slice(0, 3))).toBeLessThan(HEAP_BYTES_MAX);
});

it('the process exits even if a failed test left clients open', async () => {
  const module = join(dirname(await builtCommand()), '../library/testing.mjs');
  const script = `
    import { startCluster } from ${JSON.stringify(module)};
    const cluster = await startCluster({ brokers: 1, topics: { orders: 1 } });
    const kafka = cluster.kafka({ logLevel: 0 });
    await kafka.producer().connect();
    const consumer = kafka.consumer({ groupId: 'kitchen' });
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'] });
    await consumer.run({ eachMessage: () => Promise.resolve() });
    await cluster[Symbol.asyncDispose]();
    console.log('disposed');`;
  const ended = promisify(execFile)(process.execPath, ['--input-type=module', '--eval', script], {
    timeout: WAIT_MS_MAX,
  });
  await expect(ended).resolves.toMatchObject({ stdout: 'disposed\n' });
});

/**
 * Returns the smallest heap size among the samples. A single sample can be too high if it was taken
 * while a cluster was still shutting down.
 */
function leastHeap(looks: readonly Look[]): number {
  return Math.min(...looks.map((look) => look.heapBytes));
}
