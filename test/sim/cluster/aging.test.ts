// Goal: a broker frees the state of producers, groups and replicas that are no longer in use, warns
// before it reaches a limit, and recovers from reaching it.
// Method: simulated brokers with the real meter. `npm run suite -- scale aging` measures the heap
// of a real broker.
import { describe, expect, test } from 'vitest';
import type { ProduceRequest } from '../../../src/api/broker-api.ts';
import { movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { MetricsText } from '../../../src/cli/doctor/metrics-text.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { GROUPS_TOPIC } from '../../../src/model/topic-partition.ts';
import { PrometheusMeter } from '../../../src/nodejs/prometheus-meter.ts';
import { commitOf, errorOf, joinAndSync, persistently } from '../../support/group-member.ts';
import { ProfiledClient } from '../../support/kafka-client-profiles.ts';
import { nameOf } from '../../support/kafka-gateway-world.ts';
import { producedBatch } from '../../support/producer-batches.ts';
import {
  batchOf,
  inWorld,
  leaderOf,
  pause,
  readAll,
  type World,
} from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const MINUTE_MS = 60_000;
const LONG_LIVED = 1_000_000;

interface Watched extends World {
  readonly wait: (ms: number) => Promise<void>;
  readonly metric: (broker: number, series: string) => Promise<number | undefined>;
  readonly warnings: (event: string, limit: string) => number;
}

function watched(
  brokers: number,
  settings: Readonly<Record<string, unknown>>,
  script: (world: Watched) => Promise<void>,
): Promise<void> {
  const meters = new Map<number, PrometheusMeter>();
  const lines: string[] = [];
  const meterOf = (id: number): PrometheusMeter =>
    meters.set(id, new PrometheusMeter({ processMetrics: false })).get(id)!;
  const onLogLine = (line: string): void => void lines.push(line);
  const options = { brokers, settings, meterOf, onLogLine, virtualMsMax: 20 * MINUTE_MS };
  return inWorld({ ...options, hasGateways: true }, async (world) => {
    const topic = { name: TOPIC, partitionCount: 2, replicationFactor: brokers };
    await world.cluster.broker(1).createTopic(topic);
    await script({
      ...world,
      wait: (ms) => pause(world.simulation, ms),
      metric: async (id, series) =>
        new MetricsText(await meters.get(id)!.metricsText()).value(series),
      warnings: (event, limit) =>
        lines.filter((line) => line.includes(event) && new RegExp(`limit\\W+${limit}`).test(line))
          .length,
    });
  });
}

function write(id: number, sequence: number, more: Partial<ProduceRequest> = {}): ProduceRequest {
  const records = producedBatch({ id, sequence });
  return { topic: TOPIC, partition: 0, acks: -1, records, timeoutMs: 5000, ...more };
}

function sendAsKafka({ cluster }: World, sequence: number, timeoutMs = 5000): Promise<string> {
  const request = write(LONG_LIVED, sequence, { resumesSequence: true, timeoutMs });
  return errorOf(cluster.broker(1).produce(request));
}

async function writeOnceEach({ cluster }: World, firstId: number, count: number, partition = 0) {
  const ids = Array.from({ length: count }, (_, at) => firstId + at);
  await Promise.all(ids.map((id) => cluster.broker(1).produce(write(id, 0, { partition }))));
}

function producersOf({ cluster }: World, broker: number): number[] {
  const replicas = cluster.replicas(broker).filter(({ options }) => options.name.startsWith(TOPIC));
  const sorted = replicas.toSorted((a, b) => a.options.id.partition - b.options.id.partition);
  return sorted.map(({ producers }) => producers!.known().length);
}

describe('idempotent producers', () => {
  test('count toward the limit of their partition only while they may still retry', () =>
    watched(1, {}, async (world) => {
      const usage = () =>
        world.metric(1, 'flotilla_limit_usage_ratio{limit="partition-producers"}');
      await writeOnceEach(world, 0, 1000);
      expect(await usage()).toBe(0.05);
      await world.wait(11 * MINUTE_MS);
      expect(await usage()).toBeLessThan(0.01);
    }));

  test('leave the memory of every replica when they expire, without further writes', () =>
    watched(3, { 'producer.id.expiration.ms': 30_000 }, async (world) => {
      await writeOnceEach(world, 0, 1200);
      await world.wait(20_000);
      expect(producersOf(world, 2)).toEqual([1200, 0]);
      await world.wait(25_000);
      for (const broker of [1, 2, 3]) expect(producersOf(world, broker)).toEqual([100, 0]);
    }));

  test('continue after their eviction if they are Kafka clients, through any broker', () =>
    watched(3, { 'producer.id.expiration.ms': 5000 }, async (world) => {
      const { cluster, wait } = world;
      await cluster.broker(1).produce(write(LONG_LIVED, 0));
      await wait(100);
      await writeOnceEach(world, 0, 200);
      await wait(20_000);
      const leader = await leaderOf(cluster.broker(1), TOPIC);
      const other = cluster.broker(cluster.ids.find((id) => id !== leader)!);
      const send = (sequence: number, resumesSequence: boolean) =>
        errorOf(other.produce(write(LONG_LIVED, sequence, { resumesSequence })));
      expect(await send(1, false)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
      // The second of two batches in flight arrives first, and must not overtake the first.
      expect(await send(2, true)).toBe('NOT_ENOUGH_REPLICAS');
      expect(await send(1, true)).toBe('NOT_ENOUGH_REPLICAS');
      for (const sequence of [1, 2, 2]) expect(await send(sequence, true)).toBe('no error');
      const own = (await readAll(other, TOPIC)).filter((value) =>
        value.startsWith(`${LONG_LIVED}/`),
      );
      expect(own).toEqual([0, 1, 2].map((sequence) => `${LONG_LIVED}/${sequence}`));
    }));

  test.each([
    ['kafkajs', 2, 1, 'ok'],
    ['kafkajs', 2, 5, 'ok'],
    ['kafkajs', 3, 1, 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
    ['librdkafka', 2, 1, 'OUT_OF_ORDER_SEQUENCE_NUMBER'],
  ] as const)('of %s that go from 2^31 - %i plus %i to 0 get %s', (name, below, count, outcome) =>
    watched(3, {}, async (world) => {
      const { cluster } = world;
      // A partition with this many producers lets a new one start at any sequence.
      await writeOnceEach(world, 0, 100);
      const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
      const { raw } = await ProfiledClient.connect(world, name, { broker: (leader % 3) + 1 });
      const send = async (sequence: number, count = 1): Promise<string> => {
        const records = producedBatch({ id: LONG_LIVED, sequence, count });
        const topicData = [{ name: TOPIC, partitionData: [{ index: 0, records }] }];
        const { responses } = await raw.ask('Produce', 7, { acks: -1, timeoutMs: 5000, topicData });
        return nameOf(responses[0]!.partitionResponses[0]!);
      };
      expect(await send(2 ** 31 - below, count)).toBe('ok');
      for (const sequence of [0, 0, 1]) expect(await send(sequence)).toBe(outcome);
      const stored = await readAll(cluster.broker(leader), TOPIC);
      expect(stored).toHaveLength(100 + count + (outcome === 'ok' ? 2 : 0));
    }),
  );

  test('continue after every further eviction', () =>
    watched(1, { 'producer.id.expiration.ms': 5000 }, async (world) => {
      expect(await sendAsKafka(world, 0)).toBe('no error');
      for (const sequence of [1, 2, 3]) {
        await world.wait(100);
        await writeOnceEach(world, 200 * sequence, 200);
        await world.wait(20_000);
        expect(await sendAsKafka(world, sequence)).toBe('NOT_ENOUGH_REPLICAS');
        expect(await sendAsKafka(world, sequence)).toBe('no error');
      }
    }));

  describe('that are new to a partition that may have evicted others', () => {
    test('can resend their first batches after a later one has arrived', () =>
      watched(1, {}, async (world) => {
        await writeOnceEach(world, 0, 100);
        expect(await sendAsKafka(world, 2)).toBe('NOT_ENOUGH_REPLICAS');
        for (const sequence of [0, 1, 2]) {
          expect(await sendAsKafka(world, sequence)).toBe('no error');
        }
      }));

    test('do not skip a first batch that has timed out unwritten', () =>
      inWorld({ brokers: 1, limits: { host: { uncommittedBytesMax: 10_000 } } }, async (world) => {
        const broker = world.cluster.broker(1);
        await broker.createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 1 });
        for (let id = 0; id < 100; id += 1) await broker.produce(write(id, 0));
        for (let attempt = 0; attempt < 2; attempt += 1) {
          const burst = broker.produce(write(0, 0, { records: batchOf('x'.repeat(9900)) }));
          expect(await sendAsKafka(world, 0, 0)).toBe('THROTTLING_QUOTA_EXCEEDED');
          await burst;
          expect(await sendAsKafka(world, 1)).toBe('NOT_ENOUGH_REPLICAS');
        }
        for (const sequence of [0, 1]) expect(await sendAsKafka(world, sequence)).toBe('no error');
      }));

    test('are not told that a late first batch is a duplicate', () =>
      watched(1, {}, async (world) => {
        await writeOnceEach(world, 0, 100);
        for (const sequence of [1, 1, 2, 3, 4, 5, 6]) await sendAsKafka(world, sequence);
        expect(await sendAsKafka(world, 0)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
      }));
  });

  test('must start at sequence 0 in a partition that has evicted nobody', () =>
    watched(1, {}, async ({ cluster }) => {
      const refused = cluster.broker(1).produce(write(7, 1, { resumesSequence: true }));
      expect(await errorOf(refused)).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    }));

  test('above broker.producers.max are evicted longest idle first, and a new leader still recognizes a retry of a live one', () =>
    watched(3, { 'broker.producers.max': 500 }, async (world) => {
      const { cluster, wait, metric, warnings } = world;
      await writeOnceEach(world, 0, 420, 1);
      await wait(15_000);
      expect(await metric(1, 'flotilla_limit_usage_ratio{limit="producers"}')).toBe(0.84);
      expect(warnings('limit-near', 'producers')).toBe(3);
      await wait(2 * MINUTE_MS);
      const receipt = await cluster.broker(1).produce(write(LONG_LIVED, 0));
      await writeOnceEach(world, 1000, 600);
      await wait(15_000);
      expect(await metric(1, 'flotilla_producers')).toBe(1021);
      await wait(8 * MINUTE_MS);
      for (const broker of [1, 2, 3]) expect(producersOf(world, broker)).toEqual([601, 100]);

      const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
      cluster.kill(leader);
      const other = cluster.broker(cluster.ids.find((id) => id !== leader)!);
      const retried = await persistently(() => other.produce(write(LONG_LIVED, 0)), wait);
      expect(retried.baseOffset).toBe(receipt.baseOffset);
    }));
});

test('a coordinator warns before coordinator.groups.max, and admits a waiting member once empty groups have expired', () => {
  const settings = {
    'coordinator.groups.max': 5,
    'offsets.topic.num.partitions': 1,
    'offsets.retention.minutes': 1,
    'offsets.retention.check.interval.ms': 1000,
  };
  return watched(1, settings, async ({ cluster, wait, metric, warnings }) => {
    const broker = cluster.broker(1);
    const usage = () => metric(1, 'flotilla_limit_usage_ratio{limit="groups"}');
    for (const id of 'abcd') await persistently(() => broker.group(commitOf(id, TOPIC, 0)), wait);
    await wait(15_000);
    expect([warnings('limit-near', 'groups'), warnings('limit-reached', 'groups')]).toEqual([1, 0]);
    await broker.group(commitOf('e', TOPIC, 0));
    await wait(15_000);
    expect([await usage(), warnings('limit-reached', 'groups')]).toEqual([1, 1]);
    expect(await errorOf(joinAndSync(broker, 'new'))).toBe('COORDINATOR_NOT_AVAILABLE');
    const member = await persistently(() => joinAndSync(broker, 'new'), wait);
    expect(member.generationId).toBe(1);
    expect(await usage()).toBeLessThan(1);
  });
});

test('a broker drops the groups of a coordinator replica that has moved away', () => {
  const settings = { 'offsets.topic.num.partitions': 1, 'offsets.topic.replication.factor': 1 };
  return watched(3, settings, async ({ cluster, wait, metric }) => {
    const broker = cluster.broker(1);
    await persistently(() => broker.group(commitOf('billing', TOPIC, 0)), wait);
    const from = (await leaderOf(broker, GROUPS_TOPIC))!;
    const to = nodeId(cluster.ids.find((id) => id !== from)!);
    const usage = (id: number) => metric(id, 'flotilla_limit_usage_ratio{limit="groups"}');
    expect(await usage(from)).toBeGreaterThan(0);
    const moves = [{ topic: GROUPS_TOPIC, partition: 0, replicas: [to] }];
    await broker.ask(movePartitions, { moves, reason: 'test' });
    await wait(25_000);
    expect(await usage(to)).toBeGreaterThan(0);
    expect(await usage(from)).toBe(0);
  });
});
