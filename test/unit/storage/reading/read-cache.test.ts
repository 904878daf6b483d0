// Goal: consumers of the same partition share disk reads through a small cache, and each gets the
// same batches as it would without the cache.
// Method: a fake disk that counts reads. segmented-log.test.ts also tests the cache, with every
// offset and size limit.
import { describe, expect, it } from 'vitest';
import { offset } from '../../../../src/model/ids.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../../../src/record/batch-header.ts';
import { CacheBudget } from '../../../../src/storage/reading/cache-budget.ts';
import { ReadCache } from '../../../../src/storage/reading/read-cache.ts';
import { EntryMaker } from '../../../support/log-entries.ts';
import { testPool } from '../../../support/slabs.ts';

const ENTRIES = new EntryMaker().batches(400);
const BATCHES = ENTRIES.flatMap((entry) => (entry.kind === 'batch' ? [entry.bytes] : []));
const LARGEST = Math.max(...BATCHES.map(({ length }) => length));
const END = offset(BATCHES.length);

class Disk {
  readonly files = { generation: 0 };
  readonly budget = new CacheBudget(1 << 20);
  readonly shared = new ReadCache(this.files, testPool(), this.budget);
  reads = 0;
  fails = false;

  async read(from: number, { bytesMax = LARGEST * 10, before = END } = {}) {
    return this.shared.read({ from: offset(from), before, bytesMax }, async () => {
      this.reads += 1;
      await Promise.resolve();
      if (this.fails) throw new Error('the disk failed');
      const found: Uint8Array[] = [];
      let room = bytesMax;
      for (const batch of BATCHES.slice(from, before)) {
        if (found.length > 0 && batch.length > room) break;
        room -= batch.length;
        found.push(batch);
      }
      return found;
    });
  }

  /** Reads the whole log, and returns the offsets. */
  async consume(bytesMax?: number): Promise<number[]> {
    const offsets: number[] = [];
    while (offsets.length < END) {
      const batches = await this.read(offsets.length, bytesMax === undefined ? {} : { bytesMax });
      // Use plain `if` checks here, because calling `expect` for each of 400,000 reads would make
      // the test slow.
      if (batches.length === 0) expect.fail(`nothing was read at ${offsets.length}`);
      for (const batch of batches) {
        if (lastOffsetDeltaAt(batch) !== 0) expect.fail(`${baseOffsetAt(batch)} has more records`);
        offsets.push(baseOffsetAt(batch));
      }
    }
    return offsets;
  }
}

describe('consumers of one partition', () => {
  it('share their disk reads when they fetch from the same offset', async () => {
    const disk = new Disk();
    await disk.consume();
    const alone = disk.reads;
    const all = await Promise.all(Array.from({ length: 1000 }, () => disk.consume()));
    expect(disk.reads).toBe(2 * alone);
    for (const offsets of all) expect(offsets).toEqual(BATCHES.map((_, i) => i));
  });

  it('cause few extra disk reads when one is slightly behind the other', async () => {
    const disk = new Disk();
    const first = disk.consume();
    for (let turn = 0; turn < 30; turn += 1) await Promise.resolve();
    await Promise.all([first, disk.consume()]);
    expect(disk.reads).toBeLessThan(55);
  });

  it('are not assumed for long when a single consumer repeats one read', async () => {
    const disk = new Disk();
    await disk.read(0);
    await disk.consume();
    expect(disk.budget.bytes).toBeLessThanOrEqual(4 * 10 * LARGEST);
  });

  it.each([
    { distanceMiB: 4, isCached: true },
    { distanceMiB: 20, isCached: false },
  ])(
    'share cached reads only if they are close together in the log (here $distanceMiB MiB apart)',
    async ({ distanceMiB, isCached }) => {
      const budget = new CacheBudget(1 << 30);
      const shared = new ReadCache({ generation: 0 }, testPool(), budget);
      const batches = [new Uint8Array(1 << 20)];
      const read = (from: number): Promise<unknown> =>
        shared.read({ from: offset(from), before: END, bytesMax: 1 << 20 }, () =>
          Promise.resolve(batches),
        );
      for (let from = 0; from < distanceMiB; from += 1) await read(from);
      await read(0);
      expect(budget.bytes > 0).toBe(isCached);
    },
  );

  it('each get their own result when they concurrently read from the same offset up to different end offsets', async () => {
    const shared = new ReadCache({ generation: 0 }, testPool());
    const batch = BATCHES[7]!;
    const read = (before: number): Promise<readonly Uint8Array[]> =>
      shared.read({ from: offset(3), before: offset(before), bytesMax: LARGEST }, () =>
        Promise.resolve(before > 7 ? [batch] : []),
      );
    expect(await Promise.all([read(5), read(9), read(5)])).toEqual([[], [batch], []]);
  });

  it('each get the amount of data that they requested when they read from the same offset at once', async () => {
    const disk = new Disk();
    const [large, small, early, larger] = await Promise.all([
      disk.read(0),
      disk.read(0, { bytesMax: LARGEST * 2 }),
      disk.read(0, { before: offset(1) }),
      disk.read(0, { bytesMax: LARGEST * 50 }),
    ]);
    expect(large.length).toBeGreaterThan(5);
    expect(small.length).toBeLessThan(large.length);
    expect(early).toHaveLength(1);
    expect(larger.length).toBeGreaterThan(large.length);
  });

  it('do not reuse a cached read if the log files have changed or the read failed', async () => {
    const disk = new Disk();
    for (let i = 0; i < 3; i += 1) await disk.read(0);
    expect(disk.reads).toBe(2);
    disk.files.generation += 1;
    disk.fails = true;
    await expect(Promise.all([disk.read(0), disk.read(0)])).rejects.toThrow('failed');
    disk.fails = false;
    await disk.read(0);
    expect(disk.reads).toBe(4);
  });

  it('use no read cache memory until a second consumer reads the partition', async () => {
    const disk = new Disk();
    await disk.consume();
    expect(disk.budget.bytes).toBe(0);
    await disk.consume();
    expect(disk.budget.bytes).toBeGreaterThan(0);
    disk.budget.releaseIdle();
    disk.budget.releaseIdle();
    expect(disk.budget.bytes).toBe(0);
  });
});
