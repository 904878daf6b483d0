// Goal: the fault injection and the adjustable clock of flotilla/testing work as documented.
// Method: inject each fault into a cluster from `startCluster`, and test `AdvanceableClock` in
// isolation.
import { describe, expect, it } from 'vitest';
import { AdvanceableClock } from '../../../src/testing/advanceable-clock.ts';
import { millisecondsOf, type Duration } from '../../../src/testing/parse-duration.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { produceText, readText } from '../../support/text-records.ts';

const HOUR_MS = 3_600_000;

async function write(cluster: TestCluster, ...values: string[]): Promise<void> {
  await produceText(await cluster.client(), 'orders', values);
}

async function read(cluster: TestCluster): Promise<string[]> {
  return readText(await cluster.client(), 'orders');
}

describe('crashing a broker in a test cluster', () => {
  it.each([false, true])(
    'loses no acknowledged record, even if all brokers crash at the same time (tornWrite %s)',
    async (tornWrite) => {
      await using cluster = await startCluster({ seed: 5, topics: { orders: 1 } });
      await write(cluster, 'first', 'second');
      await Promise.all(cluster.brokers.map(({ id }) => cluster.crash(id, { tornWrite })));
      await Promise.all(cluster.brokers.map(({ id }) => cluster.restart(id)));
      await cluster.ready();
      expect(await read(cluster)).toEqual(['first', 'second']);
      await write(cluster, 'third');
      expect(await read(cluster)).toEqual(['first', 'second', 'third']);
    },
  );

  it('loses no acknowledged record, even if the broker was the leader and its slow disk had not synced the record', async () => {
    await using cluster = await startCluster({ topics: { orders: 1 } });
    const leader = await cluster.leaderOf('orders');
    cluster.slowDisk(leader, HOUR_MS);
    // The write is acknowledged although the leader's disk is stalled, because the two followers
    // form a majority.
    await write(cluster, 'kept by the others');
    await cluster.crash(leader);
    cluster.slowDisk(leader, 0);
    expect(await cluster.leaderOf('orders')).not.toBe(leader);
    await cluster.restart(leader);
    await cluster.ready();
    expect(await read(cluster)).toEqual(['kept by the others']);
  });

  it('a record that a slow disk has not synced yet is not acknowledged, and is lost when the only broker crashes', async () => {
    await using cluster = await startCluster({ brokers: 1, topics: { orders: 1 } });
    cluster.slowDisk(1, HOUR_MS);
    const client = await cluster.client();
    const outcome = produceText(client, 'orders', ['never synced']).then(
      () => 'acknowledged',
      () => 'no answer',
    );
    await cluster.crash(1);
    expect(await outcome).toBe('no answer');
    cluster.slowDisk(1, 0);
    await cluster.restart(1);
    await cluster.ready();
    expect(await read(cluster)).toEqual([]);
  });

  it('is rejected if the cluster uses a real disk', async () => {
    await using cluster = await startCluster({ brokers: 1, storage: 'disk' });
    await expect(cluster.crash(1)).rejects.toThrow(/storage "memory"/);
    expect(cluster.brokers[0]!.isRunning).toBe(true);
  });
});

it('a write is acknowledged late if slowDisk() has slowed down the disk of every broker', async () => {
  for (const storage of ['memory', 'disk'] as const) {
    await using cluster = await startCluster({ storage, topics: { orders: 1 } });
    await write(cluster, 'fast');
    for (const { id } of cluster.brokers) cluster.slowDisk(id, 100);
    const startedAt = performance.now();
    await write(cluster, 'slow');
    expect(performance.now() - startedAt).toBeGreaterThanOrEqual(99);
    for (const { id } of cluster.brokers) cluster.slowDisk(id, 0);
  }
});

describe('isolateLeader', () => {
  it('returns the id of the partition leader that it isolated, and another broker becomes the leader', async () => {
    await using cluster = await startCluster({ topics: { orders: 1 } });
    await write(cluster, 'before');
    const isolated = await cluster.isolateLeader('orders');
    const next = await cluster.leaderOf('orders');
    expect(next).not.toBe(isolated);
    await produceText(await cluster.client({ broker: next }), 'orders', ['meanwhile']);
    cluster.heal();
    await cluster.ready();
    expect(await read(cluster)).toEqual(['before', 'meanwhile']);
  });
});

describe('advancing the clock', () => {
  it('by more than seven days makes retention delete the older records', async () => {
    const configs = { 'retention.ms': String(7 * 24 * HOUR_MS), 'segment.ms': String(HOUR_MS) };
    await using cluster = await startCluster({ topics: { orders: { configs } } });
    await write(cluster, 'old');
    await cluster.advance('2h');
    await write(cluster, 'rolls the segment');
    await cluster.advance('8d');
    await write(cluster, 'new');
    await using admin = cluster.kafka().admin();
    await admin.connect();
    await expect
      .poll(() => admin.fetchTopicOffsets('orders'))
      .toMatchObject([{ partition: 0, low: '2', high: '3' }]);
  });

  it('by 12 hours lets a consumer group continue from its committed offsets, without redelivering records', async () => {
    await using cluster = await startCluster({ topics: { orders: 1 } });
    const kafka = cluster.kafka();
    await using consumer = kafka.consumer({ groupId: 'kitchen' });
    await consumer.connect();
    await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
    const seen: string[] = [];
    await consumer.run({
      eachMessage: async ({ message }) => void seen.push(String(message.value)),
    });
    await write(cluster, 'evening');
    await expect.poll(() => seen).toEqual(['evening']);
    await consumer.commitOffsets([{ topic: 'orders', partition: 0, offset: '1' }]);
    await cluster.advance('12h');
    await write(cluster, 'morning');
    await expect.poll(() => seen).toEqual(['evening', 'morning']);
  });

  it('expires the offsets of an unused group', async () => {
    const config = { 'offsets.retention.minutes': 7 * 24 * 60 };
    await using cluster = await startCluster({ topics: { orders: 1 }, config });
    await using admin = cluster.kafka().admin();
    await admin.connect();
    const partitions = [{ partition: 0, offset: '0' }];
    await admin.setOffsets({ groupId: 'g', topic: 'orders', partitions });
    const offsets = (): Promise<unknown> =>
      admin.fetchOffsets({ groupId: 'g', topics: ['orders'] });
    await cluster.advance('6d');
    expect(await offsets()).toMatchObject([{ partitions: [{ offset: '0' }] }]);
    await cluster.advance('2d');
    await expect.poll(offsets).toMatchObject([{ partitions: [{ offset: '-1' }] }]);
  });

  it('triggers no election', async () => {
    await using cluster = await startCluster({ topics: { orders: 1 } });
    const leaders = async (): Promise<unknown> =>
      (await (await cluster.client()).describeTopics(['orders']))[0]!.partitions.map(
        ({ leader, leaderEpoch }) => ({ leader, leaderEpoch }),
      );
    const before = await leaders();
    await cluster.advance('7d');
    await write(cluster, 'after');
    expect(await leaders()).toEqual(before);
  });
});

describe('AdvanceableClock, a real-time clock that a test can advance', () => {
  it('fires each due timer once, in order, when it is advanced', async () => {
    const clock = new AdvanceableClock();
    const fired: string[] = [];
    clock.setTimer(2 * HOUR_MS, () => fired.push('second'));
    clock.setTimer(HOUR_MS, () => {
      fired.push('first');
      clock.setTimer(HOUR_MS, () => fired.push('again'));
    });
    clock.setTimer(HOUR_MS, () => fired.push('cancelled')).cancel();
    const late = clock.setTimer(5 * HOUR_MS, () => fired.push('late'));
    const before = { wall: clock.now(), monotonic: clock.monotonic() };
    await clock.advance(3 * HOUR_MS);
    expect(fired).toEqual(['first', 'second']);
    expect(clock.now() - before.wall).toBeGreaterThanOrEqual(3 * HOUR_MS);
    expect(clock.monotonic() - before.monotonic).toBeGreaterThanOrEqual(3 * HOUR_MS);
    await clock.advance(HOUR_MS);
    expect(fired).toEqual(['first', 'second', 'again']);
    late.cancel();
    await clock.advance(9 * HOUR_MS);
    expect(fired).toEqual(['first', 'second', 'again']);
  });
});

describe('durations', () => {
  it.each([
    ['250ms', 250],
    ['90s', 90_000],
    ['15m', 900_000],
    ['1.5h', 5_400_000],
    ['7d', 604_800_000],
    [20, 20],
  ] as const)('the duration %s is converted to milliseconds', (duration, ms) => {
    expect(millisecondsOf(duration)).toBe(ms);
  });

  it.each(['7 days', '', 'd', '-1s', -1, Number.NaN, Infinity])(
    'the invalid duration "%s" is rejected',
    (duration) => {
      expect(() => millisecondsOf(duration as Duration)).toThrow(/is not a duration; give/);
    },
  );
});
