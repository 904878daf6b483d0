// Goal: what one thread does by itself still holds when a request crosses to another: every partition gets its turn, a
// replica says why it has failed, and a small batch keeps little memory. Method: one whole broker in virtual time.
import { expect, test } from 'vitest';
import { bytesOf } from '../../src/broker/replicas/several-reads.ts';
import { offset } from '../../src/model/ids.ts';
import { batchOf, inWorld, pause, type World } from '../support/sim-broker.ts';

const TOPIC = 'orders';
const THREADS = [1, 2, 3];
const { signal } = new AbortController();

function withTopic(
  threads: number,
  partitionCount: number,
  script: (world: World) => Promise<void>,
): Promise<void> {
  return inWorld({ brokers: 1, settings: { threads } }, async (world) => {
    const topic = { name: TOPIC, partitionCount, replicationFactor: 1, configs: {} };
    await world.cluster.broker(1).createTopic(topic);
    await script(world);
  });
}

function write({ cluster }: World, partition: number, value: string) {
  const request = { topic: TOPIC, partition, records: batchOf(value), timeoutMs: 3000 };
  return cluster.broker(1).own.produce({ ...request, acks: -1 });
}

test.each(THREADS)('with %i threads and room for one batch, no partition starves', (threads) =>
  withTopic(threads, 2 * threads, async (world) => {
    const partitions = Array.from({ length: 2 * threads }, (_, partition) => partition);
    for (const partition of partitions) await write(world, partition, 'x'.repeat(1000));
    const reader = world.cluster.broker(1).own.openReader();
    for (const partition of partitions) {
      reader.follow({ topic: TOPIC, partition, offset: 0, bytesMax: 1 << 20 });
    }
    // The reader stays where it is, so each partition always has more.
    const served = new Set<number>();
    for (let turn = 0; turn < 4 * partitions.length; turn += 1) {
      const found = await reader.read({ bytesMin: 1, bytesMax: 1500, waitMsMax: 0, signal });
      for (const { read, outcome } of found) if (bytesOf(outcome) > 0) served.add(read.partition);
    }
    expect([...served].toSorted((a, b) => a - b)).toEqual(partitions);
  }),
);

test.each(THREADS)('with %i threads, a replica that cannot be opened says why', (threads) =>
  withTopic(threads, 1, async (world) => {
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
  }),
);

test.each(THREADS)('with %i threads, a small batch keeps no large ones in memory', (threads) =>
  withTopic(threads, 6, async (world) => {
    const large = [1, 2, 3, 4, 5].map((partition) => write(world, partition, 'x'.repeat(40_000)));
    await Promise.all([...large, write(world, 0, 'small')]);
    const { log, highWatermark } = world.cluster
      .replicas(1)
      .find(({ options }) => options.name === `${TOPIC}/0`)!;
    const [batch] = await log.readBatches(offset(0), highWatermark, 1000);
    expect(batch!.buffer.byteLength).toBeLessThan(10_000);
  }),
);
