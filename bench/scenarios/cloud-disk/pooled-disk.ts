/** A simulated cloud volume behind libuv's thread pool: every operation occupies a thread until the volume responds. */
import type { Disk, DiskFile } from '../../../src/platform/disk.ts';
import type { Simulation } from '../../../src/sim/simulation.ts';

export interface Volume {
  readonly threads: number;
  readonly syncMs: number;
  readonly megabytesPerSecond: number;
}

/** The latency of an operation that only touches the page cache. */
const CACHED_MS = 0.02;

/** `disk` holds the contents and must have no latency of its own. */
export function pooledDisk(disk: Disk, simulation: Simulation, volume: Volume): Disk {
  const waiting: (() => void)[] = [];
  let idleThreads = volume.threads;
  let transferEndsMs = 0;

  const syncMs = (bytes: number): number => {
    const transferMs = bytes / (volume.megabytesPerSecond * 1000);
    transferEndsMs = Math.max(transferEndsMs, simulation.now) + transferMs;
    return transferEndsMs - simulation.now + volume.syncMs;
  };
  const run = async <T>(operation: () => Promise<T>, syncedBytes?: number): Promise<T> => {
    if (idleThreads > 0) idleThreads -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    const ms = syncedBytes === undefined ? CACHED_MS : syncMs(syncedBytes);
    await new Promise<void>((resolve) => simulation.after(ms, resolve));
    const next = waiting.shift();
    if (next === undefined) idleThreads += 1;
    else next();
    return operation();
  };
  const pooledFile = (file: DiskFile, isWriteThrough: boolean): DiskFile => {
    let dirtyBytes = 0;
    const takeDirtyBytes = (): number => {
      const bytes = dirtyBytes;
      dirtyBytes = 0;
      return bytes;
    };
    return {
      size: () => run(() => file.size()),
      read: (position, length) => run(() => file.read(position, length)),
      write: (position, chunks) => {
        for (const chunk of chunks) dirtyBytes += chunk.length;
        const syncedBytes = isWriteThrough ? takeDirtyBytes() : undefined;
        return run(() => file.write(position, chunks), syncedBytes);
      },
      sync: () => run(() => file.sync(), takeDirtyBytes()),
      truncate: (size) => run(() => file.truncate(size)),
      close: () => run(() => file.close()),
    };
  };
  return {
    open: async (path, mode) =>
      pooledFile(await run(() => disk.open(path, mode)), mode === 'write-through'),
    makeDirectory: (path) => run(() => disk.makeDirectory(path)),
    list: (path) => run(() => disk.list(path)),
    rename: (from, to) => run(() => disk.rename(from, to)),
    remove: (path) => run(() => disk.remove(path)),
    removeDirectory: (path) => run(() => disk.removeDirectory(path)),
    syncDirectory: (path) => run(() => disk.syncDirectory(path), 0),
    freeBytes: (path) => run(() => disk.freeBytes(path)),
    lock: (path) => run(() => disk.lock(path)),
  };
}
