// Goal: a client never works with another cluster through an address that it did not list, and one
// behind a proxy stays with its listed addresses, but still survives their loss.
// Method: two simulated clusters that advertise the same addresses, with one fault in each test.
import { describe, expect, it } from 'vitest';
import type { KafkaConfig } from '../../../src/client/types.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { type App, IDS, TOPIC, TUNNEL, TwoClusters } from './two-clusters.ts';

/** Returns a function that sends a record every 50 ms, and resolves when all are acknowledged. */
async function producerOf(world: TwoClusters, { kafka }: App) {
  const producer = kafka.producer();
  await producer.connect();
  await world.pause(1500);
  const send = async (count: number): Promise<void> => {
    const sends: Promise<unknown>[] = [];
    for (; sends.length < count; await world.pause(50))
      sends.push(producer.send({ topic: TOPIC, messages: [{ value: 'a' }] }));
    await Promise.all(sends);
  };
  const broker = async (): Promise<unknown> => {
    const status = producer.status();
    const { value } = await status.next();
    await status.return?.();
    return (value as { broker?: string }).broker;
  };
  return { send, broker };
}

async function counts(world: TwoClusters): Promise<number[]> {
  return [(await world.stored('ours')).length, (await world.stored('theirs')).length];
}

async function dropTunnel(world: TwoClusters, ms: number, login?: { token: string }) {
  await world.drop(TUNNEL);
  await world.pause(ms);
  await world.point(TUNNEL, { side: 'ours', id: 1, ...login });
}

describe('while its tunnel is down and another cluster has the advertised addresses', () => {
  it('a client neither writes, reads nor deletes there', () =>
    TwoClusters.run(async (world) => {
      await world.pointAll('theirs');
      const app = world.app({ brokers: [TUNNEL] });
      const admin = app.kafka.admin();
      await admin.connect();
      for (const cluster of Object.values(world.clusters))
        await cluster.broker(1).createTopic({ name: 'old' });
      const read: string[] = [];
      const consumer = app.kafka.consumer({ groupId: 'g' });
      await consumer.connect();
      await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
      await consumer.run({
        eachMessage: async ({ message }) => void read.push(String(message.value)),
      });
      const { send } = await producerOf(world, app);
      await Promise.all([
        dropTunnel(world, 1000),
        send(240),
        world.pause(100).then(() => admin.deleteTopics({ topics: ['old'] })),
      ]);
      await world.pause(5000);
      expect(await counts(world)).toEqual([240, 0]);
      expect(new Set(read)).toEqual(new Set(['ours first', 'a']));
      expect(await admin.listTopics()).not.toContain('old');
      const [old] = await world.clusters.theirs.broker(1).describeTopics(['old']);
      expect(old!.error).toBeUndefined();
      expect(app.warnings.join()).toContain('It leads to cluster');
    }));

  it('a client that connects late does not write there', () =>
    TwoClusters.run(async (world) => {
      await world.pointAll('theirs');
      const app = world.app({ brokers: [TUNNEL] });
      await producerOf(world, app);
      await Promise.all([dropTunnel(world, 2000), app.kafka.topic(TOPIC).send({ value: 1 })]);
      expect(await counts(world)).toEqual([1, 0]);
    }));

  it('a client keeps its token from that cluster, if it needs no login', () =>
    TwoClusters.run(async (world) => {
      const login = { token: 'secret' };
      await world.pointAll('theirs');
      await world.point(TUNNEL, { side: 'ours', id: 1, ...login });
      const app = world.app({ brokers: [TUNNEL], getToken: () => login.token });
      const { send } = await producerOf(world, app);
      await Promise.all([dropTunnel(world, 1000, login), send(20)]);
      expect(world.strays.theirs).toBeGreaterThan(0);
      expect(app.sent.ours).toContain('secret');
      expect(app.sent.theirs).not.toContain('secret');
    }));

  it('a client does not fail because that cluster rejects its login', () =>
    TwoClusters.run(async (world) => {
      const login = { token: 'secret' };
      await world.pointAll('theirs', { token: 'other' });
      await world.point(TUNNEL, { side: 'ours', id: 1, ...login });
      const app = world.app({ brokers: [TUNNEL], getToken: () => login.token });
      const { send } = await producerOf(world, app);
      await Promise.all([dropTunnel(world, 30_000, login), send(20)]);
      expect(await counts(world)).toEqual([20, 0]);
    }));
});

it('a client whose listed broker is down logs in past an address that another cluster has taken', () =>
  TwoClusters.run(async (world) => {
    await world.pointAll('ours', { token: 'secret' });
    await world.point(world.urlOf(3), { side: 'theirs', id: 3, token: 'other' });
    const config = { brokers: [world.urlOf(1)], getToken: () => 'secret', retry: { retries: 0 } };
    const apps = Array.from({ length: 8 }, () => world.app(config));
    const producers = await Promise.all(apps.map((app) => producerOf(world, app)));
    await world.drop(world.urlOf(1));
    await world.pause(1000);
    expect(world.strays.theirs).toBeGreaterThan(0);
    for (const { broker } of producers) expect(await broker()).toBe(world.urlOf(2));
    expect(apps.flatMap((app) => app.warnings)).toEqual([]);
  }));

it('a client whose listed broker is down still learns that its login is no longer valid', () =>
  TwoClusters.run(async (world) => {
    await world.pointAll('ours', { token: 'secret' });
    let token = 'secret';
    const app = world.app({ brokers: [world.urlOf(1)], getToken: () => token });
    const { send } = await producerOf(world, app);
    token = 'expired';
    await world.drop(world.urlOf(1));
    await expect(send(1)).rejects.toMatchObject({ name: 'KafkaJSSASLAuthenticationError' });
  }));

describe('a client on a fallback', () => {
  async function start(world: TwoClusters) {
    const login = { token: 'first', calls: 0 };
    await world.pointAll('ours', login);
    await world.point(TUNNEL, { side: 'ours', id: 1, ...login });
    const getToken = () => ((login.calls += 1), login.token);
    const app = world.app({ brokers: [TUNNEL], getToken });
    const { broker } = await producerOf(world, app);
    login.calls = 0;
    await world.drop(TUNNEL);
    await world.pause(30_000);
    return { login, broker };
  }

  it('asks for no token to try its listed address', () =>
    TwoClusters.run(async (world) => {
      const { login, broker } = await start(world);
      await world.point(TUNNEL, { side: 'ours', id: 1, ...login });
      await world.pause(11_000);
      expect([await broker(), login.calls]).toEqual([TUNNEL, 1]);
    }));

  it('asks for a new token if its listed address rejects the last one', () =>
    TwoClusters.run(async (world) => {
      const { login, broker } = await start(world);
      login.token = 'second';
      await world.point(TUNNEL, { side: 'ours', id: 1, ...login });
      await world.pause(21_000);
      expect([await broker(), login.calls]).toEqual([TUNNEL, 2]);
    }));
});

it('quiet clients do not go back to a broker whose address another cluster has taken', () =>
  TwoClusters.run(async (world) => {
    const apps = Array.from({ length: 9 }, () => world.app({ brokers: [world.urlOf(1)] }));
    const producers = await Promise.all(apps.map((app) => producerOf(world, app)));
    await world.pause(61_000);
    expect(await Promise.all(producers.map(({ broker }) => broker()))).toContain(world.urlOf(3));
    world.clusters.ours.kill(3);
    await world.point(world.urlOf(3), { side: 'theirs', id: 3 });
    await world.pause(75_000);
    await Promise.all(producers.map(({ send }) => send(1)));
    expect([await counts(world), world.strays.theirs]).toEqual([[9, 0], 0]);
  }));

it('a client follows a listed address to a new cluster, says so, and leaves the old leaders', () =>
  TwoClusters.run(async (world) => {
    const app = world.app({ brokers: [world.urlOf(1)] });
    const { send } = await producerOf(world, app);
    await send(100);
    expect(new Set(app.dialed).size).toBe(IDS.length);
    await world.point(world.urlOf(1), { side: 'theirs', id: 1 });
    world.cut(world.urlOf(1));
    await world.pause(100);
    await send(100);
    expect(await counts(world)).toEqual([100, 100]);
    expect(app.warnings.filter((line) => line.includes('another cluster'))).toHaveLength(1);
  }));

it('a client does not leave a working connection for a listed address of another cluster', () =>
  TwoClusters.run(async (world) => {
    const app = world.app({ brokers: IDS.map((id) => world.urlOf(id)) });
    const { send, broker } = await producerOf(world, app);
    const first = String(await broker());
    await world.drop(first);
    await world.pause(1000);
    await world.point(first, { side: 'theirs', id: 1 });
    await world.pause(61_000);
    await send(1);
    expect([await counts(world), world.strays.theirs]).toEqual([[1, 0], 1]);
  }));

describe('a second connection is not used if the listed address now leads to another cluster', () => {
  const LARGE = { value: 'x'.repeat(100_000) };

  it('for the backlog of a topic', () =>
    TwoClusters.run(async (world) => {
      const topic = world.app({ brokers: [TUNNEL] }).kafka.topic(TOPIC);
      await topic.send(LARGE);
      await world.point(TUNNEL, { side: 'theirs', id: 1 });
      await Promise.all(Array.from({ length: 50 }, () => topic.send(LARGE)));
      expect([await counts(world), world.strays.theirs]).toEqual([[51, 0], 1]);
    }));

  it('for the heartbeats of a consumer on a slow link', () =>
    TwoClusters.run(async (world) => {
      const { network } = world.simulation;
      const app = world.app({ brokers: [TUNNEL] });
      const topic = app.kafka.topic(TOPIC);
      await topic.send(LARGE);
      const consumer = app.kafka.consumer({ groupId: 'kitchen' });
      await consumer.connect();
      await consumer.subscribe({ topic: TOPIC });
      await consumer.run({ eachMessage: async () => undefined });
      await world.pause(5000);
      await world.point(TUNNEL, { side: 'theirs', id: 1 });
      network.limit([network.link(hostOf(1), 'app-1')], 50_000);
      await topic.send(Array.from({ length: 9 }, () => LARGE));
      await world.pause(20_000);
      expect(world.strays.theirs).toBeGreaterThan(0);
      expect(app.sent.theirs).not.toContain('kitchen');
    }));
});

describe.each<[string, (world: TwoClusters) => Partial<KafkaConfig> & { brokers: string[] }]>([
  ['behind a proxy', () => ({ brokers: [TUNNEL] })],
  ['with connectToLeaders: false', (at) => ({ brokers: [at.urlOf(1)], connectToLeaders: false })],
])('a client %s', (_, configOf) => {
  async function start(world: TwoClusters) {
    const config = configOf(world);
    const app = world.app(config);
    return { app, listed: config.brokers[0]!, ...(await producerOf(world, app)) };
  }

  it('dials nothing else when its broker stops, or its address is slow to respond', () =>
    TwoClusters.run(async (world) => {
      const { app, listed, send } = await start(world);
      await world.point(listed, { side: 'ours', id: 2 });
      await Promise.all([world.clusters.ours.stopBroker(1), send(40)]);
      world.simulation.network.stall('app-1', hostOf(2), 2000);
      world.cut(listed);
      await send(100);
      expect(new Set(app.dialed)).toEqual(new Set([listed]));
    }));

  it('uses one other broker while its address is down, and returns within seconds', () =>
    TwoClusters.run(async (world) => {
      const { app, listed, send, broker } = await start(world);
      await world.drop(listed);
      await send(400);
      expect(app.dialed.filter((url) => url !== listed)).toEqual([await broker()]);
      await world.point(listed, { side: 'ours', id: 1 });
      await send(200);
      expect([await broker(), await counts(world)]).toEqual([listed, [600, 0]]);
    }));

  it('stays on a fallback that works if its address leads to another cluster', () =>
    TwoClusters.run(async (world) => {
      const { listed, send } = await start(world);
      await world.drop(listed);
      await world.pause(1000);
      await world.point(listed, { side: 'theirs', id: 1 });
      await send(400);
      expect(world.strays.theirs).toBeGreaterThan(0);
      expect(await counts(world)).toEqual([400, 0]);
    }));

  it('leaves a fallback within a minute if its address keeps leading to another cluster', () =>
    TwoClusters.run(async (world) => {
      const { app, listed, send } = await start(world);
      await world.drop(listed);
      await world.pause(1000);
      await world.point(listed, { side: 'theirs', id: 1 });
      await world.pause(61_000);
      await send(20);
      expect(await counts(world)).toEqual([0, 20]);
      expect(app.warnings.filter((line) => line.includes('another cluster'))).toHaveLength(1);
    }));

  it('follows its address from a fallback to the cluster that replaces its own', () =>
    TwoClusters.run(async (world) => {
      const { app, listed, send, broker } = await start(world);
      await world.drop(listed);
      await send(20);
      expect(await broker()).not.toBe(listed);
      for (const id of IDS) world.clusters.ours.kill(id);
      await world.pause(2000);
      await world.pointAll('theirs');
      await world.point(listed, { side: 'theirs', id: 1 });
      await send(20);
      expect([await broker(), (await world.stored('theirs')).length]).toEqual([listed, 20]);
      expect(app.warnings.filter((line) => line.includes('another cluster'))).toHaveLength(1);
    }));

  it('survives a freeze of its only broker', () =>
    TwoClusters.run(async (world) => {
      const { listed, send, broker } = await start(world);
      world.simulation.suspendNode(hostOf(1));
      const startMs = world.simulation.now;
      await send(1);
      expect(await broker()).not.toBe(listed);
      // Up to three seconds pass before the client takes the broker for silent.
      expect(world.simulation.now - startMs).toBeLessThan(4000);
    }));

  it('does not wait for its frozen broker again when it loses its fallback', () =>
    TwoClusters.run(async (world) => {
      const { listed, send, broker } = await start(world);
      world.simulation.suspendNode(hostOf(1));
      await send(100);
      const fallback = String(await broker());
      await world.drop(fallback);
      await world.pause(1000);
      expect([listed, fallback, undefined]).not.toContain(await broker());
    }));

  it('dials nothing else if its address leads past a frozen broker at the second attempt', () =>
    TwoClusters.run(async (world) => {
      const { app, listed, send } = await start(world);
      world.simulation.suspendNode(hostOf(1));
      const sent = send(100);
      while (app.dialed.length < 2) await world.pause(10);
      await world.point(listed, { side: 'ours', id: 2 });
      await sent;
      expect(app.dialed).toEqual([listed, listed, listed]);
    }));

  it('leaves its only broker while that is cut off from the others', () =>
    TwoClusters.run(async (world) => {
      const { listed, send, broker } = await start(world);
      for (const id of [2, 3]) world.simulation.network.partition(hostOf(1), hostOf(id));
      await send(100);
      expect(await broker()).not.toBe(listed);
      world.simulation.network.heal();
      await world.pause(20_000);
      expect([await broker(), await counts(world)]).toEqual([listed, [100, 0]]);
    }));

  /** Points the listed address at a broker that is not the controller, and names the third one. */
  async function startBesideController(world: TwoClusters) {
    const { controller } = await world.clusters.ours.broker(1).describeCluster();
    const [own, far] = IDS.filter((id) => id !== controller) as [number, number];
    const config = configOf(world);
    const listed = config.brokers[0] === TUNNEL ? TUNNEL : world.urlOf(own);
    await world.point(listed, { side: 'ours', id: own });
    const app = world.app({ ...config, brokers: [listed] });
    return { app, listed, own, far, via: world.urlOf(controller!) };
  }

  it.each([1, 2, 3])(
    'leaves its only broker while that has no link to a leader (seed %i)',
    (seed) =>
      TwoClusters.run(async (world) => {
        const { app, listed, own, far, via } = await startBesideController(world);
        const { send, broker } = await producerOf(world, app);
        const read: unknown[] = [];
        const consumer = app.kafka.consumer({ groupId: 'g' });
        await consumer.connect();
        await consumer.subscribe({ topic: TOPIC });
        await consumer.run({ eachMessage: async ({ message }) => void read.push(message) });
        await world.pause(5000);
        world.simulation.network.partition(hostOf(own), hostOf(far));
        const sent = send(300);
        await world.pause(20_000);
        expect([await broker(), read.length]).toEqual([via, 300]);
        await sent;
        app.dialed.length = 0;
        await send(400);
        expect([await broker(), new Set(app.dialed)]).toEqual([via, new Set([listed])]);
        world.simulation.network.heal();
        await world.pause(20_000);
        expect(await broker()).toBe(listed);
      }, seed),
  );

  it('does not avoid a dead link by way of another cluster', () =>
    TwoClusters.run(async (world) => {
      const { app, own, far, via } = await startBesideController(world);
      const { send } = await producerOf(world, app);
      await world.point(via, { side: 'theirs', id: 1 });
      world.simulation.network.partition(hostOf(own), hostOf(far));
      await Promise.all([
        send(100),
        world.pause(20_000).then(() => world.simulation.network.heal()),
      ]);
      expect(world.strays.theirs).toBeGreaterThan(0);
      expect(await counts(world)).toEqual([100, 0]);
    }));

  it('returns to its address although another broker is down', () =>
    TwoClusters.run(async (world) => {
      const { listed, broker } = await start(world);
      world.clusters.ours.kill(3);
      await world.drop(listed);
      await world.pause(10_000);
      expect(await broker()).not.toBe(listed);
      await world.point(listed, { side: 'ours', id: 1 });
      await world.pause(11_000);
      expect(await broker()).toBe(listed);
    }));

  it('dials nothing else if its address leads past a broker that is cut off', () =>
    TwoClusters.run(async (world) => {
      const { app, listed, send } = await start(world);
      await world.point(listed, { side: 'ours', id: 2 });
      for (const id of [2, 3]) world.simulation.network.partition(hostOf(1), hostOf(id));
      await send(100);
      expect(new Set(app.dialed)).toEqual(new Set([listed]));
    }));
});
