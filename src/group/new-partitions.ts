/**
 * Partitions that were added after a group began are read from their beginning, whatever its clients do without a
 * committed offset. "From the end" is meant for what was there when the group began; of a partition that came later, it
 * would skip the records that were written before a consumer looked for new partitions. So the coordinator commits the
 * beginning for them together with the assignment that first has them, and clients find it like any offset.
 */
import type { Group, PastAssignment } from './group.ts';
import { encodeOffsetKey, encodeOffsetValue } from './records.ts';
import { assignedPartitions } from './subscription.ts';
import { recordBytes, type Turn } from './turn.ts';

/** Clients look for new partitions and topics every 5 minutes as a rule; other rebalances may come first. */
const NOTICE_MS_MAX = 600_000;

/** To be called before the group takes the assignment over. What does not fit into the batch is left to the clients. */
export function beginNewPartitions(
  turn: Turn,
  group: Group,
  assignments: readonly Uint8Array[],
  bytesKept = 0,
): void {
  const past = group.past ?? pastOfOffsets(turn, group);
  if (past === undefined || group.protocolType !== 'consumer') return;
  const { ahead, addedAtMs } = turn.state;
  const isKnown = finder(past.assignments);
  const isSame = (topic: string): boolean => {
    const madeAtMs = past.madeAtMs?.get(topic);
    return madeAtMs === undefined || madeAtMs === addedAtMs(topic, 0);
  };
  let partitions = 0;
  for (const { topic, partition } of assignments.flatMap(assignedPartitions)) {
    if (isKnown(topic, partition) && isSame(topic)) continue;
    if (ahead.offset(group.id, topic, partition)) continue;
    const sinceMs = beganMs(past, isKnown(topic), turn.dateMs);
    if (addedAtMs(topic, partition) <= Math.max(group.bornAtMs, sinceMs)) continue;
    const record = {
      key: encodeOffsetKey({ groupId: group.id, topic, partition }),
      value: encodeOffsetValue({ offset: 0, metadata: '', committedAtMs: turn.dateMs }),
    };
    const isFull = ahead.sizeBytes >= turn.settings.stateBytesMax;
    if (isFull || recordBytes(record) > turn.bytesLeft - bytesKept) break;
    turn.write(record);
    partitions += 1;
  }
  if (partitions > 0) turn.note({ kind: 'new-partitions', groupId: group.id, partitions });
}

export function datesOfTopics(
  turn: Turn,
  assignments: readonly Uint8Array[],
): ReadonlyMap<string, number> {
  const topics = new Set(assignments.flatMap(assignedPartitions).map(({ topic }) => topic));
  return new Map(Array.from(topics, (topic) => [topic, turn.state.addedAtMs(topic, 0)]));
}

/** Partitions that were added since then are new to the group. */
function beganMs({ assignments, atMs, isOver }: PastAssignment, isRead: boolean, dateMs: number) {
  // An earlier coordinator may have let go of the members: what they read is unknown, and not new.
  if (assignments === undefined) return atMs;
  // A topic that has been there for longer was chosen as it is by a consumer that is new.
  return (isOver || isRead ? atMs : dateMs) - NOTICE_MS_MAX;
}

/** Somebody set offsets for a group that never had members. */
function pastOfOffsets(turn: Turn, group: Group): PastAssignment | undefined {
  const times = Array.from(turn.state.ahead.offsetsOf(group.id), (one) => one.committedAtMs);
  if (times.length === 0) return undefined;
  return { atMs: times.reduce((last, one) => Math.max(last, one)), isOver: true };
}

/** Whether a partition was assigned, or any of the topic. */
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
