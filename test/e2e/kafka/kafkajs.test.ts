// Goal: unmodified kafkajs 2.2.4 works against the cluster, including during failures.
// Method: in-process brokers. kafkajs uses its default retry settings (5 retries, with an initial
// backoff of 300 ms), except where a test would then take minutes.
//
// Behavior that kafkajs shares with our client is tested in test/contract. A long coordinator
// outage is tested in `npm run suite -- scale`.
import type { Admin, Producer } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { deferred } from '../../../src/client/deferred.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { CompressionTypes, Kafka, logLevel, Partitioners } from '../../support/observed-kafkajs.ts';

let cluster: TestCluster;
let kafka: InstanceType<typeof Kafka>;
let admin: Admin;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
  kafka = new Kafka({ brokers: [...cluster.kafkaAddresses], logLevel: logLevel.NOTHING });
  admin = kafka.admin();
  await admin.connect();
});
afterAll(async () => {
  await admin?.disconnect();
  await cluster?.[Symbol.asyncDispose]();
});

async function producing(run: (producer: Producer) => Promise<void>, idempotent = false) {
  const createPartitioner = Partitioners.DefaultPartitioner;
  const producer = kafka.producer({ createPartitioner, idempotent });
  await producer.connect();
  try {
    await run(producer);
  } finally {
    await producer.disconnect();
  }
}

/** Returns the values in offset order. */
async function valuesOf(topic: string, count: number): Promise<string[]> {
  const consumer = kafka.consumer({ groupId: `read-${topic}-${count}`, maxWaitTimeInMs: 100 });
  await consumer.connect();
  await consumer.subscribe({ topics: [topic], fromBeginning: true });
  const values: string[] = [];
  const all = deferred<void>();
  await consumer.run({
    eachMessage: async ({ message }) => {
      values.push(String(message.value));
      if (values.length === count) all.resolve();
    },
  });
  await all.promise;
  await consumer.disconnect();
  return values;
}

const numbers = (count: number): string[] => Array.from({ length: count }, (_, at) => String(at));

describe('kafkajs', () => {
  it('sends 30,000 records of 1 kB in one call, which is 10 MB per broker', async () => {
    const topic = 'many-rows';
    await admin.createTopics({ topics: [{ topic, numPartitions: 60, replicationFactor: 1 }] });
    const value = 'x'.repeat(1000);
    await producing(async (producer) => {
      await producer.send({ topic, messages: Array.from({ length: 30_000 }, () => ({ value })) });
    });
    const ends = await admin.fetchTopicOffsets(topic);
    expect(ends.reduce((sum, { high }) => sum + Number(high), 0)).toBe(30_000);
  });

  it('sends a 20 MB batch to a topic that allows it, and every client can read it', async () => {
    const topic = 'large-batch';
    const configEntries = [{ name: 'max.message.bytes', value: '30000000' }];
    await admin.createTopics({
      topics: [{ topic, numPartitions: 1, replicationFactor: 3, configEntries }],
    });
    const value = 'x'.repeat(1000);
    await producing(async (producer) => {
      await producer.send({ topic, messages: Array.from({ length: 20_000 }, () => ({ value })) });
    });
    expect((await valuesOf(topic, 20_000)).every((read) => read === value)).toBe(true);
    const client = await cluster.client();
    const asked = { topic, partition: 0, offset: 0, bytesMin: 1, bytesMax: 1, waitMsMax: 0 };
    const { batches } = await client.fetch(asked);
    expect(batches.map(({ length }) => length > 20_000_000)).toEqual([true]);
  });

  it('can create, produce to and consume from a topic whose name begins with "__"', async () => {
    const topic = '__debezium-heartbeat.shop';
    await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 1 }] });
    await producing(async (producer) => {
      await producer.send({ topic, messages: [{ value: 'beat' }] });
    });
    expect(await valuesOf(topic, 1)).toEqual(['beat']);
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
    expect(topics[0]).toMatchObject({ name: topic });
    await admin.deleteTopics({ topics: [topic] });
  });

  it("gets a non-retriable MESSAGE_TOO_LARGE error if one send exceeds the topic's batch size limit for a partition", async () => {
    const topic = 'many-rows-in-one';
    await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 1 }] });
    const messages = Array.from({ length: 12_000 }, () => ({ value: 'x'.repeat(1000) }));
    await producing(async (producer) => {
      await expect(producer.send({ topic, messages })).rejects.toMatchObject({
        type: 'MESSAGE_TOO_LARGE',
        retriable: false,
      });
    });
  });

  it('auto-creates a topic by writing to it', async () => {
    await producing(async (producer) => {
      await producer.send({ topic: 'by-writing', messages: [{ value: 'a' }] });
    });
    expect(await admin.listTopics()).toContain('by-writing');
    expect(await valuesOf('by-writing', 1)).toEqual(['a']);
  });

  it('writes and reads a record of 900,000 bytes', async () => {
    const value = 'x'.repeat(900_000);
    await producing(async (producer) => {
      await producer.send({ topic: 'large', messages: [{ value }, { value: 'after' }] });
    });
    expect(await valuesOf('large', 2)).toEqual([value, 'after']);
  });

  it('gets the standard Kafka error for a record that is too large', async () => {
    await admin.createTopics({
      topics: [{ topic: 'small', configEntries: [{ name: 'max.message.bytes', value: '1000' }] }],
    });
    await producing(async (producer) => {
      const send = producer.send({ topic: 'small', messages: [{ value: 'x'.repeat(2000) }] });
      await expect(send).rejects.toMatchObject({ type: 'MESSAGE_TOO_LARGE' });
    });
  });

  it('loses and duplicates nothing with its default retries when the leader is killed twice', async () => {
    const topic = 'killed-leader';
    await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 3 }] });
    await producing(async (producer) => {
      for (const value of numbers(60)) {
        if (value === '20' || value === '40') await replaceLeader(topic);
        await producer.send({ topic, messages: [{ value }] });
      }
    }, true);
    expect(await valuesOf(topic, 60)).toEqual(numbers(60));
  });

  it('keeps consuming without a crash when its group coordinator is killed and restarted', async () => {
    const topic = 'killed-coordinator';
    await admin.createTopics({ topics: [{ topic, numPartitions: 3, replicationFactor: 3 }] });
    const groupId = 'g-killed';
    const consumer = kafka.consumer({ groupId, maxWaitTimeInMs: 100, heartbeatInterval: 200 });
    const crashes: unknown[] = [];
    consumer.on(consumer.events.CRASH, ({ payload }) => crashes.push(payload.error));
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    const read = new Set<string>();
    const some = deferred<void>();
    const all = deferred<void>();
    await consumer.run({
      eachMessage: async ({ message }) => {
        read.add(String(message.value));
        if (read.size === 30) some.resolve();
        if (read.size === 60) all.resolve();
      },
    });
    await producing(async (producer) => {
      const send = (values: string[]) =>
        producer.send({ topic, messages: values.map((value) => ({ key: value, value })) });
      await send(numbers(60).slice(0, 30));
      await some.promise;
      const coordinator = await coordinatorOf(groupId);
      // Restart the coordinator right after killing it. kafkajs keeps retrying an unreachable
      // coordinator, and looks for a new one only after it receives NOT_COORDINATOR.
      await cluster.kill(coordinator);
      await cluster.restart(coordinator);
      await send(numbers(60).slice(30));
      await all.promise;
    });
    await consumer.disconnect();
    expect(crashes).toEqual([]);
  });

  it('reads compressed batches, and looks up offsets by timestamp', async () => {
    const topic = 'gzip';
    await admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
    await producing(async (producer) => {
      const messages = numbers(50).map((value, at) => ({ value, timestamp: String(1000 + at) }));
      await producer.send({ topic, compression: CompressionTypes.GZIP, messages });
    });
    expect(await valuesOf(topic, 50)).toEqual(numbers(50));
    expect(await admin.fetchTopicOffsetsByTimestamp(topic, 1030)).toEqual([
      { partition: 0, offset: '30' },
    ]);
  });

  it('deletes records permanently on every replica', async () => {
    const topic = 'deleted-records';
    await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: 3 }] });
    await producing(async (producer) => {
      for (const value of numbers(10)) await producer.send({ topic, messages: [{ value }] });
    });
    const offsets = async () => admin.fetchTopicOffsets(topic);
    // The kafkajs admin client finds leaders only for topics whose metadata it has already fetched.
    await offsets();
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '7' }] });
    expect(await offsets()).toEqual([{ partition: 0, offset: '10', high: '10', low: '7' }]);
    expect(await valuesOf(topic, 3)).toEqual(['7', '8', '9']);
    await replaceLeader(topic);
    expect(await offsets()).toEqual([{ partition: 0, offset: '10', high: '10', low: '7' }]);
    await admin.deleteTopicRecords({ topic, partitions: [{ partition: 0, offset: '-1' }] });
    expect(await offsets()).toEqual([{ partition: 0, offset: '10', high: '10', low: '10' }]);
  });

  it.each([1, 3])(
    'can delete records immediately after writing them with acks=1 to %i replicas',
    async (count) => {
      const topic = `acks-1-${count}`;
      await admin.createTopics({ topics: [{ topic, numPartitions: 1, replicationFactor: count }] });
      // Make the kafkajs admin client load the topic's metadata. Without the metadata,
      // `deleteTopicRecords` cannot find the partition leader.
      await admin.fetchTopicOffsets(topic);
      await producing(async (producer) => {
        for (const { id } of cluster.brokers) cluster.slowDisk(id, 50);
        for (let end = 10; end <= 50; end += 10) {
          const messages = numbers(10).map((value) => ({ value }));
          await producer.send({ topic, acks: 1, messages });
          // With a single replica, the high watermark covers the records as soon as the acks=1 send
          // returns, as in Kafka.
          if (count === 1)
            expect((await admin.fetchTopicOffsets(topic))[0]!.high).toBe(String(end));
          const partitions = [{ partition: 0, offset: String(end) }];
          await admin.deleteTopicRecords({ topic, partitions });
          expect((await admin.fetchTopicOffsets(topic))[0]!.low).toBe(String(end));
        }
        for (const { id } of cluster.brokers) cluster.slowDisk(id, 0);
      });
    },
  );

  it('creates a topic with the broker defaults, lists no reassignments, and cannot create a duplicate topic or one with too many replicas', async () => {
    const topic = 'administered';
    await admin.createTopics({ topics: [{ topic, numPartitions: -1, replicationFactor: -1 }] });
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
    expect(topics[0]!.partitions).toHaveLength(1);
    expect(topics[0]!.partitions[0]!.replicas).toHaveLength(3);
    expect(await admin.listPartitionReassignments({ topics: [] })).toEqual({ topics: [] });
    const again = admin.createTopics({ topics: [{ topic, numPartitions: 1 }] });
    expect(await again).toBe(false);
    const tooMany = admin.createTopics({ topics: [{ topic: 'x', replicationFactor: 9 }] });
    await expect(tooMany).rejects.toMatchObject({
      errors: [{ type: 'INVALID_REPLICATION_FACTOR' }],
    });
  });
});

async function coordinatorOf(groupId: string): Promise<number> {
  const connection = await cluster.client();
  const { nodeId } = await connection.findCoordinator(groupId);
  await connection.close();
  return nodeId;
}

/** Kills the leader, and restarts it once another broker has taken over. */
async function replaceLeader(topic: string): Promise<void> {
  const leader = await cluster.leaderOf(topic);
  await cluster.kill(leader);
  await cluster.leaderOf(topic);
  await cluster.restart(leader);
}
