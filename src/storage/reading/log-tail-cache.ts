/**
 * Keeps the newest entries of a log in memory, so that followers and consumers near the log end
 * need no disk reads. It holds every entry that is not on disk yet, and as many older entries as
 * the cache's memory limit allows.
 *
 * The cache can look up any entry directly, whereas the index on disk is sparse. `MemoryLog` uses
 * an instance that never evicts entries.
 *
 * It owns the pooled bytes of its batches, and readers get copies. Only `evict` releases them,
 * because only entries in the log's files are sure to have left the write queue and the journal.
 * An entry that is removed in any other way is moved out of the pool, and stays readable.
 */
import { invariant } from '../../base/invariant.ts';
import type { Offset } from '../../model/ids.ts';
import { entryBytesOf } from '../log-write-queue.ts';
import { PooledEntry } from '../memory/pooled-entry.ts';
import { copyAll, type PooledBytes, type SlabPool } from '../memory/slab-pool.ts';
import { partOf } from '../../model/compaction-gap-entry.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import {
  isAtOrBefore,
  isBefore,
  isSamePosition,
  position,
  type Position,
} from '../../model/log-position.ts';

/**
 * Used to decide whether a log still has readers. If the bytes appended since the last read exceed
 * the cache size times this factor, the log is assumed to have none. For example, with a 1 MiB
 * cache, the threshold is 16 MiB. Even a slow follower reads more often than that.
 */
const MISSED_CACHES_MAX = 16;
/**
 * What an entry costs beyond its bytes: the objects that describe it.
 * That is several times the size of a batch with one small record.
 */
const ENTRY_OVERHEAD_BYTES = 512;
/** Comes after all of Raft's own entries at an offset. */
const ORDINAL_MAX = 2 ** 30 - 1;

type TailEntry = Exclude<LogEntry, { kind: 'batch' }> | PooledEntry;

export class LogTailCache {
  /**
   * `entries[head]` is the oldest entry that is kept. The slots before it are removed periodically,
   * in bulk.
   */
  private entries: (TailEntry | undefined)[] = [];
  /** `totals[i]` is the number of bytes up to and including `entries[i]`. */
  private totals: number[] = [];
  private head = 0;
  private startsAt: Position;
  private droppedBytes = 0;
  /**
   * The running total of entry bytes, including dropped entries. It equals the last element of
   * `totals`, or `droppedBytes` if `totals` is empty.
   */
  private totalBytes = 0;
  /**
   * The number of bytes appended since the last read of the log. Both cache reads and disk reads
   * reset it.
   */
  private unreadBytes = 0;
  private wasRead = false;
  private readonly pool: SlabPool;

  constructor(start: Position, pool: SlabPool) {
    this.pool = pool;
    this.startsAt = start;
  }

  /** Where the oldest entry begins. Equals `end` if there is none. */
  get start(): Position {
    return this.startsAt;
  }

  get end(): Position {
    return this.entries.at(-1)?.end ?? this.startsAt;
  }

  /** The memory that the entries take. */
  get bytes(): number {
    const count = this.entries.length - this.head;
    return this.totalBytes - this.droppedBytes + count * ENTRY_OVERHEAD_BYTES;
  }

  /** The size of the entries that end after `position`. */
  bytesAfter(position: Position): number {
    const first = this.indexAfter(position);
    return first === this.entries.length ? 0 : this.totalBytes - this.totalBefore(first);
  }

  noteRead(): void {
    this.wasRead = true;
    this.unreadBytes = 0;
  }

  /**
   * True if the log seems to have a reader, so that its newest entries are worth caching. False
   * once too many bytes have been appended without a read, which is typical on a follower. The
   * limit is `cacheBytes` if the log has never been read, and a multiple of `cacheBytes` otherwise.
   */
  hasReader(cacheBytes: number): boolean {
    return this.unreadBytes <= cacheBytes * (this.wasRead ? MISSED_CACHES_MAX : 1);
  }

  /** Returns the entry to write in place of `given`, whose buffer can then be freed. */
  add(given: LogEntry, writtenMs?: number): LogEntry {
    const entry = given.kind === 'batch' ? new PooledEntry(given, this.pool, writtenMs) : given;
    const bytes = entryBytesOf(entry);
    this.totalBytes += bytes;
    this.unreadBytes += bytes;
    this.totals.push(this.totalBytes);
    this.entries.push(entry);
    return entry;
  }

  /** Gives up all pooled memory. The entries stay readable. */
  unpool(): void {
    this.unpoolFrom(this.head);
  }

  /** Drops everything. The log now ends at `at`. */
  restart(at: Position): void {
    this.unpool();
    this.entries = [];
    this.totals = [];
    this.head = 0;
    this.droppedBytes = 0;
    this.totalBytes = 0;
    this.startsAt = at;
  }

  truncate(to: Position): void {
    if (isAtOrBefore(to, this.startsAt)) {
      this.restart(to);
      return;
    }
    const length = this.indexAfter(to);
    const split = this.entries[length];
    this.unpoolFrom(length);
    this.entries.length = length;
    this.totals.length = length;
    this.totalBytes = this.totals.at(-1) ?? this.droppedBytes;
    const part = split && partOf(split, split.prev, to);
    if (part !== undefined) this.add(part);
    invariant(isSamePosition(this.end, to), 'a log is cut at a boundary');
  }

  /**
   * Evicts the oldest entries until the cache holds at most `bytesMax` bytes. Entries that end
   * after `upTo` are never evicted, so the cache can remain above the limit.
   */
  evict(bytesMax: number, upTo: Position): void {
    while (this.head < this.entries.length && this.bytes > bytesMax) {
      const oldest = this.entries[this.head]!;
      if (isBefore(upTo, oldest.end)) break;
      if (oldest.kind === 'batch') oldest.pooled.release();
      this.dropOldest(oldest);
    }
    this.compact();
  }

  /** Drops every entry that ends at or before `position`. */
  dropThrough(position: Position): void {
    while (
      this.head < this.entries.length &&
      isAtOrBefore(this.entries[this.head]!.end, position)
    ) {
      const oldest = this.entries[this.head]!;
      if (oldest.kind === 'batch') oldest.pooled.unpool();
      this.dropOldest(oldest);
    }
    if (this.head === this.entries.length && isBefore(this.startsAt, position))
      this.restart(position);
    this.compact();
  }

  /**
   * Returns the greatest known entry boundary at or before `position`, which must not be before
   * `start`.
   */
  boundaryAtOrBefore(position: Position): Position {
    invariant(isAtOrBefore(this.startsAt, position), 'the cache reaches back to the position');
    const after = this.indexAfter(position);
    return after === this.head ? this.startsAt : this.entries[after - 1]!.end;
  }

  /**
   * Returns the end and the size of the longest range of whole entries that starts at `from` and
   * fits in `bytesMax`. The range always has at least one entry.
   *
   * `from` must be in `[start, end)`.
   */
  boundaryAfter(
    from: Position,
    bytesMax: number,
  ): { readonly end: Position; readonly bytes: number } {
    const first = this.indexAfter(from);
    invariant(first < this.entries.length, 'there is an entry after the boundary');
    const before = this.totalBefore(first);
    let low = first;
    let high = this.entries.length - 1;
    while (low < high) {
      const middle = (low + high + 1) >>> 1;
      if (this.totals[middle]! - before <= bytesMax) low = middle;
      else high = middle - 1;
    }
    return { end: this.entries[low]!.end, bytes: this.totals[low]! - before };
  }

  /**
   * Returns the entries in `(from, upTo]`. Both bounds must be within `[start, end]`, and must lie
   * between two entries or inside a gap left by compaction.
   */
  between(from: Position, upTo: Position): LogEntry[] {
    invariant(isAtOrBefore(this.startsAt, from), 'the cache has the first entry that is read');
    const behind = this.indexAfter(upTo);
    const found = copiesOf(this.entries.slice(this.indexAfter(from), behind) as TailEntry[]);
    const [first] = found;
    if (first !== undefined) found[0] = partOf(first, from, upTo) ?? first;
    const next = this.entries[behind];
    const part = next && partOf(next, from, upTo);
    if (part !== undefined) found.push(part);
    return found;
  }

  /**
   * Appends the batches with offsets in `[from, before)` to `batches`, as long as their total size
   * stays within `bytesMax`. If `batches` is empty, the first batch is added regardless of its
   * size.
   */
  collectBatches(batches: Uint8Array[], wanted: BatchRange): void {
    let room = wanted.bytesMax;
    for (const batch of batches) room -= batch.length;
    const found: PooledBytes[] = [];
    const first = this.indexAfter(position(wanted.from, ORDINAL_MAX));
    for (let i = first; i < this.entries.length; i += 1) {
      const entry = this.entries[i]!;
      if (entry.prev.nextOffset >= wanted.before) break;
      if (entry.kind !== 'batch' || entry.end.nextOffset <= wanted.from) continue;
      if (batches.length + found.length > 0 && entry.pooled.length > room) break;
      room -= entry.pooled.length;
      found.push(entry.pooled);
    }
    for (const batch of copyAll(found)) batches.push(batch);
  }

  private unpoolFrom(index: number): void {
    for (const entry of this.entries.slice(index))
      if (entry?.kind === 'batch') entry.pooled.unpool();
  }

  private dropOldest(oldest: LogEntry): void {
    this.droppedBytes = this.totals[this.head]!;
    this.startsAt = oldest.end;
    this.entries[this.head] = undefined;
    this.head += 1;
  }

  private compact(): void {
    if (this.head < 64 || this.head * 2 < this.entries.length) return;
    this.entries = this.entries.slice(this.head);
    this.totals = this.totals.slice(this.head);
    this.head = 0;
  }

  private totalBefore(index: number): number {
    return index === this.head ? this.droppedBytes : this.totals[index - 1]!;
  }

  /**
   * The index of the first entry that ends after `position`. Uses an exponential search from the
   * end, because most positions are near it and older entries are no longer in the CPU cache.
   */
  private indexAfter(position: Position): number {
    let low = this.head;
    let high = this.entries.length;
    for (let step = 1; high - step >= low; step *= 2) {
      if (isAtOrBefore(this.entries[high - step]!.end, position)) low = high - step + 1;
      else high -= step;
    }
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isAtOrBefore(this.entries[middle]!.end, position)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function copiesOf(entries: readonly TailEntry[]): LogEntry[] {
  const pooled: PooledBytes[] = [];
  for (const entry of entries) if (entry.kind === 'batch') pooled.push(entry.pooled);
  const copies = copyAll(pooled);
  let next = 0;
  return entries.map((entry) => {
    if (entry.kind !== 'batch') return entry;
    const { prev, end, term } = entry;
    return { kind: 'batch', prev, end, term, bytes: copies[next++]!, writtenMs: entry.writtenMs };
  });
}

export interface BatchRange {
  readonly from: Offset;
  readonly before: Offset;
  /** The maximum total size of the batches. The first batch may exceed it. */
  readonly bytesMax: number;
}
