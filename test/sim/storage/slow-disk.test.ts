// Goal: a slow disk does not exhaust memory, and does not block clients for long while other
// brokers keep up.
// Method: simulated brokers with small limits. Every operation on the disk of one broker takes 100
// ms.
import { expect, test, vi } from 'vitest';
import { BrokerError } from '../../../src/model/errors.ts';
import type { Replica } from '../../../src/partition/replica.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { producedBatch } from '../../support/producer-batches.ts';
import { batchOf, inWorld, leaderOf, pause, type World } from '../../support/sim-broker.ts';

const LIMIT = 100_000;
const VALUE = 'v'.repeat(4000);

/**
 * Writes as fast as the broker accepts. Returns the peak number of bytes that broker 1 held only in
 * memory, across all partitions.
 */
async function writeOn(world: World, partitions: number, seconds: number): Promise<number> {
  const { cluster, simulation } = world;
  const unsynced = ({ log }: Replica): number => log.unsyncedBytes;
  const endMs = simulation.now + seconds * 1000;
  let most = 0;
  const write = async (partition: number): Promise<void> => {
    while (simulation.now < endMs) {
      const id = (await leaderOf(cluster.broker(2), 't', partition)) ?? 2;
      const request = { topic: 't', partition, acks: -1 as const, timeoutMs: 5000 };
      await cluster
        .broker(id)
        .produce({ ...request, records: batchOf(VALUE) })
        .catch((error: unknown) => {
          if (!(error instanceof BrokerError && error.retriable)) throw error;
        });
      await pause(simulation, 10);
      const each = Array.from(cluster.replicas(1), unsynced);
      most = Math.max(
        most,
        each.reduce((sum, bytes) => sum + bytes, 0),
      );
    }
  };
  const writers = Array.from({ length: partitions }, (_, n) => write(n));
  await Promise.all(writers);
  return most;
}

test('a leader with a slow disk buffers no more unwritten data than its limit, and another broker soon takes over', async () => {
  const limits = { host: { uncommittedBytesMax: LIMIT, inflightBytesMax: LIMIT / 4 } };
  await inWorld({ brokers: 3, limits }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.broker(1).createTopic({ name: 't', placed: [[1, 2, 3]] });
    await pause(simulation, 2000);
    expect(await leaderOf(cluster.broker(2), 't')).toBe(1);
    simulation.disk(hostOf(1)).slowDown([400, 500]);
    expect(await writeOn(world, 1, 4)).toBeLessThan(1.3 * LIMIT);
    expect(await leaderOf(cluster.broker(2), 't')).not.toBe(1);
  });
});

test('a broker with a slow disk buffers no more unwritten data than its limit across all its partitions', async () => {
  const limits = { host: { unsyncedBytesMax: LIMIT, appendBytesMax: LIMIT / 4 } };
  await inWorld({ brokers: 3, limits }, async (world) => {
    const { cluster, simulation } = world;
    const placed = Array.from({ length: 3 }, () => [2, 3, 1]);
    await cluster.broker(1).createTopic({ name: 't', placed });
    await pause(simulation, 2000);
    simulation.disk(hostOf(1)).slowDown([400, 500]);
    expect(await writeOn(world, 3, 1.5)).toBeLessThan(1.5 * LIMIT);
  });
});

test('writes that arrive between two ticks count toward the limit of a broker with a stalled disk', async () => {
  const limits = { host: { unsyncedBytesMax: LIMIT } };
  await inWorld({ brokers: 1, limits }, async ({ cluster, simulation }) => {
    await cluster.broker(1).createTopic({ name: 't', placed: [[1]] });
    await pause(simulation, 2000);
    simulation.disk(hostOf(1)).stall(1000);
    const request = { topic: 't', partition: 0, acks: -1 as const, timeoutMs: 30_000 };
    const writes = Array.from({ length: 100 }, (_, sequence) => {
      const records = producedBatch({ sequence, text: VALUE });
      return cluster.broker(1).produce({ ...request, records });
    });
    await pause(simulation, 500);
    const unsynced = Array.from(cluster.replicas(1), ({ log }) => log.unsyncedBytes);
    expect(Math.max(...unsynced)).toBeGreaterThan(VALUE.length);
    expect(Math.max(...unsynced)).toBeLessThan(LIMIT);
    await Promise.all(writes);
  });
});

test('a broker whose writes are blocked by a full disk still learns that a topic was deleted, and removes its files', async () => {
  const limits = { host: { unsyncedBytesMax: LIMIT } };
  const settings = { 'journal.bytes': 0, 'disk.reserve.bytes': 0 };
  await inWorld({ brokers: 3, limits, settings }, async ({ cluster, simulation }) => {
    await cluster.broker(2).createTopic({ name: 't', placed: [[2, 1, 3]] });
    const disk = simulation.disk(hostOf(3));
    await pause(simulation, 2000);
    disk.failAll('write', '/data/t-0', 'no-space');
    const records = batchOf('v'.repeat(0.6 * LIMIT));
    const request = { topic: 't', partition: 0, acks: -1 as const, timeoutMs: 5000 };
    await cluster.broker(2).produce({ ...request, records });
    await pause(simulation, 1000);
    await cluster.broker(2).deleteTopic('t');
    await pause(simulation, 5000);
    expect(await cluster.broker(3).describeTopics()).toEqual([]);
    expect(disk.describe().join()).not.toContain('/data/t-0');
  });
});

test('the balancer does not return a quiet partition to a slow disk', () =>
  inWorld({ brokers: 3 }, async ({ cluster, simulation }) => {
    const broker = cluster.broker(2);
    await cluster.broker(1).createTopic({ name: 't', placed: [[1, 2, 3]] });
    await pause(simulation, 2000);
    simulation.disk(hostOf(1)).slowDown([2000, 2000]);
    const transfers = [2, 3].flatMap((id) =>
      cluster.replicas(id).map((replica) => vi.spyOn(replica, 'transferLeadership')),
    );
    for (let count = 0; count < 12; count += 1) {
      const request = { topic: 't', partition: 0, acks: -1 as const, timeoutMs: 10_000 };
      await broker.produce({ ...request, records: batchOf('v') }).catch(() => undefined);
      await pause(simulation, 7000);
    }
    expect(await leaderOf(broker, 't')).not.toBe(1);
    expect(transfers.flatMap(({ mock }) => mock.calls)).toEqual([]);
  }));
