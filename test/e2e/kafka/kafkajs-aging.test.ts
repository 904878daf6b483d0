// Goal: short-lived producers and abandoned groups do not stop unmodified kafkajs clients for good.
// Method: in-process brokers with low limits.
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { deferred } from '../../../src/client/deferred.ts';
import { startCluster } from '../../../src/testing/index.ts';
import { commitOf, persistently } from '../../support/group-member.ts';
import { Kafka, logLevel, Partitioners } from '../../support/observed-kafkajs.ts';
import { producedBatch } from '../../support/producer-batches.ts';

const TOPIC = 'orders';
const createPartitioner = Partitioners.DefaultPartitioner;

it('an idempotent kafkajs producer continues after 21,000 other producers have evicted it', async () => {
  await using cluster = await startCluster({ brokers: 1, topics: { [TOPIC]: 1 } });
  const kafka = new Kafka({ brokers: [...cluster.kafkaAddresses], logLevel: logLevel.NOTHING });
  const producer = kafka.producer({ createPartitioner, idempotent: true });
  await producer.connect();
  try {
    const send = async () => (await producer.send({ topic: TOPIC, messages: [{ value: 'a' }] }))[0];
    await send();
    const client = await cluster.client();
    for (let first = 0; first < 21_000; first += 100) {
      const writes = Array.from({ length: 100 }, (_, at) => {
        const records = producedBatch({ id: 1_000_000 + first + at, sequence: 0 });
        return client.produce({ topic: TOPIC, partition: 0, acks: -1, records, timeoutMs: 30_000 });
      });
      await Promise.all(writes);
    }
    expect(await send()).toMatchObject({ baseOffset: '21001' });
    expect(await send()).toMatchObject({ baseOffset: '21002' });
  } finally {
    await producer.disconnect();
  }
});

it('a kafkajs consumer that finds the coordinator full starts by itself once a group is deleted', async () => {
  const config = { 'coordinator.groups.max': 1, 'offsets.topic.num.partitions': 1 };
  await using cluster = await startCluster({ brokers: 1, topics: { [TOPIC]: 1 }, config });
  const client = await cluster.client();
  await persistently(() => client.group(commitOf('abandoned', TOPIC, 0)), sleep);
  const kafka = new Kafka({ brokers: [...cluster.kafkaAddresses], logLevel: logLevel.NOTHING });
  const consumer = kafka.consumer({ groupId: 'new', maxWaitTimeInMs: 100, retry: { retries: 1 } });
  const crashed = deferred<boolean>();
  const joined = deferred<void>();
  consumer.on(consumer.events.CRASH, ({ payload }) => crashed.resolve(payload.restart));
  consumer.on(consumer.events.GROUP_JOIN, () => joined.resolve());
  await consumer.connect();
  try {
    await consumer.subscribe({ topics: [TOPIC] });
    await consumer.run({ eachMessage: () => Promise.resolve() });
    expect(await crashed.promise).toBe(true);
    await client.group({ kind: 'delete', groupIds: ['abandoned'] });
    await joined.promise;
  } finally {
    await consumer.disconnect();
  }
});
