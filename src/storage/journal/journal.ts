/**
 * A write-ahead log that all partitions of a broker share. Many partitions with small writes would need many syncs if each
 * had only files of its own; here one synced write makes what all of them have queued durable. Later each log
 * writes its entries to its own files, many at once, and then the file of the journal can go.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import type { Disk, DiskFile } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import { listOrMakeDirectory } from '../recovery/directory-repair.ts';
import type { FlushScheduler } from '../disk/flush-scheduler.ts';
import { lacksRoom } from '../disk/room.ts';
import { decodePartitionIdentity, SEAL_BYTES, sealedReplica } from '../segments/seal.ts';
import { StorageRefused } from '../storage-refused.ts';
import { FrameBuilder } from './frame-builder.ts';
import { JOURNAL_FILES, readBounds, type JournalBounds } from './journal-bounds.ts';
import { JournalFiles, SPARE, type WriteObserver } from './journal-files.ts';
import { JournalMember, type JournalPlace, type JournalWrite } from './journal-member.ts';
import {
  keyOf,
  readJournal,
  type FoundFrame,
  type FoundJournal,
  type JournalRest,
} from './journal-reader.ts';

/** The directory of the journal in a data directory. No partition has this name, because theirs end in a number. */
export const JOURNAL = 'journal';

export interface JournalOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly flush: FlushScheduler;
  readonly directory: string;
  /** No older version works here: `journal-files` beside the directory says what must be in it (journal-bounds.ts). */
  readonly hasBounds?: boolean;
  /** A file of this size is complete. Then the logs write what it has to their own files. */
  readonly fileBytes: number;
}

/** With so much in one write, the rest waits for the next one. */
const WRITE_BYTES_MAX = 8 * 1024 * 1024;
/** With more files than that, the logs write only their own until they have caught up. */
const FILES_MAX = 4;
/** Entries that are here for so long move to the files of their log, so that memory and starts stay small. */
const SETTLE_MS = 10_000;
/** A share of the logs at a time, or their syncs would hold up everybody at once. */
const SETTLE_EVERY_MS = 1000;
const SETTLE_SHARE = 0.1;
const SETTLE_LOGS_MIN = 8;
/** A log does not wait for its time with more than that, or a share of a small file. */
const SETTLE_BYTES_MAX = 1024 * 1024;
const SETTLE_FILE_SHARE = 0.25;
/** More than that share of a file is not copied for partitions whose logs are not open. */
const COPY_FILE_SHARE = 0.5;

export class Journal implements JournalPlace {
  private readonly options: JournalOptions;
  private readonly files: JournalFiles;
  private readonly members = new Map<string, JournalMember>();
  private readonly frame = new FrameBuilder();
  private waiting: JournalWrite[] = [];
  private writing: Promise<void> | undefined;
  private isAllowed = false;
  private timer: Timer | undefined;

  private constructor(options: JournalOptions, found: FoundJournal) {
    this.options = options;
    const drawSalt = (): number => options.random.uint32();
    this.files = new JournalFiles({ ...options, drawSalt }, found);
    for (const [key, part] of found.parts) {
      const { identity, entries, frames, prevTerm, replica } = part;
      const member = { entries, frames, prevTerm, replica, newest: found.nextSequence - 1 };
      this.members.set(key, new JournalMember(identity, this, member));
    }
  }

  /** Rejects with StorageRefused if the journal of an earlier process is damaged. */
  static async open(options: JournalOptions): Promise<Journal> {
    const { disk, directory, logger } = options;
    const names = await listOrMakeDirectory(disk, directory);
    const bounds = options.hasBounds === true ? await requireBounds(options) : undefined;
    const found = await readJournal(disk, directory, { names, ...(bounds && { bounds }) });
    if (found.rest !== undefined) {
      // A write that a crash cut short, or room for more.
      logger.info('journal-tail-cut', { ...found.rest });
      await cutRest(disk, directory, found.rest);
    }
    if (found.passedOver !== undefined) {
      logger.warn('journal-damage-passed-over', { reason: found.passedOver });
    }
    if (names.includes(SPARE)) await disk.remove(`${directory}/${SPARE}`);
    if (found.lastFrame !== undefined) await writeAgain(disk, found.lastFrame);
    await disk.syncDirectory(directory);
    const journal = new Journal(options, found);
    if (options.hasBounds === true) await journal.keepBounds();
    return journal;
  }

  /** Resolves when `journal-files` is true, and stays so. */
  keepBounds(): Promise<void> {
    return this.files.keepBounds();
  }

  /** Older versions do not read the journal. So nothing comes here before no broker can go back to one. */
  allow(): void {
    this.isAllowed = true;
  }

  get takesMore(): boolean {
    return this.isAllowed && !this.files.hasSpoiledFile && this.files.count <= FILES_MAX;
  }

  get settleBytes(): number {
    return Math.min(SETTLE_BYTES_MAX, this.options.fileBytes * SETTLE_FILE_SHARE);
  }

  /** `generation`: of the replica whose log opens. */
  member(identity: Uint8Array, generation = 0): JournalMember {
    const key = keyOf(identity);
    const member = this.members.get(key) ?? new JournalMember(identity, this);
    member.belongTo(sealedReplica(generation));
    this.members.set(key, member);
    return member;
  }

  /** Whether it has entries that the partition's own files may lack. */
  has(identity: Uint8Array): boolean {
    return (this.members.get(keyOf(identity))?.entries.length ?? 0) > 0;
  }

  /** The partitions that have entries here, and whose logs are not open. */
  get unopened(): PartitionId[] {
    return [...this.members.values()]
      .filter(({ isAttached, from }) => !isAttached && from !== undefined)
      .map(({ identity }) => decodePartitionIdentity(identity));
  }

  opened(identity: Uint8Array, member: JournalMember): void {
    this.members.set(keyOf(identity), member);
  }

  /** For a partition whose log is closed and deleted. */
  async forget(identity: Uint8Array): Promise<void> {
    const key = keyOf(identity);
    const member = this.members.get(key);
    await member?.forget();
    if (member?.isIn(this.files.oldest) === false) this.members.delete(key);
  }

  /**
   * For partitions that are never opened again, because they were deleted or moved away while this broker was down. What is
   * here of them would keep its files for ever.
   */
  async forgetAllBut(isNeeded: (id: PartitionId) => boolean): Promise<void> {
    const unneeded = [...this.members.values()].filter(
      (member) =>
        !member.isAttached &&
        member.from !== undefined &&
        !isNeeded(decodePartitionIdentity(member.identity)),
    );
    await Promise.all(unneeded.map((member) => this.forget(member.identity)));
  }

  put(chunks: readonly Uint8Array[], observer: Partial<WriteObserver> = {}): Promise<void> {
    return new Promise((done, failed) => {
      this.enlist({
        addTo: (frame) => {
          frame.addItems(chunks);
          return true;
        },
        started: (write) => observer.started?.(write),
        taken: (write) => observer.taken?.(write),
        ended: (failure) => (failure === undefined ? done() : failed(failure.error)),
      });
    });
  }

  enlist(write: JournalWrite): void {
    this.waiting.push(write);
    this.writing ??= this.writeAll();
  }

  hold(write: number): void {
    this.files.hold(write);
    this.settleLater();
  }

  release(write: number): void {
    this.files.release(write);
  }

  now(): { readonly wallMs: number; readonly monotonicMs: number } {
    const { clock } = this.options;
    return { wallMs: clock.now(), monotonicMs: clock.monotonic() };
  }

  /** All logs are closed. Unless one of them needs it at the next start, nothing stays behind. */
  async close(): Promise<void> {
    this.timer?.cancel();
    await this.writing;
    await this.files.close();
  }

  private async writeAll(): Promise<void> {
    // What other logs bring in this turn joins the first write.
    for (let hops = 0; hops < 4; hops += 1) await Promise.resolve();
    while (this.waiting.length > 0) {
      const { newest, hasSpoiledFile } = this.files;
      const writes: JournalWrite[] = [];
      let failure: { readonly error: unknown } | undefined;
      try {
        this.gather(writes);
        if (writes.length > 0) await this.write(writes);
      } catch (error) {
        failure = { error };
      }
      // A log that has more to write enlists again at once, and so it is in the next write.
      for (const write of writes) write.ended(failure);
      if (failure !== undefined) {
        if (!hasSpoiledFile && this.files.hasSpoiledFile) this.settleAll(failure.error);
        else if (!lacksRoom(failure.error)) this.warn(failure.error);
      }
      if (newest !== this.files.newest) this.settleBefore(this.files.newest);
    }
    this.writing = undefined;
  }

  /** Moves those that wait to `writes`, and their bytes to the frame. */
  private gather(writes: JournalWrite[]): void {
    const { waiting, frame } = this;
    let count = 0;
    try {
      frame.begin(this.options.clock.now());
      while (count < waiting.length && frame.bytes < WRITE_BYTES_MAX) {
        const write = waiting[count++]!;
        writes.push(write);
        if (!write.addTo(frame)) writes.pop();
      }
    } finally {
      this.waiting = waiting.slice(count);
    }
  }

  private write(writes: readonly JournalWrite[]): Promise<void> {
    return this.files.write(this.frame, {
      started: (number) => {
        for (const write of writes) write.started(number);
      },
      taken: (number) => {
        for (const write of writes) write.taken(number);
      },
    });
  }

  private warn(error: unknown): void {
    this.options.logger.warn('journal-not-written', { reason: String(error) });
  }

  /** A file is spoiled. Until the logs have what is in it, and it is gone, they write their own files. */
  private settleAll(error: unknown): void {
    this.options.logger.error('journal-failed', { reason: String(error) });
    for (const member of this.members.values()) member.askToSettle();
    this.copyUnopened(Number.POSITIVE_INFINITY);
  }

  /** A new file has begun, so that the older ones can go when the logs have what is in them. */
  private settleBefore(file: number | undefined): void {
    if (file === undefined) return;
    for (const [key, member] of this.members) {
      if (member.isAttached) {
        if (member.from !== undefined && member.from < file) member.askToSettle();
      } else if (member.from === undefined && !member.isIn(this.files.oldest)) {
        this.members.delete(key);
      }
    }
    this.copyUnopened(file);
  }

  /**
   * Copies to the newest file what belongs to partitions without a log, so that the older files can go. After a crash that is
   * much until the logs open. Then it stays where it is: copies that fill a file would begin the next one, and so on.
   */
  private copyUnopened(newest: number): void {
    const unopened = [...this.members.values()].filter(
      ({ isAttached, from }) => !isAttached && from !== undefined,
    );
    const bytes = unopened.reduce((sum, member) => sum + member.bytes + SEAL_BYTES, 0);
    if (bytes > this.options.fileBytes * COPY_FILE_SHARE) return;
    for (const member of unopened) {
      if (member.from! < newest) void member.copy().catch(() => undefined);
    }
  }

  private settleOld(): void {
    this.timer = undefined;
    const before = this.options.clock.monotonic() - SETTLE_MS;
    const waiting = [...this.members.values()].filter(({ entries }) => entries.length > 0);
    const due = waiting.filter(({ isAttached, sinceMs }) => isAttached && sinceMs <= before);
    const atOnce = Math.max(SETTLE_LOGS_MIN, Math.ceil(waiting.length * SETTLE_SHARE));
    for (const member of due.slice(0, atOnce)) member.askToSettle();
    // With so many files no other begins, which would have it done.
    if (this.files.count > FILES_MAX) this.copyUnopened(this.files.newest!);
    if (waiting.length > 0) this.settleLater();
    // Damage to what nobody needs would stop the next start.
    else if (this.files.isAtRestUntold) this.put([]).catch(() => undefined);
  }

  private settleLater(): void {
    this.timer ??= this.options.clock.setTimer(SETTLE_EVERY_MS, () => this.settleOld());
  }
}

/** Undefined if the file is damaged: the journal vouches for itself, but for files that are gone. */
async function requireBounds({
  disk,
  directory,
  logger,
}: JournalOptions): Promise<JournalBounds | undefined> {
  const data = directory.slice(0, directory.lastIndexOf('/'));
  const bounds = await readBounds(disk, data);
  if (bounds === 'missing') {
    throw new StorageRefused(
      `${data}/${JOURNAL_FILES} is missing, so this broker cannot tell whether it has all that it acknowledged: ` +
        'restore the disk, or format the broker again with a new directory id.',
    );
  }
  if (bounds !== 'damaged') return bounds;
  logger.warn('journal-files-unreadable', { path: `${data}/${JOURNAL_FILES}` });
  return undefined;
}

async function cutRest(disk: Disk, directory: string, { path, from }: JournalRest): Promise<void> {
  if (from === 0) {
    await disk.remove(path);
    await disk.syncDirectory(directory);
    return;
  }
  await change(disk, path, (file) => file.truncate(from));
}

/**
 * If the sync of these bytes had failed, the kernel would take their pages for clean: another sync would report success
 * without writing them. The same bytes in the same place can do no harm.
 */
function writeAgain(disk: Disk, { path, at, bytes }: FoundFrame): Promise<void> {
  return change(disk, path, (file) => file.write(at, [bytes]));
}

async function change(
  disk: Disk,
  path: string,
  make: (file: DiskFile) => Promise<void>,
): Promise<void> {
  const file = await disk.open(path, 'write');
  try {
    await make(file);
    await file.sync();
  } finally {
    await file.close();
  }
}
