// Goal: a client over its byte rate quota slows down to that quota, and knows every outcome.
// Method: the real client and simulated brokers. Rates are measured through a single broker.
import { expect, it, vi } from 'vitest';
import { changeQuotas } from '../../../src/broker/admin-operation-registry.ts';
import type { Kafka } from '../../../src/client/kafka.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import type { QuotaLimit } from '../../../src/model/quotas.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { GATEWAY_PORT } from '../../support/resuming-reader.ts';
import { readAll } from '../../support/sim-broker.ts';

// Clients cannot load modules in virtual time.
await import('../../../src/client/producer/scheduled-records.ts');

const RATE = 1000;
const BYTES = 10_000;
const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const record = (at: number, partition = 0, bytes = BYTES) => ({
  topic: TOPIC,
  messages: [{ partition, value: String(at).padEnd(bytes) }],
});

async function throttled(world: ClientWorld, limit: QuotaLimit, rate = RATE): Promise<Kafka> {
  await world.cluster.broker(1).ask(changeQuotas, [{ clientId: 'app', limits: { [limit]: rate } }]);
  await world.pause(1000);
  const brokers = [`ws://${hostOf(1)}:${GATEWAY_PORT}`];
  return world.kafka({ isBrowser: true, config: { clientId: 'app', brokers } });
}

async function written(world: ClientWorld, partition = 0): Promise<number[]> {
  return (await readAll(world.cluster.broker(1), TOPIC, partition)).map(Number);
}

function expectQuota(bytes: number, tookMs: number): void {
  const share = (bytes * 1000) / tookMs / RATE;
  expect(share).toBeGreaterThan(0.8);
  expect(share).toBeLessThan(1.2);
}

it.each([
  { name: 'one producer', count: 1, config: {} },
  { name: 'ten producers', count: 10, config: {} },
  { name: 'no retries', count: 1, config: { idempotent: false, retry: { retries: 0 } } },
])('ten partitions share the quota, and no send times out, with $name', ({ count, config }) =>
  ClientWorld.run({ partitions: 10 }, async (world) => {
    const kafka = await throttled(world, 'producer_byte_rate');
    const producers = range(count).map(() => kafka.producer(config));
    for (const producer of producers) await producer.connect();
    const startedMs = world.now;
    const sends = range(10).map(async (partition) => {
      for (const at of range(3)) await producers[partition % count]!.send(record(at, partition));
    });
    await Promise.all(sends);
    // Each connection's last batch is acknowledged without a wait.
    expectQuota((30 - count) * BYTES, world.now - startedMs);
    for (const partition of range(10)) expect(await written(world, partition)).toEqual(range(3));
  }),
);

it('pipelined batches are written once and in order, at the rate of the quota', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = await throttled(world, 'producer_byte_rate');
    const producer = kafka.producer({ batchBytes: BYTES, deliveryTimeoutMs: 600_000 });
    await producer.connect();
    const startedMs = world.now;
    await Promise.all(range(30).map((at) => producer.send(record(at))));
    // The last batch is acknowledged without a wait.
    expectQuota(29 * BYTES, world.now - startedMs);
    expect(await written(world)).toEqual(range(30));
  }));

it('a throttled producer loses and duplicates nothing while each broker restarts', () =>
  ClientWorld.run({ partitions: 3 }, async (world) => {
    await throttled(world, 'producer_byte_rate');
    const kafka = world.kafka({ config: { clientId: 'app' } });
    const producer = kafka.producer({ batchBytes: BYTES, deliveryTimeoutMs: 600_000 });
    await producer.connect();
    const sends = range(30).map((at) => producer.send(record(Math.floor(at / 3), at % 3)));
    for (const id of world.cluster.ids) {
      await world.pause(15_000);
      world.cluster.kill(id);
      await world.pause(3000);
      await world.start(id);
    }
    await Promise.all(sends);
    for (const partition of range(3)) expect(await written(world, partition)).toEqual(range(10));
  }));

it('a send that the quota delays beyond deliveryTimeoutMs fails, and is not written', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = await throttled(world, 'producer_byte_rate');
    const producer = kafka.producer({ deliveryTimeoutMs: 25_000 });
    await producer.connect();
    await producer.send(record(0, 0, 6 * BYTES));
    await expect(producer.send(record(1))).rejects.toThrow('producer_byte_rate');
    await world.pause(30_000);
    await producer.send(record(2));
    expect(await written(world)).toEqual([0, 2]);
  }));

it.each(['consumer', 'shareConsumer'] as const)('a throttled %s gets every record once', (kind) =>
  ClientWorld.run({}, async (world) => {
    const kafka = await throttled(world, 'consumer_byte_rate');
    const producer = kafka.producer();
    await producer.connect();
    const seen: number[] = [];
    const note = async (value: unknown): Promise<void> => void seen.push(Number(String(value)));
    if (kind === 'consumer') {
      const consumer = kafka.consumer({ groupId: 'readers' });
      await consumer.connect();
      await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
      await consumer.run({ eachMessage: ({ message }) => note(message.value) });
    } else {
      const worker = kafka.shareConsumer({ groupId: 'workers' });
      await worker.subscribe({ topics: [TOPIC] });
      await worker.run(({ value }) => note(value));
    }
    await world.pause(5000);
    const startedMs = world.now;
    for (const at of range(4)) {
      await producer.send(record(at, 0, 6 * BYTES));
      await world.until(() => seen.length > at, 120_000);
    }
    // A read is charged afterwards, so the last record has not been waited for.
    expectQuota(18 * BYTES, world.now - startedMs);
    expect(seen).toEqual(range(4));
  }),
);

it('a throttled consumer stays in its group, and its commits are not delayed', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = await throttled(world, 'consumer_byte_rate');
    const producer = kafka.producer();
    await producer.connect();
    await producer.send(record(0, 0, 20 * BYTES));
    const consumer = kafka.consumer({ groupId: 'readers' });
    let joins = 0;
    consumer.on(consumer.events.GROUP_JOIN, () => (joins += 1));
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
    await consumer.run({ autoCommit: false, eachMessage: async () => {} });
    await world.pause(100_000);
    const startedMs = world.now;
    await consumer.commitOffsets([{ topic: TOPIC, partition: 0, offset: '1' }]);
    expect(world.now - startedMs).toBeLessThan(500);
    expect(joins).toBe(1);
  }));

it.each(['acks=0', 'a transaction'])('throttled writes stay in order with %s', (mode) =>
  ClientWorld.run({}, async (world) => {
    const kafka = await throttled(world, 'producer_byte_rate');
    const acks = mode === 'acks=0' ? 0 : -1;
    const config = acks === 0 ? { idempotent: false } : { transactionalId: 'id' };
    const producer = kafka.producer({ ...config, batchBytes: BYTES });
    await producer.connect();
    const send = (sender: Pick<typeof producer, 'send'>) =>
      Promise.all(
        range(5).map((at) => sender.send({ ...record(at, 0, at ? 6000 : 25_000), acks })),
      );
    await (acks === 0 ? send(producer) : producer.transaction(send));
    await world.pause(1000);
    expect(await written(world)).toEqual(range(5));
  }),
);

it.each([1e6, null])('a rejected send proceeds when the quota changes to %s', (rate) =>
  ClientWorld.run({}, async (world) => {
    const producer = (await throttled(world, 'producer_byte_rate')).producer();
    await producer.connect();
    await producer.send(record(0, 0, 50 * BYTES));
    const sent = producer.send(record(1));
    await world.pause(15_000);
    const limits = { producer_byte_rate: rate };
    await world.cluster.broker(1).ask(changeQuotas, [{ clientId: 'app', limits }]);
    expect(await world.time(sent)).toBeLessThan(11_000);
    expect(await written(world)).toEqual(range(2));
  }),
);

it('throttling does not use up the retries of schedule', () =>
  ClientWorld.run({}, async (world) => {
    const producer = (await throttled(world, 'producer_byte_rate')).producer();
    await producer.connect();
    await Promise.all(
      range(20).map((at) => producer.schedule({ ...record(at, 0, 5000), delay: 1 })),
    );
    await world.pause(5000);
    expect((await written(world)).sort((a, b) => a - b)).toEqual(range(20));
  }));

it.each(['producer_byte_rate', 'consumer_byte_rate'] as const)(
  'a dead letter is retried once under a %s quota',
  (limit) =>
    ClientWorld.run({}, async (world) => {
      const groupId = 'workers';
      const worker = world.kafka().shareConsumer({ groupId });
      await worker.subscribe({ topics: [TOPIC] });
      await worker.run((job) => job.reject('No.'));
      await world.pause(5000);
      const producer = world.kafka().producer();
      await producer.connect();
      await producer.send(record(7, 0, 6 * BYTES));
      await world.pause(10_000);
      await worker.disconnect();
      const admin = (await throttled(world, limit)).admin();
      await admin.connect();
      expect((await admin.retryDeadLetters({ groupId })).retried).toHaveLength(1);
      expect((await admin.retryDeadLetters({ groupId })).retried).toEqual([]);
      expect(await admin.fetchShareGroupOffsets({ groupId })).toMatchObject([
        { partitions: expect.arrayContaining([expect.objectContaining({ lag: 1 })]) },
      ]);
    }),
);

it('at twice the quota for five minutes, every outcome is exact and no batch is uploaded twice', () =>
  ClientWorld.run({ partitions: 3 }, async (world) => {
    const [rate, seconds] = [20_000, 300];
    const uploaded = { bytes: 0 };
    const frame = Reflect.get(Session.prototype, 'frame');
    using _ = vi.spyOn(Session.prototype, 'frame').mockImplementation(function (
      this: Session,
      bytes,
    ) {
      uploaded.bytes += bytes.length;
      frame.call(this, bytes);
    });
    const producer = (await throttled(world, 'producer_byte_rate', rate)).producer();
    await producer.connect();
    const acknowledged: number[] = [];
    const errors: Error[] = [];
    const sends = [];
    for (const at of range(seconds * 4)) {
      const sent = producer.send(record(at, at % 3, rate / 2));
      sends.push(
        sent.then(
          () => acknowledged.push(at),
          (error: Error) => errors.push(error),
        ),
      );
      await world.pause(250);
    }
    const share = (acknowledged.length * (rate / 2)) / seconds / rate;
    await Promise.all(sends);
    const all = (await Promise.all(range(3).map((partition) => written(world, partition)))).flat();
    expect(all.toSorted((a, b) => a - b)).toEqual(acknowledged.toSorted((a, b) => a - b));
    expect(errors.length).toBeGreaterThan(100);
    for (const { cause } of errors)
      expect(cause).toMatchObject({ type: 'THROTTLING_QUOTA_EXCEEDED' });
    expect(uploaded.bytes / (all.length * (rate / 2))).toBeGreaterThan(1);
    expect(uploaded.bytes / (all.length * (rate / 2))).toBeLessThan(1.2);
    expect(share).toBeGreaterThan(0.9);
    expect(share).toBeLessThan(1.2);
  }));

it('a batch that is in flight at its deadline because of the quota is acknowledged', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = await throttled(world, 'producer_byte_rate');
    const producer = kafka.producer({ deliveryTimeoutMs: 20_000 });
    await producer.connect();
    await producer.send(record(0, 0, 2 * BYTES));
    // The throttle time ends about 900 ms before the deadline, and the broker then needs longer.
    const sent = producer.send(record(1));
    await world.pause(19_000);
    world.freeze(1);
    await world.pause(1100);
    world.thaw(1);
    await sent;
  }));

it('under a quota, each job runs once although its lock is shorter than the throttle time', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = await throttled(world, 'consumer_byte_rate', BYTES);
    const producer = kafka.producer();
    await producer.connect();
    for (const at of range(60)) await producer.send(record(at));
    const runs: number[] = [];
    const startedMs = world.now;
    for (const _ of range(3)) {
      const worker = kafka.shareConsumer({
        groupId: 'workers',
        handlerTimeout: '5s',
        concurrency: 10,
      });
      await worker.subscribe({ topics: [TOPIC] });
      await worker.run(async ({ value }) => {
        runs.push(Number(String(value)));
        await world.pause(200);
      });
    }
    await world.until(() => new Set(runs).size === 60, 90_000);
    expect(world.now - startedMs).toBeGreaterThan(25_000);
    await world.pause(30_000);
    expect(runs).toHaveLength(60);
  }));

it('under a quota, a consumer writes each dead letter once', () =>
  ClientWorld.run({}, async (world) => {
    const producer = world.kafka().producer();
    await producer.connect();
    for (const at of range(3)) await producer.send(record(at, 0, 2 * BYTES));
    const consumer = (await throttled(world, 'producer_byte_rate')).consumer({ groupId: 'g' });
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
    await consumer.run({
      retryLater: { delays: [0] },
      eachMessage: () => Promise.reject(Object.assign(new Error('No.'), { retriable: false })),
    });
    await world.pause(120_000);
    expect((await readAll(world.cluster.broker(1), 'g.parked', 0)).map(Number)).toEqual(range(3));
  }));
