/**
 * Whatever frees room on a full disk needs a little room itself: retention stores where the log begins, a deletion is written
 * down before the files go, and the broker has to hear of both. So each data directory has a file that exists only to be
 * given up. As soon as somebody finds no room, it is emptied, and what it took is for these remedies alone. Records wait
 * until the file could be made again, with as much again to spare.
 *
 *   roomy -- somebody finds no room: the file is emptied --> full -- the file is made again --> roomy
 *
 * One byte that is left says to the next process that the disk was full. Where there is no file yet, it comes bit by bit; a power
 * cut may leave any part of it, and that says nothing.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';
import { removeIfThere } from './framed-file.ts';
import { RemedyDisk } from './remedy-disk.ts';
import { lacksRoom, type RoomForRemedies } from './room.ts';

export const RESERVE = 'reserve';

const GIVEN_UP_BYTES = 1;
const LOOK_MS = 1000;
const PIECE_BYTES = 1024 * 1024;

export interface ReserveOptions {
  readonly disk: Disk;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly directory: string;
  /** The size of the file. With 0 there is none, and everybody takes the room that is left. */
  readonly bytes: number;
}

export class Reserve implements RoomForRemedies {
  /** For remedies: what finds no room there is done again in the room of the reserve. */
  readonly remedies: Disk;

  private readonly options: ReserveOptions;
  private readonly path: string;
  private heldBytes: number;
  private full: boolean;
  /** Counts how often it was given up. */
  private timesGiven = 0;
  private timer: Timer | undefined;
  /** One change of the file at a time. */
  private work: Promise<unknown> = Promise.resolve();
  private isClosed = false;
  private readonly listeners: (() => void)[] = [];

  private constructor(options: ReserveOptions, size: number) {
    this.options = options;
    this.path = `${options.directory}/${RESERVE}`;
    this.full = size === GIVEN_UP_BYTES;
    this.heldBytes = this.full ? 0 : size;
    this.remedies = new RemedyDisk(options.disk, this);
    if (this.full) this.tellFull('it was full when this broker ran last');
    if (this.full || this.heldBytes < options.bytes) this.lookLater();
  }

  static async open(options: ReserveOptions): Promise<Reserve> {
    const { disk, directory, bytes } = options;
    const path = `${directory}/${RESERVE}`;
    if (bytes === 0) await removeIfThere(disk, path);
    const size = await sizeOf(disk, path);
    // The setting was lowered.
    if (size > bytes) await resize(disk, path, bytes);
    return new Reserve(options, Math.min(size, bytes));
  }

  /** While it is true, the room that is left is for remedies. */
  get isFull(): boolean {
    return this.full;
  }

  /** Says why records have to wait, and what to do about it. Undefined when they need not. */
  get obstacle(): string | undefined {
    if (!this.full) return undefined;
    const { directory } = this.options;
    return `the disk of ${directory} is full; delete topics, shorten their retention.ms, or free some room there, and it goes on by itself`;
  }

  /** Calls back each time the disk turns out to be full. */
  onFull(listener: () => void): void {
    this.listeners.push(listener);
  }

  /** What others than remedies end in while the disk is full, without a try. */
  refusal(path: string): DiskFault {
    return new DiskFault('no-space', path, 'the room that is left is for what frees some');
  }

  /**
   * Whether others may take so much: half of the room has to stay for remedies. After a start on full disks, replicas need the
   * last records of each other to learn what is committed, and retention deletes nothing before.
   */
  async lends(bytes: number): Promise<boolean> {
    if (!this.full) return true;
    const { disk, directory } = this.options;
    const free = await disk.freeBytes(directory);
    return free !== undefined && free - bytes >= this.options.bytes / 2;
  }

  /** Does a step that is safe to repeat, once more if it found no room and the reserve could be given up. */
  async spend<T>(step: () => Promise<T>): Promise<T> {
    const { timesGiven } = this;
    try {
      return await step();
    } catch (error) {
      if (!lacksRoom(error)) throw error;
      await this.giveUp();
      // Also when somebody else has given it up meanwhile.
      if (timesGiven === this.timesGiven) throw error;
      return step();
    }
  }

  /** Somebody found no room. */
  async giveUp(): Promise<void> {
    if (this.options.bytes === 0 || this.isClosed) return;
    this.noteFull();
    await this.inTurn(() => {
      // It may just have been made again.
      this.noteFull();
      return this.empty();
    });
    this.lookLater();
  }

  async close(): Promise<void> {
    this.isClosed = true;
    this.timer?.cancel();
    await this.work;
  }

  private noteFull(): void {
    if (this.full) return;
    this.full = true;
    this.tellFull('a write found no room');
    for (const listener of this.listeners) listener();
  }

  private tellFull(reason: string): void {
    const { directory, logger } = this.options;
    const consequence = 'no partition takes records; deletions, retention and metadata go on';
    logger.warn('disk-full', { directory, reason, consequence });
  }

  private async empty(): Promise<void> {
    if (this.heldBytes === 0) return;
    const { disk, logger } = this.options;
    try {
      // Where even that needs room, or a descriptor, a deletion may not.
      await resize(disk, this.path, GIVEN_UP_BYTES).catch(() => removeIfThere(disk, this.path));
      this.heldBytes = 0;
      this.timesGiven += 1;
    } catch (error) {
      logger.warn('reserve-not-given-up', { path: this.path, reason: String(error) });
    }
  }

  private lookLater(): void {
    if (this.isClosed) return;
    this.timer ??= this.options.clock.setTimer(LOOK_MS, () => {
      this.timer = undefined;
      void this.inTurn(() => this.look()).then(() => {
        if (this.full || this.heldBytes < this.options.bytes) this.lookLater();
      });
    });
  }

  /** A full disk has to have room for all of it, and as much again. Otherwise a bit more each time makes no start slower. */
  private async look(): Promise<void> {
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
      if (lacksRoom(error)) this.noteFull();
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
      // Part of it may be there if it fails.
      this.heldBytes += bytes;
      await file.write(at, [incompressible(bytes)]);
    } finally {
      await file.close();
    }
  }

  private inTurn(change: () => Promise<void>): Promise<void> {
    const done = this.work.then(change);
    this.work = done.catch(() => undefined);
    return done;
  }
}

/** 0 if there is no such file. */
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

/** Synced, because some file systems give the blocks back only then. */
async function resize(disk: Disk, path: string, bytes: number): Promise<void> {
  const file = await disk.open(path, 'write');
  try {
    await file.truncate(bytes);
    await file.sync();
  } finally {
    await file.close();
  }
}

/** A file system that compresses or leaves out zeros would keep no room for the others. */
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
