/**
 * Prepares a data directory from a backup of the whole cluster. The directories were copied at different moments, so
 * some know of starts that others do not have, and would refuse these brokers. While the broker is stopped, this lets
 * its directory accept the others as they are.
 */
import { TERM_MAX, term } from '../../model/ids.ts';
import type { Disk } from '../../platform/disk.ts';
import { readWholeFile, removeIfThere, replaceFile } from '../../storage/disk/framed-file.ts';
import { decodeHardStateFile, encodeHardStateFile } from '../../storage/hard-state-file.ts';
import { COMPACTED } from '../../storage/log-files.ts';
import { HARD_STATE } from '../../storage/meta-properties.ts';
import { StorageRefused } from '../../storage/storage-refused.ts';
import { fitJournal, partitionDirectories } from './backup-journal.ts';
import { forgetUnclaimed } from './leftovers.ts';
import { forgetOtherStarts } from './start-history.ts';

/** More elections than any partition can have had while the directories were copied. */
const TERMS_BETWEEN_PARTS = 1000;

/**
 * A directory lacks the votes that its broker gave after the copy. So a term could get a second leader, and two
 * different entries the same position and term. To prevent this, all partitions continue in terms that no broker has
 * seen.
 */
export async function acceptBackup(disk: Disk, directory: string): Promise<void> {
  const path = `${directory}/${HARD_STATE}`;
  const bytes = await readWholeFile(disk, path);
  if (bytes === undefined) {
    throw new StorageRefused(`${path} is missing: the backup is not whole, so take another one.`);
  }
  await fitJournal(disk, directory);
  await forgetCompaction(disk, directory);
  const raised = [...decodeHardStateFile(bytes, path).states].map(([key, { currentTerm }]) => {
    const next = Math.min(currentTerm + TERMS_BETWEEN_PARTS, TERM_MAX);
    return [key, { currentTerm: term(next), votedFor: undefined }] as const;
  });
  await replaceFile(disk, directory, HARD_STATE, encodeHardStateFile(raised).bytes);
  await forgetUnclaimed(disk, directory);
  // This comes last, because it lets the broker take part.
  await forgetOtherStarts(disk, directory);
}

/**
 * The file may be newer than the segments. And if brokers with older directories lead, a replica gets other records in place of
 * those that it has compacted.
 */
async function forgetCompaction(disk: Disk, data: string): Promise<void> {
  for (const directory of (await partitionDirectories(disk, data)).values()) {
    await removeIfThere(disk, `${directory}/${COMPACTED}`);
    await disk.syncDirectory(directory);
  }
}
