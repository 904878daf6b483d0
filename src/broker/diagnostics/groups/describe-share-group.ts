/**
 * Builds the parts of a group's description that only share groups have: the delivery settings, and
 * the records that were delivered but are not finished.
 */
import type { QueueRules } from '../../../api/views/group-description-types.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { GroupConfigEntry } from '../../../model/group-configs.ts';
import type {
  OffsetRange,
  PartitionProgress,
  UnfinishedRecords,
  Obstacle,
} from '../../../api/share/requests.ts';
import type { ShareApi } from '../../../api/broker-api.ts';

export interface DeliveryView extends Pick<
  PartitionProgress,
  'nextOffset' | keyof Obstacle | 'removed' | 'isCompacted' | 'idleMs'
> {
  /** How many delivered records are not finished. */
  readonly unfinished: number;
  /** How many of them wait for a retry that is not due yet. They are not lag. */
  readonly delayed: number;
  /** The first few ranges of unfinished records. */
  readonly records: readonly UnfinishedRecords[];
}

/**
 * Casts `broker` to the share group API, after checking that it has a `share` method. The cast is
 * needed because most callers use a type that does not declare that method.
 */
export function sharesOf(broker: Partial<ShareApi> & object): ShareApi {
  if (broker.share !== undefined) return broker as ShareApi;
  throw new BrokerError('UNSUPPORTED_VERSION', 'This connection does not support share groups.');
}

export function rulesIn(entries: readonly GroupConfigEntry[]): QueueRules {
  const value = (wanted: string) => entries.find(({ name }) => name === wanted)?.value;
  return {
    attemptsMax: Number(value('share.delivery.count.limit')),
    locksMax: Number(value('share.partition.max.record.locks')),
    readCommitted: value('share.isolation.level') === 'read_committed',
    deadLetterTopic: value('errors.deadletterqueue.topic.name') || undefined,
  };
}

export function deliveryIn(progress: PartitionProgress): DeliveryView {
  const {
    nextOffset,
    obstacle,
    obstacleKind,
    obstacleNext,
    removed,
    isCompacted,
    idleMs,
    delayed = 0,
    records = [],
  } = progress;
  // `progress.unfinished` comes from the coordinator and can be too low, because the coordinator is
  // not notified when a record is acquired. So report at least the number of unfinished records
  // that `records` lists.
  const unfinished = Math.max(progress.unfinished, recordsIn(records));
  return {
    nextOffset,
    unfinished,
    delayed,
    records,
    obstacle,
    obstacleKind,
    obstacleNext,
    removed,
    isCompacted,
    idleMs,
  };
}

/** How many records of the lag have never been delivered. */
export function undeliveredOf(lag: number, { unfinished, delayed }: DeliveryView): number {
  return Math.max(0, lag + delayed - unfinished);
}

/** The first record of the lag, if delayed records may come before it and it is known. */
export function firstDueOffset(delivery: DeliveryView | undefined): number | undefined {
  if (!delivery?.delayed) return undefined;
  const { records, delayed, unfinished, nextOffset } = delivery;
  if (delayed === unfinished) return nextOffset;
  return records.find(({ state }) => state !== 'delayed')?.firstOffset;
}

export function recordsIn(ranges: readonly OffsetRange[]): number {
  return ranges.reduce((sum, one) => sum + one.lastOffset - one.firstOffset + 1, 0);
}

/** Formats an offset range as `17` or `17-20`. */
export function showRange({ firstOffset, lastOffset }: OffsetRange): string {
  return firstOffset === lastOffset ? String(firstOffset) : `${firstOffset}-${lastOffset}`;
}
