/**
 * Reserves disk space so that a broker with a full disk can still run the operations that free
 * space. The code calls these priority operations. They need a little space themselves: retention
 * has to store the new log start, and a deletion has to be recorded before its files are removed.
 * The metadata change that triggers either operation has to be stored too.
 *
 * Each data directory has a reserve file for this purpose. As soon as any write runs out of space,
 * the file is emptied, and the freed space is kept for priority operations. Record writes wait
 * until there is space for twice the file's size, and the file is then recreated.
 *
 *   normal -- out of space: the file is emptied --> full -- the file is recreated --> normal
 *
 * A reserve file of exactly one byte tells the next process that the disk was full. Other sizes
 * have no meaning, because a new file grows gradually and a power failure can interrupt that.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { removeIfThere } from './checksummed-binary-file.ts';
import { PriorityDisk } from './priority-disk.ts';
import { isOutOfSpace, type PriorityReserve } from './space-waiter.ts';

export const RESERVE = 'reserve';

const GIVEN_UP_BYTES = 1;
const CHECK_INTERVAL_MS = 1000;
const PIECE_BYTES = 1024 * 1024;

export interface ReservedSpaceOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly directory: string;
  /**
   * The size of the reserve file, which holds space for when the disk is full. 0 disables the
   * reserve, and all writes then compete for the remaining space.
   */
  readonly bytes: number;
}

export class ReservedSpace implements PriorityReserve {
  /**
   * The `Disk` for priority operations, which are the ones needed to free space. An operation that
   * runs out of space is retried after the reserve file has been emptied.
   */
  readonly priorityDisk: Disk;

  private readonly options: ReservedSpaceOptions;
  private readonly path: string;
  private heldBytes: number;
  private full: boolean;
  /** Counts how often the reserve file has been emptied to free space. */
  private timesReleased = 0;
  private timer: Timer | undefined;
  /** Serializes the changes to the reserve file. */
  private work: Promise<unknown> = Promise.resolve();
  private isClosed = false;
  private readonly listeners: (() => void)[] = [];

  private constructor(options: ReservedSpaceOptions, size: number) {
    this.options = options;
    this.path = `${options.directory}/${RESERVE}`;
    this.full = size === GIVEN_UP_BYTES;
    this.heldBytes = this.full ? 0 : size;
    this.priorityDisk = new PriorityDisk(options.disk, this);
    if (this.full) this.notifyFull('it was full when this broker last ran');
    if (this.full || this.heldBytes < options.bytes) this.scheduleCheck();
  }

  static async open(options: ReservedSpaceOptions): Promise<ReservedSpace> {
    const { disk, directory, bytes } = options;
    const path = `${directory}/${RESERVE}`;
    if (bytes === 0) await removeIfThere(disk, path);
    const size = await sizeOf(disk, path);
    // Shrink the file if the configured reserve size has been lowered.
    if (size > bytes) await resize(disk, path, bytes);
    return new ReservedSpace(options, Math.min(size, bytes));
  }

  /**
   * While true, the remaining disk space may only be used by priority operations, which are the
   * ones needed to free space.
   */
  get isFull(): boolean {
    return this.full;
  }

  /**
   * A message that explains why writes are blocked and how to unblock them. Undefined if the disk
   * is not full.
   */
  get obstacle(): string | undefined {
    if (!this.full) return undefined;
    const { directory } = this.options;
    return `the disk of ${directory} is full; delete topics, trim them, lower their retention, or free some space there, and the broker resumes automatically`;
  }

  /** Calls the listener each time the disk is found to be full. */
  onFull(listener: () => void): void {
    this.listeners.push(listener);
  }

  /**
   * The error for operations that are rejected without being attempted while the disk is full. Only
   * priority operations are still attempted.
   */
  refusal(path: string): DiskFault {
    return new DiskFault(
      'no-space',
      path,
      'the remaining space is reserved for operations that free space',
    );
  }

  /**
   * True if a non-priority write of this size is allowed. While the disk is full, it is allowed
   * only if half of the reserved space would still be free for priority operations.
   *
   * Blocking all such writes could stall retention. Suppose that the brokers restart with full
   * disks. Retention deletes nothing until the replicas know what is committed, and to learn that
   * they must first replicate their last records.
   */
  async canBorrow(bytes: number): Promise<boolean> {
    if (!this.full) return true;
    const { disk, directory } = this.options;
    const free = await disk.freeBytes(directory);
    return free !== undefined && free - bytes >= this.options.bytes / 2;
  }

  /**
   * Runs a disk operation, which must be safe to repeat. If the operation runs out of space, this
   * method empties the reserve file. If that frees any space, the operation is retried once.
   */
  async spend<T>(step: () => Promise<T>): Promise<T> {
    const { timesReleased } = this;
    try {
      return await step();
    } catch (error) {
      if (!isOutOfSpace(error)) throw error;
      await this.giveUp();
      // A retry can help only if space has been freed since `step` began. So retry only if the
      // reserve file was emptied in that time, either by the `giveUp` call above or by a concurrent
      // operation.
      if (timesReleased === this.timesReleased) throw error;
      return step();
    }
  }

  /** Frees the space held by the reserve file, because a write ran out of space. */
  async giveUp(): Promise<void> {
    if (this.options.bytes === 0 || this.isClosed) return;
    this.noteFull();
    await this.runExclusive(() => {
      // Mark the disk as full again. While this callback was queued, a periodic check may have
      // recreated the reserve file and cleared the flag.
      this.noteFull();
      return this.empty();
    });
    this.scheduleCheck();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.timer?.cancel();
    await this.work;
  }

  private noteFull(): void {
    if (this.full) return;
    this.full = true;
    this.notifyFull('a write ran out of space');
    for (const listener of this.listeners) listener();
  }

  private notifyFull(reason: string): void {
    const { directory, logger } = this.options;
    const consequence =
      'no partition accepts records; deletions, retention and metadata changes continue';
    logger.warn('disk-full', { directory, reason, consequence });
  }

  private async empty(): Promise<void> {
    if (this.heldBytes === 0) return;
    const { disk, logger } = this.options;
    try {
      // Truncating the file may fail for lack of space or of a file descriptor. Deleting it may
      // still work in that case.
      await resize(disk, this.path, GIVEN_UP_BYTES).catch(() => removeIfThere(disk, this.path));
      this.heldBytes = 0;
      this.timesReleased += 1;
    } catch (error) {
      logger.warn('reserve-not-given-up', { path: this.path, reason: String(error) });
    }
  }

  private scheduleCheck(): void {
    if (this.isClosed) return;
    this.timer ??= this.options.clock.setTimer(CHECK_INTERVAL_MS, () => {
      this.timer = undefined;
      void this.runExclusive(() => this.check()).then(() => {
        if (this.full || this.heldBytes < this.options.bytes) this.scheduleCheck();
      });
    });
  }

  /**
   * Grows the reserve file toward its configured size. Normally each call adds only a small piece,
   * so that startup is not slowed down. After the disk has been full, the whole file is recreated
   * in one call, but only when there is free space for twice its size.
   */
  private async check(): Promise<void> {
    const { disk, directory, bytes, logger } = this.options;
    const lacking = bytes - this.heldBytes;
    const next = this.full ? lacking : Math.min(lacking, PIECE_BYTES);
    try {
      const free = await disk.freeBytes(directory);
      if (free !== undefined && free < next + bytes) return;
      for (let left = next; left > 0 && !this.isClosed; left -= PIECE_BYTES) {
        await this.grow(Math.min(left, PIECE_BYTES));
      }
    } catch (error) {
      if (isOutOfSpace(error)) this.noteFull();
      else logger.warn('reserve-not-made', { path: this.path, reason: String(error) });
      return this.empty();
    }
    if (!this.full || this.isClosed) return;
    this.full = false;
    logger.info('disk-has-room', { directory });
  }

  private async grow(bytes: number): Promise<void> {
    const file = await this.options.disk.open(this.path, 'write');
    try {
      const at = this.heldBytes;
      // Count the bytes before writing them, because a failed write may leave some of them in the
      // file.
      this.heldBytes += bytes;
      await file.write(at, [incompressible(bytes)]);
    } finally {
      await file.close();
    }
  }

  private runExclusive(change: () => Promise<void>): Promise<void> {
    const done = this.work.then(change);
    this.work = done.catch(() => undefined);
    return done;
  }
}

/** Returns the size of the file, or 0 if it does not exist. */
async function sizeOf(disk: Disk, path: string): Promise<number> {
  try {
    const file = await disk.open(path, 'read');
    try {
      return await file.size();
    } finally {
      await file.close();
    }
  } catch (error) {
    if (error instanceof DiskFault && error.kind === 'not-found') return 0;
    throw error;
  }
}

/** Resizes the file and syncs it, because some file systems free the blocks only on a sync. */
async function resize(disk: Disk, path: string, bytes: number): Promise<void> {
  const file = await disk.open(path, 'write');
  try {
    await file.truncate(bytes);
    await file.sync();
  } finally {
    await file.close();
  }
}

/**
 * Returns bytes that cannot be compressed. Zeros would not reserve any space on a file system that
 * compresses data or creates sparse files.
 */
function incompressible(bytes: number): Uint8Array {
  const words = new Uint32Array(Math.ceil(bytes / 4));
  let word = 0x9e37_79b9;
  for (let at = 0; at < words.length; at += 1) {
    word ^= word << 13;
    word ^= word >>> 17;
    word ^= word << 5;
    words[at] = word;
  }
  return new Uint8Array(words.buffer, 0, bytes);
}
