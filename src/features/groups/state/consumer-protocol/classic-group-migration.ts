/**
 * Converts a live group between the classic and the new protocol. Members keep their partitions,
 * and committed offsets are preserved.
 */
import { invariant } from '../../../../base/invariant.ts';
import { BrokerError } from '../../../../model/errors.ts';
import type { PartitionKey } from '../../../../model/topic-partition.ts';
import type { Group } from '../group.ts';
import { Member } from '../member.ts';
import { ProtocolSupport } from '../protocol-support.ts';
import { rebalance } from '../rebalance.ts';
import { encodeGenerationKey, memberRecordBytes, type RecordedMember } from '../records.ts';
import { recordBytes, type CoordinatorStep } from '../coordinator-step.ts';
import { partBytesMax, partitionsMax } from './size-limits.ts';
import { addMember, keyBytesOf, raiseEpoch, setAssigned, setEpoch } from './changes.ts';
import {
  decodeAssignment,
  decodeSubscription,
  encodeAssignment,
  identified,
  named,
} from './classic-bytes.ts';
import { ConsumerGroup, ConsumerMember } from './consumer-group-state.ts';
import { grantedAt, NO_GRANTS } from './partition-set.ts';
import { consumerRecord, type Profile } from './records.ts';
import type { ConsumerGroupContext } from './coordinator-context.ts';
import { assignIfDue } from './target-assignment.ts';

/**
 * Converts a classic group to the new consumer protocol when a member joins with that protocol. If
 * this throws, the group is unchanged.
 */
export function upgrade(
  step: CoordinatorStep,
  offsetsGroup: Group,
  instanceId: string | undefined,
): ConsumerGroup {
  const group = new ConsumerGroup(offsetsGroup.id, step.state.cluster!);
  const members = offsetsGroup.size === 0 ? [] : convertedMembers(step, group, instanceId);
  for (const member of offsetsGroup.members) {
    step.settle(member, new BrokerError('REBALANCE_IN_PROGRESS'));
    offsetsGroup.remove(member);
  }
  if (step.state.ahead.generation(offsetsGroup.id) !== undefined)
    step.write({ key: encodeGenerationKey(offsetsGroup.id), value: null });
  offsetsGroup.enter({ kind: 'Empty' }, step.dateMs);
  offsetsGroup.protocolType = 'consumer';
  offsetsGroup.consumers = group;
  setEpoch(step, group, offsetsGroup.generationId);
  setAssigned(step, group);
  for (const member of members) {
    addMember(step, group, member);
    group.wakeBy(member.deadlineMs);
  }
  // Schedule a check that assigns any unowned partitions. The join that caused this conversion
  // might not trigger a new assignment by itself, for example if the joining member only replaces a
  // static member.
  group.checkBy(step.nowMs);
  if (members.length > 0) {
    step.note({
      kind: 'rebalance-began',
      groupId: offsetsGroup.id,
      reason: 'the group changes to the new consumer protocol',
    });
  }
  return group;
}

function convertedMembers(
  step: CoordinatorStep,
  group: ConsumerGroup,
  instanceId: string | undefined,
): ConsumerMember[] {
  const { cluster } = group;
  const offsetsGroup = step.offsetsGroupOf(group);
  if (cluster.migrationPolicy !== 'bidirectional' && cluster.migrationPolicy !== 'upgrade') {
    throw notConverted(`group.consumer.migration.policy is ${cluster.migrationPolicy}`);
  }
  if (offsetsGroup.protocolType !== 'consumer') throw notConverted('its members are not consumers');
  if (!step.state.isMetadataCurrent) {
    throw new BrokerError(
      'COORDINATOR_LOAD_IN_PROGRESS',
      'The coordinator may not know all topics yet; try again.',
    );
  }
  // Skip new dynamic members, which have not received their member id yet. Their pending JoinGroup
  // requests are rejected, so those clients join again.
  const classic = offsetsGroup.members.filter(
    ({ isNew, groupInstanceId }) => !isNew || groupInstanceId !== undefined,
  );
  const { groupSizeMax, batchBytesMax } = step.settings;
  if (
    classic.length >= groupSizeMax &&
    (instanceId === undefined || offsetsGroup.staticMember(instanceId) === undefined)
  ) {
    throw new BrokerError(
      'GROUP_MAX_SIZE_REACHED',
      `The group has ${groupSizeMax} members, the maximum that group.max.size allows.`,
    );
  }
  const taken = new Set<PartitionKey>();
  const take = (keys: Iterable<PartitionKey>) =>
    [...keys].filter((key) => !taken.has(key) && taken.add(key));
  const read = classic.map((member) => readMember(offsetsGroup, cluster, member));
  const assigned = read.map((one) => take(one.assigned));
  const members = read.map(({ member, profile, owned }, at) => {
    const converted = new ConsumerMember(member.memberId, profile);
    const epoch = offsetsGroup.generationId;
    // A member that uses cooperative rebalancing may still be reading partitions that its last
    // assignment took away. Mark those partitions as being revoked, so that the member keeps them
    // until it has released them.
    const revoking = take(owned);
    converted.target = new Set(assigned[at]);
    converted.progress = {
      epoch,
      previousEpoch: epoch,
      state: revoking.length > 0 ? 'revoking' : 'stable',
      assigned: grantedAt(assigned[at]!, epoch),
      revoking: revoking.length > 0 ? grantedAt(revoking, epoch) : NO_GRANTS,
    };
    const { joinedAtMs, heardAtMs, connection, waiting } = member;
    const sessionDeadlineMs = waiting
      ? step.nowMs + member.sessionTimeoutMs
      : member.sessionDeadlineMs;
    return Object.assign(converted, { joinedAtMs, heardAtMs, connection, sessionDeadlineMs });
  });
  const sumOf = (bytesOf: (member: ConsumerMember) => number) =>
    members.reduce((sum, one) => sum + bytesOf(one), 0);
  const isTooLarge =
    taken.size > partitionsMax(step) / 2 ||
    sumOf(({ memberId, profile }) => keyBytesOf(offsetsGroup.id, memberId, profile)) >
      partBytesMax(step) ||
    sumOf(({ memberId: name, profile }) =>
      recordBytes(consumerRecord({ kind: 'profile', groupId: offsetsGroup.id, name }, profile)),
    ) >
      batchBytesMax / 4;
  if (isTooLarge) throw notConverted('it is too large for one batch of records');
  return members;
}

function readMember(offsetsGroup: Group, cluster: ConsumerGroupContext, member: Member) {
  const chosen =
    member.protocols.find(({ name }) => name === offsetsGroup.protocolName) ?? member.protocols[0]!;
  const subscription = decodeSubscription(chosen.metadata);
  const assignment = decodeAssignment(member.assignment);
  if (subscription === undefined || assignment === undefined) {
    throw notConverted(
      `the coordinator cannot read what member ${member.memberId} subscribes to or was assigned`,
    );
  }
  if (assignment.hasUserData)
    throw notConverted('its assignor sends custom user data to the members');
  const profile: Profile = {
    groupInstanceId: member.groupInstanceId,
    rackId: subscription.rackId,
    clientId: member.clientId,
    clientHost: member.clientHost,
    topics: subscription.topics,
    regex: undefined,
    rebalanceTimeoutMs: member.rebalanceTimeoutMs,
    assignor: undefined,
    sessionTimeoutMs: member.sessionTimeoutMs,
    classicProtocols: member.protocols,
  };
  const owned = identified(cluster, subscription.owned);
  // Between JoinGroup and SyncGroup, a member has no assignment. Use the partitions that it
  // reported as owned in its JoinGroup request instead.
  const assigned = member.assignment.length === 0 ? owned : identified(cluster, assignment.topics);
  return { member, profile, assigned, owned };
}

function notConverted(why: string): BrokerError {
  return new BrokerError(
    'GROUP_ID_NOT_FOUND',
    `The group has members with the classic protocol and cannot change to the new one, because ${why}.`,
  );
}

/**
 * Call this after removing members. If the group can be converted back to the classic protocol (see
 * `downgradeIfDue`), this function converts it. Otherwise it bumps the group epoch.
 */
export function afterLoss(step: CoordinatorStep, group: ConsumerGroup, reason: string): void {
  if (downgradeIfDue(step, group)) return;
  raiseEpoch(step, group, reason);
  if (step.isHalfFull) group.wakeBy(step.nowMs);
  else assignIfDue(step, group);
}

/**
 * Converts a group back to the classic protocol once it has only classic members.
 *
 * The conversion waits until every member has reached the group's latest epoch. That epoch becomes
 * the classic generation id, so a member on an older epoch would be unable to commit offsets.
 */
export function downgradeIfDue(step: CoordinatorStep, group: ConsumerGroup): boolean {
  const { cluster } = group;
  const offsetsGroup = step.offsetsGroupOf(group);
  const members = [...group.members.values()];
  const epoch = group.assignmentEpoch;
  const isReady = (one: ConsumerMember) =>
    one.isClassic && one.progress.epoch === epoch && one.awaited?.kind !== 'sync';
  if (members.length === 0 || !members.every(isReady) || !step.state.isMetadataCurrent)
    return false;
  if (cluster.migrationPolicy !== 'bidirectional' && cluster.migrationPolicy !== 'downgrade')
    return false;
  const supporters = new ProtocolSupport();
  for (const { profile } of members) supporters.count(profile.classicProtocols!, 1);
  const protocolName = members[0]!.profile.classicProtocols!.find(({ name }) =>
    supporters.haveInCommon(name),
  )?.name;
  if (protocolName === undefined) return false;
  const recorded = members.map((member) => recordedOf(group, member, protocolName));
  const tombstones = step.state.ahead.consumers.tombstonesOf(offsetsGroup.id);
  const bytes = [...recorded.map(memberRecordBytes), ...tombstones.map(recordBytes)].reduce(
    (sum, one) => sum + one,
  );
  if (bytes > step.bytesLeft / 2) return false;
  endConsumerGroup(step, offsetsGroup, epoch);
  for (const [
    at,
    { profile, joinedAtMs, heardAtMs, connection, sessionDeadlineMs },
  ] of members.entries()) {
    const member = Member.restored(recorded[at]!, protocolName, step.nowMs);
    const protocols = profile.classicProtocols!;
    offsetsGroup.add(
      Object.assign(member, {
        protocols,
        hasUnknownProtocols: false,
        joinedAtMs,
        heardAtMs,
        connection,
        sessionDeadlineMs,
      }),
    );
  }
  offsetsGroup.protocolName = protocolName;
  offsetsGroup.enter({ kind: 'Stable', syncDeadlineMs: Number.POSITIVE_INFINITY }, step.dateMs);
  // Store the group with its assignments but without a group leader. Suppose that the coordinator
  // fails over before the rebalance below completes. The new coordinator sees that the group has no
  // leader, and knows that a rebalance is still needed.
  step.writeGeneration(offsetsGroup);
  rebalance(step, offsetsGroup, 'the group changes to the classic protocol');
  return true;
}

/**
 * Converts an empty group to the classic protocol. An empty group always switches to the protocol
 * of the next member that joins.
 */
export function downgradeEmpty(step: CoordinatorStep, group: ConsumerGroup): void {
  invariant(group.members.size === 0, 'the group is empty');
  endConsumerGroup(step, step.offsetsGroupOf(group), group.epoch);
  step.writeGeneration(step.offsetsGroupOf(group));
}

function endConsumerGroup(step: CoordinatorStep, offsetsGroup: Group, generationId: number): void {
  for (const tombstone of step.state.ahead.consumers.tombstonesOf(offsetsGroup.id))
    step.write(tombstone);
  offsetsGroup.consumers = undefined;
  offsetsGroup.restore({
    protocolType: 'consumer',
    generationId,
    stateSinceMs: offsetsGroup.stateSinceMs,
    members: [],
  });
}

function recordedOf(
  group: ConsumerGroup,
  member: ConsumerMember,
  protocolName: string,
): RecordedMember {
  const { groupInstanceId, clientId, clientHost, rebalanceTimeoutMs, classicProtocols } =
    member.profile;
  return {
    memberId: member.memberId,
    ...(groupInstanceId === undefined ? {} : { groupInstanceId }),
    clientId,
    clientHost,
    rebalanceTimeoutMs,
    sessionTimeoutMs: group.sessionTimeoutOf(member),
    subscription: classicProtocols!.find(({ name }) => name === protocolName)!.metadata,
    assignment: classicAssignmentOf(group, member),
  };
}

/**
 * Encodes the member's assignment for the classic protocol, using the same format version that the
 * member used for its subscription.
 */
export function classicAssignmentOf(
  { cluster }: ConsumerGroup,
  { profile, progress }: ConsumerMember,
): Uint8Array {
  const metadata = profile.classicProtocols?.[0]?.metadata;
  const version = (metadata && decodeSubscription(metadata)?.version) ?? 0;
  return encodeAssignment(named(cluster, progress.assigned.keys()), version);
}
