// Goal: a crash costs only the jobs that ran, and a poison job delays the others only a little.
// Method: simulated brokers. Durations are simulated time.
import { expect, it } from 'vitest';
import type { Connection } from '../../../src/platform/network.ts';
import { withQueue, type QueueWorld } from '../../support/queue-world.ts';
import { Member, numbered, onShareStage, seen } from '../../support/share-stage.ts';

const KEPT = { keepsLocks: true, lockMs: 60_000 };

it('jobs lose no attempt if the broker that forwards their fetch crashes', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(numbered(2));
    await (await queue.join('ann', 1)).fetch(2, KEPT);
    stage.cluster.kill(1);
    await stage.pause(15_000);
    expect(seen(await (await queue.join('bob', 2)).fetch())).toEqual(['j0#1', 'j1#1']);
  }));

it('jobs lose no attempt if the connection closes before their fetch response arrives', () =>
  withQueue(
    async (world) => {
      const sockets: Connection[] = [];
      const ran: string[] = [];
      await using worker = await world.worker({ attempts: 1 }, { sockets });
      await worker.run(({ value }) => ran.push(String(value)));
      await world.cluster.sleep('1s');
      // The fetch waits for one sync after the records are acknowledged, to store its locks.
      world.cluster.slowDisk(1, 100);
      await world.send(...numbered(10));
      await world.cluster.sleep(20);
      expect(ran).toEqual([]);
      for (const socket of sockets) socket.close('cut by the test');
      await world.drained();
      expect([ran.length, await world.deadLetters()]).toEqual([10, []]);
    },
    { brokers: 1 },
  ));

it('a lost fetch that is reported through another broker returns only its own jobs, once', () =>
  onShareStage({}, async (queue, stage) => {
    await queue.add(numbered(2));
    const before = await queue.join('ann', 1);
    await before.fetch(1, { ...KEPT, fetchNumber: 1 });
    await before.fetch(1, { ...KEPT, fetchNumber: 2 });
    const after = new Member(stage, 'ann', 3);
    const report = { ...KEPT, fetchNumber: 3, firstLostFetch: 2 };
    expect(seen(await after.fetch(2, report))).toEqual(['j1#1']);
    expect(await after.fetch(2, report)).toEqual([]);
  }));

it('jobs that wait for the rate limit lose no attempt if their worker crashes', () =>
  withQueue(async (world) => {
    await world.send(...numbered(12));
    const ran = new Set<string>();
    const config = { attempts: 1, concurrency: 12, rateLimit: { max: 6, per: '1m' } } as const;
    const stop = await world.supervised(config, async ({ value }, crash) => {
      ran.add(String(value));
      await world.cluster.sleep('2s');
      if (String(value) === 'j0') await crash();
    });
    await world.drained('200s');
    await stop();
    expect(ran.size).toBe(12);
  }));

/** Returns how long 200 jobs of 30 s take. The worker needs 10 s to return from a crash. */
async function durationOf(world: QueueWorld, poison?: { at: number; afterMs: number }) {
  await world.send(...numbered(200));
  const startedMs = world.cluster.now;
  const stop = await world.supervised(
    { concurrency: 50 },
    async ({ value }, crash) => {
      if (String(value) !== `j${poison?.at}`) return world.cluster.sleep('30s');
      await world.cluster.sleep(poison!.afterMs);
      await crash();
    },
    10_000,
  );
  await world.drained('2000s');
  await stop();
  return world.cluster.now - startedMs;
}

it.each([
  { at: 0, afterMs: 100, partitions: 1 },
  { at: 30, afterMs: 100, partitions: 1 },
  { at: 70, afterMs: 15_000, partitions: 1 },
  { at: 0, afterMs: 29_000, partitions: 1 },
  { at: 30, afterMs: 100, partitions: 3 },
])('200 jobs with a poison job take at most four times as long: %o', async (poison) => {
  const options = { partitions: poison.partitions, brokers: poison.partitions };
  let usualMs = 0;
  await withQueue(async (world) => void (usualMs = await durationOf(world)), options);
  await withQueue(async (world) => {
    const ms = await durationOf(world, poison);
    expect(ms).toBeLessThanOrEqual(4 * usualMs);
    expect((await world.deadLetters()).map(({ value }) => value)).toEqual([`j${poison.at}`]);
  }, options);
});

it('a job that has been postponed is no longer suspected of crashing its worker', () =>
  withQueue(async (world) => {
    await world.send('suspect');
    let [runs, finished] = [0, 0];
    const stop = await world.supervised({ attempts: 2 }, async (job, crash) => {
      if (String(job.value) === 'suspect') return (runs += 1) === 1 ? crash() : job.postpone(100);
      await world.cluster.sleep('5s');
      return (finished += 1);
    });
    await world.cluster.until(() => runs > 1, '30s');
    await world.send('slow');
    await world.cluster.until(() => finished > 0, '30s');
    await stop();
    expect(runs).toBeGreaterThan(20);
  }));

it('a member that holds other jobs gets the last attempt of an abandoned one', () =>
  onShareStage({ brokers: 1 }, async (queue) => {
    await queue.configure({ 'share.delivery.count.limit': '2' });
    await queue.add(numbered(2));
    const [busy, crashing] = [await queue.join('ann'), await queue.join('bob')];
    await busy.fetch(1, KEPT);
    await crashing.fetch(1);
    crashing.reconnect();
    expect(seen(await busy.fetch(1, KEPT))).toEqual(['j1#2']);
  }));

it.each([3, 4, 5])(
  'with %i attempts, the jobs of a crashed worker run together again',
  (attempts) =>
    withQueue(async (world) => {
      await world.send(...numbered(10));
      const stop = await world.supervised({ attempts }, async ({ attempt }, crash) => {
        await world.cluster.sleep(attempt === 1 ? '1s' : '60s');
        if (attempt === 1) await crash();
      });
      await world.drained('75s');
      await stop();
    }),
);

it.each([2, 3, 4])('with %i attempts, only the poison job becomes a dead letter', (attempts) =>
  withQueue(async (world) => {
    await world.send(...numbered(40));
    const stop = await world.supervised({ attempts }, async ({ value }, crash) => {
      await world.cluster.sleep(500);
      await (String(value) === 'j3' ? crash() : world.cluster.sleep('5s'));
    });
    await world.drained('200s');
    await stop();
    expect((await world.deadLetters()).map(({ value }) => value)).toEqual(['j3']);
  }),
);
