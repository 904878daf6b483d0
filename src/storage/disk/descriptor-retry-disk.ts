/**
 * A Disk that waits and retries when the process or the machine has run out of file descriptors,
 * which happens when many clients connect at once. An operation that could not open its file has
 * had no effect, so it is safe to retry. Reads and writes of open files are unaffected.
 */
import { Condition } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import {
  DiskFault,
  type DirectoryEntry,
  type Disk,
  type DiskFile,
  type DiskLock,
  type OpenMode,
} from '../../platform/disk.ts';
import type { Logger } from '../../platform/logger.ts';

const RETRY_MS = 100;

export interface DescriptorRetryDiskModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

export class DescriptorRetryDisk implements Disk {
  private readonly disk: Disk;
  private readonly modules: DescriptorRetryDiskModules;
  private readonly givenUp: Condition;
  private isGivenUp = false;
  private shortage: string | undefined;

  constructor(disk: Disk, modules: DescriptorRetryDiskModules) {
    this.disk = disk;
    this.modules = modules;
    this.givenUp = new Condition(modules.clock);
  }

  /**
   * An error message while opens are being retried because no file descriptors are available.
   * Otherwise undefined.
   */
  get obstacle(): string | undefined {
    return this.shortage;
  }

  /** Stops retrying, so that opens fail from now on. Used during shutdown. */
  giveUp(): void {
    this.isGivenUp = true;
    this.givenUp.notifyAll();
  }

  makeDirectory(path: string): Promise<void> {
    return this.withRetries(() => this.disk.makeDirectory(path));
  }

  list(path: string): Promise<DirectoryEntry[]> {
    return this.withRetries(() => this.disk.list(path));
  }

  open(path: string, mode: OpenMode): Promise<DiskFile> {
    return this.withRetries(() => this.disk.open(path, mode));
  }

  rename(from: string, to: string): Promise<void> {
    return this.disk.rename(from, to);
  }

  remove(path: string): Promise<void> {
    return this.disk.remove(path);
  }

  removeDirectory(path: string): Promise<void> {
    return this.disk.removeDirectory(path);
  }

  syncDirectory(path: string): Promise<void> {
    return this.withRetries(() => this.disk.syncDirectory(path));
  }

  freeBytes(path: string): Promise<number | undefined> {
    return this.disk.freeBytes(path);
  }

  lock(path: string): Promise<DiskLock> {
    return this.disk.lock(path);
  }

  private async withRetries<T>(step: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        const result = await step();
        if (this.shortage !== undefined) this.modules.logger.info('files-can-be-opened');
        this.shortage = undefined;
        return result;
      } catch (error) {
        const isPassing = error instanceof DiskFault && error.kind === 'too-many-files';
        if (!isPassing || this.isGivenUp) throw error;
        this.lacking(error);
      }
      await this.givenUp.wait({ timeoutMs: RETRY_MS });
    }
  }

  private lacking({ path, message }: DiskFault): void {
    if (this.shortage === undefined) {
      this.modules.logger.warn('too-many-files', { path, reason: message });
    }
    this.shortage = `no file can be opened (${message}); close connections, or raise the limit of open files`;
  }
}
