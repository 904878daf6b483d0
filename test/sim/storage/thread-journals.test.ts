// Goal: after a broker with the legacy setting `threads: 2` has crashed, the next start recovers
// all records and migrates the data directory to the standard layout.
// Method: a simulated broker starts on a saved data directory. The directory was captured from an
// older version (commit cac06ea3) after a simulated power failure. The topic's records exist only
// in its two per-thread journals (write-ahead logs).
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { acceptBackup } from '../../../src/host/files/from-backup.ts';
import { namesIn, removeTree } from '../../../src/host/files/partition-directories.ts';
import { SimCluster } from '../../../src/sim/sim-cluster.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { restoreTree, type Tree } from '../../support/release-directory.ts';
import { batchOf, pause, readAll, type World } from '../../support/sim-broker.ts';
import { settle } from '../../support/settle.ts';

const TOPIC = 'orders';
const PARTITIONS = [0, 1, 2, 3, 4, 5];
const FIXTURE = new URL('../../golden/storage/killed-with-2-threads.json.gz', import.meta.url);
const TREE = JSON.parse(gunzipSync(readFileSync(FIXTURE)).toString()) as Tree;

const diskOf = ({ simulation }: World) => simulation.disk('broker-1');

/**
 * Copies the crashed broker's files to a simulated disk, and then runs `script`, which must start
 * the broker itself.
 */
function withCrashedDirectory(script: (world: World) => Promise<void>): Promise<void> {
  const simulation = new Simulation({ seed: 1, settle });
  const cluster = new SimCluster(simulation, { brokers: 1 });
  const disk = diskOf({ simulation, cluster });
  const run = async (): Promise<void> => {
    await restoreTree(disk, TREE);
    await script({ simulation, cluster });
  };
  return simulation.run(run(), 120_000);
}

async function expectRecords(
  { simulation, cluster }: World,
  later: readonly string[] = [],
): Promise<void> {
  do await pause(simulation, 200);
  while (cluster.node(1).readiness().length > 0);
  for (const partition of PARTITIONS) {
    const values = await readAll(cluster.broker(1), TOPIC, partition);
    const stored = Array.from({ length: 15 }, (_, n) => `${partition}-${n}`.padEnd(30_000, 'x'));
    expect(values).toEqual([...stored, ...later]);
  }
}

async function metaText(world: World): Promise<string> {
  const file = await diskOf(world).open('/data/meta.properties', 'read');
  const bytes = await file.read(0, await file.size());
  await file.close();
  return new TextDecoder().decode(bytes);
}

test.each(['stop', 'power failure'])(
  'a broker that has migrated its legacy per-thread journals still has all records after a %s',
  (end) =>
    withCrashedDirectory(async (world) => {
      const { cluster } = world;
      expect(await metaText(world)).toContain('version=1005\n');
      await cluster.startBroker(1);
      await expectRecords(world);
      for (const partition of PARTITIONS) {
        const records = batchOf('new');
        await cluster
          .broker(1)
          .produce({ topic: TOPIC, partition, records, acks: -1, timeoutMs: 3000 });
      }
      if (end === 'stop') await cluster.stopBroker(1);
      else cluster.kill(1, 'power');
      await cluster.startBroker(1);
      await expectRecords(world, ['new']);
      expect(await metaText(world)).toContain('version=8\n');
      expect(await namesIn(diskOf(world), '/data/threads')).toBeUndefined();
    }),
);

test('no records are lost if the power fails repeatedly while the per-thread journals are recovered', () =>
  withCrashedDirectory(async (world) => {
    const { cluster, simulation } = world;
    for (let cutMs = 10; cutMs < 600; cutMs += 23) {
      void cluster.startBroker(1);
      await pause(simulation, cutMs);
      cluster.kill(1, 'power');
    }
    await cluster.startBroker(1);
    await expectRecords(world);
  }));

test("a broker that has no disk space to recover an older version's journal files is not ready until space is freed", () =>
  withCrashedDirectory(async (world) => {
    const { cluster, simulation } = world;
    diskOf(world).limitFreeBytes(600_000);
    await cluster.startBroker(1);
    await pause(simulation, 3000);
    expect(cluster.node(1).readiness().join()).toContain('journal of a former thread');
    diskOf(world).isFull = false;
    await expectRecords(world);
  }));

test('a crashed broker refuses to restart if the directory with the write-ahead logs of its threads was deleted', () =>
  withCrashedDirectory(async (world) => {
    await removeTree(diskOf(world), '/data/threads');
    for (let start = 0; start < 2; start += 1) {
      await expect(world.cluster.startBroker(1)).rejects.toMatchObject({
        name: 'StorageRefused',
        message: expect.stringMatching(/threads\/\dof2\/journal-files is missing/),
      });
      world.cluster.kill(1);
    }
  }));

test('a backup that contains per-thread journals from a crash can be restored without losing records', () =>
  withCrashedDirectory(async (world) => {
    await acceptBackup(diskOf(world), '/data');
    await world.cluster.startBroker(1);
    await expectRecords(world);
  }));
