// Goal: a read with an end and a table return every record that they were asked for, or fail.
// Method: simulated clients, beside open transactions, trims and retention.
import { describe, expect, it } from 'vitest';
import { deferred } from '../../../src/client/deferred.ts';
import type { Kafka } from '../../../src/client/kafka.ts';
import type { ReadOptions, Transaction } from '../../../src/client/types.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const GONE = { type: 'OFFSET_OUT_OF_RANGE', topic: TOPIC, partition: 0 };
const MINUTE = 60_000;
const TRANSACTIONS = { settings: { 'transaction.state.log.num.partitions': 1 } };

async function valuesOf(kafka: Kafka, options: ReadOptions = {}): Promise<unknown[]> {
  const values = [];
  for await (const { value } of kafka.topic(TOPIC).read({ until: 'now', ...options })) {
    values.push(value);
  }
  return values;
}

/** Leaves offset 0 in an open transaction, followed by an acknowledged record. */
async function openTransaction(kafka: Kafka, transactionTimeout = 60_000) {
  const producer = kafka.producer({ transactionalId: 'orders-tx', transactionTimeout });
  await producer.connect();
  const transaction = await producer.transaction();
  await kafka.topic(TOPIC).send({ key: 'a', value: 'open' }, { transaction });
  await kafka.topic(TOPIC).send({ key: 'b', value: 'plain' });
  return transaction;
}

function trim(world: ClientWorld, beforeOffset: number): Promise<unknown> {
  return world.cluster.broker(1).deleteRecords({ topic: TOPIC, partition: 0, beforeOffset });
}

function nowOf(world: ClientWorld): number {
  return world.simulation.clock('client').now();
}

/** Writes one record for each age in minutes, which is also its value. */
function sendAged(world: ClientWorld, ...ages: number[]): Promise<unknown> {
  const timestampOf = (age: number): string => String(Math.floor(nowOf(world)) - age * MINUTE);
  const records = ages.map((age) => ({ key: `k${age}`, value: age, timestamp: timestampOf(age) }));
  return world.kafka().topic(TOPIC).send(records);
}

describe('an open transaction', () => {
  it.each([{}, { keyPrefix: 'b' }, { since: '1h' }])('delays a read with %j', (options) =>
    ClientWorld.run(TRANSACTIONS, async (world) => {
      const transaction = await openTransaction(world.kafka());
      const reading = valuesOf(world.kafka(), options);
      const table = world.kafka().topic(TOPIC).table();
      await world.pause(10_000);
      expect(() => table.has('b')).toThrow('has not loaded');
      await transaction.commit();
      expect(await world.time(Promise.all([reading, table.ready]))).toBeLessThan(1000);
      expect(await reading).toEqual('keyPrefix' in options ? ['plain'] : ['open', 'plain']);
      expect(table.size).toBe(2);
    }),
  );

  it('of a crashed producer delays a table until its timeout', () =>
    ClientWorld.run(TRANSACTIONS, async (world) => {
      await openTransaction(world.kafka({ host: 'crashed' }));
      world.cutOff('crashed');
      const table = world.kafka().topic(TOPIC).table();
      await table.ready;
      expect([...table]).toEqual([['b', 'plain']]);
    }));

  it('that lasts for minutes is named, unless the client retries for ever', () =>
    ClientWorld.run(TRANSACTIONS, async (world) => {
      const transaction = await openTransaction(world.kafka(), 10 * MINUTE);
      const page = world.kafka({ config: { retry: { retries: Infinity } } }).table(TOPIC);
      const named = { name: 'FlotillaOpenTransaction', transactionalId: 'orders-tx', offset: '0' };
      await expect(valuesOf(world.kafka())).rejects.toMatchObject(named);
      await expect(world.kafka().table(TOPIC).ready).rejects.toMatchObject(named);
      await transaction.commit();
      await page.ready;
      expect(page.size).toBe(2);
    }));

  it("of the caller fails a read, a table's ready and sync within seconds", () =>
    ClientWorld.run(TRANSACTIONS, async (world) => {
      const kafka = world.kafka({ config: { retry: { retries: Infinity } } });
      const table = kafka.topic(TOPIC).table();
      await table.ready;
      const producer = kafka.producer({ transactionalId: 'orders-tx' });
      await producer.connect();
      await producer.transaction(async (transaction) => {
        await kafka.topic(TOPIC).send({ key: 'a', value: 'open' }, { transaction });
        const startMs = world.now;
        const named = { name: 'FlotillaOpenTransaction', transactionalId: 'orders-tx' };
        const waits = [valuesOf(kafka), kafka.table(TOPIC).ready, table.sync()];
        await Promise.all(waits.map((wait) => expect(wait).rejects.toMatchObject(named)));
        expect(world.now - startMs).toBeLessThan(5000);
      });
      await table.sync();
      expect(table.size).toBe(1);
    }));

  it.each(['callback', 'object'])('of another handler, in the %s form, delays a read', (form) =>
    ClientWorld.run(TRANSACTIONS, async (world) => {
      const kafka = world.kafka();
      const producer = kafka.producer({ transactionalId: 'orders-tx' });
      await producer.connect();
      const written = deferred<void>();
      const work = async (transaction: Transaction): Promise<void> => {
        await kafka.topic(TOPIC).send({ key: 'a', value: 'slow' }, { transaction });
        written.resolve();
        await world.pause(10_000);
        await transaction.commit();
      };
      const handler =
        form === 'callback' ? producer.transaction(work) : producer.transaction().then(work);
      await written.promise;
      const table = kafka.topic(TOPIC).table();
      const [values] = await Promise.all([valuesOf(kafka), table.ready, handler]);
      expect([values, table.size]).toEqual([['slow'], 1]);
    }),
  );

  it('of the caller, in the object form, delays a read only until its timeout', () =>
    ClientWorld.run(TRANSACTIONS, async (world) => {
      const kafka = world.kafka({ config: { retry: { retries: Infinity } } });
      const transaction = await openTransaction(kafka, 20_000);
      expect(await valuesOf(kafka)).toEqual(['plain']);
      await expect(transaction.commit()).rejects.toThrow(/abort|timeout|fenced/i);
    }));
});

describe('deleted records', () => {
  it('fail a read from a time only if one of them is that new, on every leader', () =>
    ClientWorld.run({}, async (world) => {
      const kafka = world.kafka();
      const check = async (): Promise<void> => {
        expect(await valuesOf(kafka, { since: '250m', until: '1m' })).toEqual([200, 100]);
        await expect(valuesOf(kafka, { since: '350m' })).rejects.toMatchObject(GONE);
      };
      await sendAged(world, 300, 400, 200, 100);
      await trim(world, 2);
      await check();
      await sendAged(world, 9000);
      for (const id of world.cluster.ids) {
        await world.stop(id);
        await check();
        await world.start(id);
        await world.pause(5000);
      }
      await check();
    }));

  it('that expired fail a read from their time after the retention is raised', () =>
    ClientWorld.run({ settings: { 'log.retention.check.interval.ms': 1000 } }, async (world) => {
      const broker = world.cluster.broker(1);
      await broker.alterTopicConfig(TOPIC, { 'retention.ms': '20000' });
      await sendAged(world, 30);
      await world.pause(40_000);
      await broker.alterTopicConfig(TOPIC, { 'retention.ms': '86400000' });
      await sendAged(world, 10);
      await expect(valuesOf(world.kafka(), { since: '1h' })).rejects.toMatchObject(GONE);
      expect(await valuesOf(world.kafka(), { since: '20m' })).toEqual([10]);
    }));

  it('fail a read from their time on a replica that was added later', () =>
    ClientWorld.run({}, async (world) => {
      const broker = world.cluster.broker(1);
      const tp = { topic: 'moved', partition: 0 };
      await broker.createTopic({ name: 'moved', placed: [[1]] });
      const topic = world.kafka().topic('moved');
      await topic.send({ value: 1, timestamp: String(Math.floor(nowOf(world)) - 30 * MINUTE) });
      await broker.deleteRecords({ ...tp, beforeOffset: 1 });
      const admin = world.kafka().admin();
      await admin.connect();
      const partitionAssignment = [{ partition: 0, replicas: [2] }];
      await admin.alterPartitionReassignments({
        topics: [{ topic: 'moved', partitionAssignment }],
      });
      await world.pause(30_000);
      expect((await broker.describeTopics(['moved']))[0]!.partitions[0]!.leader).toBe(2);
      const read = (since: string) => topic.read({ since, until: 'now' }).next();
      expect(await read('20m')).toMatchObject({ done: true });
      await expect(read('1h')).rejects.toMatchObject({ type: GONE.type });
    }));

  it.each([{}, { keyPrefix: 'k' }])('fail no read with %j from a deleted marker', (options) =>
    ClientWorld.run(TRANSACTIONS, async (world) => {
      const kafka = world.kafka();
      const producer = kafka.producer({ transactionalId: 'orders-tx' });
      await producer.connect();
      await producer.transaction((transaction) =>
        kafka.topic(TOPIC).send({ value: 'read' }, { transaction }),
      );
      await world.pause(1000);
      await trim(world, 2);
      expect(await valuesOf(kafka, { ...options, since: { 0: '1' } })).toEqual([]);
      await sendAged(world, 1);
      expect(await valuesOf(kafka, { ...options, since: { 0: '1' } })).toEqual([1]);
      await expect(valuesOf(kafka, { ...options, since: { 0: '0' } })).rejects.toMatchObject(GONE);
    }),
  );

  it('fail a read from their offset, but not one from the beginning', () =>
    ClientWorld.run({}, async (world) => {
      const kafka = world.kafka();
      await sendAged(world, 40, 30, 20, 10);
      await trim(world, 2);
      const since = { 0: '1' };
      await expect(valuesOf(kafka, { since })).rejects.toMatchObject(GONE);
      await expect(kafka.read(TOPIC, { since }).ready).rejects.toMatchObject(GONE);
      expect(await valuesOf(kafka, { since, gapPolicy: 'continue' })).toEqual([20, 10]);
      expect(await valuesOf(kafka, { since: { 0: '2' } })).toEqual([20, 10]);
      expect(await valuesOf(kafka)).toEqual([20, 10]);
    }));

  it.each(['-1', '86400000'])(
    'fail a bounded read from a time among them, with retention.ms=%s',
    (retention) =>
      ClientWorld.run({}, async (world) => {
        const kafka = world.kafka();
        await world.cluster.broker(1).alterTopicConfig(TOPIC, { 'retention.ms': retention });
        await sendAged(world, 40, 30, 20, 10);
        await trim(world, 2);
        await expect(valuesOf(kafka, { since: '35m' })).rejects.toMatchObject(GONE);
        expect(await valuesOf(kafka, { since: '35m', gapPolicy: 'continue' })).toEqual([20, 10]);
        expect(await valuesOf(kafka, { since: '15m' })).toEqual([10]);
        await using live = kafka.topic(TOPIC).read({ since: '35m' });
        expect((await live.next()).value).toMatchObject({ value: 20 });
      }),
  );

  it.each([{}, { keyPrefix: 'k' }])(
    'that expired on a quiet topic leave a table with %j, and fail no read within the retention',
    (options) =>
      ClientWorld.run({ settings: { 'log.retention.check.interval.ms': 1000 } }, async (world) => {
        const kafka = world.kafka();
        await world.cluster.broker(1).alterTopicConfig(TOPIC, { 'retention.ms': '20000' });
        await sendAged(world, 0);
        const table = kafka.topic(TOPIC).table(options);
        await table.ready;
        expect(table.size).toBe(1);
        expect((await table.changes().next()).value).toEqual({ key: 'k0', value: undefined });
        expect(table.size).toBe(0);
        expect(await valuesOf(kafka, { since: '10s' })).toEqual([]);
        await expect(valuesOf(kafka, { since: '1h' })).rejects.toMatchObject(GONE);
      }),
  );

  it.each([{}, { keyPrefix: 'k' }])('leave an idle table with %j after each trim', (options) =>
    ClientWorld.run({}, async (world) => {
      await sendAged(world, 3, 2, 1, 3);
      const table = world.kafka().topic(TOPIC).table(options);
      await world.pause(20_000);
      await trim(world, 2);
      await world.pause(15_000);
      expect([...table.keys()].toSorted()).toEqual(['k1', 'k3']);
      await trim(world, 3);
      await world.pause(15_000);
      expect([...table.keys()]).toEqual(['k3']);
    }),
  );

  it.each([
    [{ until: 'now' }, false],
    [{ until: 'now', gapPolicy: 'continue' }, true],
    [{ gapPolicy: 'fail' }, false],
    [{}, true],
  ] as const)('that overtake a read with %j: it continues is %s', (options, continues) =>
    ClientWorld.run({}, async (world) => {
      const topic = world.kafka().topic(TOPIC);
      for (let n = 0; n < 20; n += 1) await topic.send({ value: 'x'.repeat(300_000) });
      const reading = (async () => {
        for await (const { offset } of topic.read(options)) {
          if (offset === '0') await trim(world, 19);
          if (offset === '19') return 'ended';
        }
        return 'short';
      })();
      const outcome = await reading.catch((error: { type: string }) => error.type);
      expect(outcome).toBe(continues ? 'ended' : GONE.type);
    }),
  );
});

it('until a time returns the records of the period, also a late one', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = world.kafka();
    await sendAged(world, 40, 30, 10, 50, 25, 5);
    expect(await valuesOf(kafka, { since: '35m', until: '20m' })).toEqual([30, 25]);
    const until = new Date(nowOf(world) - 35 * MINUTE);
    expect(await valuesOf(kafka, { until })).toEqual([40, 50]);
    expect(() => kafka.read(TOPIC, { until: nowOf(world) + MINUTE })).toThrow('in the past');
    for (const since of ['10m', 'now']) {
      expect(() => kafka.read(TOPIC, { since, until: '20m' })).toThrow('later than until');
    }
  }));
