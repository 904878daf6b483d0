/**
 * Collects the state of one consumer group through the broker API. That includes its members and,
 * for each partition, the committed offset, the log end offset and the lag trend.
 *
 * If a partition has no committed offset, all of its records count as lag. For a share group, the
 * share-partition start offset is reported as the committed offset.
 */
import { mapConcurrently } from '../../../base/map-concurrently.ts';
import { trendOf, type LagSample, type LagTrend, totalOf } from '../../../api/group/lag-trend.ts';
import type {
  CommittedOffset,
  GroupDescription,
  GroupResponseOf,
  OffsetTrail,
} from '../../../api/group/requests.ts';
import { dueLagOf } from '../../../api/share/requests.ts';
import type { QueueRules } from '../../../api/views/group-description-types.ts';
import { assignedPartitions } from '../../../features/groups/state/decode-member-metadata.ts';
import { firstWaitingRetry } from '../../../features/groups/retry-topics.ts';
import { retryDelayOf } from '../../../model/retry-topic.ts';
import { BrokerError, type ErrorName } from '../../../model/errors.ts';
import {
  byTopicAndPartition,
  showTopicPartition,
  type TopicPartition,
} from '../../../model/topic-partition.ts';
import type { BrokerApi, ListOffsetsRequest, ShareApi } from '../../../api/broker-api.ts';
import { groupConfigs } from '../../admin-operations/describe-group-configs.ts';
import {
  deliveryIn,
  firstDueOffset,
  rulesIn,
  sharesOf,
  type DeliveryView,
} from './describe-share-group.ts';
import { waitingIn, type WaitingView } from './waiting-keys.ts';
import { itemError } from '../../../api/group/item-error.ts';

export interface GroupView {
  readonly group: GroupDescription;
  /**
   * The coordinator's live view of the group, such as heartbeat times and lag samples. Undefined if
   * the coordinator cannot provide it.
   */
  readonly signs: GroupResponseOf<'inspect'> | undefined;
  readonly partitions: readonly PartitionView[];
  /**
   * The share group's delivery configs, such as its attempt limit and dead-letter topic. Undefined
   * for other groups, and if the client lacks permission to read the configs.
   */
  readonly rules?: QueueRules | undefined;
}

export interface PartitionView extends CommittedOffset {
  readonly committedAtMs: number | undefined;
  /**
   * The partition's log start offset. This field and the next three are undefined if the partition
   * leader did not respond. This one is also undefined if the leader cannot reach the archive.
   */
  readonly start: number | undefined;
  readonly end: number | undefined;
  readonly lag: number | undefined;
  /** When the first unread record was written. */
  readonly unreadSinceMs: number | undefined;
  /**
   * The offset of an open transaction that blocks the group. The group has read everything before
   * it.
   */
  readonly heldAt?: number;
  /** In a retry topic, the records that are not due yet, and when the first one is. Not in `lag`. */
  readonly retries?: WaitingRetries;
  /** Set if the commit stays behind because keys wait. `lag` then includes finished records. */
  readonly waiting?: WaitingView;
  readonly trend: LagTrend | undefined;
  readonly samples: readonly LagSample[];
  readonly memberId: string | undefined;
  /** Why the partition leader did not respond. */
  readonly fault: ErrorName | undefined;
  /**
   * Set only for share groups. Describes how far delivery has progressed in this partition, and
   * which delivered records are still unfinished.
   */
  readonly delivery?: DeliveryView;
}

interface WaitingRetries {
  readonly count: number;
  readonly dueMs: number;
}

export type GroupViewApi = Pick<BrokerApi, 'group' | 'listOffsets' | 'ask'> &
  Partial<ShareApi & Pick<BrokerApi, 'findCoordinator'>>;
type Position = CommittedOffset & Pick<PartitionView, 'memberId' | 'delivery'>;

/** The number of partition leaders queried concurrently. */
const CONCURRENT_REQUESTS_MAX = 32;
/** Beyond this many partitions, committed offsets are shown without their lag. */
const ENDS_MAX = 2000;
/**
 * The maximum number of partitions for which the age of the first unread record is looked up. The
 * partitions with the highest lag are chosen.
 */
const AGES_MAX = 64;
/**
 * A lag this small might consist only of transaction markers and aborted records. To find out, the
 * first unread record of such a partition is always looked up, even beyond the `AGES_MAX` limit.
 */
const SMALL_LAG = 100;
/**
 * If an offset was committed for a partition within this period, assume that someone is consuming
 * the partition. This applies even to an empty group, because clients can commit offsets without
 * joining.
 */
const COMMITS_SHOW_READER_MS = 60_000;
/** Two lag samples must be at least this far apart to show a trend. */
const APART_MS_MIN = 1000;

/**
 * Describes a group with its members, offsets and lag. Returns undefined if there is no such group.
 */
export async function viewGroup(
  broker: GroupViewApi,
  groupId: string,
): Promise<GroupView | undefined> {
  const { groups } = await broker.group({ kind: 'describe', groupIds: [groupId] });
  const [group] = groups;
  // Its error names the partition of __consumer_offsets that has no leader.
  if (group?.error === 'COORDINATOR_NOT_AVAILABLE') await broker.findCoordinator?.(groupId);
  if (group?.error !== undefined) throw itemError(group.error, 'describe', groupId);
  if (group === undefined || group.state === 'Dead') return undefined;
  if (group.type === 'share') return viewQueue(broker, group);
  const [{ offsets }, signs] = await Promise.all([
    broker.group({ kind: 'fetch-offsets', groupId }),
    inspect(broker, groupId),
  ]);
  const positions = positionsOf(group, [
    ...offsets,
    ...notCommitted(offsets, signs?.partitions),
  ]).toSorted(byTopicAndPartition);
  const trails = new Map(signs?.partitions.map((trail) => [showTopicPartition(trail), trail]));
  const nowMs = signs?.atMs;
  const measured = await eachOf(positions, async (position, index) => {
    const ends = index < ENDS_MAX ? await endsOf(broker, position) : UNKNOWN_ENDS;
    const trail = trails.get(showTopicPartition(position));
    const unread = lagOf(position, ends);
    const delayMs = unread ? retryDelayOf(groupId, position.topic) : undefined;
    if (!delayMs || nowMs === undefined) {
      return measure(group, { position, ends, nowMs, trail, lag: unread });
    }
    const first = await unlessRejected(
      offsetAt(broker, position, firstWaitingRetry(nowMs, delayMs)),
    );
    const count = Math.min(Math.max(ends.end! - (first?.offset ?? Infinity), 0), unread!);
    const one = measure(group, { position, ends, nowMs, trail, lag: unread! - count });
    return count === 0 ? one : { ...one, retries: { count, dueMs: first!.timestampMs! + delayMs } };
  });
  return { group, signs, partitions: await withAges(broker, measured) };
}

async function viewQueue(broker: GroupViewApi, group: GroupDescription): Promise<GroupView> {
  const { groupId } = group;
  const [{ partitions }, signs, configs] = await Promise.all([
    sharesOf(broker).share<'offsets'>({ kind: 'offsets', groupId, withRecords: true }),
    inspect(broker, groupId),
    unlessRejected(broker.ask(groupConfigs, { groupId })),
  ]);
  const rules = configs && rulesIn(configs);
  const trails = new Map(signs?.partitions.map((trail) => [showTopicPartition(trail), trail]));
  const measured = await eachOf(
    partitions.toSorted(byTopicAndPartition),
    async (progress, index) => {
      const { topic, partition, startOffset: offset } = progress;
      const lag = dueLagOf(progress);
      const delivery = deliveryIn(progress);
      const position = { topic, partition, offset, metadata: '', memberId: undefined, delivery };
      const ends = index < ENDS_MAX ? await endsOf(broker, position) : UNKNOWN_ENDS;
      const trail = trails.get(showTopicPartition(position));
      return measure(group, { position, ends, nowMs: signs?.atMs, trail, lag });
    },
  );
  const readsAll = rules?.readCommitted !== true;
  return { group, signs, rules, partitions: await withAges(broker, measured, readsAll) };
}

/**
 * Asks the coordinator for its live view of the group. Returns undefined if the request is
 * rejected.
 */
function inspect(
  broker: GroupViewApi,
  groupId: string,
): Promise<GroupResponseOf<'inspect'> | undefined> {
  return unlessRejected(broker.group<'inspect'>({ kind: 'inspect', groupId }));
}

async function unlessRejected<T>(response: Promise<T>): Promise<T | undefined> {
  try {
    return await response;
  } catch (error) {
    if (error instanceof BrokerError) return undefined;
    throw error;
  }
}

/** Returns the given partitions that have no committed offset. */
function notCommitted(
  offsets: readonly CommittedOffset[],
  trails: readonly TopicPartition[] = [],
): CommittedOffset[] {
  const committed = new Set(offsets.map(showTopicPartition));
  return trails
    .filter((tp) => !committed.has(showTopicPartition(tp)))
    .map(({ topic, partition }) => ({ topic, partition, offset: undefined, metadata: '' }));
}

function positionsOf(
  { members }: GroupDescription,
  offsets: readonly CommittedOffset[],
): readonly Position[] {
  const readers = new Map<string, string>();
  const assigned = members.flatMap(({ memberId, assignment }) => {
    const partitions = assignedPartitions(assignment);
    for (const tp of partitions) readers.set(showTopicPartition(tp), memberId);
    return partitions;
  });
  return [...offsets, ...notCommitted(offsets, assigned)].map((position) => {
    return { ...position, memberId: readers.get(showTopicPartition(position)) };
  });
}

interface Ends {
  readonly start: number | undefined;
  readonly end: number | undefined;
  readonly fault: ErrorName | undefined;
}

const UNKNOWN_ENDS: Ends = { start: undefined, end: undefined, fault: undefined };

async function endsOf(broker: GroupViewApi, tp: TopicPartition): Promise<Ends> {
  try {
    const [start, end] = await Promise.all([
      // The earliest offset of a tiered topic is in the archive, which may be unreachable.
      offsetAt(broker, tp, { kind: 'earliest' }).catch((error: unknown) => {
        if (!(error instanceof BrokerError)) throw error;
      }),
      offsetAt(broker, tp, { kind: 'latest' }),
    ]);
    return { start: start?.offset, end: end.offset, fault: undefined };
  } catch (error) {
    if (error instanceof BrokerError) return { ...UNKNOWN_ENDS, fault: error.errorName };
    throw error;
  }
}

interface Measured {
  readonly position: Position;
  readonly ends: Ends;
  readonly nowMs: number | undefined;
  readonly trail: OffsetTrail | undefined;
  readonly lag: number | undefined;
}

function lagOf({ offset }: Position, { start, end }: Ends): number | undefined {
  const from = offset ?? start;
  return end === undefined || from === undefined ? undefined : Math.max(0, end - from);
}

function measure(
  group: GroupDescription,
  { position, ends, nowMs, trail, lag }: Measured,
): PartitionView {
  const samples = [...(trail?.samples ?? [])];
  const isLater = nowMs !== undefined && nowMs - (samples.at(-1)?.atMs ?? 0) >= APART_MS_MIN;
  if (isLater && lag !== undefined) samples.push({ atMs: nowMs, lag });
  const committedAtMs = trail?.committedAtMs;
  const isRead =
    position.memberId !== undefined ||
    (group.type === 'share' && group.members.length > 0) ||
    // During a rebalance the assignment is not known yet, so assume that the partition is being
    // read.
    group.state !== (group.members.length === 0 ? 'Empty' : 'Stable') ||
    (nowMs !== undefined && nowMs - (committedAtMs ?? 0) < COMMITS_SHOW_READER_MS);
  const trend = isRead ? trendOf(samples) : 'unread';
  const one: PartitionView = {
    ...position,
    ...ends,
    lag,
    samples,
    committedAtMs,
    trend,
    unreadSinceMs: undefined,
  };
  const waiting = waitingIn(position);
  return waiting === undefined ? one : { ...one, waiting };
}

/**
 * Adds the timestamp of the first unread record to lagging partitions. The number of lookups is
 * limited (see `AGES_MAX`). `readsAll` is true if the group is known to use `read_uncommitted`, in
 * which case the lookups use that isolation level too.
 */
async function withAges(
  broker: GroupViewApi,
  partitions: readonly PartitionView[],
  readsAll = false,
): Promise<readonly PartitionView[]> {
  const behind = partitions.filter(({ lag = 0 }) => lag > 0);
  const sorted = behind.toSorted((a, b) => b.lag! - a.lag!);
  const inspected = await eachOf(sorted, async (one, index) => {
    const isWanted = index < AGES_MAX || one.lag! <= SMALL_LAG;
    return [one, await withUnread(broker, one, { isWanted, readsAll }).catch(() => one)] as const;
  });
  const changed = new Map(inspected);
  return withGroupTrend(partitions.map((one) => changed.get(one) ?? one));
}

/**
 * Adds the timestamp of the first record that the group has not read yet. The lookup may read from
 * disk, so it is skipped unless `isWanted` is true or the partition has an open transaction.
 */
async function withUnread(
  broker: GroupViewApi,
  one: PartitionView,
  { isWanted, readsAll }: Record<'isWanted' | 'readsAll', boolean>,
): Promise<PartitionView> {
  const { topic, partition, start = 0, end = 0 } = one;
  const offset = firstDueOffset(one.delivery) ?? one.offset;
  const from = Math.max(offset ?? 0, start);
  const committed = { topic, partition, readCommitted: !readsAll };
  const { offset: stable = end } = await broker.listOffsets({
    ...committed,
    at: { kind: 'latest' },
  });
  if (!isWanted && stable >= end) return one;
  const at = { kind: 'record', from } as const;
  // The group may have committed an offset beyond the last stable offset. Only a `read_uncommitted`
  // consumer can get that far, so in that case look up the next record with `read_uncommitted`.
  const readCommitted = !readsAll && from <= stable;
  const next = await broker.listOffsets({ topic, partition, at, readCommitted });
  if (next.offset !== undefined) return { ...one, unreadSinceMs: next.timestampMs };
  if (readCommitted && stable < end) {
    const first = await offsetAt(broker, one, { kind: 'record', from: stable });
    return { ...one, heldAt: stable, unreadSinceMs: first.timestampMs };
  }
  // The group has nothing left to read, so its lag is normally set to 0. But if its committed
  // offset is below the log start offset, retention has deleted records that the group never read.
  // In that case, keep the lag as it is.
  if (from > (offset ?? from)) return one;
  const samples = one.samples.map((sample) =>
    sample.lag === one.lag ? { ...sample, lag: 0 } : sample,
  );
  return { ...one, lag: 0, samples, trend: one.trend === 'unread' ? 'unread' : trendOf(samples) };
}

function offsetAt(
  broker: GroupViewApi,
  { topic, partition }: TopicPartition,
  at: ListOffsetsRequest['at'],
): ReturnType<BrokerApi['listOffsets']> {
  return broker.listOffsets({ topic, partition, at });
}

function eachOf<T, U>(
  items: readonly T[],
  ask: (item: T, index: number) => Promise<U>,
): Promise<U[]> {
  return mapConcurrently(items, CONCURRENT_REQUESTS_MAX, ask);
}

interface PartitionTrend {
  readonly samples: readonly LagSample[];
  readonly trend: LagTrend | undefined;
}

/**
 * Marks partitions as `growing` if the group's total lag is growing. A slow growth can be visible
 * only in the total. For example, if a consumer works through its partitions one after another, the
 * lag of each partition keeps rising and falling.
 */
export function withGroupTrend<Partition extends PartitionTrend>(
  partitions: readonly Partition[],
): readonly Partition[] {
  // Compute the total lag without the partitions that are already marked `growing` or `unread`. One
  // such partition could make the total grow on its own, and the healthy partitions would then be
  // marked `growing` too.
  const others = partitions.filter(({ trend }) => trend !== 'growing' && trend !== 'unread');
  const measured = others.filter(({ samples }) => samples.length > 1);
  if (trendOf(totalOf(measured.map(({ samples }) => samples))) !== 'growing') return partitions;
  return partitions.map((partition) => {
    const { trend, samples } = partition;
    const isAffected = trend === 'keeping-up' || (trend === 'steady' && samples.at(-1)?.lag !== 0);
    return isAffected ? { ...partition, trend: 'growing' } : partition;
  });
}
