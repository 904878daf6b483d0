/**
 * Manages the files of the journal, the write-ahead log that a broker's partitions share. Each
 * write is durable before the next one starts.
 *
 * Files are deleted oldest first, and each deletion is durable before the next one starts. Suppose
 * that file 1 holds some entries, and file 2 records that they were truncated. If a crash left only
 * file 1 on disk, recovery would bring the truncated entries back.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Disk, DiskFile } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import type { FlushScheduler } from '../disk/flush-scheduler.ts';
import { removeIfThere } from '../disk/checksummed-binary-file.ts';
import { isOutOfSpace } from '../disk/space-waiter.ts';
import type { FrameBuilder } from './frame-builder.ts';
import { FRAME_HEADER_BYTES, type JournalSalt } from './journal-format.ts';
import { BoundsFile } from './bounds-file.ts';
import { journalFileName, type FoundJournal, type JournalFileName } from './journal-reader.ts';
import { NeededWrites } from './needed-writes.ts';

/**
 * Callbacks for the start and the successful end of a journal write. `write` is the write's
 * sequence number, which keeps increasing across files.
 */
export interface WriteObserver {
  readonly started: (write: number) => void;
  readonly taken: (write: number) => void;
}

export interface JournalFilesOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly flush: FlushScheduler;
  readonly logger: Logger;
  readonly directory: string;
  /** After a write that brings a file to this size, the next write begins another file. */
  readonly fileBytes: number;
  readonly drawSalt: () => JournalSalt;
}

/**
 * The name of an obsolete journal file that is kept for reuse as the next journal file. Reuse is
 * faster because the file already has its disk blocks and cached pages. Allocating those for a new
 * file can take many times as long as the write itself.
 */
export const SPARE = 'spare';

/**
 * The file is extended in advance by writing this block of zeros. Otherwise every journal write
 * would change the file size, which costs an extra file system write and doubles the latency.
 */
const ZEROS = new Uint8Array(256 * 1024);
/**
 * Limits the zeros that are appended in one step to this fraction of the configured file size. For
 * example, a 400 KiB journal file is extended by 100 KiB at a time, rather than by the full 256 KiB
 * of `ZEROS`.
 */
const ZEROS_SHARE = 0.25;
const NO_ZEROS = new Uint8Array(0);

interface OpenFile {
  readonly file: DiskFile;
  /** The file position at which the last write ended. */
  bytes: number;
  /**
   * The file size. Between the positions `bytes` and `size`, the file holds zeros or data from its
   * previous use.
   */
  size: number;
}

interface JournalFile extends JournalFileName {
  /** The file size. Known only if this process has finished writing the file. */
  bytes?: number;
  /**
   * A write failed and could not be rolled back, so the content after the previous write is
   * unknown.
   */
  hasFailed?: boolean;
  /** The file is not reused, so that its contents leave the disk. */
  isExpired?: boolean;
}

/** The delay before retrying a failed file removal. */
const REMOVE_RETRY_MS = 10_000;

export class JournalFiles {
  /** The journal files, oldest first. */
  private files: JournalFile[];
  private nextSequence: number;
  /** The last file, while it is open for writing. */
  private open: OpenFile | undefined;
  private bounds: BoundsFile | undefined;
  private readonly needed = new NeededWrites();
  /**
   * The sequence number of the oldest journal write that crash recovery still needs, as last
   * recorded on disk. Every journal write records this number.
   */
  private lastNeeded = 0;
  private retry: Timer | undefined;
  private removing: Promise<void> | undefined;
  /**
   * The size of the spare file, or 0 if there is none. The spare file is an old journal file that
   * is kept for reuse (see `SPARE`).
   */
  private spareBytes = 0;
  /**
   * The name of the next journal file. It is chosen on the first attempt to open that file, and is
   * kept until an attempt succeeds. Retries must use the same name, because a failed attempt may
   * leave the file behind, and two files with the same number would count as damage.
   */
  private next: JournalFileName | undefined;
  private isClosing = false;

  private readonly options: JournalFilesOptions;

  constructor(options: JournalFilesOptions, found: FoundJournal) {
    this.options = options;
    this.files = found.files.map((name) => ({ ...name }));
    this.nextSequence = found.nextSequence;
  }

  get count(): number {
    return this.files.length;
  }

  /** The sequence number of the first write in the newest file. */
  get newest(): number | undefined {
    return this.files.at(-1)?.first;
  }

  /** The sequence number of the oldest write that is still in a file. */
  get oldest(): number {
    return this.files[0]?.first ?? this.nextSequence;
  }

  /**
   * True after a write to a journal file has failed. The partition logs then bypass the journal and
   * write directly to their own segment files.
   */
  get hasFailedFile(): boolean {
    return this.files.some(({ hasFailed }) => hasFailed === true);
  }

  /**
   * True if the journal should write an empty frame to record that recovery no longer needs any of
   * its entries. That is the case when all entries have been copied to their partitions' own files,
   * but the last frame on disk still lists some of them as needed.
   */
  get isIdleAndUnrecorded(): boolean {
    const isAtRest = this.open !== undefined && this.needed.oldest === undefined;
    return isAtRest && this.lastNeeded < this.nextSequence - 1;
  }

  /**
   * Writes one frame to the journal. Calls `started` just before the write, and `taken` once the
   * write is durable. The frame's file is not deleted before `taken` is called. A failed write does
   * not prevent later writes.
   */
  async write(frame: FrameBuilder, { started, taken }: WriteObserver): Promise<void> {
    const { disk, directory, flush, fileBytes } = this.options;
    const open = this.open ?? (await this.begin());
    const { first, salt } = this.files.at(-1)!;
    const sequence = this.nextSequence;
    const needed = this.needed.oldest ?? sequence;
    const chunks = frame.finish({ sequence, salt, needed });
    const end = open.bytes + FRAME_HEADER_BYTES + frame.bytes;
    let zeros = end > open.size ? ZEROS.subarray(0, fileBytes * ZEROS_SHARE) : NO_ZEROS;
    const write = (): Promise<void> =>
      open.file.write(open.bytes, zeros.length === 0 ? chunks : [...chunks, zeros]);
    const writeAlone = async (error: unknown): Promise<void> => {
      if (!isOutOfSpace(error) || zeros.length === 0) throw error;
      zeros = NO_ZEROS;
      await open.file.truncate(open.bytes);
      await write();
    };
    try {
      started(sequence);
      await flush.runAtOnce(() => write().catch(writeAlone));
      if (open.bytes === 0) await disk.syncDirectory(directory);
    } catch (error) {
      await this.rollBack(open, error).catch(() => this.giveUp(open));
      throw error;
    }
    open.bytes = end;
    open.size = Math.max(open.size, end + zeros.length);
    this.nextSequence += 1;
    this.lastNeeded = needed;
    if (this.bounds?.covers(first) === false) await this.bounds.set({ to: first });
    taken(sequence);
    // The write is synced, so an error on close loses nothing and must not fail the write.
    if (open.bytes >= fileBytes) await this.closeFile().catch(() => undefined);
  }

  /**
   * Truncates the file to undo a failed write. Otherwise, bytes of a long failed write could remain
   * after the end of a later, shorter write.
   *
   * The file is then closed and the next write starts a new one, because the kernel does not retry
   * the pages of a failed sync. The exception is a full disk: no pages were lost, so the file stays
   * in use.
   */
  private async rollBack(open: OpenFile, error: unknown): Promise<void> {
    await open.file.truncate(open.bytes);
    open.size = open.bytes;
    if (isOutOfSpace(error)) return;
    await open.file.sync();
    await this.closeFile();
  }

  /**
   * Stops using a file in which a failed write could not be rolled back. The next write goes to a
   * new file and reuses the failed write's sequence number. So the same sequence number can appear
   * in both files.
   */
  private giveUp({ file }: OpenFile): void {
    this.open = undefined;
    this.files.at(-1)!.hasFailed = true;
    file.close().catch(() => undefined);
  }

  hold(write: number): void {
    this.needed.hold(write);
  }

  release(write: number): void {
    this.needed.release(write);
    this.removeUnused();
  }

  /** Starts recording in the `journal-files` file which journal files must exist. */
  async keepBounds(): Promise<void> {
    const { disk, directory } = this.options;
    const data = directory.slice(0, directory.lastIndexOf('/'));
    const hasWrite = ({ first }: JournalFile): boolean => first < this.nextSequence;
    const to = this.files.findLast(hasWrite)?.first ?? 0;
    // Record the range of journal files that must exist after a restart. If the oldest file is no
    // longer needed, leave it out of the range, because it might be deleted at any moment.
    const from = this.unused === undefined ? this.oldest : this.secondFirst;
    this.bounds ??= new BoundsFile(disk, data, { from, to });
    await this.bounds.set();
  }

  /**
   * Removes the journal files if every entry in them has reached its partition's own log. Otherwise
   * the files are kept for the next start.
   */
  async close(): Promise<void> {
    this.isClosing = true;
    this.retry?.cancel();
    await this.closeFile();
    this.removeUnused();
    while (this.removing !== undefined) await this.removing;
    const { disk } = this.options;
    if (this.spareBytes > 0) await removeIfThere(disk, this.pathOf(SPARE));
    if (this.next !== undefined) await removeIfThere(disk, this.pathOf(journalFileName(this.next)));
  }

  /** True if the journal's directory has no file, not even a spare. */
  get isEmpty(): boolean {
    return this.files.length === 0 && this.spareBytes === 0;
  }

  /**
   * Ends the current file and deletes the spare. Every present file is deleted as soon as it is not
   * needed. Call this between two writes.
   */
  async expire(): Promise<void> {
    for (const file of this.files) file.isExpired = true;
    try {
      await this.closeFile();
      if (this.spareBytes === 0) return;
      await removeIfThere(this.options.disk, this.pathOf(SPARE));
      this.spareBytes = 0;
    } finally {
      this.removeUnused();
    }
  }

  private async begin(): Promise<OpenFile> {
    const { disk, drawSalt } = this.options;
    const last = this.files.at(-1);
    // A journal file is named after the sequence number of its first write. If the last file
    // already has the next sequence number, its first write failed. Remove that file, because a
    // restart could read the wrong one of two files with the same number.
    if (last?.first === this.nextSequence) await this.remove(last);
    this.next ??= { first: this.nextSequence, salt: drawSalt() };
    const path = this.pathOf(journalFileName(this.next));
    const size = this.spareBytes;
    // Reuse the spare journal file, if there is one. `spareBytes` must stay above 0 until the
    // rename has finished. Otherwise, `releaseFile` could save another file as the spare, and
    // overwrite the one that is being renamed.
    if (size > 0) await disk.rename(this.pathOf(SPARE), path).finally(() => (this.spareBytes = 0));
    const file = await disk.open(path, 'write-through');
    this.files.push({ ...this.next });
    this.next = undefined;
    this.open = { file, bytes: 0, size };
    return this.open;
  }

  private pathOf(name: string): string {
    return `${this.options.directory}/${name}`;
  }

  /**
   * Closes the current journal file and truncates the unused, preallocated space at its end. Older
   * Flotilla releases accept such space only in the newest journal file, and report it as
   * corruption in any other.
   */
  private async closeFile(): Promise<void> {
    const { open } = this;
    this.open = undefined;
    if (open === undefined) return;
    this.files.at(-1)!.bytes = open.bytes;
    try {
      if (open.size === open.bytes) return;
      await open.file.truncate(open.bytes);
      await open.file.sync();
    } finally {
      await open.file.close();
    }
  }

  private removeUnused(): void {
    const { unused } = this;
    if (this.removing !== undefined || unused === undefined) return;
    this.removing = this.releaseFile(unused).then(
      () => {
        this.removing = undefined;
        this.removeUnused();
      },
      (error: unknown) => {
        this.removing = undefined;
        this.options.logger.warn('journal-file-not-removed', { reason: String(error) });
        this.retryLater();
      },
    );
  }

  private async releaseFile(file: JournalFile): Promise<void> {
    await this.bounds?.set({ from: this.secondFirst });
    const isOfUse = this.spareBytes === 0 && !this.isClosing && file.isExpired !== true;
    await (isOfUse ? this.retire(file) : this.remove(file));
  }

  private retryLater(): void {
    if (this.isClosing) return;
    this.retry?.cancel();
    this.retry = this.options.clock.setTimer(REMOVE_RETRY_MS, () => this.removeUnused());
  }

  /** The sequence number of the first write that is not in the oldest journal file. */
  private get secondFirst(): number {
    return this.files[1]?.first ?? this.nextSequence;
  }

  /** The oldest file, if it is no longer needed. */
  private get unused(): JournalFile | undefined {
    const [oldest, second] = this.files;
    if (oldest === undefined || (second === undefined && this.open !== undefined)) return undefined;
    const end = second?.first ?? this.nextSequence;
    return (this.needed.oldest ?? end) >= end ? oldest : undefined;
  }

  /** Takes the file out of the journal and keeps it for reuse as the next journal file. */
  private async retire(file: JournalFile): Promise<void> {
    const { bytes = 0 } = file;
    if (bytes === 0) return this.remove(file);
    const { disk, directory } = this.options;
    // Set `bytes` to 0 first. If the rename or the sync fails, the file could have either name, so
    // it must not be reused. With `bytes` at 0, the retry takes the `remove` path above.
    file.bytes = 0;
    await disk.rename(this.pathOf(journalFileName(file)), this.pathOf(SPARE));
    await disk.syncDirectory(directory);
    this.spareBytes = bytes;
    this.files = this.files.filter((other) => other !== file);
  }

  private async remove(file: JournalFile): Promise<void> {
    const { disk, directory } = this.options;
    await removeIfThere(disk, this.pathOf(journalFileName(file)));
    await disk.syncDirectory(directory);
    this.files = this.files.filter((other) => other !== file);
  }
}
