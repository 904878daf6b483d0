// Goal: many readers share a small cache without exceeding it or evicting each other's downloads.
// Method: 100 readers of different blocks, on a simulated clock.
import { expect, test } from 'vitest';
import { DownloadCache } from '../../../../../src/features/archive/format/download-cache.ts';
import { ConcurrencyLimiter } from '../../../../../src/base/concurrency-limiter.ts';
import { sleep } from '../../../../../src/platform/timers.ts';
import { simulatedWorld } from '../../../../support/worlds.ts';

test('100 slow readers of different blocks cause only one download each, and the cache stays within its size limit', async () => {
  const { simulation, clock, run } = simulatedWorld();
  const modules = {
    clock,
    random: simulation.random('cache'),
    pool: new ConcurrencyLimiter(8),
    failed: () => undefined,
  };
  const cache = new DownloadCache<number>(10, modules);
  let [downloads, bytesMax] = [0, 0];
  const read = async (n: number): Promise<void> => {
    const download = { key: `${n}`, bytes: 2, load: () => sleep(clock, 5).then(() => ++downloads) };
    while (cache.get(download, () => undefined) === undefined) {
      bytesMax = Math.max(bytesMax, cache.bytes);
      await sleep(clock, 2500);
    }
    cache.unpin(download.key);
  };
  await run(() => Promise.all(Array.from({ length: 100 }, (_, n) => read(n))));
  expect({ downloads, bytesMax }).toEqual({ downloads: 100, bytesMax: 10 });
});
