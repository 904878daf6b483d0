import { open } from 'node:fs';
import {
  lstat,
  mkdir,
  open as openHandle,
  readdir,
  rename,
  rmdir,
  stat,
  unlink,
} from 'node:fs/promises';
import { dirname } from 'node:path';
import { constants } from 'node:fs';
import type { Dirent } from 'node:fs';
import {
  DiskFault,
  type DirectoryEntry,
  type Disk,
  type DiskFile,
  type DiskLock,
  type OpenMode,
} from '../platform/disk.ts';
import { retryWhileInUse } from '../platform/file-in-use.ts';
import { NodeClock } from './node-clock.ts';
import { asDiskFault } from './disk-fault.ts';
import { lockDirectory, type LockLost } from './directory-lock.ts';
import { freeBytes } from './disk-space.ts';
import { NodeFile } from './node-file.ts';
import { emptiedReason, isMissing, replacedReason, watchIdentity } from './directory-identity.ts';

/**
 * The owner can read and write the files. Users in a file's Unix group, such as a backup job, can
 * read the file if they have permission to enter the data directory. Other users have no access.
 */
const FILE_MODE = 0o640;
const DIRECTORY_MODE = 0o750;

/**
 * The error codes that libuv returns on Windows if a file is open, or is deleted but not closed
 * yet.
 */
const IN_USE = new Set(['EPERM', 'EACCES', 'EBUSY']);
const CLOCK = new NodeClock();
const MARKER_CHECK_MS = 1000;

/**
 * The real disk. File data, the hot path, uses plain descriptors. Directory operations use
 * fs/promises.
 */
export class NodeDisk implements Disk {
  private readonly platform: NodeJS.Platform;
  private confirmLock: (() => void) | undefined;
  private confirmDirectory: (() => void) | undefined;
  /** The targets of the renames in progress. On Windows, a target can be absent for a moment. */
  private readonly renameTargets: string[] = [];
  private readonly beforeChange = (): void => this.confirmLock?.();

  constructor(platform = process.platform) {
    this.platform = platform;
  }

  async makeDirectory(path: string): Promise<void> {
    this.beforeChangeByPath();
    await asDiskFault(path, makeDirectories(path));
  }

  async list(path: string): Promise<DirectoryEntry[]> {
    const entries = await asDiskFault(path, readdir(path, { withFileTypes: true }));
    return entries
      .map((entry) => ({ name: entry.name, kind: kindOf(entry) }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
  }

  /**
   * In write-through mode, Linux opens the file with O_DSYNC, which saves a separate fdatasync
   * after each write. Other systems sync after each write, because their O_DSYNC might be weaker.
   * For example, macOS leaves the data in the disk's cache.
   */
  async open(path: string, mode: OpenMode): Promise<DiskFile> {
    const { O_RDONLY, O_RDWR, O_CREAT, O_DSYNC } = constants;
    const isThrough = mode === 'write-through';
    const isSyncedBySystem = isThrough && this.platform === 'linux';
    const flags = mode === 'read' ? O_RDONLY : O_RDWR | O_CREAT | (isSyncedBySystem ? O_DSYNC : 0);
    const syncs = isSyncedBySystem ? 'by-system' : isThrough ? 'after-write' : 'when-told';
    const file = await this.call<DiskFile>(
      path,
      () =>
        new Promise((resolve, reject) => {
          if (mode !== 'read') this.beforeChangeByPath();
          open(path, flags, FILE_MODE, (error, descriptor) => {
            if (error) reject(error);
            else resolve(new NodeFile(descriptor, path, syncs, this.beforeChange));
          });
        }),
    );
    try {
      // A volume may have been mounted while the call waited for a thread.
      this.confirmDirectory?.();
    } catch (error) {
      await file.close();
      throw error;
    }
    return file;
  }

  async rename(from: string, to: string): Promise<void> {
    this.beforeChangeByPath();
    this.renameTargets.push(to);
    try {
      await this.call(from, () => rename(from, to));
    } finally {
      this.renameTargets.splice(this.renameTargets.indexOf(to), 1);
    }
    if (this.platform === 'win32') await this.syncRenamed(to);
  }

  async remove(path: string): Promise<void> {
    this.beforeChangeByPath();
    await this.call(path, () => unlink(path));
    if (this.platform === 'win32') await this.call(path, () => assertDeleted(path));
  }

  async removeDirectory(path: string): Promise<void> {
    this.beforeChangeByPath();
    await this.call(path, () => rmdir(path));
  }

  /**
   * Does nothing on Windows, which can only sync a handle that is open for writing and cannot open
   * a directory that way. On Windows, syncing a file also persists its name.
   */
  async syncDirectory(path: string): Promise<void> {
    if (this.platform === 'win32') return;
    const handle = await asDiskFault(
      path,
      openHandle(path, constants.O_RDONLY | constants.O_DIRECTORY),
    );
    try {
      await asDiskFault(path, handle.sync());
    } finally {
      await handle.close();
    }
  }

  freeBytes(path: string): Promise<number | undefined> {
    return freeBytes(path);
  }

  /**
   * Locks the directory. If the `lost` callback is given and the lock is later lost, this `Disk`
   * refuses to start any further writes or other modifications.
   *
   * An emptied directory keeps its inode, and writes to its deleted files still succeed. So the lock
   * also counts as lost once the file `marker` is missing.
   */
  async lock(path: string, lost?: LockLost, marker?: string): Promise<DiskLock> {
    if (lost === undefined) return lockDirectory(path, this.platform);
    const directory = dirname(path);
    const isReplaced = watchIdentity(directory);
    const lock = await lockDirectory(path, this.platform, lost);
    this.confirmLock = lock.confirm;
    // A directory that never had the file is not formatted, which the caller reports.
    const watched = marker === undefined || isMissing(marker) ? undefined : marker;
    const lossReason = (): string | undefined => {
      if (isReplaced()) return replacedReason(directory);
      if (watched === undefined || this.renameTargets.includes(watched)) return undefined;
      return isMissing(watched) ? emptiedReason(watched) : undefined;
    };
    this.confirmDirectory = () => {
      const reason = lossReason();
      if (reason === undefined) return;
      lost(reason);
      throw new DiskFault('locked', path, reason);
    };
    if (watched === undefined) return lock;
    // A broker can write to its open files for a long time without using a path.
    const timer = setInterval(() => {
      const reason = lossReason();
      if (reason === undefined) return;
      clearInterval(timer);
      lost(reason);
    }, MARKER_CHECK_MS).unref();
    return {
      release: () => {
        clearInterval(timer);
        return lock.release();
      },
    };
  }

  /** A write to an open file needs no check of the path, because it cannot reach another directory. */
  private beforeChangeByPath(): void {
    this.confirmDirectory?.();
    this.beforeChange();
  }

  private call<T>(path: string, attempt: () => Promise<T>): Promise<T> {
    const isWindows = this.platform === 'win32';
    return asDiskFault(path, isWindows ? retryWhileInUse(CLOCK, isInUse, attempt) : attempt());
  }

  private async syncRenamed(path: string): Promise<void> {
    if ((await this.call(path, () => stat(path))).isDirectory()) return;
    const handle = await this.call(path, () => openHandle(path, 'r+'));
    try {
      await asDiskFault(path, handle.sync());
    } finally {
      await handle.close();
    }
  }
}

function isInUse(error: unknown): boolean {
  return IN_USE.has((error as NodeJS.ErrnoException).code ?? '');
}

/**
 * Throws if a deleted file still exists. When a file is open, Windows may only mark it for
 * deletion. Until the file is closed, its name cannot be reused, its directory cannot be removed,
 * and a power loss would bring it back.
 */
async function assertDeleted(path: string): Promise<void> {
  try {
    await lstat(path);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return;
    throw error;
  }
  throw Object.assign(new Error(`${path} was deleted but is still open`), { code: 'EBUSY' });
}

function kindOf(entry: Dirent): DirectoryEntry['kind'] {
  if (entry.isFile()) return 'file';
  return entry.isDirectory() ? 'directory' : 'other';
}

/**
 * Creates a directory and any missing parents. It does not use the `recursive` option of `mkdir`,
 * because that option loops forever for a path under /proc, where nothing can be created.
 */
async function makeDirectories(path: string): Promise<void> {
  try {
    await mkdir(path, DIRECTORY_MODE);
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'EEXIST' && (await stat(path)).isDirectory()) return;
    if (code !== 'ENOENT' || dirname(path) === path) throw error;
    await makeDirectories(dirname(path));
    await mkdir(path, DIRECTORY_MODE);
  }
}
