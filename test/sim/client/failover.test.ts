// Goal: one broker's failure costs a client seconds, and a slow link or a blocked event loop causes
// no reconnect loop.
// Method: simulated brokers and clients with default settings. The tests measure gaps in virtual
// time, and count the sockets that a client opens.
import { describe, expect, it, vi } from 'vitest';
import type { Connection } from '../../../src/platform/network.ts';
import type { TransactionRequest } from '../../../src/api/transaction/requests.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';
import { GATEWAY_PORT } from '../../support/resuming-reader.ts';
import { leaderOf } from '../../support/sim-broker.ts';

const RECORD = { topic: TOPIC, messages: [{ value: 'x' }] };

function longestGap(times: readonly number[]): number {
  return Math.max(...times.slice(1).map((ms, at) => ms - times[at]!));
}

/**
 * Runs a producer and a group consumer on each broker, injects the fault, and returns the longest
 * gaps between acknowledgements and between deliveries.
 */
async function gapsAround(
  world: ClientWorld,
  fault: () => Promise<void>,
): Promise<{ ackMs: number; deliveryMs: number }> {
  let isOver = false;
  const clients = await Promise.all(
    world.cluster.ids.map(async (id) => {
      const kafka = world.kafkaOn(id, { host: `client-${id}`, isBrowser: id === 2 });
      const producer = kafka.producer();
      const groupProtocol = id === 1 ? 'classic' : 'consumer';
      const consumer = kafka.consumer({ groupId: `group-${id}`, groupProtocol });
      await Promise.all([producer.connect(), consumer.connect()]);
      const [acks, deliveries] = [[] as number[], [] as number[]];
      await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
      await consumer.run({ eachMessage: async () => void deliveries.push(world.now) });
      const produce = async (): Promise<void> => {
        for (;;) {
          await producer.send(RECORD);
          acks.push(world.now);
          if (isOver) return;
          await world.pause(50);
        }
      };
      return { acks, deliveries, producing: produce() };
    }),
  );
  await world.until(() => clients.every(({ deliveries }) => deliveries.length > 0));
  await world.pause(2000);
  await fault();
  await world.pause(8000);
  isOver = true;
  await Promise.all(clients.map(({ producing }) => producing));
  return {
    ackMs: Math.max(...clients.map(({ acks }) => longestGap(acks))),
    deliveryMs: Math.max(
      ...clients.map(({ deliveries }) => longestGap([...deliveries, world.now])),
    ),
  };
}

/** Makes one broker the leader of the topic, and the same or another one the coordinator. */
async function placeLeaders(world: ClientWorld, leader: number, coordinator: number) {
  const broker = world.cluster.broker(1);
  for (const [topic, to] of [
    [TOPIC, leader],
    ['__consumer_offsets', coordinator],
  ] as const) {
    if ((await leaderOf(broker, topic)) === to) continue;
    await broker.transferLeadership({ topic, partition: 0 }, to as never);
  }
  await world.pause(1000);
}

describe.each([
  { role: 'the partition leader', leader: 1, coordinator: 2 },
  { role: 'the group coordinator', leader: 2, coordinator: 1 },
  { role: 'leader and coordinator', leader: 1, coordinator: 1 },
  { role: 'only a follower', leader: 2, coordinator: 3 },
])('clients on every broker, when the failed broker is $role', ({ leader, coordinator }) => {
  it('write and read again within 5 s of a freeze', () =>
    ClientWorld.run({}, async (world) => {
      const gaps = await gapsAround(world, async () => {
        await placeLeaders(world, leader, coordinator);
        world.freeze(1);
      });
      expect(gaps.ackMs).toBeLessThan(5000);
      expect(gaps.deliveryMs).toBeLessThan(5000);
    }));

  it('write and read again within 1 s of a crash', () =>
    ClientWorld.run({}, async (world) => {
      const gaps = await gapsAround(world, async () => {
        await placeLeaders(world, leader, coordinator);
        world.cluster.kill(1, 'process');
      });
      expect(gaps.ackMs).toBeLessThan(1000);
      expect(gaps.deliveryMs).toBeLessThan(1000);
    }));
});

it('an idle subscriber receives a record within 5 s of the freeze of its broker', () =>
  ClientWorld.run({}, async (world) => {
    const leader = (await leaderOf(world.cluster.broker(1), TOPIC))!;
    const frozen = world.cluster.ids.find((id) => id !== leader)!;
    const consumer = world.kafkaOn(frozen).consumer();
    const producer = world.kafkaOn(leader).producer();
    await Promise.all([consumer.connect(), producer.connect()]);
    await consumer.subscribe({ topic: TOPIC });
    let received = 0;
    await consumer.run({ eachMessage: async () => void (received += 1) });
    await world.pause(30_000);
    world.freeze(frozen);
    await producer.send(RECORD);
    expect(await world.time(world.until(() => received === 1))).toBeLessThan(5000);
  }));

it('clients connect within a second while a listed broker is frozen', () =>
  ClientWorld.run({}, async (world) => {
    world.freeze(1);
    const kafka = world.kafka();
    const connects = Array.from({ length: 12 }, () => kafka.producer().connect());
    expect(await world.time(Promise.all(connects))).toBeLessThan(1000);
    await Promise.all(connects);
  }));

describe('sixty clients', () => {
  async function connectAll(world: ClientWorld): Promise<() => number[]> {
    const kafka = world.kafka();
    const brokers: string[] = [];
    for (let at = 0; at < 60; at += 1) {
      const producer = kafka.producer();
      await producer.connect();
      void (async () => {
        for await (const status of producer.status()) {
          if (status.kind === 'connected') brokers[at] = status.broker;
        }
      })();
    }
    await world.pause(2000);
    return () =>
      world.cluster.ids.map((id) => brokers.filter((url) => url.includes(hostOf(id))).length);
  }

  it('spread over the brokers', () =>
    ClientWorld.run({}, async (world) => {
      const counts = await connectAll(world);
      expect(Math.min(...counts())).toBeGreaterThanOrEqual(10);
    }));

  it('are spread again three minutes after a rolling restart', () =>
    ClientWorld.run({}, async (world) => {
      const counts = await connectAll(world);
      for (const id of world.cluster.ids) {
        await world.stop(id);
        await world.start(id);
        await world.pause(5000);
      }
      await world.pause(180_000);
      expect(Math.min(...counts())).toBeGreaterThanOrEqual(10);
    }));
});

it('a client returns to its broker without a failed request, a duplicate or a rebalance', () =>
  ClientWorld.run({}, async (world) => {
    const kafka = world.kafkaOn(1);
    const producer = kafka.producer({ idempotent: false, retry: { retries: 0 } });
    const consumer = kafka.consumer({ groupId: 'g' });
    await Promise.all([producer.connect(), consumer.connect()]);
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    const seen = { records: 0, rebalances: 0 };
    await consumer.run({ eachMessage: async () => void (seen.records += 1) });
    await world.stop(1);
    await world.start(1);
    await world.pause(5000);
    consumer.on(consumer.events.REBALANCING, () => void (seen.rebalances += 1));
    for (let sent = 0; sent < 300; sent += 1) {
      await Promise.all([producer.send(RECORD), world.pause(250)]);
    }
    expect(seen).toEqual({ records: 300, rebalances: 0 });
    for (const client of [producer, consumer]) {
      const { value } = await client.status().next();
      expect(value).toMatchObject({ broker: expect.stringContaining(hostOf(1)) as string });
    }
  }));

describe('a client keeps its broker', () => {
  /** Starts a subscriber and a producer, and counts their sockets from then on. */
  async function start(world: ClientWorld) {
    const sockets = new Set<Connection>();
    const kafka = world.kafka({ sockets, isBrowser: true });
    const [producer, consumer] = [kafka.producer(), kafka.consumer()];
    await Promise.all([producer.connect(), consumer.connect()]);
    await consumer.subscribe({ topic: TOPIC });
    const seen = { records: 0, switches: 0 };
    await consumer.run({ eachMessage: async () => void (seen.records += 1) });
    await world.pause(1000);
    for (const client of [producer, consumer]) {
      void (async () => {
        for await (const { kind } of client.status())
          if (kind === 'disconnected') seen.switches += 1;
      })();
    }
    sockets.clear();
    return { producer, seen, sockets };
  }

  function linksOf({ simulation: { network }, cluster }: ClientWorld) {
    return {
      up: cluster.ids.map((id) => network.link('client', hostOf(id))),
      down: cluster.ids.map((id) => network.link(hostOf(id), 'client')),
    };
  }

  it('when the round trip of its link rises to 3 s', () =>
    ClientWorld.run({}, async (world) => {
      const { producer, seen, sockets } = await start(world);
      const { up, down } = linksOf(world);
      for (const link of [...up, ...down]) link.latencyUs = [1_200_000, 1_800_000];
      for (let sent = 0; sent < 10; sent += 1) {
        await producer.send(RECORD);
        await world.pause(10_000);
      }
      expect(seen).toEqual({ records: 10, switches: 0 });
      expect(sockets.size).toBeLessThan(15);
    }));

  it('when its link is down for 15 s', () =>
    ClientWorld.run({}, async (world) => {
      const { producer, seen } = await start(world);
      world.cutOff('client');
      const sent = producer.send(RECORD);
      await world.pause(15_000);
      world.simulation.network.heal();
      await sent;
      await world.pause(5000);
      expect(seen).toEqual({ records: 1, switches: 0 });
    }));

  it('while large messages download at 100 kbit/s in a browser', () =>
    ClientWorld.run({}, async (world) => {
      const { producer, seen } = await start(world);
      for (const link of linksOf(world).down) link.bytesPerUs = 0.0125;
      for (let sent = 1; sent <= 3; sent += 1) {
        await producer.send({ topic: TOPIC, messages: [{ value: 'x'.repeat(500_000) }] });
        await world.until(() => seen.records === sent, 45_000);
      }
      expect(seen.switches).toBe(0);
    }));

  it('after a few switches if a broker sends no notices during a slow upload', () =>
    ClientWorld.run({}, async (world) => {
      // Simulated gateways see only whole frames, so they behave like older brokers here.
      const { producer, seen } = await start(world);
      for (const link of linksOf(world).up) link.bytesPerUs = 0.0125;
      const large = { topic: TOPIC, messages: [{ value: 'x'.repeat(150_000) }] };
      for (let sent = 0; sent < 5; sent += 1) await producer.send(large);
      await world.pause(1000);
      expect(seen.records).toBe(5);
      expect(seen.switches).toBeLessThanOrEqual(5);
    }));

  it.each([700, 2500, 5000, 40_000])('when its event loop is often blocked for %i ms', (ms) =>
    ClientWorld.run({}, async (world) => {
      const { producer, seen } = await start(world);
      for (let round = 0; round < 8; round += 1) {
        const sent = producer.send(RECORD);
        await world.pause(round % 2 === 0 ? 0 : 2000);
        world.simulation.suspendNode('client');
        await world.pause(ms);
        world.simulation.resumeNode('client');
        await sent;
      }
      await world.pause(1000);
      expect(seen).toEqual({ records: 8, switches: 0 });
    }),
  );

  it('when the event loops of all brokers are often blocked for 4 s', () =>
    ClientWorld.run({}, async (world) => {
      const { producer, seen } = await start(world);
      for (let round = 0; round < 5; round += 1) {
        for (const id of world.cluster.ids) world.freeze(id);
        await world.pause(4000);
        for (const id of world.cluster.ids) world.thaw(id);
        await producer.send(RECORD);
        await world.pause(3000);
      }
      expect(seen).toEqual({ records: 5, switches: 0 });
    }));
});

it.each([1, 2, 3])('an admin client on broker %i reads its own changes', (id) =>
  ClientWorld.run({}, async (world) => {
    const admin = world.kafkaOn(id).admin();
    await admin.connect();
    await admin.createPartitions({ topicPartitions: [{ topic: TOPIC, count: 2 }] });
    const { topics } = await admin.fetchTopicMetadata({ topics: [TOPIC] });
    expect(topics[0]!.partitions).toHaveLength(2);
    await admin.deleteTopics({ topics: [TOPIC] });
    expect(await admin.listTopics()).not.toContain(TOPIC);
  }),
);

it.each([2, 3])('a producer does not fence itself when its frozen broker %i resumes', (id) =>
  ClientWorld.run({}, async (world) => {
    const other = world.kafka().producer({ transactionalId: 'other' });
    await other.connect();
    await other.transaction((transaction) => transaction.send(RECORD));
    const producer = world.kafkaOn(id).producer({ transactionalId: 't' });
    await producer.connect();
    await world.pause(1000);
    world.freeze(id);
    await producer.transaction((transaction) => transaction.send(RECORD));
    world.thaw(id);
    await world.pause(5000);
    const written = await producer.transaction((transaction) => transaction.send(RECORD));
    expect(written).toMatchObject([{ errorCode: 0 }]);
  }),
);

it('a late copy of its first InitProducerId does not fence a producer, even after a failover', () =>
  ClientWorld.run({}, async (world) => {
    const gateway = world.cluster.broker(1);
    const transaction = gateway.transaction.bind(gateway);
    const inits: TransactionRequest[] = [];
    gateway.transaction = (request) => {
      if (request.kind === 'init') inits.push(request);
      return transaction(request);
    };
    const producer = world.kafkaOn(1).producer({ transactionalId: 't' });
    await producer.connect();
    const open = await producer.transaction();
    await open.send(RECORD);
    await transaction(inits[0]!);
    await open.commit();
    const { nodeId } = await gateway.findTransactionCoordinator('t');
    await world.stop(nodeId);
    await world.pause(3000);
    await world.cluster.broker(nodeId === 1 ? 2 : 1).transaction(inits[0]!);
    const written = await producer.transaction((next) => next.send(RECORD));
    expect(written).toMatchObject([{ errorCode: 0 }]);
    const successor = world.kafka().producer({ transactionalId: 't' });
    await successor.connect();
    await successor.transaction((next) => next.send(RECORD));
    await expect(producer.transaction((next) => next.send(RECORD))).rejects.toThrow();
  }));

it('a client leaves a broker that is cut off, although the others are slower to respond', () =>
  ClientWorld.run({}, async (world) => {
    const { network } = world.simulation;
    const producer = world.kafkaOn(1).producer();
    await producer.connect();
    await producer.send(RECORD);
    for (const id of [2, 3]) {
      network.partition(hostOf(1), hostOf(id));
      network.link('client', hostOf(id)).latencyUs = [400_000, 400_000];
    }
    expect(await world.time(producer.send(RECORD))).toBeLessThan(15_000);
  }));

describe('while brokers 1 and 2 have no link, and broker 3 is slow to respond', () => {
  /** Starts a consumer at broker 1, and returns the brokers that it uses. */
  async function brokersUsed(world: ClientWorld): Promise<number[]> {
    const { network } = world.simulation;
    network.link('client', hostOf(3)).latencyUs = [200_000, 200_000];
    network.partition(hostOf(1), hostOf(2));
    await world.pause(3000);
    const consumer = world.kafkaOn(1).consumer();
    const used: number[] = [];
    void (async () => {
      for await (const status of consumer.status()) {
        if (status.kind === 'connected')
          used.push(world.cluster.ids.find((id) => status.broker.includes(hostOf(id)))!);
      }
    })();
    await consumer.connect();
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    await consumer.run({ eachMessage: async () => undefined });
    await world.pause(20_000);
    return used;
  }

  it('a client goes from broker 1 straight to broker 3', () =>
    ClientWorld.run({ partitions: 3 }, async (world) => {
      expect(await brokersUsed(world)).toEqual([1, 3]);
    }));

  it('a client that has left both does not go back', () =>
    ClientWorld.run({ partitions: 3 }, async (world) => {
      // As if broker 1 had not noticed the dead link yet.
      const broker = world.cluster.broker(1);
      const before = await broker.describeCluster();
      vi.spyOn(broker, 'describeCluster').mockResolvedValue(before);
      expect(await brokersUsed(world)).toEqual([1, 2, 3]);
    }));

  it('a client goes to broker 3 although it has recently left that one too', () =>
    ClientWorld.run({ partitions: 3 }, async (world) => {
      const { network } = world.simulation;
      const consumer = world.kafkaOn(3).consumer();
      const usesThird = async () =>
        JSON.stringify((await consumer.status().next()).value).includes(hostOf(3));
      await consumer.connect();
      await consumer.subscribe({ topic: TOPIC });
      await consumer.run({ eachMessage: async () => undefined });
      for (const id of [1, 2]) network.partition(hostOf(3), hostOf(id));
      await world.pause(10_000);
      network.heal();
      await world.pause(5000);
      expect(await usesThird()).toBe(false);
      network.link('client', hostOf(3)).latencyUs = [200_000, 200_000];
      network.partition(hostOf(1), hostOf(2));
      await world.pause(15_000);
      expect(await usesThird()).toBe(true);
    }));

  it('a client that cannot reach broker 3 still tries broker 2', () =>
    ClientWorld.run({ partitions: 3 }, async (world) => {
      world.simulation.network.partition('client', hostOf(3));
      expect((await brokersUsed(world)).slice(0, 2)).toEqual([1, 2]);
    }));
});

it('a client does not return to a broker that is cut off from the others', () =>
  ClientWorld.run({}, async (world) => {
    const producer = world.kafkaOn(1).producer();
    await producer.connect();
    await producer.send(RECORD);
    await world.stop(1);
    await world.start(1);
    await world.pause(3000);
    for (const id of [2, 3]) world.simulation.network.partition(hostOf(1), hostOf(id));
    await world.pause(5000);
    await producer.send(RECORD);
    for (let sent = 0; sent < 70; sent += 1) {
      expect(await world.time(producer.send(RECORD))).toBeLessThan(1000);
      await world.pause(1000);
    }
    world.simulation.network.heal();
    await world.pause(130_000);
    const { value } = await producer.status().next();
    expect(value).toMatchObject({ broker: expect.stringContaining(hostOf(1)) as string });
  }));

it('a client with one URL reconnects to it before it tries the brokers that it discovered', () =>
  ClientWorld.run({}, async (world) => {
    // The URL may be a load balancer's, and the brokers' own addresses may be unreachable.
    const url = `ws://${hostOf(1)}:${GATEWAY_PORT}`;
    const producer = world.kafka({ config: { brokers: [url] } }).producer();
    await producer.connect();
    await producer.send(RECORD);
    await world.pause(2000);
    world.simulation.network.reset('client', hostOf(1));
    await world.pause(1000);
    expect((await producer.status().next()).value).toEqual({ kind: 'connected', broker: url });
  }));

it('a consumer writes its first dead letter although its only listed broker is down', () =>
  ClientWorld.run({}, async (world) => {
    const brokers = [`ws://${hostOf(1)}:${GATEWAY_PORT}`];
    const topic = world.kafka({ config: { brokers } }).topic<string>(TOPIC);
    const handled: string[] = [];
    await topic.consumer({ groupId: 'g', deadLetters: true }).run(async ({ value }) => {
      handled.push(value);
      if (value === 'bad') throw Object.assign(new Error('No.'), { retriable: false });
    });
    world.cluster.kill(1);
    const messages = ['bad', 'good'].map((value) => ({ key: 'a', value }));
    await world.kafkaOn(2).topic<string>(TOPIC).send(messages);
    await world.until(() => handled.includes('good'));
    expect(handled).toEqual(['bad', 'good']);
  }));

it.each(['name', 'pattern'])(
  'a consumer finds by %s a topic just created on another broker',
  (by) =>
    ClientWorld.run({}, async (world) => {
      const controller = (await world.cluster.broker(1).describeCluster()).controller!;
      // The topic's only replica goes to another broker, so its creation does not wait for this one.
      const lagging = world.cluster.ids.findLast((id) => id !== controller)!;
      const admin = world.kafkaOn(controller).admin();
      const consumer = world.kafkaOn(lagging).consumer();
      const producer = world.kafkaOn(controller).producer();
      await Promise.all([admin.connect(), consumer.connect(), producer.connect()]);
      world.simulation.network.link(hostOf(controller), hostOf(lagging)).latencyUs = [1e5, 1e5];
      const topic = 'payments';
      await admin.createTopics({ topics: [{ topic, replicationFactor: 1 }] });
      await consumer.subscribe({ topic: by === 'name' ? topic : /^pay/, fromBeginning: true });
      let received = 0;
      await consumer.run({ eachMessage: async () => void (received += 1) });
      await producer.send({ ...RECORD, topic });
      await world.pause(5000);
      expect(received).toBe(1);
    }),
);
