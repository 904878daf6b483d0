// Goal: the metadata gate closes only on a broker that has missed something, the controller moves
// once around a dead link, and all brokers name the same leaders.
// Method: simulated brokers with default settings. `e2e/cluster/stale-answers` tries every client.
import { afterEach, describe, expect, test, vi } from 'vitest';
import { deleteAcls, movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { ConnectivityTracker } from '../../../src/cluster/leaders/connectivity-tracker.ts';
import type { LocalBroker } from '../../../src/cluster/local-broker.ts';
import { METADATA_PARTITION } from '../../../src/cluster/metadata/metadata-partition.ts';
import type { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC, partitionKey } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { userWith } from '../../support/guarded-users.ts';
import { ProfiledClient } from '../../support/kafka-client-profiles.ts';
import {
  batchOf,
  inWorld,
  leaderOf,
  pause,
  readAll,
  type World,
} from '../../support/sim-broker.ts';

const METADATA = { topic: METADATA_TOPIC, partition: 0 };
const ORDERS = { topic: 'orders', partition: 0 };

afterEach(() => void vi.restoreAllMocks());

/** Broker 2 is the controller, and the first of `replicas` leads `orders`. */
function withOrders(brokers: number, replicas: number[], script: (world: World) => Promise<void>) {
  return inWorld({ brokers, hasGateways: true, virtualMsMax: 600_000 }, async (world) => {
    await pause(world.simulation, 500);
    await world.cluster.broker(2).transferLeadership(METADATA, nodeId(2));
    await pause(world.simulation, 500);
    await world.cluster.broker(2).createTopic({ name: 'orders', placed: [replicas] });
    await pause(world.simulation, 1000);
    await script(world);
  });
}

function write(broker: LocalBroker, value = 'a'): Promise<string> {
  return broker.produce({ ...ORDERS, records: batchOf(value), acks: -1, timeoutMs: 1000 }).then(
    () => 'ok',
    (error: BrokerError) => error.errorName,
  );
}

async function cutFromController({ simulation }: World, ...ids: number[]): Promise<void> {
  for (const id of ids) simulation.network.partition(hostOf(id), hostOf(2));
  await pause(simulation, 1600);
}

const controllerTerm = async ({ cluster }: World) =>
  (await cluster.broker(3).describePartition(METADATA)).leaderEpoch;

describe('a broker without a link to the controller', () => {
  test('rejects nothing while the metadata does not change', () =>
    withOrders(3, [1, 2, 3], async (world) => {
      const { broker } = await userWith(world, 'ann', ['write topic orders']);
      world.simulation.network.partition(hostOf(1), hostOf(2));
      for (let step = 0; step < 200; step += 1) {
        expect([await write(broker), await leaderOf(broker, 'orders')]).toEqual(['ok', 1]);
        await pause(world.simulation, 50);
      }
    }));

  test('stops a user whose ACL was removed, and keeps taking the writes of trusted clients', () =>
    withOrders(3, [1, 2, 3], async (world) => {
      const { cluster, simulation } = world;
      const { broker } = await userWith(world, 'eve', ['write topic orders']);
      await cutFromController(world, 1);
      await cluster.broker(3).ask(deleteAcls, [{ principal: 'User:eve' }]);
      await pause(simulation, 400);
      expect([await write(broker), await write(cluster.broker(1))]).toEqual([
        'LEADER_NOT_AVAILABLE',
        'ok',
      ]);
      expect((await cluster.broker(3).clusterHealth()).reasons.join()).toContain(
        'Broker 1 lacks the latest metadata',
      );
      await pause(simulation, 7000);
      expect(await write(broker)).toBe('TOPIC_AUTHORIZATION_FAILED');
    }));

  test.each([
    [[1], [1]],
    [
      [1, 4, 5],
      [1, 4],
    ],
  ])('acknowledges no write to a deleted topic on brokers %j', (replicas, stale) =>
    withOrders(5, replicas, async (world) => {
      const { cluster, simulation } = world;
      await cutFromController(world, ...stale);
      await cluster.broker(3).deleteTopic('orders');
      await cluster.broker(3).createTopic({ name: 'orders', placed: [[3]] });
      await pause(simulation, 400);
      while ((await write(cluster.broker(1))) !== 'ok') await pause(simulation, 100);
      expect(await readAll(cluster.broker(3), 'orders')).toEqual(['a']);
    }),
  );

  test('notices a missed change as soon as a voter would, if it is a learner', () =>
    withOrders(5, [1, 2, 3], async (world) => {
      const { cluster, simulation } = world;
      await cluster.join(6);
      await pause(simulation, 5000);
      await cutFromController(world, 6);
      await cluster.broker(3).alterTopicConfig('orders', { 'retention.ms': '-1' });
      await pause(simulation, 400);
      expect(cluster.broker(6).metadataStatus()).toBe('behind');
      await pause(simulation, 7000);
      expect(cluster.broker(6).metadataStatus()).toBe('current');
    }));

  test('hands its partitions over if the controller does not move, as an older one would not', () =>
    withOrders(3, [1, 2, 3], async (world) => {
      vi.spyOn(ConnectivityTracker.prototype, 'betterConnected').mockReturnValue([]);
      await cutFromController(world, 1);
      await world.cluster.broker(3).alterTopicConfig('orders', { 'retention.ms': '-1' });
      await pause(world.simulation, 15_000);
      for (let second = 0; second < 60; second += 1) {
        expect(await leaderOf(world.cluster.broker(3), 'orders')).toBe(3);
        await pause(world.simulation, 1000);
      }
    }));
});

describe('the controller', () => {
  test.each([3, 5])('moves once for a flapping link, among %i brokers', (brokers) =>
    withOrders(brokers, [1, 2, 3], async (world) => {
      const term = await controllerTerm(world);
      for (let flap = 0; flap < 6; flap += 1) {
        await cutFromController(world, 1);
        await pause(world.simulation, 2000 * flap);
        world.simulation.network.heal();
        await pause(world.simulation, 4000);
      }
      expect(await controllerTerm(world)).toBe(term + 1);
    }),
  );

  test('stays while other brokers restart', () =>
    withOrders(5, [1, 2, 3], async (world) => {
      const term = await controllerTerm(world);
      for (const id of [1, 3, 4, 5]) {
        world.cluster.kill(id, 'power');
        await pause(world.simulation, 20_000);
        await world.cluster.startBroker(id);
        await pause(world.simulation, 5000);
      }
      expect(await controllerTerm(world)).toBe(term);
    }));
});

test('without a controller, a partition that has a leader keeps working for a user with ACLs', () =>
  withOrders(5, [3, 1, 2], async (world) => {
    const { cluster, simulation } = world;
    const { broker } = await userWith(world, 'ann', ['all topic orders']);
    for (const id of [2, 4, 5]) cluster.kill(id, 'power');
    for (let count = 1; count <= 100; count += 1) {
      expect([await write(broker), await leaderOf(broker, 'orders')]).toEqual(['ok', 3]);
      expect(await readAll(broker, 'orders')).toHaveLength(count);
      await pause(simulation, 100);
    }
  }));

test('without a controller, a topic that is down is described for clients that also read one that works', () =>
  withOrders(5, [3, 1, 2], async ({ cluster, simulation }) => {
    await cluster.broker(1).createTopic({ name: 'down', placed: [[2, 4, 5]] });
    for (const id of [2, 4, 5]) cluster.kill(id);
    await pause(simulation, 3000);
    const describeDown = () => cluster.broker(1).describeTopics(['down']);
    expect(await describeDown()).toMatchObject([{ partitions: [{ leader: undefined }] }]);
    cluster.kill(3);
    await pause(simulation, 3000);
    expect(await describeDown()).toMatchObject([{ error: { name: 'LEADER_NOT_AVAILABLE' } }]);
  }));

test('a lone survivor describes its topics on request, and counts its brokers, also after a restart', () =>
  withOrders(3, [1, 2, 3], async ({ cluster, simulation }) => {
    for (const id of [2, 3]) cluster.kill(id);
    for (let start = 0; start < 2; start += 1) {
      await pause(simulation, 3000);
      const broker = cluster.broker(1);
      await expect(broker.describeTopics()).rejects.toMatchObject({ retriable: true });
      expect(await broker.describeTopics(['orders'], { allowStale: true })).toMatchObject([
        { partitions: [{ leader: undefined, replicas: [1, 2, 3] }] },
      ]);
      expect(await broker.clusterHealth()).toMatchObject({
        brokersConnected: 1,
        brokersKnown: 3,
        partitionsWithoutLeader: 1,
      });
      cluster.kill(1);
      await cluster.startBroker(1);
    }
  }));

test('peers stop listing a broker whose metadata replica has failed, once it has missed a change', () =>
  withOrders(3, [2, 3, 1], async (world) => {
    const { cluster, simulation } = world;
    cluster.replica(1, partitionKey(METADATA_PARTITION))!.fail('a sector is bad');
    await cluster.broker(3).alterTopicConfig('orders', { 'retention.ms': '-1' });
    await pause(simulation, 1000);
    const { raw } = await ProfiledClient.connect(world, 'kafkajs', { broker: 3 });
    const { brokers } = await raw.ask('Metadata', 6, { topics: null });
    expect(brokers.map((broker) => broker.nodeId)).toEqual([2, 3]);
  }));

describe('no broker names', () => {
  test('a leader that has lost its majority', () =>
    withOrders(7, [4, 5, 6], async ({ cluster, simulation }) => {
      for (const id of [5, 6]) cluster.kill(id);
      await pause(simulation, 3000);
      for (const { broker } of cluster.nodes) {
        expect(await leaderOf(broker, 'orders')).toBeUndefined();
        expect((await broker.clusterHealth()).partitionsWithoutLeader).toBe(1);
      }
    }));

  test('a controller that has lost its majority', () =>
    withOrders(5, [1, 2, 3], async ({ cluster, simulation }) => {
      for (const id of [3, 4, 5]) cluster.kill(id);
      await pause(simulation, 3000);
      expect((await cluster.broker(1).describeCluster()).controller).toBeUndefined();
    }));
});

test.each<[string, (world: World) => Promise<unknown>]>([
  ['a transfer', ({ cluster }) => cluster.broker(2).transferLeadership(ORDERS, nodeId(3))],
  ['a graceful stop', ({ cluster }) => cluster.stopBroker(1)],
  [
    'a reassignment',
    ({ cluster }) =>
      cluster
        .broker(2)
        .ask(movePartitions, { moves: [{ ...ORDERS, replicas: [2, 3, 4] }], reason: 'test' }),
  ],
])('Metadata shows a leader at every moment of %s', (_, move) =>
  withOrders(5, [1, 2, 3], async (world) => {
    const { cluster, simulation } = world;
    for (const id of cluster.ids) simulation.disk(hostOf(id)).syncDelayMs = 20;
    const endMs = simulation.now + 3000;
    const watch = async (broker: number): Promise<number[]> => {
      const { raw } = await ProfiledClient.connect(world, 'librdkafka', { broker });
      const seen = new Set<number>();
      while (simulation.now < endMs) {
        const { topics } = await raw.ask('Metadata', 9, { topics: [{ name: 'orders' }] });
        seen.add(topics[0]!.partitions[0]!.leaderId);
        await pause(simulation, 5);
      }
      return [...seen];
    };
    const watched = Promise.all([2, 3, 5].map(watch));
    await pause(simulation, 100);
    await move(world);
    for (const seen of await watched)
      expect(seen).toEqual([1, await leaderOf(cluster.broker(2), 'orders')]);
  }),
);

test.each([20, 100])(
  'a graceful stop shows leaders with two successors, and syncs of %i ms',
  (ms) =>
    withOrders(5, [1, 2, 3], async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(2).createTopic({
        name: 'two',
        placed: [
          [1, 2, 3],
          [1, 4, 5],
        ],
      });
      await pause(simulation, 1000);
      for (const id of cluster.ids) simulation.disk(hostOf(id)).syncDelayMs = ms;
      const endMs = simulation.now + 2000;
      const seen = new Set<number>();
      const watch = async (broker: number): Promise<void> => {
        const { raw } = await ProfiledClient.connect(world, 'librdkafka', { broker });
        while (simulation.now < endMs) {
          const { topics } = await raw.ask('Metadata', 9, { topics: [{ name: 'two' }] });
          for (const { leaderId } of topics[0]!.partitions) seen.add(leaderId);
          await pause(simulation, 5);
        }
      };
      const stopped = pause(simulation, 100).then(() => cluster.stopBroker(1));
      await Promise.all([stopped, ...[2, 3, 4, 5].map(watch)]);
      expect(seen).not.toContain(-1);
    }),
);

test('without a controller, a writer is denied the configs of its topic for good', () =>
  withOrders(5, [3, 1, 2], async (world) => {
    const { broker } = await userWith(world, 'ann', ['write topic orders']);
    for (const id of [2, 4, 5]) world.cluster.kill(id);
    await pause(world.simulation, 3000);
    await expect(broker.describeTopicConfig('orders')).rejects.toMatchObject({ retriable: false });
    await expect(broker.describeTopicConfig('other')).rejects.toMatchObject({ retriable: true });
  }));

describe('with half of the voters', () => {
  test.each([
    [2, [2]],
    [2, [1]],
    [4, [2, 3]],
  ])('of %i down, %j, the others list their topics', (brokers, down) =>
    withOrders(brokers, [1], async ({ cluster, simulation }) => {
      for (const id of down) cluster.kill(id);
      await pause(simulation, 3000);
      for (const id of cluster.ids.filter((one) => !down.includes(one)))
        expect(await cluster.broker(id).describeTopics()).toMatchObject([{ name: 'orders' }]);
    }),
  );

  test('out of reach, a broker is cut off if its last entry may have been committed', () =>
    withOrders(2, [1], async ({ cluster, simulation }) => {
      simulation.disk(hostOf(1)).syncDelayMs = 200;
      void cluster
        .broker(2)
        .addPartitions('orders', 2)
        .catch(() => undefined);
      await pause(simulation, 100);
      simulation.network.partition(hostOf(1), hostOf(2));
      await pause(simulation, 3000);
      expect(cluster.broker(1).metadataStatus()).toBe('cut-off');
    }));

  test('out of reach, a broker is cut off if the voter that it hears has more entries', () =>
    withOrders(4, [1], async (world) => {
      const { cluster, simulation } = world;
      for (const id of [2, 3, 4]) simulation.network.partition(hostOf(1), hostOf(id));
      await cluster.broker(2).alterTopicConfig('orders', { 'retention.ms': '-1' });
      for (const id of [2, 3]) cluster.kill(id);
      await pause(simulation, 3000);
      simulation.network.heal(hostOf(1), hostOf(4));
      await pause(simulation, 10_000);
      expect(cluster.broker(1).connectivity().isReached(nodeId(4))).toBe(true);
      expect(cluster.broker(1).metadataStatus()).toBe('cut-off');
    }));
});
