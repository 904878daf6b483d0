/** Decides when a consumer group gets new target assignments, and which topics they cover. */
import type { Uuid } from '../../../../model/ids.ts';
import { beginNewPartitions, datesOfTopics } from '../new-partitions.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import { ASSIGNORS, DEFAULT_ASSIGNOR, type Subscriber } from './assignors.ts';
import { isStateFull, partitionsMax } from './size-limits.ts';
import { raiseEpoch, setAssigned, setEpoch, setTarget } from './changes.ts';
import { encodeAssignment, named } from './classic-bytes.ts';
import type { ConsumerGroup, ConsumerMember } from './consumer-group-state.ts';
import { areSamePartitions, numberIn, topicIdIn } from './partition-set.ts';
import type { KnownTopic } from './coordinator-context.ts';

/**
 * How long the coordinator delays assigning a new partition that has no leader yet. A client that
 * receives a leaderless partition may never look up its leader again.
 */
const LEADER_WAIT_MS = 10_000;
const RECHECK_MS = 100;
const CAPACITY_CHECK_MS = 30_000;

/**
 * Computes new target assignments if the group epoch is ahead of the assignment epoch, or if the
 * group's topics have changed. It does so at most once per assignment interval; otherwise 50
 * members that start together would cause 50 assignments.
 */
export function assignIfDue(step: CoordinatorStep, group: ConsumerGroup): void {
  const isOutdated = group.epoch > group.assignmentEpoch;
  if (group.members.size === 0) {
    group.checkAtMs = Number.POSITIVE_INFINITY;
    if (isOutdated) becomeEmpty(step, group);
    return;
  }
  const dueAtMs = Math.max(group.assignableAtMs, isOutdated ? 0 : group.checkAtMs);
  if (dueAtMs > step.nowMs) return group.wakeBy(dueAtMs);
  if (isMetadataBehind(step, group)) return group.wakeBy(step.nowMs + RECHECK_MS);
  group.checkAtMs = Number.POSITIVE_INFINITY;
  const { topics, leftOut } = topicsToAssign(step, group);
  if (leftOut > 0) group.checkBy(step.nowMs + CAPACITY_CHECK_MS);
  const topicsHash = hashOf(topics.values());
  if (topicsHash === group.topicsHash && !isOutdated) return;
  if (!isOutdated) raiseEpoch(step, group, 'the subscribed topics have changed');
  if (topicsHash !== group.topicsHash) setEpoch(step, group, group.epoch, topicsHash);
  if (leftOut > 0) {
    const reason = `${leftOut} of its topics are not consumed, because their partitions exceed the coordinator's size limit`;
    step.note({ kind: 'rebalance-began', groupId: group.id, reason });
  }
  assign(step, group, topics);
}

/** The assignor that most members ask for. */
export function assignorOf({ members }: ConsumerGroup): string {
  const votes = new Map([[DEFAULT_ASSIGNOR, 0]]);
  for (const { profile } of members.values()) {
    const { assignor } = profile;
    if (assignor !== undefined) votes.set(assignor, (votes.get(assignor) ?? 0) + 1);
  }
  return [...votes].reduce((most, one) => (one[1] > most[1] ? one : most))[0];
}

/**
 * True if the group is assigned partitions that are missing from this broker's metadata, and that
 * metadata has not caught up yet. The previous coordinator might have had newer metadata, so the
 * missing partitions must not be treated as deleted.
 */
export function isMetadataBehind(step: CoordinatorStep, group: ConsumerGroup): boolean {
  if (step.state.isMetadataCurrent) return false;
  const { cluster } = group;
  return [...partitionCountsInUse(group)].some(([topicId, count]) => {
    const name = cluster.nameOf(topicId);
    return name === undefined || cluster.topic(name)!.partitionCount < count;
  });
}

/**
 * Encodes the target assignments of all members as one assignment in the classic protocol's format.
 * The lag calculation and new-partitions.ts expect that format.
 */
export function targetsAsAssignments({ cluster, members }: ConsumerGroup): Uint8Array[] {
  const all = [...members.values()].flatMap(({ target }) => [...target]);
  return [encodeAssignment(named(cluster, all), 0)];
}

function becomeEmpty(step: CoordinatorStep, group: ConsumerGroup): void {
  const offsetsGroup = step.offsetsGroupOf(group);
  setAssigned(step, group);
  group.assignableAtMs = 0;
  group.partitionCounts = new Map();
  if (offsetsGroup.past)
    offsetsGroup.past = { ...offsetsGroup.past, atMs: step.dateMs, isOver: true };
  step.note({ kind: 'generation-began', groupId: group.id, generationId: group.epoch, members: 0 });
}

function assign(
  step: CoordinatorStep,
  group: ConsumerGroup,
  topics: ReadonlyMap<string, KnownTopic>,
): void {
  const members = [...group.members.values()];
  const counts = new Map(Array.from(topics.values(), (one) => [one.topicId, one.partitionCount]));
  group.partitionCounts = counts;
  const subscribers = members.map((member) => subscriberOf(group, member, topics));
  const targets = ASSIGNORS.get(assignorOf(group))!(subscribers, counts);
  for (const [at, member] of members.entries()) {
    if (!areSamePartitions(member.target, targets[at]!))
      setTarget(step, group, member, targets[at]!);
  }
  setAssigned(step, group);
  group.assignableAtMs = step.nowMs + group.times.assignmentIntervalMs;
  group.markChanged(step.nowMs);
  const { id: groupId, epoch: generationId } = group;
  const offsetsGroup = step.offsetsGroupOf(group);
  step.note({ kind: 'generation-began', groupId, generationId, members: members.length });
  const assignments = targetsAsAssignments(group);
  // Commit a starting offset for each partition that is new to the group. Limit these commits to
  // half of the maximum batch size, because the members' assignment records must fit in the same
  // batch.
  beginNewPartitions(step, offsetsGroup, assignments, step.settings.batchBytesMax / 2);
  const madeAtMs = datesOfTopics(step, assignments);
  offsetsGroup.past = { assignments, madeAtMs, atMs: step.dateMs, isOver: false };
}

function subscriberOf(
  group: ConsumerGroup,
  member: ConsumerMember,
  topics: ReadonlyMap<string, KnownTopic>,
): Subscriber {
  const ids = new Set<Uuid>();
  for (const name of group.topicsOf(member)) {
    const topic = topics.get(name);
    if (topic !== undefined) ids.add(topic.topicId);
  }
  const { memberId, profile, target } = member;
  return { memberId, groupInstanceId: profile.groupInstanceId, topics: ids, before: target };
}

/**
 * Returns the topics to assign, by name. A group can have only a limited number of partitions. The
 * partitions that it already reads are always kept, and new ones are added only if they fit within
 * the limit.
 */
function topicsToAssign(
  step: CoordinatorStep,
  group: ConsumerGroup,
): { topics: Map<string, KnownTopic>; leftOut: number } {
  const names = new Set<string>();
  for (const member of group.members.values())
    for (const name of group.topicsOf(member)) names.add(name);
  const inUse = partitionCountsInUse(group);
  const known = [...names].toSorted().flatMap((name) => {
    const topic = group.cluster.topic(name);
    return topic === undefined ? [] : [{ name, ...topic, before: inUse.get(topic.topicId) ?? 0 }];
  });
  let room = isStateFull(step)
    ? 0
    : partitionsMax(step) - known.reduce((sum, { before }) => sum + before, 0);
  const topics = new Map<string, KnownTopic>();
  let leftOut = 0;
  for (const topic of known) {
    const { name, topicId, before } = topic;
    const more = topic.partitionCount - before;
    if (more > 0 && more > room) leftOut += 1;
    const isTaken = more <= room && haveLeaders(step, group, topic);
    if (isTaken) room -= more;
    const partitionCount = isTaken ? topic.partitionCount : before;
    if (partitionCount > 0) topics.set(name, { topicId, partitionCount });
  }
  return { topics, leftOut };
}

/**
 * True if the topic's new partitions are ready to be assigned. A partition is ready once it has a
 * leader, or once `LEADER_WAIT_MS` has passed since it was created.
 */
function haveLeaders(
  step: CoordinatorStep,
  group: ConsumerGroup,
  topic: KnownTopic & { readonly name: string; readonly before: number },
): boolean {
  for (let partition = topic.before; partition < topic.partitionCount; partition += 1) {
    const isYoung =
      Math.abs(step.dateMs - step.state.addedAtMs(topic.name, partition)) < LEADER_WAIT_MS;
    if (!isYoung || group.cluster.hasLeader(topic.topicId, partition)) continue;
    group.checkBy(step.nowMs + RECHECK_MS);
    return false;
  }
  return true;
}

export function partitionCountsInUse({
  members,
  partitionCounts,
}: ConsumerGroup): Map<Uuid, number> {
  const counts = new Map(partitionCounts);
  for (const { target } of members.values()) {
    for (const key of target) {
      const topicId = topicIdIn(key);
      counts.set(topicId, Math.max(counts.get(topicId) ?? 0, numberIn(key) + 1));
    }
  }
  return counts;
}

/**
 * Returns a 52-bit hash of the topic ids and partition counts, which is used to detect changes to
 * them. A simple FNV-1a-style hash is enough: topic ids are random, so a client cannot force a
 * collision.
 */
function hashOf(topics: Iterable<KnownTopic>): number {
  let [low, high] = [0x811c_9dc5, 0x9e37_79b9];
  for (const { topicId, partitionCount } of topics) {
    for (const character of `${topicId}${partitionCount},`) {
      low = Math.imul(low ^ character.codePointAt(0)!, 0x0100_0193);
      high = Math.imul(high ^ character.codePointAt(0)!, 0x5bd1_e995);
    }
  }
  return (high >>> 12) * 2 ** 32 + (low >>> 0);
}
