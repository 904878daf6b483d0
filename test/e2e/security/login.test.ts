// Goal: every kind of client can log in over WebSocket with a valid password, and not without one.
// Method: real broker processes with two listeners, one of which requires a login.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka as Kafkajs, logLevel } from 'kafkajs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { connect, Kafka } from '../../../src/client/index.ts';
import { socketFactory } from '../../../src/client/kafkajs/index.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { flotilla } from '../../support/run-command.ts';
import { bothProtocols, urlForUsers } from '../cluster/both-protocols.ts';

const PASSWORD = 'correct horse';
const SASL = { mechanism: 'scram-sha-256', username: 'alice', password: PASSWORD } as const;

let cluster: ClusterProcesses;
let urls: string[];
let directory: string;
let passwordFile: string;

beforeAll(async () => {
  cluster = await ClusterProcesses.start({
    brokers: 2,
    settings: { 'super.users': 'User:alice' },
    settingsOf: bothProtocols,
  });
  await cluster.createTopic('orders');
  directory = mkdtempSync(join(tmpdir(), 'flotilla-login-'));
  passwordFile = join(directory, 'password');
  writeFileSync(passwordFile, `${PASSWORD}\n`);
  const env = { FLOTILLA_BROKERS: cluster.urls.join(',') };
  const added = await flotilla(['user', 'add', 'alice'], { env, input: PASSWORD });
  expect(added.stderr).toBe('');
  urls = cluster.places.map(urlForUsers);
  for (const url of urls) {
    const known = () => connect(url, { sasl: SASL });
    await (await cluster.until('the broker knows the user', known)).close();
  }
});
afterAll(async () => {
  rmSync(directory, { recursive: true, force: true });
  await cluster[Symbol.asyncDispose]();
});

it('flotilla/client produces and consumes after a SASL login', async () => {
  const kafka = new Kafka({ brokers: urls, sasl: SASL });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'readers' })];
  await Promise.all([producer.connect(), consumer.connect()]);
  await producer.send({ topic: 'orders', messages: [{ value: 'one' }] });
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  const value = await new Promise((resolve) => {
    void consumer.run({ eachMessage: async ({ message }) => resolve(String(message.value)) });
  });
  expect(value).toBe('one');
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
});

it('a busy producer also logs in at the other leader, unless connectToLeaders is false', async () => {
  await cluster.createTopic('busy', 20);
  const messages = Array.from({ length: 20 }, (_, partition) => ({ partition, value: 'x' }));
  const clients = [true, false].map((connectToLeaders) => {
    const producer = new Kafka({ brokers: [urls[0]!], sasl: SASL, connectToLeaders }).producer();
    const brokers = new Set<string>();
    producer.on('producer.network.request', ({ payload }) => void brokers.add(payload.broker));
    return { producer, brokers };
  });
  for (const { producer } of clients) await producer.connect();
  for (let directSends = 0; directSends < 10; directSends += clients[0]!.brokers.size - 1) {
    for (const { producer } of clients) await producer.send({ topic: 'busy', messages });
  }
  expect(clients.map(({ brokers }) => [...brokers])).toEqual([urls, [urls[0]]]);
  for (const { producer } of clients) await producer.disconnect();
});

it('kafkajs logs in with SASL and produces to every broker when its connections are tunneled over WebSocket', async () => {
  const kafka = new Kafkajs({
    brokers: ['flotilla:9092'],
    logLevel: logLevel.NOTHING,
    socketFactory: socketFactory(urls[0]!),
    sasl: SASL,
  });
  const admin = kafka.admin();
  await admin.connect();
  const assignments = [0, 1].map((partition) => ({ partition, replicas: [partition + 1] }));
  await admin.createTopics({
    topics: [{ topic: 'spread', replicaAssignment: assignments }],
    waitForLeaders: true,
  });
  const producer = kafka.producer();
  await producer.connect();
  const messages = [0, 1].map((partition) => ({ partition, value: `${partition}` }));
  const receipts = await producer.send({ topic: 'spread', messages });
  expect(receipts.map(({ errorCode }) => errorCode)).toEqual([0, 0]);
  await Promise.all([producer.disconnect(), admin.disconnect()]);
});

it('CLI commands log in with a password file', async () => {
  const env = { FLOTILLA_BROKERS: urls.join(',') };
  const login = ['--user', 'alice', '--password-file', passwordFile];
  const listed = await flotilla(['topic', 'list', ...login], { env });
  expect([listed.stderr, listed.stdout.toString()]).toEqual([
    '',
    expect.stringContaining('orders'),
  ]);
  const rejectedRun = await flotilla(['topic', 'list'], { env });
  expect([rejectedRun.code, rejectedRun.stderr]).toEqual([
    1,
    expect.stringContaining('requires a login'),
  ]);
  expect(rejectedRun.stderr).toContain('--password-file');
});

it('clients without valid credentials are rejected', async () => {
  const [url] = urls;
  for (const wrong of [
    { ...SASL, password: 'wrong' },
    { ...SASL, username: 'nobody' },
  ]) {
    const admin = new Kafka({ brokers: [url!], sasl: wrong }).admin();
    await expect(admin.connect()).rejects.toMatchObject({ name: 'KafkaJSSASLAuthenticationError' });
  }
  const page = await fetch(`${url!.replace('ws:', 'http:')}/v1/topics`);
  expect(page.status).toBe(401);
});
