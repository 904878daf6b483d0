import { statfs } from 'node:fs/promises';
import type { StatsFs } from 'node:fs';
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

/**
 * The file system type that `statfs` reports for FUSE. This includes virtiofs, which Docker Desktop
 * and Colima use to mount host directories.
 */
const FUSE = 0x65735546;
/**
 * The largest block size (`bsize`) that is trusted on FUSE. `statfs` can report a `bsize` there
 * that is far too large. A real block is no larger than a memory page, which is at most 64 KiB.
 */
const FUSE_UNIT_BYTES_MAX = 65_536;

/**
 * Converts the block counts of a `statfs` result to bytes. The correct block size is `frsize`, but
 * older versions of Node report only `bsize`.
 *
 * The two sizes are equal except on FUSE file systems, where `bsize` can be up to 256 times larger.
 * So this returns undefined on FUSE if `frsize` is missing and `bsize` is implausibly large.
 */
export function spaceOf(space: StatsFs & { readonly frsize?: number }): DiskSpace | undefined {
  const { blocks, bavail, bfree, bsize, frsize, type } = space;
  if (frsize === undefined && type === FUSE && bsize > FUSE_UNIT_BYTES_MAX) return undefined;
  const unit = frsize ?? bsize;
  return { size: blocks * unit, available: bavail * unit, free: bfree * unit };
}

/** Returns undefined if the operating system does not report the disk space. */
export async function diskSpace(path: string): Promise<DiskSpace | undefined> {
  try {
    return spaceOf(await statfs(path));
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
