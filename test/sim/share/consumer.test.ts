// Goal: a share consumer behaves as docs/guides/queues.md describes.
// Method: simulated brokers and the public client API.
import { describe, expect, it } from 'vitest';
import { ConfigResourceTypes } from '../../../src/client/kafkajs-enums.ts';
import { deferred } from '../../../src/client/deferred.ts';
import type { SharedMessage } from '../../../src/client/types.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { QUEUE, withQueue } from '../../support/queue-world.ts';

const numbers = (count: number): number[] => Array.from({ length: count }, (_, at) => at);
const never = (): Promise<void> => new Promise(() => undefined);
const nameOf = ({ value, attempt }: SharedMessage): string => `${String(value)}#${attempt}`;

describe('a job handler of a share consumer', () => {
  it('receives the jobs that were queued before it started, with keys and headers', () =>
    withQueue(async (world) => {
      await using producer = world.kafka.producer();
      await producer.connect();
      const messages = [{ key: 'k', value: 'v'.repeat(500), headers: { h: 'x' } }];
      await producer.send({ topic: QUEUE.topic, messages });
      const seen: SharedMessage[] = [];
      await using worker = await world.worker();
      await worker.run((job) => seen.push(job));
      await world.drained();
      expect(seen).toHaveLength(1);
      const { topic, partition, offset, attempt, key, headers } = seen[0]!;
      expect([topic, partition, offset, attempt]).toEqual([QUEUE.topic, 0, '0', 1]);
      expect([String(key), String(headers['h'])]).toEqual(['k', 'x']);
    }));

  it('runs at most `concurrency` jobs at once, and one slow job does not block the others', () =>
    withQueue(async (world) => {
      await world.send(...numbers(40));
      const done: string[] = [];
      let [atWork, most] = [0, 0];
      const slow = deferred<void>();
      await using worker = await world.worker({ concurrency: 4 });
      await worker.run(async ({ value }) => {
        most = Math.max(most, (atWork += 1));
        await (String(value) === '0' ? slow.promise : world.cluster.sleep(1000));
        atWork -= 1;
        done.push(String(value));
      });
      await world.cluster.sleep(500);
      const [before] = await world.admin.fetchShareGroupOffsets({ ...QUEUE, withRecords: true });
      expect(before!.partitions[0]).toMatchObject({ startOffset: '0', lag: 40 });
      expect(before!.partitions[0]!.records).toMatchObject([
        { firstOffset: '0', lastOffset: '3', state: 'acquired', attempts: 1 },
      ]);
      await world.cluster.until(() => done.length === 39);
      slow.resolve();
      await world.drained();
      expect([most, new Set(done).size]).toEqual([4, 40]);
    }));

  it('is retried with growing delays if it throws, until the job is sent to the dead-letter topic', () =>
    withQueue(async (world) => {
      await world.send('bad', 'good');
      const times: number[] = [];
      await using worker = await world.worker();
      await worker.run(({ value, attempt }) => {
        if (String(value) === 'good') return;
        times.push(world.cluster.now);
        throw new Error(`declined ${attempt} times`);
      });
      await world.drained();
      const pauses = times.slice(1).map((atMs, at) => Math.round((atMs - times[at]!) / 1000));
      expect(pauses).toEqual([1, 2, 4, 8]);
      expect(await world.deadLetters()).toEqual([
        { value: 'bad', reason: expect.stringContaining('declined 5 times') },
      ]);
    }));

  it('decides the outcome of its job with its first call to ack, retry or reject, even if it throws afterward', () =>
    withQueue(async (world) => {
      await world.send('acked', 'later', 'rejected', 'final');
      const seen: string[] = [];
      const stored: boolean[] = [];
      await using worker = await world.worker();
      await worker.run(async (job) => {
        seen.push(`${nameOf(job)} after ${Math.floor((world.cluster.now - startMs) / 20_000)}`);
        const text = String(job.value);
        if (job.attempt > 1) return;
        if (text === 'final') throw Object.assign(new Error('hopeless'), { retriable: false });
        if (text === 'later') return stored.push(await job.retry({ delay: 20_000 }));
        stored.push(await (text === 'acked' ? job.ack() : job.reject('no such user')));
        throw new Error('too late to count');
      });
      const startMs = world.cluster.now;
      await world.drained();
      expect(seen.slice(4)).toEqual(['later#2 after 1']);
      expect(stored).toEqual([true, true, true]);
      expect(await world.deadLetters()).toEqual([
        { value: 'rejected', reason: expect.stringContaining('no such user') },
        { value: 'final', reason: expect.stringContaining('hopeless') },
      ]);
    }));

  it('that never finishes times out, so that its job is redelivered and the next job can start', () =>
    withQueue(async (world) => {
      await world.send('hangs', 'next');
      const jobs: SharedMessage[] = [];
      await using worker = await world.worker({ concurrency: 1, handlerTimeout: 3000 });
      await worker.run((job) => (jobs.push(job) === 1 ? never() : undefined));
      await world.drained();
      expect(jobs.map(nameOf)).toEqual(['hangs#1', 'next#1', 'hangs#2']);
      expect(String(jobs[0]!.signal.reason)).toMatch(/not handled within 3000 ms/);
      expect(await jobs[0]!.ack()).toBe(false);
    }));

  it('can run for 70 s, which exceeds the usual record lock duration, without its job being redelivered', () =>
    withQueue(async (world) => {
      await world.send('long');
      const seen: string[] = [];
      await using worker = await world.worker();
      await worker.run((job) => (seen.push(nameOf(job)), world.cluster.sleep('70s')));
      await world.drained('80s');
      expect(seen).toEqual(['long#1']);
    }));

  it('is retried after it throws a non-Error value, even if the retryDelay callback throws or returns an invalid delay', () =>
    withQueue(async (world) => {
      await world.send('a');
      const delays = [() => Number.NaN, () => -5, () => JSON.parse('{') as number];
      await using worker = await world.worker({ retryDelay: (attempt) => delays[attempt - 1]!() });
      let attempts = 0;
      await worker.run(({ attempt }) => {
        attempts = attempt;
        return attempt < 4 ? Promise.reject([null, 'text', {}][attempt - 1]) : undefined;
      });
      await world.drained();
      expect([attempts, await world.deadLetters()]).toEqual([4, []]);
    }));

  it('never receives a job from an aborted transaction', () =>
    withQueue(async (world) => {
      await using producer = world.kafka.producer({ transactionalId: 'shop' });
      await producer.connect();
      for (const end of ['abort', 'commit'] as const) {
        const transaction = await producer.transaction();
        await transaction.send({ topic: QUEUE.topic, messages: [{ value: end }] });
        await transaction[end]();
      }
      const seen: string[] = [];
      await using worker = await world.worker();
      await worker.run((job) => seen.push(nameOf(job)));
      await world.drained();
      expect(seen).toEqual(['commit#1']);
    }));
});

describe('a worker (share consumer)', () => {
  it('gives running handlers a grace period when it stops, and then releases the unfinished jobs', () =>
    withQueue(async (world) => {
      await world.send('quick', 'endless', 'untouched');
      const jobs: SharedMessage[] = [];
      const worker = await world.worker({ concurrency: 2 });
      await worker.run((job) => (jobs.push(job) === 1 ? world.cluster.sleep(1000) : never()));
      await world.cluster.until(() => jobs.length === 2);
      const startMs = world.cluster.now;
      const patient = worker.stop();
      await worker.stop({ graceMs: 5000 });
      await patient;
      expect(Math.round((world.cluster.now - startMs) / 1000)).toBe(5);
      expect(jobs.map(({ signal }) => signal.aborted)).toEqual([false, true]);
      expect((await world.admin.describeShareGroup(QUEUE.groupId)).state).toBe('Empty');
      const seen: string[] = [];
      await worker.run((job) => seen.push(nameOf(job)));
      await world.drained('2s');
      expect(seen.toSorted()).toEqual(['endless#1', 'untouched#1']);
      await worker.stop();
    }));

  it('can be stopped at any point during its startup', () =>
    withQueue(async (world) => {
      const worker = await world.worker();
      for (const afterMs of [0, 1, 2, 3, 5, 8, 13, 50, 400]) {
        const running = worker.run(() => undefined);
        await world.cluster.sleep(afterMs);
        await worker.stop();
        await running;
      }
      await worker.run(() => undefined);
      await world.send('a');
      await world.drained();
      await worker.stop();
    }));

  it('stays stopped if stop() is called while run() is still waiting for an earlier stop() to finish', () =>
    withQueue(async (world) => {
      const seen: SharedMessage[] = [];
      await using worker = await world.worker();
      await worker.run(() => undefined);
      await Promise.all([worker.stop(), worker.run((job) => seen.push(job)), worker.stop()]);
      await world.send('late');
      await world.cluster.sleep(2000);
      expect(seen.map(nameOf)).toEqual([]);
    }));

  it('ends its messages() loop when the abort signal fires, even if it has not reached any broker yet', () =>
    withQueue(async (world) => {
      await using worker = await world.worker();
      await world.cluster.kill(1);
      const aborter = new AbortController();
      let outcome: unknown;
      const note = (what: unknown): void => void (outcome = what);
      void worker.messages({ signal: aborter.signal }).next().then(note, note);
      await world.cluster.sleep(500);
      aborter.abort();
      await world.cluster.sleep(500);
      expect(outcome).toEqual({ done: true, value: undefined });
    }));

  it('with fromBeginning: false skips the jobs that were queued before it started', () =>
    withQueue(async (world) => {
      await world.send('old');
      const seen: string[] = [];
      await using worker = world.kafka.shareConsumer(QUEUE);
      await worker.subscribe({ topics: [QUEUE.topic], fromBeginning: false });
      await worker.run((job) => seen.push(nameOf(job)));
      const [offsets] = await world.admin.fetchShareGroupOffsets(QUEUE);
      expect(offsets!.partitions).toMatchObject([{ startOffset: '1' }]);
      await world.send('new');
      await world.cluster.until(() => seen.length > 0);
      expect(seen).toEqual(['new#1']);
    }));

  it('reads partitions that are added while it runs', () =>
    withQueue(async (world) => {
      const seen: number[] = [];
      await using worker = await world.worker();
      await worker.run(({ partition }) => seen.push(partition));
      await world.admin.createPartitions({ topicPartitions: [{ topic: QUEUE.topic, count: 2 }] });
      await using producer = world.kafka.producer();
      await producer.connect();
      await producer.send({ topic: QUEUE.topic, messages: [{ value: 'a', partition: 1 }] });
      await world.cluster.until(() => seen.length > 0);
      expect(seen).toEqual([1]);
    }));

  it('throws an error if its options or arguments are invalid, or if run() is called at the wrong time', () =>
    withQueue(async (world) => {
      const { kafka } = world;
      expect(() => kafka.shareConsumer(undefined as never)).toThrow(/not a valid groupId/);
      for (const wrong of [
        { concurrency: 0 },
        { fetchAhead: -1 },
        { retryDelay: 5 },
        { deadLetterTopic: true },
        { attempts: 0 },
        { rateLimit: { max: 1, per: 'soon' } },
      ]) {
        const config = { groupId: 'g', ...wrong } as never;
        expect(() => kafka.shareConsumer(config)).toThrow(Object.keys(wrong)[0]);
      }
      await using worker = kafka.shareConsumer(QUEUE);
      await expect(worker.run(() => undefined)).rejects.toThrow(/call subscribe\(\) first/);
      await expect(worker.subscribe({ topics: [/a/ as never] })).rejects.toThrow(/topic name/);
      await worker.subscribe({ topics: [QUEUE.topic] });
      await expect(worker.run({ eachMessage: never } as never)).rejects.toThrow(/a function/);
      const job = deferred<SharedMessage>();
      await worker.run((one) => (job.resolve(one), world.cluster.sleep(1000)));
      await expect(worker.run(never)).rejects.toThrow(/already running/);
      await world.send('a');
      const { retry } = await job.promise;
      expect(() => retry({ delay: 86_400_001 })).toThrow(/86400000 ms at most/);
    }));

  it('is rejected if its group id belongs to a consumer group, and does not create a dead-letter topic', () =>
    withQueue(async (world) => {
      await using consumer = world.kafka.consumer({ groupId: QUEUE.groupId });
      await consumer.connect();
      await consumer.subscribe({ topics: [QUEUE.topic] });
      await consumer.run({ eachMessage: never });
      const worker = await world.worker();
      await expect(worker.run(never)).rejects.toMatchObject({ type: 'GROUP_ID_NOT_FOUND' });
      expect(await world.admin.listTopics()).not.toContain(QUEUE.deadLetters);
    }));
});

describe('a for-await loop over jobs', () => {
  it('fetches only as many jobs as it consumes, and releases its unacknowledged jobs when the loop body throws', () =>
    withQueue(async (world) => {
      await world.send('a', 'b', 'c');
      const worker = await world.worker();
      const seen: string[] = [];
      const loop = async (): Promise<void> => {
        for await (const job of worker.messages()) {
          seen.push(nameOf(job));
          if (nameOf(job) === 'b#1') throw new Error('a fault');
          await job.ack();
          if (seen.length === 4) break;
        }
      };
      await expect(loop()).rejects.toThrow('a fault');
      await loop();
      expect(seen).toEqual(['a#1', 'b#1', 'b#2', 'c#1']);
      await world.drained('1s');
    }));

  it('has at most `concurrency` jobs in progress, and waits for them to finish when it is aborted', () =>
    withQueue(async (world) => {
      await world.send(...numbers(20));
      const worker = await world.worker({ concurrency: 3 });
      const aborter = new AbortController();
      let [open, most, done] = [0, 0, 0];
      for await (const job of worker.messages({ signal: aborter.signal })) {
        most = Math.max(most, (open += 1));
        void world.cluster.sleep(500).then(() => ((open -= 1), (done += 1), job.ack()));
        if (job.offset === '7') aborter.abort();
      }
      const [offsets] = await world.admin.fetchShareGroupOffsets(QUEUE);
      expect([most, done, offsets!.partitions[0]!.lag]).toEqual([3, 8, 12]);
    }));
});

describe('dead letters', () => {
  it('go to the topic that an earlier worker configured, even if the current worker configures none', () =>
    withQueue(async (world) => {
      for (const config of [{ deadLetterTopic: 'dlq.all' }, {}]) {
        await using worker = await world.worker(config);
        await world.send('a');
        await worker.run((job) => job.reject());
        await world.drained();
      }
      expect(await world.deadLetters('dlq.all')).toHaveLength(2);
      expect(await world.admin.listTopics()).not.toContain(QUEUE.deadLetters);
    }));

  it('reach the dead-letter topic when several workers configure that topic at the same time', () =>
    withQueue(
      async (world) => {
        const configEntries = [{ name: 'share.delivery.count.limit', value: '2' }];
        const resources = [{ type: ConfigResourceTypes.GROUP, name: 'my shop', configEntries }];
        await world.admin.alterConfigs({ resources });
        await world.send('a');
        const config = { groupId: 'my shop' };
        const workers = await Promise.all(
          [1, 2, 3].map((id) => world.worker(config, { brokers: [id] })),
        );
        const fail = ({ attempt }: SharedMessage) => Promise.reject(new Error(`no ${attempt}`));
        await Promise.all(workers.map((worker) => worker.run(fail)));
        await world.cluster.until(async () => (await world.deadLetters('dlq.my_shop')).length > 0);
        expect((await world.deadLetters('dlq.my_shop'))[0]!.reason).toContain('no 2');
      },
      { brokers: 3 },
    ));

  it('can be turned off', () =>
    withQueue(async (world) => {
      await world.send('a');
      await using worker = await world.worker({ deadLetterTopic: false });
      await worker.run((job) => job.reject());
      await world.drained();
      expect(await world.admin.listTopics()).not.toContain(QUEUE.deadLetters);
    }));

  it('cannot be sent to a topic that the worker reads, or to a topic whose name lacks the required "dlq." prefix', () =>
    withQueue(async (world) => {
      const own = await world.worker({ deadLetterTopic: QUEUE.topic });
      await expect(own.run(never)).rejects.toThrow(/its own dead letters would come back/);
      const other = await world.worker({ deadLetterTopic: 'failed' });
      await expect(other.run(never)).rejects.toThrow(/must begin with "dlq\."/);
      expect(await world.admin.listTopics()).not.toContain('failed');
    }));
});

describe('an admin', () => {
  it("can list a share group's workers, and can set, reset or delete the group's offsets once the workers have stopped", () =>
    withQueue(async (world) => {
      const { admin } = world;
      await expect(admin.describeShareGroup('none')).rejects.toMatchObject({
        type: 'GROUP_ID_NOT_FOUND',
      });
      await world.send('a', 'b', 'c');
      const worker = await world.worker();
      const round = async (): Promise<string> => {
        let seen = '';
        await worker.run(({ value }) => (seen += String(value)));
        await world.drained();
        const { members } = await admin.describeShareGroup(QUEUE.groupId);
        expect(members).toMatchObject([{ assignment: [{ topic: QUEUE.topic, partitions: [0] }] }]);
        await expect(admin.resetShareGroupOffsets(QUEUE)).rejects.toMatchObject({
          type: 'NON_EMPTY_GROUP',
        });
        await worker.stop();
        return seen;
      };
      expect(await round()).toBe('abc');
      await admin.setShareGroupOffsets({ ...QUEUE, partitions: [{ partition: 0, offset: '1' }] });
      expect(await round()).toBe('bc');
      await admin.resetShareGroupOffsets({ ...QUEUE, earliest: true });
      expect(await round()).toBe('abc');
      await admin.deleteShareGroupOffsets({ ...QUEUE, topics: [QUEUE.topic] });
      expect(await admin.fetchShareGroupOffsets(QUEUE)).toEqual([]);
      expect(await round()).toBe('abc');
    }));
});

it.each([1, 2])(
  'no job is lost or stuck while brokers die and connections break (seed %i)',
  (seed) =>
    withQueue(
      async (world) => {
        const { cluster } = world;
        const jobs = numbers(250);
        await world.send(...jobs);
        const isBad = (job: number): boolean => job % 50 === 0;
        const done = new Set<number>();
        const sockets: Connection[] = [];
        for (const id of [1, 2, 3]) {
          const config = { concurrency: 4, retryDelay: () => 300 };
          const worker = await world.worker(config, { sockets, brokers: [id] });
          await worker.run(async ({ value }) => {
            await cluster.sleep(cluster.random.integer(1, 900));
            if (isBad(Number(value))) throw new Error('poison');
            done.add(Number(value));
          });
        }
        for (let round = 0; round < 4; round += 1) {
          const victim = cluster.random.integer(1, 3);
          await cluster.sleep(cluster.random.integer(500, 2000));
          await cluster.crash(victim);
          await cluster.sleep(cluster.random.integer(500, 2500));
          await cluster.restart(victim);
          sockets.at(-1)!.close('cut by the test');
        }
        // This timeout is much shorter than the record lock duration, so the test fails if a job is
        // redelivered only when its lock expires.
        await world.drained('60s');
        expect(jobs.filter((job) => !isBad(job) && !done.has(job))).toEqual([]);
        const letters = await world.deadLetters();
        const poison = letters.filter(({ reason }) => reason.includes('poison'));
        expect(new Set(poison.map(({ value }) => Number(value)))).toEqual(
          new Set(jobs.filter(isBad)),
        );
      },
      { brokers: 3, partitions: 3, seed },
    ),
);

it.each([
  [undefined, ['committed']],
  ['read_uncommitted', ['aborted', 'committed']],
])(
  "a share consumer that sets no isolation level uses the group's share.isolation.level (here %s)",
  (level, expected) =>
    withQueue(async (world) => {
      if (level !== undefined) {
        const configEntries = [{ name: 'share.isolation.level', value: level }];
        const resources = [{ type: ConfigResourceTypes.GROUP, name: QUEUE.groupId, configEntries }];
        await world.admin.alterConfigs({ resources });
      }
      await using producer = world.kafka.producer({ transactionalId: 'jobs' });
      await producer.connect();
      for (const value of ['aborted', 'committed']) {
        const transaction = await producer.transaction();
        await transaction.send({ topic: QUEUE.topic, messages: [{ value }] });
        await (value === 'aborted' ? transaction.abort() : transaction.commit());
      }
      const seen: string[] = [];
      await using worker = await world.worker({ deadLetterTopic: false });
      await worker.run(({ value }) => seen.push(String(value)));
      await world.cluster.until(() => seen.includes('committed'));
      expect(seen).toEqual(expected);
    }),
);
