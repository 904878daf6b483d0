import { close, fdatasync, fstat, ftruncate, read, write, writev, type Stats } from 'node:fs';
import { DiskFault, type DiskFile } from '../platform/disk.ts';
import { diskFaultOf } from './disk-fault.ts';
import { plainBytes } from '../base/bytes.ts';

/** Linux and macOS take at most 1,024 buffers in one writev. */
const WRITE_CHUNKS_MAX = 1024;

/**
 * When a write becomes durable: on an explicit sync (`when-told`), through a sync after each write
 * (`after-write`), or through O_DSYNC (`by-system`).
 */
export type FileSyncs = 'when-told' | 'after-write' | 'by-system';

type Done<T> = (error: NodeJS.ErrnoException | null, value?: T) => void;

/**
 * An open file. It is closed only when no operation is in flight, because its descriptor could
 * otherwise be reused for another file.
 */
export class NodeFile implements DiskFile {
  private inFlight = 0;
  private closing: Promise<void> | undefined;
  private onIdle: (() => void) | undefined;

  private readonly descriptor: number;
  private readonly path: string;
  private readonly syncs: FileSyncs;
  private readonly beforeChange: (() => void) | undefined;

  /**
   * `beforeChange` is called before the file is modified, and can throw to prevent the
   * modification.
   */
  constructor(
    descriptor: number,
    path: string,
    syncs: FileSyncs = 'when-told',
    beforeChange?: () => void,
  ) {
    this.beforeChange = beforeChange;
    this.descriptor = descriptor;
    this.path = path;
    this.syncs = syncs;
  }

  size(): Promise<number> {
    return this.use(async () => {
      const stats = await this.call<Stats>((done) => fstat(this.descriptor, done));
      return stats.size;
    });
  }

  read(position: number, length: number): Promise<Uint8Array> {
    return this.use(() => this.readAll(position, length));
  }

  /** Continues after short writes until everything is written or an error occurs. */
  async write(position: number, chunks: readonly Uint8Array[]): Promise<void> {
    this.enter();
    try {
      // Concatenate the chunks if there are too many for one writev call, because with O_DSYNC each
      // call would be synced separately.
      const isLong = this.syncs === 'by-system' && chunks.length > WRITE_CHUNKS_MAX;
      let rest = dropBytes(isLong ? [Buffer.concat(chunks)] : chunks, 0);
      let at = position;
      while (rest.length > 0) {
        const taken = await this.writeSome(at, rest);
        if (taken === 0) throw new DiskFault('io', this.path, 'a write made no progress');
        at += taken;
        rest = dropBytes(rest, taken);
      }
      if (this.syncs === 'after-write') await this.syncNow();
    } finally {
      this.leave();
    }
  }

  sync(): Promise<void> {
    return this.use(() => this.syncNow());
  }

  truncate(size: number): Promise<void> {
    return this.use(() => {
      this.beforeChange?.();
      return this.call<void>((done) => ftruncate(this.descriptor, size, done));
    });
  }

  close(): Promise<void> {
    this.closing ??= this.closeWhenIdle();
    return this.closing;
  }

  private syncNow(): Promise<void> {
    return this.call<void>((done) => fdatasync(this.descriptor, done));
  }

  private async readAll(position: number, length: number): Promise<Uint8Array> {
    const buffer = plainBytes(Buffer.allocUnsafeSlow(length));
    let filled = 0;
    while (filled < length) {
      const count = await this.call<number>((done) =>
        read(this.descriptor, buffer, filled, length - filled, position + filled, done),
      );
      if (count === 0) break;
      filled += count;
    }
    // Copy the result of a short read, so that it does not keep a large buffer alive.
    return filled * 2 < length
      ? new Uint8Array(buffer.subarray(0, filled))
      : buffer.subarray(0, filled);
  }

  private writeSome(at: number, chunks: readonly Uint8Array[]): Promise<number> {
    this.beforeChange?.();
    return this.call((done) => {
      if (chunks.length === 1) write(this.descriptor, chunks[0]!, 0, chunks[0]!.length, at, done);
      else writev(this.descriptor, chunks.slice(0, WRITE_CHUNKS_MAX), at, done);
    });
  }

  private call<T>(start: (done: Done<T>) => void): Promise<T> {
    return new Promise<T>((resolve, reject) => {
      start((error, value) => {
        if (error) reject(diskFaultOf(error, this.path));
        else resolve(value as T);
      });
    });
  }

  private async use<T>(operation: () => Promise<T>): Promise<T> {
    this.enter();
    try {
      return await operation();
    } finally {
      this.leave();
    }
  }

  private enter(): void {
    if (this.closing !== undefined) throw new DiskFault('io', this.path, 'the file is closed');
    this.inFlight += 1;
  }

  private leave(): void {
    this.inFlight -= 1;
    if (this.inFlight === 0) this.onIdle?.();
  }

  private async closeWhenIdle(): Promise<void> {
    if (this.inFlight > 0) await new Promise<void>((resolve) => (this.onIdle = resolve));
    await this.call<void>((done) => close(this.descriptor, done));
  }
}

/** Returns the chunks without their first `count` bytes. The first one that is left is not empty. */
export function dropBytes(chunks: readonly Uint8Array[], count: number): Uint8Array[] {
  let left = count;
  let first = 0;
  while (first < chunks.length && left >= chunks[first]!.length) {
    left -= chunks[first]!.length;
    first += 1;
  }
  const rest = chunks.slice(first);
  if (left > 0) rest[0] = rest[0]!.subarray(left);
  return rest;
}
