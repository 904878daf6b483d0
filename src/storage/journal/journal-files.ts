/**
 * The files of the journal. One write at a time; each is durable before the next begins. Files are deleted oldest first,
 * and each deletion is durable before the next: so a cut outlives everything that it cuts.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Disk, DiskFile } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import type { FlushScheduler } from '../disk/flush-scheduler.ts';
import { removeIfThere } from '../disk/framed-file.ts';
import { lacksRoom } from '../disk/room.ts';
import type { FrameBuilder } from './frame-builder.ts';
import { FRAME_HEADER_BYTES, type JournalSalt } from './journal-format.ts';
import { BoundsFile } from './journal-bounds.ts';
import { journalFileName, type FoundJournal, type JournalFileName } from './journal-reader.ts';
import { NeededWrites } from './needed-writes.ts';

/** `write` is its number: writes are counted through all files. */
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
 * A file that nobody needs any more waits under this name to become the next one: its blocks are there, and so are its pages
 * in the cache. To get new ones from the kernel can cost many times what the write does.
 */
export const SPARE = 'spare';

/**
 * A write that makes the file longer also costs the file system a write of its own, which takes as long again. So the file
 * grows by as many zeros at a time.
 */
const ZEROS = new Uint8Array(256 * 1024);
/** Small files get fewer. */
const ZEROS_SHARE = 0.25;
const NO_ZEROS = new Uint8Array(0);

interface OpenFile {
  readonly file: DiskFile;
  /** The end of the last write. */
  bytes: number;
  /** From there on the file has zeros, or what it had under an earlier name, up to here. */
  size: number;
}

interface JournalFile extends JournalFileName {
  /** Known when this process has written it to its end. */
  bytes?: number;
  /** A write failed and could not be taken back, so nobody knows what follows the one before it. */
  isSpoiled?: boolean;
}

/** A file that could not be removed is tried again after so long. */
const REMOVE_RETRY_MS = 10_000;

export class JournalFiles {
  /** Oldest first. */
  private files: JournalFile[];
  private nextSequence: number;
  /** The last file, while it is written. */
  private open: OpenFile | undefined;
  private bounds: BoundsFile | undefined;
  private readonly needed = new NeededWrites();
  /** The oldest write that was needed when the last one was written. */
  private lastNeeded = 0;
  private retry: Timer | undefined;
  private removing: Promise<void> | undefined;
  /** The size of the spare file; 0 if there is none. */
  private spareBytes = 0;
  /**
   * The next file, from the first try to open it until it is open. A try that fails may leave the file behind, and a second
   * file with the same number would be damage: so the next try takes the same name.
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

  /** The first write of the file that is written now, or was last. */
  get newest(): number | undefined {
    return this.files.at(-1)?.first;
  }

  /** The first write that is still in a file. */
  get oldest(): number {
    return this.files[0]?.first ?? this.nextSequence;
  }

  /** While the journal has a spoiled file, the logs write their own files. */
  get hasSpoiledFile(): boolean {
    return this.files.some(({ isSpoiled }) => isSpoiled === true);
  }

  /** Nobody needs any write, and the last one does not say so. */
  get isAtRestUntold(): boolean {
    const isAtRest = this.open !== undefined && this.needed.oldest === undefined;
    return isAtRest && this.lastNeeded < this.nextSequence - 1;
  }

  /**
   * Calls `started` just before the write. Calls `taken` when it is durable, and before anything could remove the file. If it
   * rejects, another write may follow.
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
    const write = (): Promise<void> => open.file.write(open.bytes, [...chunks, zeros]);
    const writeAlone = async (error: unknown): Promise<void> => {
      if (!lacksRoom(error) || zeros.length === 0) throw error;
      zeros = NO_ZEROS;
      await open.file.truncate(open.bytes);
      await write();
    };
    try {
      started(sequence);
      await flush.runAtOnce(() => write().catch(writeAlone));
      if (open.bytes === 0) await disk.syncDirectory(directory);
    } catch (error) {
      await this.takeBack(open, error).catch(() => this.giveUp(open));
      throw error;
    }
    open.bytes = end;
    open.size = Math.max(open.size, end + zeros.length);
    this.nextSequence += 1;
    this.lastNeeded = needed;
    await this.bounds?.set({ to: first });
    taken(sequence);
    // It is synced, so a fault of the close loses nothing and must not count as one of the write.
    if (open.bytes >= fileBytes) await this.closeFile().catch(() => undefined);
  }

  /**
   * Gives back what a failed write took, or the rest of a long one could lie behind a shorter one. The kernel does not write
   * the pages of a failed sync again. So the next write begins another file, except after a full disk, which lost none.
   */
  private async takeBack(open: OpenFile, error: unknown): Promise<void> {
    await open.file.truncate(open.bytes);
    open.size = open.bytes;
    if (lacksRoom(error)) return;
    await open.file.sync();
    await this.closeFile();
  }

  /** The next write begins another file, and has the same number as the one that may be here. */
  private giveUp({ file }: OpenFile): void {
    this.open = undefined;
    this.files.at(-1)!.isSpoiled = true;
    file.close().catch(() => undefined);
  }

  hold(write: number): void {
    this.needed.hold(write);
  }

  release(write: number): void {
    this.needed.release(write);
    this.removeUnused();
  }

  /** From now on no older version works here, and a start may rely on `journal-files`. */
  async keepBounds(): Promise<void> {
    const { disk, directory } = this.options;
    const data = directory.slice(0, directory.lastIndexOf('/'));
    const hasWrite = ({ first }: JournalFile): boolean => first < this.nextSequence;
    const to = this.files.findLast(hasWrite)?.first ?? 0;
    // That file may be on its way out, or gone already.
    const from = this.unused === undefined ? this.oldest : this.secondFirst;
    this.bounds ??= new BoundsFile(disk, data, { from, to });
    await this.bounds.set();
  }

  /** Everything is in the files of the logs, or it all stays for the next start. */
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

  private async begin(): Promise<OpenFile> {
    const { disk, drawSalt } = this.options;
    const last = this.files.at(-1);
    // Its first write failed. Of two files with the same number, a start could read the wrong one.
    if (last?.first === this.nextSequence) await this.remove(last);
    this.next ??= { first: this.nextSequence, salt: drawSalt() };
    const path = this.pathOf(journalFileName(this.next));
    const size = this.spareBytes;
    // Before that has ended, no other file may take the name of the spare one.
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

  /** Earlier versions take what follows the last write for damage, except in the last file. */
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
    this.removing = this.giveBack(unused).then(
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

  private async giveBack(file: JournalFile): Promise<void> {
    await this.bounds?.set({ from: this.secondFirst });
    const isOfUse = this.spareBytes === 0 && !this.isClosing;
    await (isOfUse ? this.retire(file) : this.remove(file));
  }

  private retryLater(): void {
    if (this.isClosing) return;
    this.retry?.cancel();
    this.retry = this.options.clock.setTimer(REMOVE_RETRY_MS, () => this.removeUnused());
  }

  /** The first write that is in a file when the oldest one is gone. */
  private get secondFirst(): number {
    return this.files[1]?.first ?? this.nextSequence;
  }

  /** The oldest file, if nobody needs it any more. */
  private get unused(): JournalFile | undefined {
    const [oldest, second] = this.files;
    if (oldest === undefined || (second === undefined && this.open !== undefined)) return undefined;
    const end = second?.first ?? this.nextSequence;
    return (this.needed.oldest ?? end) >= end ? oldest : undefined;
  }

  /** Gone as if it was removed, and of use once more. */
  private async retire(file: JournalFile): Promise<void> {
    const { bytes = 0 } = file;
    if (bytes === 0) return this.remove(file);
    const { disk, directory } = this.options;
    // If one of these steps fails, the file may have either name: the next try removes it instead.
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
