/**
 * Deletes the local segments of a tiered partition once they are archived and past local retention.
 */
import { earlier, position } from '../../model/log-position.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Retention, SegmentView } from '../../storage/log.ts';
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
export function exceedsLocalRetention(replica: Replica, local: Retention, nowMs: number): boolean {
  return !expiredSegments(replica, local, nowMs).next().done;
}

function* expiredSegments(
  { log }: Replica,
  { retentionMs, retentionBytes }: Retention,
  nowMs: number,
): Generator<SegmentView> {
  let bytesLeft = log.sizeBytes;
  for (const segment of segmentsOf(log)) {
    bytesLeft -= segment.bytes;
    const newestMs = segment.maxTimestampMs >= 0 ? segment.maxTimestampMs : segment.createdMs;
    const isTooOld = retentionMs >= 0 && nowMs - newestMs > retentionMs;
    if (!isTooOld && (retentionBytes < 0 || bytesLeft < retentionBytes)) return;
    yield segment;
  }
}

/**
 * Deletes local segments that are archived and past local retention. Before it deletes anything,
 * each replica reads from the object store how much of the log is archived, and checks that the
 * objects with those records can be read.
 */
export async function dropArchivedSegments(
  replica: Replica,
  partitionHead: PartitionHead,
  local: Retention,
  { clock, skippedSince }: ArchiveContext,
): Promise<void> {
  const { head } = await partitionHead.load();
  if (!head.isTiered || !(await partitionHead.matchesLog(head))) return;
  const { stored } = partitionHead;
  const { logStartOffset } = replica.log;
  const ends = Array.from(expiredSegments(replica, local, clock.now()), ({ to }) => to.nextOffset);
  const end = ends.findLast((one) => one <= head.end);
  if (end === undefined) return;
  const dropBefore = async (offset: number): Promise<void> => {
    const { commitIndex, producers } = replica;
    const limit = earlier(commitIndex, position(offset, LAST_ORDINAL));
    await producers?.enforceRetention(clock.now(), commitIndex, skippedSince, limit, local);
  };
  for await (const object of stored.objectsOf(head.entries, logStartOffset)) {
    if (object.from >= end) break;
    try {
      await partitionHead.download(head, object, () => stored.readIndex(object));
    } catch (error) {
      await dropBefore(object.from);
      throw error;
    }
  }
  await dropBefore(end);
}
