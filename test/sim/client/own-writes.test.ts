// Goal: a program can wait until a read or a table will see what it writes. Method: simulated
// clients, whose connections take longer to open than a write takes.
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

describe('ready', () => {
  it.each(['before', 'after'])('fixes "now" if it is awaited %s the loop has begun', (when) =>
    ClientWorld.run({ partitions: 3 }, async (world) => {
      const topic = world.kafka().topic<number>(TOPIC);
      for (let n = 0; n < 20; n += 1) {
        await topic.send({ value: -1 });
        await using replies = topic.read({ since: 'now' });
        const early = when === 'after' ? replies.next() : undefined;
        await replies.ready;
        await topic.send({ value: n, partition: n % 3 });
        expect((await (early ?? replies.next())).value).toMatchObject({ value: n });
      }
    }),
  );

  it('loses no existing record, and resolves for an empty range', () =>
    ClientWorld.run({ partitions: 2 }, async (world) => {
      const kafka = world.kafka();
      await kafka.read(TOPIC, { until: 'now' }).ready;
      await kafka.topic(TOPIC).send([1, 2, 3].map((value) => ({ value, partition: 0 })));
      const records = kafka.topic(TOPIC).read({ until: 'now' });
      await records.ready;
      const values = [];
      for await (const { value } of records) values.push(value);
      expect(values).toEqual([1, 2, 3]);
    }));

  it('resolves although a full prefetch of one partition comes before the start of another', () =>
    ClientWorld.run({ partitions: 3 }, async (world) => {
      const topic = world.kafka().topic(TOPIC);
      await topic.send([0, 1, 2].map((partition) => ({ value: 'x'.repeat(900_000), partition })));
      await using records = topic.read();
      expect(await world.time(records.ready)).toBeLessThan(1000);
    }));

  it('rejects if the read fails or is closed first', () =>
    ClientWorld.run({}, async (world) => {
      const kafka = world.kafka();
      const unknown = kafka.read('nothing');
      await expect(unknown.ready).rejects.toMatchObject({ type: 'UNKNOWN_TOPIC_OR_PARTITION' });
      await expect(unknown.next()).rejects.toMatchObject({ type: 'UNKNOWN_TOPIC_OR_PARTITION' });
      const { ready } = kafka.read(TOPIC);
      await kafka.close();
      await expect(ready).rejects.toThrow('was closed');
    }));

  it('leaves no connection behind if the signal aborts before the loop begins', () =>
    ClientWorld.run({}, async (world) => {
      await world.kafka().topic(TOPIC).send({ value: 1 });
      const stop = new AbortController();
      const records = world.kafka({ host: 'reader' }).read(TOPIC, { signal: stop.signal });
      await records.ready;
      await world.pause(100);
      stop.abort(new Error('Enough.'));
      await world.pause(100);
      const { network } = world.simulation;
      const sent = () =>
        world.cluster.ids.map((id) => network.link('reader', `broker-${id}`).sentBytes);
      const before = sent();
      await world.pause(60_000);
      expect(sent()).toEqual(before);
      await expect(records.next()).rejects.toThrow('Enough.');
    }));
});

describe('sync', () => {
  it.each([{}, { keyPrefix: 'k' }])(
    'lets a counter count every round, with options %j',
    (options) =>
      ClientWorld.run({ partitions: 3 }, async (world) => {
        const topic = world.kafka().topic<number>(TOPIC);
        const table = topic.table(options);
        const startMs = world.now;
        for (let n = 0; n < 20; n += 1) {
          await table.sync();
          await topic.send({ key: 'k', value: (table.get('k') ?? 0) + 1 });
          await topic.send({ key: `other${n}`, value: 0 });
        }
        await table.sync();
        expect(table.get('k')).toBe(20);
        expect(world.now - startMs).toBeLessThan(2000);
      }),
  );

  it('sees a transaction as soon as it is committed, and passes an aborted one', () =>
    ClientWorld.run({ partitions: 3 }, async (world) => {
      const kafka = world.kafka();
      const topic = kafka.topic<number>(TOPIC);
      const table = topic.table();
      const producer = kafka.producer({ transactionalId: 't' });
      await producer.connect();
      for (let n = 1; n <= 10; n += 1) {
        const transaction = await producer.transaction();
        await topic.send({ key: 'k', value: n }, { transaction });
        await (n % 2 === 1 ? transaction.commit() : transaction.abort());
        await table.sync();
        expect(table.get('k')).toBe(n - 1 + (n % 2));
      }
    }));

  it('sees an added partition, and a write whose leader was then killed', () =>
    ClientWorld.run({}, async (world) => {
      const table = world.kafka().topic(TOPIC).table();
      await table.ready;
      await world.cluster.broker(1).addPartitions(TOPIC, 2);
      await world.kafka().topic(TOPIC).send({ key: 'k', value: 1, partition: 1 });
      const [described] = await world.cluster.broker(1).describeTopics([TOPIC]);
      world.cluster.kill(described!.partitions[1]!.leader!);
      await table.sync();
      expect(table.get('k')).toBe(1);
    }));

  it('rejects if the topic has just been recreated', () =>
    ClientWorld.run({}, async (world) => {
      const topic = world.kafka().topic(TOPIC);
      await topic.send([1, 2, 3, 4].map((value) => ({ key: 'k', value })));
      const table = topic.table();
      await table.sync();
      const broker = world.cluster.broker(1);
      await broker.deleteTopic(TOPIC);
      await broker.createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3 });
      await world.kafka().topic(TOPIC).send({ key: 'k', value: 'new' });
      await expect(table.sync()).rejects.toThrow(/deleted|recreated/);
    }));

  it('rejects if the table is closed while it waits, or afterward', () =>
    ClientWorld.run({}, async (world) => {
      const kafka = world.kafka();
      const table = kafka.table(TOPIC);
      const producer = kafka.producer({ transactionalId: 't' });
      await producer.connect();
      await kafka.topic(TOPIC).send({ value: 1 }, { transaction: await producer.transaction() });
      const waiting = table.sync().catch((error: Error) => error.message);
      await world.pause(1000);
      await table.close();
      expect(await waiting).toContain('closed');
      await expect(table.sync()).rejects.toThrow('closed');
    }));
});

describe('if the last records are deleted while earlier ones are being processed', () => {
  async function fill(world: ClientWorld, count: number): Promise<void> {
    const topic = world.kafka().topic(TOPIC);
    for (let n = 0; n < count; n += 1) await topic.send({ key: `k${n}`, value: 'x'.repeat(2e5) });
  }

  async function deleteAll(world: ClientWorld): Promise<void> {
    await using admin = world.kafka().admin();
    await admin.connect();
    await admin.deleteTopicRecords({ topic: TOPIC, partitions: [{ partition: 0, offset: '-1' }] });
  }

  it('a read until now that allows gaps ends', () =>
    ClientWorld.run({ virtualMsMax: 60_000 }, async (world) => {
      await fill(world, 12);
      let count = 0;
      const records = world.kafka().read(TOPIC, { until: 'now', gapPolicy: 'continue' });
      for await (const { offset } of records) {
        await world.pause(300);
        if (offset === '0') await deleteAll(world);
        count += 1;
      }
      expect(count).toBe(6);
    }));

  it('sync resolves', () =>
    ClientWorld.run({ virtualMsMax: 60_000 }, async (world) => {
      const schema = z.string().refine(() => world.pause(300).then(() => true));
      const table = world.kafka().topic(TOPIC, { schema }).table();
      await table.ready;
      await fill(world, 12);
      await deleteAll(world);
      await table.sync();
      expect(table.size).toBe(0);
    }));
});
