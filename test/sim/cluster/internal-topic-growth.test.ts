// Goal: internal topics that were created in a small cluster gain replicas as brokers join.
// Method: simulated clusters that start with one broker.
import { expect, test } from 'vitest';
import { movePartitions, setBrokerState } from '../../../src/broker/admin-operation-registry.ts';
import { planToLeave } from '../../../src/cli/reassignments/plan-reassignments.ts';
import { placementsIn } from '../../../src/cli/reassignments/start-reassignments.ts';
import { STREAMS_CONFIG, STREAMS_LOG } from '../../../src/metadata/durable-stream-topics.ts';
import { wantedOf } from '../../../src/metadata/plan-replica-balancing.ts';
import { nodeId } from '../../../src/model/ids.ts';
import {
  GROUPS_TOPIC,
  SCHEDULE_TOPIC,
  TRANSACTIONS_TOPIC,
} from '../../../src/model/topic-partition.ts';
import { commitOf, committedOffset, persistently } from '../../support/group-member.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

const GROUP = 'billing';

function withOneBroker(settings: object, script: (world: World) => Promise<void>): Promise<void> {
  const all = { 'offsets.topic.num.partitions': 2, ...settings };
  return inWorld({ brokers: 1, settings: all, virtualMsMax: 600_000 }, async (world) => {
    const broker = world.cluster.broker(1);
    await broker.createTopic({ name: 'orders', partitionCount: 6, replicationFactor: 1 });
    const wait = (ms: number) => pause(world.simulation, ms);
    await persistently(() => broker.group(commitOf(GROUP, 'orders', 7)), wait);
    await script(world);
  });
}

async function replicasOf({ cluster }: World, topic: string): Promise<(readonly number[])[]> {
  const [described] = await cluster.broker(1).describeTopics([topic]);
  return described!.partitions.map(({ replicas }) => replicas);
}

/** The distinct replica counts of the topic's partitions. */
async function factorsOf(world: World, topic: string): Promise<number[]> {
  return [...new Set((await replicasOf(world, topic)).map(({ length }) => length))];
}

async function join(world: World, ...ids: readonly number[]): Promise<void> {
  for (const id of ids) await world.cluster.join(id);
  await pause(world.simulation, 15_000);
}

async function reasonsAt({ cluster }: World, id: number): Promise<readonly string[]> {
  return (await cluster.broker(id).clusterHealth()).reasons;
}

test('group offsets survive the loss of the first broker after the cluster has grown to three', () =>
  withOneBroker({}, async (world) => {
    const { cluster, simulation } = world;
    await join(world, 2);
    expect(await factorsOf(world, GROUPS_TOPIC)).toEqual([1]);
    expect(await reasonsAt(world, 2)).toEqual([]);
    await join(world, 3);
    expect(await factorsOf(world, GROUPS_TOPIC)).toEqual([3]);
    expect(await factorsOf(world, 'orders')).toEqual([1]);
    expect(await reasonsAt(world, 2)).toEqual([]);

    cluster.kill(1, 'power');
    await pause(simulation, 5000);
    expect(await committedOffset(cluster.broker(2), GROUP, 'orders')).toBe(7);
  }));

test('each internal topic grows to its own setting', () =>
  withOneBroker(
    { 'offsets.topic.replication.factor': 1, 'transaction.state.log.replication.factor': 2 },
    async (world) => {
      const { admin } = world.cluster.node(1).memberParts;
      const shape = { partitionCount: 1, replicationFactor: 1 };
      await admin.createInternalTopic({ name: TRANSACTIONS_TOPIC, ...shape });
      await admin.createInternalTopic({ name: SCHEDULE_TOPIC, ...shape });
      const configs = { [STREAMS_CONFIG]: STREAMS_LOG };
      await admin.createInternalTopic({ name: 'streams', configs, ...shape });
      await join(world, 2, 3);
      const topics = [GROUPS_TOPIC, TRANSACTIONS_TOPIC, SCHEDULE_TOPIC, 'streams'];
      const factors = await Promise.all(topics.map((topic) => factorsOf(world, topic)));
      expect(factors).toEqual([[1], [2], [3], [3]]);
    },
  ));

test('every broker reports an internal topic in its health check until the replicas are added', () =>
  withOneBroker({}, async (world) => {
    const { cluster } = world;
    await cluster.admit(3, cluster.broker(1));
    await join(world, 2);
    expect(await factorsOf(world, GROUPS_TOPIC)).toEqual([1]);
    for (const id of [1, 2]) {
      expect(await reasonsAt(world, id)).toContainEqual(
        expect.stringContaining(`${GROUPS_TOPIC} has fewer than 3 replicas`),
      );
    }
    await cluster.startBroker(3);
    await pause(world.simulation, 15_000);
    expect(await reasonsAt(world, 2)).toEqual([]);
  }));

test('auto.balance still moves other partitions to the new brokers', () =>
  withOneBroker({ 'auto.balance': true }, async (world) => {
    await join(world, 2, 3);
    await pause(world.simulation, 45_000);
    expect(new Set((await replicasOf(world, 'orders')).flat()).size).toBe(3);
    expect(await factorsOf(world, GROUPS_TOPIC)).toEqual([3]);
  }));

test('an operator can lower an internal topic in order to remove a broker', () =>
  withOneBroker({}, async (world) => {
    await join(world, 2, 3);
    const moves = [0, 1].map((partition) => ({ topic: GROUPS_TOPIC, partition, replicas: [1] }));
    await world.cluster.broker(1).ask(movePartitions, { moves, reason: 'test' });
    await pause(world.simulation, 30_000);
    expect(await factorsOf(world, GROUPS_TOPIC)).toEqual([1]);
    expect(await reasonsAt(world, 2)).toEqual([]);
  }));

test('`broker replace` works in a cluster of two, although the new broker has made the topics grow', () =>
  withOneBroker({}, async (world) => {
    await join(world, 2, 3);
    const broker = world.cluster.broker(1);
    const { placements, eligibleBrokers } = await placementsIn(broker);
    const moves = wantedOf(planToLeave(placements, nodeId(2), eligibleBrokers, nodeId(3)));
    await broker.ask(setBrokerState, { nodeId: nodeId(2), state: 'draining' });
    await broker.ask(movePartitions, { moves, reason: 'test' });
    await pause(world.simulation, 15_000);
    await broker.ask(setBrokerState, { nodeId: nodeId(2), state: 'removed' });
    expect(await replicasOf(world, GROUPS_TOPIC)).toEqual([
      [1, 3],
      [1, 3],
    ]);
    expect(await committedOffset(broker, GROUP, 'orders')).toBe(7);
  }));
