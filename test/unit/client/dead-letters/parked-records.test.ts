// Goal: dead-letter ("parked") records are listed with their original contents, are retried only by
// the group that failed to process them, and can be deleted.
// Method: a real consumer in a test cluster fails to process the records.
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { FlotillaConnection } from '../../../../src/client/connection/node-connection.ts';
import type { AttemptPayload } from '../../../../src/client/types.ts';
import {
  deleteParked,
  type ParkedRecord,
  readParked,
  retryParked,
} from '../../../../src/client/dead-letters/parked-records.ts';
import { startCluster, type TestCluster } from '../../../../src/testing/index.ts';
import { eventually } from '../../../support/eventually.ts';

const PARKED = 'kitchen.parked';
let cluster: TestCluster;
let broker: FlotillaConnection;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { orders: 1 } });
  broker = await cluster.client();
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function parked(ids?: string[]): Promise<ParkedRecord[]> {
  const records: ParkedRecord[] = [];
  for await (const one of readParked(broker, PARKED, ids ? { ids } : {})) records.push(one);
  return records.toSorted((a, b) => (a.id < b.id ? -1 : 1));
}

test('parked (dead-lettered) records can be either sent back to their consumer group for a retry or deleted', async () => {
  const kafka = cluster.kafka({ logLevel: 0 });
  await using producer = kafka.producer();
  await producer.connect();
  await producer.send({
    topic: 'orders',
    messages: [
      { key: 'ann', value: 'tea', headers: { source: 'web' }, timestamp: 5 },
      { value: null, timestamp: 6 },
      { key: 'bob', value: 'cake' },
    ],
  });
  let isOpen = false;
  const handled: AttemptPayload[] = [];
  await using consumer = kafka.consumer({ groupId: 'kitchen' });
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({
    retryLater: { delays: [10] },
    eachMessage: async (payload) => {
      if (!isOpen) throw new Error('The kitchen is closed.');
      handled.push(payload);
    },
  });
  await eventually(async () => expect(await parked()).toHaveLength(3));

  const [tea, nothing, cake] = await parked();
  expect(tea).toMatchObject({
    id: 'orders/0/0',
    facts: { failures: 2, reason: 'The kitchen is closed.', timestamp: '5' },
    value: new Uint8Array(Buffer.from('tea')),
    headers: [{ key: 'source' }],
  });
  expect(nothing).toMatchObject({ key: null, value: null });

  isOpen = true;
  await retryParked(broker, [tea!, nothing!]);
  await eventually(() => expect(handled).toHaveLength(2));
  const first = handled.find(({ message }) => message.offset === '0')!;
  expect(first).toMatchObject({ topic: 'orders', partition: 0, attempt: 1 });
  expect(String(first.message.key)).toBe('ann');
  expect(first.message.timestamp).toBe('5');
  expect(first.message.headers).toEqual({ source: Buffer.from('web') });
  expect(handled.find(({ message }) => message.offset === '1')!.message.value).toBeNull();

  expect(await parked()).toEqual([cake]);
  expect(await parked(['orders/0/0'])).toEqual([]);
  await deleteParked(broker, [cake!]);
  expect(await parked()).toEqual([]);
});

test('many large dead-letter records can be retried in one call', async () => {
  const records = Array.from({ length: 15 }, (_, offset): ParkedRecord => {
    const place = { topic: 'orders', partition: 0 };
    const facts = { ...place, offset: String(offset), timestamp: '1', failures: 2, reason: 'no' };
    return {
      id: `orders/0/${offset}`,
      facts: { ...facts, retryIn: 'orders' },
      place: { ...place, offset },
      parkedAtMs: 1,
      key: null,
      value: new Uint8Array(100_000),
      headers: [],
    };
  });
  // A 2 MB record can be in the dead-letter topic if it was written in a compressed batch.
  const longest = { ...records[0]!, value: new Uint8Array(2_000_000) };
  await retryParked(broker, [...records, longest], 'orders');
});

test('a forged dead letter cannot be used to write a record to a topic that is not a retry topic', async () => {
  const place = { topic: 'orders', partition: '0', offset: '99', timestamp: '1' };
  const told = { ...place, 'retry-in': 'orders' };
  const headers = Object.fromEntries(
    Object.entries(told).map(([name, text]) => [`flotilla.${name}`, text]),
  );
  await using producer = cluster.kafka({ logLevel: 0 }).producer();
  await producer.connect();
  const messages = ['orders/0/99', 'orders/0/98'].map((key) => ({ key, value: 'paid', headers }));
  await producer.send({ topic: PARKED, messages });
  const found = await parked();
  expect(found.map(({ id }) => id)).toEqual(['orders/0/99']);
  await expect(retryParked(broker, found)).rejects.toThrow('does not name a retry topic');
});

test('retrying a dead letter fails if its retry topic belongs to another group', async () => {
  await broker.createTopic({ name: 'payments.retry.1s', partitionCount: 1 });
  const forged: ParkedRecord = {
    id: 'orders/0/4711',
    facts: {
      topic: 'orders',
      partition: 0,
      offset: '4711',
      timestamp: '0',
      failures: 1,
      reason: '',
      retryIn: 'payments.retry.1s',
    },
    parkedAtMs: 0,
    key: null,
    value: Buffer.from('refund 1000 EUR'),
    headers: [],
    place: { topic: PARKED, partition: 0, offset: 0 },
  };
  const written = async () => {
    const tp = { topic: 'payments.retry.1s', partition: 0 };
    return (await broker.listOffsets({ ...tp, at: { kind: 'latest' } })).offset;
  };
  await expect(retryParked(broker, [forged])).rejects.toThrow('belongs to group "payments"');
  await expect(retryParked(broker, [forged], 'pay')).rejects.toThrow('belongs to group');
  expect(await written()).toBe(0);
  await retryParked(broker, [forged], 'payments');
  expect(await written()).toBe(1);
});
