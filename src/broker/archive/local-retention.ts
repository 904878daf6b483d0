/**
 * Deletes the local segments of a tiered partition once they are archived and past local retention.
 */
import { earlier, position } from '../../model/log-position.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Retention } from '../../storage/log.ts';
import type { ArchiveContext } from './archiver-limits-and-dependencies.ts';
import { segmentsOf } from './read-log-for-upload.ts';
import type { PartitionHead } from './partition-manifest-cache.ts';

/**
 * A log position is a pair (offset, ordinal). Raft's own entries take up no offset, so the ordinal
 * tells them apart. The position (offset, LAST_ORDINAL) comes after all Raft entries at that
 * offset.
 */
const LAST_ORDINAL = Number.MAX_SAFE_INTEGER;

/**
 * Returns true if the oldest local segment exceeds the local retention limits. If it does not, the
 * caller can avoid a request to the object store. This is only an estimate: the log decides later
 * which segments are actually deleted.
 */
export function exceedsLocalRetention({ log }: Replica, local: Retention, nowMs: number): boolean {
  const [oldest] = segmentsOf(log);
  if (oldest === undefined) return false;
  const { retentionMs, retentionBytes } = local;
  if (retentionBytes >= 0 && log.sizeBytes - oldest.bytes >= retentionBytes) return true;
  const newestMs = oldest.maxTimestampMs >= 0 ? oldest.maxTimestampMs : oldest.createdMs;
  return retentionMs >= 0 && nowMs - newestMs > retentionMs;
}

/**
 * Deletes local segments that are archived and past local retention. Before it deletes anything,
 * each replica reads from the object store how much of the log is archived.
 */
export async function dropArchivedSegments(
  replica: Replica,
  partitionHead: PartitionHead,
  local: Retention,
  { clock, skippedSince }: ArchiveContext,
): Promise<void> {
  const { head } = await partitionHead.load();
  if (!head.isTiered || !partitionHead.matchesLog(head)) return;
  const { commitIndex, producers } = replica;
  const limit = earlier(commitIndex, position(head.end, LAST_ORDINAL));
  await producers?.enforceRetention(clock.now(), commitIndex, skippedSince, limit, local);
}
