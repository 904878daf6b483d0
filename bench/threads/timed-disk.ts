/** A thread's way to a simulated disk that takes any number of bytes and operations at once. */
import type { Disk, DiskFile } from '../../src/platform/disk.ts';
import type { Core, Cores } from './cores.ts';
import type { Costs } from './costs.ts';

/** As a small sync on an SSD. */
const OPERATION_MS = 0.25;

interface Modules {
  readonly cores: Cores;
  readonly core: Core;
  readonly costs: Costs;
  /** Whether the bytes of a write are dropped. A load of a few seconds would fill the memory. */
  readonly drops: (path: string) => boolean;
}

/** The work of `disk` is the time of no thread. */
export function timedDisk(disk: Disk, { cores, core, costs, drops }: Modules): Disk {
  const later = <T>(operation: () => Promise<T> | T): Promise<T> =>
    new Promise((resolve, reject) => {
      core.charge(costs.fileUs);
      cores.after(OPERATION_MS, () => {
        Promise.resolve(operation()).then(
          (result) => core.post(() => resolve(result)),
          (error: unknown) => core.post(() => reject(error)),
        );
      });
    });
  const timedFile = (file: DiskFile, path: string): DiskFile => {
    let hasDropped = false;
    const kept = <T>(operation: () => Promise<T>): Promise<T> => {
      if (hasDropped) throw new Error(`the simulation has not kept the bytes of ${path}`);
      return operation();
    };
    return {
      size: () => later(() => kept(() => file.size())),
      read: (position, length) => later(() => kept(() => file.read(position, length))),
      write: (position, chunks) =>
        later(() => {
          hasDropped ||= drops(path);
          return hasDropped ? undefined : file.write(position, chunks);
        }),
      sync: () => later(() => file.sync()),
      truncate: (size) => later(() => (hasDropped ? undefined : file.truncate(size))),
      close: () => later(() => file.close()),
    };
  };
  return {
    open: (path, mode) => later(async () => timedFile(await disk.open(path, mode), path)),
    makeDirectory: (path) => later(() => disk.makeDirectory(path)),
    list: (path) => later(() => disk.list(path)),
    rename: (from, to) => later(() => disk.rename(from, to)),
    remove: (path) => later(() => disk.remove(path)),
    removeDirectory: (path) => later(() => disk.removeDirectory(path)),
    syncDirectory: (path) => later(() => disk.syncDirectory(path)),
    freeBytes: (path) => later(() => disk.freeBytes(path)),
    lock: (path) => later(() => disk.lock(path)),
  };
}
