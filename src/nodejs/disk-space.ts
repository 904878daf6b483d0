import { statfs } from 'node:fs/promises';
import type { GaugeSample } from '../platform/metrics.ts';
import type { PrometheusMeter } from './prometheus-meter.ts';

/** Measures the file system of the data directory. */
export function observeDiskSpace(meter: PrometheusMeter, directory: string): void {
  meter.gauge(
    'flotilla_disk_available_bytes',
    'Free space available to the broker on the disk that holds the data directory.',
    [],
    () => sampleOf(directory, 'available'),
  );
  meter.gauge(
    'flotilla_disk_size_bytes',
    'Size of the disk that holds the data directory.',
    [],
    () => sampleOf(directory, 'size'),
  );
}

export interface DiskSpace {
  readonly size: number;
  /**
   * The free bytes that an unprivileged user can use. This can be less than `free`, because file
   * systems reserve some blocks for root.
   */
  readonly available: number;
  readonly free: number;
}

/** Returns undefined if the operating system does not report the disk space. */
export async function diskSpace(path: string): Promise<DiskSpace | undefined> {
  try {
    // The counts are in units of `frsize`. On FUSE, `bsize` can be 256 times as large.
    const { blocks, bavail, bfree, frsize } = await statfs(path);
    return { size: blocks * frsize, available: bavail * frsize, free: bfree * frsize };
  } catch {
    return undefined;
  }
}

const CACHE_MS = 30_000;

/**
 * Returns a function that reports the disk space without waiting, even if the disk hangs. The
 * function returns the last measurement, or undefined if there is no recent one. It also starts a
 * new measurement in the background.
 */
export function cachedDiskSpace(path: string): () => DiskSpace | undefined {
  let latest: { space: DiskSpace | undefined; atMs: number } | undefined;
  let isMeasuring = false;
  return () => {
    if (!isMeasuring) {
      isMeasuring = true;
      void diskSpace(path).then((space) => {
        latest = { space, atMs: performance.now() };
        isMeasuring = false;
      });
    }
    return latest && performance.now() - latest.atMs < CACHE_MS ? latest.space : undefined;
  };
}

/** The bytes that this process can still write, or undefined if the system does not report it. */
export async function freeBytes(path: string): Promise<number | undefined> {
  const space = await diskSpace(path);
  return process.getuid?.() === 0 ? space?.free : space?.available;
}

/** Returns the disk space as a gauge sample, or an empty list if the OS does not report it. */
async function sampleOf(directory: string, kind: 'available' | 'size'): Promise<GaugeSample[]> {
  const space = await diskSpace(directory);
  return space === undefined ? [] : [{ labels: {}, value: space[kind] }];
}
