/**
 * The interface to the log of one partition. `SegmentedLog` implements it on disk, and `MemoryLog`
 * in memory. Both pass the same tests (test/contract/log.cases.ts).
 *
 * Changes (`append`, `truncate`, `reset`) are visible in memory immediately, and reach the disk
 * later in call order. Only one disk write is in flight at a time. Changes that are made during a
 * write go into the next write. After each sync, the log calls its listener's `persisted` method
 * once.
 *
 * If a write or sync fails, the log fails permanently. It reports the failure once and drops all
 * later changes.
 */
import { offset, type Offset, type Term } from '../model/ids.ts';
import type {
  DeletedRecords,
  Configuration,
  LogBase,
  LogEntry,
  RecoveredLog,
} from '../model/log-entry.ts';
import type { Position } from '../model/log-position.ts';

export interface LogListener {
  /**
   * Called when the log starts to write the entries up to `end` to disk. An in-memory log never
   * calls this.
   */
  writing?(end: Position): void;
  /**
   * Called when the log is durable up to `position`. `term` is the term of the last durable entry.
   * This is never called for entries that were truncated while they were being written.
   */
  persisted(position: Position, term: Term): void;
  /**
   * Called when a reset of the log is durable. `base` is the position at which the log now starts.
   */
  reset(base: LogBase): void;
  /**
   * Called when retention has advanced the start of the log to `base`, once the new start is
   * durable.
   */
  baseMoved(base: LogBase, logStartOffset: Offset): void;
  failed(reason: string, isDamaged: boolean): void;
  /**
   * Called when the log has data to write but the disk is full. The log keeps retrying the write,
   * and `Log.obstacle` describes the problem.
   */
  isOutOfSpace?(): void;
}

export interface Log {
  /** The state that `open` recovered. */
  readonly recovered: RecoveredLog;
  readonly base: LogBase;
  readonly lastPosition: Position;
  readonly syncedPosition: Position;
  readonly logStartOffset: Offset;
  /**
   * True if DeleteRecords has set the log start offset, and not retention. The other replicas must
   * repeat such a deletion, so this survives a restart.
   */
  readonly isTrimmed: boolean;
  /** It always belongs to `logStartOffset`. */
  readonly deleted?: DeletedRecords;
  /**
   * The snapshot that replaces the records before the start of the log (`base`). `reset` installs a
   * new one.
   *
   * For a partition with a state machine, it is a snapshot of that state machine. For other
   * partitions, it is the producer state, which can include some batches after `base`.
   */
  readonly baseState: Uint8Array;
  /**
   * The checkpoint that was found on disk when the log was opened (see `storeCheckpoint`).
   * Undefined if there was none, or if it was damaged.
   */
  readonly checkpoint: Uint8Array | undefined;
  readonly sizeBytes: number;
  /** The time of the newest record in the segments from which retention last deleted records. */
  readonly newestExpiredMs?: number | undefined;
  /** The size of entries that are not durable yet and are kept in memory. */
  readonly unsyncedBytes: number;
  /**
   * Why the log is temporarily not accepting records (the disk is full). Undefined if it accepts
   * them.
   */
  readonly obstacle: string | undefined;
  /** True if a write is waiting for disk space. */
  readonly isWaiting: boolean;
  readonly repairer: Repairer;
  readonly rewriter: Rewriter;
  /** Registers the listener. Call this once, before the first change to the log. */
  listen(listener: LogListener): void;

  append(entries: readonly LogEntry[]): void;
  /**
   * Removes everything after `to`. That position must not be before the start of the log, and must
   * lie between two entries or inside a gap left by compaction.
   */
  truncate(to: Position): void;
  reset(base: LogBase, logStartOffset: Offset, state: Uint8Array, deleted?: DeletedRecords): void;

  /**
   * False if `position` is in a closed segment whose index is not in memory. `boundaryAtOrBefore`
   * and `boundaryAfter` then know only the two ends of that segment, so call `loadIndex` first.
   * Reads load the index themselves.
   */
  isIndexLoaded(position: Position): boolean;
  /** Loads the index for `position`. A later load can evict it again. */
  loadIndex(position: Position): Promise<void>;
  /**
   * Returns the last known boundary between log entries that is at or before `position`. The Raft
   * core calls this method and `boundaryAfter` through `LogIndex`
   * (raft/log-index-interface.ts).
   */
  boundaryAtOrBefore(position: Position): Position;
  boundaryAfter(
    from: Position,
    bytesMax: number,
  ): { readonly end: Position; readonly bytes: number };

  /**
   * Returns the entries in `(from, upTo]`. Neither bound is allowed to fall inside a batch. A bound
   * can fall inside a range of offsets that compaction removed, and the entry that stands for that
   * range is then trimmed to fit.
   *
   * If all entries are in memory, they are returned synchronously. Otherwise they are read from
   * disk. That read rejects with LogDamage if a checksum is wrong or the entries have been removed.
   */
  readEntries(from: Position, upTo: Position): readonly LogEntry[] | Promise<readonly LogEntry[]>;
  /**
   * Returns the record batches with offsets in `[from, before)`, without Raft's control entries.
   * `from` must be in [logStartOffset, before].
   *
   * The first batch is returned even if it exceeds `bytesMax`. More batches are added while the
   * total fits in `bytesMax`, but the read might stop earlier to avoid another disk access.
   *
   * If compaction has removed offsets, the first batch can start after `from`. An empty result
   * means that compaction removed the whole range.
   */
  readBatches(
    from: Offset,
    before: Offset,
    bytesMax: number,
  ): readonly Uint8Array[] | Promise<readonly Uint8Array[]>;
  /**
   * Finds the first record below the offset `before` whose timestamp is at least `timestampMs`. The
   * result identifies the exact record, not just its batch.
   */
  findTimestamp(
    timestampMs: number,
    before: Offset,
  ): Promise<
    { readonly offset: Offset; readonly timestampMs: number; readonly term: Term } | undefined
  >;
  /**
   * Returns the end offset of the leader epoch `epoch`. If that epoch has no records, returns the
   * nearest earlier epoch that has some, with its end offset.
   *
   * If there is no such epoch either, returns `epoch` and the log start offset. That tells a
   * consumer at the log start offset that it has missed no records.
   */
  endOfEpoch(epoch: Term): { readonly epoch: Term; readonly endOffset: Offset };

  /**
   * Deletes old segments according to the retention settings, but nothing after `committed`. If
   * `retention` is given, it overrides those settings.
   *
   * `stateAtBase()` returns state that cannot be rebuilt once the segments are gone. That state and
   * the new log start position are synced to a checkpoint before anything is deleted.
   *
   * `skippedSince(dateMs)` returns how far the wall clock has jumped forward since `dateMs`. Such
   * jumps do not count toward a segment's age.
   */
  enforceRetention(
    nowMs: number,
    committed: Position,
    stateAtBase: () => Uint8Array,
    skippedSince?: (dateMs: number) => number,
    retention?: Retention,
  ): Promise<void>;
  /**
   * Implements Kafka's DeleteRecords. Moves the log start to `before`, or to `committed` if that is
   * lower, and deletes the whole segments below the new start, as retention does. Resolves when the
   * new start is durable.
   */
  deleteBefore(before: Offset, committed: Position, stateAtBase: () => Uint8Array): Promise<void>;
  /**
   * Frees the space of the deleted and expired records in the first segment, if they take too much
   * of it and the disk has room for a copy of the others. This leaves an offset gap before the base.
   * The arguments are those of `enforceRetention`. Resolves with true if it should be called again.
   */
  shrinkFirstSegment(
    nowMs: number,
    committed: Position,
    stateAtBase: () => Uint8Array,
    skippedSince?: (dateMs: number) => number,
    pace?: CopyPace,
  ): Promise<boolean>;
  /** The disk space that `deleteBefore` and then `shrinkFirstSegment` would free now. */
  bytesFreedBy(before: Offset): Promise<number>;
  /**
   * Stores state that the caller has derived from the log, so that the next startup need not derive
   * it again. The checkpoint file is written and synced after all earlier appends. The file is only
   * a cache, so a failed write does not fail the log: the call resolves with false.
   */
  storeCheckpoint(state: Uint8Array): Promise<boolean>;
  /**
   * For a log with a state machine. `state` is a snapshot of everything up to `base.position`.
   * Stores `base` and `state` in one synced file, makes `base` the start of the log, and deletes
   * the segments before it.
   */
  compactTo(base: LogBase, state: Uint8Array): Promise<void>;
  /**
   * Returns the Raft membership configuration that was in effect at `position`, which must be in
   * the log. Later configurations are ignored, because they might be uncommitted and could still be
   * truncated.
   */
  configurationAt(position: Position): Configuration;
  /**
   * Changes the log's settings. They take effect at the next append or the next retention check.
   */
  configure(settings: LogSettings): void;
  /**
   * Writes the queued changes and marks the log as cleanly shut down. Pass `willBeDeleted` to skip
   * that mark if the files are about to be deleted.
   */
  close(options?: { readonly willBeDeleted?: boolean }): Promise<void>;
}

/**
 * A range of log entries: those after the position `from`, up to and including the entry that ends
 * at `to`.
 */
export interface LogRange {
  readonly from: Position;
  readonly to: Position;
}

export const NOT_COMPACTED: Compacted = {
  passedTo: offset(0),
  cleanEnd: offset(0),
  lastPassMs: 0,
  lastDeletion: -1,
  horizonMs: 0,
};

/** Repairs synced ranges of a log that can no longer be read. */
export interface Repairer {
  /**
   * Call this after a read at `from` has failed. Returns the first damaged range that caused the
   * failure, or undefined if the read would succeed this time.
   */
  firstUnreadable(from: Position): Promise<LogRange | undefined>;
  /** Reads a range, skipping damaged entries. */
  readableOf(range: LogRange): Promise<readonly LogEntry[]>;
  /**
   * Overwrites an unreadable range with `entries`, which must cover the whole range.
   *
   * If the entries do not have the same size as the range on disk, the whole segment is rewritten.
   * `fetch` is then called for any other unreadable range in that segment.
   *
   * Rejects with LogDamage if the entries do not match this log, and with a DiskFault if the write
   * fails.
   */
  repair(entries: readonly LogEntry[], fetch: FetchEntries): Promise<void>;
}

/** Returns all entries of a log range, collected from this or other replicas. */
export type FetchEntries = (range: LogRange) => Promise<readonly LogEntry[]>;

/**
 * Returns the compacted form of a batch: the same bytes, a batch with fewer records, or undefined
 * to remove it.
 */
export type BatchFilter = (
  batch: Uint8Array,
) => Uint8Array | undefined | Promise<Uint8Array | undefined>;

/**
 * Throttles the copying of segments. It is called with the number of bytes read and written since
 * the last call. It resolves with true when the copy may continue, or with false if the copy must
 * stop. Closing the log waits for a pending call.
 */
export type CopyPace = (bytes: number) => Promise<boolean>;

export interface SegmentView extends LogRange {
  readonly bytes: number;
  /** The wall-clock time of the first write to the segment. */
  readonly createdMs: number;
  /** An upper bound of the record timestamps, or -1 if no record has a timestamp. */
  readonly maxTimestampMs: number;
  /** An upper bound of the times at which the leader wrote the batches, or -1 if none is known. */
  readonly writtenMs: number;
}

/**
 * The compaction progress of a log. The value is the constant `NOT_COMPACTED` for a new log, and
 * for a log whose stored progress was lost.
 */
export interface Compacted {
  /** Compaction passes have covered everything below this offset. */
  readonly passedTo: Offset;
  /**
   * Below this offset, the log has at most one record per key. This offset is never greater than
   * `passedTo`.
   */
  readonly cleanEnd: Offset;
  /** The wall clock time at which the last compaction pass ended, or 0 if there was none. */
  readonly lastPassMs: number;
  /** The offset of the last tombstone that a compaction pass has kept, or -1 if there is none. */
  readonly lastDeletion: number;
  /**
   * The time at which the next compaction pass over the tombstones is due. That pass either sets
   * their delete horizon or, if the horizon has passed, removes them.
   */
  readonly horizonMs: number;
}

/** Compacts closed segments. Removed batches leave offset gaps. */
export interface Rewriter {
  /**
   * Returns the range of closed, committed segments that starts at `from`, or undefined if there
   * are none.
   */
  next(from: Position, committed: Position): LogRange | undefined;
  /** The closed segments. */
  readonly closed: readonly SegmentView[];
  /** The active segment, unless it has no records. */
  readonly open: SegmentView | undefined;
  /** Closes the active segment after writing everything appended so far. */
  closeOpen(): Promise<void>;
  /**
   * True while any log on the same disk is syncing appends. Compaction pauses briefly during that
   * time, so that it does not delay producers.
   */
  readonly hasClientWrites: boolean;
  readonly compacted: Compacted;
  /** Stores the compaction progress, and resolves when it is durable. */
  setCompacted(compacted: Compacted): Promise<void>;
  /**
   * Reads the next few batches from the closed segments, starting at offset `from` and going no
   * further than `to`. The result's `next` is the offset at which to continue. Unlike
   * `readBatches`, this is not treated as a consumer's read, so it does not cause the log to cache
   * entries.
   */
  scan(
    from: Offset,
    to: Position,
  ): Promise<{ readonly batches: readonly Uint8Array[]; readonly next: Offset }>;
  /**
   * Compacts several segments into one. Starting at the beginning of `range` (a result of `next`),
   * it merges as many segments as fit into one new segment. Each batch is filtered through
   * `keptOf`.
   *
   * Resolves with the end position of the last merged segment. Resolves with undefined, and
   * replaces nothing, if the segments changed while they were being copied.
   *
   * Rejects with LogDamage if the segments cannot be read, and with a DiskFault if the disk has too
   * little space.
   */
  rewrite(range: LogRange, keptOf: BatchFilter, pace?: CopyPace): Promise<Position | undefined>;
}

/**
 * These settings correspond to Kafka's segment.bytes, segment.ms, retention.ms and retention.bytes.
 * -1 means no limit.
 */
export interface LogSettings {
  /** Replaces `SEGMENT_BYTES_FLOOR`, so that a simulation needs less data. */
  readonly segmentBytesFloor?: number | undefined;
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly retentionMs: number;
  readonly retentionBytes: number;
  /** True if segments are rolled earlier than the first two settings say (retention.ts). */
  readonly followsRetention?: boolean;
}

export type Retention = Pick<LogSettings, 'retentionMs' | 'retentionBytes'>;

/**
 * The error for a failed log read. `kind` gives the cause:
 *
 * - `damaged`: the data on disk is corrupt. Corrupt data is never served.
 * - `gone`: a truncation, retention or a log reset removed the data during the read.
 */
export class LogDamage extends Error {
  override readonly name = 'LogDamage';

  readonly kind: 'damaged' | 'gone';
  /** The position that the failed read had reached. */
  readonly at: Position | undefined;

  constructor(message: string, kind: 'damaged' | 'gone' = 'damaged', at?: Position) {
    super(message);
    this.kind = kind;
    this.at = at;
  }
}
