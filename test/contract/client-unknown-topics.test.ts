// kafkajs and our client behave the same for an unknown topic when the brokers do not create topics
// automatically.
import { Kafka as KafkaJS, logLevel, Partitioners, type Kafka as Client } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Kafka } from '../../src/client/node/kafka.ts';
import { startCluster, type TestCluster } from '../../src/testing/index.ts';

const retry = { retries: 1, initialRetryTime: 10 };

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, config: { 'auto.create.topics.enable': false } });
});
afterAll(() => cluster[Symbol.asyncDispose]());

describe.each([
  [
    'kafkajs',
    () => new KafkaJS({ brokers: [...cluster.kafkaAddresses], logLevel: logLevel.NOTHING, retry }),
  ],
  [
    'flotilla/client',
    () => new Kafka({ brokers: cluster.urls, logLevel: 0, retry }) as unknown as Client,
  ],
])('%s, when auto.create.topics.enable is false', (_, open) => {
  it('can create a topic through the admin client, but not by producing or subscribing to it', async () => {
    const client = open();
    const admin = client.admin();
    const producer = client.producer({
      createPartitioner: Partitioners.DefaultPartitioner,
      retry,
    });
    const consumer = client.consumer({ groupId: 'g' });
    const parts = [admin, producer, consumer];
    await Promise.all(parts.map((part) => part.connect()));
    const unknown = { cause: { type: 'UNKNOWN_TOPIC_OR_PARTITION' } };
    const record = { topic: 'laod', messages: [{ value: 'v' }] };
    await expect(producer.send(record)).rejects.toMatchObject(unknown);
    await expect(consumer.subscribe({ topics: ['laod'] })).rejects.toThrow();
    expect(await admin.listTopics()).not.toContain('laod');
    const topic = `load-${cluster.urls.length}-${_.length}`;
    await admin.createTopics({ topics: [{ topic }] });
    expect(await producer.send({ ...record, topic })).toMatchObject([{ baseOffset: '0' }]);
    await Promise.all(parts.map((part) => part.disconnect()));
  });
});
