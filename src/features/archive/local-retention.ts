/**
 * Deletes the local segments of a tiered partition once they are archived and past local retention.
 */
import { bytesOf, type ObjectRef } from './format/partition-manifest.ts';
import type { StoredPartition } from './format/stored-partition.ts';
import { earlier, position } from '../../model/log-position.ts';
import type { Replica } from '../../partition/replica.ts';
import { ObjectStoreError, StoreMisconfigured } from '../../platform/object-store.ts';
import type { Retention, SegmentView } from '../../storage/log.ts';
import { newestMsOf } from '../../storage/retention.ts';
import type { ArchiveContext } from './context.ts';
import { segmentsOf } from './log-source.ts';
import type { ManifestCache } from './manifest-cache.ts';

/**
 * A log position is a pair (offset, ordinal). Raft's own entries take up no offset, so the ordinal
 * tells them apart. The position (offset, LAST_ORDINAL) comes after all Raft entries at that
 * offset.
 */
const LAST_ORDINAL = Number.MAX_SAFE_INTEGER;
const CHECK_ATTEMPTS = 3;
const KEEP_NOTHING = { retentionMs: -1, retentionBytes: 0 };

/** Yields the oldest segments as long as they are past `retention`. */
export function* expiredSegments(
  { log }: Replica,
  { retentionMs, retentionBytes }: Retention,
  { clusterTime }: Pick<ArchiveContext, 'clusterTime'>,
): Generator<SegmentView> {
  const segments = segmentsOf(log);
  let bytesLeft = bytesOf(segments);
  for (const [at, segment] of segments.entries()) {
    bytesLeft -= segment.bytes;
    // A record was written before the next segment was created, whatever its timestamp says.
    // Otherwise one timestamp in the far future would keep all later segments on the disk.
    const newestMs = Math.min(
      newestMsOf(segment, segments[at + 1]),
      segments[at + 1]?.createdMs ?? Infinity,
    );
    const isTooOld = retentionMs >= 0 && clusterTime.ageOf(newestMs) > retentionMs;
    if (!isTooOld && (retentionBytes < 0 || bytesLeft < retentionBytes)) return;
    yield segment;
  }
}

export function exceedsRetention(...query: Parameters<typeof expiredSegments>): boolean {
  return expiredSegments(...query).next().done !== true;
}

/**
 * Deletes local segments that are archived and past local retention. Before it deletes anything,
 * each replica reads from the object store how much of the log is archived, and checks that the
 * objects with those records can be read.
 */
export async function dropArchivedSegments(
  replica: Replica,
  partitionHead: ManifestCache,
  local: Retention,
  context: ArchiveContext,
): Promise<void> {
  const { clock, skippedSince } = context;
  const { head } = await partitionHead.load();
  if (!head.isTiered || !(await partitionHead.matchesLog(head))) return;
  const { stored } = partitionHead;
  const { logStartOffset } = replica.log;
  const ends = Array.from(expiredSegments(replica, local, context), ({ to }) => to.nextOffset);
  const end = ends.findLast((one) => one <= head.end);
  if (end === undefined) return;
  const dropBefore = async (offset: number): Promise<void> => {
    const { commitIndex, producers } = replica;
    const limit = earlier(commitIndex, position(offset, LAST_ORDINAL));
    await producers?.enforceRetention(clock.now(), commitIndex, skippedSince, limit, KEEP_NOTHING);
  };
  for await (const object of stored.objectsOf(head.entries, logStartOffset)) {
    if (object.from >= end) break;
    try {
      await partitionHead.download(head, object, () => checkObject(stored, object));
    } catch (error) {
      await dropBefore(object.from);
      throw error;
    }
  }
  await dropBefore(end);
}

/** Retries, because a segment can have thousands of objects, and a failure discards all their checks. */
async function checkObject(stored: StoredPartition, object: ObjectRef): Promise<void> {
  for (let attempt = 1; ; attempt += 1) {
    try {
      await stored.readIndex(object);
      return;
    } catch (error) {
      const isTransient =
        error instanceof ObjectStoreError && !(error instanceof StoreMisconfigured);
      if (!isTransient || attempt === CHECK_ATTEMPTS) throw error;
    }
  }
}
