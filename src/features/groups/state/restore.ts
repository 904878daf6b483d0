import { Group, type MemberTally, type PastAssignment } from './group.ts';
import type { GroupImage } from './group-image.ts';
import { Member } from './member.ts';
import { restoreConsumers } from './consumer-protocol/restore.ts';
import type { ConsumerGroupContext } from './consumer-protocol/coordinator-context.ts';
import type { RecordedGeneration } from './records.ts';

/**
 * Restores the groups from the replayed state (`image`) when a new coordinator takes over. Each
 * member gets a full session timeout to contact the new coordinator.
 */
export function restoreGroups(
  image: GroupImage,
  tally: MemberTally,
  nowMs: number,
  cluster: ConsumerGroupContext | undefined,
): Map<string, Group> {
  const groups = new Map<string, Group>();
  for (const groupId of image.groupIds) {
    const group = new Group(groupId, tally, 0);
    const generation = image.generation(groupId);
    if (generation !== undefined) restoreGeneration(group, generation, nowMs);
    if (cluster && image.consumers.has(groupId))
      restoreConsumers(group, image.consumers, cluster, nowMs);
    groups.set(groupId, group);
  }
  return groups;
}

function restoreGeneration(group: Group, recorded: RecordedGeneration, nowMs: number): void {
  const { members, protocolName } = recorded;
  const hasAssignments = members.some(({ assignment }) => assignment.length > 0);
  const isAssigned = hasAssignments || (members.length > 0 && recorded.leader === undefined);
  for (const one of members) {
    const member = Member.restored(one, protocolName ?? '', nowMs);
    member.awaitsSync = !isAssigned;
    group.add(member);
  }
  if (hasAssignments && recorded.leader === undefined) {
    // A group with assignments but no leader was just downgraded from the new consumer protocol. It
    // must rebalance to get a leader, because in a classic group the leader watches the topics'
    // metadata.
    group.enter(
      { kind: 'PreparingRebalance', deadlineMs: nowMs + group.rebalanceTimeoutMs },
      nowMs,
    );
  } else if (isAssigned) {
    group.enter({ kind: 'Stable', syncDeadlineMs: Number.POSITIVE_INFINITY }, nowMs);
  } else if (members.length > 0) {
    // The failover happened between JoinGroup and SyncGroup, so wait for the group leader to send
    // its assignment.
    const syncDeadlineMs = nowMs + group.rebalanceTimeoutMs;
    group.enter({ kind: 'CompletingRebalance', syncDeadlineMs }, nowMs);
  }
  group.restore(recorded);
  group.past = pastAssignmentOf(recorded, isAssigned);
}

function pastAssignmentOf(
  recorded: RecordedGeneration,
  isAssigned: boolean,
): PastAssignment | undefined {
  const { generationId, members, stateSinceMs: atMs } = recorded;
  if (isAssigned) {
    const assignments = members.map(({ assignment }) => assignment);
    return { assignments, madeByMs: atMs, atMs, isOver: false };
  }
  if (members.length === 0) return { atMs, isOver: true };
  // The failover happened between JoinGroup and SyncGroup, so the group's previous assignment is
  // unknown. Return an empty one, or undefined if this is the first generation and there never was
  // one.
  //
  // This rebalance might have been triggered by a new partition. The coordinator detects a new
  // partition by its absence from the previous assignment (new-partitions.ts),
  // and that still works with an empty assignment.
  return generationId === 1 ? undefined : { assignments: [], atMs, isOver: true };
}
