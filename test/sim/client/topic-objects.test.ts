// Goal: topic objects share the producer of their `Kafka` object without disturbing each other, and
// what a handler gets and throws explains itself. Method: real clients against simulated brokers.
import { inspect } from 'node:util';
import { expect, it } from 'vitest';
import { Lifecycle } from '../../../src/client/lifecycle.ts';
import { reasonOf } from '../../../src/client/consumer/handler-failure-policy.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);

async function valuesOf(world: ClientWorld, topic = TOPIC): Promise<unknown[]> {
  const values = [];
  for await (const { value } of world.kafka().topic(topic).read({ until: 'now' }))
    values.push(value);
  return values;
}

/** Creates a topic with one replica, and stops its broker. */
async function stall(world: ClientWorld, name: string, warmUp: () => Promise<unknown>) {
  const broker = world.cluster.broker(1);
  await broker.createTopic({ name, partitionCount: 1, replicationFactor: 1 });
  await warmUp();
  const [topic] = await broker.describeTopics([name]);
  await world.stop(topic!.partitions[0]!.replicas[0]!);
  await world.pause(3000);
}

it.each([undefined, { lingerMs: 5 }])(
  'a topic object for each send shares one connection and keeps the order, with %j',
  (producer) =>
    ClientWorld.run({}, async (world) => {
      const sockets = new Set<Connection>();
      const kafka = world.kafka({ sockets, isBrowser: true });
      // Every third value waits for its validator.
      const validate = (value: unknown) =>
        Number(value) % 3 === 0 ? world.pause(50).then(() => ({ value })) : { value };
      const schema = { '~standard': { version: 1, validate } } as const;
      const send = (value: number) =>
        kafka.topic(TOPIC, { schema, producer: { ...producer } }).send({ key: 'ann', value });
      await Promise.all(range(200).map(send));
      expect([sockets.size, await valuesOf(world)]).toEqual([1, range(200)]);
      await world.pause(100);
      // The objects must not stay in memory either.
      expect(kafka['context'].lifecycle['open'].size).toBe(1);
    }),
);

it('a closed resource leaves the lifecycle of its parent', async () => {
  const clock = { now: () => 0, monotonic: () => 0, setTimer: () => ({ cancel: String }) };
  const parent = new Lifecycle(clock, 'The parent');
  const child = new Lifecycle(clock, 'The child', parent);
  let stops = 0;
  const resource = { stage: 'calls', stop: async () => (stops += 1) } as const;
  child.add(resource);
  child.delete(resource);
  await parent.close(undefined);
  expect(stops).toBe(0);
});

it('closing one object flushes its sends, and leaves the producer to the others', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = world.kafka();
    const [one, other] = range(2).map(() => kafka.topic(TOPIC, { producer: { lingerMs: 20_000 } }));
    const sent = [other!.send({ value: 0 }), one!.send({ value: 1 })];
    expect(await world.time(one!.close())).toBeLessThan(1000);
    expect(await Promise.all(sent)).toMatchObject([{ offset: '0' }, { offset: '1' }]);
    await expect(one!.send({ value: 2 })).rejects.toThrow('is closed');
    const last = other!.send({ value: 3 });
    await other!.close();
    await last;
    await kafka.topic(TOPIC).send({ value: 4 });
    expect(await valuesOf(world)).toEqual([0, 1, 3, 4]);
  }));

it("a stalled topic neither fills another's buffer nor delays its close", () =>
  ClientWorld.run({}, async (world) => {
    const kafka = world.kafka();
    const producer = { bufferBytesMax: 10_000, bufferWaitMsMax: 1000 };
    const [stalled, orders] = ['stalled', TOPIC].map((name) => kafka.topic(name, { producer }));
    await stall(world, 'stalled', () => stalled!.send({ value: 0 }));
    const value = 'x'.repeat(9000);
    const waiting = stalled!.send({ value }).catch((error: Error) => error.message);
    await expect(stalled!.send({ value })).rejects.toMatchObject({ name: 'FlotillaBufferFull' });
    await expect(kafka.topic('not a name').send({ value })).rejects.toThrow('not a name');
    await orders!.send({ value });
    expect(await world.time(stalled!.close({ graceMs: 2000 }))).toBeLessThan(2100);
    expect(await waiting).toContain('was closed');
    await orders!.send({ value });
    expect(await valuesOf(world)).toHaveLength(2);
  }));

it.each([
  { before: 1, after: 6, partition: 2, by: 'another client' },
  { before: 6, after: 1, partition: 0, by: 'another client' },
  { before: 1, after: 6, partition: 2, by: 'its own admin client' },
])('a new object sees that $by recreated $before partitions as $after', (row) =>
  ClientWorld.run({ partitions: row.before }, async (world) => {
    const kafka = world.kafka();
    const isOwn = row.by === 'its own admin client';
    const admin = (isOwn ? kafka : world.kafka()).admin();
    await admin.connect();
    await kafka.topic(TOPIC).send({ key: 'b', value: 0 });
    await admin.deleteTopics({ topics: [TOPIC] });
    await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: row.after }] });
    if (!isOwn) await world.pause(3000);
    const receipt = await kafka.topic(TOPIC).send({ key: 'b', value: 1 });
    expect(receipt.partition).toBe(row.partition);
  }),
);

it('a steady stream of new objects never waits for metadata', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = world.kafka();
    await kafka.topic(TOPIC).send({ value: 0 });
    for (const id of world.cluster.ids) {
      world.simulation.network.link('client', hostOf(id)).latencyUs = [200_000, 200_000];
    }
    for (const value of range(50)) {
      expect(await world.time(kafka.topic(TOPIC).send({ value }))).toBeLessThan(300);
    }
  }));

it('a validator that never settles fails its send at the delivery timeout, and later ones proceed', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = world.kafka();
    const producer = { deliveryTimeoutMs: 5000 };
    const schema = {
      '~standard': { version: 1, validate: () => new Promise<never>(String) },
    } as const;
    const stuck = world.time(kafka.topic(TOPIC, { schema, producer }).send({ value: 0 }));
    const later = kafka.topic(TOPIC, { producer }).send({ value: 1 });
    const all = Promise.all([stuck, later]);
    expect(await Promise.race([all, world.pause(6000)])).toMatchObject([5000, { offset: '0' }]);
  }));

it("a record's signal changes neither its keys nor its prototype", () =>
  ClientWorld.run({}, async (world) => {
    const orders = world.kafka().topic(TOPIC);
    await orders.send({ value: 1 });
    for await (const record of orders.consume({ groupId: 'g', fromBeginning: true })) {
      expect(record.signal).toBeInstanceOf(AbortSignal);
      expect(record).toStrictEqual({ ...record });
      expect(JSON.stringify(record)).not.toContain('signal');
      break;
    }
    expect.assertions(3);
  }));

it('an uncaught invalid record prints its remedy once', () =>
  ClientWorld.run({}, async (world) => {
    await world.kafka().topic(TOPIC, { tombstones: true }).send({ key: 'ann', value: null });
    const loop = world.kafka().topic(TOPIC).consume({ groupId: 'g', fromBeginning: true });
    const printed = await loop.next().catch((error: unknown) => inspect(error));
    expect((printed as string).match(/set deadLetters: true/g)).toHaveLength(1);
  }));

it('restartOnFailure can still make a typed consumer give up', () =>
  ClientWorld.run({}, async (world) => {
    const orders = world.kafka().topic(TOPIC);
    await orders.send({ value: 1 });
    let [calls, asked] = [0, 0];
    const retry = { retries: 1, restartOnFailure: async () => (asked += 1) < 2 };
    const consumer = orders.consumer({ groupId: 'g', fromBeginning: true, retry });
    await consumer.run(() => Promise.reject(new Error(`Call ${(calls += 1)} failed.`)));
    await expect(consumer.closed).rejects.toThrow('Call 4 failed.');
    expect(asked).toBe(2);
  }));

const refused = (address: string): Error =>
  Object.assign(new Error(`connect ECONNREFUSED ${address}`), { code: 'ECONNREFUSED' });
const both = Object.assign(new AggregateError([refused('::1:80'), refused('127.0.0.1:80')]), {
  code: 'ECONNREFUSED',
});
const circular = new Error('Round.');
circular.cause = new Error('And round.', { cause: circular });

it.each([
  [both, 'connect ECONNREFUSED ::1:80; connect ECONNREFUSED 127.0.0.1:80'],
  [
    new TypeError('fetch failed', { cause: both }),
    'fetch failed: connect ECONNREFUSED ::1:80; connect ECONNREFUSED 127.0.0.1:80',
  ],
  [Object.assign(new Error('Duplicate key'), { code: '23505' }), 'Duplicate key (23505)'],
  [new Error('Not saved: timeout', { cause: new Error('timeout') }), 'Not saved: timeout'],
  [circular, 'Round: And round.'],
  [new Error(), 'Error'],
])('the reason for %s includes its code and causes', (error, reason) => {
  expect(reasonOf(error)).toBe(reason);
});
