// Goal: pages that search a backlog keep nobody else waiting. Method: a simulated broker without a
// key cache. A turn of its event loop takes 10 ms, as it does when it filters a full read.
import { afterEach, expect, it, vi } from 'vitest';
import { SubscriptionReads } from '../../../src/gateway/reading/subscription-reads.ts';
import { Subscriptions } from '../../../src/gateway/ws/subscriptions.ts';
import { FeedWorld, TOPIC } from '../../support/feed-world.ts';
import { keyedBatchOf } from '../../support/sim-broker.ts';

const TURN_MS = 10;
const PARTITIONS = 4;
const PAGES = 60;
const PROMPT_MS = 15 * TURN_MS;

function write(world: FeedWorld, topic: string, key: string, partition = 0, bytes = 1) {
  const records = keyedBatchOf([key, 'x'.repeat(bytes)]);
  return world.cluster.broker(1).produce({ topic, partition, acks: -1, timeoutMs: 5000, records });
}

function withBacklog(script: (world: FeedWorld) => Promise<void>): Promise<void> {
  return FeedWorld.run(
    { brokers: 1, partitions: PARTITIONS, keyCache: { bytesMax: 0 } },
    async (world) => {
      await world.cluster
        .broker(1)
        .createTopic({ name: 'other', partitionCount: 1, replicationFactor: 1 });
      await write(world, 'other', 'ann');
      for (let n = 0; n < 50 * PARTITIONS; n += 1)
        await write(world, TOPIC, 'bob', n % PARTITIONS, 50_000);
      await write(world, TOPIC, 'ann');
      world.gateways.get(1)!.clock.nextTurn = () => world.pause(TURN_MS);
      await script(world);
    },
  );
}

function search(world: FeedWorld, kind: 'client' | 'sse') {
  const feeds = Array.from({ length: PAGES }, () => world.follow({ kind, filter: { key: 'ann' } }));
  return () => feeds.filter(({ records }) => records.length === 1).length;
}

async function msOf({ simulation }: FeedWorld, work: Promise<unknown>): Promise<number> {
  const startMs = simulation.now;
  await work;
  return simulation.now - startMs;
}

afterEach(() => void vi.restoreAllMocks());

it.each(['client', 'sse'] as const)(
  'live pages and other topics do not wait for %s searches',
  (kind) =>
    withBacklog(async (world) => {
      const finished = search(world, kind);
      const kafka = world.kafka();
      void kafka.read(TOPIC, { key: 'ann' })[Symbol.asyncIterator]().next();
      await world.pause(600);
      const other = kafka.read('other')[Symbol.asyncIterator]();
      expect.soft(await msOf(world, other.next()), 'other topic').toBeLessThan(PROMPT_MS);
      const live = world.kafka().read(TOPIC, { key: 'cy', since: 'now' });
      const record = live[Symbol.asyncIterator]().next();
      expect.soft(await msOf(world, live.ready), 'start').toBeLessThan(PROMPT_MS);
      await write(world, TOPIC, 'cy');
      expect.soft(await msOf(world, record), 'delivery').toBeLessThan(2 * TURN_MS);
      expect(finished()).toBeLessThan(PAGES / 2);
      await world.pause(10_000);
      expect(finished()).toBe(PAGES);
    }),
);

it('a subscription starts promptly while other pages search, and its own page too', () =>
  withBacklog(async (world) => {
    const finished = search(world, 'client');
    await world.pause(600);
    const started = vi.spyOn(Subscriptions.prototype, 'run');
    world.follow({ kind: 'client', filter: { key: 'cy' } });
    await world.pause(PROMPT_MS);
    const page = started.mock.contexts.at(-1);
    expect(started.mock.contexts.map((one) => one === page)).toEqual(Array(PARTITIONS).fill(true));
    expect(finished()).toBe(0);
  }));

it('while connections arrive, searches use few turns, and live records do not wait', () =>
  withBacklog(async (world) => {
    // More pages than one slice serves.
    const records = Array.from({ length: 130 }, () =>
      world.kafka().read('other', { key: 'cy' })[Symbol.asyncIterator]().next(),
    );
    search(world, 'sse');
    await world.pause(1000);
    const { simulation } = world;
    world.gateways.get(1)!.clock.acceptedConnections = () => simulation.now;
    await world.pause(5 * TURN_MS);
    await write(world, 'other', 'cy');
    expect(await msOf(world, Promise.all(records))).toBeLessThan(3 * TURN_MS);
    const filtered = vi.spyOn(SubscriptionReads.prototype, 'fetched');
    let busyTurns = 0;
    for (let turn = 0; turn < 200; turn += 1) {
      await world.pause(TURN_MS);
      if (filtered.mock.calls.length > 0) busyTurns += 1;
      filtered.mockClear();
    }
    expect(busyTurns).toBeGreaterThan(0);
    expect(busyTurns).toBeLessThan(10);
  }));
