/**
 * Makes a group read newly added partitions from the beginning, regardless of `auto.offset.reset`.
 *
 * Suppose that a partition is added while a group uses `latest`. The group would skip all records
 * that were written before a consumer discovered the partition. To prevent that, the coordinator
 * commits offset 0 when the partition is first assigned. Clients fetch that offset like any other
 * committed offset.
 */
import type { Group, PastAssignment } from './group.ts';
import { encodeOffsetKey, encodeOffsetValue } from './records.ts';
import { assignedPartitions } from './decode-member-metadata.ts';
import { recordBytes, type CoordinatorStep } from './coordinator-step.ts';

/**
 * The longest expected delay between adding a partition and a consumer discovering it. Clients
 * typically refresh their metadata only every 5 minutes, so assignments made in the meantime can
 * omit the partition.
 */
const NOTICE_MS_MAX = 600_000;

/**
 * Commits offset 0 for each assigned partition that is new to the group. Call this before storing
 * the assignment in the group.
 *
 * All of the commits must fit in one record batch. Partitions that do not fit get no offset, so the
 * clients fall back to `auto.offset.reset` for them.
 */
export function beginNewPartitions(
  step: CoordinatorStep,
  group: Group,
  assignments: readonly Uint8Array[],
  bytesKept = 0,
): void {
  const fromOffsets = group.past?.assignments ? undefined : pastAssignmentFromOffsets(step, group);
  const past = group.past ?? fromOffsets;
  if (past === undefined || group.protocolType !== 'consumer') return;
  // A new coordinator does not know whether the last members had noticed the newest partitions. If
  // they committed offsets, a partition without one most likely was never assigned.
  const unnoticedMs = group.past && fromOffsets ? NOTICE_MS_MAX : 0;
  const { ahead, addedAtMs } = step.state;
  const isKnown = finder(past.assignments);
  const isSame = (topic: string): boolean => {
    const madeAtMs = past.madeAtMs?.get(topic);
    if (madeAtMs !== undefined) return madeAtMs === addedAtMs(topic, 0);
    return addedAtMs(topic, 0) <= (past.madeByMs ?? past.atMs);
  };
  let partitions = 0;
  for (const { topic, partition } of assignments.flatMap(assignedPartitions)) {
    if (isKnown(topic, partition) && isSame(topic)) continue;
    if (ahead.offset(group.id, topic, partition)) continue;
    const sinceMs = beganMs(past, isKnown(topic), step.dateMs) - unnoticedMs;
    if (addedAtMs(topic, partition) <= Math.max(group.createdAtMs, sinceMs)) continue;
    const record = {
      key: encodeOffsetKey({ groupId: group.id, topic, partition }),
      value: encodeOffsetValue({ offset: 0, metadata: '', committedAtMs: step.dateMs }),
    };
    const isFull = ahead.sizeBytes >= step.settings.stateBytesMax;
    if (isFull || recordBytes(record) > step.bytesLeft - bytesKept) break;
    step.write(record);
    partitions += 1;
  }
  if (partitions > 0) step.note({ kind: 'new-partitions', groupId: group.id, partitions });
}

export function datesOfTopics(
  step: CoordinatorStep,
  assignments: readonly Uint8Array[],
): ReadonlyMap<string, number> {
  const topics = new Set(assignments.flatMap(assignedPartitions).map(({ topic }) => topic));
  return new Map(Array.from(topics, (topic) => [topic, step.state.addedAtMs(topic, 0)]));
}

/** Returns a cutoff time. A partition that was added after this time counts as new to the group. */
function beganMs({ assignments, atMs, isOver }: PastAssignment, isRead: boolean, dateMs: number) {
  // The coordinator might not know which partitions were assigned before, for example if it failed
  // over while the group was empty. The cutoff is then `atMs`, which in that example is when the
  // group became empty.
  if (assignments === undefined) return atMs;
  // A consumer can take up to 10 minutes to discover a new partition, so make the cutoff that much
  // earlier. For example, a partition that was added at 11:55 might be missing from an assignment
  // made at 12:00. It must still count as new.
  return (isOver || isRead ? atMs : dateMs) - NOTICE_MS_MAX;
}

/**
 * A group whose offsets were set manually might never have had members, and so has no previous
 * assignment. This function returns a placeholder assignment for it, dated at the group's latest
 * offset commit. Returns undefined if the group has no offsets.
 */
function pastAssignmentFromOffsets(
  step: CoordinatorStep,
  group: Group,
): PastAssignment | undefined {
  const times = Array.from(step.state.ahead.offsetsOf(group.id), (one) => one.committedAtMs);
  if (times.length === 0) return undefined;
  return { atMs: times.reduce((last, one) => Math.max(last, one)), isOver: true };
}

/** Returns a function that tests whether a partition, or any partition of a topic, was assigned. */
function finder(assignments: readonly Uint8Array[] = []) {
  const topics = new Map<string, Set<number>>();
  for (const { topic, partition } of assignments.flatMap(assignedPartitions)) {
    topics.set(topic, (topics.get(topic) ?? new Set()).add(partition));
  }
  return (topic: string, partition?: number): boolean => {
    const found = topics.get(topic);
    return partition === undefined ? found !== undefined : found?.has(partition) === true;
  };
}
