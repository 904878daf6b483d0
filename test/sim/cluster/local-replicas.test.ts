// Goal: a fetch from several partitions starves none of them, stays within its byte limit, and
// checks permissions. A write to a failed replica returns an error that explains the failure.
// Method: one broker in virtual time.
import { describe, expect, test } from 'vitest';
import type { PartitionRead, ReadOutcome } from '../../../src/cluster/local-broker.ts';
import { isResult } from '../../../src/cluster/replicas/multi-partition-reads.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';

const TOPIC = 'orders';
const { signal } = new AbortController();

function withTopic(partitionCount: number, script: (world: World) => Promise<void>): Promise<void> {
  return inWorld({ brokers: 1 }, async (world) => {
    const topic = { name: TOPIC, partitionCount, replicationFactor: 1, configs: {} };
    await world.cluster.broker(1).createTopic(topic);
    await script(world);
  });
}

const hasRecords = (outcome: ReadOutcome) => isResult(outcome) && outcome.batches.length > 0;

function write({ cluster }: World, partition: number, value: string) {
  const request = { topic: TOPIC, partition, records: batchOf(value), timeoutMs: 3000 };
  return cluster.broker(1).own.produce({ ...request, acks: -1 });
}

test('no partition is starved when a fetch response has space for only one batch', () =>
  withTopic(6, async (world) => {
    const partitions = Array.from({ length: 6 }, (_, partition) => partition);
    for (const partition of partitions) await write(world, partition, 'x'.repeat(1000));
    const reader = world.cluster.broker(1).own.openReader();
    for (const partition of partitions) {
      reader.follow({ topic: TOPIC, partition, offset: 0, bytesMax: 1 << 20 });
    }
    // The reader does not advance, so each partition always has more records.
    const served = new Set<number>();
    for (let turn = 0; turn < 4 * partitions.length; turn += 1) {
      const found = await reader.read({ bytesMin: 1, bytesMax: 1500, waitMsMax: 0, signal });
      for (const { read, outcome } of found) if (hasRecords(outcome)) served.add(read.partition);
    }
    expect([...served].toSorted((a, b) => a - b)).toEqual(partitions);
  }));

test('a write to a replica whose log cannot be opened fails with KAFKA_STORAGE_ERROR, and succeeds once the disk fault is cleared', () =>
  withTopic(1, async (world) => {
    const { cluster, simulation } = world;
    const disk = () => simulation.disk('broker-1');
    cluster.kill(1);
    disk().failAll('open', `${TOPIC}-0`, 'not-permitted');
    await cluster.startBroker(1);
    await pause(simulation, 3000);
    await expect(write(world, 0, 'refused')).rejects.toMatchObject({
      errorName: 'KAFKA_STORAGE_ERROR',
      message: expect.stringContaining('has failed'),
    });
    disk().clearFaults();
    await pause(simulation, 10_000);
    await write(world, 0, 'taken');
  }));

describe('a read over several partitions', () => {
  const PARTITIONS = [0, 1, 2, 3, 4, 5];
  const LIMITS = { bytesMin: 1, bytesMax: 1 << 20, waitMsMax: 5000, signal };
  const READS = PARTITIONS.map((partition): PartitionRead => {
    return { topic: TOPIC, partition, offset: 0, bytesMax: 1 << 20 };
  });
  const read = ({ cluster }: World, limits = {}, partitions = READS) =>
    cluster.broker(1).own.read({ ...LIMITS, first: 0, partitions, ...limits });
  const counts = (outcomes: readonly ReadOutcome[]) =>
    outcomes.map((one) => (isResult(one) ? one.batches.length : (one as BrokerError).errorName));

  test('returns as soon as any partition has a record, or when it times out', () =>
    withTopic(PARTITIONS.length, async (world) => {
      const startedMs = world.simulation.now;
      expect(counts(await read(world))).toEqual([0, 0, 0, 0, 0, 0]);
      expect(world.simulation.now - startedMs).toBeGreaterThanOrEqual(5000);
      for (const partition of PARTITIONS) {
        const reads = READS.map((one) => ({ ...one, offset: Number(one.partition < partition) }));
        const waiting = read(world, { waitMsMax: 200_000 }, reads);
        await pause(world.simulation, 100);
        await write(world, partition, 'news');
        expect(counts(await waiting)).toEqual(PARTITIONS.map((at) => Number(at === partition)));
      }
    }));

  test('waits until all partitions together have enough bytes', () =>
    withTopic(PARTITIONS.length, async (world) => {
      const waiting = read(world, { bytesMin: 5500, waitMsMax: 200_000 });
      for (const partition of PARTITIONS) {
        await pause(world.simulation, 300);
        await write(world, partition, 'x'.repeat(1000));
      }
      expect(counts(await waiting)).toEqual([1, 1, 1, 1, 1, 1]);
    }));

  test('stays within its byte limit, and serves each partition in turn', () =>
    withTopic(PARTITIONS.length, async (world) => {
      for (const partition of PARTITIONS) await write(world, partition, 'x'.repeat(1000));
      const reader = world.cluster.broker(1).own.openReader();
      for (const one of READS) reader.follow(one);
      const served: number[] = [];
      for (const _ of PARTITIONS) {
        const found = await reader.read({ ...LIMITS, bytesMax: 10 });
        const withRecords = found.filter(({ outcome }) => hasRecords(outcome));
        served.push(...withRecords.map((one) => one.read.partition));
      }
      expect(served).toHaveLength(PARTITIONS.length);
      expect(served.toSorted((a, b) => a - b)).toEqual(PARTITIONS);
    }));

  test('returns an error for a partition that is unknown, or that the client loses permission to read while waiting', () =>
    withTopic(PARTITIONS.length, async (world) => {
      const unknown = [...READS, { ...READS[0]!, partition: 6 }];
      expect(counts(await read(world, {}, unknown)).at(-1)).toBe('UNKNOWN_TOPIC_OR_PARTITION');
      let mayRead = true;
      const check = (): void => {
        if (!mayRead) throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
      };
      const rights = { version: 1, check, allows: () => mayRead };
      const reader = world.cluster.broker(1).own.openReader(rights);
      reader.follow(READS[0]!);
      const waiting = reader.read(LIMITS);
      await pause(world.simulation, 100);
      mayRead = false;
      await write(world, 0, 'secret');
      const outcomes = (await waiting).map(({ outcome }) => outcome);
      expect(counts(outcomes)).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
    }));
});
