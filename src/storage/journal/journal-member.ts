/**
 * One partition's entries in the journal (the write-ahead log that a broker's partitions share),
 * and the interface through which the partition's log adds more.
 */
import { invariant } from '../../base/invariant.ts';
import { term, type Term } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { cutEntries } from '../../model/compaction-gap-entry.ts';
import {
  isAtOrBefore,
  isBefore,
  isSamePosition,
  ORIGIN,
  showPosition,
  type Position,
} from '../../model/log-position.ts';
import { entryBytesOf } from '../log-write-queue.ts';
import { LogDamage } from '../log.ts';
import { isOutOfSpace } from '../disk/space-waiter.ts';
import { encodeRuns } from '../segments/encode-segment-write.ts';
import type { FrameBuilder } from './frame-builder.ts';
import { encodeCut } from './journal-format.ts';
import type { WriteObserver } from './journal-files.ts';
import type { JournaledPart } from './journal-reader.ts';

/**
 * One partition's share of a journal write. A single write can cover many partitions, so this uses
 * callbacks to avoid creating a promise for each of them.
 */
export interface JournalWrite extends WriteObserver {
  /**
   * Adds this partition's data to the journal write that is being assembled. Returns false if there
   * is nothing to write after all, in which case no other callback is called.
   */
  addTo(frame: FrameBuilder): boolean;
  /**
   * Called when the journal write has ended. The write is durable unless `failure` is set. Must not
   * throw.
   */
  ended(failure: { readonly error: unknown } | undefined): void;
}

/**
 * A partition log that has entries to write to the shared journal. The journal calls `take` just
 * before it starts the write, so the write includes any entries that were appended in the meantime.
 */
export interface EntrySource {
  /**
   * Returns the next entries to write to the journal. It returns as many entries as fit under one
   * journal header, and always at least one.
   *
   * If there is nothing left to write, it returns undefined, and the journal does not call
   * `started` or `ended`.
   */
  take(): readonly LogEntry[] | undefined;
  termAt(position: Position): Term;
  started(): void;
  /**
   * Called when the journal write has ended. If `isDurable` is false, the partition log must write
   * all entries that it has in the journal to its own segment files. Must not throw.
   */
  ended(isDurable: boolean): void;
}

/** The operations that the shared journal provides to each partition. */
export interface JournalLink {
  readonly takesMore: boolean;
  /** A log writes larger appends to its own files. */
  readonly appendBytesMax: number;
  readonly settleBytes: number;
  /** True if a log with this many bytes in the journal should start copying them now. */
  shouldSettle(bytes: number): boolean;
  /** Resolves when the chunks are durable. */
  put(chunks: readonly Uint8Array[], observer?: Partial<WriteObserver>): Promise<void>;
  enlist(write: JournalWrite): void;
  /**
   * Prevents the removal of the journal file that contains the write with this sequence number. A
   * partition calls this for the write that contains its oldest journaled entry.
   */
  hold(write: number): void;
  release(write: number): void;
  /** Called when the partition's log has copied entries to its own files, or has closed. */
  settled(member: JournalMember): void;
  now(): { readonly wallMs: number; readonly monotonicMs: number };
  /**
   * Registers the partition with the journal. Called each time the partition's log opens, because
   * the journal might have unregistered the partition while the log was closed.
   */
  opened(identity: Uint8Array, member: JournalMember): void;
}

/** One partition's entries that were found in the journal when the broker started. */
export interface FoundPart extends Pick<
  JournaledPart,
  'entries' | 'frames' | 'prevTerm' | 'replica'
> {
  readonly newest: number;
}

/** The end position of a log's segment files, and the term of the last entry in them. */
export interface FilesEnd {
  readonly end: Position;
  readonly term: Term;
}

const NO_ENTRIES: readonly LogEntry[] = [];

export class JournalMember {
  /** The entries that are in the journal but not yet in the log's own files, oldest first. */
  entries: LogEntry[] = [];
  bytes = 0;
  /** When the oldest of `entries` was added, or when the entries before it were settled. */
  sinceMs = 0;
  /** The sequence number of the journal write that contains the oldest entry. */
  from: number | undefined;
  /**
   * For each element of `entries`, the sequence number of the journal write that contains it. The
   * value is undefined for an entry that was never written to the journal.
   */
  private writes: (number | undefined)[] = [];
  /** The sequence number of the latest journal write that contains any data of this partition. */
  private newest: number;
  /**
   * The log position where this partition's entries in the journal end. Undefined if the journal
   * has never had an entry of this partition.
   */
  private end: Position | undefined;
  /** The term of the entry that precedes the oldest journaled entry. */
  private prevTerm: Term;
  /**
   * The generation of the replica that wrote the entries. It distinguishes the replica from earlier
   * replicas of the same partition on this broker.
   */
  private replica: number;
  /**
   * Asks the log to write its journaled entries to its own segment files. Undefined while the log
   * is not open.
   */
  private settling: (() => void) | undefined;
  /**
   * The number of journal writes that `copy` or `cut` has started and that have not finished.
   * `copy` does nothing unless this is 0.
   *
   * Suppose that `cut` is writing a truncation record. Until that write ends, `entries` still holds
   * the truncated entries. If `copy` wrote them again after the truncation record, recovery would
   * bring them back.
   */
  private inFlight = 0;

  readonly identity: Uint8Array;
  private readonly place: JournalLink;

  constructor(identity: Uint8Array, place: JournalLink, found?: FoundPart) {
    this.identity = identity;
    this.place = place;
    this.prevTerm = found?.prevTerm ?? term(0);
    this.newest = found?.newest ?? -1;
    this.replica = found?.replica ?? 0;
    if (found === undefined || found.entries.length === 0) return;
    this.add(found.entries, undefined);
    this.writes = [...found.frames];
    this.holdOldest();
    this.end = found.entries.at(-1)!.end;
  }

  /**
   * True if the journal's files might still contain data of this partition, even if that data is
   * obsolete. `oldest` is the sequence number of the oldest write that the journal still keeps.
   */
  isIn(oldest: number): boolean {
    return this.newest >= oldest;
  }

  /**
   * Called when this replica's log opens. Discards any journal entries that belong to an earlier
   * replica of the same partition.
   *
   * Normally there are none, because removing a replica writes a record to the journal that
   * truncates its entries. But that record can be lost.
   */
  belongTo(replica: number): void {
    if (this.replica !== 0 && this.replica !== replica && this.entries.length > 0) {
      this.entries = [];
      this.writes = [];
      this.bytes = 0;
      this.holdOldest();
    }
    this.replica = replica;
  }

  get isAttached(): boolean {
    return this.settling !== undefined;
  }

  /**
   * True if the shared journal accepts more entries. If it does not, the log has to write directly
   * to its own segment files.
   */
  get takesMore(): boolean {
    return this.place.takesMore;
  }

  get appendBytesMax(): number {
    return this.place.appendBytesMax;
  }

  /**
   * The end position of this partition's last entry that is synced in the journal. Any later
   * `entries` are not durable yet.
   */
  get syncedTo(): Position {
    const last = this.writes.findLastIndex((write) => write !== undefined);
    return this.entries[last]?.end ?? ORIGIN;
  }

  /**
   * Once a log has this many bytes of entries in the shared journal, it writes those entries to its
   * own segment files.
   */
  get settleBytes(): number {
    return this.place.settleBytes;
  }

  shouldSettle(): boolean {
    return this.place.shouldSettle(this.bytes);
  }

  /**
   * Connects the partition's log to the journal. `files` is the position where the log's segment
   * files end. Returns the journal entries after that position, which the segment files do not have
   * yet. Throws LogDamage if entries are missing in between.
   */
  attach(files: FilesEnd, settle: () => void): readonly LogEntry[] {
    invariant(!this.isAttached, 'a partition has one log at a time');
    this.requireNext(files);
    this.settledTo(files.end);
    this.settling = settle;
    this.place.opened(this.identity, this);
    return this.entries;
  }

  /**
   * Disconnects the partition's log from the journal, after the log has been closed or has failed.
   * Entries that were already written to the journal are kept. Entries that never reached the
   * journal are dropped.
   */
  detach(): void {
    this.settling = undefined;
    const unwritten = this.entries[this.writes.indexOf(undefined)];
    if (unwritten !== undefined) this.truncateAfter(unwritten.prev);
    this.place.settled(this);
  }

  /**
   * True if the journal has all entries between the end of the partition's segment files and
   * `upTo`.
   */
  continues(files: FilesEnd, upTo: Position): boolean {
    const next = this.entries.findIndex(({ prev }) => isSamePosition(prev, files.end));
    if (next === -1 || isBefore(this.entries.at(-1)!.end, upTo)) return false;
    return this.termBefore(next) === files.term;
  }

  /**
   * Throws LogDamage if there is a gap between a log's files and the entries that only the journal
   * has.
   */
  requireNext(files: FilesEnd): void {
    const next = this.entries.findIndex(({ end }) => isBefore(files.end, end));
    if (next !== -1) requireNext(this.entries[next]!, this.termBefore(next), files);
  }

  askToSettle(): void {
    if (this.entries.length > 0) this.settling?.();
  }

  /**
   * Returns a function that requests a journal write for the entries of `source`. The entries are
   * collected only when the write starts, so any that arrive in the meantime are included. Do not
   * call the function again until that write has ended.
   */
  writerFor(source: EntrySource): () => void {
    let entries = NO_ENTRIES;
    const part: JournalWrite = {
      addTo: (frame) => {
        const taken = source.take();
        if (taken === undefined) return false;
        entries = taken;
        // Advance `end` even though the write may fail, because part of a failed write can still
        // reach the disk.
        this.end = entries[entries.length - 1]!.end;
        const prevTerm = source.termAt(entries[0]!.prev);
        if (this.entries.length === 0) this.prevTerm = prevTerm;
        frame.addRun(entries, prevTerm, { identity: this.identity, replica: this.replica });
        return true;
      },
      started: (write) => {
        this.newest = write;
        source.started();
      },
      taken: (write) => this.add(entries, write),
      ended: (failure) => {
        if (failure !== undefined) this.addUnwritten(entries);
        entries = NO_ENTRIES;
        source.ended(failure === undefined);
      },
    };
    return () => this.place.enlist(part);
  }

  /**
   * Queues entries that are not in the journal, so that they are written to the log's segment
   * files. These entries either bypassed the journal, or their journal write failed.
   */
  addUnwritten(entries: readonly LogEntry[]): void {
    this.add(entries, undefined);
  }

  /**
   * Records a truncation of the log in the journal. Once this resolves, recovery no longer treats
   * the entries after `to` as part of the log.
   */
  async cut(to: Position): Promise<void> {
    if (this.end === undefined || isAtOrBefore(this.end, to)) return;
    const cut = encodeCut(this.identity, to);
    this.inFlight += 1;
    const put = (): Promise<void> => this.place.put([cut], { started: this.started });
    try {
      // Retry once, because the log would fail without this truncation record. The retry can
      // succeed because the journal switches to another file after an I/O error.
      await put().catch((error: unknown) => (isOutOfSpace(error) ? Promise.reject(error) : put()));
    } finally {
      this.inFlight -= 1;
    }
    this.end = to;
    this.truncateAfter(to);
  }

  /** Discards all of the partition's journaled entries. Called when its log is reset. */
  forget(): Promise<void> {
    return this.cut(ORIGIN);
  }

  /** Called when the log's own files are synced up to `position`. */
  settledTo(position: Position): void {
    let count = 0;
    while (count < this.entries.length && isAtOrBefore(this.entries[count]!.end, position)) {
      this.bytes -= entryBytesOf(this.entries[count]!);
      count += 1;
    }
    if (count === 0) return;
    this.prevTerm = this.entries[count - 1]!.term;
    this.entries = this.entries.slice(count);
    this.writes = this.writes.slice(count);
    this.sinceMs = this.place.now().monotonicMs;
    this.holdOldest();
    this.place.settled(this);
  }

  private truncateAfter(to: Position): void {
    cutEntries(this.entries, to);
    this.writes.length = this.entries.length;
    this.bytes = this.entries.reduce((sum, entry) => sum + entryBytesOf(entry), 0);
    this.holdOldest();
  }

  /**
   * Copies the entries to the newest journal file, so that older files can be removed. This is used
   * for a partition whose log is not open.
   */
  async copy(): Promise<void> {
    const { from, entries } = this;
    if (from === undefined || this.isAttached || this.inFlight > 0) return;
    const count = entries.length;
    const taken = (write: number): void => {
      if (this.from !== from) return;
      this.writes.fill(write, 0, count);
      this.holdOldest();
    };
    this.inFlight += 1;
    try {
      const chunks = this.encode(entries, this.prevTerm);
      await this.place.put(chunks, { started: this.started, taken });
    } finally {
      this.inFlight -= 1;
    }
  }

  private termBefore(index: number): Term {
    return index === 0 ? this.prevTerm : this.entries[index - 1]!.term;
  }

  private add(entries: readonly LogEntry[], write: number | undefined): void {
    if (this.entries.length === 0) this.sinceMs = this.place.now().monotonicMs;
    for (const entry of entries) {
      this.entries.push(entry);
      this.writes.push(write);
      this.bytes += entryBytesOf(entry);
    }
    if (this.from === undefined) this.holdOldest();
  }

  /**
   * Records the sequence number of a journal write as soon as the write starts, because even a
   * failed write can leave data on disk.
   */
  private readonly started = (write: number): void => {
    this.newest = write;
  };

  private encode(entries: readonly LogEntry[], prevTerm: Term): Uint8Array[] {
    const { chunks } = encodeRuns(entries, {
      identity: this.identity,
      filePosition: 0,
      prevTerm,
      synced: entries[0]!.prev,
      writtenMs: this.place.now().wallMs,
      replica: this.replica,
    });
    return chunks;
  }

  private holdOldest(): void {
    const before = this.from;
    const from = this.writes.find((write) => write !== undefined);
    if (from === before) return;
    this.from = from;
    if (from !== undefined) this.place.hold(from);
    if (before !== undefined) this.place.release(before);
  }
}

function requireNext(next: LogEntry, prevTerm: Term, files: FilesEnd): void {
  if (isSamePosition(next.prev, files.end) && prevTerm === files.term) return;
  throw new LogDamage(
    `the log ends at ${showPosition(files.end)} in term ${files.term}, but the journal continues from ` +
      `${showPosition(next.prev)} in term ${prevTerm}`,
  );
}
