// Goal: a broker that cannot reach others does not report them as down, sends away the Kafka
// clients that it cannot serve, and keeps those that it can.
// Method: three simulated brokers with cut links, and clients that reach all of them.
// `npm run suite -- client-faults` does the same with real clients.
import { describe, expect, test } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { GROUPS_TOPIC } from '../../../src/model/topic-partition.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ProfiledClient, type ProfileName } from '../../support/kafka-client-profiles.ts';
import { nameOf } from '../../support/kafka-gateway-world.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';

/** Partition N is led by broker N + 1. */
const SPREAD = 'spread';
/** Its only replica is on broker 1. */
const LOCAL = 'local';

interface SplitWorld extends World {
  readonly cut: (broker: number, ...others: number[]) => void;
  readonly wait: (ms: number) => Promise<void>;
  readonly connect: (name: ProfileName, broker?: number) => Promise<ProfiledClient>;
}

function split(script: (world: SplitWorld) => Promise<void>): Promise<void> {
  return inWorld({ brokers: 3, hasGateways: true }, async (world) => {
    const { cluster, simulation } = world;
    const placed = [1, 2, 3].map((id) => [id, (id % 3) + 1, ((id + 1) % 3) + 1]);
    await cluster.broker(1).createTopic({ name: SPREAD, placed });
    await cluster.broker(1).createTopic({ name: LOCAL, placed: [[1]] });
    await cluster.broker(1).findCoordinator('any');
    await pause(simulation, 1000);
    await script({
      ...world,
      cut: (id, ...others) =>
        others.forEach((other) => simulation.network.partition(hostOf(id), hostOf(other))),
      wait: (ms) => pause(simulation, ms),
      connect: (name, broker = 1) => ProfiledClient.connect(world, name, { broker }),
    });
  });
}

async function metadata({ raw, profile }: ProfiledClient, name = SPREAD) {
  const response = await raw.ask('Metadata', profile.Metadata, { topics: [{ name }] });
  return {
    brokers: response.brokers.map((broker) => broker.nodeId),
    controller: response.controllerId,
    leaders: response.topics[0]?.partitions.map(({ leaderId }) => leaderId),
  };
}

type Topics = { name: string }[] | null;
/** Those of librdkafka 2.0 and 2.10, and of a subscription to a pattern. */
const CONSUMER_REQUESTS: [version: number, topics: Topics][] = [
  [4, [{ name: SPREAD }]],
  [13, [{ name: SPREAD }]],
  [4, null],
];

async function partitionsFor({ raw }: ProfiledClient, version: number, topics: Topics) {
  const response = await raw.ask('Metadata', version, { topics, allowAutoTopicCreation: false });
  return response.topics.findLast(({ name }) => name === SPREAD)!.partitions;
}

function write({ raw, profile }: ProfiledClient, name: string): Promise<string> {
  const topicData = [{ name, partitionData: [{ index: 0, records: batchOf('a') }] }];
  return raw.ask('Produce', profile.Produce, { acks: -1, timeoutMs: 30_000, topicData }).then(
    ({ responses }) => nameOf(responses[0]!.partitionResponses[0]!),
    () => 'disconnected',
  );
}

describe('a broker that is cut off from its peers', () => {
  test('lists all brokers, and then closes the connection so that the client asks another', () =>
    split(async ({ cut, wait, connect }) => {
      cut(1, 2, 3);
      await wait(5000);
      const client = await connect('librdkafka');
      const seen = await metadata(client);
      expect(seen).toEqual({ brokers: [1, 2, 3], controller: 2, leaders: [] });
      await wait(1000);
      expect(client.raw.isClosed).toBe(true);
      expect((await metadata(await connect('librdkafka', 2))).brokers).toEqual([2, 3]);
    }));

  test('lists only the others to kafkajs, which then asks them for the topic', () =>
    split(async ({ cut, wait, connect }) => {
      cut(1, 2, 3);
      await wait(5000);
      expect(await metadata(await connect('kafkajs'))).toMatchObject({
        brokers: [2, 3],
        leaders: undefined,
      });
    }));

  test('disconnects a client that knows the others, without a topic error', () =>
    split(async ({ cut, wait, connect }) => {
      const running = await connect('librdkafka');
      await metadata(running);
      cut(1, 2, 3);
      await wait(5000);
      await expect(metadata(running)).rejects.toThrow('closed');
    }));

  // After a topic error, a group's leader would assign no partitions for five minutes.
  test('gives aiokafka the brokers, and disconnects it when it asks for a topic', () =>
    split(async ({ cut, wait, connect }) => {
      cut(1, 2, 3);
      await wait(5000);
      const { raw } = await connect('aiokafka');
      expect((await raw.ask('Metadata', 5, { topics: [] })).brokers).toHaveLength(3);
      await expect(metadata(await connect('aiokafka'))).rejects.toThrow('closed');
      expect((await metadata(await connect('aiokafka'), LOCAL)).leaders).toEqual([1]);
    }));

  test('gives kcat, which reads only the first entry, an error and no partition count', () =>
    split(async ({ cut, wait, connect }) => {
      cut(1, 2, 3);
      await wait(5000);
      const { raw } = await connect('librdkafka');
      const firstEntry = async (name: string) => {
        const request = { topics: [{ name }], allowAutoTopicCreation: false };
        const [first] = (await raw.ask('Metadata', 4, request)).topics;
        return [nameOf(first!), first!.partitions.length];
      };
      expect(await firstEntry(LOCAL)).toEqual(['ok', 1]);
      expect(await firstEntry(SPREAD)).toEqual(['LEADER_NOT_AVAILABLE', 0]);
    }));

  test.each(CONSUMER_REQUESTS)(
    'gives partitions without a leader to a librdkafka consumer, in Metadata %i for %j',
    (version, topics) =>
      split(async ({ cut, wait, connect }) => {
        cut(1, 2, 3);
        await wait(5000);
        const client = await connect('librdkafka');
        const partitions = await partitionsFor(client, version, topics);
        expect(partitions.map(({ leaderId }) => leaderId)).toEqual([-1, -1, -1]);
      }),
  );

  test('disconnects clients that wait for a leader, a coordinator or a producer id', () =>
    split(async ({ cut, wait, connect, simulation }) => {
      const [producer, consumer] = [await connect('librdkafka'), await connect('kafkajs')];
      cut(1, 2, 3);
      const cutMs = simulation.now;
      const written = write(producer, SPREAD);
      const fetchForever = async (): Promise<never> => {
        for (;;) await consumer.fetch([{ topic: SPREAD, partition: 1 }], { maxWaitMs: 5000 });
      };
      await expect(fetchForever()).rejects.toThrow();
      expect(await written).toBe('disconnected');
      expect(simulation.now - cutMs).toBeLessThan(7000);
      await wait(1000);
      const [member, idempotent] = [await connect('java'), await connect('kafkajs')];
      const request = { transactionalId: null, transactionTimeoutMs: 1 };
      await expect(member.raw.ask('FindCoordinator', 2, { key: 'any' })).rejects.toThrow();
      await expect(idempotent.raw.ask('InitProducerId', 1, request)).rejects.toThrow();
      const { raw } = await connect('kafkajs');
      const topics = [{ name: SPREAD, partitions: [{ partitionIndex: 1, timestamp: -1 }] }];
      await expect(raw.ask('ListOffsets', 3, { replicaId: -1, topics })).rejects.toThrow();
      expect(raw.isClosed).toBe(true);
    }));

  test('keeps serving a partition that it can commit', () =>
    split(async ({ cut, wait, connect }) => {
      const clients = [await connect('librdkafka'), await connect('kafkajs')];
      cut(1, 2, 3);
      await wait(5000);
      for (const client of [...clients, await connect('kafkajs')]) {
        for (let second = 0; second < 4; second += 1) {
          expect((await metadata(client, LOCAL)).leaders).toEqual([1]);
          expect(await write(client, LOCAL)).toBe('ok');
          const [fetched] = await client.fetch([{ topic: LOCAL, partition: 0 }]);
          expect(fetched!.highWatermark).toBeGreaterThan(second);
          await wait(1000);
        }
      }
    }));
});

describe('with one broken link', () => {
  async function leaveSecondBehind({ cut, wait, cluster }: SplitWorld): Promise<void> {
    cut(1, 2);
    await cluster.broker(3).addPartitions(SPREAD, 4);
    await wait(1500);
    expect(cluster.broker(2).metadataStatus()).toBe('behind');
  }

  test.each(CONSUMER_REQUESTS)(
    'a librdkafka consumer waits for a broker that is behind, in Metadata %i for %j',
    (version, topics) =>
      split(async (world) => {
        await leaveSecondBehind(world);
        const client = await world.connect('librdkafka', 2);
        expect(await partitionsFor(client, version, topics)).toHaveLength(4);
      }),
  );

  test('kafkajs is referred by its seed once, and then waits, because it may lead a group', () =>
    split(async (world) => {
      await leaveSecondBehind(world);
      const client = await world.connect('kafkajs', 2);
      await client.raw.ask('ApiVersions', 2, {});
      expect(await metadata(client)).toMatchObject({ brokers: [1, 3], leaders: undefined });
      const { brokers, leaders } = await metadata(client);
      expect(brokers).toContain(2);
      expect(leaders).toHaveLength(4);
    }));

  test('every broker reports all brokers, all leaders and the controller', () =>
    split(async ({ cut, wait, connect }) => {
      const before = await metadata(await connect('librdkafka'));
      expect(before.leaders).toEqual([1, 2, 3]);
      cut(1, 2);
      await wait(10_000);
      for (const broker of [1, 2, 3]) {
        const client = await connect('librdkafka', broker);
        expect(await metadata(client)).toEqual({ ...before, controller: 3 });
        await wait(1000);
        expect(client.raw.isClosed).toBe(false);
      }
    }));

  test('a broker names the successor of a coordinator, although it cannot reach it', () =>
    split(async ({ cut, wait, connect, cluster }) => {
      const coordinatorAt = async (broker: number): Promise<number> => {
        const { raw } = await connect('java', broker);
        return (await raw.ask('FindCoordinator', 2, { key: 'any' })).nodeId;
      };
      const old = await coordinatorAt(1);
      const [next, asked] = cluster.ids.filter((id) => id !== old) as [number, number];
      cut(next, asked);
      await wait(5000);
      const [topic] = await cluster.broker(old).describeTopics([GROUPS_TOPIC]);
      for (const { partition } of topic!.partitions.filter(({ leader }) => leader === old)) {
        const tp = { topic: GROUPS_TOPIC, partition };
        await cluster.broker(old).transferLeadership(tp, nodeId(next));
      }
      await wait(2000);
      expect(await coordinatorAt(asked)).toBe(next);
      expect(await coordinatorAt(old)).toBe(next);
      const { raw } = await connect('kafkajs', asked);
      const fetched = await raw.ask('OffsetFetch', 4, { groupId: 'any', topics: null });
      expect(nameOf(fetched)).toBe('COORDINATOR_LOAD_IN_PROGRESS');
      // The client would otherwise keep asking this broker.
      await wait(600);
      expect(raw.isClosed).toBe(true);
    }));

  // kafkajs sends its only EndTxn to the broker that is named. The delay shifts the cut against the
  // broker's polls of its peers.
  test.each([0, 125, 250, 375])(
    'a broker names an unreachable coordinator from the moment of the cut, at +%i ms',
    (delayMs) =>
      split(async ({ cut, wait, connect, cluster }) => {
        const { controller } = await cluster.broker(1).describeCluster();
        const [coordinator, asked] = cluster.ids.filter((id) => id !== controller);
        await cluster.broker(1).findTransactionCoordinator('any');
        await wait(5000);
        const keys = Array.from({ length: 20 }, (_, at) => `producer-${at}`);
        const found = await Promise.all(
          keys.map((key) => cluster.broker(1).findTransactionCoordinator(key)),
        );
        const key = keys[found.findIndex((one) => one.nodeId === coordinator)]!;
        const clients: ProfiledClient[] = [];
        while (clients.length < 100) clients.push(await connect('kafkajs', asked));
        await wait(delayMs);
        cut(coordinator!, asked!);
        const lookups = [];
        for (const { raw } of clients) {
          lookups.push(raw.ask('FindCoordinator', 2, { key, keyType: 1 }));
          await wait(50);
        }
        const named = (await Promise.all(lookups)).map((one) => one.nodeId);
        expect(new Set(named)).toEqual(new Set([coordinator]));
      }),
  );

  test.each([
    [1, 2, 3],
    [1, 3, 2],
    [2, 3, 1],
  ])('between %i and %i, every broker sends kafkajs to broker %i', (one, other, third) =>
    split(async ({ cut, wait, connect }) => {
      cut(one, other);
      await wait(5000);
      for (const broker of [1, 2, 3]) {
        const { leaders } = await metadata(await connect('kafkajs', broker));
        expect(leaders).toEqual([third, third, third]);
      }
    }),
  );
});

test('a dead broker is not listed, and costs no client its connection', () =>
  split(async ({ cluster, wait, connect }) => {
    cluster.kill(1);
    await wait(5000);
    const client = await connect('librdkafka', 2);
    expect(await metadata(client, LOCAL)).toMatchObject({ brokers: [2, 3], leaders: [-1] });
    await wait(5000);
    expect(client.raw.isClosed).toBe(false);
  }));
