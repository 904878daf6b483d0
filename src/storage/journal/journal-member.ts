/** What the journal has of one partition, and the log's way to put more there. */
import { invariant } from '../../base/invariant.ts';
import { term, type Term } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { cutEntries } from '../../model/gap.ts';
import {
  isAtOrBefore,
  isBefore,
  isSamePosition,
  ORIGIN,
  showPosition,
  type Position,
} from '../../model/position.ts';
import { entryBytesOf } from '../change-queue.ts';
import { LogDamage } from '../log.ts';
import { lacksRoom } from '../disk/room.ts';
import { encodeRuns } from '../segments/run-writer.ts';
import type { FrameBuilder } from './frame-builder.ts';
import { encodeCut } from './journal-format.ts';
import type { WriteObserver } from './journal-files.ts';
import type { JournaledPart } from './journal-reader.ts';

/** A part of a write of the journal. No promise stands between the steps: a write has one part for each of many partitions. */
export interface JournalWrite extends WriteObserver {
  /** The write is put together. False: there is nothing to write after all, and no other call follows. */
  addTo(frame: FrameBuilder): boolean;
  /** It is durable, unless there is a failure. Must not throw. */
  ended(failure: { readonly error: unknown } | undefined): void;
}

/** A log that has entries for the journal. They are taken as late as possible, so that those that come meanwhile go along. */
export interface EntrySource {
  /** One entry, or as many as make one run. Undefined: none after all, and no other call follows. */
  take(): readonly LogEntry[] | undefined;
  termAt(position: Position): Term;
  started(): void;
  /** If the entries are not durable, the log has to write all of the member's `entries` to its own files. Must not throw. */
  ended(isDurable: boolean): void;
}

/** The journal, as its members see it. */
export interface JournalPlace {
  readonly takesMore: boolean;
  readonly settleBytes: number;
  /** Resolves when it is durable. */
  put(chunks: readonly Uint8Array[], observer?: Partial<WriteObserver>): Promise<void>;
  enlist(write: JournalWrite): void;
  /** One more member has its oldest entry in this write, so the file with it stays. */
  hold(write: number): void;
  release(write: number): void;
  now(): { readonly wallMs: number; readonly monotonicMs: number };
  /** The log of this partition is open. A file that began meanwhile may have made the journal forget the member. */
  opened(identity: Uint8Array, member: JournalMember): void;
}

/** What an earlier process left. */
export interface FoundPart extends Pick<
  JournaledPart,
  'entries' | 'frames' | 'prevTerm' | 'replica'
> {
  readonly newest: number;
}

/** Where the files of a log end, and the term of the last entry. */
export interface FilesEnd {
  readonly end: Position;
  readonly term: Term;
}

const NO_ENTRIES: readonly LogEntry[] = [];

export class JournalMember {
  /** In the journal and not in the files of the log. Oldest first. */
  entries: LogEntry[] = [];
  bytes = 0;
  /** When the oldest of them came. */
  sinceMs = 0;
  /** The number of the write that has the oldest. */
  from: number | undefined;
  /** For each entry, the number of the write that has it. Undefined if none has. */
  private writes: (number | undefined)[] = [];
  /** The last write that has something of this partition. */
  private newest: number;
  /** The journal has nothing of this partition after that. Undefined if it never had anything. */
  private end: Position | undefined;
  /** The term of the entry before the oldest. */
  private prevTerm: Term;
  /** The replica that writes, or wrote, the entries. */
  private replica: number;
  /** Asks the log to write the entries to its own files. Undefined while no log is open. */
  private settling: (() => void) | undefined;
  /** Copies and cuts on their way to the disk. A copy behind a cut would bring back what was cut. */
  private underWay = 0;

  readonly identity: Uint8Array;
  private readonly place: JournalPlace;

  constructor(identity: Uint8Array, place: JournalPlace, found?: FoundPart) {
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

  /** Whether a write from `oldest` on may have something of this partition, also if it no longer counts. */
  isIn(oldest: number): boolean {
    return this.newest >= oldest;
  }

  /**
   * The log of this replica opens. What another one left was cut when that replica went. If the cut is lost, it does not count
   * all the same, at this start and at later ones.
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

  /** False if the log has to write its own files. */
  get takesMore(): boolean {
    return this.place.takesMore;
  }

  /** The journal has all that came before, synced. Of `entries`, it may lack the last ones. */
  get syncedTo(): Position {
    const last = this.writes.findLastIndex((write) => write !== undefined);
    return this.entries[last]?.end ?? ORIGIN;
  }

  /** With so much here, a log writes its own files. */
  get settleBytes(): number {
    return this.place.settleBytes;
  }

  /**
   * A log opens whose files end at `end`, in this term. Returns the entries that only the journal has. Throws LogDamage if
   * the log's files miss some before these.
   */
  attach(files: FilesEnd, settle: () => void): readonly LogEntry[] {
    invariant(!this.isAttached, 'a partition has one log at a time');
    this.requireNext(files);
    this.settledTo(files.end);
    this.settling = settle;
    this.place.opened(this.identity, this);
    return this.entries;
  }

  /** The log is closed, or has failed. What only the journal has of it stays there, and what nobody has is gone. */
  detach(): void {
    this.settling = undefined;
    const unwritten = this.entries[this.writes.indexOf(undefined)];
    if (unwritten !== undefined) this.dropBehind(unwritten.prev);
  }

  /** Whether a log with these files can go on with entries from here, and have everything up to `upTo`. */
  continues(files: FilesEnd, upTo: Position): boolean {
    const next = this.entries.findIndex(({ prev }) => isSamePosition(prev, files.end));
    if (next === -1 || isBefore(this.entries.at(-1)!.end, upTo)) return false;
    return this.termBefore(next) === files.term;
  }

  /** Throws LogDamage if the files of a log miss some entries before those that only the journal has. */
  requireNext(files: FilesEnd): void {
    const next = this.entries.findIndex(({ end }) => isBefore(files.end, end));
    if (next !== -1) requireNext(this.entries[next]!, this.termBefore(next), files);
  }

  askToSettle(): void {
    if (this.entries.length > 0) this.settling?.();
  }

  /** Each call of the result asks for a place in the next write, which takes what `source` has by then. One at a time. */
  writerFor(source: EntrySource): () => void {
    let entries = NO_ENTRIES;
    const part: JournalWrite = {
      addTo: (frame) => {
        const taken = source.take();
        if (taken === undefined) return false;
        entries = taken;
        // Also after a fault: some of it may be there.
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

  /** For entries that the log writes to its own files with the others, and that are not here. */
  addUnwritten(entries: readonly LogEntry[]): void {
    this.add(entries, undefined);
  }

  /** The log is cut there. When this resolves, no later start takes what was behind it for a part of the log. */
  async cut(to: Position): Promise<void> {
    if (this.end === undefined || isAtOrBefore(this.end, to)) return;
    const cut = encodeCut(this.identity, to);
    this.underWay += 1;
    const put = (): Promise<void> => this.place.put([cut], { started: this.started });
    try {
      // After a fault the next write goes to another file, and the log would fail without the cut.
      await put().catch((error: unknown) => (lacksRoom(error) ? Promise.reject(error) : put()));
    } finally {
      this.underWay -= 1;
    }
    this.end = to;
    this.dropBehind(to);
  }

  /** For a log that begins anew. */
  forget(): Promise<void> {
    return this.cut(ORIGIN);
  }

  /** The log's own files have everything up to there, synced. */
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
    this.holdOldest();
  }

  private dropBehind(to: Position): void {
    cutEntries(this.entries, to);
    this.writes.length = this.entries.length;
    this.bytes = this.entries.reduce((sum, entry) => sum + entryBytesOf(entry), 0);
    this.holdOldest();
  }

  /** Copies the entries to the newest file, so that older files can go. For a partition whose log is not open. */
  async copy(): Promise<void> {
    const { from, entries } = this;
    if (from === undefined || this.isAttached || this.underWay > 0) return;
    const count = entries.length;
    const taken = (write: number): void => {
      if (this.from !== from) return;
      this.writes.fill(write, 0, count);
      this.holdOldest();
    };
    this.underWay += 1;
    try {
      const chunks = this.encode(entries, this.prevTerm);
      await this.place.put(chunks, { started: this.started, taken });
    } finally {
      this.underWay -= 1;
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

  /** Marks the start of a write: even if it fails, a part of it may be on the disk. */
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
    `the log ends at ${showPosition(files.end)} in term ${files.term}, but the journal goes on from ` +
      `${showPosition(next.prev)} in term ${prevTerm}`,
  );
}
