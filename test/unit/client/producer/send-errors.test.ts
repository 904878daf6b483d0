// Goal: the stack trace of a rejected send names the function that awaited it.
import { expect, test } from 'vitest';
import { KafkaJSProtocolError, type Sender } from '../../../../src/client/index.ts';
import { simulate } from '../../../../src/testing/index.ts';

const topics = { orders: { configs: { 'message.timestamp.before.max.ms': '1000' } } };
const REJECTED = { topic: 'orders', messages: [{ value: 'old', timestamp: 1 }] };

async function placeOrder(sender: Sender, options?: object): Promise<void> {
  await sender.send({ ...REJECTED, ...options });
}

async function placeBatch(sender: Sender): Promise<void> {
  await sender.sendBatch({ topicMessages: [REJECTED] });
}

async function callersOf(call: Promise<void>): Promise<unknown> {
  const error: unknown = await call.catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(KafkaJSProtocolError);
  return (error as Error).stack!.match(/place\w+/g);
}

test('a rejected send shows its own caller', () =>
  simulate({ brokers: 1, topics }, async (cluster) => {
    await using producer = cluster.kafka().producer({ transactionalId: 'shop' });
    await producer.connect();
    // The first send waits for metadata, and the next two share a batch.
    expect(await callersOf(placeOrder(producer))).toEqual(['placeOrder']);
    const both = [callersOf(placeOrder(producer)), callersOf(placeBatch(producer))];
    expect(await Promise.all(both)).toEqual([['placeOrder'], ['placeBatch']]);
    const { signal } = new AbortController();
    expect(await callersOf(placeOrder(producer, { signal }))).toEqual(['placeOrder']);
    const transaction = await producer.transaction();
    expect(await callersOf(placeOrder(transaction))).toEqual(['placeOrder']);
    await transaction.abort();
  }));
