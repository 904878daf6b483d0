/**
 * Makes the entries of one log durable. Without a journal, each write goes to the log's own files and is synced there. With
 * one, small writes go to the journal, and `settle` brings them to the files later, many at once. What is not in the files yet is
 * in `journal.entries`, and the log keeps it in memory.
 */
import type { Term } from '../model/ids.ts';
import { isMarker } from '../model/gap.ts';
import type { LogEntry } from '../model/log-entry.ts';
import { isBefore, type Position } from '../model/position.ts';
import { entryBytesOf, type ChangeQueue, type DirectoryWork } from './change-queue.ts';
import type { FlushScheduler } from './disk/flush-scheduler.ts';
import type { EntrySource, JournalMember } from './journal/journal-member.ts';
import type { LogStart } from './log-files.ts';
import type { LogSettings } from './log.ts';
import type { Room } from './disk/room.ts';
import type { SegmentFiles } from './segments/segment-files.ts';

/** The most that one write and its sync may contain. The rest of the queue waits for the next write. */
const WRITE_BYTES_MAX = 8 * 1024 * 1024;
/** A larger write is worth a sync of its own, and would only be written twice. */
const JOURNAL_WRITE_BYTES_MAX = 32 * 1024;
/** While a log writes its own files, small writes go on. With so many times `settleBytes` in the journal they wait. */
const SETTLE_LAG_MAX = 4;

export interface LogWriterModules {
  readonly files: SegmentFiles;
  readonly queue: ChangeQueue;
  readonly room: Room;
  readonly flush: FlushScheduler;
  readonly journal: JournalMember | undefined;
  readonly settings: () => LogSettings;
  readonly termAt: (position: Position) => Term;
  /** Begins to make everything up to `end` durable. */
  readonly writing: (end: Position) => void;
  /** Everything up to `end` is durable, except what a change in the queue cuts off. */
  readonly persisted: (end: Position) => void;
  /** The files have more of what the log keeps in memory. */
  readonly filed: () => void;
  /** A write that `enlist` began is over. `rest` has to run before the next change. */
  readonly journaled: (rest?: () => Promise<void>) => void;
  /** Called while a write waits for room, with retention that may free some. */
  readonly execute: (work: DirectoryWork) => Promise<void>;
}

export class LogWriter {
  /** The end of everything written or being written. */
  end: Position;
  /** Counts the resets, which invalidate all writes in progress. */
  resets = 0;
  /** What the journal has is on its way to the files, while small writes go on. Rejects when that failed. */
  private settling: Promise<void> | undefined;

  /** The append for which the reserve of a full disk has lent room, and how much. */
  private lent: { readonly entries: readonly LogEntry[]; readonly bytes: number } | undefined;
  /** The resets when the journal last took entries. */
  private resetsAtTake = 0;
  /** Asks the journal to make the append at the front of the queue durable, if `isForJournal`. `journaled` follows. */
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

  get isForJournal(): boolean {
    const { first } = this.modules.queue;
    return first?.kind === 'append' && this.journalBytesMax > 0 && isSmall(first.entries);
  }

  /** How much of the append at the front of the queue the journal may take now. 0 if nothing. */
  private get journalBytesMax(): number {
    const { journal, queue, room } = this.modules;
    const { first } = queue;
    if (first?.kind !== 'append' || journal?.takesMore !== true) return 0;
    if (!room.isForRemedies) return JOURNAL_WRITE_BYTES_MAX;
    const { entries } = first;
    // Batches may have joined since `enlist`. Markers in front of them must not wait for room with them.
    const bytes = this.lent?.entries === entries ? this.lent.bytes : bytesOfFirstMarkers(entries);
    return Math.min(bytes, JOURNAL_WRITE_BYTES_MAX);
  }

  /** `queued` is the append at the front of the queue. It may stay there, for the journal. */
  async write(queued: readonly LogEntry[]): Promise<void> {
    const { journal, files, queue, settings, room } = this.modules;
    if (room.isForRemedies && !areMarkers(queued)) {
      const bytes = bytesOf(queued);
      this.lent = (await room.lends(bytes)) ? { entries: queued, bytes } : undefined;
    }
    if (!isFirst(queue, queued) || this.isForJournal) return;
    this.lent = undefined;
    // Then the queue may have something else in front.
    if (this.settling !== undefined) return this.settling;
    if (journal !== undefined && journal.entries.length > 0) return this.writeWithJournal(journal);
    const bytesMax = await files.prepareWrite(entryBytesOf(queued[0]!), settings());
    if (!isFirst(queue, queued)) return;
    const { resets } = this;
    const entries = this.take(Math.min(bytesMax, WRITE_BYTES_MAX));
    await this.writeToFiles(entries, resets);
    this.report(resets);
  }

  /** Writes what only the journal has to the files of this log. */
  async settle(): Promise<void> {
    await this.settling;
    await this.settleNow();
  }

  /** Unless that could wait for the room that this work frees. */
  async settleBefore({ mayOvertake }: DirectoryWork): Promise<void> {
    const isUrgent = mayOvertake && this.modules.room.isForRemedies;
    if (!isUrgent || this.settling !== undefined) await this.settle();
  }

  /** Resolves when nothing is written behind the back of the log any more, whatever came of it. */
  async rest(): Promise<void> {
    await this.settling?.catch(() => undefined);
  }

  private settleMeanwhile(): void {
    this.settling ??= this.settleNow().then(() => {
      this.settling = undefined;
    });
    // Whoever needs the files next hears of it.
    this.settling.catch(() => undefined);
  }

  /** Not what comes meanwhile, or it would go on for ever in small writes. */
  private async settleNow(): Promise<void> {
    const { resets } = this;
    const { journal, files, settings } = this.modules;
    const last = journal?.entries.at(-1);
    if (journal === undefined || last === undefined) return;
    while (isBefore(files.end, last.end) && resets === this.resets) {
      const room = await files.prepareWrite(entryBytesOf(journal.entries[0]!), settings());
      const entries = firstOf(journal.entries, Math.min(room, WRITE_BYTES_MAX));
      await this.writeToFiles(entries, resets, journal.syncedTo);
      // Also after a reset: until that is carried out, nothing may be written twice.
      journal.settledTo(files.end);
      this.modules.filed();
    }
  }

  async cut(to: Position): Promise<void> {
    const { journal, files, room } = this.modules;
    await this.settling;
    if (journal !== undefined) await room.find(() => journal.cut(to), { isRemedy: true });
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

  /** The queue may have changed since `enlist`. */
  private takeForJournal(): readonly LogEntry[] | undefined {
    const { journalBytesMax } = this;
    this.lent = undefined;
    if (journalBytesMax === 0) {
      this.modules.journaled();
      return undefined;
    }
    this.resetsAtTake = this.resets;
    return this.take(journalBytesMax);
  }

  /** Returns what is left to do. */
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
    if (journal.bytes >= journal.settleBytes) this.settleMeanwhile();
    return undefined;
  }

  /** One write to the files takes along what only the journal has. */
  private async writeWithJournal(journal: JournalMember): Promise<void> {
    const { resets } = this;
    journal.addUnwritten(this.take(WRITE_BYTES_MAX));
    await this.settle();
    this.report(resets);
  }

  private report(resets: number): void {
    const { persisted, filed, files } = this.modules;
    if (resets === this.resets) persisted(files.end);
    filed();
  }

  /** Waits for room if the disk is full. Writes nothing if a reset came since there were so many `resets`. */
  private async writeToFiles(
    entries: readonly LogEntry[],
    resets: number,
    journaledTo?: Position,
  ): Promise<void> {
    const { files, flush, room, writing } = this.modules;
    const write = async (): Promise<void> => {
      if (resets !== this.resets) return;
      writing(entries.at(-1)!.end);
      await files.write(entries, journaledTo);
    };
    await room.find(() => flush.run(write), {
      isRemedy: areMarkers(entries),
      bytes: bytesOf(entries),
      meanwhile: async () => {
        await files.takeBack();
        await this.freeRoom(resets);
      },
    });
  }

  /** Retention only needs entries that are synced. But after a reset, the files are those of the log before it. */
  private async freeRoom(resets: number): Promise<void> {
    const { queue, execute } = this.modules;
    for (const work of queue.overtaking()) {
      if (resets === this.resets) await execute(work);
    }
  }
}

/** A new leader has to commit the one that opens its term, or nobody would know what retention may delete. */
function areMarkers(entries: readonly LogEntry[]): boolean {
  return entries.every(isMarker);
}

function bytesOfFirstMarkers(entries: readonly LogEntry[]): number {
  const firstOther = entries.findIndex((entry) => !isMarker(entry));
  return bytesOf(firstOther === -1 ? entries : entries.slice(0, firstOther));
}

/** A truncation or a reset may have emptied the queue in the meantime. */
function isFirst({ first }: ChangeQueue, queued: readonly LogEntry[]): boolean {
  return first?.kind === 'append' && first.entries === queued;
}

function bytesOf(entries: readonly LogEntry[]): number {
  return entries.reduce((sum, entry) => sum + entryBytesOf(entry), 0);
}

function isSmall(entries: readonly LogEntry[]): boolean {
  let bytes = 0;
  for (const entry of entries) {
    bytes += entryBytesOf(entry);
    if (bytes > JOURNAL_WRITE_BYTES_MAX) return false;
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
