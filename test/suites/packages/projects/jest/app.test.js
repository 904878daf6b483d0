const kafkajs = require('kafkajs');
const { CompressionTypes, Kafka, KafkaJSError } = require('flotilla/client');
const { socketFactory } = require('flotilla/kafkajs');
const { createResumableStreamContext } = require('flotilla/resumable-stream');
const { simulate, startCluster } = require('flotilla/testing');

jest.setTimeout(120_000);

async function roundTrip(kafka, compression, options) {
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'demo', compression, messages: [{ value: 'hello' }] });
  await producer.disconnect();
  const consumer = kafka.consumer({ groupId: 'readers' });
  await consumer.connect();
  await consumer.subscribe({ topic: 'demo', fromBeginning: true });
  const { message } = await new Promise((resolve, reject) => {
    consumer.run({ ...options, eachMessage: async (payload) => resolve(payload) }).catch(reject);
  });
  await consumer.disconnect();
  return message.value.toString();
}

describe.each(['memory', 'disk'])('a cluster with %s storage', (storage) => {
  let cluster;
  beforeEach(async () => (cluster = await startCluster({ storage, topics: { demo: 1 } })));
  afterEach(() => cluster[Symbol.asyncDispose]());

  test('serves the client after a broker restart', async () => {
    await cluster.kill(1);
    await cluster.restart(1);
    const kafka = cluster.kafka();
    expect(kafka).toBeInstanceOf(Kafka);
    await expect(kafka.producer().send({ topic: 'demo' })).rejects.toBeInstanceOf(KafkaJSError);
    expect(await roundTrip(kafka, CompressionTypes.Snappy, { concurrency: 2 })).toBe('hello');
  });

  test('serves a resumable stream', async () => {
    const context = createResumableStreamContext({ waitUntil: null, brokers: cluster.urls });
    const stream = await context.resumableStream('a', () => ReadableStream.from(['he', 'llo']));
    let text = '';
    for await (const chunk of stream) text += chunk;
    expect(text).toBe('hello');
  });

  test('serves kafkajs over WebSocket', async () => {
    const config = { brokers: ['flotilla:9092'], socketFactory: socketFactory(cluster.urls) };
    const kafka = new kafkajs.Kafka({ ...config, logLevel: kafkajs.logLevel.NOTHING });
    expect(await roundTrip(kafka, CompressionTypes.GZIP)).toBe('hello');
  });
});

test('a simulated cluster serves the client', () =>
  simulate({ seed: 1, topics: { demo: 1 } }, async (cluster) => {
    expect(await roundTrip(cluster.kafka())).toBe('hello');
  }));
