/**
 * A successor is a topic that had the name of a deleted one until the undo replaced it. The restore
 * appends its records, so each of its offsets grows by the length of the topics before it.
 */
import { planGroups, type GroupPlan } from '../../features/archive/format/safe-offsets.ts';
import { ArchiveDamage } from '../../features/archive/format/stored-partition.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { orDamage } from './partition-reader.ts';
import type { RestoredTopic, RestoreJob } from './restore-context.ts';
import type { RestorePlan } from './restore-plan.ts';

/** A group that is further behind counts as unfinished, without a download. */
const MARKERS_MAX = 16;

export interface Successor {
  readonly plan: RestorePlan;
  readonly topic: RestoredTopic & { readonly shifts: readonly number[] };
}

/** `first` is the topic that `plan` restores, unless an earlier run has completed it. */
export function successorsOf(plan: RestorePlan, first: RestoredTopic | undefined): Successor[] {
  if (first === undefined) return [];
  let ends = first.heads.map(({ end }) => end);
  return plan.successors.map((later) => {
    const [archived, shifts] = [later.topics[0]!, ends];
    ends = shifts.map((shift, partition) => shift + (archived.heads[partition]?.end ?? 0));
    return {
      plan: later,
      topic: { ...archived, name: first.name, topicId: first.topicId, shifts },
    };
  });
}

/** A group has one offset in a partition, so it continues at the first record that it has not read. */
export async function withSuccessorOffsets(
  job: RestoreJob,
  first: RestoredTopic | undefined,
  groups: readonly GroupPlan[],
  successors: readonly Successor[],
): Promise<readonly GroupPlan[]> {
  const merged = new Map(groups.map((group) => [group.groupId, group]));
  /** The first topic in which each group had offsets. It has not read a partition without one. */
  const firstTopics = new Map(groups.map(({ groupId }) => [groupId, first!]));
  for (const [at, { plan, topic }] of successors.entries()) {
    const previous = successors[at - 1]?.topic ?? first!;
    for (const group of planGroups([topic], plan.newest, plan.newest)) {
      const { groupId } = group;
      const earlier = merged.get(groupId);
      const isNew = earlier?.isShareGroup !== group.isShareGroup;
      if (isNew) firstTopics.set(groupId, topic);
      const offsets = new Map((isNew ? [] : earlier.offsets).map((one) => [one.partition, one]));
      let repeats = 0;
      for (const one of group.offsets) {
        const { partition } = one;
        const { heads, shifts } = firstTopics.get(groupId)!;
        const before =
          offsets.get(partition)?.offset ?? (shifts?.[partition] ?? 0) + heads[partition]!.start;
        // A queue's unfinished jobs do not keep it from reaching the end.
        const skipped = offsets.get(partition)?.finished ?? [];
        const reached = skipped.at(-1) ?? before;
        const hasFinished = isNew || (await isAtEnd(job, previous, partition, reached));
        const shift = topic.shifts[partition]!;
        const later = (one.finished ?? []).map((bound) => shift + bound);
        const offset = hasFinished && skipped.length === 0 ? shift + one.offset : before;
        const between = skipped.length === 0 ? [] : [reached, shift + one.offset];
        const finished = hasFinished ? [...skipped, ...between, ...later] : [];
        if (hasFinished || !offsets.has(partition))
          offsets.set(partition, { ...one, offset, newest: offset, finished });
        if (!hasFinished) repeats += one.offset;
      }
      merged.set(groupId, { ...group, offsets: [...offsets.values()] });
      if (isNew)
        job.warn(
          `The group ${groupId} had no offsets in the deleted topic, so it continues after the restored records.`,
        );
      if (repeats === 0) continue;
      job.warn(
        `The group ${groupId} had not committed the end of the deleted topic. It continues there, and then repeats up to ${repeats} of the appended records.`,
      );
    }
  }
  return [...merged.values()];
}

/** Some clients commit the offset of the last transaction's marker, which the archive leaves out. */
async function isAtEnd(
  { source }: RestoreJob,
  { archived: { topicId }, heads, shifts }: RestoredTopic,
  partition: number,
  restoredOffset: number,
): Promise<boolean> {
  const { end, entries } = heads[partition]!;
  const offset = restoredOffset - (shifts?.[partition] ?? 0);
  if (offset >= end) return true;
  if (offset < 0 || end - offset > MARKERS_MAX) return false;
  const stored = source.partition({ topicId, partition });
  for await (const object of stored.objectsOf(entries, offset)) {
    const batches = await orDamage(stored.readObject(object));
    if (batches instanceof ArchiveDamage || batches.some((one) => endOffsetOf(one) > offset))
      return false;
  }
  return true;
}
