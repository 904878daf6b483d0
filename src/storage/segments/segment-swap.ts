/**
 * Replaces several consecutive segments with one new segment, in a crash-safe way.
 *
 * The new segment is made durable first. Then an intent file named `swap` is written, which records
 * the planned replacement. After a crash at any later point, recovery uses that file to finish the
 * replacement. Normal operation takes the same steps as recovery.
 *
 * The file's byte layout is in docs/internals/formats/files.md.
 */
import { ByteWriter } from '../../base/byte-writer.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import { crc32c } from '../../base/crc32c.ts';
import type { Position } from '../../model/log-position.ts';
import { sleep } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import { logPath, removeIndexFiles } from '../recovery/directory-repair.ts';
import {
  checkIdentity,
  decodeBody,
  encodeFrame,
  removeIfThere,
  TEMPORARY_SUFFIX,
  type FrameKind,
} from '../disk/checksummed-binary-file.ts';
import { SWAP } from '../log-files.ts';
import { LogDamage } from '../log.ts';
import type { Segment } from './segment.ts';

const SWAP_FILE: FrameKind = { magic: 'FLSW', version: 1, name: 'the swap intent' };
const READ_BYTES = 1 << 20;
/**
 * Limits the pause that compaction takes between two segment deletions. The pause lets the disk
 * sync newly produced records. It must be short, or compaction would fall behind on a slow disk.
 */
const PAUSE_MS_MAX = 5;

export interface SegmentSwap {
  /** The name of the compacted segment. It takes the name of the first segment that it replaces. */
  readonly name: string;
  readonly bytes: number;
  /** CRC-32C of the whole new file. */
  readonly crc: number;
  /** The names of all the replaced segments except the first. */
  readonly others: readonly string[];
}

/** The state of a source segment when compaction began to copy it. */
export interface SwapSource {
  readonly segment: Segment;
  readonly end: Position;
  readonly bytes: number;
}

export interface NewSegment {
  readonly segment: Segment;
  readonly crc: number;
  readonly sources: readonly SwapSource[];
}

export function newSegmentPath(directory: string, name: string): string {
  return `${logPath(directory, name)}${TEMPORARY_SUFFIX}`;
}

export function encodeSwap(identity: Uint8Array, swap: SegmentSwap): Uint8Array {
  const body = new ByteWriter(128).bytes(identity).string(swap.name);
  body.int64(swap.bytes).uint32(swap.crc).uint32(swap.others.length);
  for (const name of swap.others) body.string(name);
  return encodeFrame(SWAP_FILE, body);
}

export function decodeSwap(identity: Uint8Array, bytes: Uint8Array): SegmentSwap {
  return decodeBody(SWAP_FILE, bytes, (body) => {
    checkIdentity(body, identity);
    const name = nameIn(body.string(), '');
    const size = body.int64();
    const crc = body.uint32();
    const others: string[] = [];
    for (let count = body.uint32(); count > 0; count -= 1)
      others.push(nameIn(body.string(), others.at(-1) ?? name));
    return { name, bytes: size, crc, others };
  });
}

function nameIn(text: string, before: string): string {
  if (!/^\d{20}$/.test(text)) throw new MalformedBytes('it names no segment');
  if (text <= before) throw new MalformedBytes('its segments do not follow each other');
  return text;
}

/**
 * Completes a segment swap whose intent file is durable. It is safe to repeat.
 *
 * The last step durably removes the intent file, and the log must not change until that is done.
 * Otherwise a crash could bring the intent file back, and recovery would replay it and delete newer
 * segments.
 */
async function finishSwap(disk: Disk, directory: string, swap: SegmentSwap): Promise<void> {
  await installNewSegment(disk, directory, swap);
  await removeReplacedSegments(disk, directory, swap);
}

/**
 * The first half of `finishSwap`: renames the compacted segment into place. The file that it
 * replaces must be closed, or Windows rejects the rename.
 */
export async function installNewSegment(
  disk: Disk,
  directory: string,
  { name }: SegmentSwap,
): Promise<void> {
  // Remove the old index files first, so that they cannot be mistaken for those of a new segment
  // that happens to have the same length.
  await removeIndexFiles(disk, directory, name);
  await renameIfThere(disk, newSegmentPath(directory, name), logPath(directory, name));
}

/**
 * The second half of `finishSwap`: deletes the remaining old segments, and then the intent file.
 * Calls `afterEach` after deleting each segment.
 */
export async function removeReplacedSegments(
  disk: Disk,
  directory: string,
  { others }: SegmentSwap,
  afterEach?: () => Promise<void>,
): Promise<void> {
  for (const old of others) {
    await removeIndexFiles(disk, directory, old);
    await removeIfThere(disk, logPath(directory, old));
    await afterEach?.();
  }
  await disk.syncDirectory(directory);
  await dropSwap(disk, directory);
}

/**
 * Returns a function that pauses briefly. Call it after each segment deletion.
 *
 * Deleting a file can stall the whole device, for example on a file system mounted with `discard`.
 * The pause lets the broker sync newly produced records between deletions. It is extended slightly
 * if a sync is still running.
 */
export function pauseBetweenDeletions(
  clock: Clock,
  hasAppends: () => boolean,
): () => Promise<void> {
  let restedMs = clock.monotonic();
  return async () => {
    const restMs = Math.min(2 * (clock.monotonic() - restedMs), PAUSE_MS_MAX);
    if (restMs < 1) return;
    await sleep(clock, restMs);
    for (let ms = 0; ms < PAUSE_MS_MAX && hasAppends(); ms += 1) await sleep(clock, 1);
    restedMs = clock.monotonic();
  };
}

/**
 * Renames a file. A missing source file is not an error, because an earlier attempt might already
 * have renamed it.
 */
async function renameIfThere(disk: Disk, from: string, to: string): Promise<void> {
  try {
    await disk.rename(from, to);
  } catch (error) {
    if (!(error instanceof DiskFault && error.kind === 'not-found')) throw error;
  }
}

/**
 * Removes the intent file, which records that a segment swap is in progress. The removal is durable
 * when this resolves.
 */
export async function dropSwap(disk: Disk, directory: string): Promise<void> {
  await removeIfThere(disk, `${directory}/${SWAP}`);
  await disk.syncDirectory(directory);
}

/**
 * Recovers a segment swap that a crash or an error interrupted. If the new segment is complete, the
 * swap is finished. If the new segment is incomplete or missing, the old segments are kept.
 *
 * The new segment can have either its temporary or its final name. `names` lists the files in the
 * directory.
 */
export async function recoverSwap(
  disk: Disk,
  directory: string,
  { names, swap }: { readonly names: readonly string[]; readonly swap: SegmentSwap },
): Promise<void> {
  const { name, others } = swap;
  const isThere = (path: string): boolean => names.includes(path.slice(directory.length + 1));
  const path = [newSegmentPath(directory, name), logPath(directory, name)].find(isThere);
  if (path !== undefined && (await isWhole(disk, path, swap))) {
    return finishSwap(disk, directory, swap);
  }
  const areAllThere = [name, ...others].every((old) => isThere(logPath(directory, old)));
  if (!areAllThere) {
    throw new LogDamage(`${logPath(directory, name)} is damaged, and what it replaces is gone`);
  }
  await dropSwap(disk, directory);
}

async function isWhole(disk: Disk, path: string, { bytes, crc }: SegmentSwap): Promise<boolean> {
  const file = await disk.open(path, 'read');
  try {
    if ((await file.size()) !== bytes) return false;
    let found = 0;
    for (let at = 0; at < bytes; at += READ_BYTES) {
      found = crc32c(await file.read(at, Math.min(READ_BYTES, bytes - at)), found);
    }
    return found === crc;
  } finally {
    await file.close();
  }
}
