import { CompressionTypes, Kafka } from 'flotilla/client';
import { startCluster } from 'flotilla/testing';
import { expect, onTestFinished, test } from 'vitest';

test('a cluster serves the client', { timeout: 120_000 }, async () => {
  const cluster = await startCluster({ topics: { demo: 1 } });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  expect(cluster.kafka()).toBeInstanceOf(Kafka);
  const producer = cluster.kafka().producer();
  await producer.connect();
  const record = { topic: 'demo', messages: [{ value: 'hello' }] };
  expect(await producer.send(record)).toMatchObject([{ baseOffset: '0' }]);
  const compressed = producer.send({ ...record, compression: CompressionTypes.LZ4 });
  expect(await compressed).toMatchObject([{ baseOffset: '1' }]);
  await producer.disconnect();
});
