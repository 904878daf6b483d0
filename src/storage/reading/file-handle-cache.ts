/**
 * Keeps a bounded number of files open for reading. Opening a file costs more than reading 64 KiB,
 * but a process has a limited number of file descriptors. All logs of a broker can share one cache.
 */
import { invariant } from '../../base/invariant.ts';
import type { Disk, DiskFile } from '../../platform/disk.ts';

interface Handle {
  readonly file: Promise<DiskFile>;
  users: number;
  /** The file was deleted or replaced, so it is closed as soon as it is unused. */
  isForgotten: boolean;
}

export class FileHandleCache {
  /** The open files by path, least recently used first. */
  private readonly handles = new Map<string, Handle>();

  /** The pending close operations of evicted files, each with the file's path. */
  private readonly evicted = new Map<Promise<void>, string>();

  private readonly disk: Disk;
  private readonly filesMax: number;

  constructor(disk: Disk, filesMax: number) {
    invariant(filesMax > 0, 'at least one file may be open');
    this.disk = disk;
    this.filesMax = filesMax;
  }

  async use<T>(path: string, task: (file: DiskFile) => Promise<T>): Promise<T> {
    const handle = this.handles.get(path) ?? {
      file: this.disk.open(path, 'read'),
      users: 0,
      isForgotten: false,
    };
    this.handles.delete(path);
    this.handles.set(path, handle);
    handle.users += 1;
    try {
      return await task(await handle.file);
    } catch (error) {
      this.forget(path, handle);
      throw error;
    } finally {
      handle.users -= 1;
      if (handle.isForgotten) await closeIdle(handle);
      await this.closeBeyondBound();
    }
  }

  /**
   * Removes the file's handle from the cache, so that the next read opens the file again. If no
   * read is using the handle, this method also closes it and waits until it is closed.
   */
  async forgetFile(path: string): Promise<void> {
    const handle = this.handles.get(path);
    if (handle !== undefined) {
      this.forget(path, handle);
      await closeIdle(handle);
    }
    for (const [closing, evictedPath] of this.evicted) if (evictedPath === path) await closing;
  }

  async forgetDirectory(directory: string): Promise<void> {
    for (const path of this.handles.keys()) {
      if (path.startsWith(`${directory}/`)) await this.forgetFile(path);
    }
  }

  private forget(path: string, handle: Handle): void {
    handle.isForgotten = true;
    if (this.handles.get(path) === handle) this.handles.delete(path);
  }

  private async closeBeyondBound(): Promise<void> {
    for (const [path, handle] of this.handles) {
      if (this.handles.size <= this.filesMax) return;
      if (handle.users > 0) continue;
      this.forget(path, handle);
      const closing = closeIdle(handle);
      this.evicted.set(closing, path);
      await closing;
      this.evicted.delete(closing);
    }
  }
}

async function closeIdle(handle: Handle): Promise<void> {
  if (handle.users > 0) return;
  try {
    await (await handle.file).close();
  } catch {
    // The file did not open or cannot be closed. Either way there is nothing left to do.
  }
}
