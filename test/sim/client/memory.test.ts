// Goal: a client's memory depends on what is open, not on its age. Method: a simulated broker. Each
// cycle refers to an object, and a weak reference shows whether the garbage collector could free it.
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, it, vi } from 'vitest';
import { Cluster } from '../../../src/client/cluster/cluster.ts';
import type { Kafka } from '../../../src/client/kafka.ts';
import { FeedWorld, TOPIC } from '../../support/feed-world.ts';

const CYCLES = 1000;
/** An object that is still open may refer to its last use. */
const KEPT_MAX = 2;

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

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

it(
  'a thousand of each open-and-close cycle leave nothing on a Kafka object',
  { timeout: 900_000 },
  async () => {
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
          for (let n = 0; n < CYCLES; n += 1) references[name].push(new WeakRef(await cycle()));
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
    expect(kept.filter(([, count]) => count > KEPT_MAX)).toEqual([]);
    // This use keeps the open clients reachable during the collection.
    expect([kafka, cycles]).toHaveLength(2);
  },
);

it('a renewal of the login adds no callback to its connection', () =>
  FeedWorld.run({ brokers: 1 }, async (world) => {
    using connect = vi.spyOn(Cluster.prototype, 'connect');
    await world.kafka({ tokenMs: 2000 }).admin().connect();
    const { closed } = (connect.mock.contexts[0] as Cluster).currentConnection()!;
    using then = vi.spyOn(closed, 'then');
    await world.pause(30_000);
    expect(world.requests.filter((kind) => kind === 'authenticate').length).toBeGreaterThan(20);
    expect(then).not.toHaveBeenCalled();
  }));

it('a stalled reader of changes holds each key once, and a busy key keeps its turn', () =>
  FeedWorld.run({ brokers: 1, partitions: 1 }, async (world) => {
    const topic = world.kafka().topic(TOPIC);
    const table = topic.table();
    const readers = Array.from({ length: 200 }, () => table.changes());
    const heapAfter = async (updates: number): Promise<number> => {
      await topic.send(
        Array.from({ length: updates }, (_, value) => ({ key: `${value % 100}`, value })),
      );
      await table.sync();
      collect();
      return getHeapStatistics().used_heap_size;
    };
    const before = await heapAfter(1000);
    expect(((await heapAfter(10_001)) - before) / 10_000 / readers.length).toBeLessThan(5);
    expect((await readers[0]!.next()).value).toEqual({ key: '0', value: 10_000 });
  }));
