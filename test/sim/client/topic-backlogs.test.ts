// Goal: a topic does not wait for the backlog of another topic of its producer, and the connection
// for backlogs costs no time. Method: the real client and simulated brokers, on a thin link or
// under a quota.
import { expect, it } from 'vitest';
import { changeQuotas } from '../../../src/broker/admin-operation-registry.ts';
import type { Kafka } from '../../../src/client/kafka.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { FeedWorld } from '../../support/feed-world.ts';
import { GATEWAY_PORT } from '../../support/resuming-reader.ts';
import { readAll } from '../../support/sim-broker.ts';

const range = (length: number): number[] => Array.from({ length }, (_, at) => at);
const messagesOf = (count: number, bytes: number, partitions = 1) =>
  range(count).map((at) => ({ partition: at % partitions, value: `${at}`.padEnd(bytes) }));

/** A client of broker 1 that does not connect to leaders. `open` has its open connections. */
function clientOf(world: ClientWorld, isRefused = (): boolean => false) {
  const network = world.simulation.network.node('client');
  const open = new Set<Connection>();
  const createSocket = async (url: string): Promise<Connection> => {
    if (isRefused()) throw new Error('The broker has too many connections.');
    const socket = await network.connect({ host: new URL(url).hostname, port: GATEWAY_PORT });
    const close = socket.close.bind(socket);
    socket.close = (reason) => (open.delete(socket), close(reason));
    return (open.add(socket), socket);
  };
  const config = { clientId: 'app', brokers: [`ws://${hostOf(1)}:${GATEWAY_PORT}`], createSocket };
  return { kafka: world.kafka({ isBrowser: true, config }), open };
}

async function createTopics(world: ClientWorld, names: string[]): Promise<void> {
  for (const name of names) {
    await world.cluster.broker(1).createTopic({ name, partitionCount: 1, replicationFactor: 1 });
  }
}

async function setQuota(world: ClientWorld, rate: number): Promise<void> {
  const limits = { producer_byte_rate: rate };
  await world.cluster.broker(1).ask(changeQuotas, [{ clientId: 'app', limits }]);
  await world.pause(1000);
}

/** Sends a small record to the topic `quiet` every second, until `backfill` ends. */
async function slowestBeside(world: ClientWorld, kafka: Kafka, backfill: Promise<unknown>) {
  const quiet = kafka.topic('quiet');
  const state = { isDone: false, slowestMs: 0 };
  const done = backfill.finally(() => (state.isDone = true));
  await world.pause(100);
  while (!state.isDone) {
    state.slowestMs = Math.max(state.slowestMs, await world.time(quiet.send({ value: 1 })));
    await world.pause(1000);
  }
  await done;
  return state.slowestMs;
}

async function written(world: ClientWorld): Promise<number[]> {
  const values = await readAll(world.cluster.broker(1), TOPIC, 0);
  return values.map((text) => Number(JSON.parse(text)));
}

it.each([
  { calls: 'one array', isFirst: false },
  { calls: 'one array', isFirst: true },
  { calls: 'single sends', isFirst: false },
  { calls: 'one array', isFirst: false, quota: 50_000_000 },
])('a small send passes 15 MB on a link of 1 MB/s, with %j', ({ calls, isFirst, quota }) =>
  ClientWorld.run({}, async (world) => {
    if (quota) await setQuota(world, quota);
    await createTopics(world, ['quiet']);
    const { kafka } = clientOf(world);
    if (!isFirst) await kafka.topic('quiet').send({ value: 0 });
    world.simulation.network.link('client', hostOf(1)).bytesPerSecondMax = 1_000_000;
    const orders = kafka.topic(TOPIC);
    const messages = messagesOf(1500, 10_000);
    const backfill =
      calls === 'one array'
        ? orders.send(messages)
        : Promise.all(messages.map((message) => orders.send(message)));
    expect(await slowestBeside(world, kafka, backfill)).toBeLessThan(70);
    expect(await written(world)).toEqual(range(1500));
  }),
);

it.each([
  { rate: 20_000, bytes: 100_000 },
  { rate: 400, bytes: 2000 },
])('under a quota of $rate B/s, a small send waits for about one batch of twelve', (row) =>
  ClientWorld.run({ partitions: 12 }, async (world) => {
    await createTopics(world, ['quiet']);
    await setQuota(world, row.rate);
    const { kafka } = clientOf(world);
    await kafka.topic('quiet').send({ value: 0 });
    const backfill = kafka.topic(TOPIC).send(messagesOf(12, row.bytes, 12));
    const batchMs = (1000 * row.bytes) / row.rate;
    expect(await slowestBeside(world, kafka, backfill)).toBeLessThan(2.5 * batchMs);
  }),
);

it('backlogs begin above 1 MiB, and share one connection that closes when it is idle', () =>
  ClientWorld.run({}, async (world) => {
    const names = range(10).map((at) => `topic-${at}`);
    await createTopics(world, names);
    const { kafka, open } = clientOf(world);
    const send = (name: string, bytes: number) => kafka.topic(name).send(messagesOf(2, bytes / 2));
    await Promise.all(names.map((name) => send(name, 1_040_000)));
    expect(open.size).toBe(1);
    await Promise.all(names.map((name) => send(name, 1_050_000)));
    expect(open.size).toBe(2);
    await world.pause(130_000);
    expect(open.size).toBe(1);
    await send(names[0]!, 1_050_000);
    await kafka.close();
    expect(open.size).toBe(0);
  }));

/** A connected client whose further logins take `tokenMs`. */
async function withSlowLogins(world: ClientWorld, tokenMs: number): Promise<Kafka> {
  await createTopics(world, ['quiet']);
  let calls = 0;
  const getToken = () => world.pause(calls++ === 0 ? 0 : tokenMs).then(() => 'token');
  const kafka = world.kafkaOn(1, { isBrowser: true, config: { getToken } });
  await kafka.topic('quiet').send({ value: 0 });
  return kafka;
}

it.each([4, 300])('a send of %i records of 10 kB does not wait while getToken hangs', (count) =>
  ClientWorld.run({}, async (world) => {
    const orders = (await withSlowLogins(world, 600_000)).topic(TOPIC);
    for (const _ of range(4)) {
      expect(await world.time(orders.send(messagesOf(count, 10_000)))).toBeLessThan(100);
      await world.pause(7000);
    }
    expect(await written(world)).toHaveLength(4 * count);
  }),
);

it('until its connection is open, a backlog fills only the socket of the shared one', () =>
  ClientWorld.run({ partitions: 24 }, async (world) => {
    const kafka = await withSlowLogins(world, 400);
    const link = world.simulation.network.link('client', hostOf(1));
    link.bytesPerSecondMax = 1_000_000;
    const sent = kafka.topic(TOPIC).send(messagesOf(1500, 10_000, 24));
    await world.pause(300);
    expect(link.sentBytes).toBeGreaterThan(link.socketBufferBytes);
    expect(link.sentBytes).toBeLessThan(link.socketBufferBytes + 2_500_000);
    expect(await world.time(sent)).toBeLessThan(15_000);
  }));

it.each([true, false])('backlogs gain nothing against a quota (known before: %s)', (isKnown) =>
  ClientWorld.run({}, async (world) => {
    const names = range(8).map((at) => `topic-${at}`);
    await createTopics(world, ['quiet', ...names]);
    await setQuota(world, 200_000);
    const { kafka, open } = clientOf(world);
    if (isKnown) await kafka.topic('quiet').send({ value: 0 });
    const sent = Promise.all(names.map((name) => kafka.topic(name).send(messagesOf(2, 900_000))));
    await world.pause(1000);
    expect(open.size).toBe(isKnown ? 1 : 2);
    // A batch uses 4.5 s of the quota.
    const clients = [clientOf(world).kafka, ...(isKnown ? [kafka] : [])];
    const waits = await Promise.all(clients.map((one) => slowestBeside(world, one, sent)));
    expect(Math.max(...waits)).toBeLessThan(10_000);
  }),
);

it('the second connection gains nothing against a quota of just over a batch per second', () =>
  ClientWorld.run({}, async (world) => {
    const names = range(4).map((at) => `topic-${at}`);
    await createTopics(world, ['quiet', ...names]);
    await setQuota(world, 1_050_000);
    const { kafka, open } = clientOf(world);
    await kafka.topic('quiet').send({ value: 0 });
    const sent = Promise.all(names.map((name) => kafka.topic(name).send(messagesOf(5, 900_000))));
    const clients = [clientOf(world).kafka, kafka];
    const waits = await Promise.all(clients.map((one) => slowestBeside(world, one, sent)));
    expect(Math.max(...waits)).toBeLessThan(2000);
    expect(open.size).toBe(2);
  }));

it('a full batch that waited for the second connection does not wait for lingerMs too', () =>
  ClientWorld.run({}, async (world) => {
    const orders = clientOf(world).kafka.topic(TOPIC, { producer: { lingerMs: 5000 } });
    const [first, ...rest] = messagesOf(300, 10_000);
    const firstMs = world.time(orders.send(first!));
    await world.pause(100);
    await orders.send(rest);
    expect(await firstMs).toBeLessThan(200);
    expect(await written(world)).toEqual(range(300));
  }));

it('a backlog is not written as another user', () =>
  FeedWorld.run({}, async (world) => {
    const token = { user: 'ann', grants: [{}] as object[] | undefined };
    const orders = world.kafka(token).topic(TOPIC, { producer: { idempotent: false } });
    const refusal = { type: 'TOPIC_AUTHORIZATION_FAILED' };
    await expect(orders.send({ value: 0 })).rejects.toMatchObject(refusal);
    Object.assign(token, { user: 'bob', grants: undefined });
    await expect(orders.send(messagesOf(300, 10_000))).rejects.toMatchObject(refusal);
  }));

it('a backlog uses the shared connection if it gets no other, and spends no retry', () =>
  ClientWorld.run({}, async (world) => {
    const { kafka, open } = clientOf(world, () => open.size > 0);
    const producer = { idempotent: false, retry: { retries: 0 } };
    await kafka.topic(TOPIC, { producer }).send(messagesOf(300, 10_000));
    expect(await written(world)).toEqual(range(300));
  }));

it.each([-1, 1, 0] as const)(
  'records stay in order while a backlog comes and goes, with acks %i',
  (acks) =>
    ClientWorld.run({}, async (world) => {
      await createTopics(world, ['quiet']);
      const kafka = world.kafka();
      await kafka.topic('quiet').send({ value: 0 });
      const orders = kafka.topic(TOPIC);
      const sends = [];
      for (const at of range(400)) {
        sends.push(
          orders.send(
            { value: `${at}`.padEnd(at % 100 >= 10 && at % 100 < 14 ? 600_000 : 0) },
            { acks },
          ),
        );
        if (at % 100 >= 13) await world.pause(at % 7);
      }
      await Promise.all(sends);
      await world.pause(1000);
      expect(await written(world)).toEqual(range(400));
    }),
);

it.each([1, 2, 3])('a backlog is written once and in order although broker %i dies', (id) =>
  ClientWorld.run({}, async (world) => {
    const orders = world.kafka().topic(TOPIC, { producer: { batchBytes: 20_000 } });
    const sent = orders.send(messagesOf(1000, 5000));
    await world.pause(40);
    world.simulation.killNode(hostOf(id));
    await sent;
    const values = [];
    for await (const { value } of orders.read({ until: 'now' })) values.push(Number(value));
    expect(values).toEqual(range(1000));
  }),
);

it('a backlog does not wait for the backoff of an idle connection that was lost', () =>
  ClientWorld.run({}, async (world) => {
    await createTopics(world, ['quiet']);
    let isRefused = false;
    const { kafka, open } = clientOf(world, () => isRefused);
    const send = () => kafka.topic(TOPIC).send(messagesOf(2, 600_000));
    await kafka.topic('quiet').send({ value: 0 });
    await send();
    isRefused = true;
    [...open][1]!.close('The link is down.');
    await world.pause(40_000);
    isRefused = false;
    expect(await world.time(send())).toBeLessThan(100);
    expect(await written(world)).toEqual([0, 1, 0, 1]);
  }));
