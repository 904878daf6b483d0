// Goal: a reader that wants only some keys costs nothing for the others, or while it is idle, and
// still learns promptly what concerns it. Method: simulated brokers, and counts of their work.
import { afterEach, describe, expect, it, vi } from 'vitest';
import { TURN_STEPS_MAX } from '../../../src/gateway/reading/start-pacer.ts';
import { SubscriptionReads } from '../../../src/gateway/reading/subscription-reads.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { FeedWorld, KINDS, TOPIC, type Feed } from '../../support/feed-world.ts';
import { keyedBatchOf, leaderOf } from '../../support/sim-broker.ts';

const ONE = { brokers: 1 };
const filter = { key: 'ann' };
const keysOf = ({ records }: Feed) => records.map(({ key }) => key);
const others = (count: number): string[] => Array.from({ length: count }, (_, n) => `ann${n}`);

async function write(world: FeedWorld, keys: readonly string[], partition = 0): Promise<void> {
  for (const key of keys) {
    const records = keyedBatchOf([key, 'value']);
    await world.cluster
      .broker(1)
      .produce({ topic: TOPIC, partition, acks: -1, timeoutMs: 5000, records });
  }
  await world.pause(100);
}

async function started(world: FeedWorld, options: Parameters<FeedWorld['follow']>[0]) {
  const feed = world.follow(options);
  await world.pause(1000);
  return feed;
}

async function trim(world: FeedWorld, offset: number): Promise<void> {
  const admin = world.kafka().admin();
  await admin.connect();
  await admin.deleteTopicRecords({
    topic: TOPIC,
    partitions: [{ partition: 0, offset: String(offset) }],
  });
  await world.pause(100);
}

afterEach(() => void vi.restoreAllMocks());

describe.each(KINDS)('a %s reader', (kind) => {
  it('is woken only by the records that match its key, its prefix or its token', () =>
    FeedWorld.run({}, async (world) => {
      const ways = [{ filter }, { filter: { keyPrefix: 'bob/' } }, { grants: [{ key: 'cy' }] }];
      const feeds = ways.map((way) => world.follow({ kind, ...way }));
      await world.pause(1000);
      const woken = vi.spyOn(SubscriptionReads.prototype, 'fetched');
      await write(world, [...others(20), 'ann', 'bob', 'bob/1', 'cy', 'cyril']);
      expect(feeds.map(keysOf)).toEqual([['ann'], ['bob/1'], ['cy']]);
      expect(woken).toHaveBeenCalledTimes(3);
    }));

  it('ends within 5 seconds of a revocation while it is idle', () =>
    FeedWorld.run(ONE, async (world) => {
      const feed = await started(world, { kind, filter });
      await world.pause(6000);
      world.refusal = 'TOPIC_AUTHORIZATION_FAILED';
      await world.pause(5000);
      expect(feed.error).toBe('TOPIC_AUTHORIZATION_FAILED');
    }));

  it('waits on its connection while the broker cannot check permissions', () =>
    FeedWorld.run(ONE, async (world) => {
      const feed = await started(world, { kind, filter, delayMs: 200 });
      await write(world, ['ann']);
      world.refusal = 'LEADER_NOT_AVAILABLE';
      await write(world, ['bob', 'ann']);
      await world.pause(kind === 'client' ? 1000 : 6000);
      expect(keysOf(feed)).toEqual(['ann']);
      world.refusal = undefined;
      await world.pause(2000);
      expect([keysOf(feed), feed.sockets.size]).toEqual([['ann', 'ann'], 1]);
    }));

  it('finds an added partition within 6 seconds', () =>
    FeedWorld.run(ONE, async (world) => {
      const feed = await started(world, { kind, filter });
      await world.pause(20_000);
      await world.cluster.broker(1).addPartitions(TOPIC, 3);
      await write(world, ['ann'], 2);
      await world.pause(6000);
      expect(keysOf(feed)).toEqual(['ann']);
    }));

  it('filters only its own batches if another reader has read the log before', () =>
    FeedWorld.run({ ...ONE, partitions: 1 }, async (world) => {
      await write(world, [...others(50), 'ann', ...others(50), 'ann', ...others(50)]);
      await started(world, { kind, filter: { key: 'bob' } });
      const fetched = vi.spyOn(SubscriptionReads.prototype, 'fetched');
      expect(keysOf(await started(world, { kind, filter }))).toEqual(['ann', 'ann']);
      expect(fetched.mock.calls.flatMap(([{ batches }]) => batches)).toHaveLength(3);
    }));

  it('passes each partition without its keys only once', () =>
    FeedWorld.run({ partitions: 12 }, async (world) => {
      for (let partition = 0; partition < 12; partition += 1)
        await write(world, ['bob'], partition);
      const fetched = vi.spyOn(SubscriptionReads.prototype, 'fetched');
      await started(world, { kind, filter });
      expect(fetched.mock.calls.flatMap(([{ batches }]) => batches)).toHaveLength(12);
    }));

  it('starts in steps beside others, without describing its topic for each partition', () =>
    FeedWorld.run({ ...ONE, partitions: 100 }, async (world) => {
      const broker = world.cluster.broker(1);
      const [list, times] = [broker.listOffsets.bind(broker), new Map<number, number>()];
      vi.spyOn(broker, 'listOffsets').mockImplementation((request) => {
        const { now } = world.simulation;
        if (request.at.kind === 'earliest') times.set(now, (times.get(now) ?? 0) + 1);
        return list(request);
      });
      const described = vi.spyOn(broker, 'describeTopics');
      const feeds = Array.from({ length: 5 }, () => world.follow({ kind, filter }));
      await world.pause(2000);
      await write(world, ['ann'], 99);
      expect(feeds.flatMap(keysOf)).toHaveLength(5);
      expect(Math.max(...times.values())).toBeLessThanOrEqual(TURN_STEPS_MAX);
      const topics = described.mock.settledResults.flatMap((one) =>
        one.type === 'fulfilled' ? one.value : [],
      );
      expect(topics.flatMap(({ partitions }) => partitions).length).toBeLessThanOrEqual(1000);
    }));
});

it.each(['json', 'sse'] as const)('an idle %s reader gets its position every 30 seconds', (kind) =>
  FeedWorld.run(ONE, async (world) => {
    const feed = await started(world, { kind, filter });
    await write(world, others(5));
    await write(world, others(3), 1);
    expect(feed.position).toBe('0:0,1:0');
    await world.pause(30_000);
    expect(feed.position).toBe('0:5,1:3');
  }),
);

it('a client that reconnects after a trim of other keys reports no gap', () =>
  FeedWorld.run({}, async (world) => {
    const feed = await started(world, { kind: 'client', filter });
    await write(world, others(5));
    await trim(world, 5);
    world.cut(feed);
    await world.pause(1000);
    await write(world, ['ann']);
    expect([keysOf(feed), feed.warnings]).toEqual([['ann'], []]);
  }));

it('`ready`, `until` and `sync()` wait for no timer', () =>
  FeedWorld.run({}, async (world) => {
    const startedMs = world.simulation.now;
    await write(world, ['bob/1', ...others(3)]);
    const kafka = world.kafka({ grants: [{ keyPrefix: 'bob/' }] });
    const table = kafka.table(TOPIC);
    await table.ready;
    await write(world, ['bob/2', ...others(3)]);
    await table.sync();
    const keys = [];
    for await (const { key } of kafka.read(TOPIC, { until: 'now' })) keys.push(String(key));
    expect(keys).toEqual([...table.keys()]);
    expect(keys).toHaveLength(2);
    expect(world.simulation.now - startedMs).toBeLessThan(1000);
  }));

it('`until` waits for no timer after sharing a read that began before the last write', () =>
  FeedWorld.run({ ...ONE, partitions: 1 }, async (world) => {
    await write(world, ['ann']);
    const broker = world.cluster.broker(1);
    const fetch = broker.fetch.bind(broker);
    vi.spyOn(broker, 'fetch').mockImplementationOnce(async (request) => {
      const result = await fetch(request);
      await world.pause(400);
      return result;
    });
    const bystander = world.follow({ kind: 'client', grants: [filter, { key: 'bob' }] });
    await world.pause(100);
    await write(world, ['bob']);
    const startedMs = world.simulation.now;
    const keys = [];
    for await (const { key } of world.kafka().read(TOPIC, { ...filter, until: 'now' })) {
      keys.push(String(key));
    }
    await world.pause(100);
    expect([keys, keysOf(bystander)]).toEqual([['ann'], ['ann', 'bob']]);
    expect(world.simulation.now - startedMs).toBeLessThan(1000);
  }));

it('a waiting client gets the keys of a new token, and no longer those of the old one', () =>
  FeedWorld.run(ONE, async (world) => {
    const feed = await started(world, { kind: 'client', grants: [filter], tokenMs: 4000 });
    feed.grants = [{ key: 'bob' }];
    await world.pause(2000);
    await write(world, ['bob', 'ann']);
    expect([keysOf(feed), feed.sockets.size]).toEqual([['bob'], 1]);
  }));

it('an idle client sends no requests', () =>
  FeedWorld.run(ONE, async (world) => {
    await started(world, { kind: 'client', filter });
    world.requests.length = 0;
    await world.pause(50_000);
    expect([world.requests, world.pushes]).toEqual([[], 0]);
  }));

it('an idle client leaves a frozen broker within 4 seconds', () =>
  FeedWorld.run({}, async (world) => {
    const feed = await started(world, { kind: 'client', filter });
    await world.pause(20_000);
    const [id] = [...world.gateways].find(([, { allowance }]) => allowance.taken > 0)!;
    world.simulation.suspendNode(hostOf(id));
    await world.pause(4000);
    expect(feed.warnings.join()).toContain('switching to another connection');
  }));

it('a client that has been idle stays with its broker through a leader change', () =>
  FeedWorld.run({}, async (world) => {
    const feed = await started(world, { kind: 'client', filter });
    await world.pause(20_000);
    const broker = world.cluster.broker(1);
    const next = nodeId(((await leaderOf(broker, TOPIC))! % 3) + 1);
    await broker.transferLeadership({ topic: TOPIC, partition: 0 }, next);
    await world.pause(1000);
    await write(world, ['ann']);
    expect([keysOf(feed), feed.warnings]).toEqual([['ann'], []]);
  }));

it('a group with a key-limited token commits past other keys within seconds', () =>
  FeedWorld.run(ONE, async (world) => {
    const consumer = world.kafka({ grants: [filter] }).consumer({ groupId: 'g' });
    const admin = world.kafka().admin();
    await Promise.all([consumer.connect(), admin.connect()]);
    await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
    await consumer.run({ eachMessage: async () => undefined });
    await world.pause(5000);
    const described = vi.spyOn(world.cluster.broker(1), 'describeTopics');
    await write(world, others(9));
    await world.pause(4000);
    // The member's polls ask only for the number of partitions.
    expect(new Set(described.mock.calls.map(([, options]) => options?.only?.length))).toEqual(
      new Set([0]),
    );
    const [topic] = await admin.fetchOffsets({ groupId: 'g', topics: [TOPIC] });
    expect(topic!.partitions.find(({ partition }) => partition === 0)!.offset).toBe('9');
  }));

it('a client warns once a minute at the limit on subscriptions, and reads when there is room', () =>
  FeedWorld.run({ ...ONE, subscriptionsMax: 2 }, async (world) => {
    const first = await started(world, { kind: 'sse', filter });
    const second = await started(world, { kind: 'client', filter });
    await write(world, ['ann']);
    await world.pause(90_000);
    expect(second.warnings).toEqual(Array(2).fill(expect.stringContaining('subscriptions.max')));
    first.isClosed = true;
    world.cut(first);
    await world.pause(5000);
    expect(keysOf(second)).toEqual(['ann']);
  }));

it('a broker keeps nothing for unfiltered readers, closed readers and deleted topics', () =>
  FeedWorld.run(ONE, async (world) => {
    const { cache, tails } = world.gateways.get(1)!.fanOut.filters;
    await started(world, { kind: 'client' });
    await write(world, others(3));
    expect([cache.bytes, tails.size]).toEqual([0, 0]);
    const feed = await started(world, { kind: 'json', filter });
    expect(tails.size).toBe(2);
    feed.isClosed = true;
    world.cut(feed);
    await world.pause(6000);
    expect([cache.bytes > 0, tails.size]).toEqual([true, 0]);
    await world.cluster.broker(1).deleteTopic(TOPIC);
    await world.pause(60_000);
    expect(cache.bytes).toBe(0);
  }));
