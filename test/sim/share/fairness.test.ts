// Goal: new jobs and due retries both progress, and retries run in the order in which they fell due.
// Method: simulated brokers. Durations are simulated time.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { QUEUE, withQueue } from '../../support/queue-world.ts';
import { numbered, onShareStage, seen, type Job } from '../../support/share-stage.ts';
import { A } from '../../support/transaction-stage.ts';

it.each([
  { max: 5, partitions: 1, brokers: 1 },
  { max: 1, partitions: 1, brokers: 1 },
  // In these, every second or third fetch is returned because of the limit.
  { max: 5, partitions: 2, brokers: 1 },
  { max: 20, partitions: 3, brokers: 3 },
  { max: 10, partitions: 4, brokers: 5 },
  { max: undefined, partitions: 1, brokers: 1 },
])('new jobs run although postponed ones are always due: %o', ({ max, ...options }) =>
  withQueue(async ({ cluster, kafka }) => {
    const jobs = kafka.topic<string>(QUEUE.topic);
    const sendToEach = async (value: string, count: number): Promise<void> => {
      for (let partition = 0; partition < options.partitions; partition += 1) {
        await jobs.send(Array.from({ length: count }, () => ({ value, partition })));
      }
    };
    await sendToEach('postponed', 40);
    await sendToEach('other', 10);
    let others = 0;
    const limit = max && { rateLimit: { max, per: 1000 } };
    await using worker = jobs.worker({ groupId: QUEUE.groupId, ...limit });
    await worker.run(async (job) => {
      if (job.value === 'other') return (others += 1);
      if (!max) await cluster.sleep('2s');
      return job.postpone(500);
    });
    // New jobs get half of the rate, and this allows half as long again.
    const boundMs = (3 * 50 * options.partitions * 1000) / (max ?? 5);
    await cluster.until(() => others === 10 * options.partitions, boundMs);
  }, options),
);

it.each([{}, { concurrency: 1 }, { rateLimit: { max: 3, per: 100 } }])(
  'retries start in the order in which they fell due: %o',
  (config) =>
    withQueue(async (world) => {
      const dueSeconds = Array.from({ length: 30 }, (_, at) => 10 + ((at * 7) % 30));
      await world.send(...dueSeconds);
      const started: number[] = [];
      await using worker = await world.worker(config);
      await worker.run((job) => {
        const seconds = Number(job.value);
        if (started.push(seconds) <= 30) void job.postpone(seconds * 2000);
      });
      await world.cluster.until(() => started.length === 30);
      worker.pause();
      await world.cluster.sleep('90s');
      worker.resume();
      await world.drained();
      expect(started.slice(30)).toEqual(dueSeconds.toSorted((a, b) => a - b));
    }),
);

it('a new leader keeps the order of the retries that fell due', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(numbered(3));
    const member = await queue.join('ann');
    for (const job of await member.fetch()) {
      await member.tell('release', [job], { afterMs: 3000 - 1000 * job.offset });
    }
    await stage.pause(5000);
    await stage.lead(A, 1);
    const next = async () => seen(await member.fetch(1, { waitMsMax: 3000 }))[0];
    expect([await next(), await next(), await next()]).toEqual(['j2#2', 'j1#2', 'j0#2']);
  }));

it('due retries beyond the limit on record locks leave room for new jobs', () =>
  onShareStage({ brokers: 1 }, async (queue, stage) => {
    await queue.configure({ 'share.partition.max.record.locks': '10' });
    await queue.add(numbered(31));
    const member = await queue.join('ann');
    for (let round = 0; round < 3; round += 1) {
      await member.tell('release', await member.fetch(10), { afterMs: 1000 });
    }
    await stage.pause(2000);
    expect(seen(await member.fetch(12))).toContain('j30#1');
  }));

it("beside 5,000 jobs of a capped customer, the others' jobs start within seconds", () =>
  withQueue(async (world) => {
    const { cluster } = world;
    await world.send(...Array<string>(5000).fill('large'));
    let [running, others] = [0, 0];
    await using worker = await world.worker();
    await worker.run(async (job) => {
      if (String(job.value) === 'small') return (others += 1);
      // Unlike in the guide, all of them are due again at once.
      if (running >= 2) return void job.postpone(1);
      running += 1;
      await cluster.sleep('1s');
      return (running -= 1);
    });
    for (let sent = 1; sent <= 3; sent += 1) {
      await world.send('small');
      await cluster.until(() => others === sent, sent === 1 ? '5s' : '1s');
    }
  }));

const STEP_MS = 100;
const LOCK_MS = 250;
const ATTEMPTS = 5;
const mix = fc.record({
  jobs: fc.array(
    fc.record({
      // What happens in every delivery of the job.
      outcome: fc.constantFrom('done', 'postponed', 'postponed', 'failed', 'abandoned'),
      afterMs: fc.constantFrom(0, 50, 400, 1500),
    }),
    { minLength: 20, maxLength: 40 },
  ),
  batchSize: fc.integer({ min: 1, max: 40 }),
  recordsMax: fc.integer({ min: 1, max: 12 }),
  // With a rate limit, how many jobs of each fetch may start. The others are returned.
  permits: fc.option(fc.constantFrom([1], [1, 0], [3, 0, 0], [12, 0], [2, 1, 0]), { freq: 2 }),
});

it('under any mix of outcomes, a due job waits only for those ahead of it, and as many of the other kind', () =>
  fc.assert(
    fc.property(mix, ({ jobs, batchSize, recordsMax, permits }) =>
      onShareStage({ brokers: 1 }, async (queue, stage) => {
        const member = await queue.join('ann');
        const unsent = numbered(jobs.length);
        /** For each unfinished job, when it is due, and the starts and idle steps since then. */
        const waiting = new Map<number, { dueMs: number; passedBy: number; isSuspect: boolean }>();
        const wait = (offset: number, ms: number, isSuspect = false) =>
          waiting.set(offset, { dueMs: stage.simulation.now + ms, passedBy: 0, isSuspect });
        /** A worker holds few suspects at once, so the others may wait until their locks expire. */
        let heldUntilMs = 0;
        const run = async (job: Job): Promise<void> => {
          const { outcome, afterMs } = jobs[job.offset]!;
          const isPostponed = outcome === 'postponed';
          if (outcome === 'done') await member.tell('accept', [job]);
          else if (outcome !== 'abandoned') {
            await member.tell('release', [job], { afterMs, isPostponed });
          }
          if (outcome === 'done' || job.attempt === ATTEMPTS) waiting.delete(job.offset);
          else if (outcome === 'abandoned') wait(job.offset, LOCK_MS, true);
          else wait(job.offset, afterMs);
          if (outcome === 'abandoned' && job.attempt > 1)
            heldUntilMs = stage.simulation.now + LOCK_MS;
        };
        // Abandoned jobs go first, until their attempts are used up.
        const abandoned = jobs.filter(({ outcome }) => outcome === 'abandoned').length;
        const bound = 2 * (jobs.length + recordsMax) + abandoned * (ATTEMPTS - 1);
        for (let step = 0, total = 0; total < 2 * bound; step += 1) {
          const batch = unsent.splice(0, batchSize);
          if (batch.length > 0) await queue.add(batch);
          for (const value of batch) wait(Number(value.slice(1)), 0);
          const fetched = await member.fetch(recordsMax, { lockMs: LOCK_MS, waitMsMax: 10 });
          const allowed = permits?.[step % permits.length] ?? recordsMax;
          const returned = fetched.splice(allowed).toSorted((a, b) => a.offset - b.offset);
          if (returned.length > 0) await member.tell('release', returned, { isUnstarted: true });
          const passed = allowed === 0 ? 0 : Math.max(1, fetched.length);
          total += passed;
          for (const one of waiting.values()) {
            const dueMs = one.isSuspect ? Math.max(one.dueMs, heldUntilMs) : one.dueMs;
            if (dueMs <= stage.simulation.now) one.passedBy += passed;
          }
          await Promise.all(fetched.map(run));
          expect([...waiting].filter(([, one]) => one.passedBy > bound)).toEqual([]);
          await stage.pause(STEP_MS);
        }
      }),
    ),
    { numRuns: 25 },
  ));
