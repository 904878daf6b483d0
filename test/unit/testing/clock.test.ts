// Goal: the application under test can use the test cluster's clock. Method: an application sends a
// delayed reminder, both in a `startCluster` cluster and in a `simulate` cluster.
import { afterEach, expect, it, vi } from 'vitest';
import { logLevel } from '../../../src/client/index.ts';
import { simulate, startCluster, type ClusterClock } from '../../../src/testing/index.ts';

/** Uses injectable time functions, as a testable application would. */
function remind(
  { setTimeout, now }: Pick<ClusterClock, 'setTimeout' | 'now'>,
  send: (atMs: number) => void,
): void {
  setTimeout(() => send(now()), 24 * 3_600_000);
}

const DAY_MS = 24 * 3_600_000;

afterEach(() => {
  vi.useRealTimers();
});

it("`advance` moves a test cluster's clock forward and fires the timers that become due", async () => {
  await using cluster = await startCluster({ brokers: 1 });
  const { clock } = cluster;
  const startMs = clock.now();
  expect(Math.abs(startMs - Date.now())).toBeLessThan(1000);
  const sent: number[] = [];
  remind(clock, (atMs) => sent.push(atMs));
  const slept = clock.sleep('2d');
  const ticking = clock.setInterval(() => sent.push(0), 3_600_000);
  clock.clearTimeout(clock.setTimeout(() => sent.push(-1), 1000));
  clock.clearInterval(ticking);
  await cluster.advance('23h');
  expect(sent).toEqual([]);
  await cluster.advance('2h');
  expect(sent).toEqual([expect.any(Number)]);
  expect(sent[0]! - startMs).toBeGreaterThanOrEqual(DAY_MS);
  await cluster.advance('1d');
  await slept;
});

it('the clock of a simulate() cluster advances, and its timers fire, while the test sleeps', async () => {
  await simulate({ brokers: 1 }, async (cluster) => {
    const sent: number[] = [];
    const startMs = cluster.clock.now();
    remind(cluster.clock, (atMs) => sent.push(atMs));
    const ticks: string[] = [];
    const ticking = cluster.clock.setInterval((text) => ticks.push(text), 100, 'tick');
    await cluster.clock.sleep(350);
    cluster.clock.clearInterval(ticking);
    await cluster.sleep(1000);
    expect(ticks).toEqual(['tick', 'tick', 'tick']);
    await cluster.advance('1d');
    expect(sent[0]! - startMs).toBeGreaterThanOrEqual(DAY_MS);
  });
});

it.each([1, 3])(
  '`advance` neither repeats a finished job nor makes its worker warn (%i brokers)',
  (brokers) =>
    simulate({ brokers, seed: 1, topics: { jobs: 1 } }, async (cluster) => {
      const warnings: string[] = [];
      const kafka = cluster.kafka({
        logLevel: logLevel.WARN,
        logCreator:
          () =>
          ({ log }) =>
            void warnings.push(log.message),
      });
      const jobs = kafka.topic<number>('jobs');
      const done: number[] = [];
      let finished = Promise.withResolvers<void>();
      await jobs.worker({ groupId: 'workers' }).run(({ value }) => {
        done.push(value);
        finished.resolve();
      });
      for (const value of [0, 1, 2]) {
        finished = Promise.withResolvers<void>();
        await Promise.all([jobs.send({ value }), finished.promise]);
        await cluster.advance('1d');
        await cluster.sleep('20s');
      }
      expect({ done, warnings }).toEqual({ done: [0, 1, 2], warnings: [] });
    }),
);

it("brokers and clients keep running under Vitest's fake timers", async () => {
  await using cluster = await startCluster({ topics: { orders: 1 } });
  vi.useFakeTimers({ toFake: ['Date', 'setTimeout', 'clearTimeout', 'setInterval'] });
  const sent: number[] = [];
  remind({ setTimeout: setTimeout as never, now: () => Date.now() }, (atMs) => sent.push(atMs));
  await using producer = cluster.kafka().producer();
  await producer.connect();
  await cluster.kill(await cluster.leaderOf('orders'));
  await producer.send({ topic: 'orders', messages: [{ value: 'tea' }] });
  await cluster.advance('1d');
  await vi.advanceTimersByTimeAsync(DAY_MS);
  expect(sent).toHaveLength(1);
});
