// Goal: disk syncs for producers take priority over disk syncs for compaction, but compaction is
// never starved.
import { expect, it } from 'vitest';
import { FlushScheduler } from '../../../../src/storage/disk/flush-scheduler.ts';

it.each([
  [3, 3],
  [100, 17],
])(
  'when %i client syncs and one background sync are requested, the background sync runs after %i of the client syncs',
  async (count, before) => {
    const flush = new FlushScheduler(1);
    const order: string[] = [];
    const sync = (): Promise<number> => flush.run(async () => order.push('client'));
    const first = sync();
    const background = flush.runInBackground(async () => order.push('background'));
    await Promise.all([first, background, ...Array.from({ length: count - 1 }, sync)]);
    expect(order.indexOf('background')).toBe(before);
  },
);

it("`hasClientWrites` is true while a client's write is in flight, but not during a background sync", async () => {
  const scheduler = new FlushScheduler(2);
  const seen: boolean[] = [];
  const observe = (): Promise<void> => Promise.resolve(void seen.push(scheduler.hasClientWrites));
  await scheduler.run(observe);
  await scheduler.runAtOnce(observe);
  await expect(scheduler.run(() => Promise.reject(new Error('I/O error')))).rejects.toThrow('I/O');
  await scheduler.runInBackground(observe);
  expect(seen).toEqual([true, true, false]);
});
