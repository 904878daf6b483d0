// Goal: a broker that no longer receives metadata updates gives up its partition leaderships, and
// does not block reassignments.
// Method: simulated brokers. The test makes the metadata replica fail on a broker that leads
// partitions.
import { expect, test } from 'vitest';
import {
  listMoves,
  movePartitions,
  setBrokerState,
} from '../../../src/broker/admin-operation-registry.ts';
import { METADATA_PARTITION } from '../../../src/cluster/metadata/metadata-partition.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import { inWorld, leaderOf, pause } from '../../support/sim-broker.ts';

test('a broker whose metadata replica has failed gives up all partition leaderships, and its partitions can be reassigned to other brokers', async () => {
  await inWorld({ brokers: 4, virtualMsMax: 400_000 }, async ({ cluster, simulation }) => {
    await cluster.broker(2).createTopic({ name: 't', placed: [[1, 2, 3]] });
    await pause(simulation, 2000);
    expect(await leaderOf(cluster.broker(2), 't')).toBe(1);
    const key = partitionKey(METADATA_PARTITION);
    cluster.replica(1, key)!.fail('one of its sectors is bad');
    const seen = new Set<number | undefined>();
    await pause(simulation, 15_000);
    // Broker 1 is still the preferred leader, so check for 20 seconds that leadership does not move
    // back to it.
    for (let look = 0; look < 40; look += 1) {
      seen.add(await leaderOf(cluster.broker(2), 't'));
      await pause(simulation, 500);
    }
    expect(seen.has(1)).toBe(false);
    expect((await cluster.broker(2).clusterHealth()).reasons).toEqual([
      expect.stringMatching(/^Broker 1: it no longer receives .* is bad; start it again\.$/),
    ]);
    const admin = cluster.broker(2);
    await admin.ask(setBrokerState, { nodeId: nodeId(1), state: 'draining' });
    const moves = [{ topic: 't', partition: 0, replicas: [4, 2, 3] }];
    await admin.ask(movePartitions, { moves, reason: 'test' });
    await pause(simulation, 10_000);
    expect(await admin.ask(listMoves, {})).toEqual([]);
  });
});

test('a broker gives up its partition leaderships if it finds its metadata log damaged when it reopens the log', async () => {
  const settings = { 'journal.bytes': 0 };
  await inWorld({ brokers: 3, settings }, async ({ cluster, simulation }) => {
    await cluster.broker(2).createTopic({ name: 't', placed: [[1, 2, 3]] });
    await pause(simulation, 2000);
    expect(await leaderOf(cluster.broker(2), 't')).toBe(1);
    const disk = simulation.disk('broker-1');
    disk.corrupt('/data/__cluster_metadata-0/00000000000000000000.log', 300, 0xff);
    disk.failNext('write', '/data/__cluster_metadata-0', 'io');
    // Trigger a write to the metadata log. Ignore any error, because the request can fail if broker
    // 1, whose write fails, happens to be the controller.
    const change = cluster.broker(2).alterTopicConfig('t', { 'retention.ms': '1000' });
    await change.catch(() => undefined);
    await pause(simulation, 30_000);
    expect(cluster.node(1).readiness().join()).toContain('so this is damage');
    expect(await leaderOf(cluster.broker(2), 't')).not.toBe(1);
  });
});

test("a partition's leadership moves to the only one of its three brokers whose metadata replica has not failed", async () => {
  await inWorld({ brokers: 5 }, async ({ cluster, simulation }) => {
    await cluster.broker(3).createTopic({ name: 't', placed: [[1, 2, 3]] });
    await pause(simulation, 2000);
    const key = partitionKey(METADATA_PARTITION);
    for (const id of [1, 2]) cluster.replica(id, key)!.fail('a sector is bad');
    await pause(simulation, 40_000);
    expect(await leaderOf(cluster.broker(3), 't')).toBe(3);
  });
});
