/**
 * After a restore from backup, makes the journal (the write-ahead log that partitions share)
 * consistent with the partition logs. They might not match, because the backup copied the files one
 * by one while the broker was running (drop-gaps.ts).
 */
import { term } from '../../model/ids.ts';
import { ORIGIN } from '../../model/log-position.ts';
import { partitionKey, type PartitionKey } from '../../model/topic-partition.ts';
import type { Disk } from '../../platform/disk.ts';
import { SILENT_LOGGER } from '../../platform/logger.ts';
import { truncateAfterGaps, type FilesEnd } from '../../storage/journal/drop-gaps.ts';
import { JOURNAL } from '../../storage/journal/journal.ts';
import { readBounds } from '../../storage/journal/bounds-file.ts';
import { LogDamage } from '../../storage/log.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';
import { LOG_START, RESET } from '../../storage/log-files.ts';
import { readMetaProperties } from '../../storage/meta-properties.ts';
import { recoverDirectory } from '../../storage/recovery/recover-partition-log.ts';
import { decodePartitionIdentity } from '../../storage/segments/segment-block-header.ts';
import { INDEX_INTERVAL_BYTES } from '../../storage/segmented-log.ts';
import { namesIn, readOwner } from './partition-directories.ts';
import { journalDirectory } from './thread-journals.ts';

const NOTHING: FilesEnd = { end: ORIGIN, term: term(0) };

export async function fitJournal(disk: Disk, data: string): Promise<void> {
  const { journals = [] } = await readMetaProperties(disk, data);
  const ofThreads = journals.map((name) => journalDirectory(data, name).directory);
  for (const home of ofThreads) {
    if ((await namesIn(disk, home)) === undefined) throw incompleteBackup(home);
  }
  for (const home of [data, ...ofThreads]) await requireJournal(disk, home);
  const directories = await partitionDirectories(disk, data);
  for (const home of [data, ...ofThreads]) {
    await truncateAfterGaps(
      disk,
      { data: home, directory: `${home}/${JOURNAL}` },
      async (identity) => {
        const directory = directories.get(partitionKey(decodePartitionIdentity(identity)));
        return directory === undefined ? NOTHING : endOf(disk, directory, identity);
      },
    );
  }
}

/**
 * Rejects a backup that should have a journal directory but has none. A few journal files may be
 * missing because a backup copies its files at different times. A missing directory, however, means
 * that the backup is incomplete.
 */
async function requireJournal(disk: Disk, data: string): Promise<void> {
  const bounds = await readBounds(disk, data);
  const names = (await disk.list(data)).map(({ name }) => name);
  if (typeof bounds === 'string' || bounds.to < bounds.from || names.includes(JOURNAL)) return;
  throw incompleteBackup(`${data}/${JOURNAL}`);
}

function incompleteBackup(path: string): StorageRefused {
  return new StorageRefused(`${path} is missing: the backup is incomplete, so take another one.`);
}

export async function partitionDirectories(
  disk: Disk,
  data: string,
): Promise<ReadonlyMap<PartitionKey, string>> {
  const directories = new Map<PartitionKey, string>();
  for (const { name, kind } of await disk.list(data)) {
    const [, partition] = /-(\d+)$/.exec(name) ?? [];
    if (kind !== 'directory' || partition === undefined) continue;
    const owner = await readOwner(disk, `${data}/${name}`);
    if (owner === undefined) continue;
    const id = { topicId: owner.topicId, partition: Number(partition) };
    directories.set(partitionKey(id), `${data}/${name}`);
  }
  return directories;
}

async function endOf(
  disk: Disk,
  directory: string,
  identity: Uint8Array,
): Promise<FilesEnd | undefined> {
  const names = (await disk.list(directory)).map(({ name }) => name);
  // The backup was taken while this log was being created or reset. Treat the log as missing,
  // because the partition's journal entries cannot be appended to it.
  if (!names.includes(LOG_START) || names.includes(RESET)) return NOTHING;
  try {
    const { start, segments, outline } = await recoverDirectory({
      disk,
      directory,
      identity,
      logger: SILENT_LOGGER,
      bootstrap: { voters: [], learners: [] },
      indexIntervalBytes: INDEX_INTERVAL_BYTES,
    });
    return { end: segments.at(-1)?.end ?? start.base.position, term: outline.lastTerm };
  } catch (error) {
    if (error instanceof LogDamage) return undefined;
    throw error;
  }
}
