/** Adds, updates and removes the members of a consumer group, for both protocols. */
import { BrokerError } from '../../../../model/errors.ts';
import type { Removal } from '../coordinator-result.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import { addMember, dropMember, raiseEpoch, setProfile } from './changes.ts';
import { ConsumerMember, NO_PROGRESS, type ConsumerGroup } from './consumer-group-state.ts';
import { rejectHeld } from './long-poll-heartbeats.ts';
import { grantedAt, topicIdIn } from './partition-set.ts';
import type { Profile } from './records.ts';
import { hideForbidden, regexUsersChanged } from './resolve-regex-subscriptions.ts';
import type { TopicFilter } from './coordinator-context.ts';

export interface Arrival {
  readonly memberId: string;
  readonly profile: Profile;
  readonly mayDescribe?: TopicFilter | undefined;
}

export function admit(
  step: CoordinatorStep,
  group: ConsumerGroup,
  arrival: Arrival,
): ConsumerMember {
  const member = newMember(step, group, arrival);
  addMember(step, group, member);
  raiseEpoch(step, group, `member ${member.memberId} joins`);
  regexChanged(step, group, member, undefined);
  return member;
}

/**
 * Replaces the entry of a static member that has rejoined, possibly with a new member id. The
 * member keeps its partitions, and the other members are not affected.
 */
export function replace(
  step: CoordinatorStep,
  group: ConsumerGroup,
  before: ConsumerMember,
  arrival: Arrival,
): ConsumerMember {
  rejectHeld(step, before, new BrokerError('FENCED_INSTANCE_ID'));
  dropMember(step, group, before);
  const member = newMember(step, group, arrival);
  member.target = before.target;
  member.progress = { ...NO_PROGRESS, assigned: grantedAt(before.progress.assigned.keys(), 0) };
  addMember(step, group, member);
  subscriptionChanged(step, group, member, before.profile);
  regexChanged(step, group, member, before.profile.regex);
  return member;
}

export function update(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  profile: Profile,
): void {
  const before = member.profile;
  setProfile(step, group, member, profile);
  subscriptionChanged(step, group, member, before);
  if (profile.regex !== before.regex) regexChanged(step, group, member, before.regex);
}

/**
 * Removes a member from the group. The caller must then call `afterLoss` in classic-group-migration.ts. One call is
 * enough for several removed members.
 */
export function remove(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  reason: Removal,
): void {
  const { memberId, profile, heardAtMs, connection } = member;
  const { clientId, clientHost } = profile;
  rejectHeld(step, member, new BrokerError('UNKNOWN_MEMBER_ID'));
  dropMember(step, group, member);
  regexUsersChanged(step, group, profile.regex);
  if (reason.loss !== 'left')
    step.offsetsGroupOf(group).missed.add({ memberId, clientId, clientHost, heardAtMs });
  step.note({
    kind: 'member-removed',
    groupId: group.id,
    memberId,
    clientId,
    clientHost,
    ...reason,
    heardAtMs,
    ...(connection && { connection: connection.how, connectionEndedAtMs: connection.atMs }),
  });
}

function newMember(
  step: CoordinatorStep,
  group: ConsumerGroup,
  { memberId, profile, mayDescribe }: Arrival,
): ConsumerMember {
  const member = new ConsumerMember(memberId, profile);
  member.joinedAtMs = step.nowMs;
  member.mayDescribe = mayDescribe;
  const { clientId, clientHost } = profile;
  step.note({ kind: 'member-joined', groupId: group.id, memberId, clientId, clientHost });
  return member;
}

function regexChanged(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  before: string | undefined,
): void {
  regexUsersChanged(step, group, before);
  regexUsersChanged(step, group, member.profile.regex);
  hideForbidden(step, group, member);
}

function subscriptionChanged(
  step: CoordinatorStep,
  group: ConsumerGroup,
  member: ConsumerMember,
  before: Profile,
): void {
  const { topics, regex, assignor } = member.profile;
  const hasSameTopics =
    topics.length === before.topics.length &&
    topics.every((name, at) => name === before.topics[at]);
  if (hasSameTopics && regex === before.regex && assignor === before.assignor) return;
  raiseEpoch(step, group, `member ${member.memberId} has changed its subscription`);
  // Target assignments are normally recomputed at most once per assignment interval. Skip that wait
  // if the member's target contains a topic that it has just unsubscribed from, because clients do
  // not expect to be assigned such a topic.
  const wanted = new Set(group.topicsOf(member).map((name) => group.cluster.topic(name)?.topicId));
  if ([...member.target].some((key) => !wanted.has(topicIdIn(key)))) group.assignableAtMs = 0;
}
