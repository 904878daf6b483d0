/**
 * Opens and closes each kind of client on a simulated broker. Each cycle refers to an object, and a
 * weak reference shows whether the garbage collector could free it.
 */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect } from 'vitest';
import type { Kafka } from '../../../src/client/kafka.ts';
import { FeedWorld, TOPIC } from '../../support/feed-world.ts';

/** An object that is still open may refer to its last use. */
const KEPT_MAX = 2;

setFlagsFromString('--expose-gc');
export const collect = runInNewContext('gc') as () => void;

/** Opens and closes something, and returns an object that it has referred to. */
type Cycle = () => Promise<object>;

async function cyclesOf(kafka: Kafka): Promise<Record<string, Cycle>> {
  const topic = kafka.topic(TOPIC);
  await topic.send({ key: 'a', value: 1 });
  const [consumer, standalone] = [kafka.consumer({ groupId: 'runs' }), kafka.consumer()];
  for (const one of [consumer, standalone]) {
    await one.connect();
    await one.subscribe({ topics: [TOPIC], fromBeginning: true });
  }
  const producer = kafka.producer({ transactionalId: 'cycles' });
  await producer.connect();
  const [table, worker] = [topic.table(), topic.worker({ groupId: 'workers' })];
  const { signal } = new AbortController();
  const runAndStop = async (runner: {
    run(handler: () => void): Promise<unknown>;
    stop(): Promise<unknown>;
  }) => {
    const handler = Function.prototype.bind(undefined) as () => void;
    await runner.run(handler);
    await runner.stop();
    return handler;
  };
  const runOf = (one: typeof consumer) => () =>
    runAndStop({
      run: (handler) => one.run({ eachMessage: async () => handler() }),
      stop: () => one.stop(),
    });
  const connected = async (client: {
    connect(): Promise<void>;
    disconnect(): Promise<void>;
    logger(): object;
  }) => {
    await client.connect();
    await client.disconnect();
    return client.logger();
  };
  const left = async (loop: AsyncIterator<unknown>) => (await loop.return!(), loop);
  return {
    'run of a group member': runOf(consumer),
    'run without a group': runOf(standalone),
    'typed consumer': () => runAndStop(topic.consumer({ groupId: 'typed', signal })),
    'run of a worker': () => runAndStop(worker),
    worker: () => runAndStop(topic.worker({ groupId: 'workers', signal })),
    producer: () => connected(kafka.producer({ transactionalId: 'short' })),
    admin: () => connected(kafka.admin()),
    status: () => left(kafka.status()),
    changes: () => left(table.changes()),
    stream: async () => {
      await topic.send({ key: 'a', value: 1 });
      for await (const batch of standalone.stream()) return batch;
      throw new Error('The stream has ended.');
    },
    consume: async () => {
      await topic.send({ key: 'a', value: 1 });
      const loop = topic.consume({ groupId: 'loops', fromBeginning: true, signal });
      for await (const _ of loop) return loop;
      throw new Error('The loop has ended.');
    },
    read: async () => {
      const key = Buffer.from('a');
      await using loop = topic.read({ key, signal });
      await loop.next();
      return key;
    },
    table: async () => {
      await using own = topic.table({ signal });
      await own.sync();
      return own;
    },
    'topic object': async () => {
      await using own = kafka.topic(TOPIC);
      await own.send({ key: 'a', value: 1 }, { signal });
      return own;
    },
    transaction: () =>
      producer.transaction(async (transaction) => {
        await topic.send({ key: 'a', value: 1 }, { transaction });
        return transaction;
      }),
  };
}

export async function expectNothingKept(count: number): Promise<void> {
  // Clients cannot load modules in virtual time.
  await import('../../../src/client/share/index.ts');
  const references: Record<string, WeakRef<object>[]> = {};
  let kafka!: Kafka;
  let cycles!: Record<string, Cycle>;
  await FeedWorld.run(
    {
      brokers: 1,
      partitions: 1,
      settings: { 'group.initial.rebalance.delay.ms': 0, 'default.replication.factor': 1 },
    },
    async (world) => {
      kafka = world.kafka();
      cycles = await cyclesOf(kafka);
      for (const [name, cycle] of Object.entries(cycles)) {
        references[name] = [];
        for (let n = 0; n < count; n += 1) references[name].push(new WeakRef(await cycle()));
      }
      await world.pause(400_000);
    },
  );
  // A weak reference keeps its object until the event loop has turned.
  await new Promise(setImmediate);
  collect();
  const kept = Object.entries(references).map(
    ([name, all]) => [name, all.filter((one) => one.deref()).length] as const,
  );
  expect(kept.filter(([, left]) => left > KEPT_MAX)).toEqual([]);
  // This use keeps the open clients reachable during the collection.
  expect([kafka, cycles]).toHaveLength(2);
}
