// Goal: `kafka.read()` delivers each record once and in partition order, ends where it should, and
// leaves nothing running. Method: complete brokers in virtual time.
import { describe, expect, it } from 'vitest';
import { Kafka } from '../../../../src/client/node/kafka.ts';
import type { ReadOptions } from '../../../../src/client/types.ts';
import type { Connection } from '../../../../src/platform/network.ts';
import { simulate } from '../../../../src/testing/index.ts';

const NOW = { until: 'now' } as const;

async function send(
  kafka: Kafka,
  topic: string,
  ...messages: [key: string | null, value: string][]
) {
  await using producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic, messages: messages.map(([key, value]) => ({ key, value })) });
}

async function valuesOf(kafka: Kafka, topic: string, options: ReadOptions): Promise<string[]> {
  const values: string[] = [];
  for await (const { value } of kafka.read(topic, options)) values.push(String(value));
  return values;
}

describe("a read with until: 'now'", () => {
  it('yields the existing records and ends, even with empty partitions', async () => {
    await simulate({ brokers: 1, topics: { orders: 3, none: 2 } }, async (cluster) => {
      const kafka = cluster.kafka();
      await send(kafka, 'orders', ['ann', '1'], ['bob', '2'], ['ann', '3'], ['cid', '4']);
      expect((await valuesOf(kafka, 'orders', NOW)).toSorted()).toEqual(['1', '2', '3', '4']);
      expect(await valuesOf(kafka, 'orders', { ...NOW, key: 'ann' })).toEqual(['1', '3']);
      expect(await valuesOf(kafka, 'orders', { ...NOW, key: 'an' })).toEqual([]);
      expect(await valuesOf(kafka, 'orders', { ...NOW, keyPrefix: 'an' })).toEqual(['1', '3']);
      expect(await valuesOf(kafka, 'none', NOW)).toEqual([]);
    });
  });

  it('can start at a time or at offsets, or read a single partition', async () => {
    await simulate({ brokers: 1, topics: { orders: 1, more: 2 } }, async (cluster) => {
      const kafka = cluster.kafka();
      await send(kafka, 'orders', ['ann', 'old'], ['ann', 'old too']);
      await cluster.sleep('2m');
      await send(kafka, 'orders', ['ann', 'new']);
      expect(await valuesOf(kafka, 'orders', { ...NOW, since: '1m' })).toEqual(['new']);
      expect(await valuesOf(kafka, 'orders', { ...NOW, since: '1ms' })).toEqual([]);
      expect(await valuesOf(kafka, 'orders', { ...NOW, since: { 0: 1 } })).toHaveLength(2);
      expect(await valuesOf(kafka, 'orders', { ...NOW, since: 'now' })).toEqual([]);
      expect(await valuesOf(kafka, 'more', { ...NOW, partition: 1 })).toEqual([]);
    });
  });

  it('ends without returning any records if retention has deleted all records of the topic', async () => {
    const config = { 'log.retention.ms': 604_800_000 };
    await simulate({ brokers: 1, topics: { orders: 1 }, config }, async (cluster) => {
      const kafka = cluster.kafka();
      await send(kafka, 'orders', ['ann', 'old']);
      await cluster.advance('8d');
      await cluster.sleep('1m');
      expect(await valuesOf(kafka, 'orders', NOW)).toEqual([]);
    });
  });
});

it('read() continues when its broker and the partition leader die, and yields each record once', async () => {
  await simulate({ topics: { orders: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    const seen: string[] = [];
    const reading = (async () => {
      for await (const { value } of kafka.read('orders')) {
        seen.push(String(value));
        if (seen.length === 30) break;
      }
    })();
    await using producer = kafka.producer();
    await producer.connect();
    for (let i = 0; i < 30; i += 1) {
      await producer.send({ topic: 'orders', messages: [{ value: String(i) }] });
      if (i % 10 !== 5) continue;
      const leader = await cluster.leaderOf('orders');
      await cluster.kill(leader);
      await cluster.leaderOf('orders');
      await cluster.restart(leader);
    }
    await reading;
    expect(seen).toEqual(Array.from({ length: 30 }, (_, i) => String(i)));
  });
});

it('read() waits while a majority of the brokers is down, and then continues', async () => {
  await simulate({ topics: { orders: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await send(kafka, 'orders', ['ann', '1']);
    const loop = kafka.read('orders');
    expect(String((await loop.next()).value?.value)).toBe('1');
    const next = loop.next();
    for (const id of [1, 2]) await cluster.kill(id);
    await cluster.sleep('1m');
    for (const id of [1, 2]) await cluster.restart(id);
    await send(kafka, 'orders', ['ann', '2']);
    expect(String((await next).value?.value)).toBe('2');
    await loop.return!();
  });
});

it('read() buffers a bounded amount of data when the application iterates slowly', async () => {
  await simulate({ brokers: 1, topics: { orders: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await using producer = kafka.producer();
    await producer.connect();
    const value = 'x'.repeat(100_000);
    for (let i = 0; i < 40; i += 1) await producer.send({ topic: 'orders', messages: [{ value }] });
    let receivedBytes = 0;
    const { createSocket } = cluster['clientEnvironment']();
    const counting = cluster.kafka({
      createSocket: async (url, signal) =>
        counted(await createSocket!(url, signal), (bytes) => (receivedBytes += bytes)),
    });
    let count = 0;
    for await (const _ of counting.read('orders', NOW)) {
      count += 1;
      if (count > 1) continue;
      await cluster.sleep('10s');
      expect(receivedBytes).toBeGreaterThan(900_000);
      expect(receivedBytes).toBeLessThan(1_300_000);
    }
    expect(count).toBe(40);
  });
});

it('read() can have the brokers filter records by key', async () => {
  await simulate({ brokers: 1, topics: { orders: 2 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await using producer = kafka.producer();
    await producer.connect();
    for (let i = 0; i < 20; i += 1) {
      const message = (key: string, value: string) => ({ key, value, partition: i % 2 });
      const messages = [message('bob', 'x'.repeat(50_000)), message('ann', String(i))];
      await producer.send({ topic: 'orders', messages: i % 5 === 0 ? messages : [messages[0]!] });
    }
    let receivedBytes = 0;
    const { createSocket } = cluster['clientEnvironment']();
    const counting = cluster.kafka({
      createSocket: async (url, signal) =>
        counted(await createSocket!(url, signal), (bytes) => (receivedBytes += bytes)),
    });
    const found = await valuesOf(counting, 'orders', { ...NOW, key: 'ann' });
    expect(new Set(found)).toEqual(new Set(['0', '5', '10', '15']));
    expect(receivedBytes).toBeLessThan(10_000);
  });
});

function counted(socket: Connection, add: (bytes: number) => void): Connection {
  const handle = socket.handle.bind(socket);
  socket.handle = (handlers) =>
    handle({
      frame: (frame) => {
        add(frame.length);
        handlers.frame(frame);
      },
      closed: (reason) => handlers.closed(reason),
    });
  return socket;
}

it('read() fails with a typed error for an unknown topic, partition or offset', async () => {
  await simulate({ topics: { orders: 2 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await expect(valuesOf(kafka, 'nothing', NOW)).rejects.toMatchObject({
      type: 'UNKNOWN_TOPIC_OR_PARTITION',
    });
    await expect(valuesOf(kafka, 'orders', { ...NOW, partition: 2 })).rejects.toThrow('0 to 1');
    await expect(valuesOf(kafka, 'orders', { since: { 1: 5 } })).rejects.toMatchObject({
      type: 'OFFSET_OUT_OF_RANGE',
      partition: 1,
    });
    const aborted = AbortSignal.abort(new Error('enough'));
    await expect(valuesOf(kafka, 'orders', { signal: aborted })).rejects.toThrow('enough');
    const loop = kafka.read('orders');
    const next = loop.next();
    await cluster.sleep('1s');
    await loop.return!();
    expect(await next).toMatchObject({ done: true });
  });
});

it('read() yields no more records once its signal is aborted', async () => {
  await simulate({ brokers: 1, topics: { orders: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await using producer = kafka.producer();
    await producer.connect();
    const messages = Array.from({ length: 10 }, (_, i) => ({ value: String(i) }));
    await producer.send({ topic: 'orders', messages });
    const controller = new AbortController();
    let count = 0;
    const reading = (async () => {
      for await (const _ of kafka.read('orders', { signal: controller.signal })) {
        count += 1;
        controller.abort(new Error('enough'));
      }
    })();
    await expect(reading).rejects.toThrow('enough');
    expect(count).toBe(1);
  });
});

it('read() ends when its topic is deleted', async () => {
  await simulate({ topics: { orders: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    const reading = valuesOf(kafka, 'orders', {});
    reading.catch(() => undefined);
    await cluster.sleep('1s');
    await using admin = kafka.admin();
    await admin.connect();
    await admin.deleteTopics({ topics: ['orders'] });
    await expect(reading).rejects.toMatchObject({ type: 'UNKNOWN_TOPIC_OR_PARTITION' });
  });
});

it.each([
  [{ since: 'yesterday' }, "such as '24h'"],
  [{ until: 'tomorrow' }, "must be 'now'"],
  [{ key: undefined }, 'key has no value'],
  [{ key: 'a', keyPrefix: 'a' }, 'cannot be combined'],
  [{ form: 'now' }, 'no option "form"'],
  [{ partition: 'a' }, 'Invalid partition'],
  [{ since: { 0: 'a' } }, 'Invalid offset'],
])('rejects the invalid read options %j immediately', (options, message) => {
  const kafka = new Kafka({ brokers: ['ws://unused'] });
  expect(() => kafka.read('orders', options as ReadOptions)).toThrow(message);
});

it('read() with an ISO date as `since` skips older records and picks up a newly added partition', async () => {
  await simulate({ brokers: 1, topics: { orders: 1 } }, async (cluster) => {
    const kafka = cluster.kafka();
    await using producer = kafka.producer();
    await producer.connect();
    const messages = [{ value: 'old', timestamp: String(Date.parse('2020-01-01')) }];
    await producer.send({ topic: 'orders', messages });
    const reading = kafka.read('orders', { since: '2020-01-02T00:00:00Z' });
    const next = reading[Symbol.asyncIterator]().next();
    await cluster.sleep('1s');
    await using admin = kafka.admin();
    await admin.connect();
    await admin.createPartitions({ topicPartitions: [{ topic: 'orders', count: 2 }] });
    await using later = cluster.kafka().producer();
    await later.connect();
    await later.send({ topic: 'orders', messages: [{ value: 'new', partition: 1 }] });
    const sentAtMs = cluster.now;
    expect(String((await next).value?.value)).toBe('new');
    expect(cluster.now - sentAtMs).toBeLessThan(11_000);
    await reading[Symbol.asyncIterator]().return?.();
  });
});
