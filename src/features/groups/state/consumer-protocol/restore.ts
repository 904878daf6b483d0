import type { Group } from '../group.ts';
import { enter } from './changes.ts';
import { ConsumerGroup, ConsumerMember, NO_PROGRESS } from './consumer-group-state.ts';
import type { ConsumerImage } from './consumer-image.ts';
import { NO_PARTITIONS } from './partition-set.ts';
import type { ConsumerGroupContext } from './coordinator-context.ts';
import { partitionCountsInUse, targetsAsAssignments } from './target-assignment.ts';

/**
 * Restores a group on a new coordinator. Members keep their epochs and partitions, and their
 * timeouts restart.
 */
export function restoreConsumers(
  offsetsGroup: Group,
  image: ConsumerImage,
  cluster: ConsumerGroupContext,
  nowMs: number,
): void {
  const { id } = offsetsGroup;
  const group = new ConsumerGroup(offsetsGroup.id, cluster);
  Object.assign(group, image.get('group', id));
  const { epoch = 0, atMs = nowMs } = image.get('assignment', id) ?? {};
  group.assignmentEpoch = epoch;
  for (const [regex, resolved] of image.all('regex', id)) group.resolved.set(regex, resolved);
  for (const [memberId, profile] of image.all('profile', id)) {
    const member = new ConsumerMember(memberId, profile);
    member.target = image.get('target', id, memberId) ?? NO_PARTITIONS;
    member.progress = image.get('progress', id, memberId) ?? NO_PROGRESS;
    enter(group, member);
    group.markAlive(member, nowMs);
    if (member.progress.state === 'revoking' && !member.isClassic)
      group.demand(member, 'revoke', nowMs);
    if (profile.regex === undefined) continue;
    group.resolutions.set(profile.regex, { dueAtMs: nowMs, beganAtMs: 0, search: undefined });
  }
  group.partitionCounts = partitionCountsInUse(group);
  offsetsGroup.consumers = group;
  offsetsGroup.protocolType = 'consumer';
  offsetsGroup.stateSinceMs = atMs;
  if (group.members.size === 0) {
    offsetsGroup.past = { atMs, isOver: true };
    return;
  }
  offsetsGroup.past = {
    assignments: targetsAsAssignments(group),
    madeByMs: atMs,
    atMs,
    isOver: false,
  };
  group.checkBy(nowMs);
}

/**
 * Recomputes `past`, the group's copy of its last assignment. Call this once the broker has caught
 * up with the metadata.
 *
 * `past` refers to topics by name. It was first computed when the group was loaded, and the broker
 * might not have known all the topic names at that time.
 */
export function restoreTargets(offsetsGroup: Group): void {
  const { consumers: group } = offsetsGroup;
  if (group && offsetsGroup.past?.isOver === false)
    offsetsGroup.past = { ...offsetsGroup.past, assignments: targetsAsAssignments(group) };
}
