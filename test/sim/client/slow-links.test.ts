// Goal: a client gets what a long or thin link can carry, and does not take it for a broken one.
// Method: simulated brokers and clients with default settings, on links with a latency and a shared
// bandwidth. The tests measure in virtual time, and collect the client's warnings and sockets.
import { describe, expect, it } from 'vitest';
import type { KafkaConfig } from '../../../src/client/types/config.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { GATEWAY_PORT } from '../../support/resuming-reader.ts';
import { leaderOf } from '../../support/sim-broker.ts';

const KBIT = 125;
const KB = 'x'.repeat(1000);
const RECORD = { topic: TOPIC, messages: [{ value: 'x' }] };
const SETTINGS = { 'group.initial.rebalance.delay.ms': 0 };

function linksOf({ simulation: { network }, cluster: { ids } }: ClientWorld) {
  const between = (a: number, b: number) => (a === b ? [] : [network.link(hostOf(a), hostOf(b))]);
  return {
    up: ids.map((id) => network.link('client', hostOf(id))),
    down: ids.map((id) => network.link(hostOf(id), 'client')),
    peers: ids.flatMap((a) => ids.flatMap((b) => between(a, b))),
  };
}

function delay(links: ReturnType<typeof linksOf>['up'], roundTripMs: number): void {
  for (const link of links) link.latencyUs = [roundTripMs * 500, roundTripMs * 505];
}

function limitClient(world: ClientWorld, kbit: number): void {
  const { up, down } = linksOf(world);
  delay([...up, ...down], 300);
  for (const links of [up, down]) world.simulation.network.limit(links, kbit * KBIT);
}

function observedClient(world: ClientWorld, { isBrowser = false, ...config }: Options = {}) {
  const warnings: string[] = [];
  const sockets = new Set<Connection>();
  const logCreator: KafkaConfig['logCreator'] = () => (entry) => warnings.push(entry.log.message);
  const kafka = world.kafka({ sockets, isBrowser, config: { logLevel: 2, logCreator, ...config } });
  return { kafka, warnings, sockets };
}
type Options = Partial<KafkaConfig> & { readonly isBrowser?: boolean };

/** Writes `count` records of 1 kB over a fast link, `perBatch` in each batch. */
async function fill(world: ClientWorld, count: number, perBatch: number, partitions = 1) {
  const producer = world.kafka({ host: 'writer' }).producer({ lingerMs: 1 });
  await producer.connect();
  for (let at = 0; at < count / perBatch; at += 1) {
    const message = { value: KB, partition: at % partitions };
    await producer.send({
      topic: TOPIC,
      messages: Array.from({ length: perBatch }, () => message),
    });
  }
  await producer.disconnect();
}

async function committedCount(world: ClientWorld): Promise<number> {
  await using admin = world.kafka({ host: 'writer' }).admin();
  await admin.connect();
  const [topic] = await admin.fetchOffsets({ groupId: 'g', topics: [TOPIC] });
  return topic!.partitions.reduce((sum, { offset }) => sum + Math.max(Number(offset), 0), 0);
}

async function startMember(world: ClientWorld, protocol: 'classic' | 'consumer', more?: Options) {
  const client = observedClient(world, more);
  const consumer = client.kafka.consumer({ groupId: 'g', groupProtocol: protocol });
  const seen = { records: 0, joins: 0, commits: [] as number[] };
  consumer.on(consumer.events.GROUP_JOIN, () => void (seen.joins += 1));
  consumer.on(consumer.events.COMMIT_OFFSETS, () => void seen.commits.push(world.now));
  await consumer.connect();
  await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
  await consumer.run({ eachMessage: async () => void (seen.records += 1) });
  return { ...client, consumer, seen };
}

describe.each([
  { protocol: 'classic', isBrowser: false },
  { protocol: 'consumer', isBrowser: true },
] as const)(
  'a member of the $protocol protocol (browser: $isBrowser)',
  ({ protocol, isBrowser }) => {
    it.each([
      { kbit: 400, perBatch: 16, count: 2400 },
      { kbit: 400, perBatch: 1000, count: 3000 },
      { kbit: 100, perBatch: 16, count: 960 },
      { kbit: 100, perBatch: 1000, count: 2000 },
    ])('handles 80 % of $kbit kbit/s, in batches of $perBatch kB', ({ kbit, perBatch, count }) =>
      ClientWorld.run({ partitions: 12, settings: SETTINGS }, async (world) => {
        await fill(world, count, perBatch, 12);
        limitClient(world, kbit);
        const endMs = world.now + (count * 1e6) / (kbit * KBIT) / 0.8;
        const { seen, warnings, sockets } = await startMember(world, protocol, { isBrowser });
        await world.until(() => seen.records >= count, endMs - world.now);
        await world.pause(3000);
        expect(warnings).toEqual([]);
        expect(seen).toMatchObject({ records: count, joins: 1 });
        expect(await committedCount(world)).toBe(count);
        expect(sockets.size).toBeLessThanOrEqual(6);
      }),
    );

    it('keeps committing when a burst arrives behind a commit, and leaves at once', () =>
      ClientWorld.run({ settings: SETTINGS }, async (world) => {
        limitClient(world, 100);
        const { seen, warnings, consumer } = await startMember(world, protocol, { isBrowser });
        await world.pause(5000);
        await fill(world, 1, 1);
        // The record is on its way, so the response to its commit gets behind the burst.
        await fill(world, 3000, 1000);
        const burstMs = world.now;
        await world.until(() => seen.commits.at(-1)! > burstMs, 6000);
        await world.until(() => seen.records > 1000, 100_000);
        await world.pause(3000);
        expect(await committedCount(world)).toBe(seen.records);
        expect(await world.time(consumer.disconnect())).toBeLessThan(2000);
        expect(warnings).toEqual([]);
      }));

    it('needs one connection on a fast link', () =>
      ClientWorld.run({ settings: SETTINGS }, async (world) => {
        const { seen, sockets } = await startMember(world, protocol, { isBrowser: true });
        for (let round = 0; round < 10; round += 1) {
          await fill(world, 1000, 500);
          await world.pause(1000);
        }
        expect([seen.records, sockets.size]).toEqual([10_000, 1]);
      }));
  },
);

it('a commit that is delayed on the first connection is not overtaken by a later one', () =>
  ClientWorld.run({ settings: SETTINGS }, async (world) => {
    limitClient(world, 100);
    const { seen, sockets } = await startMember(world, 'classic');
    await world.pause(4000);
    // As if TCP had to retransmit: what the first connection sends from now on arrives 30 s late.
    for (const socket of sockets) {
      const send = socket.send.bind(socket);
      socket.send = (chunks) => (void world.pause(30_000).then(() => send(chunks)), true);
    }
    await fill(world, 1, 1);
    await fill(world, 100, 100);
    await fill(world, 900, 900);
    await world.until(() => seen.records > 1);
    const counts: number[] = [];
    for (let second = 0; second < 40; second += 1) {
      counts.push(await committedCount(world));
      await world.pause(1000);
    }
    expect(counts).toEqual(counts.toSorted((a, b) => a - b));
    expect(counts.at(-1)).toBe(101);
  }));

it('a member that also produces handles 80 % of 400 kbit/s', () =>
  ClientWorld.run({ settings: SETTINGS }, async (world) => {
    await world.cluster.broker(1).createTopic({ name: 'out' });
    await fill(world, 6000, 1000);
    limitClient(world, 400);
    const { kafka, warnings } = observedClient(world);
    const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'g' })];
    await Promise.all([producer.connect(), consumer.connect()]);
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    let handled = 0;
    await consumer.run({
      eachBatch: async ({ batch }) => {
        const messages = batch.messages.map(() => ({ value: 'x'.repeat(100) }));
        await producer.send({ topic: 'out', messages });
        handled += messages.length;
      },
    });
    await world.until(() => handled === 6000, 150_000);
    expect(warnings).toEqual([]);
  }));

describe('a queue worker', () => {
  async function startWorker(world: ClientWorld, concurrency: number, jobMs: number) {
    const client = observedClient(world);
    const worker = client.kafka.shareConsumer({ groupId: 'g', concurrency });
    const attempts: number[] = [];
    await worker.subscribe({ topics: [TOPIC] });
    await worker.run(async ({ attempt }) => {
      if (jobMs > 0) await world.pause(jobMs * (1 + (attempts.length % 3)));
      attempts.push(attempt);
    });
    return { ...client, attempts };
  }

  it('handles 80 % of 400 kbit/s', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, 3000, 1000);
      limitClient(world, 400);
      const { attempts, warnings } = await startWorker(world, 100, 0);
      await world.until(() => attempts.length >= 3000, 75_000);
      expect([warnings, new Set(attempts)]).toEqual([[], new Set([1])]);
    }));

  it('keeps the locks of running jobs while large ones download at 100 kbit/s', () =>
    ClientWorld.run({}, async (world) => {
      const producer = world.kafka({ host: 'writer' }).producer();
      await producer.connect();
      limitClient(world, 100);
      const { attempts, warnings } = await startWorker(world, 4, 20_000);
      for (let job = 0; job < 4; job += 1) {
        await producer.send({ topic: TOPIC, messages: [{ value: KB.repeat(600) }] });
        await world.pause(1000);
      }
      await world.until(() => attempts.length === 4, 300_000);
      expect([warnings, attempts]).toEqual([[], [1, 1, 1, 1]]);
    }));

  it('reports an acknowledgement as stored although its response waits behind a large job', () =>
    ClientWorld.run({}, async (world) => {
      const producer = world.kafka({ host: 'writer' }).producer();
      await producer.connect();
      limitClient(world, 100);
      const { kafka, warnings } = observedClient(world);
      const worker = kafka.shareConsumer({ groupId: 'g', concurrency: 4 });
      const results: boolean[] = [];
      await worker.subscribe({ topics: [TOPIC] });
      await worker.run(async ({ offset, ack }) => {
        if (offset === '0') {
          await world.pause(500);
          await producer.send({ topic: TOPIC, messages: [{ value: KB.repeat(300) }] });
        }
        results.push(await ack());
      });
      await world.pause(3000);
      await producer.send(RECORD);
      await world.until(() => results.length === 2);
      expect([warnings, results]).toEqual([[], [true, true]]);
    }));
});

describe('while bytes keep moving', () => {
  it.each([false, true])('an upload at 100 kbit/s is not repeated (browser: %s)', (isBrowser) =>
    ClientWorld.run({ partitions: 12 }, async (world) => {
      limitClient(world, 100);
      const { kafka, warnings } = observedClient(world, { isBrowser });
      const producer = kafka.producer();
      await producer.connect();
      const value = KB.repeat(100);
      const messages = Array.from({ length: 12 }, (_, partition) => ({ value, partition }));
      await producer.send({ topic: TOPIC, messages });
      expect(warnings).toEqual([]);
      expect(uploadedBytes(world)).toBeLessThan(1_250_000);
    }),
  );

  it('a burst is not repeated because the links between the brokers are slow', () =>
    ClientWorld.run({}, async (world) => {
      for (const link of linksOf(world).peers) link.bytesPerSecondMax = 1000 * KBIT;
      const { kafka, warnings } = observedClient(world, { isBrowser: true });
      const producer = kafka.producer();
      await producer.connect();
      await producer.send({
        topic: TOPIC,
        messages: Array.from({ length: 6 }, () => ({ value: KB.repeat(1000) })),
      });
      expect(warnings).toEqual([]);
      expect(uploadedBytes(world)).toBeLessThan(6_100_000);
    }));

  it('a client stays with a broker whose writes succeed, although some time out', () =>
    ClientWorld.run({}, async (world) => {
      for (const link of linksOf(world).peers) link.bytesPerSecondMax = 1000 * KBIT;
      const { kafka, warnings } = observedClient(world, { isBrowser: true });
      const producer = kafka.producer();
      await producer.connect();
      const messages = Array.from({ length: 4 }, () => ({ value: KB.repeat(900) }));
      await producer.send({ topic: TOPIC, messages, timeout: 20_000 });
      expect(warnings).toEqual([]);
    }));

  it('a browser keeps its connection while messages of 60 kB arrive at 64 kbit/s', () =>
    ClientWorld.run({}, async (world) => {
      limitClient(world, 64);
      const { kafka, warnings } = observedClient(world, { isBrowser: true });
      const consumer = kafka.consumer();
      await consumer.connect();
      await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
      let records = 0;
      await consumer.run({ eachMessage: async () => void (records += 1) });
      for (let round = 1; round <= 3; round += 1) {
        await world.pause(1500);
        await fill(world, 60, 60);
        await world.until(() => records === round * 60);
      }
      expect(warnings).toEqual([]);
    }));

  it('a send still fails at its delivery timeout', () =>
    ClientWorld.run({}, async (world) => {
      limitClient(world, 100);
      const producer = world.kafka().producer({ deliveryTimeoutMs: 40_000 });
      await producer.connect();
      const sent = producer.send({ topic: TOPIC, messages: [{ value: KB.repeat(900) }] });
      expect(await world.time(sent)).toBeCloseTo(40_000, -2);
    }));

  it('a request that the broker never answers still times out', () =>
    ClientWorld.run({ settings: SETTINGS }, async (world) => {
      const consumer = world.kafkaOn(1).consumer({ groupId: 'g', retry: { retries: 0 } });
      await consumer.connect();
      await consumer.subscribe({ topic: TOPIC });
      await consumer.run({ eachMessage: async () => undefined });
      const broker = world.cluster.broker(1);
      const group = broker.group.bind(broker);
      broker.group = (request, ...rest) =>
        request.kind === 'describe' ? new Promise(() => undefined) : group(request, ...rest);
      const tookMs = world.time(consumer.describeGroup());
      for (let second = 0; second < 35; second += 1) {
        await fill(world, 100, 100);
        await world.pause(1000);
      }
      expect(await tookMs).toBeCloseTo(30_000, -2);
    }));

  function uploadedBytes(world: ClientWorld): number {
    return linksOf(world).up.reduce((sum, { sentBytes }) => sum + sentBytes, 0);
  }
});

describe('200 small sends a second', () => {
  /** Returns the median latency, and the number of batches. */
  async function sendSteadily(world: ClientWorld, partitions = 1) {
    const producer = world.kafkaOn((await leaderOf(world.cluster.broker(1), TOPIC))!).producer();
    await producer.connect();
    await producer.send(RECORD);
    let batches = 0;
    producer.on(producer.events.REQUEST, ({ payload }) => {
      if (payload.apiName === 'Produce') batches += 1;
    });
    const sends: Promise<number>[] = [];
    const offsets: number[] = [];
    for (let at = 0; at < 1000; at += 1) {
      const partition = at % partitions;
      const sent = producer.send({ topic: TOPIC, messages: [{ value: `${at}`, partition }] });
      sends.push(world.time(sent));
      if (partition === 0) void sent.then(([one]) => offsets.push(Number(one!.baseOffset)));
      await world.pause(5);
    }
    const times = (await Promise.all(sends)).toSorted((a, b) => a - b);
    expect(offsets).toEqual(offsets.toSorted((a, b) => a - b));
    return { medianMs: times[500]!, batches };
  }

  it.each([30, 200])('take 1.2 round trips with %i ms between the brokers', (ms) =>
    ClientWorld.run({}, async (world) => {
      delay(linksOf(world).peers, ms);
      expect((await sendSteadily(world)).medianMs).toBeLessThan(1.2 * (ms + 2));
    }),
  );

  it.each([1, 12])('take 1.2 round trips to %i partitions that are 300 ms away', (partitions) =>
    ClientWorld.run({ partitions }, async (world) => {
      const { up, down } = linksOf(world);
      delay([...up, ...down], 300);
      expect((await sendSteadily(world, partitions)).medianMs).toBeLessThan(1.2 * 300);
    }),
  );

  it.each([30, 200])('share about one batch per sync of %i ms', (ms) =>
    ClientWorld.run({}, async (world) => {
      for (const id of world.cluster.ids) world.simulation.disk(hostOf(id)).syncDelayMs = ms;
      expect((await sendSteadily(world)).batches).toBeLessThan(5000 / ms + 10);
    }),
  );
});

describe('the first sends to a broker that is 300 ms away', () => {
  async function distantTopic(world: ClientWorld) {
    const { up, down } = linksOf(world);
    delay([...up, ...down], 300);
    return world.kafkaOn((await leaderOf(world.cluster.broker(1), TOPIC))!).topic(TOPIC);
  }

  it('do not wait for the first response', () =>
    ClientWorld.run({}, async (world) => {
      const topic = await distantTopic(world);
      const first = topic.send({ value: 0 });
      // The handshake takes two round trips, and the metadata and the producer id one each.
      await world.pause(4 * 300 + 100);
      expect(await world.time(topic.send({ value: 1 }))).toBeLessThan(1.2 * 300);
      await first;
    }));

  it("get a producer id while their backlog's connection opens", () =>
    ClientWorld.run({}, async (world) => {
      const topic = await distantTopic(world);
      const backlog = [{ value: KB.repeat(600) }, { value: KB.repeat(600) }];
      expect(await world.time(topic.send(backlog))).toBeLessThan(5.5 * 300);
    }));
});

it('a producer of four large batches a second connects to their leader', () =>
  ClientWorld.run({}, async (world) => {
    const leader = (await leaderOf(world.cluster.broker(1), TOPIC))!;
    const producer = world.kafkaOn((leader % 3) + 1).producer();
    await producer.connect();
    for (let at = 0; at < 16; at += 1) {
      await producer.send({ topic: TOPIC, messages: [{ value: KB.repeat(1000) }] });
      await world.pause(250);
    }
    expect(world.simulation.network.link('client', hostOf(leader)).sentBytes).toBeGreaterThan(8e6);
  }));

describe('a client with one URL', () => {
  const brokers = [`ws://${hostOf(1)}:${GATEWAY_PORT}`];

  it('connects at the first attempt if the round trip takes 600 ms', () =>
    ClientWorld.run({}, async (world) => {
      const { up, down } = linksOf(world);
      delay([...up, ...down], 600);
      const { kafka, warnings } = observedClient(world, { brokers });
      expect(await world.time(kafka.producer().connect())).toBeLessThan(1300);
      expect(warnings).toEqual([]);
    }));

  it('tries again after a second, in case a load balancer chose a frozen broker', () =>
    ClientWorld.run({}, async (world) => {
      world.freeze(1);
      const network = world.simulation.network.node('client');
      let attempts = 0;
      const createSocket = (): Promise<Connection> =>
        network.connect({ host: hostOf((attempts += 1)), port: GATEWAY_PORT });
      const connecting = world.kafka({ config: { brokers, createSocket } }).producer().connect();
      expect(await world.time(connecting)).toBeLessThan(1500);
    }));
});
