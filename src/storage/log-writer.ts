/**
 * Makes the entries of one log durable. Without a journal (a write-ahead log that the broker's
 * partitions share), each write goes to the log's own files and is synced there. With a journal,
 * small writes go to the journal, and `settle` later moves them to the log's files in bulk. Entries
 * that are not in the files yet are listed in `journal.entries`, and the log keeps them in memory.
 */
import type { Term } from '../model/ids.ts';
import { isMarker } from '../model/compaction-gap-entry.ts';
import type { LogEntry } from '../model/log-entry.ts';
import { isBefore, type Position } from '../model/log-position.ts';
import { entryBytesOf, type LogWriteQueue, type DirectoryWork } from './log-write-queue.ts';
import type { FlushScheduler } from './disk/flush-scheduler.ts';
import type { EntrySource, JournalMember } from './journal/journal-member.ts';
import type { LogStart } from './log-files.ts';
import type { LogSettings } from './log.ts';
import type { SpaceWaiter } from './disk/space-waiter.ts';
import type { SegmentFiles } from './segments/segment-files.ts';

/** The maximum size of one synced write. The rest of the queue waits for the next write. */
const WRITE_BYTES_MAX = 8 * 1024 * 1024;
/**
 * Limits how many bytes a log can have waiting in the shared journal, as a multiple of
 * `settleBytes`. At `settleBytes`, the log starts copying those entries to its own files in the
 * background. At this multiple, new appends wait for that copy to finish.
 */
const SETTLE_LAG_MAX = 4;

export interface LogWriterModules {
  readonly files: SegmentFiles;
  readonly queue: LogWriteQueue;
  readonly space: SpaceWaiter;
  readonly flush: FlushScheduler;
  readonly journal: JournalMember | undefined;
  readonly settings: () => LogSettings;
  readonly termAt: (position: Position) => Term;
  /** Called when the writer starts to write the entries up to `end`. */
  readonly writing: (end: Position) => void;
  /**
   * Called when everything written up to `end` is durable. If a truncation is still queued, the log
   * must report only the entries before the truncation point as durable, because the later ones are
   * about to be removed.
   */
  readonly persisted: (end: Position) => void;
  /** Called when more of the log's in-memory entries have reached its files. */
  readonly onWrittenToFiles: () => void;
  /**
   * Called when a write of this log's entries to the shared journal has finished. If `rest` is
   * given, the log must call it before writing its next queued change. `rest` does follow-up work,
   * such as copying the entries to the log's own files.
   */
  readonly journaled: (rest?: () => Promise<void>) => void;
  /**
   * Runs a queued task, such as retention. When a write is blocked by a full disk, the writer uses
   * this to run tasks that might free space.
   */
  readonly execute: (work: DirectoryWork) => Promise<void>;
}

export class LogWriter {
  /** The log position at the end of the latest write, even if that write is still in progress. */
  end: Position;
  /**
   * The number of times that the log has been reset. A reset invalidates all writes in progress.
   */
  resets = 0;
  /**
   * The background write that copies journaled entries to the log's own files, if one is running.
   * The promise rejects if the write fails.
   */
  private settling: Promise<void> | undefined;

  /**
   * When the disk is full, a queued append can get permission to use the disk's reserved space.
   * This field holds the entries of that append and the number of bytes that it is allowed to use.
   */
  private borrowed: { readonly entries: readonly LogEntry[]; readonly bytes: number } | undefined;
  /**
   * The value of `resets` when the latest journal write started. It is used to detect that the log
   * was reset during that write.
   */
  private resetsAtTake = 0;
  /**
   * Asks the shared journal to write and sync this log's next queued append, provided that
   * `isForJournal` is true. `modules.journaled` is called when the write has finished.
   */
  readonly enlist: () => void;

  private readonly modules: LogWriterModules;

  constructor(end: Position, modules: LogWriterModules) {
    this.end = end;
    this.modules = modules;
    const source: EntrySource = {
      take: () => this.takeForJournal(),
      termAt: modules.termAt,
      started: () => {
        if (this.resetsAtTake === this.resets) modules.writing(this.end);
      },
      ended: (isDurable) => modules.journaled(this.afterJournal(isDurable)),
    };
    this.enlist = modules.journal?.writerFor(source) ?? (() => modules.journaled());
  }

  get isSettling(): boolean {
    return this.settling !== undefined;
  }

  get isForJournal(): boolean {
    const { journal, queue } = this.modules;
    const { first } = queue;
    if (first?.kind !== 'append' || this.journalBytesMax === 0) return false;
    return fitsIn(first.entries, journal!.appendBytesMax);
  }

  /**
   * How many bytes of the first queued append can be written to the shared journal. Returns 0 if
   * that append cannot use the journal at the moment.
   */
  private get journalBytesMax(): number {
    const { journal, queue, space } = this.modules;
    const { first } = queue;
    if (first?.kind !== 'append' || journal?.takesMore !== true) return 0;
    if (!space.isPriorityOnly) return journal.appendBytesMax;
    const { entries } = first;
    // The disk is full, and only its reserved space is left. If `write` has obtained permission for
    // this append to use that space (`borrowed`), the whole append can be written.
    //
    // Otherwise, write only the Raft control entries at the start of the append. Control entries
    // are always allowed to use the reserved space.
    const bytes =
      this.borrowed?.entries === entries ? this.borrowed.bytes : bytesOfFirstMarkers(entries);
    return Math.min(bytes, journal.appendBytesMax);
  }

  /**
   * Writes `queued`, the entries at the front of the write queue, to the log's own files. If the
   * entries can go to the shared journal, this method leaves them in the queue for the journal to
   * write.
   */
  async write(queued: readonly LogEntry[]): Promise<void> {
    const { journal, files, queue, settings, space } = this.modules;
    if (space.isPriorityOnly && !areMarkers(queued)) {
      const bytes = bytesOf(queued);
      this.borrowed = (await space.canBorrow(bytes)) ? { entries: queued, bytes } : undefined;
    }
    if (!isFirst(queue, queued) || this.isForJournal) return;
    this.borrowed = undefined;
    // If a background write is copying journaled entries to the log's files, wait for it. Then
    // return without writing, because the front of the queue may have changed in the meantime.
    if (this.settling !== undefined) return this.settling;
    if (journal !== undefined && journal.entries.length > 0) return this.writeWithJournal(journal);
    const bytesMax = await files.prepareWrite(entryBytesOf(queued[0]!), settings());
    if (!isFirst(queue, queued)) return;
    const { resets } = this;
    const entries = this.take(Math.min(bytesMax, WRITE_BYTES_MAX));
    await this.writeToFiles(entries, resets);
    this.report(resets);
  }

  /**
   * Copies the entries that are so far stored only in the shared journal to this log's own files.
   */
  async settle(): Promise<void> {
    await this.settling;
    await this.settleNow();
  }

  /**
   * Copies this log's entries from the shared journal to its segment files. Call this before an
   * operation that changes those files.
   *
   * There is one exception. If the disk is full and the operation has `mayOvertake` set, as
   * retention does, no copy is started. The copy would wait for retention to free disk space, and
   * retention would wait for the copy, which is a deadlock.
   */
  async settleBefore({ mayOvertake }: DirectoryWork): Promise<void> {
    const isUrgent = mayOvertake && this.modules.space.isPriorityOnly;
    if (!isUrgent || this.settling !== undefined) await this.settle();
  }

  /**
   * Resolves when the background write of journaled entries to the log's own files (`settling`) has
   * finished, whether or not it succeeded.
   */
  async rest(): Promise<void> {
    await this.settling?.catch(() => undefined);
  }

  /** Starts to settle without holding up later journal writes. Call it only between two changes. */
  settleInBackground(): Promise<void> {
    this.settling ??= this.settleNow().then(() => {
      this.settling = undefined;
    });
    // Ignore the error here. It is reported to the next operation that needs the log's files.
    this.settling.catch(() => undefined);
    return this.settling;
  }

  /**
   * Writes the entries that are currently in the journal to the log's own files. Entries that
   * arrive later are left for the next call. Otherwise, a steady stream of appends could keep this
   * loop running forever with small writes.
   */
  private async settleNow(): Promise<void> {
    const { resets } = this;
    const { journal, files, settings } = this.modules;
    const last = journal?.entries.at(-1);
    if (journal === undefined || last === undefined) return;
    while (isBefore(files.end, last.end) && resets === this.resets) {
      const space = await files.prepareWrite(entryBytesOf(journal.entries[0]!), settings());
      const entries = firstOf(journal.entries, Math.min(space, WRITE_BYTES_MAX));
      await this.writeToFiles(entries, resets, journal.syncedTo);
      // Remove the entries from the journal's list of entries that still have to be written to the
      // log's files. Do this even if a log reset was requested during the write. The reset runs
      // later, and until then, entries left in the list could be written a second time.
      journal.settledTo(files.end);
      this.modules.onWrittenToFiles();
    }
  }

  async cut(to: Position): Promise<void> {
    const { journal, files, space } = this.modules;
    await this.settling;
    if (journal !== undefined) await space.find(() => journal.cut(to), { isPriority: true });
    if (isBefore(to, files.end)) await files.cut(to);
    this.end = to;
  }

  async startOver(start: LogStart): Promise<void> {
    const { files } = this.modules;
    await this.settling;
    await files.startOver(start);
    this.end = files.end;
  }

  private take(bytesMax: number): LogEntry[] {
    const entries = this.modules.queue.takeEntries(bytesMax);
    this.end = entries[entries.length - 1]!.end;
    return entries;
  }

  /**
   * Takes entries from this log's queue for the journal write that is about to start. Returns
   * undefined if the first queued change can no longer go to the journal, for example because it is
   * a truncation.
   */
  private takeForJournal(): readonly LogEntry[] | undefined {
    const { journalBytesMax } = this;
    this.borrowed = undefined;
    if (journalBytesMax === 0) {
      this.modules.journaled();
      return undefined;
    }
    this.resetsAtTake = this.resets;
    return this.take(journalBytesMax);
  }

  /**
   * Called when a write to the journal has finished. If more work is needed, such as writing the
   * entries to the log's own files, returns a function that does it. That function must run before
   * the next queued change to the log.
   */
  private afterJournal(isDurable: boolean): (() => Promise<void>) | undefined {
    const { resets } = this;
    if (resets !== this.resetsAtTake) return undefined;
    const journal = this.modules.journal!;
    try {
      if (isDurable) this.modules.persisted(this.end);
    } catch (error) {
      return () => Promise.reject(error);
    }
    if (!isDurable || journal.bytes >= journal.settleBytes * SETTLE_LAG_MAX) {
      return () => this.settle().then(() => this.report(resets));
    }
    if (journal.shouldSettle()) void this.settleInBackground();
    return undefined;
  }

  /**
   * Writes the queued entries to the log's own files, together with the earlier entries that are so
   * far stored only in the shared journal.
   */
  private async writeWithJournal(journal: JournalMember): Promise<void> {
    const { resets } = this;
    journal.addUnwritten(this.take(WRITE_BYTES_MAX));
    await this.settle();
    this.report(resets);
  }

  private report(resets: number): void {
    const { persisted, onWrittenToFiles, files } = this.modules;
    if (resets === this.resets) persisted(files.end);
    onWrittenToFiles();
  }

  /**
   * Writes entries to the log's own files, and waits for space if the disk is full. The caller
   * passes the value of `this.resets` from when it took the entries. If that counter has changed,
   * the log has been reset and the entries are obsolete, so nothing is written.
   */
  private async writeToFiles(
    entries: readonly LogEntry[],
    resets: number,
    journaledTo?: Position,
  ): Promise<void> {
    const { files, flush, space, writing } = this.modules;
    const write = async (): Promise<void> => {
      if (resets !== this.resets) return;
      writing(entries.at(-1)!.end);
      await files.write(entries, journaledTo);
    };
    await space.find(() => flush.run(write), {
      isPriority: areMarkers(entries),
      bytes: bytesOf(entries),
      betweenAttempts: async () => {
        await files.takeBack();
        await this.freeSpace(resets);
      },
    });
  }

  /**
   * Called while a write is waiting for disk space. Runs queued operations that can free space,
   * such as retention, ahead of that write. This is safe because retention only deletes synced
   * entries.
   *
   * If the log has been reset in the meantime, the operations are skipped, because the files on
   * disk still belong to the log from before the reset.
   */
  private async freeSpace(resets: number): Promise<void> {
    const { queue, execute } = this.modules;
    for (const work of queue.overtaking()) {
      if (resets === this.resets) await execute(work);
    }
  }
}

/**
 * True if every entry is a marker, which means a Raft no-op entry or a configuration entry.
 *
 * Markers are allowed to use the reserved space on a full disk. Retention can free space only once
 * the commit index is known, and a new leader learns the commit index only by committing its no-op
 * entry.
 */
function areMarkers(entries: readonly LogEntry[]): boolean {
  return entries.every(isMarker);
}

function bytesOfFirstMarkers(entries: readonly LogEntry[]): number {
  const firstOther = entries.findIndex((entry) => !isMarker(entry));
  return bytesOf(firstOther === -1 ? entries : entries.slice(0, firstOther));
}

/**
 * Whether `queued` is still the append at the front of the queue. A truncation or a reset may have
 * removed it in the meantime.
 */
function isFirst({ first }: LogWriteQueue, queued: readonly LogEntry[]): boolean {
  return first?.kind === 'append' && first.entries === queued;
}

function bytesOf(entries: readonly LogEntry[]): number {
  return entries.reduce((sum, entry) => sum + entryBytesOf(entry), 0);
}

function fitsIn(entries: readonly LogEntry[], bytesMax: number): boolean {
  let bytes = 0;
  for (const entry of entries) {
    bytes += entryBytesOf(entry);
    if (bytes > bytesMax) return false;
  }
  return true;
}

/** Takes as many entries as fit, but at least one. */
function firstOf(entries: readonly LogEntry[], bytesMax: number): readonly LogEntry[] {
  let count = 0;
  let bytes = 0;
  for (; count < entries.length; count += 1) {
    bytes += entryBytesOf(entries[count]!);
    if (count > 0 && bytes > bytesMax) break;
  }
  return entries.slice(0, count);
}
