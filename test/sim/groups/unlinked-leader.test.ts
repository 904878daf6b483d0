// Goal: a coordinator without a link to a partition's leader gets the right log start through a
// peer, and is no worse off if the peer cannot tell.
// Method: simulated brokers with cut links, and a group that has committed offset 0.
import { expect, test, vi } from 'vitest';
import { logStartQuery } from '../../../src/features/groups/log-start-query.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ProfiledClient } from '../../support/kafka-client-profiles.ts';
import { nameOf } from '../../support/kafka-gateway-world.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';

const TP = { topic: 't', partition: 0 };

/** Commits 0 for a group of that coordinator, and returns a function that fetches the offsets. */
async function groupAt(world: World, broker: number, partitionCount = 1) {
  let groupId = 'g';
  while ((await world.cluster.broker(broker).findCoordinator(groupId)).nodeId !== broker)
    groupId += 'g';
  const partitionIndexes = Array.from({ length: partitionCount }, (_, at) => at);
  const connect = async () => (await ProfiledClient.connect(world, 'java', { broker })).raw;
  const partitions = partitionIndexes.map((partitionIndex) => ({
    partitionIndex,
    committedOffset: 0,
    committedMetadata: null,
  }));
  await (
    await connect()
  ).ask('OffsetCommit', 5, { groupId, memberId: '', topics: [{ name: 't', partitions }] });
  return async (): Promise<number | string> => {
    const topics = [{ name: 't', partitionIndexes }];
    const fetched = await (await connect()).ask('OffsetFetch', 4, { groupId, topics });
    const name = nameOf(fetched);
    return name === 'ok' ? fetched.topics[0]!.partitions[0]!.committedOffset : name;
  };
}

async function write({ cluster }: World, leader: number): Promise<void> {
  for (const value of ['a', 'b'])
    await cluster
      .broker(leader)
      .produce({ ...TP, records: batchOf(value), acks: -1, timeoutMs: 1000 });
}

test("the log start is the leader's, not that of the coordinator's own replica", () =>
  inWorld({ brokers: 3, hasGateways: true }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).createTopic({ name: 't', placed: [[3, 1, 2]] });
    await write(world, 3);
    const fetchOffset = await groupAt(world, 2);
    simulation.network.partition(hostOf(2), hostOf(3));
    await pause(simulation, 5000);
    await cluster.broker(3).deleteRecords({ ...TP, beforeOffset: 1 });
    expect(await fetchOffset()).toBe(1);
  }));

test('a peer that has missed the recreation of the topic does not answer from the old one', () =>
  inWorld({ brokers: 5, hasGateways: true }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).findCoordinator('any');
    await cluster.broker(1).createTopic({ name: 't', placed: [[2]] });
    await write(world, 2);
    await cluster.broker(2).deleteRecords({ ...TP, beforeOffset: 2 });
    await pause(simulation, 1000);
    simulation.network.partition(hostOf(1), hostOf(2));
    await cluster.broker(4).deleteTopic('t');
    await cluster.broker(4).createTopic({ name: 't', placed: [[5]] });
    await pause(simulation, 200);
    const fetchOffset = await groupAt(world, 4);
    for (const id of [1, 4]) simulation.network.partition(hostOf(id), hostOf(5));
    await pause(simulation, 3000);
    const seen = new Set<number | string>();
    for (let count = 0; count < 12; count += 1) {
      seen.add(await fetchOffset());
      await pause(simulation, 500);
    }
    expect(seen).toEqual(new Set(['COORDINATOR_LOAD_IN_PROGRESS', 0]));
  }));

test('with a peer that cannot relay, many partitions wait for one minute together', () =>
  inWorld({ brokers: 3, hasGateways: true }, async (world) => {
    const { cluster, simulation } = world;
    const older = vi.spyOn(logStartQuery, 'answer');
    older.mockRejectedValue(new BrokerError('UNSUPPORTED_VERSION'));
    const placed = Array.from({ length: 70 }, () => [3]);
    await cluster.broker(1).createTopic({ name: 't', placed });
    const fetchOffset = await groupAt(world, 2, placed.length);
    simulation.network.partition(hostOf(2), hostOf(3));
    await pause(simulation, 5000);
    const startMs = simulation.now;
    while ((await fetchOffset()) !== 0) await pause(simulation, 1000);
    older.mockRestore();
    expect(simulation.now - startMs).toBeGreaterThan(60_000);
    expect(simulation.now - startMs).toBeLessThan(70_000);
  }));
