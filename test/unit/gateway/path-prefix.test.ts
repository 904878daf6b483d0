// Goal: all kinds of clients work through a reverse proxy that forwards requests without stripping
// its path prefix. Clients that connect directly are unaffected.
// Method: the test sets http.path.prefix on a broker, and requests the URLs that such a proxy would
// forward.
import { Kafka as KafkaJS, logLevel } from 'kafkajs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { socketFactory } from '../../../src/client/kafkajs/index.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';

const PREFIX = '/tools/flotilla';

let cluster: TestCluster;
let http: string;

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 1,
    topics: { orders: 1 },
    config: { 'http.path.prefix': PREFIX },
  });
  http = cluster.url.replace('ws:', 'http:');
});
afterAll(() => cluster[Symbol.asyncDispose]());

it('HTTP endpoints respond both with and without the configured path prefix', async () => {
  for (const path of [
    `${PREFIX}/livez`,
    '/livez',
    `${PREFIX}/v1/topics?x=1`,
    PREFIX,
    `${PREFIX}/`,
  ]) {
    expect([path, (await fetch(`${http}${path}`)).status]).toEqual([path, 200]);
  }
  for (const path of [`${PREFIX}x/livez`, `${PREFIX}${PREFIX}/livez`, '/tools/livez', '/tools']) {
    const { status } = await fetch(`${http}${path}`);
    expect([path, status]).toEqual([path, 404]);
  }
});

it('the links on the front page work under the path prefix, and also when a proxy strips the prefix', async () => {
  const linkOf = async (path: string): Promise<string> => {
    const page = await (await fetch(`${http}${path}`)).text();
    return new URL(/href="([^"]+topics)"/.exec(page)![1]!, `http://proxy${path}`).pathname;
  };
  expect(await linkOf(PREFIX)).toBe(`${PREFIX}/v1/topics`);
  expect(await linkOf('/')).toBe('/v1/topics');
});

it('a client can connect through a URL with a path prefix, and describeCluster reports that prefix', async () => {
  const producer = cluster.kafka({ brokers: [`${cluster.url}${PREFIX}`] }).producer();
  await producer.connect();
  await producer.send({ topic: 'orders', messages: [{ value: 'a' }] });
  await producer.disconnect();
  const client = await connect(`${cluster.url}${PREFIX}/`);
  expect((await client.describeCluster()).pathPrefix).toBe(PREFIX);
  await client.close();
  expect((await (await cluster.client()).describeCluster()).pathPrefix).toBeUndefined();
});

it('kafkajs can connect through a WebSocket URL that has a path prefix', async () => {
  const kafka = new KafkaJS({
    brokers: ['flotilla:9092'],
    socketFactory: socketFactory(`${cluster.url}${PREFIX}`),
    logLevel: logLevel.NOTHING,
  });
  const admin = kafka.admin();
  await admin.connect();
  expect(await admin.listTopics()).toContain('orders');
  await admin.disconnect();
});
