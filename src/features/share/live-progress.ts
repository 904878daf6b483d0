/** Adds the partition leader's live state to a share group's stored progress, for operators. */
import type { Replica } from '../../partition/replica.ts';
import type { DeliveryTracker } from './state/delivery-tracker.ts';
import {
  RECORD_RANGES_SHOWN_MAX,
  type PartitionProgress,
  type UnfinishedRecords,
} from '../../api/share/requests.ts';
import { reasonFor } from '../groups/state/share/persisted-delivery-state.ts';
import type { SharePartition } from './share-partition.ts';
import { readableStart } from '../../partition/remote-log.ts';

interface Leader {
  readonly replica: Replica;
  readonly nowMs: number;
  /**
   * The share group's in-memory state for the partition. Undefined if no member is fetching from
   * it.
   */
  readonly open: SharePartition | undefined;
}

export function measured(
  stored: PartitionProgress,
  { replica, nowMs, open }: Leader,
): PartitionProgress {
  const { nextOffset, unfinished } = stored;
  if (nextOffset === undefined || !replica.isServing) return stored;
  const undelivered = replica.highWatermark - Math.max(nextOffset, readableStart(replica));
  const progress = {
    ...stored,
    lag: Math.max(undelivered, 0) + unfinished,
    isCompacted: replica.compaction.status !== undefined || undefined,
  };
  if (stored.records === undefined || open?.delivery === undefined) return progress;
  const idleMs = Math.floor(nowMs - open.usedAtMs);
  return { ...progress, records: recordsOf(open.delivery, nowMs), ...open.obstacle, idleMs };
}

/** Keeps different due times apart, unless the extra ranges would leave other records unlisted. */
function recordsOf(delivery: DeliveryTracker, nowMs: number): UnfinishedRecords[] {
  const ranges = rangesOf(delivery, nowMs, isSimilarDelay);
  return ranges.length < RECORD_RANGES_SHOWN_MAX ? ranges : rangesOf(delivery, nowMs, () => true);
}

/** Records that get the same delay one after another are not due in the same millisecond. */
function isSimilarDelay(aMs: number, bMs: number): boolean {
  return Math.abs(aMs - bMs) <= Math.max(1000, aMs / 10);
}

function rangesOf(
  delivery: DeliveryTracker,
  nowMs: number,
  canMerge: typeof isSimilarDelay,
): UnfinishedRecords[] {
  const ranges: UnfinishedRecords[] = [];
  for (const [offset, record] of delivery.unfinished) {
    const { state, attempts } = record;
    const [memberId, reason] = [record.lease?.holder.memberId, reasonFor(record)];
    const isTimed = state === 'acquired' || state === 'delayed';
    const leftMs = isTimed ? Math.max(0, Math.ceil(record.untilMs - nowMs)) : undefined;
    const last = ranges.at(-1);
    const isAlike =
      last?.lastOffset === offset - 1 &&
      last.state === state &&
      last.attempts === attempts &&
      last.memberId === memberId &&
      last.reason === reason &&
      (state !== 'delayed' || canMerge(last.leftMs!, leftMs!));
    if (isAlike) {
      const nextMs = state === 'delayed' ? Math.min(last.leftMs!, leftMs!) : last.leftMs;
      ranges[ranges.length - 1] = { ...last, lastOffset: offset, leftMs: nextMs };
    } else if (ranges.length >= RECORD_RANGES_SHOWN_MAX) break;
    else {
      const heldMs = state === 'acquired' ? Math.floor(nowMs - record.acquiredAtMs) : undefined;
      const range = { firstOffset: offset, lastOffset: offset };
      ranges.push({ ...range, state, attempts, memberId, leftMs, heldMs, reason });
    }
  }
  return ranges;
}
