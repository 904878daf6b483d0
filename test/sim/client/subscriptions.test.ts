// Goal: push subscribers see the whole log once and in order, through any broker, while leaders
// crash, are cut off and return. They are notified of records that retention removed.
// Method: simulated brokers, with real sessions and clients over the network. Some seeds have a tiny
// memory for responses, so that records pass through the spill file.
import { describe, expect, test } from 'vitest';
import { BrokerClient } from '../../../src/client/connection/broker-client.ts';
import type { BrokerError } from '../../../src/model/errors.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { GATEWAY_PORT, ResumingReader } from '../../support/resuming-reader.ts';
import { openGatewayOf } from '../../support/sim-clients.ts';
import {
  batchOf,
  inWorld,
  leaderOf,
  pause,
  readAll,
  type World,
} from '../../support/sim-broker.ts';
import { TinyMemories } from '../../support/tiny-memory.ts';

const CLIENT = { clientName: 'client', requestTimeoutMs: 3000, silenceMsMax: 5000 };
const TOPIC = 'orders';
const TP = { topic: TOPIC, partition: 0 };

/** The reader connects to broker `first`, and later rotates through the others. */
function readerOf({ simulation, cluster }: World, first: number): ResumingReader {
  const name = `reader-${first}`;
  return new ResumingReader({
    network: simulation.network.node(name),
    clock: simulation.clock(name),
    random: simulation.random(name),
    tp: TP,
    addressOf: (attempt) => ({
      host: hostOf(((first - 1 + attempt) % cluster.ids.length) + 1),
      port: GATEWAY_PORT,
    }),
  });
}

async function writeAnywhere({ cluster }: World, value: string): Promise<void> {
  const [id] = cluster.ids.filter((one) => cluster.isRunning(one));
  const request = { ...TP, acks: -1 as const, records: batchOf(value), timeoutMs: 2000 };
  // The outcome of the write does not matter. The test checks against the final log.
  await cluster
    .broker(id!)
    .produce(request)
    .catch(() => undefined);
}

function openWith(world: World, id: number, memories?: TinyMemories): Promise<void> {
  const memory = memories?.open(world.simulation, hostOf(id)).responses;
  return openGatewayOf(world, id, world.cluster.broker(id), memory);
}

async function prepare(
  world: World,
  configs: Record<string, string> = {},
  memories?: TinyMemories,
): Promise<void> {
  await world.cluster
    .broker(1)
    .createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3, configs });
  await pause(world.simulation, 1000);
  for (const id of world.cluster.ids) await openWith(world, id, memories);
}

function valuesOf(batch: Uint8Array): string[] {
  return [...iterateRecords(batch)].map(({ value }) =>
    new TextDecoder().decode(value ?? undefined),
  );
}

async function whenAllRead(world: World, readers: readonly ResumingReader[]): Promise<string[]> {
  const { simulation, cluster } = world;
  await pause(simulation, 3000);
  const values = await readAll(cluster.broker(1), TOPIC);
  for (let waited = 0; waited < 20_000; waited += 100) {
    if (readers.every((reader) => reader.next >= values.length)) break;
    await pause(simulation, 100);
  }
  for (const reader of readers) reader.stop();
  return values;
}

describe('subscriptions on real brokers', () => {
  for (const seed of [1, 2, 3, 4, 5]) {
    const isDiskFailing = seed === 5;
    const memories = seed > 3 ? new TinyMemories({ isDiskFailing }) : undefined;
    const valueOf = (round: number, i: number): string =>
      `${round}-${i}`.padEnd(memories && i % 4 === 0 ? 40_000 : 0, `${i}.`);
    test(`readers see every record once, in order, while leaders are killed (seed ${seed})`, async () => {
      await inWorld({ brokers: 3, seed, virtualMsMax: 200_000 }, async (world) => {
        const { simulation, cluster } = world;
        await prepare(world, {}, memories);
        const readers = cluster.ids.map((id) => readerOf(world, id));
        for (const reader of readers) void reader.run();
        for (let round = 0; round < 6; round += 1) {
          for (let i = 0; i < 20; i += 1) await writeAnywhere(world, valueOf(round, i));
          const leader = await leaderOf(cluster.broker(1), TOPIC);
          if (leader === undefined) continue;
          if (round % 2 === 0) {
            cluster.kill(leader, 'power');
            for (let i = 0; i < 20; i += 1) await writeAnywhere(world, `${round}-without-${i}`);
            await cluster.startBroker(leader);
            await openWith(world, leader, memories);
          } else {
            const others = cluster.ids.filter((id) => id !== leader);
            for (const id of others) simulation.network.partition(hostOf(leader), hostOf(id));
            await pause(simulation, 3000);
            for (let i = 0; i < 5; i += 1) await writeAnywhere(world, `${round}-apart-${i}`);
            simulation.network.heal();
          }
          await pause(simulation, 1000);
        }
        const values = await whenAllRead(world, readers);
        expect(values.length).toBeGreaterThan(100);
        for (const reader of readers) {
          expect(reader.violations).toEqual([]);
          expect(reader.gaps).toEqual([]);
          expect(reader.values).toEqual(values);
        }
        if (memories === undefined) return;
        expect([memories.wrongSlices, memories.diskFaults > 0]).toEqual([0, isDiskFailing]);
        expect(memories.comparedBytes).toBeGreaterThan(100_000);
      });
    });
  }

  test('a reader is notified of the offset gap if retention deleted unread records while the reader was disconnected', async () => {
    const settings = { 'log.retention.check.interval.ms': 500 };
    await inWorld({ brokers: 3, settings }, async (world) => {
      const { simulation, cluster } = world;
      await prepare(world, { 'segment.bytes': '1024', 'retention.bytes': '2048' });
      const reader = readerOf(world, 2);
      const running = reader.run();
      await writeAnywhere(world, 'first');
      await pause(simulation, 500);
      expect(reader.values).toEqual(['first']);
      for (const id of cluster.ids) simulation.network.partition('reader-2', hostOf(id));
      for (let i = 0; i < 60; i += 1) await writeAnywhere(world, 'x'.repeat(200));
      await pause(simulation, 2000);
      simulation.network.heal();
      await pause(simulation, 30_000);
      reader.stop();
      await running;
      expect(reader.violations).toEqual([]);
      // The gap starts after the last record that the reader received. That offset is not fixed,
      // because records that were in flight when the network partition began are still delivered.
      const skipped = reader.gaps.map((gap) => gap.kind === 'gap' && gap.to - gap.from);
      expect(skipped).toEqual([61 - reader.values.length]);
      expect(reader.next).toBe(61);
    });
  });

  test("a reader is notified when its topic is recreated, even if the new log grows past the reader's offset", async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      await prepare(world);
      const reader = readerOf(world, 1);
      const running = reader.run();
      for (let i = 0; i < 5; i += 1) await writeAnywhere(world, `old-${i}`);
      await pause(simulation, 500);
      await cluster.broker(1).deleteTopic(TOPIC);
      await pause(simulation, 100);
      await cluster.broker(1).createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3 });
      await pause(simulation, 1000);
      for (let i = 0; i < 9; i += 1) await writeAnywhere(world, `new-${i}`);
      await pause(simulation, 3000);
      reader.stop();
      await running;
      expect(reader.violations).toEqual([]);
      expect(reader.gaps).toEqual([{ kind: 'truncated', from: 0 }]);
      expect(reader.values.slice(0, 5)).toEqual(['old-0', 'old-1', 'old-2', 'old-3', 'old-4']);
      expect(reader.values.slice(5)).toEqual(Array.from({ length: 9 }, (_, i) => `new-${i}`));
    });
  });

  test('if a topic is recreated while a subscription to it is paused, the subscription fails when it resumes', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      await prepare(world);
      for (let i = 0; i < 10; i += 1) await writeAnywhere(world, `old-${i}`);
      const network = simulation.network.node('client');
      const socket = await network.connect({ host: hostOf(1), port: GATEWAY_PORT });
      const client = new BrokerClient(socket, simulation.clock('client'), CLIENT);
      await client.sendHello('0');
      const read: string[] = [];
      let end: BrokerError | undefined;
      const subscription = client.subscribe({
        ...TP,
        start: 'earliest',
        creditBytes: 1_000_000,
        creditRecords: 10,
        onRecords: (batches) => read.push(...batches.flatMap(valuesOf)),
        onEnded: (error) => (end = error),
      });
      await subscription.started;
      await pause(simulation, 100);
      await cluster.broker(1).deleteTopic(TOPIC);
      await pause(simulation, 100);
      await cluster.broker(1).createTopic({ name: TOPIC, partitionCount: 1, replicationFactor: 3 });
      await pause(simulation, 1000);
      for (let i = 0; i < 20; i += 1) await writeAnywhere(world, `new-${i}`);
      expect(end).toBeUndefined();
      subscription.addCredit(1_000_000, 10);
      await pause(simulation, 3000);
      await client.close();
      expect(read).toEqual(Array.from({ length: 10 }, (_, i) => `old-${i}`));
      expect(end).toMatchObject({ errorName: 'UNKNOWN_TOPIC_OR_PARTITION' });
    });
  });

  test("a reader keeps receiving records over the same connection when the leader's disk hangs", async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { simulation, cluster } = world;
      await prepare(world);
      for (let i = 0; i < 100; i += 1) await writeAnywhere(world, 'x'.repeat(20_000));
      // The reader must read from disk, but brokers serve recent records from memory. So the test
      // writes 2 MB of records and then restarts the brokers.
      for (const id of cluster.ids) cluster.kill(id, 'power');
      await Promise.all(cluster.ids.map((id) => cluster.startBroker(id)));
      await pause(simulation, 3000);
      const leader = (await leaderOf(cluster.broker(1), TOPIC))!;
      await openGatewayOf(world, leader);
      const reader = readerOf(world, leader);
      const running = reader.run();
      while (reader.next < 10) await pause(simulation, 10);
      simulation.disk(hostOf(leader)).stall(100_000);
      void writeAnywhere(world, 'last');
      await pause(simulation, 30_000);
      reader.stop();
      await running;
      expect(reader.connects).toBe(1);
      expect(reader.next).toBe(101);
    });
  });
});
