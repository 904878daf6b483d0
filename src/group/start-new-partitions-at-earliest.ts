/**
 * Makes a group read newly added partitions from the beginning, regardless of its clients' offset
 * reset policy. Starting from the end is meant for partitions that existed when the group began.
 * For a partition added later, it would skip the records written before a consumer discovered the
 * partition. So the coordinator commits the start offset together with the first assignment that
 * includes the partition, and clients fetch it like any other offset.
 */
import type { Group, PastAssignment } from './group-members-and-rebalance-state.ts';
import { encodeOffsetKey, encodeOffsetValue } from './consumer-offsets-record-codec.ts';
import { assignedPartitions } from './decode-member-metadata.ts';
import { recordBytes, type CoordinatorStep } from './coordinator-state-and-pending-changes.ts';

/**
 * How long a consumer may take to discover a new partition. Clients typically refresh their
 * metadata every 5 minutes, and other rebalances may happen first.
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
  const past = group.past ?? pastAssignmentFromOffsets(step, group);
  if (past === undefined || group.protocolType !== 'consumer') return;
  const { ahead, addedAtMs } = step.state;
  const isKnown = finder(past.assignments);
  const isSame = (topic: string): boolean => {
    const madeAtMs = past.madeAtMs?.get(topic);
    return madeAtMs === undefined || madeAtMs === addedAtMs(topic, 0);
  };
  let partitions = 0;
  for (const { topic, partition } of assignments.flatMap(assignedPartitions)) {
    if (isKnown(topic, partition) && isSame(topic)) continue;
    if (ahead.offset(group.id, topic, partition)) continue;
    const sinceMs = beganMs(past, isKnown(topic), step.dateMs);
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
  // The previous assignment can be unknown, for example if the coordinator failed over while the
  // group was empty. In that case, only partitions added after `atMs` count as new.
  if (assignments === undefined) return atMs;
  // A consumer can take up to 10 minutes to discover a new partition, so make the cutoff that much
  // earlier. For example, a partition that was added at 11:55 might be missing from an assignment
  // made at 12:00. It must still count as new.
  return (isOver || isRead ? atMs : dateMs) - NOTICE_MS_MAX;
}

/**
 * Builds a substitute for the previous assignment of a group that has never had members, but whose
 * offsets were set manually. The substitute has the time of the group's latest offset commit.
 * Returns undefined if the group has no offsets.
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
