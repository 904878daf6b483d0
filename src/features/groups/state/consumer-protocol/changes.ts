/**
 * The persistent changes to a consumer group. Each function updates the group and writes the
 * matching record, so the two never diverge.
 */
import { invariant } from '../../../../base/invariant.ts';
import { bytesOf } from '../member.ts';
import { utf8Length } from '../records.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import { NO_PROGRESS, type ConsumerGroup, type ConsumerMember } from './consumer-group-state.ts';
import { areSamePartitions, type Partitions } from './partition-set.ts';
import {
  consumerRecord,
  type Profile,
  type Progress,
  type RecordKind,
  type RecordValues,
} from './records.ts';
import { areSameBytes } from '../../../../base/bytes.ts';

const INT32_MAX = 0x7fff_ffff;
/**
 * The size of a member's record in a batch, excluding the group id, the member id and the member's
 * partitions.
 */
const RECORD_BYTES = 64;

function write<Kind extends RecordKind>(
  step: CoordinatorStep,
  group: ConsumerGroup,
  [kind, name = '']: readonly [Kind, string?],
  value: RecordValues[Kind] | null,
): void {
  step.write(consumerRecord({ kind, groupId: group.id, name }, value));
}

export function setEpoch(
  step: CoordinatorStep,
  group: ConsumerGroup,
  epoch: number,
  topicsHash = group.topicsHash,
): void {
  invariant(epoch <= INT32_MAX, 'an epoch is an int32');
  group.epoch = epoch;
  group.topicsHash = topicsHash;
  write(step, group, ['group'], { epoch, topicsHash });
}

/**
 * Bumps the group epoch, which makes the members' target assignments outdated. `reason` is recorded
 * in the group's history, unless a rebalance is already in progress.
 */
export function raiseEpoch(step: CoordinatorStep, group: ConsumerGroup, reason: string): void {
  if (group.epoch === group.assignmentEpoch)
    step.note({ kind: 'rebalance-began', groupId: group.id, reason });
  setEpoch(step, group, group.epoch + 1);
}

/** Records that the members' target assignments are up to date with the group epoch. */
export function setAssigned(step: CoordinatorStep, group: ConsumerGroup): void {
  group.assignmentEpoch = group.epoch;
  step.offsetsGroupOf(group).stateSinceMs = step.dateMs;
  step.offsetsGroupOf(group).isExpiryAnnounced = false;
  write(step, group, ['assignment'], { epoch: group.epoch, atMs: step.dateMs });
}

export function keyBytesOf(groupId: string, memberId: string, { regex = '' }: Profile): number {
  return RECORD_BYTES + utf8Length(groupId + memberId + regex);
}

/**
 * Adds a member to the in-memory state only, without writing a record. Used when a member is
 * restored from the log, and by `addMember`, which then writes the records.
 */
export function enter(group: ConsumerGroup, member: ConsumerMember): void {
  const { memberId, profile, progress } = member;
  invariant(!group.members.has(memberId), 'a member is added once');
  group.members.set(memberId, member);
  if (profile.groupInstanceId !== undefined) group.byInstance.set(profile.groupInstanceId, member);
  group.keyBytes += keyBytesOf(group.id, memberId, profile);
  group.profileBytes += profileBytes(profile);
  own(group, member, progress);
}

export function addMember(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
): void {
  const { memberId, profile, target, progress } = member;
  enter(group, member);
  write(step, group, ['profile', memberId], profile);
  if (target.size > 0) write(step, group, ['target', memberId], target);
  if (progress !== NO_PROGRESS) write(step, group, ['progress', memberId], progress);
}

export function dropMember(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
): void {
  const { memberId, profile } = member;
  invariant(group.members.delete(memberId), 'only a member is removed');
  if (profile.groupInstanceId !== undefined) group.byInstance.delete(profile.groupInstanceId);
  group.keyBytes -= keyBytesOf(group.id, memberId, profile);
  group.profileBytes -= profileBytes(profile);
  disown(group, member.progress);
  for (const kind of ['progress', 'target', 'profile'] as const)
    write(step, group, [kind, memberId], null);
  group.markChanged(step.nowMs);
}

/**
 * Updates a member's subscription and settings (its profile). Writes no record if they are
 * unchanged.
 */
export function setProfile(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  profile: Profile,
): void {
  const { memberId, profile: before } = member;
  invariant(profile.groupInstanceId === before.groupInstanceId, 'a member keeps its instance id');
  const key = { kind: 'profile', groupId: group.id, name: memberId } as const;
  const record = consumerRecord(key, profile);
  if (areSameBytes(record.value!, consumerRecord(key, before).value!)) return;
  group.keyBytes +=
    keyBytesOf(group.id, memberId, profile) - keyBytesOf(group.id, memberId, before);
  group.profileBytes += profileBytes(profile) - profileBytes(before);
  member.profile = profile;
  step.write(record);
}

export function setTarget(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  target: Partitions,
): void {
  member.target = target;
  write(step, group, ['target', member.memberId], target);
}

export function setProgress(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  progress: Progress,
): void {
  const before = member.progress;
  disown(group, before);
  own(group, member, progress);
  member.progress = progress;
  member.hasConfirmed &&= areSamePartitions(before.assigned, progress.assigned);
  write(step, group, ['progress', member.memberId], progress);
  const hasFreed = [...before.assigned.keys(), ...before.revoking.keys()].some(
    (key) => !group.owners.has(key),
  );
  if (hasFreed) group.markChanged(step.nowMs);
}

/**
 * Records the topics that a subscription regex matches. `topics` is null if no member uses this
 * regex anymore.
 */
export function setResolved(
  step: CoordinatorStep,
  group: ConsumerGroup,
  regex: string,
  topics: readonly string[] | null,
): void {
  const resolved = topics && { topics, atMs: step.dateMs };
  if (resolved === null) group.resolved.delete(regex);
  else group.resolved.set(regex, resolved);
  write(step, group, ['regex', regex], resolved);
}

function own(
  { owners }: ConsumerGroup,
  member: ConsumerMember,
  { assigned, revoking }: Progress,
): void {
  for (const key of [...assigned.keys(), ...revoking.keys()]) {
    invariant(!owners.has(key), 'a partition has one owner');
    owners.set(key, member);
  }
}

function disown({ owners }: ConsumerGroup, { assigned, revoking }: Progress): void {
  for (const key of [...assigned.keys(), ...revoking.keys()]) owners.delete(key);
}

export function profileBytes({ topics, regex = '', classicProtocols = [] }: Profile): number {
  return topics.reduce(
    (sum, topic) => sum + utf8Length(topic) + 2,
    utf8Length(regex) + bytesOf(classicProtocols),
  );
}
