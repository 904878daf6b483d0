/**
 * Completes changes to a partition directory that take several disk operations. Each change first
 * writes an intent file that describes it, so that recovery can finish the change after a crash at
 * any point. A running log and recovery both call these functions, which are idempotent.
 */
import { DiskFault, type Disk } from '../../platform/disk.ts';
import { removeIfThere } from '../disk/checksummed-binary-file.ts';
import { LOG_START, RESET, REWRITE, type TailRewrite } from '../log-files.ts';
import { LogDamage } from '../log.ts';

export const LOG_SUFFIX = '.log';
export const INDEX_SUFFIX = '.index';
/**
 * Appended to the name of a completely unreadable segment, which is kept only for manual
 * inspection.
 */
export const UNREADABLE_SUFFIX = '.unreadable';
export const TIME_INDEX_SUFFIX = '.timeindex';

export function logPath(directory: string, segmentName: string): string {
  return `${directory}/${segmentName}${LOG_SUFFIX}`;
}

/** Removes a segment's index files. The removal is not durable until the directory is synced. */
export async function removeIndexFiles(disk: Disk, directory: string, name: string): Promise<void> {
  await removeIfThere(disk, `${directory}/${name}${INDEX_SUFFIX}`);
  await removeIfThere(disk, `${directory}/${name}${TIME_INDEX_SUFFIX}`);
}

/**
 * Matches all files that a log creates: segments, indexes, checkpoint and marker files, and any
 * temporary versions of these that a crash leaves behind.
 */
const OWN_FILE =
  /^(?:\d{20}\.(?:log|index|timeindex)|log-start|rewrite|swap|clean-stop|compacted|trimmed|producer-state)(?:\.new)?$|^reset\.new$|^newest-\d{20}$|^\d{20}\.log\.unreadable$/;

/**
 * Completes a log reset once the `reset` file, which records the new log start, is durable. Deletes
 * all other log files, then renames `reset` to become the checkpoint file. The deletions must be
 * durable before the rename, or an old segment could reappear in the new log.
 *
 * While the log is open, compaction may be writing a copy of a segment. Windows cannot delete that
 * file, so it is left for compaction to discard.
 */
export async function finishReset(
  disk: Disk,
  directory: string,
  { isLogOpen = false } = {},
): Promise<void> {
  for (const { name } of await disk.list(directory)) {
    if (isLogOpen && name.endsWith('.log.new')) continue;
    if (OWN_FILE.test(name)) await removeIfThere(disk, `${directory}/${name}`);
  }
  await disk.syncDirectory(directory);
  await disk.rename(`${directory}/${RESET}`, `${directory}/${LOG_START}`);
  await disk.syncDirectory(directory);
}

/**
 * Completes the rewrite of a segment's tail once the intent file `rewrite` is durable: writes the
 * stored bytes to the end of the segment, syncs them, and deletes the intent file.
 */
export async function finishRewrite(
  disk: Disk,
  directory: string,
  rewrite: TailRewrite,
): Promise<void> {
  const path = logPath(directory, rewrite.segmentName);
  const file = await disk.open(path, 'write');
  try {
    if ((await file.size()) < rewrite.filePosition) {
      throw new LogDamage(`${path} is too short for the stored rewrite of its end`);
    }
    await file.truncate(rewrite.filePosition);
    await file.write(rewrite.filePosition, [rewrite.bytes]);
    await file.sync();
  } finally {
    await file.close();
  }
  await disk.remove(`${directory}/${REWRITE}`);
  await disk.syncDirectory(directory);
}

/**
 * Returns the names of the files in the directory. If the directory does not exist, creates it and
 * syncs its parent. The parent directory must already exist.
 */
export async function listOrMakeDirectory(disk: Disk, directory: string): Promise<string[]> {
  try {
    const entries = await disk.list(directory);
    const strange = entries.find((entry) => entry.kind !== 'file');
    if (strange !== undefined) {
      throw new LogDamage(`${directory}/${strange.name} is not a plain file; move it elsewhere`);
    }
    return entries.map((entry) => entry.name);
  } catch (error) {
    if (!(error instanceof DiskFault && error.kind === 'not-found')) throw error;
    await disk.makeDirectory(directory);
    await disk.syncDirectory(directory.slice(0, directory.lastIndexOf('/')) || '/');
    return [];
  }
}
