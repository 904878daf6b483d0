// Goal: HTTP, SSE and JSON sockets return every record that they were asked for, or fail.
// Method: real sockets to an in-process cluster, beside open transactions and trims.
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startCluster, type TestCluster } from '../../../../src/testing/index.ts';
import { eventually } from '../../../support/eventually.ts';
import { failureOf, httpUrlOf, nodeOf } from '../../../support/http-data.ts';
import { endOf, jsonClient } from '../../../support/json-socket.ts';

const GONE = /^400 OFFSET_OUT_OF_RANGE/;
let cluster: TestCluster;
let kafka: ReturnType<TestCluster['kafka']>;

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 1,
    topics: { trimmed: 1, blocked: 1, overtaken: 1, marked: 1 },
  });
  kafka = cluster.kafka();
});
afterAll(async () => {
  await kafka[Symbol.asyncDispose]();
  await cluster[Symbol.asyncDispose]();
});

const urlOf = (topic: string, query: string): string =>
  `${httpUrlOf(cluster)}/v1/topics/${topic}/records?${query}`;

async function valuesOf(topic: string, query = ''): Promise<unknown[]> {
  const text = await (await fetch(urlOf(topic, `until=now&${query}`))).text();
  const lines = text.split('\n').slice(0, -1);
  return lines.map((line) => (JSON.parse(line) as { value: unknown }).value);
}

function trim(topic: string, beforeOffset: number): Promise<unknown> {
  return nodeOf(cluster).broker.deleteRecords({ topic, partition: 0, beforeOffset });
}

async function openTransaction(topic: string) {
  const producer = kafka.producer({ transactionalId: `${topic}-tx` });
  await producer.connect();
  const transaction = await producer.transaction();
  await kafka.topic(topic).send({ value: 0 }, { transaction });
  await kafka.topic(topic).send([{ value: 1 }, { value: 2 }]);
  return transaction;
}

it('a position that is gone is OFFSET_OUT_OF_RANGE, unless gapPolicy allows it', async () => {
  await kafka.topic('trimmed').send([0, 1, 2].map((value) => ({ value })));
  await trim('trimmed', 2);
  expect(await failureOf(fetch(urlOf('trimmed', 'since=0:1')))).toMatch(GONE);
  expect(await failureOf(fetch(urlOf('trimmed', 'since=1h&until=now')))).toMatch(GONE);
  const headers = { Accept: 'text/event-stream', 'Last-Event-ID': '0:1' };
  expect(await failureOf(fetch(urlOf('trimmed', ''), { headers }))).toMatch(GONE);
  const socket = await jsonClient(urlOf('trimmed', 'since=0:1').replace('http', 'ws'));
  expect(await endOf(socket)).toMatch(/1008.*OFFSET_OUT_OF_RANGE/);
  for (const query of [
    '',
    'since=0:2',
    'since=0:1&gapPolicy=continue',
    'since=1h&gapPolicy=continue',
  ]) {
    expect(await valuesOf('trimmed', query)).toEqual(['2']);
  }
});

it('a position at which only a marker was deleted is not gone', async () => {
  const producer = kafka.producer({ transactionalId: 'marked-tx' });
  await producer.connect();
  await producer.transaction((transaction) =>
    kafka.topic('marked').send({ value: 0 }, { transaction }),
  );
  expect(await valuesOf('marked')).toEqual(['0']);
  await trim('marked', 2);
  expect(await valuesOf('marked', 'since=0:1')).toEqual([]);
  await kafka.topic('marked').send({ value: 2 });
  expect(await valuesOf('marked', 'since=0:1')).toEqual(['2']);
  expect(await failureOf(fetch(urlOf('marked', 'since=0:0')))).toMatch(GONE);
});

it('a read until now names a transaction that stays open, and waits for one that ends', async () => {
  const transaction = await openTransaction('blocked');
  let failure: string | undefined;
  void fetch(urlOf('blocked', 'until=now')).then(async (response) => {
    failure = `${response.status} ${await response.text()}`;
  });
  await eventually(async () => {
    await cluster.advance('5s');
    expect(failure).toBeDefined();
  });
  expect(failure).toMatch(/^503 .*OPEN_TRANSACTION.*blocked-tx.* at offset 0/);
  const reading = valuesOf('blocked');
  await transaction.commit();
  expect(await reading).toEqual(['0', '1', '2']);
});

it('a reader that a trim overtakes gets the error', async () => {
  await kafka.topic('overtaken').send({ value: -1 });
  const transaction = await openTransaction('overtaken');
  const socket = await jsonClient(urlOf('overtaken', 'since=beginning').replace('http', 'ws'));
  await eventually(() => expect(socket.frames).toHaveLength(1));
  await trim('overtaken', 3);
  await transaction.commit();
  expect(await endOf(socket)).toMatch(/1008.*OFFSET_OUT_OF_RANGE/);
});
