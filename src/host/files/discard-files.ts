/**
 * Deletes the files of one broker from its data directory, for `flotilla broker discard`. Files are
 * chosen by name, so that the other local brokers and the operator's own files stay.
 */
import type { Disk, DirectoryEntry } from '../../platform/disk.ts';
import {
  removeIfThere,
  replaceFile,
  TEMPORARY_SUFFIX,
} from '../../storage/disk/checksummed-binary-file.ts';
import { RESERVE } from '../../storage/disk/reserved-space.ts';
import { SPILL } from '../../storage/directory-format.ts';
import { holdsEvents } from '../../storage/event-files.ts';
import { JOURNAL_FILES } from '../../storage/journal/bounds-file.ts';
import { JOURNAL } from '../../storage/journal/journal.ts';
import { LOG_START } from '../../storage/log-files.ts';
import {
  DISCARDED,
  FORMAT_REJECTED,
  HARD_STATE,
  META_PROPERTIES,
  PENDING_DIRECTORY_ID,
} from '../../storage/meta-properties.ts';
import { PEERS } from '../peers/peer-identities.ts';
import { METADATA, namesIn, readOwner, removeTree } from './partition-directories.ts';
import { isReplicaMark } from './replica-marks.ts';
import { SET_ASIDE } from './set-aside-logs.ts';
import { STARTS } from './start-history.ts';
import { UNCLAIMED } from './stray-partitions.ts';
import { THREADS } from './thread-journals.ts';

/** Every name in docs/internals/formats/files.md belongs here, or a new broker cannot format. */
const OWN_NAMES = new Set([
  META_PROPERTIES,
  DISCARDED,
  HARD_STATE,
  JOURNAL,
  JOURNAL_FILES,
  THREADS,
  PENDING_DIRECTORY_ID,
  FORMAT_REJECTED,
  PEERS,
  STARTS,
  SET_ASIDE,
  UNCLAIMED,
  RESERVE,
  SPILL,
  'removed',
  'clock',
  'archive-location',
  'archive-wait',
]);
const MOVED_ASIDE = /^.{22}-\d+\.(stray|deleted)$/;
/** These identify a partition directory, so a repeated discard needs them until the end. */
const PARTITION_MARKS: readonly string[] = [LOG_START, METADATA];

/** The directory must be locked. Safe to repeat after an interruption at any point. */
export async function discardFiles(disk: Disk, data: string): Promise<void> {
  const names = (await namesIn(disk, data)) ?? [];
  // Once this is durable, no version can start or format the directory.
  if (names.includes(META_PROPERTIES)) {
    await disk.rename(`${data}/${META_PROPERTIES}`, `${data}/${DISCARDED}`);
  } else if (!names.includes(DISCARDED)) await replaceFile(disk, data, DISCARDED, new Uint8Array());
  await disk.syncDirectory(data);
  // Without its votes, the broker does not start even if someone puts `meta.properties` back.
  await removeIfThere(disk, `${data}/${HARD_STATE}`);
  await disk.syncDirectory(data);
  for (const entry of await disk.list(data)) {
    const path = `${data}/${entry.name}`;
    if (await isPartitionDirectory(disk, data, entry)) await removePartition(disk, path);
    else if (entry.name !== DISCARDED && isOwnName(entry.name)) await remove(disk, data, entry);
  }
  await disk.syncDirectory(data);
  await disk.remove(`${data}/${DISCARDED}`);
  await disk.syncDirectory(data);
}

/** False for an operator's copy of a partition directory under another name. */
export async function isPartitionDirectory(
  disk: Disk,
  data: string,
  { name, kind }: DirectoryEntry,
): Promise<boolean> {
  if (kind !== 'directory') return false;
  if (MOVED_ASIDE.test(name)) return true;
  // A longer number is a date, and no partition has a leading zero.
  const [, stem] = /^(.+)-(?:0|[1-9]\d{0,5})$/.exec(name) ?? [];
  if (stem === undefined) return false;
  const path = `${data}/${name}`;
  const topic = (await readOwner(disk, path).catch(() => undefined))?.topic;
  if (topic !== undefined) return topic === stem || stem.startsWith('~');
  const names = (await namesIn(disk, path)) ?? [];
  return names.length === 0 || names.some((one) => PARTITION_MARKS.includes(one));
}

function isOwnName(name: string): boolean {
  const stem = name.endsWith(TEMPORARY_SUFFIX) ? name.slice(0, -TEMPORARY_SUFFIX.length) : name;
  return OWN_NAMES.has(stem) || holdsEvents(stem) || isReplicaMark(stem);
}

async function removePartition(disk: Disk, path: string): Promise<void> {
  for (const entry of await disk.list(path)) {
    if (!PARTITION_MARKS.includes(entry.name)) await remove(disk, path, entry);
  }
  await disk.syncDirectory(path);
  await removeTree(disk, path);
}

/** Does not follow a symbolic link. */
function remove(disk: Disk, parent: string, { name, kind }: DirectoryEntry): Promise<void> {
  const path = `${parent}/${name}`;
  return kind === 'directory' ? removeTree(disk, path) : disk.remove(path);
}
