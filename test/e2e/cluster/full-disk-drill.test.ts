/**
 * Goal: an operator who does only what `cluster health` says gets full disks working again, and
 * keeps the newest records. Method: three brokers with default settings fill their own small file
 * systems with one topic. Mounting these requires root.
 */
import { statSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { LoopDisk } from '../../support/loop-disk.ts';
import { flotilla } from '../../support/run-command.ts';
import { readAll } from '../../support/sim-broker.ts';

const DISK = { bytes: 256 * 1024 * 1024 };
const VALUE_BYTES = 500_000;

test.skipIf(process.getuid?.() !== 0)(
  'the advice for full disks works when it is followed',
  async () => {
    using first = new LoopDisk(DISK);
    using second = new LoopDisk(DISK);
    using third = new LoopDisk(DISK);
    const mounts = [first, second, third].map(({ mountPoint }) => mountPoint);
    await using cluster = await ClusterProcesses.start({
      environmentOf: (nodeId) => ({ dataRoot: mounts[nodeId - 1]! }),
    });
    const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
    const run = async (...args: string[]) => {
      const { code, stdout, stderr } = await flotilla(args, { env });
      return { code, text: `${String(stdout)}${stderr}` };
    };
    const acknowledged = new Map<number, string>();
    let sent = 0;
    const write = async (): Promise<boolean> => {
      const label = `record ${(sent += 1)}`;
      const builder = new BatchBuilder();
      builder.append({
        key: null,
        value: Buffer.from(label.padEnd(VALUE_BYTES)),
        timestampMs: Date.now(),
      });
      const request = { topic: 'events', partition: 0, acks: -1, timeoutMs: 5000 } as const;
      const receipt = await cluster.ask((client) =>
        client.produce({ ...request, records: builder.finish() }),
      );
      acknowledged.set(receipt.baseOffset, label);
      return true;
    };
    await cluster.createTopic('events');
    await cluster.createTopic('small');
    // A broker makes its reserve during its first seconds.
    await cluster.until('the reserves are there', async () =>
      cluster.places.every(({ dataPath }) => statSync(join(dataPath, 'reserve')).size === 16 << 20),
    );
    await cluster.until('the disks are full', async () => {
      try {
        for (;;) await write();
      } catch (error) {
        return /the disk of \S+ is full/.test(String(error));
      }
    });

    const health = await run('cluster', 'health');
    expect(health.text).toMatch(/largest topics on the full disk of broker \d are: events \(\d+/);
    expect((await run('doctor')).text).toContain('largest topics');
    const newest = [...acknowledged].slice(-Math.floor(acknowledged.size / 3));
    // Without --yes, a trim only says what it would do.
    const trim = await run('topic', 'trim', 'events', '--before', String(newest[0]![0]));
    expect(trim.text).toMatch(/This frees about 1\d\d(\.\d)? MB/);
    const [, command] = /npx flotilla (topic config events .*\d)/.exec(health.text)!;
    expect((await run(...command!.split(' '))).code).toBe(0);

    await cluster.until('a write succeeds', write);
    await cluster.waitHealthy();
    const from = newest[0]![0];
    const values = await cluster.ask((client) => readAll(client, 'events', 0, from));
    expect(newest.map(([at]) => [at, values[at - from]?.trimEnd()])).toEqual(newest);
    // The limit keeps the disks from filling again.
    for (let n = 0; n < 400; n += 1) await cluster.until('a write succeeds', write);
    expect((await run('cluster', 'health')).code).toBe(0);
  },
);
