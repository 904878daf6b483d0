import { Group, type MemberTally, type PastAssignment } from './group.ts';
import type { GroupImage } from './image.ts';
import { Member } from './member.ts';
import { restoreConsumers } from './modern/restore.ts';
import type { ConsumerGroupContext } from './modern/cluster-context.ts';
import type { RecordedGeneration } from './records.ts';

/**
 * Restores the groups of the image for a new coordinator. Each member has one session time-out to send a request again.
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
    // It has just left the new consumer protocol, and none of its members watches the topics yet.
    group.enter(
      { kind: 'PreparingRebalance', deadlineMs: nowMs + group.rebalanceTimeoutMs },
      nowMs,
    );
  } else if (isAssigned) {
    group.enter({ kind: 'Stable', syncDeadlineMs: Number.POSITIVE_INFINITY }, nowMs);
  } else if (members.length > 0) {
    // The members have joined. The leader sends its assignment to this coordinator now.
    const syncDeadlineMs = nowMs + group.rebalanceTimeoutMs;
    group.enter({ kind: 'CompletingRebalance', syncDeadlineMs }, nowMs);
  }
  group.restore(recorded);
  group.past = pastOf(recorded, isAssigned);
}

function pastOf(recorded: RecordedGeneration, isAssigned: boolean): PastAssignment | undefined {
  const { generationId, members, stateSinceMs: atMs } = recorded;
  if (isAssigned) {
    return { assignments: members.map(({ assignment }) => assignment), atMs, isOver: false };
  }
  if (members.length === 0) return { atMs, isOver: true };
  // Between join and sync. What was assigned before is not on record, but new partitions may be why they join.
  return generationId === 1 ? undefined : { assignments: [], atMs, isOver: true };
}
