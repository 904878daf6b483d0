/**
 * Handles one group request on the broker that hosts the group's coordinator. Before a read or a
 * deletion, it confirms that this broker is still the coordinator. Other requests go to the
 * coordinator without waiting for that confirmation.
 */
import { BrokerError } from '../../model/errors.ts';
import type { AdmittedCommit } from './state/commit-offsets.ts';
import { fetchOffsets } from './state/fetch-offsets.ts';
import type {
  CommittedOffset,
  GroupRequest,
  GroupRequestOf,
  GroupResponse,
  GroupResponseOf,
  OffsetToCommit,
  PartitionOutcome,
} from '../../api/group/requests.ts';
import { assignedPartitions } from './state/decode-member-metadata.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import { GROUPS_TOPIC, type TopicPartition } from '../../model/topic-partition.ts';
import { decodeCall, onlyReads } from './state/share/coordinator-rpc-codec.ts';
import type { GroupCallOptions } from '../../api/broker-api.ts';
import type { Admit } from '../../cluster/replicas/transaction-verifier.ts';
import { deadGroup } from './multi-group-requests.ts';
import { withAllKeyLimits } from './request-key-limits.ts';
import type { IdleGroupUsage } from './idle-group-usage.ts';
import type { LagHistory } from './lag-history.ts';
import type { RetryTopics } from './retry-topics.ts';
import type { LogStarts } from './log-starts.ts';
import type { ActiveGroupCoordinator } from './active-group-coordinator.ts';
import type { GroupShard } from './group-shard.ts';
import { asCoordinatorError } from '../../cluster/coordinator/errors.ts';

export interface HandlerModules {
  readonly metadata: { readonly image: MetadataImage };
  /** Resolves when this broker's metadata has everything that was committed before the call. */
  readonly metadataCaughtUp: () => Promise<void>;
  readonly logStarts: Pick<LogStarts, 'clampToLogStart'>;
  readonly lagHistory: Pick<
    LagHistory,
    'committed' | 'load' | 'list' | 'listForTopic' | 'describe' | 'prune'
  >;
  readonly retries: Pick<RetryTopics, 'refresh' | 'deleteFinished'>;
  readonly idle: Pick<IdleGroupUsage, 'of'>;
  readonly admit: Admit;
  /** True if clients can log in with tokens, which may have key limits. */
  readonly acceptsTokens: boolean;
}

const DELETE_CHUNK_SIZE = 200;
/**
 * How long an offset fetch waits for offsets that are pending in a transaction. Producers send
 * these offsets right before they commit, so the transaction marker follows within milliseconds.
 */
const PENDING_MS_MAX = 1000;

export async function handleRequest(
  shard: GroupShard,
  given: GroupRequest,
  modules: HandlerModules,
  options: GroupCallOptions,
): Promise<GroupResponse> {
  const { image } = modules.metadata;
  const request = withAllKeyLimits(given, image, modules.acceptsTokens);
  switch (request.kind) {
    case 'fetch-offsets': {
      await shard.leadership.confirmActive();
      await waitForStableOffsets(shard, request);
      const response = fetchOffsets(shard.image, request);
      if (request.partitions === undefined) return response;
      const offsets = response.offsets.map((one) => withTopicId(one, modules.metadata.image));
      // A consumer lists the partitions that it wants. For such a request, replace a committed
      // offset of 0 with the log start offset. Otherwise, the consumer would get an out-of-range
      // error if retention has deleted the first records.
      //
      // Only admin tools omit the list, and they get the offsets exactly as committed.
      if (request.keepsZero) return { ...response, offsets };
      return { ...response, offsets: await modules.logStarts.clampToLogStart(offsets) };
    }
    case 'heartbeat':
      // Accept heartbeats while the coordinator is loading its state, as Kafka does. Every member
      // gets a new session when loading ends, and learns about any changes then.
      if (shard.leadership.isLoading) return { kind: 'heartbeat' };
      return shard.leadership.requireActive().handle(request);
    case 'consumer-heartbeat': {
      const { mayDescribe, signal } = options;
      return shard.leadership.requireActive().handle({ ...request, mayDescribe }, signal);
    }
    case 'sync':
      if (!areAssignmentsKnown(request, image)) await metadataCaughtUp(modules);
      return shard.leadership.requireActive().handle(request, options.signal);
    case 'share': {
      const call = decodeCall(request.call);
      if (call.kind === 'set-offsets' && call.partitions.some((one) => isOfOtherTopic(one, image)))
        await metadataCaughtUp(modules);
      if (onlyReads(call)) await shard.leadership.confirmActive();
      const activeCoordinator = shard.leadership.requireActive();
      const response = await activeCoordinator.handle(request);
      modules.lagHistory.committed(request.groupId, shard, activeCoordinator);
      return response;
    }
    case 'list':
      return list(shard, request, modules);
    case 'inspect':
      return inspect(shard, request, modules);
    case 'delete-offsets':
      return (await shard.leadership.confirmActive()).handle(request);
    case 'describe':
      return describe(await shard.leadership.confirmActive(), request);
    case 'delete':
      return deleteGroups(shard, request, modules);
    case 'commit-offsets': {
      // The client may know of a topic that this broker does not know yet.
      if (request.offsets.some((one) => isOfOtherTopic(one, image)))
        await metadataCaughtUp(modules);
      const activeCoordinator = shard.leadership.requireActive();
      const commit =
        request.transaction &&
        (await verifyTransaction(shard, request, request.transaction, modules));
      const response = await commitKnownPartitions(
        activeCoordinator,
        commit ?? withRestoreFlag(request, modules.metadata.image),
        modules.metadata.image,
      );
      modules.lagHistory.committed(request.groupId, shard, activeCoordinator);
      return response;
    }
    default:
      return shard.leadership.requireActive().handle(request, options.signal);
  }
}

/**
 * Waits briefly until open transactions have committed or aborted their pending offsets. Old
 * clients, including kafkajs, cannot be told to retry the offset fetch. Without this wait, they
 * would get the previous offset and process the transaction's records again.
 */
async function waitForStableOffsets(
  shard: GroupShard,
  { groupId, partitions = [] }: GroupRequestOf<'fetch-offsets'>,
): Promise<void> {
  if (!shard.image.pending.hasGroup(groupId)) return;
  const awaited = partitions.flatMap((tp) => shard.image.pending.at({ ...tp, groupId }));
  const isStable = (): boolean =>
    awaited.every((one) => !shard.image.pending.at(one).includes(one));
  await shard.waitUntil(isStable, PENDING_MS_MAX);
  shard.leadership.requireActive();
}

/**
 * Asks the transaction coordinator to confirm that the offset commit belongs to an open
 * transaction.
 *
 * The transaction could end while that confirmation is in transit. The group coordinator handles
 * that case later: it writes the offsets only if the transaction's commit or abort marker has not
 * arrived yet.
 */
async function verifyTransaction(
  { id }: GroupShard,
  { kind: _kind, transaction: _transaction, ...commit }: GroupRequestOf<'commit-offsets'>,
  transaction: NonNullable<GroupRequestOf<'commit-offsets'>['transaction']>,
  { admit }: HandlerModules,
): Promise<AdmittedCommit> {
  const transactionNumber = await admit({
    ...transaction,
    partition: { ...id, topic: GROUPS_TOPIC },
  });
  return { ...commit, kind: 'commit-in-transaction', producer: transaction, transactionNumber };
}

async function list(
  shard: GroupShard,
  request: GroupRequestOf<'list'>,
  { lagHistory, retries, idle }: HandlerModules,
): Promise<GroupResponse> {
  const activeCoordinator = await shard.leadership.confirmActive();
  const response = (await activeCoordinator.handle(request)) as GroupResponseOf<'list'>;
  const { topic } = request;
  if (request.withLag !== true && topic === undefined) return response;
  const ids = response.groups.map(({ groupId }) => groupId);
  const { groupIds: idleIds } = idle.of(shard);
  // One call measures only so many partitions, and idle groups must not delay the others.
  const parts = [true, false].map((isIdle) => ids.filter((id) => idleIds.has(id) === isIdle));
  await Promise.all([
    retries.refresh(shard.image, ids),
    ...parts.map((part) => lagHistory.load(part, shard, activeCoordinator, topic)),
  ]);
  const lags = new Map(
    parts.flatMap((part) => [
      ...(topic === undefined
        ? lagHistory.list(part, shard, activeCoordinator)
        : lagHistory.listForTopic(topic, part, shard, activeCoordinator)),
    ]),
  );
  const members = activeCoordinator.memberCounts();
  const listed = response.groups.filter(({ groupId }) => lags.has(groupId));
  const groups = listed.map((group) => {
    const { groupId } = group;
    const measured = { ...group, members: members.get(groupId) ?? 0, ...lags.get(groupId) };
    if (group.state === 'Empty' && idleIds.has(groupId)) {
      // With a trend, the console would warn about every abandoned group for ever.
      const { trend: _, ...withoutTrend } = measured;
      return withoutTrend;
    }
    // Set the lag trend to `unread` if nobody is consuming for this group. A share group without
    // members is always unread. A consumer group without members can still have consumers that
    // commit offsets without joining. Such a group keeps its measured trend if that trend is
    // `draining` or `keeping-up`.
    const isRead = measured.trend === 'draining' || measured.trend === 'keeping-up';
    const isUnread = group.state === 'Empty' && (group.type === 'share' || !isRead);
    return isUnread ? { ...measured, trend: 'unread' as const } : measured;
  });
  return { kind: 'list', groups };
}

async function inspect(
  shard: GroupShard,
  { groupId }: GroupRequestOf<'inspect'>,
  { lagHistory, retries }: HandlerModules,
): Promise<GroupResponse> {
  await retries.refresh(shard.image, [groupId]);
  const activeCoordinator = await shard.leadership.confirmActive();
  await lagHistory.load([groupId], shard, activeCoordinator);
  const atMs = Math.floor(activeCoordinator.nowMs());
  // Convert commit times to the coordinator's clock, so that they are comparable with `atMs` and
  // the members' timestamps.
  const aheadMs = activeCoordinator.clockAheadMs();
  const partitions = lagHistory.describe(groupId, shard, activeCoordinator).map((one) => {
    if (one.committedAtMs === undefined) return one;
    const committedAtMs = activeCoordinator.repeatedAtMs(groupId, one) ?? one.committedAtMs;
    return { ...one, committedAtMs: committedAtMs - aheadMs };
  });
  return { kind: 'inspect', atMs, members: activeCoordinator.signsOf(groupId), partitions };
}

/**
 * True if this broker's metadata contains every partition in the SyncGroup assignment. The group
 * leader might have computed the assignment from another broker's newer metadata. The coordinator
 * needs that metadata too, in order to tell which partitions are new to the group.
 */
function areAssignmentsKnown(
  { assignments }: GroupRequestOf<'sync'>,
  image: MetadataImage,
): boolean {
  return assignments.every(({ assignment }) =>
    assignedPartitions(assignment).every((tp) => image.replicas(tp) !== undefined),
  );
}

async function metadataCaughtUp(modules: HandlerModules): Promise<void> {
  try {
    await modules.metadataCaughtUp();
  } catch (error) {
    throw asCoordinatorError(error);
  }
}

function withTopicId(committed: CommittedOffset, image: MetadataImage): CommittedOffset {
  const topicId =
    committed.offset === undefined ? undefined : image.topic(committed.topic)?.topicId;
  return topicId === undefined ? committed : { ...committed, topicId };
}

export function isInRestore({ topic: name }: TopicPartition, image: MetadataImage): boolean {
  const topic = image.topic(name);
  return topic !== undefined && isRestoring(image, topic);
}

/** A restore sets the offsets of its topics although the group has members. */
function withRestoreFlag(
  request: GroupRequestOf<'commit-offsets'>,
  image: MetadataImage,
): GroupRequestOf<'commit-offsets'> & { readonly isRestore?: boolean } {
  const { memberId, offsets } = request;
  if (memberId !== '') return request;
  return {
    ...request,
    isRestore: offsets.length > 0 && offsets.every((one) => isInRestore(one, image)),
  };
}

function isOfOtherTopic(
  { topic, topicId }: Pick<OffsetToCommit, 'topic' | 'topicId'>,
  image: MetadataImage,
): boolean {
  return topicId !== undefined && topicId !== image.topic(topic)?.topicId;
}

/**
 * Commits offsets only for the partitions that are in this broker's metadata. As in Kafka, every
 * other partition gets UNKNOWN_TOPIC_OR_PARTITION, and the client can retry once the metadata has
 * caught up. An offset that names the id of a deleted topic is dropped, because no retry can help.
 *
 * Offsets for unknown topics must never be accepted, because the cleanup of deleted topics depends
 * on that (group-shard.ts).
 */
async function commitKnownPartitions(
  activeCoordinator: ActiveGroupCoordinator,
  request: GroupRequestOf<'commit-offsets'> | AdmittedCommit,
  image: MetadataImage,
): Promise<GroupResponse> {
  const known = new Set(
    request.offsets.filter((one) => image.replicas(one) && !isOfOtherTopic(one, image)),
  );
  if (known.size === request.offsets.length) return activeCoordinator.handle(request);
  const response = await activeCoordinator.handle({ ...request, offsets: [...known] });
  const outcomes = (response as GroupResponseOf<'commit-offsets'>).partitions.values();
  const partitions = request.offsets.map((committed): PartitionOutcome => {
    const { topic, partition } = committed;
    if (isOfOtherTopic(committed, image)) return { topic, partition };
    if (!known.has(committed)) return { topic, partition, error: 'UNKNOWN_TOPIC_OR_PARTITION' };
    return outcomes.next().value ?? { topic, partition, error: 'UNKNOWN_SERVER_ERROR' };
  });
  return { kind: 'commit-offsets', partitions };
}

/**
 * Sends the coordinator a separate describe request for each group, because a coordinator request
 * can name only one group.
 */
async function describe(
  activeCoordinator: ActiveGroupCoordinator,
  { groupIds }: GroupRequestOf<'describe'>,
): Promise<GroupResponse> {
  const described = groupIds.map(async (groupId) => {
    try {
      const response = await activeCoordinator.handle({ kind: 'describe', groupIds: [groupId] });
      return (response as GroupResponseOf<'describe'>).groups;
    } catch (error) {
      return [deadGroup(groupId, brokerErrorOf(error))];
    }
  });
  return { kind: 'describe', groups: (await Promise.all(described)).flat() };
}

/**
 * Deletes groups in chunks. Each chunk waits for its commit, so that other requests are served
 * while thousands of groups are deleted.
 */
async function deleteGroups(
  shard: GroupShard,
  { groupIds }: GroupRequestOf<'delete'>,
  { retries }: HandlerModules,
): Promise<GroupResponse> {
  const activeCoordinator = await shard.leadership.confirmActive();
  const members = activeCoordinator.memberCounts();
  const deleteGroup = async (groupId: string): Promise<GroupResponseOf<'delete'>['groups']> => {
    try {
      if (!members.get(groupId)) await retries.deleteFinished(shard.image, groupId);
      const response = await activeCoordinator.handle({ kind: 'delete', groupIds: [groupId] });
      return (response as GroupResponseOf<'delete'>).groups;
    } catch (error) {
      return [{ groupId, error: brokerErrorOf(error).errorName }];
    }
  };
  const groups: GroupResponseOf<'delete'>['groups'][number][] = [];
  for (let first = 0; first < groupIds.length; first += DELETE_CHUNK_SIZE) {
    const chunk = groupIds.slice(first, first + DELETE_CHUNK_SIZE);
    const deleted = await Promise.all(chunk.map(deleteGroup));
    groups.push(...deleted.flat());
  }
  return { kind: 'delete', groups };
}

function brokerErrorOf(error: unknown): BrokerError {
  if (error instanceof BrokerError) return error;
  throw error;
}
