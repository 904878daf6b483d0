// Goal: long polls at the end of a partition share one wait, and each still gets the response that
// it would get alone. Method: brokers in virtual time. A partition's waiters show who shares.
import { describe, expect, test } from 'vitest';
import type { PartitionRead, ReadLimits, ReadOutcome } from '../../../src/cluster/local-broker.ts';
import {
  isResult,
  MultiPartitionReads,
} from '../../../src/cluster/replicas/multi-partition-reads.ts';
import {
  MEMBERS_PER_TURN,
  SharedPolls,
  WAITERS_MIN,
} from '../../../src/cluster/replicas/shared-polls.ts';
import { offset } from '../../../src/model/ids.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';
import { ManualClock } from '../../unit/gateway/recording-connection.ts';

const TOPIC = 'orders';
const READ: PartitionRead = { topic: TOPIC, partition: 0, offset: 0, bytesMax: 1 << 20 };
const LIMITS: ReadLimits = {
  bytesMin: 1,
  bytesMax: 1 << 20,
  waitMsMax: 5000,
  signal: new AbortController().signal,
};

type Poll = (
  world: World,
  reads?: readonly PartitionRead[],
  limits?: Partial<ReadLimits>,
) => Promise<readonly ReadOutcome[]>;

const ownOf = ({ cluster }: World) => cluster.broker(1).own;

const withoutSession: Poll = (world, partitions = [READ], limits = {}) =>
  ownOf(world).read({ ...LIMITS, ...limits, partitions, first: 0 });

const withSession: Poll = async (world, reads = [READ], limits = {}) => {
  const reader = ownOf(world).openReader();
  for (const read of reads) reader.follow(read);
  const found = await reader.read({ ...LIMITS, ...limits });
  reader.stop();
  return found.map(({ outcome }) => outcome);
};

/** Runs the script once enough polls wait at partition 0 for the next ones to be shared. */
function withWaiters(script: (world: World) => Promise<void>): Promise<void> {
  return inWorld({ brokers: 1 }, async (world) => {
    const topic = { name: TOPIC, partitionCount: 2, replicationFactor: 1, configs: {} };
    await world.cluster.broker(1).createTopic(topic);
    await pause(world.simulation, 1000);
    for (let count = 0; count < WAITERS_MIN; count += 1) {
      void withoutSession(world, [READ], { bytesMin: 2, waitMsMax: 60_000 });
    }
    await pause(world.simulation, 10);
    await script(world);
  });
}

function replicaOf({ cluster }: World, partition = 0) {
  const replica = cluster
    .replicas(1)
    .find(({ options }) => options.name.startsWith(TOPIC) && options.id.partition === partition)!;
  return replica;
}

const sharedPolls = (world: World): number => replicaOf(world).waiters.size - WAITERS_MIN;

function write(world: World, value: string, partition = 0) {
  const request = { topic: TOPIC, partition, records: batchOf(value), timeoutMs: 3000 };
  return ownOf(world).produce({ ...request, acks: -1 });
}

const counts = (outcomes: readonly ReadOutcome[]) =>
  outcomes.map((one) => (isResult(one) ? one.batches.length : (one as BrokerError).errorName));

describe.each([
  ['without a fetch session', withoutSession],
  ['with a fetch session', withSession],
])('polls %s', (_, poll) => {
  test('wait as one, and all get the record, also beyond one turn', () =>
    withWaiters(async (world) => {
      const reads = [READ, { ...READ, partition: 1 }];
      const polls = Array.from({ length: 2 * MEMBERS_PER_TURN + 1 }, () => poll(world, reads));
      await pause(world.simulation, 100);
      expect(sharedPolls(world)).toBe(1);
      const startedMs = world.simulation.now;
      await write(world, 'news', 1);
      for (const outcomes of await Promise.all(polls)) expect(counts(outcomes)).toEqual([0, 1]);
      expect(world.simulation.now - startedMs).toBeLessThan(1000);
      expect(sharedPolls(world)).toBe(0);
    }));

  test.each<Partial<PartitionRead>>([
    { offset: 1 },
    { bytesMax: 100 },
    { readUncommitted: true },
    { takesMarkers: true },
    { currentLeaderEpoch: 1 },
  ])('do not share with a poll that differs in %o', (change) =>
    withWaiters(async (world) => {
      const first = poll(world);
      const second = poll(world, [{ ...READ, ...change }]);
      await pause(world.simulation, 100);
      if (change.offset === undefined) expect(sharedPolls(world)).toBe(2);
      else expect(counts(await second)).toEqual(['OFFSET_OUT_OF_RANGE']);
      await write(world, 'news');
      expect(counts(await first)).toEqual([1]);
    }),
  );

  test('time out at their own deadlines, and leave no waiter behind', () =>
    withWaiters(async (world) => {
      const waits: Promise<number>[] = [];
      for (let count = 0; count < 3; count += 1) {
        const startedMs = world.simulation.now;
        const waited = poll(world).then((outcomes) => {
          expect(outcomes).toMatchObject([{ batches: [], highWatermark: 0 }]);
          return Math.round((world.simulation.now - startedMs) / 100) * 100;
        });
        waits.push(waited);
        await pause(world.simulation, 1000);
      }
      expect(sharedPolls(world)).toBe(1);
      expect(await Promise.all(waits)).toEqual([5000, 5000, 5000]);
      await pause(world.simulation, 10);
      expect(sharedPolls(world)).toBe(0);
    }));

  test('go on waiting when the client that came first leaves', () =>
    withWaiters(async (world) => {
      const leaving = new AbortController();
      const first = poll(world, [READ], { signal: leaving.signal });
      const second = poll(world);
      const startedMs = world.simulation.now;
      leaving.abort();
      expect(counts(await first)).toEqual([0]);
      await write(world, 'news');
      expect(counts(await second)).toEqual([1]);
      expect(world.simulation.now - startedMs).toBeLessThan(1000);
    }));

  test('each get the error when the topic is deleted', () =>
    withWaiters(async (world) => {
      const polls = [poll(world), poll(world)];
      const startedMs = world.simulation.now;
      await world.cluster.broker(1).deleteTopic(TOPIC);
      for (const [outcome] of await Promise.all(polls)) expect(outcome).toBeInstanceOf(BrokerError);
      expect(world.simulation.now - startedMs).toBeLessThan(4000);
    }));

  test('each reserve the records in their own memory budget, or else read alone', () =>
    withWaiters(async (world) => {
      const reserve = async (bytesMax: number): Promise<number[]> => {
        const wanted: number[] = [];
        const take = (bytes: number): number => {
          wanted.push(bytes);
          return Math.min(bytes, bytesMax);
        };
        const outcomes = await poll(world, [READ], {
          room: { admit: () => true, take, keep() {}, offer() {} },
        });
        // Even a read alone returns its first batch, whatever the budget.
        expect(counts(outcomes)).toEqual([1]);
        return wanted;
      };
      const [free, limited] = [reserve(Infinity), reserve(1)];
      await write(world, 'news');
      const { length } = batchOf('news');
      expect(await free).toEqual([length]);
      expect(await limited).toEqual([length, READ.bytesMax]);
    }));
});

test('a poll does not join one that could not wait because a partition had too many waiters', () =>
  withWaiters(async (world) => {
    const { waiters } = replicaOf(world, 1);
    const others = Array.from({ length: waiters.queueLength.lengthMax }, () => ({
      after: offset(0),
      isReader: true,
      wake: () => undefined,
    }));
    for (const other of others) waiters.enter(other);
    const reads = [READ, { ...READ, partition: 1 }];
    void withoutSession(world, reads);
    await pause(world.simulation, 100);
    for (const other of others) waiters.leave(other);
    const startedMs = world.simulation.now;
    const later = withoutSession(world, reads);
    await write(world, 'news', 1);
    expect(counts(await later)).toEqual([0, 1]);
    expect(world.simulation.now - startedMs).toBeLessThan(1000);
  }));

test('polls that end in the same turn are answered in it', () =>
  withWaiters(async (world) => {
    const clock = new ManualClock();
    const results = [{ batches: [batchOf('news')] }] as unknown as ReadOutcome[];
    const polls = new SharedPolls(clock, () => Promise.resolve(results));
    const members = [1, 2].map((bytesMax) =>
      polls.join([{ ...READ, bytesMax }], LIMITS, () => replicaOf(world))!,
    );
    const answered: unknown[] = [];
    for (const member of members) void member.results.then((one) => answered.push(one));
    // The manual clock stands still, so no later turn begins.
    await pause(world.simulation, 10);
    expect(answered).toEqual([results, results]);
  }));

describe('a fetch session', () => {
  test('does not keep the partitions that it forgot between shared polls', () =>
    withWaiters(async (world) => {
      const reader = new MultiPartitionReads({
        clock: new ManualClock(),
        replicaOf: () => replicaOf(world),
        polls: new SharedPolls(new ManualClock(), () => new Promise(() => undefined)),
      });
      reader.follow(READ);
      reader.leave(reader.follow({ ...READ, partition: 1 }));
      void reader.read(LIMITS);
      expect(reader['due']).toHaveLength(1);
    }));

  test('gets no shared records without the permission, or after losing it', () =>
    withWaiters(async (world) => {
      let mayRead = true;
      const check = (): void => {
        if (!mayRead) throw new BrokerError('TOPIC_AUTHORIZATION_FAILED');
      };
      const read = async () => {
        const reader = ownOf(world).openReader({ version: 1, check, allows: () => mayRead });
        reader.follow(READ);
        return counts((await reader.read(LIMITS)).map(({ outcome }) => outcome));
      };
      const [allowed, revoked] = [withSession(world), read()];
      await pause(world.simulation, 100);
      expect(sharedPolls(world)).toBe(1);
      mayRead = false;
      const startedMs = world.simulation.now;
      expect(await read()).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
      expect(world.simulation.now - startedMs).toBeLessThan(1000);
      await write(world, 'secret');
      expect(await revoked).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
      expect(counts(await allowed)).toEqual([1]);
    }));

  test('misses no record when it changes between shared polls and its own', () =>
    withWaiters(async (world) => {
      const reader = ownOf(world).openReader();
      const cursor = reader.follow(READ);
      reader.follow({ ...READ, partition: 1 });
      const next = async (limits = LIMITS) =>
        (await reader.read(limits)).flatMap(({ read, outcome }) =>
          isResult(outcome) && outcome.batches.length > 0 ? [read.partition] : [],
        );
      expect(await next({ ...LIMITS, waitMsMax: 0 })).toEqual([]);
      const shared = next();
      await pause(world.simulation, 100);
      expect(sharedPolls(world)).toBe(1);
      await write(world, 'first');
      expect(await shared).toEqual([0]);
      reader.move(cursor, { ...READ, offset: 1 });
      await write(world, 'between polls', 1);
      expect(await next()).toEqual([1]);
    }));

  test('ends its shared poll when it is stopped', () =>
    withWaiters(async (world) => {
      const reader = ownOf(world).openReader();
      reader.follow(READ);
      const startedMs = world.simulation.now;
      const waiting = reader.read(LIMITS);
      reader.stop();
      expect(await waiting).toEqual([]);
      await pause(world.simulation, 10);
      expect(world.simulation.now - startedMs).toBeLessThan(1000);
      expect(sharedPolls(world)).toBe(0);
    }));
});
