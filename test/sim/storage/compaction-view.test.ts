// Goal: operators see the compaction status, and what compaction is waiting for, whichever broker
// they query.
// Method: simulated brokers that run their own compaction. One is down, or its disk has lost a
// segment.
import { expect, test } from 'vitest';
import { showWait } from '../../../src/api/views/topics.ts';
import {
  partitionSizes,
  type PartitionSize,
} from '../../../src/broker/admin-operations/describe-topic-sizes.ts';
import { compactionRows } from '../../../src/cli/format-compaction-progress.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';
import { DELETED, Table, TABLE_WORLD } from '../../support/table.ts';

const { limits } = TABLE_WORLD;
const SETTINGS = { 'journal.bytes': 0, 'log.cleaner.backoff.ms': 500 };

async function viewAt({ cluster }: World, id: number): Promise<PartitionSize['compaction']> {
  const { sizes } = await partitionSizes(cluster.broker(id), 'table');
  return sizes[0]?.compaction;
}

test('the compaction status reports that tombstone removal is waiting for a replica that is down, and names its broker', async () => {
  await inWorld({ brokers: 3, settings: SETTINGS, limits }, async (world) => {
    const { cluster, simulation } = world;
    const table = await Table.create(world, [1, 2, 3]);
    await table.write(DELETED, 'old');
    await pause(simulation, 1000);
    expect(await viewAt(world, 2)).toEqual({ dirtyShare: 0 });
    const awaySinceMs = simulation.clock('test').now();
    await cluster.stopBroker(3);
    await table.write(DELETED, null);
    await table.fill(40);
    await pause(simulation, 3000);
    const view = (await viewAt(world, 2))!;
    expect(view.waitsFor?.replica).toBe(3);
    expect(view.waitsFor?.sinceMs).toBeCloseTo(awaySinceMs, -3);
    expect(view.lastPassMs).toBeGreaterThan(awaySinceMs);
    expect(showWait(view, () => '10:12')).toBe('broker 3 has been away since 10:12');
    const [topic] = await cluster.broker(1).describeTopics(['table']);
    const { sizes } = await partitionSizes(cluster.broker(1), 'table');
    const [row] = compactionRows(topic!, new Map([[0, sizes[0]!]]));
    expect(row?.wait).toMatch(/^broker 3 has been away since 20/);
    await cluster.startBroker(3);
    await pause(simulation, 3000);
    expect((await viewAt(world, 2))!.waitsFor).toBeUndefined();
  });
});

test('the cluster health check reports a partition that cannot be compacted, and other partitions are still compacted', async () => {
  await inWorld({ brokers: 1, settings: SETTINGS, limits }, async (world) => {
    const { cluster, simulation } = world;
    const table = await Table.create(world, [1]);
    const other = await Table.create(world, [1], { name: 'other' });
    await table.fill(30);
    await table.damage(1);
    await other.fill(30);
    await pause(simulation, 3000);
    const { reasons } = await cluster.broker(1).clusterHealth();
    expect(reasons).toEqual([expect.stringMatching(/^Broker 1 cannot compact table\/0: .*\.$/)]);
    expect((await viewAt(world, 1))?.obstacle).toBeDefined();
    expect(other.replica(1)!.compaction.cleanEnd).toBeGreaterThan(10);
  });
});
