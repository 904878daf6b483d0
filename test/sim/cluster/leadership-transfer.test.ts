// Goal: a planned leadership transfer raises no alarm, hides no missing replica, and applies only
// to the leader epoch that it names. Method: simulated brokers, which are all asked for the
// cluster's health every few milliseconds.
import { expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';

const TP = { topic: 'orders', partition: 0 };

async function withTopic(script: (world: World) => Promise<void>): Promise<void> {
  await inWorld({ brokers: 4 }, async (world) => {
    await world.cluster.broker(1).createTopic({ name: TP.topic, placed: [[1, 2, 3]] });
    await pause(world.simulation, 2000);
    await script(world);
  });
}

async function partitionAt({ cluster }: World, id: number) {
  return (await cluster.broker(id).describeTopics([TP.topic]))[0]!.partitions[0]!;
}

test('no broker reports a missing replica during a leadership transfer', async () => {
  await withTopic(async (world) => {
    const { cluster, simulation } = world;
    const reasons = new Set<string>();
    for (const to of [2, 3, 1]) {
      const watched = cluster.ids.map(async (id) => {
        for (let turn = 0; turn < 300; turn += 1) {
          for (const reason of (await cluster.broker(id).clusterHealth()).reasons)
            reasons.add(`broker ${id}: ${reason}`);
          await pause(simulation, 1);
        }
      });
      await Promise.all([cluster.broker(4).transferLeadership(TP, nodeId(to)), ...watched]);
      expect(await leaderOf(cluster.broker(4), TP.topic)).toBe(to);
    }
    expect([...reasons]).toEqual([]);
  });
});

test('a replica that fails just before a transfer leaves the in-sync replicas, and stays out', async () => {
  await withTopic(async (world) => {
    const { cluster, simulation } = world;
    cluster.kill(3);
    await cluster.broker(1).transferLeadership(TP, nodeId(2));
    await pause(simulation, 1000);
    expect((await partitionAt(world, 4)).inSyncReplicas).toEqual([1, 2]);
    await cluster.broker(2).transferLeadership(TP, nodeId(1));
    expect((await partitionAt(world, 1)).inSyncReplicas).toEqual([1, 2]);
  });
});

test('a transfer that names an earlier leader epoch is refused, unless it is already done', async () => {
  await withTopic(async (world) => {
    const broker = world.cluster.broker(4);
    const { leaderEpoch } = await partitionAt(world, 4);
    await broker.transferLeadership(TP, nodeId(2), leaderEpoch);
    await broker.transferLeadership(TP, nodeId(2), leaderEpoch);
    await expect(broker.transferLeadership(TP, nodeId(3), leaderEpoch)).rejects.toMatchObject({
      errorName: 'INVALID_REQUEST',
    });
    expect((await partitionAt(world, 2)).leader).toBe(2);
  });
});
