/**
 * A `Disk` wrapper for operations that must succeed even on a full disk, such as those that free
 * space. If an operation runs out of space, the wrapper releases the broker's reserved disk space
 * (reserved-space.ts) and retries the operation.
 */
import type { DirectoryEntry, Disk, DiskFile, DiskLock, OpenMode } from '../../platform/disk.ts';
import { isOutOfSpace, type PriorityReserve } from './space-waiter.ts';

export class PriorityDisk implements Disk {
  private readonly disk: Disk;
  private readonly reserve: PriorityReserve;

  constructor(disk: Disk, reserve: PriorityReserve) {
    this.disk = disk;
    this.reserve = reserve;
  }

  makeDirectory(path: string): Promise<void> {
    return this.reserve.spend(() => this.disk.makeDirectory(path));
  }

  list(path: string): Promise<DirectoryEntry[]> {
    return this.disk.list(path);
  }

  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    if (mode === 'read') return this.disk.open(path, mode);
    const file = await this.reserve.spend(() => this.disk.open(path, mode));
    return new PriorityFile(file, this.reserve);
  }

  rename(from: string, to: string): Promise<void> {
    return this.reserve.spend(() => this.disk.rename(from, to));
  }

  remove(path: string): Promise<void> {
    return this.reserve.spend(() => this.disk.remove(path));
  }

  removeDirectory(path: string): Promise<void> {
    return this.reserve.spend(() => this.disk.removeDirectory(path));
  }

  syncDirectory(path: string): Promise<void> {
    return this.disk.syncDirectory(path);
  }

  freeBytes(path: string): Promise<number | undefined> {
    return this.disk.freeBytes(path);
  }

  lock(path: string): Promise<DiskLock> {
    return this.disk.lock(path);
  }
}

class PriorityFile implements DiskFile {
  private readonly file: DiskFile;
  private readonly reserve: PriorityReserve;

  constructor(file: DiskFile, reserve: PriorityReserve) {
    this.file = file;
    this.reserve = reserve;
  }

  size(): Promise<number> {
    return this.file.size();
  }

  read(position: number, length: number): Promise<Uint8Array> {
    return this.file.read(position, length);
  }

  write(position: number, chunks: readonly Uint8Array[]): Promise<void> {
    return this.reserve.spend(() => this.file.write(position, chunks));
  }

  /**
   * If the sync fails because the disk is full, this releases the reserved space and rethrows the
   * error. The caller must then write the data again. Retrying only the sync would not help,
   * because the kernel does not write the failed pages a second time.
   */
  async sync(): Promise<void> {
    try {
      await this.file.sync();
    } catch (error) {
      if (isOutOfSpace(error)) await this.reserve.giveUp();
      throw error;
    }
  }

  truncate(size: number): Promise<void> {
    return this.reserve.spend(() => this.file.truncate(size));
  }

  close(): Promise<void> {
    return this.file.close();
  }
}
