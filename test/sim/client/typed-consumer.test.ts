// Goal: the handler form of a typed topic commits a record only after it was handled or became a
// dead letter, and no form of consuming skips records or falls silent. Method: real clients against
// simulated brokers.
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { z } from 'zod';
import { explanationOf } from '../../../src/broker/diagnostics/groups/collect-diagnosis-input.ts';
import { viewGroup } from '../../../src/broker/diagnostics/groups/group-view.ts';
import { checkRetry } from '../../../src/cli/dead-letters/change.ts';
import { MessageCursor } from '../../../src/client/consumer/message-cursor.ts';
import { putBack } from '../../../src/client/dead-letters/actions.ts';
import { listDeadLetters } from '../../../src/client/dead-letters/list-dead-letters.ts';
import type { Topic, TopicConsumerOptions, TopicRecord } from '../../../src/client/index.ts';
import type { ConsumedRecord } from '../../../src/client/topic/types.ts';
import { ClientWorld, TOPIC } from '../../support/client-world.ts';

const Order = z.object({ id: z.number() });
type Order = z.infer<typeof Order>;
type Options = Partial<TopicConsumerOptions>;

const GROUP = { groupId: 'g', fromBeginning: true };
const range = (end: number, start = 0): number[] =>
  Array.from({ length: end - start }, (_, at) => start + at);

function ordersOn(world: ClientWorld, logs: string[] = []): Topic<Order> {
  const logCreator = () => (entry: { log: object }) => void logs.push(JSON.stringify(entry.log));
  return world.kafka({ config: { logLevel: 2, logCreator } }).topic(TOPIC, { schema: Order });
}

/** A string makes an invalid record. */
async function fill(world: ClientWorld, ids: (number | string)[], partition = 0): Promise<void> {
  await using raw = world.kafka().topic(TOPIC);
  await raw.send(ids.map((id) => ({ key: `k${Number(id) % 5}`, value: { id }, partition })));
}

async function withAdmin<T>(
  world: ClientWorld,
  call: (admin: ReturnType<ReturnType<ClientWorld['kafka']>['admin']>) => Promise<T>,
): Promise<T> {
  await using admin = world.kafka({ host: 'admin' }).admin();
  await admin.connect();
  return await call(admin);
}

async function committed(world: ClientWorld): Promise<number> {
  const [topic] = await withAdmin(world, (admin) =>
    admin.fetchOffsets({ groupId: 'g', topics: [TOPIC] }),
  );
  return Number(topic!.partitions.find(({ partition }) => partition === 0)!.offset);
}

async function deadLetters(world: ClientWorld): Promise<unknown[]> {
  const ids = [];
  for await (const { value } of world.kafka().read('g.parked', { until: 'now' })) {
    ids.push((JSON.parse(String(value)) as { id: unknown }).id);
  }
  return ids;
}

/** Each form passes its records to `handle` one after the other, and returns when it has ended. */
const FORMS = {
  async run(orders: Topic<Order>, options: Options, handle: (one: TopicRecord<Order>) => unknown) {
    const consumer = orders.consumer({ groupId: 'g', ...options });
    await consumer.run(handle);
    await consumer.closed;
  },
  async runBatch(
    orders: Topic<Order>,
    options: Options,
    handle: (one: TopicRecord<Order>) => unknown,
  ) {
    const consumer = orders.consumer({ groupId: 'g', ...options });
    const handleAll = async (records: TopicRecord<Order>[]): Promise<void> => {
      for (const record of records) await handle(record);
    };
    await consumer.runBatch(handleAll, { maxRecords: 4 });
    await consumer.closed;
  },
  async consume(
    orders: Topic<Order>,
    options: Options,
    handle: (one: TopicRecord<Order>) => unknown,
  ) {
    for await (const record of orders.consume({ groupId: 'g', ...options })) await handle(record);
  },
};

describe.each(Object.entries(FORMS))('%s', (_form, consume) => {
  it.each([0, 1])('continues after a trim of its committed offset %i, and reports it', (from) =>
    ClientWorld.run({}, async (world) => {
      await fill(world, range(1001));
      await withAdmin(world, async (admin) => {
        const at = (offset: string) => ({ topic: TOPIC, partitions: [{ partition: 0, offset }] });
        await admin.setOffsets({ groupId: 'g', ...at(String(from)) });
        await admin.deleteTopicRecords(at('2'));
      });
      const [seen, logs]: [number[], string[]] = [[], []];
      void consume(ordersOn(world, logs), {}, ({ value }) => seen.push(value.id));
      await world.pause(10_000);
      expect(seen).toEqual(range(1001, 2));
      expect(logs).toEqual([expect.stringMatching(`deleted.*"from":${from},"to":2`)]);
    }),
  );

  it('serves a partition within a moment, although another has a backlog', () =>
    ClientWorld.run({ partitions: 2 }, async (world) => {
      await fill(world, range(10_000));
      const seen: number[] = [];
      void consume(ordersOn(world), GROUP, ({ value }) => (seen.push(value.id), world.pause(50)));
      await world.until(() => seen.length > 0);
      await fill(world, [-1], 1);
      expect(await world.time(world.until(() => seen.includes(-1)))).toBeLessThan(500);
      await world.pause(2000);
      expect(seen.filter((id) => id >= 0)).toEqual(range(seen.length - 1));
    }));

  it('stops at an invalid record, and says how to get past it', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, [0, 1, 'secret', 3]);
      const seen: number[] = [];
      const ended = consume(ordersOn(world), GROUP, ({ value }) => seen.push(value.id));
      await expect(ended).rejects.toMatchObject({
        name: 'FlotillaInvalidRecord',
        message: expect.stringMatching(/deadLetters: true.*group seek g -t orders -p 0 --to 3/),
      });
      expect([seen, await committed(world)]).toEqual([[0, 1], 2]);
    }));

  it('moves invalid records to the dead letters', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, ['a', 1, 'b', 'c', 4]);
      const seen: number[] = [];
      const options = { ...GROUP, deadLetters: true };
      void consume(ordersOn(world), options, ({ value }) => seen.push(value.id));
      await world.pause(10_000);
      const result = [seen, await deadLetters(world), await committed(world)];
      expect(result).toEqual([[1, 4], ['a', 'b', 'c'], 5]);
    }));
});

describe.each(['run', 'runBatch'] as const)('a handler of %s that throws', (form) => {
  /** Fails `count` times at the id 2. Returns the ids that have succeeded. */
  function start(world: ClientWorld, options: Options, count: number, error = new Error('No.')) {
    const state = { done: new Set<number>(), failures: 0, ended: Promise.resolve() };
    state.ended = FORMS[form](ordersOn(world), { ...GROUP, ...options }, ({ value }) => {
      if (value.id === 2 && state.failures < count) throw ((state.failures += 1), error);
      state.done.add(value.id);
    });
    return state;
  }

  it('gets its record again without a limit, and nothing after it is committed', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, range(10));
      const { done } = start(world, {}, 9);
      await world.pause(12_000);
      expect(await committed(world)).toBe(form === 'run' ? 2 : 0);
      await world.until(() => done.size === 10);
      expect([...done]).toEqual(range(10));
    }));

  it('stops the consumer if it has a bug', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, range(10));
      await expect(start(world, {}, Infinity, new TypeError('Oops.')).ended).rejects.toThrow(
        'Oops.',
      );
      expect(await committed(world)).toBe(form === 'run' ? 2 : 0);
    }));

  it.each([
    [3, [], [0, 1, 2, 3, 4, 5, 6, 7, 8, 9]],
    [Infinity, [2], [0, 1, 3, 4, 5, 6, 7, 8, 9]],
  ])('%d times with deadLetters leaves %j, and keeps its key in order', (count, dead, handled) =>
    ClientWorld.run({}, async (world) => {
      await fill(world, range(10));
      const { done } = start(world, { deadLetters: true }, count);
      await world.pause(6000);
      expect(done.has(7) && !done.has(2)).toBe(false);
      await world.pause(30_000);
      expect([...done].toSorted((a, b) => a - b)).toEqual(handled);
      expect([await deadLetters(world), await committed(world)]).toEqual([dead, 10]);
    }),
  );

  it.each([{}, { concurrency: 2 }, { deadLetters: true }])('sees its attempts with %j', (options) =>
    ClientWorld.run({}, async (world) => {
      await fill(world, [0, 5]);
      const seen: string[] = [];
      void FORMS[form](ordersOn(world), { ...GROUP, ...options }, (record) => {
        const { value, attempt } = record as ConsumedRecord<Order>;
        seen.push(`${value.id}:${attempt}`);
        if (value.id === 0 && attempt < 3) throw new Error('Not yet.');
      });
      await world.pause(10_000);
      expect(seen).toEqual(['0:1', '0:2', '0:3', form === 'run' ? '5:1' : '5:3']);
    }),
  );

  it.each([[[2]], [[1, 2]]])('has all its calls counted in the dead letter, among %j', (ids) =>
    ClientWorld.run({}, async (world) => {
      await fill(world, ids);
      const state = start(world, { deadLetters: true, retry: { retries: 2 } }, Infinity);
      await world.pause(10_000);
      const letters = await withAdmin(world, (admin) => admin.listDeadLetters({ groupId: 'g' }));
      expect(state.failures).toBeGreaterThanOrEqual(3);
      expect(letters).toMatchObject([{ attempts: state.failures }]);
    }),
  );

  it('gets its record again after the delay of retryLater, while the others go on', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, range(10));
      const retryLater = { delays: ['20s' as const] };
      const { done } = start(world, { retryLater }, form === 'run' ? 1 : 2);
      await world.pause(15_000);
      expect([done.size, await committed(world)]).toEqual([9, 10]);
      await world.pause(15_000);
      expect([done.size, await deadLetters(world)]).toEqual([10, []]);
    }));
});

it('concurrency overlaps different keys, and keeps each key in order', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, range(100));
    const running = new Set<string | null>();
    const done: number[] = [];
    let widest = 0;
    const consumer = ordersOn(world).consumer({ ...GROUP, concurrency: 4 });
    await consumer.run(async ({ key, value }) => {
      expect(running.has(key)).toBe(false);
      widest = Math.max(widest, running.add(key).size);
      await world.pause(1 + ((value.id * 7) % 30));
      running.delete(key);
      done.push(value.id);
    });
    await world.until(() => done.length === 100);
    await consumer.stop();
    expect(done.filter((id) => id % 5 === 3)).toEqual(range(20).map((at) => 5 * at + 3));
    expect([widest, await committed(world)]).toEqual([4, 100]);
  }));

it('an invalid record that overtakes others is not to be skipped before they are handled', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, [0, 5, 10, 'invalid']);
    const ended = FORMS.run(ordersOn(world), { ...GROUP, concurrency: 4 }, () => world.pause(100));
    await expect(ended).rejects.toThrow(/without concurrency.*--to 4/);
    expect(await committed(world)).toBe(1);
    await expect(FORMS.run(ordersOn(world), GROUP, String)).rejects.toThrow('this one, stop');
    expect(await committed(world)).toBe(3);
  }));

it('runBatch retries a record that fails once while it looks for a dead letter', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, [0, 5, 10, 15]);
    const done: number[] = [];
    let calls = 0;
    const consumer = ordersOn(world).consumer({ ...GROUP, deadLetters: true });
    await consumer.runBatch((records) => {
      const ids = records.map(({ value }) => value.id);
      calls += 1;
      if (ids.includes(15)) throw Object.assign(new Error('Never.'), { retriable: false });
      if (calls === 2) throw new Error('Not now.');
      done.push(...ids);
    });
    await world.pause(10_000);
    expect([done, await deadLetters(world)]).toEqual([[0, 5, 10], [15]]);
  }));

it('runBatch commits no failed call by moving the invalid record after it', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, [0, 1, 'invalid', 3]);
    const done: number[] = [];
    await ordersOn(world)
      .consumer({ ...GROUP, deadLetters: true })
      .runBatch((records) => {
        if (records[0]!.value.id === 0 && records[0]!.attempt === 1) throw new Error('Not yet.');
        done.push(...records.map(({ value }) => value.id));
      });
    await world.pause(3000);
    expect([done, await deadLetters(world)]).toEqual([[0, 1, 3], ['invalid']]);
  }));

it('runBatch reports in END_BATCH_PROCESS only the records that it has handled', () =>
  ClientWorld.run({ partitions: 2 }, async (world) => {
    for (const partition of [0, 1]) await fill(world, range(100), partition);
    const consumer = ordersOn(world).consumer(GROUP);
    const counts = { handled: 0, reported: 0 };
    consumer.on('consumer.end_batch_process', ({ payload }) => {
      counts.reported += payload.batchSize;
    });
    await consumer.runBatch(
      (records) => world.pause(200).then(() => (counts.handled += records.length)),
      { maxRecords: 25 },
    );
    await world.pause(5000);
    expect(counts).toEqual({ handled: 200, reported: 200 });
  }));

it('runBatch passes single records in ordinary turns, which yield to partitions and pauses', () =>
  ClientWorld.run({ partitions: 2 }, async (world) => {
    await fill(world, range(500));
    const done: number[] = [];
    const consumer = ordersOn(world).consumer({ ...GROUP, deadLetters: true });
    await consumer.runBatch(async (records) => {
      if (records.length > 1) throw Object.assign(new Error('No.'), { retriable: false });
      await world.pause(200);
      done.push(records[0]!.value.id);
    });
    await world.until(() => done.length > 0);
    await fill(world, [-1], 1);
    expect(await world.time(world.until(() => done.includes(-1)))).toBeLessThan(700);
    await world.pause(100);
    consumer.pause();
    const count = done.length;
    await world.pause(5000);
    expect(done).toHaveLength(count + 1);
  }));

it.each(['run', 'runBatch'] as const)(
  'a call of %s that fails while the consumer stops makes no dead letter',
  (form) =>
    ClientWorld.run({}, async (world) => {
      await fill(world, [0]);
      const stop = new AbortController();
      await FORMS[form](
        ordersOn(world),
        { ...GROUP, deadLetters: true, signal: stop.signal },
        async () => {
          await world.pause(1000);
          stop.abort();
          throw Object.assign(new Error('The pool is closed.'), { retriable: false });
        },
      );
      expect([await deadLetters(world), await committed(world)]).toEqual([[], 0]);
    }),
);

it.each([{}, { concurrency: 20 }])(
  'with %j, a backlog is decoded only until every handler is busy',
  (options) =>
    ClientWorld.run({}, async (world) => {
      const messages = range(20_000).map((id) => ({ key: `k${id % 20}`, value: { id } }));
      await world.kafka().topic(TOPIC).send(messages);
      const next = vi.spyOn(MessageCursor.prototype, 'next');
      onTestFinished(() => next.mockRestore());
      const consumer = ordersOn(world).consumer({ ...GROUP, deadLetters: true, ...options });
      await consumer.run(() => world.pause(5000));
      await world.pause(1000);
      expect(next.mock.calls.length).toBeLessThanOrEqual(options.concurrency ?? 1);
      expect(next).toHaveBeenCalled();
    }),
);

it.each([
  ['run', {}],
  ['run', { concurrency: 5 }],
  ['runBatch', {}],
] as const)(
  'a call of %s with %j that returns because its signal has aborted is repeated',
  (form, options) =>
    ClientWorld.run({}, async (world) => {
      await fill(world, [0]);
      const consumer = ordersOn(world).consumer({ ...GROUP, ...options });
      const wait = ({ signal }: ConsumedRecord<Order>) =>
        new Promise((resolve) => signal.addEventListener('abort', resolve));
      await (form === 'run' ? consumer.run(wait) : consumer.runBatch(([first]) => wait(first!)));
      await world.pause(1000);
      await consumer.stop({ graceMs: 1000 });
      expect(await committed(world)).toBe(0);
    }),
);

it('a seek during a call that has outlasted a rebalance delivers its key again', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, [0, 5]);
    const timeouts = { rebalanceTimeout: 4000, sessionTimeout: 8000, heartbeatInterval: 1000 };
    const consumer = world.kafka().consumer({ groupId: 'g', ...timeouts });
    await consumer.connect();
    await consumer.subscribe({ topics: [TOPIC], fromBeginning: true });
    const calls: string[] = [];
    await consumer.run({
      concurrency: 5,
      eachMessage: ({ message }) => world.pause(calls.push(message.offset) === 1 ? 20_000 : 1),
    });
    await withAdmin(world, (admin) => admin.createTopics({ topics: [{ topic: 'refunds' }] }));
    await world.kafka().topic('refunds').consumer({ groupId: 'g' }).run(String);
    await world.pause(2000);
    consumer.seek({ topic: TOPIC, partition: 0, offset: '0' });
    await world.pause(20_000);
    expect([calls, await committed(world)]).toEqual([['0', '0', '1'], 2]);
  }));

it.each([{ concurrency: 5 }, { retryLater: { delays: [100] } }])(
  'with %j, a retry gets fresh bytes from a codec that returns them',
  (options) =>
    ClientWorld.run({}, async (world) => {
      const codec = { encode: (bytes: Uint8Array) => bytes, decode: (bytes: Uint8Array) => bytes };
      const topic = world.kafka().topic(TOPIC, { codec });
      await topic.send({ value: Uint8Array.of(5) });
      const seen: number[] = [];
      await topic.consumer({ ...GROUP, ...options }).run(({ value, attempt }) => {
        seen.push(value[0]!);
        value[0] = 0;
        if (attempt === 1) throw new Error('Not yet.');
      });
      await world.pause(2000);
      expect(seen).toEqual([5, 5]);
    }),
);

it('a key ends at its last record if members with and without concurrency take turns', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, [0, 1, 6]);
    const applied: number[] = [];
    const apply = (id: number, failing?: number): void => {
      if (id === failing) throw new Error('Not now.');
      applied.push(id);
    };
    const concurrent = ordersOn(world).consumer({ ...GROUP, concurrency: 4 });
    await concurrent.run(({ value }) => apply(value.id, 0));
    await world.until(() => applied.length === 2);
    await concurrent.stop();
    const batches = ordersOn(world).consumer(GROUP);
    await batches.runBatch((records) => records.forEach(({ value }) => apply(value.id, 6)));
    await world.until(() => applied.length > 2);
    await batches.stop();
    await concurrent.run(({ value }) => apply(value.id));
    await world.pause(2000);
    expect([applied.findLast((id) => id > 0), await committed(world)]).toEqual([6, 3]);
  }));

it('runBatch fills its batches up to maxRecords', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, range(250));
    const sizes: number[] = [];
    const consumer = ordersOn(world).consumer(GROUP);
    await consumer.runBatch((records) => sizes.push(records.length), { maxRecords: 100 });
    await world.pause(2000);
    expect([sizes, await committed(world)]).toEqual([[100, 100, 50], 250]);
  }));

describe.each(['classic', 'consumer'] as const)('with the %s protocol', (groupProtocol) => {
  it('a new group that starts at the end misses nothing sent after run', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, range(3));
      const logs: string[] = [];
      await ordersOn(world, logs)
        .consumer({ groupId: 'g', groupProtocol, fromBeginning: false })
        .run(String);
      world.simulation.killNode('client');
      expect(logs).toEqual([]);
      expect(await committed(world)).toBe(3);
    }));

  it.each([
    [0, 1],
    [10_000, 1],
    [10_000, 3],
  ])('a topic recreated after %i ms with %i partitions is read within seconds', (ms, count) =>
    ClientWorld.run({}, async (world) => {
      const seen: number[] = [];
      const consumers = [1, 2].map(() => ordersOn(world).consumer({ groupId: 'g', groupProtocol }));
      await Promise.all(consumers.map((one) => one.run(({ value }) => seen.push(value.id))));
      await fill(world, range(3));
      await world.until(() => seen.length === 3);
      await withAdmin(world, async (admin) => {
        await admin.deleteTopics({ topics: [TOPIC] });
        await world.pause(ms);
        await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions: count }] });
      });
      await fill(world, range(10, 3), count - 1);
      await world.until(() => seen.length >= 10, 12_000);
      expect(seen).toEqual(range(10));
    }),
  );

  it.each([0, 10_000])('a topic recreated after %i ms aborts the call on its old record', (ms) =>
    ClientWorld.run({}, async (world) => {
      const seen: number[] = [];
      const logs: string[] = [];
      const consumer = ordersOn(world, logs).consumer({ groupId: 'g', groupProtocol });
      await consumer.run(async ({ value, signal }) => {
        seen.push(value.id);
        if (value.id === 0) await new Promise((_, fail) => signal.addEventListener('abort', fail));
      });
      await fill(world, range(1));
      await world.until(() => seen.length === 1);
      await withAdmin(world, async (admin) => {
        await admin.deleteTopics({ topics: [TOPIC] });
        await world.pause(ms);
        await admin.createTopics({ topics: [{ topic: TOPIC }] });
      });
      await fill(world, range(3, 1));
      await world.until(() => seen.length >= 3, 12_000);
      expect(seen).toEqual(range(3));
      expect(logs).toContainEqual(expect.stringContaining('The topic was deleted'));
    }),
  );

  it('dead letters are not left in silence in a retry topic that no member reads', () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, ['a', 'b']);
      const broker = world.cluster.broker(1);
      const seen: unknown[] = [];
      const run = async (topic: Pick<Topic<{ id: unknown }>, 'consumer'>, deadLetters: boolean) => {
        // A consumer with `startAt` reads no retry topic.
        const options = deadLetters ? { deadLetters } : { startAt: () => undefined };
        const consumer = topic.consumer({ ...GROUP, groupProtocol, ...options });
        await consumer.run(({ value }) => seen.push(value.id));
        await world.pause(20_000);
        return consumer;
      };
      const retry = (id: string) =>
        withAdmin(world, (admin) => admin.retryDeadLetters({ groupId: 'g', ids: [id] }));
      await (await run(ordersOn(world), true)).stop();

      const plain = await run(world.kafka().topic<{ id: unknown }>(TOPIC), false);
      await expect(retry('orders/0/1')).rejects.toThrow(/g\.retry\.0ms.*deadLetters/);
      const now = () => Math.floor(world.simulation.clock('admin').now());
      const queue = { groupId: 'g', groupType: 'consumer', topic: 'g.parked', now } as const;
      const [first, ...letters] = await listDeadLetters(broker, queue);
      expect(letters).toHaveLength(1);
      // This skips the check, as a retry does that races with the consumer's start.
      await Array.fromAsync(putBack(broker, queue, [first!]));
      await world.pause(20_000);
      await expect(checkRetry(broker, queue, letters)).rejects.toThrow('g.retry.0ms');
      const { findings } = (await explanationOf(broker, 'g'))!;
      expect(findings[0]).toMatchObject({ kind: 'unread-retries', level: 'problem' });
      expect(findings.map(({ kind }) => kind)).not.toContain('falls-behind');
      await plain.stop();

      await run(world.kafka().topic<{ id: unknown }>(TOPIC), true);
      await retry('orders/0/1');
      await world.until(() => seen.length === 2);
      expect(seen).toEqual(['a', 'b']);
    }));

  it("the group's diagnosis names the failure, without quoting the record", () =>
    ClientWorld.run({}, async (world) => {
      await fill(world, ['secret']);
      await FORMS.run(ordersOn(world), { ...GROUP, groupProtocol }, String).catch(String);
      const text = JSON.stringify(await explanationOf(world.cluster.broker(1), 'g'));
      expect(text).toContain('because of an error: invalid record at offset 0 of orders/0');
      expect(text).not.toContain('secret');
    }));
});

it('a consumer that resets to the end after a trim logs the whole range that it skips', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, range(100));
    await withAdmin(world, async (admin) => {
      const at = (offset: string) => ({ topic: TOPIC, partitions: [{ partition: 0, offset }] });
      await admin.setOffsets({ groupId: 'g', ...at('1') });
      await admin.deleteTopicRecords(at('2'));
    });
    const logs: string[] = [];
    await ordersOn(world, logs)
      .consumer({ groupId: 'g', gapPolicy: 'reset', fromBeginning: false })
      .run(String);
    await world.pause(1000);
    expect(logs.at(-1)).toMatch(/Skipped to the end.*"from":1,"to":100/);
  }));

it('pause holds before run and through a restart, and a stopped consumer runs again', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, range(3));
    const seen: number[] = [];
    const consumer = ordersOn(world).consumer({ ...GROUP, retry: { retries: 0 } });
    consumer.pause();
    await consumer.run(({ value }) => {
      if (seen.push(value.id) !== 2) return;
      consumer.pause();
      throw new Error('Once.');
    });
    await expect(consumer.run(String)).rejects.toThrow('already running');
    for (const expected of [[], [0, 1], [0, 1, 1, 2]]) {
      await world.pause(15_000);
      expect(seen).toEqual(expected);
      consumer.resume();
    }
    await Promise.all([consumer.stop(), consumer.closed]);
    await fill(world, [3]);
    await consumer.run(({ value }) => seen.push(value.id));
    await world.until(() => seen.length === 5);
    expect((await viewGroup(world.cluster.broker(1), 'g'))!.group.members).toHaveLength(1);
  }));

it('a group that has not noticed its recreated topic is not called caught up', () =>
  ClientWorld.run({}, async (world) => {
    await ordersOn(world).consumer(GROUP).run(String);
    await withAdmin(world, (admin) => admin.deleteTopics({ topics: [TOPIC] }));
    await world.pause(10_000);
    world.simulation.suspendNode('client');
    await withAdmin(world, (admin) => admin.createTopics({ topics: [{ topic: TOPIC }] }));
    expect(await explanationOf(world.cluster.broker(1), 'g')).toMatchObject({
      isWell: false,
      findings: [{ kind: 'no-partitions' }],
    });
  }));

it('a table whose topic is recreated fails visibly', () =>
  ClientWorld.run({}, async (world) => {
    await fill(world, [1]);
    const table = ordersOn(world).table();
    await table.ready;
    await withAdmin(world, async (admin) => {
      await admin.deleteTopics({ topics: [TOPIC] });
      await admin.createTopics({ topics: [{ topic: TOPIC }] });
    });
    expect(await world.time(table.closed)).toBeLessThan(10_000);
    await expect(table.closed).rejects.toThrow(TOPIC);
    for (const read of [() => table.get('k1'), () => table.size, () => [...table]]) {
      expect(read).toThrow(TOPIC);
    }
  }));

it.each(['stop', 'close', 'loop'])('awaiting its own end (%s) gets one early warning', (how) =>
  ClientWorld.run({}, async (world) => {
    await fill(world, [0]);
    const logs: string[] = [];
    const orders = ordersOn(world, logs);
    let isWaiting = false;
    const wait = (end: Promise<void>) => ((isWaiting = true), end);
    const close = () => wait(orders.close({ graceMs: 30_000 }));
    if (how === 'loop') void FORMS.consume(orders, GROUP, close);
    else {
      const consumer = orders.consumer(GROUP);
      void consumer.run(how === 'stop' ? () => wait(consumer.stop()) : close);
    }
    await world.until(() => isWaiting);
    for (const ms of [4000, 10_000]) {
      await world.pause(ms);
      expect(logs).toEqual([expect.stringContaining('waits for itself')]);
    }
  }),
);

it.each(['resume', 'stop'] as const)('a record validated during a pause waits for %s', (end) =>
  ClientWorld.run({}, async (world) => {
    await fill(world, [0]);
    const seen: number[] = [];
    const validate = async (value: unknown) => (consumer.pause(), { value: value as Order });
    const schema = { '~standard': { version: 1, validate } } as const;
    const orders: Topic<Order, unknown> = world.kafka().topic(TOPIC, { schema });
    const consumer = orders.consumer({ ...GROUP, deadLetters: true, retry: { retries: 0 } });
    await consumer.run(({ value }) => seen.push(value.id));
    await world.pause(5000);
    expect(seen).toEqual([]);
    await consumer[end]();
    await world.pause(5000);
    const handled = end === 'resume' ? [0] : [];
    const result = [seen, await committed(world), await deadLetters(world)];
    expect(result).toEqual([handled, handled.length, []]);
  }),
);

describe('a producer whose topic is recreated', () => {
  const KEYS = ['ann', 'bob', 'cy', 'di', 'ed'];
  const sendAll = (orders: Topic<unknown>) =>
    Promise.all(KEYS.map((key) => orders.send({ key, value: 1 }).then((r) => r.partition, String)));
  const recreate = (world: ClientWorld, numPartitions: number) =>
    withAdmin(world, async (admin) => {
      await admin.deleteTopics({ topics: [TOPIC] });
      await admin.createTopics({ topics: [{ topic: TOPIC, numPartitions }] });
    });

  it.each([true, false])(
    'uses the added partitions after one write (idempotent: %s)',
    (idempotent) =>
      ClientWorld.run({}, async (world) => {
        const orders = world.kafka().topic(TOPIC, { producer: { idempotent } });
        await sendAll(orders);
        await recreate(world, 3);
        await sendAll(orders);
        expect(await sendAll(orders)).toEqual([2, 0, 1, 1, 2]);
      }),
  );

  it.each([0, 5])('says why a partition is gone, and stops using it (%i retries)', (retries) =>
    ClientWorld.run({ partitions: 3 }, async (world) => {
      const producer = { idempotent: retries > 0, retry: { retries } };
      const orders = world.kafka().topic(TOPIC, { producer });
      await world.pause(2000);
      await orders.send({ key: 'ann', value: 1 });
      await recreate(world, 1);
      await world.pause(2000);
      await expect(orders.send({ key: 'ann', value: 1 })).rejects.toThrow('deleted or recreated');
      expect(await sendAll(orders)).toEqual([0, 0, 0, 0, 0]);
    }),
  );
});
