/**
 * Handles OffsetCommit. Members of the current generation may commit, and so may any client while
 * the group has no members.
 */
import { invariant } from '../../../base/invariant.ts';
import { BrokerError, type ErrorName } from '../../../model/errors.ts';
import { showTopicPartition, topicNameFault } from '../../../model/topic-partition.ts';
import type { ProducerIdentity } from '../../../model/transaction-types.ts';
import type { Group } from './group.ts';
import { checkConsumerCommit } from './consumer-protocol/offsets.ts';
import {
  encodeOffsetKey,
  encodeOffsetValue,
  type GroupRecord,
  type RecordedOffset,
  utf8Length,
} from './records.ts';
import type {
  CommitOffsetsRequest,
  KeyLimits,
  OffsetToCommit,
} from '../../../api/group/requests.ts';
import { recordBytes, type CoordinatorStep } from './coordinator-step.ts';

const INT32_MAX = 0x7fff_ffff;
/**
 * The hard limit on the size of the coordinator's state, as a multiple of `stateBytesMax`.
 *
 * At `stateBytesMax`, the coordinator rejects new offsets but still accepts updates to existing
 * ones. An update with longer metadata makes the state grow further, so such updates are rejected
 * at this hard limit.
 */
const GROWTH_MAX = 2;
/** Metadata often holds a counter or a host name, so it may grow a little without memory to spare. */
const METADATA_SLACK_BYTES = 64;
/**
 * If a client commits the same offset again within this time, the coordinator does not write a new
 * record. Java consumers commit every few seconds, even for idle partitions. The time is capped at
 * 1% of the offset retention time.
 *
 * An unchanged offset must still be rewritten occasionally. Otherwise it could expire while in use,
 * and a client that commits without joining the group would appear inactive.
 */
const SAME_FOR_MS = 30_000;

/**
 * A transactional offset commit that has passed verification. The transaction coordinator has
 * confirmed that this partition of __consumer_offsets was added to the transaction.
 */
export interface AdmittedCommit extends Omit<CommitOffsetsRequest, 'kind' | 'transaction'> {
  readonly kind: 'commit-in-transaction';
  readonly producer: ProducerIdentity;
  readonly transactionNumber: number;
  readonly keyLimits?: KeyLimits | undefined;
}

type Commit = Omit<CommitOffsetsRequest, 'kind'>;

/**
 * Handles TxnOffsetCommit. Clients that predate KIP-447 send no member id, so they are fenced only
 * through their transactional id.
 */
export function commitInTransaction(
  step: CoordinatorStep,
  request: AdmittedCommit,
  token: number,
): void {
  const { producer, transactionNumber, generationId, memberId, groupInstanceId } = request;
  if (step.state.ahead.pending.hasEnded(producer.producerId, transactionNumber)) {
    // The transaction ended while the transaction coordinator was verifying this offset commit. Its
    // commit or abort marker is already in the log. If the offsets were written after that marker,
    // they would stay pending forever.
    throw new BrokerError('COORDINATOR_NOT_AVAILABLE', 'The transaction has changed; try again.');
  }
  const group = groupOf(step, request);
  if (generationId >= 0 || memberId !== '' || groupInstanceId !== undefined) {
    if (group.consumers) checkConsumerCommit(group.consumers, request, true);
    else group.memberOfGeneration(request);
  }
  const records: GroupRecord[] = [];
  const partitions = withKeyLimits(step, request).map((committed) => {
    const { topic, partition } = committed;
    const error = faultOf(step, group, committed);
    if (error !== undefined) return { topic, partition, error };
    records.push(recordOf(step, group, committed));
    return { topic, partition };
  });
  checkSize(step, records);
  step.writePending(producer, records);
  group.isExpiryAnnounced = false;
  step.answer(token, { kind: 'commit-offsets', partitions });
}

export function commitOffsets(
  step: CoordinatorStep,
  request: CommitOffsetsRequest & {
    /** Set by the broker if every topic is being restored. No member can have read such a topic. */
    readonly isRestore?: boolean;
    readonly keyLimits?: KeyLimits | undefined;
  },
  token: number,
): void {
  invariant(request.transaction === undefined, 'offsets of a transaction are admitted first');
  const group = groupOf(step, request);
  if (request.isRestore !== true) checkMayCommit(step, group, request);
  checkReplaced(step, request);
  const all: GroupRecord[] = [];
  const changed: GroupRecord[] = [];
  const unchanged: RecordedOffset[] = [];
  const partitions = withKeyLimits(step, request).map((committed) => {
    const { topic, partition } = committed;
    const error = faultOf(step, group, committed);
    if (error !== undefined) return { topic, partition, error };
    if (committed.onlyForward && isSuperseded(step, group, committed)) return { topic, partition };
    const record = recordOf(step, group, committed);
    all.push(record);
    const before = step.state.ahead.offset(group.id, topic, partition);
    // An unchanged offset normally needs no write. The exception is a partition that has a pending
    // offset in an open transaction. This commit must override the pending offset, and that takes a
    // new record.
    const isStable =
      step.state.ahead.pending.at({ groupId: group.id, topic, partition }).length === 0;
    if (before !== undefined && isStable && isSame(step, before, committed)) unchanged.push(before);
    else changed.push(record);
    return { topic, partition };
  });
  const records = recordsToWrite({ all, changed, offsets: request.offsets });
  checkSize(step, records);
  for (const before of unchanged) step.state.repeatedAtMs.set(before, step.dateMs);
  for (const record of records) step.write(record);
  group.isExpiryAnnounced = false;
  step.answer(token, { kind: 'commit-offsets', partitions });
}

function checkReplaced({ state }: CoordinatorStep, { groupId, offsets }: Commit): void {
  for (const { topic, partition, offset, replaces } of offsets) {
    if (replaces === undefined) continue;
    const current = state.ahead.offset(groupId, topic, partition)?.offset ?? -1;
    // A retry finds its own offset.
    if (current === replaces || current === offset) continue;
    throw new BrokerError(
      'INVALID_REQUEST',
      `The committed offset of ${showTopicPartition({ topic, partition })} has changed in the meantime, so nothing was moved.`,
    );
  }
}

/** An operator's commit leaves the group's key limit as it is. */
function withKeyLimits(
  { state }: CoordinatorStep,
  { groupId, offsets, keyLimits }: Pick<AdmittedCommit, 'groupId' | 'offsets' | 'keyLimits'>,
): readonly OffsetToCommit[] {
  const limits = new Map<string, string | undefined>(keyLimits);
  return offsets.map((one) => {
    const { topic } = one;
    if (!limits.has(topic)) limits.set(topic, state.ahead.keyLimitOf(groupId, topic));
    const keyLimit = limits.get(topic);
    return keyLimit === undefined ? one : { ...one, keyLimit };
  });
}

function isSuperseded(
  { state }: CoordinatorStep,
  { id: groupId }: Group,
  committed: OffsetToCommit,
): boolean {
  const { topic, partition, offset } = committed;
  const pending = state.ahead.pending.at({ groupId, topic, partition });
  const known = [
    state.ahead.offset(groupId, topic, partition),
    ...pending.map((one) => one.recorded),
  ];
  return known.some((one) => (one?.offset ?? -1) > offset);
}

function checkSize(step: CoordinatorStep, records: readonly GroupRecord[]): void {
  if (records.reduce((sum, record) => sum + recordBytes(record), 0) > step.bytesLeft) {
    throw new BrokerError('INVALID_COMMIT_OFFSET_SIZE');
  }
}

interface Committed {
  readonly all: readonly GroupRecord[];
  readonly changed: readonly GroupRecord[];
  readonly offsets: readonly OffsetToCommit[];
}

function recordsToWrite({ all, changed, offsets }: Committed): readonly GroupRecord[] {
  // Always write at least one record, even if nothing changed, because only a committed write
  // proves that this broker is still the coordinator. Otherwise, a deposed coordinator could
  // acknowledge offsets that the new coordinator has since changed.
  if (changed.length === 0) return all.slice(0, 1);
  if (changed.length === all.length) return all;
  // If the request lists a partition twice, write all offsets, so that the last one wins. Suppose
  // that the stored offset is 5 and the request commits 7 and then 5. `changed` contains only the
  // 7, so writing just `changed` would store the wrong offset.
  const names = new Set(offsets.map(showTopicPartition));
  return names.size === offsets.length ? changed : all;
}

function groupOf(step: CoordinatorStep, { groupId, generationId }: Commit): Group {
  const group = step.group(groupId);
  if (group !== undefined) return group;
  if (generationId >= 0) throw new BrokerError('ILLEGAL_GENERATION');
  return step.groupOrNew(groupId);
}

function checkMayCommit(step: CoordinatorStep, group: Group, request: CommitOffsetsRequest): void {
  const { generationId, memberId, groupInstanceId } = request;
  // A client that is not a member is allowed to commit only while the group is empty. Empty means
  // that the group has no members and no rebalance is in progress.
  if (generationId < 0 && group.isEmpty) return;
  if (generationId < 0 && memberId === '' && groupInstanceId === undefined) {
    throw new BrokerError(
      'UNKNOWN_MEMBER_ID',
      'Only members may commit offsets while the group has any; stop its consumers first.',
    );
  }
  if (group.consumers) {
    const consumer = checkConsumerCommit(group.consumers, request, false);
    // If the member uses the classic protocol, count its commit as a heartbeat. kafkajs sends no
    // heartbeats while its handler runs.
    if (consumer.isClassic) group.consumers.markAlive(consumer, step.nowMs);
    return;
  }
  const member = group.memberOfGeneration(request);
  // Reject the commit during this phase, because the member has joined the new generation but has
  // not received its assignment yet.
  if (group.phase.kind === 'CompletingRebalance') throw new BrokerError('REBALANCE_IN_PROGRESS');
  group.markAlive(member, step.nowMs);
}

function faultOf(
  step: CoordinatorStep,
  group: Group,
  committed: OffsetToCommit,
): ErrorName | undefined {
  const { topic, partition, offset, metadata } = committed;
  if (topicNameFault(topic) !== undefined) return 'UNKNOWN_TOPIC_OR_PARTITION';
  if (!(partition >= 0 && partition <= INT32_MAX)) return 'UNKNOWN_TOPIC_OR_PARTITION';
  if (!Number.isSafeInteger(offset)) return 'OFFSET_OUT_OF_RANGE';
  const { settings, state } = step;
  const metadataBytes = utf8Length(metadata);
  if (metadataBytes > settings.offsetMetadataBytesMax) return 'OFFSET_METADATA_TOO_LARGE';
  const before = state.ahead.offset(group.id, topic, partition);
  const bytesMax = settings.stateBytesMax * (before === undefined ? 1 : GROWTH_MAX);
  const moreBytes = before === undefined ? Infinity : metadataBytes - utf8Length(before.metadata);
  if (moreBytes <= 0) return undefined;
  // A consumer fails if its commit does, so only the coordinator's own limit applies to members.
  const lacksMemory = moreBytes > METADATA_SLACK_BYTES && group.isEmpty && !step.mayGrow('groups');
  return lacksMemory || state.ahead.sizeBytes >= bytesMax ? 'POLICY_VIOLATION' : undefined;
}

/**
 * True if this commit does not need to be written. That is the case if the same offset, leader
 * epoch and metadata were stored recently (see `SAME_FOR_MS`).
 */
function isSame(step: CoordinatorStep, before: RecordedOffset, committed: OffsetToCommit): boolean {
  const { offset, leaderEpoch, metadata } = committed;
  if (before.offset !== offset || before.leaderEpoch !== leaderEpoch) return false;
  if (before.keyLimit !== committed.keyLimit) return false;
  const ageMs = step.dateMs - before.committedAtMs;
  const sameForMs = Math.min(SAME_FOR_MS, step.settings.offsetsRetentionMs / 100);
  return before.metadata === metadata && ageMs >= 0 && ageMs < sameForMs;
}

/**
 * Builds the record for an offset commit. A negative offset becomes a tombstone, which deletes the
 * committed offset. kafkajs commits -1 to mean "latest".
 */
function recordOf(step: CoordinatorStep, group: Group, committed: OffsetToCommit): GroupRecord {
  const { topic, partition, offset, leaderEpoch, metadata, keyLimit } = committed;
  const key = encodeOffsetKey({ groupId: group.id, topic, partition });
  if (offset < 0) return { key, value: null };
  const value = encodeOffsetValue({
    offset,
    ...(leaderEpoch === undefined ? {} : { leaderEpoch }),
    metadata,
    committedAtMs: step.dateMs,
    keyLimit,
  });
  return { key, value };
}
