/**
 * Rewrites closed segments without the batches that the caller removes. Those batches are replaced
 * by gaps (entries that stand for a range of removed offsets), and segments whose remaining data
 * fits together are merged. The copy is written next to the log and then swapped in
 * (segment-swap.ts). Appends continue throughout.
 */
import { invariant } from '../../base/invariant.ts';
import type { Offset } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import {
  earlier,
  isAtOrBefore,
  isBefore,
  position,
  type Position,
} from '../../model/log-position.ts';
import { baseOffsetAt, lastOffsetDeltaAt, leaderEpochAt } from '../../record/batch-header.ts';
import { entryBytesOf } from '../log-write-queue.ts';
import type { LogReader } from '../reading/log-reader.ts';
import {
  LogDamage,
  NOT_COMPACTED,
  type Compacted,
  type CopyPace,
  type BatchFilter,
  type LogSettings,
  type Rewriter,
  type SegmentView,
  type LogRange,
} from '../log.ts';
import { SegmentCopy, type SegmentCopyModules } from './segment-copy.ts';
import { mayMerge } from './segment-merging.ts';
import type { NewSegment, SwapSource } from './segment-swap.ts';
import type { Segment } from './segment.ts';

type Step = () => Promise<void>;

export interface RewritingModules extends SegmentCopyModules {
  readonly reader: LogReader;
  /**
   * True if the log is replayed into a state machine, as the metadata log is. Such a log is never
   * compacted, because snapshots replace its old entries. It therefore has no offset gaps.
   */
  readonly hasStateMachine?: boolean;
  readonly settings: () => LogSettings;
  /** The position up to which the log is durable. */
  readonly synced: () => Position;
  /** Runs a file operation (`step`) with exclusive access to the log's files. */
  readonly runExclusive: (step: Step) => Promise<void>;
  /**
   * Runs a file operation (`step`). Appends can continue while it runs, but all other changes to
   * the log's files must wait.
   */
  readonly runOutsideQueue: (step: Step) => Promise<void>;
  /**
   * Runs a file operation (`step`) after all earlier changes to the log have been written to its
   * files.
   */
  readonly inOrder: (step: Step) => Promise<void>;
  /**
   * Called after the entries up to `end` were replaced in the segment files, so that the log drops
   * the old entries from its in-memory cache.
   */
  readonly swapped: (end: Position) => void;
  readonly compacted: Compacted;
}

/**
 * A function that reads log entries, starting at position `from`. It returns at least one entry.
 */
export type EntriesFrom = (from: Position) => Promise<readonly LogEntry[]>;

/**
 * The minimum size of one read while a segment is copied. It is small enough that verifying the
 * entries blocks the event loop only briefly, even if the read contains many tiny entries.
 */
export const COPY_BYTES = 64 * 1024;
/**
 * The target number of entries per read. The read size in bytes is adjusted to match, because the
 * time needed to verify a read depends mostly on its number of entries.
 */
const ENTRIES_PER_READ = 200;
const READ_BYTES_MAX = 512 * 1024;
/**
 * The maximum number of segments that are merged into one. The number is limited because truncation
 * and retention are blocked while the old segments are being deleted.
 */
const SOURCES_MAX = 32;

/** Thrown to abort a segment copy when the log is closing or the caller cancels the copy. */
class Cancelled extends Error {}

export class SegmentRewriter implements Rewriter {
  private running: Promise<unknown> | undefined;
  private isStopped = false;
  private progress: Compacted;
  private readBytes = COPY_BYTES;
  private readonly modules: RewritingModules;

  constructor(modules: RewritingModules) {
    this.modules = modules;
    this.progress = modules.compacted;
  }

  get closed(): readonly SegmentView[] {
    return this.modules.files.closed.map(viewOf);
  }

  get open(): SegmentView | undefined {
    const { open } = this.modules.files;
    return open?.spansAnOffset === true ? viewOf(open) : undefined;
  }

  closeOpen(): Promise<void> {
    const { inOrder, files } = this.modules;
    return inOrder(() => files.roll());
  }

  get hasClientWrites(): boolean {
    return this.modules.flush.hasClientWrites;
  }

  get compacted(): Compacted {
    return this.progress;
  }

  async setCompacted(compacted: Compacted): Promise<void> {
    const { runOutsideQueue, files } = this.modules;
    const before = this.progress;
    this.progress = compacted;
    try {
      // Store `this.progress` rather than the argument, because a reset or another call may change
      // it while this write is waiting.
      await runOutsideQueue(() => files.storeCompacted(this.progress));
    } catch (error) {
      if (this.progress === compacted) this.progress = before;
      throw error;
    }
  }

  /**
   * Discards the compaction progress. Called when the log is reset and refilled from another
   * replica.
   */
  reset(): void {
    this.progress = NOT_COMPACTED;
  }

  next(from: Position, committed: Position): LogRange | undefined {
    const { files, hasStateMachine, synced } = this.modules;
    if (hasStateMachine === true) return undefined;
    const limit = earlier(committed, synced());
    const found = files.closed.filter(({ end }) => isBefore(from, end) && isAtOrBefore(end, limit));
    const last = found.at(-1);
    return last && { from: found[0]!.start, to: last.end };
  }

  async scan(from: Offset, to: Position): Promise<{ batches: Uint8Array[]; next: Offset }> {
    const { files } = this.modules;
    const found = await files.findIndexed((all) => all.find(({ end }) => from < end.nextOffset));
    if (found === undefined || from < found.segment.start.nextOffset) {
      throw new LogDamage(`offset ${from} is no longer in the log`, 'gone');
    }
    const entries = await this.read(
      found.segment.floor(found.index, position(from, 0)).position,
      to,
    );
    const batches = entries.flatMap((entry) =>
      entry.kind === 'batch' && from < entry.end.nextOffset ? [entry.bytes] : [],
    );
    return { batches, next: entries.at(-1)!.end.nextOffset };
  }

  /** Most batches before `keptFrom`, which `keptOf` must remove, are not even read. */
  rewrite(
    { from, to }: LogRange,
    keptOf: BatchFilter,
    pace?: CopyPace,
    keptFrom = 0,
  ): Promise<Position | undefined> {
    return this.alone(() => {
      const candidates = this.modules.files.closed
        .filter(({ start, end }) => isAtOrBefore(from, start) && isAtOrBefore(end, to))
        .slice(0, SOURCES_MAX)
        .map(sourceOf);
      return this.replaceWith(candidates[0], (copy) =>
        this.compact(copy, candidates, keptOf, keptFrom, pace),
      );
    });
  }

  /**
   * Replaces one closed segment with a new copy, whose entries come from the `entriesFrom`
   * callback. The segment is the one that holds the entry immediately after position `at`.
   */
  async replace(at: Position, entriesFrom: EntriesFrom): Promise<void> {
    await this.alone(async () => {
      const segment = this.modules.files.closed.find(({ end }) => isBefore(at, end));
      if (segment === undefined) return;
      const source = sourceOf(segment);
      await this.replaceWith(source, async (copy) => {
        const whole = { from: segment.start, to: source.end };
        await this.forEach(whole, (entry) => copy.add(entry), entriesFrom);
        return [source];
      });
    });
  }

  /** Resolves when no rewrite is running anymore. */
  async stop(): Promise<void> {
    this.isStopped = true;
    await this.running?.catch(() => undefined);
  }

  private async alone<T>(step: () => Promise<T>): Promise<T> {
    while (this.running !== undefined) await this.running.catch(() => undefined);
    const running = step();
    this.running = running;
    try {
      return await running;
    } finally {
      this.running = undefined;
    }
  }

  /**
   * Replaces one or more segments, starting at `first`, with a single rewritten segment. The `fill`
   * callback writes the new segment and returns the old segments that it replaces. If `fill` writes
   * nothing, the old segments are kept.
   */
  private async replaceWith(
    first: SwapSource | undefined,
    fill: (copy: SegmentCopy) => Promise<readonly SwapSource[]>,
  ): Promise<Position | undefined> {
    if (this.isStopped || first === undefined) return undefined;
    const copy = new SegmentCopy(first.segment, this.modules);
    let isSwapped = false;
    try {
      const sources = await fill(copy);
      const isUnchanged = copy.bytes === 0;
      if (!isUnchanged) {
        const finished = await copy.finish(sources);
        // A copy that an older version made has only its creation time in its headers.
        if (finished.segment.untimedMs >= 0) {
          const untimedMs = Math.max(...sources.map(({ segment }) => untimedBound(segment)));
          finished.segment.untimedMs = untimedMs;
          finished.segment.writtenMs = Math.max(finished.segment.writtenMs, untimedMs);
          finished.segment.index!.dropTimesBefore(untimedMs);
        }
        isSwapped = await this.swap(finished);
      }
      return isUnchanged || isSwapped ? sources.at(-1)!.end : undefined;
    } catch (error) {
      // Retention or a log reset may have deleted the source segments while they were being read.
      const isGone = error instanceof LogDamage && error.kind === 'gone';
      if (isGone || error instanceof Cancelled) return undefined;
      throw error;
    } finally {
      if (!isSwapped) await copy.discard();
    }
  }

  /**
   * Compacts segments from `candidates` into `copy`, and returns the segments that were processed.
   *
   * Most segments of a large log need no change, so this method only reads at first. It starts
   * writing the copy when it finds a batch that must change, or a second segment to merge with the
   * first.
   */
  private async compact(
    copy: SegmentCopy,
    candidates: readonly SwapSource[],
    keptOf: BatchFilter,
    keptFrom: number,
    pace: CopyPace = () => Promise.resolve(true),
  ): Promise<readonly SwapSource[]> {
    const first = candidates[0]!.segment;
    let isCopying = false as boolean;
    const spend = async (bytes: number): Promise<void> => {
      if (!(await pace(bytes))) throw new Cancelled();
    };
    const startCopying = async (unchangedTo: Position): Promise<void> => {
      isCopying = true;
      await this.forEach({ from: first.start, to: unchangedTo }, async (entry) => {
        await copy.add(entry);
        await spend(2 * entryBytesOf(entry));
      });
    };
    const sources: SwapSource[] = [];
    for (const source of candidates) {
      const { segment: next, end } = source;
      if (next !== first) {
        const pendingBytes = isCopying ? 0 : first.bytes;
        const merge = { first, next, copyBytes: copy.bytes + pendingBytes };
        if (!mayMerge(merge, this.modules.settings())) break;
        // Stop merging if the disk might not have room to copy the next segment. The segments that
        // are already in the copy are then replaced first, which frees their space.
        if (!(await copy.hasSpaceFor(pendingBytes + next.bytes))) break;
        if (!isCopying) await startCopying(next.start);
      }
      const entriesFrom: EntriesFrom = async (at) => {
        const gap = isCopying ? this.gapAfter(at, Math.min(keptFrom, end.nextOffset)) : undefined;
        return gap === undefined ? this.read(at, end) : [gap];
      };
      const visit = async (entry: LogEntry): Promise<void> => {
        const left =
          entry.kind === 'batch' ? compactedEntryOf(entry, await keptOf(entry.bytes)) : entry;
        if (left !== entry && !isCopying) await startCopying(entry.prev);
        if (isCopying) await copy.add(left);
        await spend(entryBytesOf(entry) + (isCopying ? entryBytesOf(left) : 0));
      };
      await this.forEach({ from: next.start, to: end }, visit, entriesFrom);
      sources.push(source);
    }
    return sources;
  }

  /** A gap for the batches from `prev` to the next of Raft's entries, or at most to `endOffset`. */
  private gapAfter(prev: Position, endOffset: number): LogEntry | undefined {
    const { files } = this.modules;
    if (endOffset <= prev.nextOffset) return undefined;
    const end = position(Math.min(files.batchesEnd(prev), endOffset), 0);
    return isBefore(prev, end) ? { kind: 'gap', prev, end, term: files.termAt(end)! } : undefined;
  }

  private async forEach(
    { from, to }: LogRange,
    visit: (entry: LogEntry) => Promise<void>,
    entriesFrom: EntriesFrom = (at) => this.read(at, to),
  ): Promise<void> {
    for (let at = from; isBefore(at, to);) {
      if (this.isStopped) throw new Cancelled();
      for (const entry of await entriesFrom(at)) {
        await visit(entry);
        at = entry.end;
      }
    }
  }

  private async read(from: Position, to: Position): Promise<readonly LogEntry[]> {
    const { files, reader } = this.modules;
    const upTo = earlier(await files.reach(from, this.readBytes), to);
    if (isAtOrBefore(upTo, from)) throw new LogDamage('the log was reset during a copy', 'gone');
    const entries = await reader.entries(from, upTo);
    const bytesEach = entries.reduce((sum, entry) => sum + entryBytesOf(entry), 0) / entries.length;
    this.readBytes = Math.min(Math.max(ENTRIES_PER_READ * bytesEach, COPY_BYTES), READ_BYTES_MAX);
    return entries;
  }

  private async swap(copy: NewSegment): Promise<boolean> {
    const { files, runExclusive, runOutsideQueue, swapped } = this.modules;
    const holdsAppends = files.concernsAppends(copy.sources);
    let isSwapped = false;
    await (holdsAppends ? runExclusive : runOutsideQueue)(async () => {
      // Skip the swap if it could race with appends. A swap that involves only closed segments does
      // not block appends. But while the swap was queued, a truncation might have made one of those
      // segments the active segment again.
      if (this.isStopped || (!holdsAppends && files.concernsAppends(copy.sources))) return;
      isSwapped = await files.swap(copy);
      if (isSwapped) swapped(copy.segment.end);
    });
    return isSwapped;
  }
}

function sourceOf(segment: Segment): SwapSource {
  return { segment, end: segment.end, bytes: segment.bytes };
}

/** An index file of a segment that has timestamps folds `untimedMs` into `maxTimestampMs`. */
function untimedBound({ untimedMs, maxTimestampMs }: Segment): number {
  return untimedMs < 0 ? maxTimestampMs : untimedMs;
}

function viewOf({ start, end, bytes, createdMs, maxTimestampMs, writtenMs }: Segment): SegmentView {
  return { from: start, to: end, bytes, createdMs, maxTimestampMs, writtenMs };
}

function compactedEntryOf(
  entry: Extract<LogEntry, { kind: 'batch' }>,
  bytes: Uint8Array | undefined,
): LogEntry {
  if (bytes === entry.bytes) return entry;
  const { prev, end, term } = entry;
  if (bytes === undefined) return { kind: 'gap', prev, end, term };
  const isInPlace =
    baseOffsetAt(bytes) === baseOffsetAt(entry.bytes) &&
    lastOffsetDeltaAt(bytes) === lastOffsetDeltaAt(entry.bytes) &&
    leaderEpochAt(bytes) === leaderEpochAt(entry.bytes);
  invariant(isInPlace, 'a compacted batch keeps its offsets and its epoch');
  return { ...entry, bytes };
}
