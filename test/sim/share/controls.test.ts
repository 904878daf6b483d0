// Goal: share consumers support delayed redelivery, pausing, rate limits, delivery attempt limits
// and dead letters, as described in docs/guides/queues.md.
// Method: simulated brokers and the public client API.
import { describe, expect, it } from 'vitest';
import { ConfigResourceTypes } from '../../../src/client/kafkajs-enums.ts';
import type { SharedMessage } from '../../../src/client/types.ts';
import { QUEUE, withQueue } from '../../support/queue-world.ts';

const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const nameOf = ({ value, attempt }: SharedMessage): string => `${String(value)}#${attempt}`;

describe('a job (a record that is delivered to a share group consumer)', () => {
  it('can be postponed repeatedly without using up its delivery attempts', () =>
    withQueue(async (world) => {
      await world.send('a');
      const starts: number[] = [];
      const attempts = new Set<number>();
      await using worker = await world.worker();
      await worker.run((job) => {
        attempts.add(job.attempt);
        return starts.push(world.cluster.now) < 8 && job.postpone('2s');
      });
      await world.drained();
      const gaps = starts.slice(1).map((at, before) => Math.floor((at - starts[before]!) / 1000));
      expect([gaps.join(''), [...attempts]]).toEqual(['2222222', [1]]);
    }));

  it.each([
    ['30s'],
    [30_000],
    [{ delay: '30s' }],
    [Temporal.Duration.from({ seconds: 30 })],
  ] as const)('is delayed by retry(%o)', (delay) =>
    withQueue(async (world) => {
      await world.send('a');
      const starts: number[] = [];
      const worker = await world.worker({ handlerTimeout: '1m' });
      await worker.run((job) => starts.push(world.cluster.now) === 1 && job.retry(delay));
      await world.drained();
      await worker.stop({ graceMs: '1s' });
      expect(Math.floor((starts[1]! - starts[0]!) / 1000)).toBe(30);
    }),
  );

  it('can call extend() to run longer than handlerTimeout, and is retried if it also exceeds the extended time', () =>
    withQueue(async (world) => {
      await world.send('a');
      const seen: string[] = [];
      await using worker = await world.worker({ handlerTimeout: 1000 });
      await worker.run(async (job) => {
        seen.push(nameOf(job), String(await job.extend('20s')));
        await world.cluster.sleep(job.attempt === 1 ? '21s' : '19s');
      });
      await world.drained();
      expect(seen).toEqual(['a#1', 'true', 'a#2', 'true']);
    }));

  it('is not blocked by 2,500 delayed jobs ahead of it', () =>
    withQueue(async (world) => {
      await world.send(...numbers(2500), 'good');
      let isDone = false;
      await using worker = await world.worker({ concurrency: 500 });
      await worker.run(
        (job) => (isDone = String(job.value) === 'good') || job.retry({ delay: 60_000 }),
      );
      await world.cluster.until(() => isDone, '1s');
      expect(isDone).toBe(true);
    }));

  it('is dead-lettered with its full 2 MB value when the source topic allows records that large', () =>
    withQueue(async (world) => {
      const value = Buffer.from(world.cluster.random.bytes(2_000_000));
      const configEntries = [{ name: 'max.message.bytes', value: '5000000' }];
      await world.admin.alterConfigs({
        resources: [{ type: ConfigResourceTypes.TOPIC, name: QUEUE.topic, configEntries }],
      });
      await using producer = world.kafka.producer();
      await producer.connect();
      await producer.send({ topic: QUEUE.topic, messages: [{ value }] });
      await using worker = await world.worker();
      await worker.run((job) => job.reject('No.'));
      await world.drained('10s');
      const letters = await world.deadLetters();
      expect(letters.map((letter) => letter.value === String(value))).toEqual([true]);
    }));
});

describe('a share group consumer', () => {
  it('acquires and starts no jobs while it is paused, and processes them after it is resumed', () =>
    withQueue(async (world) => {
      const seen: string[] = [];
      await using worker = await world.worker();
      await worker.run((job) => seen.push(nameOf(job)));
      worker.pause();
      await world.send('a');
      await world.cluster.sleep('10s');
      const [topic] = await world.admin.fetchShareGroupOffsets({ ...QUEUE, withRecords: true });
      expect(topic!.partitions[0]!.records.filter(({ state }) => state === 'acquired')).toEqual([]);
      expect(seen).toEqual([]);
      worker.resume();
      await world.drained('1s');
      expect(seen).toEqual(['a#1']);
    }));

  it('emits a "failed" event for each failed attempt, and retries a job up to the limit in its `attempts` option', () =>
    withQueue(async (world) => {
      await world.send('throws', 'rejects', 'hangs');
      const failures: string[] = [];
      await using worker = await world.worker({ attempts: 2, handlerTimeout: 100 });
      worker.on('failed', ({ payload: { message, error, isRejected } }) => {
        failures.push(`${nameOf(message)} ${isRejected} ${error.message}`);
      });
      await worker.run((job) => {
        if (String(job.value) === 'throws') throw new Error('No disk.');
        return String(job.value) === 'rejects' ? job.reject('No.') : new Promise(() => undefined);
      });
      await world.drained();
      expect(failures.toSorted()).toEqual([
        'hangs#1 false The record was not handled within 100 ms.',
        'hangs#2 false The record was not handled within 100 ms.',
        'rejects#1 true No.',
        'throws#1 false No disk.',
        'throws#2 false No disk.',
      ]);
    }));

  it('shares its rate limit with the other members of the group', () =>
    withQueue(async (world) => {
      const starts: number[] = [];
      const byWorker = [0, 0, 0];
      const workers = [];
      for (const at of [0, 1, 2]) {
        workers.push(await world.worker({ rateLimit: { max: 14, per: '1s' } }));
        await workers.at(-1)!.run(() => (starts.push(world.cluster.now), (byWorker[at]! += 1)));
      }
      await world.send(...numbers(140));
      await world.drained('12s');
      // At 14 jobs per second, each job must start at least a second after the job that is 14
      // places before it. The check allows 10 ms of slack, because the broker's responses reach the
      // workers with varying latency.
      const periods = starts.slice(14).map((at, first) => at - starts[first]!);
      expect(Math.min(...periods)).toBeGreaterThan(990);
      expect(Math.min(...byWorker)).toBeGreaterThan(0);
      for (const worker of workers) await worker.stop();
    }));

  it('stays within the rate limit when it is stopped and started again', () =>
    withQueue(async (world) => {
      await world.send(...numbers(10));
      let started = 0;
      const worker = await world.worker({ rateLimit: { max: 3, per: '1m' } });
      for (let run = 0; run < 2; run += 1) {
        await worker.run(() => (started += 1));
        await world.cluster.sleep('2s');
        await worker.stop();
      }
      expect(started).toBe(3);
    }));

  it('recreates the dead letter topic if it has been deleted', () =>
    withQueue(async (world) => {
      const worker = await world.worker();
      await worker.run(() => undefined);
      await worker.stop();
      await world.admin.deleteTopics({ topics: [QUEUE.deadLetters] });
      await world.send('a');
      await worker.run((job) => job.reject('No.'));
      await world.drained('10s');
      await worker.stop();
      expect(await world.deadLetters()).toHaveLength(1);
    }));
});

describe('an administrator', () => {
  it("can change a group's delivery attempt limit without disabling its dead-letter topic", () =>
    withQueue(async (world) => {
      await using worker = await world.worker();
      await worker.run((job) => job.reject('No.'));
      const configEntries = [{ name: 'share.delivery.count.limit', value: '10' }];
      await world.admin.alterConfigs({
        resources: [{ type: ConfigResourceTypes.GROUP, name: QUEUE.groupId, configEntries }],
      });
      await world.send(...numbers(10));
      await world.drained();
      expect(await world.deadLetters()).toHaveLength(10);
    }));

  it('can requeue either selected records or all records from the dead-letter topic, and a share group consumer then processes them', () =>
    withQueue(async (world) => {
      const done: string[] = [];
      let isRepaired = false;
      await using worker = await world.worker();
      await worker.run((job) => (isRepaired ? done.push(nameOf(job)) : job.reject('No.')));
      await world.send('a', 'b', 'c');
      await world.drained();
      isRepaired = true;
      const { groupId } = QUEUE;
      expect(await world.admin.retryDeadLetters({ groupId, ids: ['jobs/0/1'] })).toEqual({
        retried: ['jobs/0/1'],
        skipped: [],
      });
      expect((await world.admin.retryDeadLetters({ groupId })).retried).toEqual([
        'jobs/0/0',
        'jobs/0/2',
      ]);
      await world.drained();
      expect(done).toEqual(['b#1', 'a#1', 'c#1']);
    }));
});
