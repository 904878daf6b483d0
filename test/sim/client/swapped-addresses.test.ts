// Goal: no write, read or admin request reaches another cluster through an unlisted address, and the
// clients finish their work once their own brokers can be reached again.
// Method: seeded runs of two simulated clusters with the same topics and advertised addresses, which
// are swapped, dropped and reused at random. An address that a client lists leads to its own cluster
// or nowhere. Set ADDRESS_SEEDS=1..100 to run a range.
import { expect, it } from 'vitest';
import type { Random } from '../../../src/platform/random.ts';
import { type App, IDS, type Side, SIDES, TOPIC, TUNNEL, TwoClusters } from './two-clusters.ts';

const [FIRST_SEED = 1, LAST_SEED = 3] = process.env['ADDRESS_SEEDS']?.split('..').map(Number) ?? [];
const STEPS = 40;

/** A producer, a consumer, a worker and an admin client of one `Kafka` object. */
class Workload {
  readonly acknowledged: string[] = [];
  readonly consumed = new Set<string>();
  readonly worked = new Set<string>();
  readonly clusterIds = new Set<string>();
  readonly side: Side;
  readonly app: App;
  private readonly name: string;
  private loops: Promise<unknown> | undefined;
  private isStopped = false;

  constructor(side: Side, name: string, app: App) {
    this.side = side;
    this.name = `${side}-${name}`;
    this.app = app;
  }

  async start(world: TwoClusters, sendEveryMs: number): Promise<void> {
    const { app, name } = this;
    const [producer, admin] = [app.kafka.producer(), app.kafka.admin()];
    const consumer = app.kafka.consumer({ groupId: `${name}-group` });
    const worker = app.kafka.shareConsumer({ groupId: `${name}-queue` });
    await Promise.all([producer, admin, consumer].map((one) => one.connect()));
    await consumer.subscribe({ topic: TOPIC, fromBeginning: true });
    await worker.subscribe({ topics: [TOPIC], fromBeginning: true });
    await consumer.run({
      eachMessage: async ({ message }) => void this.consumed.add(String(message.value)),
    });
    await worker.run(({ value }) => void this.worked.add(String(value)));
    const repeat = async (everyMs: number, act: (count: number) => Promise<unknown>) => {
      for (let count = 0; !this.isStopped; count += 1) {
        await act(count).catch(() => undefined);
        await world.pause(everyMs);
      }
    };
    this.loops = Promise.all([
      repeat(sendEveryMs, async (count) => {
        const value = `${name} ${count}`;
        await producer.send({ topic: TOPIC, messages: [{ value }] });
        this.acknowledged.push(value);
      }),
      repeat(10_000, async () => {
        this.clusterIds.add((await admin.describeCluster()).clusterId);
        await admin.createTopics({ topics: [{ topic: `${name}-scratch` }] });
        await admin.deleteTopics({ topics: [`${name}-scratch`] });
      }),
    ]);
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await this.loops;
  }
}

function pick<T>(random: Random, all: readonly T[]): T {
  return all[random.integer(0, all.length - 1)]!;
}

const SEEDS = Array.from({ length: LAST_SEED - FIRST_SEED + 1 }, (_, at) => FIRST_SEED + at);

it.each(SEEDS)('every client stays with its cluster (seed %i)', (seed) =>
  TwoClusters.run(async (world) => {
    const random = world.simulation.random('addresses');
    const first = world.urlOf(1);
    const theirTunnel = 'ws://elsewhere:8180';
    const listed = new Map<string, Side>([
      [first, 'ours'],
      [TUNNEL, 'ours'],
      [theirTunnel, 'theirs'],
    ]);
    const restore = (url: string) => world.point(url, { side: listed.get(url)!, id: 1 });
    await restore(theirTunnel);
    const workloads = [
      new Workload('ours', 'direct', world.app({ brokers: [first] })),
      new Workload(
        'ours',
        'listed',
        world.app({ brokers: () => [first], connectToLeaders: false }),
      ),
      new Workload('ours', 'page', world.app({ brokers: [TUNNEL] }, { isBrowser: true })),
      new Workload('theirs', 'direct', world.app({ brokers: [theirTunnel] }, { side: 'theirs' })),
    ];
    // The first is busy enough to connect to the leaders.
    await Promise.all(workloads.map((one, at) => one.start(world, at === 0 ? 80 : 1000)));

    const unlisted = IDS.slice(1).map((id) => world.urlOf(id));
    const anywhere = () => ({ side: pick(random, SIDES), id: pick(random, IDS) });
    for (let step = 0; step < STEPS; step += 1) {
      const [own, other] = [pick(random, [...listed.keys()]), pick(random, unlisted)];
      await pick<() => unknown>(random, [
        () => world.point(other, anywhere()),
        () => world.point(other, anywhere()).then(() => world.cut(other)),
        () => world.drop(other),
        () => world.drop(own),
        () => world.drop(own),
        () => restore(own),
      ])();
      await world.pause(pick(random, [0, 100, 1000, 1000, 5000]));
    }
    for (const url of listed.keys()) await restore(url);
    await Promise.all(workloads.map((one) => one.stop()));
    await world.pause(40_000);

    expect(Math.min(world.strays.ours, world.strays.theirs)).toBeGreaterThan(0);
    for (const { side, app, acknowledged, consumed, worked, clusterIds } of workloads) {
      const other = side === 'ours' ? 'theirs' : 'ours';
      // Every request that does something names a topic or a group.
      expect(/orders|-(group|queue|scratch)/.exec(app.sent[other])?.[0]).toBeUndefined();
      expect([...clusterIds]).toEqual([
        (await world.clusters[side].broker(1).describeCluster()).clusterId,
      ]);
      const stored = new Set([`${side} first`, ...(await world.stored(side))]);
      expect(acknowledged.filter((value) => !stored.has(value))).toEqual([]);
      for (const seen of [consumed, worked]) expect([...seen].sort()).toEqual([...stored].sort());
    }
  }, seed),
);
