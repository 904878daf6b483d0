/**
 * Goal: a broker with a full disk reports the problem, can still delete data, and recovers by
 * itself once there is free space. Method: each broker stores its data on a small file system,
 * which the test fills completely. Mounting these file systems requires root.
 */
import { appendFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { LoopDisk } from '../../support/loop-disk.ts';
import { flotilla } from '../../support/run-command.ts';
import { batchOf } from '../../support/sim-broker.ts';

const DISK_BYTES = 64 * 1024 * 1024;
const RESERVE_BYTES = 1024 * 1024;

/** Fills the disk to the last byte. */
function fill(path: string): void {
  for (let bytes = 1 << 20; bytes >= 1;) {
    try {
      appendFileSync(path, Buffer.alloc(bytes));
    } catch (error) {
      expect((error as NodeJS.ErrnoException).code).toBe('ENOSPC');
      bytes >>= 1;
    }
  }
}

/**
 * Suspends the brokers meanwhile. One that ran out of space before the ballast was complete would
 * release its reserve, and the ballast would take that space too.
 */
function fillDisks(cluster: ClusterProcesses, ballasts: readonly string[]): void {
  cluster.pauseAll();
  try {
    for (const ballast of ballasts) fill(ballast);
  } finally {
    for (const { nodeId } of cluster.places) cluster.signal(nodeId, 'SIGCONT');
  }
}

describe.skipIf(process.getuid?.() !== 0)('a broker on a full disk', () => {
  test('reports that the disk is full, and recovers without a restart once there is space', async () => {
    using disk = new LoopDisk({ bytes: DISK_BYTES });
    await using cluster = await ClusterProcesses.start({ brokers: 1, dataRoot: disk.mountPoint });
    const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
    const produce = (input: string) => flotilla(['produce', 'kept'], { env, input });
    await cluster.createTopic('kept');
    expect((await produce('before\n')).code).toBe(0);
    const ballast = join(disk.mountPoint, 'ballast');
    fillDisks(cluster, [ballast]);

    const waiting = produce(`${'x'.repeat(500_000)}\n`);
    await cluster.until('it names the disk', async () => {
      const { code, stdout } = await flotilla(['cluster', 'health'], { env });
      return code === 10 && /the disk of \S*data-1 is full; .*free some space/.test(String(stdout));
    });

    rmSync(ballast);
    expect((await waiting).code).toBe(0);
    await cluster.waitHealthy();
    expect((await produce('after\n')).code).toBe(0);
    const { stdout } = await flotilla(['consume', 'kept', '-e'], { env });
    const lengths = String(stdout)
      .trimEnd()
      .split('\n')
      .map((line) => line.length);
    expect(lengths).toEqual(['before'.length, 500_000, 'after'.length]);
  });

  test('can restart, and accepts writes again after retention.ms is lowered or a topic is deleted', async () => {
    using first = new LoopDisk({ bytes: DISK_BYTES });
    using second = new LoopDisk({ bytes: DISK_BYTES });
    using third = new LoopDisk({ bytes: DISK_BYTES });
    const mounts = [first, second, third].map(({ mountPoint }) => mountPoint);
    const ballasts = mounts.map((mount) => join(mount, 'ballast'));
    await using cluster = await ClusterProcesses.start({
      settings: {
        'disk.reserve.bytes': RESERVE_BYTES,
        'journal.bytes': 4 << 20,
        'log.retention.check.interval.ms': 500,
      },
      environmentOf: (nodeId) => ({ dataRoot: mounts[nodeId - 1]! }),
    });
    const produce = (topic: string, bytes: number) =>
      cluster.ask((client) => {
        const records = batchOf('x'.repeat(bytes));
        return client.produce({ topic, partition: 0, acks: -1, records, timeoutMs: 5000 });
      });
    const isRefused = async (topic: string) =>
      produce(topic, 500_000).then(
        () => false,
        (error: unknown) => /the disk of \S+ is full/.test(String(error)),
      );
    const shouldContinue = (topic: string) => async () =>
      (await produce(topic, 500_000)).baseOffset > 0;
    const fillAll = async (): Promise<void> => {
      await cluster.until('the reserves are there', async () =>
        cluster.places.every(
          ({ dataPath }) => statSync(join(dataPath, 'reserve')).size === RESERVE_BYTES,
        ),
      );
      fillDisks(cluster, ballasts);
      await cluster.until('nothing is written any more', () => isRefused('kept'));
    };

    for (const topic of ['kept', 'gone']) {
      await cluster.createTopic(topic, 1, { 'segment.bytes': '1000000', 'retention.ms': '-1' });
      for (let n = 0; n < 12; n += 1) await produce(topic, 500_000);
    }
    await fillAll();
    await cluster.kill9All();
    cluster.startAll();
    await cluster.waitReady();
    await cluster.waitLed();
    expect(await cluster.until('it says so', () => isRefused('kept'))).toBe(true);
    await cluster.ask((client) => client.alterTopicConfig('kept', { 'retention.ms': '1000' }));
    await cluster.until('retention has made room', shouldContinue('kept'));
    await cluster.waitHealthy();

    await cluster.ask((client) => client.alterTopicConfig('kept', { 'retention.ms': '-1' }));
    await fillAll();
    await cluster.ask((client) => client.deleteTopic('gone'));
    await cluster.until('the deletion has made room', shouldContinue('kept'));
    await cluster.waitHealthy();
  });
});
