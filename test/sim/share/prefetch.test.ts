// Goal: a share consumer processes many short jobs with few requests and few state writes.
// Prefetching a job must not use up its delivery attempts, or keep other workers from processing
// it.
// Method: runs the public client API against simulated brokers, and counts requests and writes.
import { describe, expect, it } from 'vitest';
import type { ShareConsumerConfig, SharedMessage } from '../../../src/client/types.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { QUEUE, type QueueWorld, withQueue } from '../../support/queue-world.ts';
import { numbered, onShareStage, seen } from '../../support/share-stage.ts';

const THREE = { brokers: 3 };
const never = (): Promise<void> => new Promise(() => undefined);

/** Counts the frames that are sent from now on. */
function countFrames(sockets: readonly Connection[]): () => number {
  let count = 0;
  for (const socket of sockets) {
    const send = socket.send.bind(socket);
    socket.send = (...frame) => ((count += 1), send(...frame));
  }
  return () => count;
}

async function coordinatorRecords({ admin }: QueueWorld): Promise<number> {
  const ends = await admin.fetchTopicOffsets('__consumer_offsets');
  return ends.reduce((sum, { high }) => sum + Number(high), 0);
}

async function held({ admin }: QueueWorld): Promise<number> {
  const [topic] = await admin.fetchShareGroupOffsets({ ...QUEUE, withRecords: true });
  return (topic!.partitions[0]!.records ?? [])
    .filter(({ state }) => state === 'acquired')
    .reduce((sum, one) => sum + Number(one.lastOffset) - Number(one.firstOffset) + 1, 0);
}

/** Lets another worker finish the queue. Returns the jobs that were redelivered. */
async function repeated(world: QueueWorld): Promise<string[]> {
  const jobs: string[] = [];
  await using worker = await world.worker();
  await worker.run(({ value, attempt }) => attempt > 1 && jobs.push(`${String(value)}#${attempt}`));
  await world.drained('5s');
  return jobs;
}

/** Runs 1,000 no-op jobs, and counts the worker's requests and the coordinator's state writes. */
async function costs(config: Partial<ShareConsumerConfig>) {
  const counts = { requests: 0, writes: 0 };
  await withQueue(async (world) => {
    const sockets: Connection[] = [];
    await using worker = await world.worker(config, { sockets });
    let done = 0;
    await worker.run(() => (done += 1));
    await world.send('first');
    await world.drained();
    const [frames, before] = [countFrames(sockets), await coordinatorRecords(world)];
    await world.send(...numbered(1000));
    await world.drained();
    expect(done).toBe(1001);
    counts.requests = frames();
    counts.writes = (await coordinatorRecords(world)) - before;
  }, THREE);
  return counts;
}

describe('1,000 no-op jobs in a share group', () => {
  it.each([1, 10])(
    'need fewer than 70 requests and 25 state writes at concurrency %i',
    async (concurrency) => {
      const { requests, writes } = await costs({ concurrency });
      expect(requests).toBeLessThan(70);
      expect(writes).toBeLessThan(25);
    },
  );

  it('take more than 100 requests to process if prefetching is off and 10 jobs run at a time', async () => {
    const { requests, writes } = await costs({ concurrency: 10, fetchAhead: 0 });
    expect(requests).toBeGreaterThan(100);
    expect(writes).toBeGreaterThan(25);
  });
});

describe('a share group worker with short jobs', () => {
  it('releases the jobs that it prefetched behind a slow job, without using up their delivery attempts', () =>
    withQueue(async (world) => {
      await world.send(...numbered(400));
      let isStuck = false;
      const worker = await world.worker({ concurrency: 1 });
      await worker.run(({ offset }) => (isStuck = offset === '250') && never());
      await world.cluster.until(() => isStuck);
      await world.cluster.sleep(200);
      expect(await held(world)).toBe(1);
      await worker.stop({ graceMs: 0 });
      expect(await repeated(world)).toEqual([]);
    }, THREE));

  it('stops prefetching once its jobs become slow, and then holds no more than `concurrency` jobs', () =>
    withQueue(async (world) => {
      await world.send(...numbered(400));
      let last = 0;
      await using worker = await world.worker({ concurrency: 2 });
      await worker.run(({ offset }) => (last = Number(offset)) >= 250 && world.cluster.sleep(60));
      await world.cluster.until(() => last > 260);
      for (let look = 0; look < 20; look += 1) {
        expect(await held(world)).toBeLessThanOrEqual(2);
        await world.cluster.sleep(7);
      }
    }));

  it('starts the jobs in order and never runs more than `concurrency` of them at once', () =>
    withQueue(async (world) => {
      await world.send(...numbered(500));
      const started: string[] = [];
      let [atWork, most] = [0, 0];
      await using worker = await world.worker({ concurrency: 3 });
      await worker.run(async ({ value }) => {
        started.push(String(value));
        most = Math.max(most, (atWork += 1));
        await world.cluster.sleep(world.cluster.random.integer(1, 3));
        atWork -= 1;
      });
      await world.drained();
      expect([most, started]).toEqual([3, numbered(500)]);
    }));

  it('measures handlerTimeout from when a job starts, not from when it was fetched', () =>
    withQueue(async (world) => {
      await world.send(...numbered(200));
      const jobs: SharedMessage[] = [];
      await using worker = await world.worker({ concurrency: 1, handlerTimeout: 5 });
      await worker.run((job) => (jobs.push(job), world.cluster.sleep(3)));
      await world.drained();
      expect([jobs.length, jobs.some(({ signal }) => signal.aborted)]).toEqual([200, false]);
    }));

  // With 1 ms jobs, the worker stops while it still holds prefetched records. With 0 ms jobs, it
  // stops while a fetch is in flight.
  it.each([0, 1])(
    'does not increase the delivery count of prefetched records when it stops (jobs of %i ms)',
    (ms) =>
      withQueue(async (world) => {
        await world.send(...numbered(ms > 0 ? 500 : 2000));
        const jobs: SharedMessage[] = [];
        for (let round = 0; round < 6; round += 1) {
          const worker = await world.worker({ concurrency: 2 }, { brokers: [1 + (round % 3)] });
          const enough = jobs.length + 30 + 7 * round;
          await new Promise<void>((resolve) => {
            void worker.run((job) => {
              if (jobs.push(job) === enough) resolve();
              return ms > 0 && world.cluster.sleep(ms);
            });
          });
          await world.cluster.sleep(round);
          await worker.stop();
        }
        expect(jobs.filter(({ attempt }) => attempt > 1)).toHaveLength(0);
        expect(new Set(jobs.map(({ offset }) => offset)).size).toBe(jobs.length);
        expect(await repeated(world)).toEqual([]);
      }, THREE),
  );

  it('dead-letters only the job that repeatedly crashes the worker, and not the jobs fetched with it', () =>
    withQueue(async (world) => {
      await world.send(...numbered(400));
      const attempts = new Map<number, number>();
      const stop = await world.supervised({ concurrency: 1 }, ({ offset, attempt }, crash) => {
        attempts.set(Number(offset), attempt);
        return offset === '250' && crash();
      });
      await world.drained();
      await stop();
      expect(await world.deadLetters()).toMatchObject([{ value: 'j250' }]);
      const behind = [...attempts].filter(([offset]) => offset > 250);
      expect([behind.length, Math.max(...behind.map(([, attempt]) => attempt))]).toEqual([149, 2]);
    }));
});

describe('the leader of a share partition', () => {
  it('lets workers prefetch only records that are on their first delivery attempt', () =>
    onShareStage({}, async (queue) => {
      await queue.add(numbered(9));
      const member = await queue.join('m');
      const jobs = await member.fetch(1, { aheadMax: 3 });
      expect(seen(jobs)).toEqual(['j0#1', 'j1#1', 'j2#1', 'j3#1']);
      await member.tell('release', jobs.slice(0, 2));
      await member.tell('release', jobs.slice(2), { isUnstarted: true });
      expect(seen(await member.fetch(1, { aheadMax: 3 }))).toEqual(['j0#2']);
      expect(seen(await member.fetch(2, { aheadMax: 3 }))).toEqual(['j1#2', 'j2#1']);
      expect(seen(await member.fetch(1, { aheadMax: 2 }))).toEqual(['j3#1', 'j4#1', 'j5#1']);
    }));

  it('allows no prefetching if share.delivery.count.limit is 1', () =>
    onShareStage({}, async (queue) => {
      await queue.add(numbered(9));
      const member = await queue.join('m');
      await queue.configure({ 'share.delivery.count.limit': '1' });
      expect(seen(await member.fetch(1, { aheadMax: 3 }))).toEqual(['j0#1']);
    }));
});
