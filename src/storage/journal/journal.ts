/**
 * A write-ahead log that all partitions of a broker share. With only their own files, many
 * partitions with small writes would need many syncs. With the journal, one synced write makes the
 * queued entries of all of them durable. Later each log "settles" its entries by writing them to
 * its own files in bulk, after which the journal file can be removed.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import type { Disk, DiskFile } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Random } from '../../platform/random.ts';
import { listOrMakeDirectory } from '../recovery/directory-repair.ts';
import type { FlushScheduler } from '../disk/flush-scheduler.ts';
import { isOutOfSpace } from '../disk/space-waiter.ts';
import {
  decodePartitionIdentity,
  SEAL_BYTES,
  sealedReplica,
} from '../segments/segment-block-header.ts';
import { StorageDamaged } from '../unusable-directory-error.ts';
import { FrameBuilder } from './frame-builder.ts';
import { JOURNAL_FILES, readBounds, type JournalBounds } from './bounds-file.ts';
import { JournalFiles, SPARE, type WriteObserver } from './journal-files.ts';
import { JournalMember, type JournalLink, type JournalWrite } from './journal-member.ts';
import {
  dataDirectoryOf,
  keyOf,
  readJournal,
  type FoundFrame,
  type FoundJournal,
  type JournalTail,
} from './journal-reader.ts';
import { SettleQueue } from './settle-queue.ts';

/**
 * The name of the journal directory within a data directory. It cannot collide with a partition
 * directory, whose name always ends in a number.
 */
export const JOURNAL = 'journal';

export interface JournalOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly flush: FlushScheduler;
  readonly directory: string;
  /**
   * True if recovery should check for missing journal files, using the `journal-files` file
   * (bounds-file.ts). A directory of format 1 has none.
   */
  readonly hasBounds?: boolean;
  /**
   * The size at which a journal file is full. The partition logs then write its entries to their
   * own segment files. With 0, the journal takes no writes.
   */
  readonly fileBytes: number;
}

/** The maximum size of one journal write. Any remaining entries wait for the next write. */
const WRITE_BYTES_MAX = 8 * 1024 * 1024;
/**
 * Larger appends bypass the journal. It saves the CPU time of a sync but writes each byte twice, so
 * it takes more only from a disk with throughput to spare. Neither limit may exceed RUN_BYTES_MAX.
 */
const APPEND_BYTES_MAX = 32 * 1024;
const FAST_DISK_APPEND_BYTES_MAX = 128 * 1024;
/**
 * A disk counts as fast while one of its recent journal writes was this quick; a busy event loop
 * delays most of them. Network volumes must not qualify, because their throughput is capped.
 */
const FAST_WRITE_MS = 0.5;
const RECENT_WRITES = 256;
/** A journal write of this size shows that the disk is behind, however fast it was before. */
const BACKLOG_BYTES = 1024 * 1024;
/**
 * If there are more journal files than this, the partition logs bypass the journal until they have
 * moved their older entries to their own segment files.
 */
const FILES_MAX = 4;
/**
 * Journal entries are moved to their partition's segment files after this long, to limit memory use
 * and startup time.
 */
const SETTLE_MS = 10_000;
/**
 * How often partition logs are asked to settle, which means moving their old journal entries to
 * their own segment files. Only a fraction of the logs (`SETTLE_SHARE`) settle each time, because
 * syncing all logs at once would stall every partition.
 */
const SETTLE_EVERY_MS = 1000;
const SETTLE_SHARE = 0.1;
const SETTLE_LOGS_MIN = 8;
/**
 * When a partition has this many bytes in the journal, they are moved to its segment files right
 * away, regardless of their age. The threshold is capped at a quarter of the journal file size
 * (`SETTLE_FILE_SHARE`).
 */
const SETTLE_BYTES_MAX = 1024 * 1024;
const SETTLE_FILE_SHARE = 0.25;
/** Under light load, a log settles at this share of the threshold. */
const SETTLE_EARLY_SHARE = 1 / 8;
/**
 * `copyUnopened` copies the entries of partitions that are not open to the newest journal file, so
 * that older files can be deleted. It skips the copy if the entries would fill more than this
 * fraction of a file.
 */
const COPY_FILE_SHARE = 0.5;
/**
 * Files are replaced this often even if they are not full, because they keep the bytes of records
 * that have since been deleted, trimmed or compacted away.
 */
const EXPIRE_EVERY_MS = 3_600_000;

export class Journal implements JournalLink {
  private readonly options: JournalOptions;
  private readonly files: JournalFiles;
  private readonly members = new Map<string, JournalMember>();
  private readonly frame = new FrameBuilder();
  private readonly settles: SettleQueue;
  private waiting: JournalWrite[] = [];
  private writing: Promise<void> | undefined;
  /** For how many more writes the disk counts as fast. */
  private fastWritesLeft = 0;
  private timer: Timer | undefined;
  private expiryTimer: Timer | undefined;
  private isExpiryDue = false;
  private isClosing = false;

  private constructor(options: JournalOptions, found: FoundJournal) {
    this.options = options;
    this.settles = new SettleQueue(options.clock);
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
      // Truncate the bytes after the last complete write. They are either a write that was torn by
      // a crash, or preallocated space.
      logger.info('journal-tail-cut', { ...found.rest });
      await truncateTail(disk, directory, found.rest);
    }
    if (found.passedOver !== undefined) {
      logger.warn('journal-damage-passed-over', { reason: found.passedOver });
    }
    if (names.includes(SPARE)) await disk.remove(`${directory}/${SPARE}`);
    if (found.lastFrame !== undefined) await writeAgain(disk, found.lastFrame);
    await disk.syncDirectory(directory);
    const journal = new Journal(options, found);
    if (options.hasBounds === true) await journal.keepBounds();
    journal.expireLater();
    return journal;
  }

  /**
   * Creates the `journal-files` file and keeps it up to date from then on. It records the range of
   * journal writes that must exist on disk, so that a restarted broker can detect a missing journal
   * file.
   */
  keepBounds(): Promise<void> {
    return this.files.keepBounds();
  }

  get takesMore(): boolean {
    return this.options.fileBytes > 0 && !this.files.hasFailedFile && this.files.count <= FILES_MAX;
  }

  get appendBytesMax(): number {
    return this.fastWritesLeft > 0 ? FAST_DISK_APPEND_BYTES_MAX : APPEND_BYTES_MAX;
  }

  get settleBytes(): number {
    return Math.min(SETTLE_BYTES_MAX, this.options.fileBytes * SETTLE_FILE_SHARE);
  }

  /**
   * Returns the journal's state for one partition, and creates it if needed. `generation`
   * distinguishes the current replica from earlier replicas of that partition on this broker.
   * Journal entries of an earlier replica are discarded.
   */
  member(identity: Uint8Array, generation = 0): JournalMember {
    const key = keyOf(identity);
    const member = this.members.get(key) ?? new JournalMember(identity, this);
    member.belongTo(sealedReplica(generation));
    this.members.set(key, member);
    return member;
  }

  /** Whether the journal has entries that the partition's own files may lack. */
  has(identity: Uint8Array): boolean {
    return (this.members.get(keyOf(identity))?.entries.length ?? 0) > 0;
  }

  /** The partitions that have entries in the journal but whose logs are not open. */
  get unopened(): PartitionId[] {
    return [...this.members.values()]
      .filter(({ isAttached, from }) => !isAttached && from !== undefined)
      .map(({ identity }) => decodePartitionIdentity(identity));
  }

  opened(identity: Uint8Array, member: JournalMember): void {
    this.members.set(keyOf(identity), member);
  }

  /** Call this after a partition's log has been closed and deleted. */
  async forget(identity: Uint8Array): Promise<void> {
    const key = keyOf(identity);
    const member = this.members.get(key);
    await member?.forget();
    // The truncation record is durable, so whatever the journal's files have of it is obsolete.
    const isUnused = member?.isAttached === false && member.entries.length === 0;
    if (isUnused && this.members.get(key) === member) this.members.delete(key);
  }

  /**
   * Forgets partitions that will never be opened again, because they were deleted or moved away
   * while this broker was down. Their entries would otherwise pin journal files forever.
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

  settled(member: JournalMember): void {
    this.settles.settled(member);
  }

  shouldSettle(bytes: number): boolean {
    if (bytes >= this.settleBytes) return true;
    return bytes >= this.settleBytes * SETTLE_EARLY_SHARE && this.settles.mayStartEarly();
  }

  now(): { readonly wallMs: number; readonly monotonicMs: number } {
    const { clock } = this.options;
    return { wallMs: clock.now(), monotonicMs: clock.monotonic() };
  }

  /**
   * Call this after all logs are closed. Deletes the journal files, except those that a log needs
   * for recovery at the next start.
   */
  async close(): Promise<void> {
    this.isClosing = true;
    this.timer?.cancel();
    this.expiryTimer?.cancel();
    await this.writing;
    await this.files.close();
  }

  private async writeAll(): Promise<void> {
    // Yield briefly, so that entries that other logs append in this turn of the event loop are
    // included in the first write.
    for (let hops = 0; hops < 4; hops += 1) await Promise.resolve();
    while (this.waiting.length > 0 || this.isExpiryDue) {
      if (this.isExpiryDue) await this.expire();
      const { newest, hasFailedFile } = this.files;
      const writes: JournalWrite[] = [];
      let failure: { readonly error: unknown } | undefined;
      try {
        this.gather(writes);
        if (writes.length > 0) await this.write(writes);
      } catch (error) {
        failure = { error };
      }
      this.frame.release();
      // Notify each log that its write has ended. A log that has more to write queues itself again
      // during this call, so it is included in the next journal write.
      for (const write of writes) write.ended(failure);
      if (failure !== undefined) {
        if (!hasFailedFile && this.files.hasFailedFile) this.settleAll(failure.error);
        else if (!isOutOfSpace(failure.error)) this.warn(failure.error);
      }
      if (newest !== this.files.newest) this.settleBefore(this.files.newest);
    }
    this.writing = undefined;
    this.expireLater();
  }

  private expireLater(): void {
    if (this.expiryTimer !== undefined || this.isClosing || this.files.isEmpty) return;
    this.expiryTimer = this.options.clock.setTimer(EXPIRE_EVERY_MS, () => {
      this.isExpiryDue = true;
      this.writing ??= this.writeAll();
    });
  }

  private async expire(): Promise<void> {
    this.isExpiryDue = false;
    await this.files.expire().catch((error: unknown) => {
      this.options.logger.warn('journal-file-not-removed', { reason: String(error) });
    });
    this.copyUnopened(Number.POSITIVE_INFINITY);
    this.expiryTimer = undefined;
    this.expireLater();
  }

  /**
   * Builds the next journal frame from the queued writes, until the frame is full. Each write that
   * is included is pushed onto `writes`.
   */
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
    const { clock } = this.options;
    const startMs = clock.monotonic();
    return this.files.write(this.frame, {
      started: (number) => {
        for (const write of writes) write.started(number);
      },
      taken: (number) => {
        this.noteSpeed(clock.monotonic() - startMs);
        for (const write of writes) write.taken(number);
      },
    });
  }

  private noteSpeed(writeMs: number): void {
    if (this.frame.bytes >= BACKLOG_BYTES) this.fastWritesLeft = 0;
    else if (writeMs < FAST_WRITE_MS) this.fastWritesLeft = RECENT_WRITES;
    else if (this.fastWritesLeft > 0) this.fastWritesLeft -= 1;
  }

  private warn(error: unknown): void {
    this.options.logger.warn('journal-not-written', { reason: String(error) });
  }

  /**
   * Called when a write to a journal file has failed. Asks every partition log to move its journal
   * entries to its own segment files. The logs bypass the journal until the failed file has been
   * removed.
   */
  private settleAll(error: unknown): void {
    this.options.logger.error('journal-failed', { reason: String(error) });
    for (const member of this.members.values()) member.askToSettle();
    this.copyUnopened(Number.POSITIVE_INFINITY);
  }

  /**
   * Called when a new journal file has been started. Asks the logs to move their entries from the
   * older files to their own files, so that the older files can be removed.
   */
  private settleBefore(file: number | undefined): void {
    if (file === undefined) return;
    for (const [key, member] of this.members) {
      if (member.isAttached) {
        if (member.from !== undefined && member.from < file) this.settles.add(member);
      } else if (member.from === undefined && !member.isIn(this.files.oldest)) {
        this.members.delete(key);
      }
    }
    // A whole file has filled up before the logs were done with the previous one.
    if (this.files.count > 2) this.settles.startOverdue(0);
    this.copyUnopened(file);
  }

  /**
   * Some partitions have entries in the journal although their log is not open. This copies those
   * entries to the newest journal file, so that older files can be removed.
   *
   * Nothing is copied if there is too much data, as can happen right after a crash. A large copy
   * could fill the newest file, which would start another file and trigger the same copy again.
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
    this.settles.startOverdue();
    for (const member of due.slice(0, atOnce)) this.settles.add(member);
    // An old journal file cannot be removed while it holds entries of a log that is not open. Such
    // entries are normally copied forward whenever a new journal file is started. But with more
    // than FILES_MAX files, the journal rejects appends and never starts a new file. So copy the
    // entries here.
    if (this.files.count > FILES_MAX) this.copyUnopened(this.files.newest!);
    if (waiting.length > 0) this.settleLater();
    // All entries have reached their partitions' own files. Record that fact by writing an empty
    // journal frame. Otherwise the broker would refuse to start if one of the earlier frames were
    // damaged, even though they are no longer needed.
    else if (this.files.isIdleAndUnrecorded) this.put([]).catch(() => undefined);
  }

  private settleLater(): void {
    this.timer ??= this.options.clock.setTimer(SETTLE_EVERY_MS, () => this.settleOld());
  }
}

/**
 * Reads `journal-files`, a file that records which journal files must exist. Throws if
 * `journal-files` is missing. If it is damaged, returns undefined, and recovery continues without
 * checking for missing journal files.
 */
async function requireBounds({
  disk,
  directory,
  logger,
}: JournalOptions): Promise<JournalBounds | undefined> {
  const data = directory.slice(0, directory.lastIndexOf('/'));
  const bounds = await readBounds(disk, data);
  if (bounds === 'missing') {
    throw new StorageDamaged(
      `${data}/${JOURNAL_FILES} is missing, so this broker cannot tell whether it has all that it acknowledged`,
      dataDirectoryOf(directory),
    );
  }
  if (bounds !== 'damaged') return bounds;
  logger.warn('journal-files-unreadable', { path: `${data}/${JOURNAL_FILES}` });
  return undefined;
}

async function truncateTail(
  disk: Disk,
  directory: string,
  { path, from }: JournalTail,
): Promise<void> {
  if (from === 0) {
    await disk.remove(path);
    await disk.syncDirectory(directory);
    return;
  }
  await change(disk, path, (file) => file.truncate(from));
}

/**
 * Rewrites the last journal frame at startup. If its sync had failed, the kernel would consider its
 * pages clean, and another sync would report success without writing them. Rewriting the same bytes
 * in place is harmless.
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
