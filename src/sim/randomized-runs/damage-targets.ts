/**
 * Decides which bytes on a broker's disk the simulation is allowed to corrupt. A broker can tell
 * corruption from a torn write only if later data proves that the bytes were synced. So only bytes
 * with such proof are eligible.
 *
 * In a log, the proof is a later write, which records how far the log was synced. That write must
 * be committed, because otherwise a truncation could remove it.
 *
 * In the hard-state file, the last durable block has no such proof, so only the blocks before it
 * are eligible. The first block is always eligible, because it was synced before the file was
 * renamed into place.
 *
 * Unsynced bytes are ignored, because a power failure might discard them.
 */
import { partitionDirectory } from '../../host/files/partition-directories.ts';
import { isAtOrBefore, isBefore, later, ORIGIN, type Position } from '../../model/log-position.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import { LOG_SUFFIX } from '../../storage/recovery/directory-repair.ts';
import { blockPositions } from '../../storage/hard-state-file.ts';
import { LogDamage } from '../../storage/log.ts';
import { HARD_STATE } from '../../storage/meta-properties.ts';
import {
  decodeSeal,
  encodePartitionIdentity,
  SEAL_BYTES,
  type Seal,
} from '../../storage/segments/segment-block-header.ts';
import { DATA_DIRECTORY } from '../sim-cluster.ts';
import type { FileNode } from '../disk-tree.ts';
import type { SimDisk } from '../sim-disk.ts';

export interface DamageTarget {
  readonly path: string;
  readonly node: FileNode;
  /** The simulation is allowed to corrupt the file only before this byte position. */
  readonly end: number;
  readonly isLastSegment: boolean;
}

/** A replica on the broker whose disk the simulation corrupts. */
export interface HostedLog {
  readonly id: PartitionId;
  readonly topic: string;
  readonly commitIndex: Position;
}

export function damageTargets(disk: SimDisk, logs: Iterable<HostedLog>): DamageTarget[] {
  const targets = [...disk.syncedFiles(DATA_DIRECTORY)].map(([name, node]) => ({
    path: `${DATA_DIRECTORY}/${name}`,
    node,
    end: name === HARD_STATE ? confirmedVotes(node) : node.durableSize,
    isLastSegment: false,
  }));
  for (const log of logs) targets.push(...targetsOf(disk, log));
  return targets
    .filter(({ path, node, end }) => end > 0 && disk.fileAt(path) === node)
    .sort((a, b) => (a.path < b.path ? -1 : 1));
}

function targetsOf(disk: SimDisk, log: HostedLog): DamageTarget[] {
  const directory = partitionDirectory(DATA_DIRECTORY, log.topic, log.id.partition);
  const files = [...disk.syncedFiles(directory)].sort(([a], [b]) => (a < b ? -1 : 1));
  const segments = files.filter(([name]) => name.endsWith(LOG_SUFFIX));
  const vouched = confirmedLog(
    segments.map(([, node]) => node),
    log,
  );
  return files.map(([name, node]) => ({
    path: `${directory}/${name}`,
    node,
    end: vouched.get(node) ?? node.durableSize,
    isLastSegment: node === segments.at(-1)?.[1],
  }));
}

interface FoundSeal {
  readonly node: FileNode;
  readonly at: number;
  readonly seal: Seal;
}

/**
 * Returns how many bytes at the start of each segment are provably synced. The proof is the header
 * of a later, committed write, which records how far the log was synced. `segments` must be ordered
 * oldest first.
 */
function confirmedLog(segments: readonly FileNode[], log: HostedLog): Map<FileNode, number> {
  const identity = encodePartitionIdentity(log.id);
  const seals = segments.flatMap((node) => sealsOf(node, identity));
  let mark = ORIGIN;
  for (const [at, { seal }] of seals.entries()) {
    const end = seals[at + 1]?.seal.prev;
    if (end !== undefined && isAtOrBefore(end, log.commitIndex)) mark = later(mark, seal.synced);
  }
  const ends = new Map(segments.map((node) => [node, 0]));
  for (const [at, { node, seal }] of seals.entries()) {
    const next = seals[at + 1];
    if (next === undefined || isBefore(mark, next.seal.prev) || isBefore(mark, seal.prev)) continue;
    ends.set(node, next.node === node ? next.at : node.durableSize);
  }
  return ends;
}

/**
 * Returns the write headers (seals) in a segment. Stops at the first one that is already corrupted,
 * so no later part of this segment is chosen for corruption.
 */
export function sealsOf(node: FileNode, identity: Uint8Array): FoundSeal[] {
  const seals: FoundSeal[] = [];
  const bytes = node.readDurable(0, node.durableSize);
  try {
    for (let at = 0; at < bytes.length;) {
      const seal = decodeSeal(bytes, at, identity);
      if (typeof seal === 'string') break;
      seals.push({ node, at, seal });
      at += SEAL_BYTES + seal.entriesBytes;
    }
  } catch (error) {
    if (!(error instanceof LogDamage)) throw error;
  }
  return seals;
}

function confirmedVotes(node: FileNode): number {
  const places = blockPositions(node.readDurable(0, node.durableSize));
  const last = places.at(-1);
  if (last === undefined) return 0;
  return places.length === 1 ? last.end : last.at;
}
