/**
 * Prepares a data directory that was restored from a backup of the whole cluster. This runs while
 * the broker is stopped.
 *
 * Each broker remembers the latest restart of every peer. It treats a peer's data directory as
 * outdated if the directory is older than that restart. A backup copies the directories at
 * different times, so restored brokers could reject each other as outdated. To prevent that, this
 * module clears the remembered restarts.
 */
import { TERM_MAX, term } from '../../model/ids.ts';
import { RECOVERY_TERMS } from '../../model/recovery-term.ts';
import type { Disk } from '../../platform/disk.ts';
import {
  readWholeFile,
  removeIfThere,
  replaceFile,
} from '../../storage/disk/checksummed-binary-file.ts';
import { decodeHardStateFile, encodeHardStateFile } from '../../storage/hard-state-file.ts';
import { COMPACTED } from '../../storage/log-files.ts';
import { HARD_STATE } from '../../storage/meta-properties.ts';
import { StorageRefused } from '../../storage/unusable-directory-error.ts';
import { fitJournal, partitionDirectories } from './restored-journal.ts';
import { forgetUnclaimed } from './stray-partitions.ts';
import { forgetOtherStarts } from './start-history.ts';

/**
 * Makes a restored data directory usable, and raises the Raft term of every partition to one that
 * no broker has seen.
 *
 * The backup lacks any votes that the broker cast after the backup was taken. Without a new term,
 * the broker could vote twice in the same term. That term could then have two leaders, which could
 * write different entries at the same position.
 */
export async function acceptBackup(disk: Disk, directory: string): Promise<void> {
  const path = `${directory}/${HARD_STATE}`;
  const bytes = await readWholeFile(disk, path);
  if (bytes === undefined) {
    throw new StorageRefused(`${path} is missing: the backup is incomplete, so take another one.`);
  }
  await fitJournal(disk, directory);
  await forgetCompaction(disk, directory);
  const raised = [...decodeHardStateFile(bytes, path).states].map(([key, { currentTerm }]) => {
    const next = Math.min(currentTerm + RECOVERY_TERMS, TERM_MAX);
    return [key, { currentTerm: term(next), votedFor: undefined }] as const;
  });
  await replaceFile(disk, directory, HARD_STATE, encodeHardStateFile(raised).bytes);
  await forgetUnclaimed(disk, directory);
  // Do this step last. Once the recorded restarts of the other brokers are cleared, this broker can
  // join the cluster, so everything else must be ready by then.
  await forgetOtherStarts(disk, directory);
}

/**
 * Deletes the files that record how far each log is compacted. They cannot be trusted after a
 * restore, for two reasons. First, the backup may have copied them later than the segments. Second,
 * a broker with an older directory may become leader and replace records that this replica has
 * already compacted.
 */
async function forgetCompaction(disk: Disk, data: string): Promise<void> {
  for (const directory of (await partitionDirectories(disk, data)).values()) {
    await removeIfThere(disk, `${directory}/${COMPACTED}`);
    await disk.syncDirectory(directory);
  }
}
