/**
 * The log of one partition, for the floor above. There are two implementations, `SegmentedLog` on a disk and
 * `MemoryLog`. Both pass the same tests (test/contract/log.cases.ts).
 *
 * Changes (`append`, `truncate`, `reset`) take effect in memory at once, so synchronous calls see the new log. They
 * reach the disk in the order of the calls: one write is in flight, and the next one contains everything queued in the
 * meantime. After each sync, one call of `persisted` covers all of it. After a failed write or sync the log has
 * *failed* for good: it reports this once and drops every later change.
 */
import { offset, type Offset, type Term } from '../model/ids.ts';
import type { Configuration, LogBase, LogEntry, RecoveredLog } from '../model/log-entry.ts';
import type { Position } from '../model/position.ts';

export interface LogListener {
  /** Begins to make everything up to `end` durable. Not called by a log without files. */
  writing?(end: Position): void;
  /**
   * Everything up to `position` is durable. `term` is the term of the entry that ends there. Never called for entries
   * that were truncated in the meantime.
   */
  persisted(position: Position, term: Term): void;
  /** The reset to this base is durable. */
  reset(base: LogBase): void;
  /** Retention moved the base, and the new checkpoint is durable. */
  baseMoved(base: LogBase, logStartOffset: Offset): void;
  failed(reason: string, isDamaged: boolean): void;
  /** The disk is full, and the log has something to write; see `obstacle`. It tries again and again. */
  lacksRoom?(): void;
}

export interface Log {
  /** What `open` found. */
  readonly recovered: RecoveredLog;
  readonly base: LogBase;
  readonly lastPosition: Position;
  readonly syncedPosition: Position;
  readonly logStartOffset: Offset;
  /** The state that came with `reset` or belongs to the base: a snapshot, or producer state from the base or later. */
  readonly baseState: Uint8Array;
  /** The state from the last `storeCheckpoint` before `open`. Undefined if there is none or it is damaged. */
  readonly checkpoint: Uint8Array | undefined;
  readonly sizeBytes: number;
  /** The size of entries that are not durable yet and are kept in memory. */
  readonly unsyncedBytes: number;
  /** Says why the log takes no records at the moment: the disk is full. Undefined when it does. */
  readonly obstacle: string | undefined;
  /** It has something to write, and finds no room for it. */
  readonly isWaiting: boolean;
  readonly repairer: Repairer;
  readonly rewriter: Rewriter;
  /** Set once, before the first change. */
  listen(listener: LogListener): void;

  append(entries: readonly LogEntry[]): void;
  /** `to` is the boundary of an entry or lies inside a gap, at or above the base. */
  truncate(to: Position): void;
  reset(base: LogBase, logStartOffset: Offset, state: Uint8Array): void;

  /** These two functions are the `LogIndex` of raft/log-index.ts. */
  boundaryAtOrBefore(position: Position): Position;
  boundaryAfter(
    from: Position,
    bytesMax: number,
  ): { readonly end: Position; readonly bytes: number };

  /**
   * The entries of `(from, upTo]`; both are boundaries or lie inside a gap, of which only the part between them is
   * returned. Returns the entries directly if all are in memory. Otherwise reads the disk and verifies every checksum; rejects with LogDamage if one is wrong or the entries are gone by now.
   */
  readEntries(from: Position, upTo: Position): readonly LogEntry[] | Promise<readonly LogEntry[]>;
  /**
   * The whole batches with offsets in `[from, before)`, without markers. The first batch is returned whatever its size,
   * the others while all together fit into `bytesMax`, or fewer where more would cost another read of the disk. The first one
   * may begin after `from`, behind a gap; if there is none, the whole range is a gap. `from` is in [logStartOffset, before].
   */
  readBatches(
    from: Offset,
    before: Offset,
    bytesMax: number,
  ): readonly Uint8Array[] | Promise<readonly Uint8Array[]>;
  /**
   * Finds the first record below `before` with this timestamp or a later one: the record itself, not only its batch.
   */
  findTimestamp(
    timestampMs: number,
    before: Offset,
  ): Promise<
    { readonly offset: Offset; readonly timestampMs: number; readonly term: Term } | undefined
  >;
  /**
   * Returns the greatest epoch up to `epoch` that has records, and where they end. If the log starts after all of them,
   * returns `epoch` and the log start: a reader at the log start has missed nothing.
   */
  endOfEpoch(epoch: Term): { readonly epoch: Term; readonly endOffset: Offset };

  /**
   * Deletes whole old segments as the settings say, but nothing after `committed`. Before a segment is deleted, a
   * checkpoint with the new base and `stateAtBase()` is synced: the state that can no longer be derived from the log
   * then. `skippedSince` says how much of the time since a date does not count for an age.
   */
  enforceRetention(
    nowMs: number,
    committed: Position,
    stateAtBase: () => Uint8Array,
    skippedSince?: (dateMs: number) => number,
  ): Promise<void>;
  /**
   * Kafka's DeleteRecords: the log starts at `before` from now on, or at `committed` if that is lower. Whole segments
   * below are deleted as in retention. Resolves when the new start is durable.
   */
  deleteBefore(before: Offset, committed: Position, stateAtBase: () => Uint8Array): Promise<void>;
  /**
   * Stores what the caller has derived from the log, so that the next start need not derive it again. The file is
   * written and synced after everything that was appended before. It is a cache, so a failure to write it does not
   * fail the log: the call resolves with false.
   */
  storeCheckpoint(state: Uint8Array): Promise<boolean>;
  /**
   * For a log with a state machine: `state` is a snapshot of everything up to `base.position`. Stores both in one
   * synced file, moves the base to `base` and deletes the segments below it.
   */
  compactTo(base: LogBase, state: Uint8Array): Promise<void>;
  /** The configuration in force at `position`, which lies in the log: a later one may still be truncated. */
  configurationAt(position: Position): Configuration;
  /** The settings apply from the next append or retention run on. */
  configure(settings: LogSettings): void;
  /** Writes what is queued, then marks a clean stop, unless the files are deleted next: `isDoomed`. */
  close(options?: { readonly isDoomed?: boolean }): Promise<void>;
}

/** The entries of `(from, to]`. */
export interface Stretch {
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

/** For parts of a log that are synced and cannot be read any more. */
export interface Repairer {
  /** The first of them that makes a read from `from` on fail. Undefined if it does not fail any more. */
  firstUnreadable(from: Position): Promise<Stretch | undefined>;
  /** Reads a part and leaves out damaged entries. */
  readableOf(stretch: Stretch): Promise<readonly LogEntry[]>;
  /**
   * Writes such a part again. `entries` are all of its entries, as this or other replicas have them. If their length differs,
   * the whole segment is rewritten, and `fetch` supplies its other unreadable parts. Rejects with LogDamage if the entries are
   * not what this log had, and with a DiskFault if the disk does not take them there.
   */
  repair(entries: readonly LogEntry[], fetch: FetchEntries): Promise<void>;
}

/** Returns all entries of a part of the log, as this or other replicas have them. */
export type FetchEntries = (stretch: Stretch) => Promise<readonly LogEntry[]>;

/** Returns what compaction leaves of a batch: the same bytes, fewer records in its place, or nothing. */
export type KeptOf = (
  batch: Uint8Array,
) => Uint8Array | undefined | Promise<Uint8Array | undefined>;

/**
 * Called with the bytes that were read and written since the last call. Resolves when the copy may go on, with false if it is
 * to end. The log waits for that when it closes.
 */
export type CopyPace = (bytes: number) => Promise<boolean>;

export interface SegmentView extends Stretch {
  readonly bytes: number;
  /** The wall clock at the first write. */
  readonly createdMs: number;
  /** -1 if no record has a timestamp. */
  readonly maxTimestampMs: number;
}

/** How far a log is compacted. A new log, and one that has lost this, has `NOT_COMPACTED`. */
export interface Compacted {
  /** Passes have been over everything below it. */
  readonly passedTo: Offset;
  /** Below it there is at most one record of each key. Not above `passedTo`. */
  readonly cleanEnd: Offset;
  /** When the last pass ended. Wall clock; 0: never. */
  readonly lastPassMs: number;
  /** The offset of the last tombstone that a pass has kept. -1: there is none. */
  readonly lastDeletion: number;
  /** When the tombstones need another pass, to set their delete horizon or to remove them. */
  readonly horizonMs: number;
}

/**
 * Compacts segments that are no longer written. Removed batches leave gaps, which older versions take for damage. So ask only
 * when no older version can come to read the log, here or on another replica.
 */
export interface Rewriter {
  /** The closed segments from `from` on that are committed. Undefined if there is none. */
  next(from: Position, committed: Position): Stretch | undefined;
  /** Those that are no longer written. */
  readonly closed: readonly SegmentView[];
  /** The one that is written, unless it has no records. */
  readonly open: SegmentView | undefined;
  /** Closes the segment that is written, with all that the log had by now. */
  closeOpen(): Promise<void>;
  /** True while any log on the same disk is syncing appends. */
  readonly hasClientWrites: boolean;
  readonly compacted: Compacted;
  /** Resolves when it is durable. */
  setCompacted(compacted: Compacted): Promise<void>;
  /**
   * Reads the next few batches of closed segments that have offsets from `from` on, at most up to `to`. Continue at `next`.
   * Unlike `readBatches`, this does not make the log cache entries for a consumer.
   */
  scan(
    from: Offset,
    to: Position,
  ): Promise<{ readonly batches: readonly Uint8Array[]; readonly next: Offset }>;
  /**
   * Replaces the first segments of such a stretch by one with what `keptOf` leaves: as many as fit. Resolves with the end of
   * the last of them, or with undefined if they changed meanwhile: then nothing has happened. Rejects with LogDamage if they
   * cannot be read, and with a DiskFault if the disk has too little space.
   */
  rewrite(stretch: Stretch, keptOf: KeptOf, pace?: CopyPace): Promise<Position | undefined>;
}

/** Kafka's names: segment.bytes, segment.ms, retention.ms, retention.bytes (-1: without limit). */
export interface LogSettings {
  readonly segmentBytes: number;
  readonly segmentMs: number;
  readonly retentionMs: number;
  readonly retentionBytes: number;
}

/**
 * The disk did not return what was written to it. Such bytes are never served. Kind `gone` is no damage: a truncation,
 * retention or a reset removed the bytes while they were being read.
 */
export class LogDamage extends Error {
  override readonly name = 'LogDamage';

  readonly kind: 'damaged' | 'gone';
  /** How far a read of the log came. */
  readonly at: Position | undefined;

  constructor(message: string, kind: 'damaged' | 'gone' = 'damaged', at?: Position) {
    super(message);
    this.kind = kind;
    this.at = at;
  }
}
