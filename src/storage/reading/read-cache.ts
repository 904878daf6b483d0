/**
 * Lets consumers that read a partition at about the same offset share one disk read.
 *
 * Caching starts only after a second consumer has read an offset shortly after the first, because
 * each cached read is copied into the slab pool.
 */
import type { Offset } from '../../model/ids.ts';
import { baseOffsetAt } from '../../record/batch-header.ts';
import { copyAll, type PooledBytes, type SlabPool } from '../memory/slab-pool.ts';
import type { CacheBudget, CacheMember } from './cache-budget.ts';
import type { ReadWriteLock } from './read-write-lock.ts';
import type { BatchRange } from './log-tail-cache.ts';

/**
 * The number of recent reads that are remembered in order to detect a second consumer. If this many
 * reads pass without a second consumer, caching stops.
 */
const RECENT_READS_MAX = 64;
/**
 * How many reads are cached after an offset was read twice. A single consumer does that too, when
 * it restarts or a response is dropped, so only a cache hit keeps the cache on for longer.
 */
const TRIAL_READS = 4;
const KEPT_BYTES_MAX = 8 * 1024 * 1024;

type Batches = readonly Uint8Array[];

interface SharedRead {
  readonly range: BatchRange;
  /** The read in flight, and then its cached result, which `drop` releases. */
  batches: Promise<Batches> | readonly PooledBytes[];
  /**
   * The value of `ReadWriteLock.generation` when this read finished. If the current value differs, the
   * segment files have changed and the cached result is stale. Undefined while the read is in
   * flight.
   */
  generation?: number;
  bytes: number;
}

export class ReadCache {
  /** The cached disk reads, keyed by start offset, oldest first. */
  private readonly reads = new Map<Offset, SharedRead>();
  /**
   * The start offsets and sizes of recent disk reads. Caching starts when one of these offsets is
   * read again. The list is limited to RECENT_READS_MAX reads and to as many bytes as the cache can
   * hold (KEPT_BYTES_MAX).
   */
  private readonly history: { readonly from: Offset; readonly bytes: number }[] = [];
  private historyBytes = 0;
  private readsToKeep = 0;
  private keptBytes = 0;
  private isClosed = false;
  private readonly cached: CacheMember = { release: () => this.release() };

  private readonly files: Pick<ReadWriteLock, 'generation'>;
  private readonly pool: SlabPool;
  private readonly budget: CacheBudget | undefined;

  constructor(files: Pick<ReadWriteLock, 'generation'>, pool: SlabPool, budget?: CacheBudget) {
    this.pool = pool;
    this.files = files;
    this.budget = budget;
  }

  /** Calls `readDisk` unless a usable read at this offset is cached or in flight. */
  async read(range: BatchRange, readDisk: () => Promise<Batches>): Promise<Batches> {
    const found = this.reads.get(range.from);
    if (found === undefined || !this.isReusable(found, range))
      return this.readFirst(range, readDisk);
    this.readsToKeep = RECENT_READS_MAX;
    // Copy before any `await`, during which the read could be dropped.
    const batches = 'then' in found.batches ? await found.batches : copyFirst(found.batches, range);
    // The cached read can be empty if compaction removed every record in its range. If the
    // requested range extends further, it might still contain batches, so read it from disk.
    if (batches.length === 0 && found.range.before < range.before) return readDisk();
    return partOf(batches, range);
  }

  close(): void {
    this.isClosed = true;
    this.release();
    this.budget?.forget(this.cached);
  }

  private isReusable({ generation, range }: SharedRead, wanted: BatchRange): boolean {
    const isCurrent = generation === undefined || generation === this.files.generation;
    // Reuse another consumer's read only if its size limit was at least half of this consumer's. A
    // much smaller read would return too little data and slow this consumer down.
    return isCurrent && range.bytesMax * 2 >= wanted.bytesMax;
  }

  private async readFirst(range: BatchRange, readDisk: () => Promise<Batches>): Promise<Batches> {
    if (this.history.some(({ from }) => from === range.from)) {
      this.readsToKeep = Math.max(this.readsToKeep, TRIAL_READS);
    }
    this.drop(range.from);
    const reading = readDisk();
    const read: SharedRead = { range, batches: reading, bytes: 0 };
    this.reads.set(range.from, read);
    try {
      const batches = await reading;
      read.generation = this.files.generation;
      const bytes = batches.reduce((sum, { length }) => sum + length, 0);
      this.remember(range.from, bytes);
      this.keep(read, batches, bytes);
      return batches;
    } catch (error) {
      if (this.reads.get(range.from) === read) this.reads.delete(range.from);
      throw error;
    }
  }

  private remember(from: Offset, bytes: number): void {
    this.history.push({ from, bytes });
    this.historyBytes += bytes;
    while (this.history.length > RECENT_READS_MAX || this.historyBytes > KEPT_BYTES_MAX) {
      this.historyBytes -= this.history.shift()!.bytes;
    }
  }

  private keep(read: SharedRead, batches: Batches, bytes: number): void {
    const { from } = read.range;
    if (this.reads.get(from) !== read) return;
    if (this.readsToKeep === 0 || this.isClosed) {
      this.reads.delete(from);
      return;
    }
    this.readsToKeep -= 1;
    read.batches = batches.map((batch) => this.pool.store(batch));
    read.bytes = bytes;
    this.keptBytes += bytes;
    for (const [oldest, { generation }] of this.reads) {
      if (this.keptBytes <= KEPT_BYTES_MAX) break;
      if (generation !== undefined) this.drop(oldest);
    }
    this.budget?.update(this.cached, this.keptBytes);
  }

  private drop(from: Offset): void {
    const read = this.reads.get(from);
    if (read === undefined) return;
    if (!('then' in read.batches)) for (const batch of read.batches) batch.release();
    this.keptBytes -= read.bytes;
    this.reads.delete(from);
  }

  private release(): number {
    for (const [from, { generation }] of this.reads) if (generation !== undefined) this.drop(from);
    return this.keptBytes;
  }
}

/** Copies no more of a cached read than `partOf` can return. */
function copyFirst(batches: readonly PooledBytes[], { bytesMax }: BatchRange): Batches {
  let room = bytesMax;
  const end = batches.findIndex(({ length }, at) => (room -= length) < 0 && at > 0);
  return copyAll(end === -1 ? batches : batches.slice(0, end));
}

/**
 * Selects from the cached `batches` the ones that a disk read of this range would have returned:
 * the first batch, plus the following batches that fit in `bytesMax`.
 */
function partOf(batches: Batches, { before, bytesMax }: BatchRange): Batches {
  let room = bytesMax;
  let count = 0;
  for (const batch of batches) {
    if (baseOffsetAt(batch) >= before || (count > 0 && batch.length > room)) break;
    room -= batch.length;
    count += 1;
  }
  return batches.slice(0, count);
}
