/** Reads a log: its newest entries from memory, the others from its files. */
import type { Offset } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { earlier, isAtOrBefore, isBefore, type Position } from '../../model/log-position.ts';
import type { SlabPool } from '../memory/slab-pool.ts';
import type { CacheBudget } from './cache-budget.ts';
import { endOffsetOf } from './find-timestamp.ts';
import type { LogReader } from './log-reader.ts';
import type { BatchRange, LogTailCache } from './log-tail-cache.ts';
import type { SegmentFiles } from '../segments/segment-files.ts';
import type { Segment } from '../segments/segment.ts';
import { ReadCache } from './read-cache.ts';

export interface LogViewModules {
  readonly reader: LogReader;
  readonly pool: SlabPool;
  readonly cacheBudget?: CacheBudget | undefined;
}

export class LogView {
  private readonly recent: LogTailCache;
  private readonly files: SegmentFiles;
  private readonly reader: LogReader;
  private readonly shared: ReadCache;

  constructor(
    recent: LogTailCache,
    files: SegmentFiles,
    { reader, pool, cacheBudget }: LogViewModules,
  ) {
    this.recent = recent;
    this.files = files;
    this.reader = reader;
    this.shared = new ReadCache(files.gate, pool, cacheBudget);
  }

  close(): void {
    this.shared.close();
  }

  isIndexLoaded(position: Position): boolean {
    const segment = this.coldSegmentAt(position);
    return segment === undefined || this.files.indexes.peek(segment) !== undefined;
  }

  async loadIndex(position: Position): Promise<void> {
    await this.files.findIndexed(() => this.coldSegmentAt(position));
  }

  /** The segment that has the entry after `position`, unless that entry is in memory. */
  private coldSegmentAt(position: Position): Segment | undefined {
    if (isAtOrBefore(this.recent.start, position)) return undefined;
    return this.files.segments.findLast((one) => isAtOrBefore(one.start, position));
  }

  /**
   * Rounds `position` down to the nearest point that is known to lie between two entries. Returns
   * undefined if no such point is known. The result can be before the start of the log.
   */
  boundaryAtOrBefore(position: Position): Position | undefined {
    if (isAtOrBefore(this.recent.start, position)) return this.recent.boundaryAtOrBefore(position);
    const segment = this.coldSegmentAt(position);
    if (segment?.index === undefined) return segment?.start;
    return segment.floor(segment.index, position).position;
  }

  boundaryAfter(
    from: Position,
    bytesMax: number,
  ): { readonly end: Position; readonly bytes: number } {
    if (isAtOrBefore(this.recent.start, from)) return this.recent.boundaryAfter(from, bytesMax);
    const segment = this.coldSegmentAt(from);
    if (segment === undefined) return { end: this.recent.start, bytes: 0 };
    const { index } = segment;
    if (index === undefined)
      return { end: earlier(segment.end, this.recent.start), bytes: segment.bytes };
    const start = segment.floor(index, from);
    const reached = segment.reach(index, from, start.filePosition, bytesMax);
    return {
      // Stop where the entries in memory begin. Beyond that, the files may still have entries that
      // were already truncated in memory.
      end: earlier(reached.position, this.recent.start),
      bytes: reached.filePosition - start.filePosition,
    };
  }

  /**
   * Returns the log entries between `from` and `upTo`. Each position must be either a boundary
   * between two entries or inside an offset gap left by compaction.
   */
  entries(from: Position, upTo: Position): readonly LogEntry[] | Promise<readonly LogEntry[]> {
    // Tell the cache that this log has a reader. Without readers, the cache stops keeping entries
    // that are already in the files.
    //
    // A caught-up follower does not count as a reader. It needs only entries that are not in the
    // files yet, and those stay in memory anyway.
    if (isBefore(from, this.files.end)) this.recent.noteRead();
    const { start } = this.recent;
    if (isAtOrBefore(start, from)) return this.recent.between(from, upTo);
    const recent = isBefore(start, upTo) ? this.recent.between(start, upTo) : [];
    const cold = this.reader.entries(from, earlier(start, upTo));
    return recent.length === 0 ? cold : cold.then((entries) => entries.concat(recent));
  }

  /**
   * Returns the batches in `range`. Older batches are read from disk, and newer ones from memory.
   *
   * `resets` returns how many times the log has been reset. If the log is reset during the disk
   * read, only the batches from disk are returned.
   */
  batches(
    range: BatchRange,
    resets: () => number,
  ): readonly Uint8Array[] | Promise<readonly Uint8Array[]> {
    this.recent.noteRead();
    if (range.from < this.recent.start.nextOffset) return this.coldBatches(range, resets);
    const batches: Uint8Array[] = [];
    this.recent.collectBatches(batches, range);
    return batches;
  }

  private async coldBatches(range: BatchRange, resets: () => number): Promise<Uint8Array[]> {
    const { before, bytesMax } = range;
    const resetsBefore = resets();
    const coldEnd: Offset = this.recent.start.nextOffset;
    const cold = { ...range, before: coldEnd < before ? coldEnd : before };
    const batches = [...(await this.shared.read(cold, () => this.reader.batches(cold)))];
    const last = batches.at(-1);
    if (last === undefined) {
      // The disk read found nothing, because compaction has removed those batches. Continue at
      // `coldEnd`, where the in-memory entries began. Use `batches` for that rather than reading
      // memory directly, because those entries might have been evicted during the disk read.
      return coldEnd < before ? [...(await this.batches({ ...range, from: coldEnd }, resets))] : [];
    }
    const isReadToMemory = endOffsetOf(last) === coldEnd;
    const isStillInMemory = resets() === resetsBefore && this.recent.start.nextOffset <= coldEnd;
    if (before > coldEnd && isReadToMemory && isStillInMemory) {
      this.recent.collectBatches(batches, { from: coldEnd, before, bytesMax });
    }
    return batches;
  }
}
