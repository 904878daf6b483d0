// Goal: a busy client talks to the partition leader, and no fault on that route loses, repeats or
// reorders records, or stalls the client for long.
// Method: simulated brokers. The clients' main broker is a follower. Instrumentation events show
// which broker served the latest request.
import { expect, it } from 'vitest';
import type { ClusterDescription } from '../../../src/api/broker-api.ts';
import { directUrl } from '../../../src/client/cluster/direct-address.ts';
import type { ProducerConfig } from '../../../src/client/types/producer.ts';
import { nodeId } from '../../../src/model/ids.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { GATEWAY_PORT } from '../../support/resuming-reader.ts';
import { leaderOf } from '../../support/sim-broker.ts';

interface Setup {
  readonly isBrowser?: boolean;
  readonly port?: number;
  readonly intervalMs?: number;
  readonly producer?: ProducerConfig;
}

async function startClients(world: ClientWorld, setup: Setup = {}) {
  const { isBrowser = false, port = GATEWAY_PORT, intervalMs = 20 } = setup;
  const leader = (await leaderOf(world.cluster.broker(1), TOPIC))!;
  const [main, third] = world.cluster.ids.filter((id) => id !== leader) as [number, number];
  const sockets = new Set<Connection>();
  const kafka = world.kafka({
    sockets,
    isBrowser,
    config: { brokers: [`ws://${hostOf(main)}:${port}`] },
  });
  const [producer, consumer] = [
    kafka.producer({ batchBytes: 100, ...setup.producer }),
    kafka.consumer(),
  ];
  const used = { produce: '', fetch: '' };
  producer.on('producer.network.request', ({ payload }) => {
    if (payload.apiName === 'Produce') used.produce = new URL(payload.broker).hostname;
  });
  consumer.on('consumer.fetch', ({ payload }) => void (used.fetch = hostOf(payload.nodeId)));
  await Promise.all([producer.connect(), consumer.connect()]);
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
  const received: string[] = [];
  let [lastMs, gapMs] = [world.now, 0];
  await consumer.run({
    eachMessage: async ({ message }) => {
      received.push(String(message.value));
      [lastMs, gapMs] = [world.now, Math.max(gapMs, world.now - lastMs)];
    },
  });
  const sends: Promise<unknown>[] = [];
  /** Sends for `ms`, checks that everything arrives once and in order, and returns the longest gap. */
  const send = async (ms: number): Promise<number> => {
    for (const endMs = world.now + ms; world.now < endMs; await world.pause(intervalMs)) {
      sends.push(producer.send({ topic: TOPIC, messages: [{ value: String(sends.length) }] }));
    }
    await Promise.all(sends);
    await world.until(() => received.length >= sends.length);
    expect(received).toEqual(sends.map((_, i) => String(i)));
    return gapMs;
  };
  return { leader, main, third, sockets, used, send, producer, consumer };
}

type Clients = Awaited<ReturnType<typeof startClients>>;

const both = (id: number) => ({ produce: hostOf(id), fetch: hostOf(id) });

it('busy clients move to the leader, and follow it after a transfer', () =>
  ClientWorld.run({}, async (world) => {
    const { leader, third, used, send } = await startClients(world, { intervalMs: 4 });
    await send(300);
    expect(used).toEqual(both(leader));
    const sending = send(1500);
    await world.cluster.broker(1).transferLeadership({ topic: TOPIC, partition: 0 }, nodeId(third));
    await sending;
    expect(used).toEqual(both(third));
  }));

it.each<[string, Setup]>([
  ['in a browser', { isBrowser: true }],
  ['behind a proxy', { port: 443 }],
  ['with little traffic', { intervalMs: 200 }],
])('a client %s keeps one connection', (_, setup) =>
  ClientWorld.run({}, async (world) => {
    const { sockets, send } = await startClients(world, setup);
    await send(3000);
    expect(sockets.size).toBe(2);
  }),
);

it('a producer without idempotence stays on its main connection', () =>
  ClientWorld.run({}, async (world) => {
    const { main, used, send } = await startClients(world, { producer: { idempotent: false } });
    await send(1000);
    expect(used.produce).toBe(hostOf(main));
  }));

it('an unreachable leader delays nothing', () =>
  ClientWorld.run({}, async (world) => {
    const { leader, main, used, send } = await startClients(world);
    world.simulation.network.partition('client', hostOf(leader));
    expect(await send(4000)).toBeLessThan(200);
    expect(used).toEqual(both(main));
  }));

it('clients return to the main connection when their link to the leader is cut', () =>
  ClientWorld.run({}, async (world) => {
    const { leader, main, used, send } = await startClients(world);
    await send(1000);
    world.simulation.network.partition('client', hostOf(leader));
    expect(await send(3000)).toBeLessThan(1700);
    expect(used).toEqual(both(main));
  }));

it.each<[string, (world: ClientWorld, clients: Clients) => void]>([
  ['freezes', (world, { leader }) => world.freeze(leader)],
  ['crashes', (world, { leader }) => world.cluster.kill(leader, 'process')],
  ['shuts down', (world, { leader }) => void world.stop(leader)],
  [
    'is cut off from its peers',
    ({ simulation }, { leader, main, third }) => {
      for (const id of [main, third]) simulation.network.partition(hostOf(leader), hostOf(id));
    },
  ],
])('a leader that %s stalls direct clients about as long as forwarded ones', async (_, fault) => {
  const gapOf = (isBrowser: boolean): Promise<number> =>
    ClientWorld.run({}, async (world) => {
      const clients = await startClients(world, { isBrowser });
      await clients.send(1000);
      fault(world, clients);
      return clients.send(4000);
    });
  expect(await gapOf(false)).toBeLessThan((await gapOf(true)) + 50);
});

it.each<[string, (world: ClientWorld, clients: Clients) => Promise<unknown>]>([
  ['when they are idle', (world) => world.pause(21_000)],
  [
    'by disconnect',
    (_, { producer, consumer }) => Promise.all([producer.disconnect(), consumer.disconnect()]),
  ],
])('direct connections are closed %s', (_, end) =>
  ClientWorld.run({}, async (world) => {
    const clients = await startClients(world);
    await clients.send(1000);
    const open = new Set([...clients.sockets].slice(2));
    expect(open.size).toBe(2);
    for (const socket of open) {
      const close = socket.close.bind(socket);
      socket.close = (reason) => (open.delete(socket), close(reason));
    }
    await end(world, clients);
    expect(open.size).toBe(0);
  }),
);

it('transactions stay atomic while their route changes', () =>
  ClientWorld.run({}, async (world) => {
    const leader = (await leaderOf(world.cluster.broker(1), TOPIC))!;
    const main = world.cluster.ids.find((id) => id !== leader)!;
    const sockets = new Set<Connection>();
    const producer = world.kafkaOn(main, { sockets }).producer({ transactionalId: 'mover' });
    await producer.connect();
    const values = Array.from({ length: 60 }, (_, i) => String(i));
    for (const end of ['abort', 'commit'] as const) {
      const transaction = await producer.transaction();
      for (const value of values) {
        const sent = transaction.send({ topic: TOPIC, messages: [{ value }] });
        if (value === '50') world.simulation.network.reset('client', hostOf(leader));
        await sent;
      }
      await transaction[end]();
      await world.pause(2000);
    }
    expect(sockets.size).toBe(3);
    const { batches } = await world.cluster.broker(leader).fetch({
      topic: TOPIC,
      partition: 0,
      offset: 0,
      bytesMin: 0,
      bytesMax: 1 << 20,
      waitMsMax: 0,
    });
    const records = batches.flatMap((batch) => [...iterateRecords(batch)]);
    expect(records.map(({ value }) => new TextDecoder().decode(value ?? undefined))).toEqual(
      values,
    );
  }));

it.each([
  ['ws://service:8081', 'broker', 'ws://broker:8082'],
  ['https://service:8081/', 'broker', 'wss://broker:8082'],
  ['localhost:8081', '127.0.0.1', 'ws://127.0.0.1:8082'],
  ['wss://proxy', 'broker', undefined],
  ['ws://proxy:8081/flotilla', 'broker', undefined],
  ['ws://[::1]:8081', 'broker', undefined],
  ['ws://remote:8081', '127.0.0.1', undefined],
])('a client of %s, whose brokers advertise %s, connects directly to %s', (url, host, expected) => {
  const brokers = [1, 2].map((id) => ({ nodeId: id, host, httpPort: 8080 + id }));
  const find = (): string =>
    directUrl({ nodeId: 1, brokers } as unknown as ClusterDescription, url, nodeId(2));
  if (expected === undefined) expect(find).toThrow('proxy');
  else expect(find()).toBe(expected);
});
