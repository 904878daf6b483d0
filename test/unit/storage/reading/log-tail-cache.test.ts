// Goal: the tail cache's limit bounds its memory, also when batches are smaller than their objects.
// Method: fills a cache with one-record batches and evicts down to a limit.
import { expect, test } from 'vitest';
import { ORIGIN } from '../../../../src/model/log-position.ts';
import { LogTailCache } from '../../../../src/storage/reading/log-tail-cache.ts';
import { EntryMaker } from '../../../support/log-entries.ts';
import { testPool } from '../../../support/slabs.ts';

test('a cache of 100 kB keeps at most 200 small batches', () => {
  const cache = new LogTailCache(ORIGIN, testPool());
  for (const entry of new EntryMaker().batches(1000)) cache.add(entry);
  cache.evict(100_000, cache.end);
  const kept = cache.between(cache.start, cache.end).length;
  expect(kept).toBeGreaterThan(100);
  expect(kept).toBeLessThanOrEqual(200);
});
