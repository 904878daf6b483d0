// Goal: a client's memory follows the topics that exist, not those that it has ever used.
// Method: simulated brokers. Topics are created, written, read through a pattern and deleted. The
// test counts the entries of all maps, sets and arrays that the clients' classes can reach.
import { expect, it } from 'vitest';
import { createConsumerContext } from '../../../src/client/consumer/consumer-context.ts';
import { FlotillaConsumer } from '../../../src/client/consumer/consumer.ts';
import { ManualAssignment } from '../../../src/client/consumer/manual-assignment.ts';
import { groupOwnership } from '../../../src/client/consumer/select-group-protocol.ts';
import { type ClientContext, createParts } from '../../../src/client/client-context.ts';
import { producerSettings } from '../../../src/client/producer/producer-settings.ts';
import { RecordSender } from '../../../src/client/producer/record-sender.ts';
import type { ConsumerConfig } from '../../../src/client/types.ts';
import { ClientWorld } from '../../support/client-world.ts';
import { readAll } from '../../support/sim-broker.ts';

const TOPICS_PER_ROUND = 8;
const SEND = { acks: -1, timeoutMs: 30_000, compression: 0, isIdempotent: true } as const;
/** These fields lead into the simulator. */
const SKIPPED = new Set(['platform', 'clock', 'random', 'connection', 'timer', 'expiry']);

function entriesOf(value: unknown, seen = new Set<unknown>()): number {
  if (typeof value !== 'object' || value === null || seen.has(value)) return 0;
  if (ArrayBuffer.isView(value)) return 0;
  seen.add(value);
  const isCollection = value instanceof Map || value instanceof Set || Array.isArray(value);
  const children: unknown[] = isCollection
    ? [...value.values()]
    : Object.entries(value).flatMap(([key, child]) => (SKIPPED.has(key) ? [] : [child]));
  const own = isCollection ? children.length : 0;
  return children.reduce<number>((sum, child) => sum + entriesOf(child, seen), own);
}

function contextIn(world: ClientWorld): ClientContext {
  return (world.kafka() as unknown as { context: ClientContext }).context;
}

async function senderIn(world: ClientWorld): Promise<RecordSender> {
  const { cluster } = createParts(contextIn(world), { namespace: 'producer', config: {} });
  await cluster.connect();
  return new RecordSender(cluster, producerSettings({}, {}), () => 0);
}

async function create(world: ClientWorld, name: string): Promise<void> {
  await world.cluster.broker(1).createTopic({ name, partitionCount: 1, replicationFactor: 1 });
}

it('with ten times the deleted topics, a producer and pattern consumers hold at most a fifth more', () =>
  ClientWorld.run({}, async (world) => {
    const sender = await senderIn(world);
    const configs: ConsumerConfig[] = [
      { groupId: 'classic' },
      { groupId: 'consumer', groupProtocol: 'consumer' },
      {},
    ];
    let received = 0;
    const consumers = await Promise.all(
      configs.map(async (own) => {
        const config = { ...own, metadataMaxAge: 1000, heartbeatInterval: 500 };
        const context = createConsumerContext(contextIn(world), config);
        const consumer = new FlotillaConsumer(context, config, (options) =>
          own.groupId ? groupOwnership(options) : new ManualAssignment(options),
        );
        await consumer.connect();
        await consumer.subscribe({ topics: [/^temp-/], fromBeginning: true });
        await consumer.run({ eachMessage: async () => void (received += 1) });
        return consumer;
      }),
    );
    let topics = 0;
    /** Returns the highest count of each client, because the producer prunes in steps. */
    const churn = async (untilTopics: number): Promise<number[]> => {
      const clients = [sender, ...consumers];
      let peaks = clients.map(() => 0);
      while (topics < untilTopics) {
        const names = Array.from({ length: TOPICS_PER_ROUND }, (_, at) => `temp-${topics + at}`);
        topics += names.length;
        for (const name of names) {
          await create(world, name);
          await sender.send(name, [{ value: 'x' }], SEND);
        }
        await world.until(() => received >= topics * consumers.length);
        await world.pause(1500);
        peaks = peaks.map((peak, at) => Math.max(peak, entriesOf(clients[at])));
        for (const name of names) await world.cluster.broker(1).deleteTopic(name);
      }
      return peaks;
    };
    const young = await churn(32);
    const old = await churn(320);
    for (const [at, entries] of old.entries())
      expect(entries).toBeLessThanOrEqual(1.2 * young[at]!);
    expect(received).toBe(topics * consumers.length);
  }));

it('a producer writes to a recreated topic after it has dropped the queue of the old one', () =>
  ClientWorld.run({}, async (world) => {
    const sender = await senderIn(world);
    for (let at = 0; at < 40; at += 1) {
      await create(world, `temp-${at}`);
      await sender.send(`temp-${at}`, [{ value: 'old' }], SEND);
      if (at > 0) await world.cluster.broker(1).deleteTopic(`temp-${at}`);
    }
    await create(world, 'temp-1');
    for (const name of ['temp-0', 'temp-1']) await sender.send(name, [{ value: 'new' }], SEND);
    expect(await readAll(world.cluster.broker(1), 'temp-0')).toEqual(['old', 'new']);
    expect(await readAll(world.cluster.broker(1), 'temp-1')).toEqual(['new']);
  }));
