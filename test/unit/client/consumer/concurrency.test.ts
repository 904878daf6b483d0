// Tests the consumer's `concurrency` option. Records are processed concurrently, but records with
// the same key stay in order. The committed offset never moves past an unfinished record. The tests
// run complete consumers in virtual time.
import { afterEach, expect, it } from 'vitest';
import { deferred } from '../../../../src/client/deferred.ts';
import type { ConsumerRunConfig, EachMessagePayload } from '../../../../src/client/types.ts';
import { ConsumerWorld, describeInBoth, eventsOf, GROUP, textOf } from './consumer-world.ts';

let world: ConsumerWorld;
afterEach(() => world.close());

async function worldWith(keys: readonly (string | null)[], partitions = 1): Promise<void> {
  world = await ConsumerWorld.start();
  world.broker.addTopic('t', partitions);
  if (keys.length > 0) world.broker.produceKeys('t', keys);
}

const sleep = (ms: number): Promise<void> =>
  new Promise((resolve) => void world.sim.clock('app').setTimer(ms, resolve));

const committed = (): number | undefined => world.broker.committed(GROUP, 't');

/**
 * Creates an `eachMessage` handler that takes 100 ms per record. If the record's key is in `held`,
 * the handler waits for that key's promise instead.
 */
function slowly(held: Record<string, Promise<void>> = {}) {
  const seen: string[] = [];
  const begun: string[] = [];
  const eachMessage = async ({ message }: EachMessagePayload): Promise<void> => {
    const key = String(message.key);
    begun.push(`${key}${textOf(message)}`);
    await (held[key] ?? sleep(100));
    seen.push(`${key}${textOf(message)}`);
  };
  return { seen, begun, eachMessage };
}

describeInBoth('concurrent record processing', (classicOnly) => {
  it('records with different keys are processed concurrently, and records with the same key stay in order', async () => {
    await worldWith(['a', 'b', 'a', 'c', null, null, 'b', 'a']);
    const { seen, eachMessage } = slowly();
    await world.running({ eachMessage, concurrency: 50 });
    const startedAt = world.sim.now;
    await world.until(() => seen.length === 8);
    expect(world.sim.now - startedAt).toBeLessThan(350);
    for (const [key, order] of [
      ['a', ['a0', 'a2', 'a7']],
      ['b', ['b1', 'b6']],
    ] as const) {
      expect(seen.filter((one) => one.startsWith(key))).toEqual(order);
    }
    await world.until(() => committed() === 8);
  });

  it('the number of running handlers never exceeds the concurrency limit, and a limit of 1 keeps partition order', async () => {
    await worldWith(['a', 'b', 'a', 'c', null, 'b']);
    const { begun, seen, eachMessage } = slowly();
    let mostAtWork = 0;
    await world.running({
      concurrency: 1,
      eachMessage: async (payload) => {
        mostAtWork = Math.max(mostAtWork, begun.length - seen.length + 1);
        await eachMessage(payload);
      },
    });
    await world.until(() => seen.length === 6);
    expect(seen).toEqual(['a0', 'b1', 'a2', 'c3', 'null4', 'b5']);
    expect(mostAtWork).toBe(1);
  });

  classicOnly(
    'a slow key does not block other keys, and a consumer that takes over the partition processes only the unfinished records',
    async () => {
      const held = deferred<void>();
      await worldWith(['a', 'b', 'slow', 'c', 'slow', 'b']);
      const first = slowly({ slow: held.promise });
      const one = await world.running(
        { eachMessage: first.eachMessage, concurrency: 50 },
        { groupId: GROUP, rebalanceTimeout: 4000 },
      );
      world.broker.produceKeys('t', ['d', 'slow', 'e']);
      await world.until(() => first.seen.length === 6);
      await world.until(() => committed() === 2);
      // A second consumer takes over while the first consumer's handler is still stuck on the key
      // `slow`.
      const second = slowly();
      await world.running({ eachMessage: second.eachMessage, concurrency: 50 });
      void one.disconnect();
      await world.until(() => committed() === 9);
      expect(second.seen).toEqual(['slow2', 'slow4', 'slow7']);
      held.resolve();
    },
  );

  it('a handler that keeps running through a rebalance still blocks later records with the same key', async () => {
    const held = deferred<void>();
    await worldWith(['slow', 'a', 'slow']);
    const { seen, begun, eachMessage } = slowly({ slow: held.promise });
    const config = { groupId: GROUP, rebalanceTimeout: 4000 };
    await world.running({ eachMessage, concurrency: 10 }, config);
    await world.until(() => seen.length === 1);
    // Trigger rebalances by having a second member join and leave. The first consumer always ends
    // up with the partition.
    for (let i = 0; i < 2; i += 1) {
      const other = world.consumer(config);
      await world.sim.run(other.connect());
      await world.sim.run(other.subscribe({ topics: ['t'], fromBeginning: true }));
      await world.sim.run(other.run({ eachMessage, concurrency: 10 }));
      await world.sim.run(other.disconnect());
      await world.sim.runFor(10_000);
    }
    world.broker.produceKeys('t', ['a']);
    await world.until(() => seen.includes('a3'));
    held.resolve();
    await world.until(() => committed() === 4);
    expect(begun).toEqual(['slow0', 'a1', 'a3', 'slow2']);
  });

  classicOnly(
    'records are redelivered after a seek, even if a handler that started before a rebalance has finished them',
    async () => {
      const held = deferred<void>();
      await worldWith(['slow', 'a']);
      const { seen, eachMessage } = slowly({ slow: held.promise });
      const config = { groupId: GROUP, rebalanceTimeout: 4000 };
      const consumer = await world.running({ eachMessage, concurrency: 10 }, config);
      await world.until(() => seen.length === 1);
      // Let the slow handler finish as soon as the consumer has rejoined the group. At that point,
      // the consumer owns the partition again but has not refetched its records yet.
      consumer.on('consumer.group_join', () => held.resolve());
      await world.running({ eachMessage, concurrency: 10 }, config);
      await world.until(() => committed() === 2);
      consumer.seek({ topic: 't', partition: 0, offset: '0' });
      await world.until(() => seen.length === 4);
      expect(seen.slice(2).sort()).toEqual(['a1', 'slow0']);
    },
  );

  it('resumes committing offsets after retention deleted unread records and the consumer was reset to the log end', async () => {
    await worldWith(['a']);
    const { seen, eachMessage } = slowly();
    const consumer = world.consumer({ groupId: 'g', gapPolicy: 'reset' });
    await world.sim.run(consumer.connect());
    await world.sim.run(consumer.subscribe({ topics: ['t'] }));
    await world.sim.run(consumer.run({ eachMessage, concurrency: 10 }));
    await world.sim.runFor(1000);
    world.broker.produceKeys('t', ['b']);
    await world.until(() => committed() === 2);
    world.cut();
    const partition = world.broker.topics.get('t')![0]!;
    for (const key of ['c', 'd', 'e']) partition.appendKeys([key]);
    partition.retainFrom(4);
    await world.sim.runFor(5000);
    world.broker.produceKeys('t', ['f']);
    await world.until(() => committed() === 6);
    expect(seen).toEqual(['b1', 'f5']);
  });

  it.each([{ concurrency: 10 }, {}])(
    'a backward seek is committed even if the consumer disconnects right afterward (options: %o)',
    async (options) => {
      await worldWith(['a', 'b', 'slow']);
      const held = deferred<void>();
      const { begun, eachMessage } = slowly({ slow: held.promise });
      const consumer = await world.running({ ...options, eachMessage });
      await world.until(() => begun.length === 3);
      consumer.seek({ topic: 't', partition: 0, offset: '0' });
      const ended = consumer.disconnect();
      await world.sim.runFor(500);
      held.resolve();
      await world.sim.run(ended);
      expect(committed()).toBe(0);
    },
  );

  it('a failed record blocks only records with the same key, and is retried before them', async () => {
    await worldWith(['a', 'b', 'a', 'b']);
    const seen: string[] = [];
    let failures = 0;
    await world.running({
      concurrency: 10,
      eachMessage: async ({ message }) => {
        if (textOf(message) === '0' && failures < 2) {
          failures += 1;
          throw new Error('not now');
        }
        seen.push(textOf(message));
      },
    });
    await world.until(() => seen.length === 4);
    expect(seen).toEqual(['1', '3', '0', '2']);
    await world.until(() => committed() === 4);
  });

  it('a record that runs out of retries restarts the consumer, and is then redelivered', async () => {
    await worldWith(['a', 'b']);
    let isBroken = true;
    const seen: string[] = [];
    const consumer = await world.running({
      concurrency: 10,
      eachMessage: async ({ message }) => {
        if (isBroken && textOf(message) === '0') throw new Error('broken');
        seen.push(textOf(message));
      },
    });
    const crashes = eventsOf(consumer, 'consumer.crash');
    await world.until(() => crashes.length === 1);
    expect(crashes[0]!.restart).toBe(true);
    isBroken = false;
    await world.until(() => committed() === 2);
    expect(seen).toEqual(['1', '0']);
  });

  it('pausing a partition lets its running handlers finish, but starts no new ones', async () => {
    await worldWith(['a', 'b', 'a']);
    const { seen, eachMessage } = slowly();
    const consumer = await world.running({ eachMessage, concurrency: 10 });
    await world.sim.runFor(50);
    consumer.pause([{ topic: 't' }]);
    await world.sim.runFor(5000);
    expect(seen).toEqual(['a0', 'b1']);
    expect(committed()).toBe(2);
    consumer.resume([{ topic: 't' }]);
    await world.sim.runFor(50);
    consumer.seek({ topic: 't', partition: 0, offset: '1' });
    await world.until(() => seen.length === 5);
    expect(seen).toEqual(['a0', 'b1', 'a2', 'b1', 'a2']);
    await world.until(() => committed() === 3);
  });

  it('running handlers finish before the consumer stops, and their offsets are committed', async () => {
    await worldWith(['a', 'b', 'a']);
    const { seen, eachMessage } = slowly();
    const consumer = await world.running({ eachMessage, concurrency: 10 });
    await world.sim.runFor(50);
    await world.sim.run(consumer.disconnect());
    expect(seen).toEqual(['a0', 'b1']);
    expect(committed()).toBe(2);
  });

  it('offsets are committed once the number of processed records reaches autoCommitThreshold', async () => {
    await worldWith(Array.from({ length: 10 }, (_, i) => `k${i}`));
    const held = deferred<void>();
    const { seen, eachMessage } = slowly({ k7: held.promise });
    await world.running({ eachMessage, concurrency: 4, autoCommitThreshold: 3 });
    await world.until(() => seen.length === 9);
    expect(committed()).toBeGreaterThanOrEqual(4);
    expect(committed()).toBeLessThanOrEqual(7);
    held.resolve();
    await world.until(() => committed() === 10);
  });

  it('a stuck key delays no other key, and catches up in order, even if its records exceed maxBytesPerPartition', async () => {
    await worldWith([]);
    const held = deferred<void>();
    const { seen, eachMessage } = slowly({ slow: held.promise });
    await world.running(
      { eachMessage, concurrency: 10 },
      { groupId: GROUP, maxBytesPerPartition: 16 * 1024, maxBytes: 16 * 1024 },
    );
    for (let i = 0; i < 400; i += 1) world.broker.produceKeys('t', ['slow', 'a']);
    await world.sim.runFor(60_000);
    const others = seen.length;
    held.resolve();
    await world.until(() => committed() === 800);
    expect(others).toBe(400);
    expect(seen.slice(400)).toEqual(Array.from({ length: 400 }, (_, i) => `slow${2 * i}`));
  });

  it('records are handed to handlers round-robin across partitions', async () => {
    await worldWith([], 3);
    for (let partition = 0; partition < 3; partition += 1) world.broker.produce('t', 5, partition);
    const seen: number[] = [];
    await world.running({
      concurrency: 1,
      eachMessage: async ({ partition }) => {
        await sleep(10);
        seen.push(partition);
      },
    });
    await world.until(() => seen.length === 15);
    expect(new Set(seen.slice(3, 9)).size).toBe(3);
  });

  it('works for a consumer without a group', async () => {
    await worldWith(['a', 'b', 'a']);
    const { seen, eachMessage } = slowly();
    await world.running({ eachMessage, concurrency: 10 }, {});
    await world.until(() => seen.length === 3);
  });

  it('run() rejects a concurrency option that is not a number', async () => {
    await worldWith([]);
    const eachMessage = async (): Promise<void> => undefined;
    const running = world.running({ eachMessage, concurrency: Number('many') });
    await expect(running).rejects.toThrow("Invalid concurrency 'NaN'");
  });

  it('the application cannot commit an offset while earlier records are unfinished', async () => {
    await worldWith(['a', 'b']);
    const held = deferred<void>();
    const { seen, eachMessage } = slowly({ a: held.promise });
    const consumer = await world.running({ eachMessage, concurrency: 10 });
    await world.until(() => seen.length === 1);
    const offsets = [{ topic: 't', partition: 0, offset: '2' }];
    await expect(world.sim.run(consumer.commitOffsets(offsets))).rejects.toThrow(
      'a record before it is not finished',
    );
    held.resolve();
  });
});

const eachMessage = async (): Promise<void> => undefined;
it.each<[string, ConsumerRunConfig]>([
  ['works with eachMessage only', { eachBatch: eachMessage, concurrency: 5 }],
  [
    'partitionsConsumedConcurrently',
    { eachMessage, concurrency: 5, partitionsConsumedConcurrently: 2 },
  ],
  ['needs autoCommit', { eachMessage, concurrency: 5, autoCommit: false }],
  ["delays: ['1s', '5s', '30s']", { eachMessage, retryLater: { delays: [] } }],
  ['Invalid delay "soon"', { eachMessage, retryLater: { delays: ['soon' as '1s'] } }],
])(
  'run() rejects invalid concurrency and retryLater options with the message "%s"',
  async (sentence, run) => {
    await worldWith([]);
    await expect(world.running(run)).rejects.toThrow(sentence);
  },
);
