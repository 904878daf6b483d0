/**
 * A successor is a topic that had the name of a deleted one until the undo replaced it. The restore
 * appends its records, so each of its offsets grows by the length of the topics before it.
 */
import {
  planGroups,
  type GroupPlan,
  type Offset,
} from '../../features/archive/format/safe-offsets.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { RestoredTopic, RestoreJob } from './restore-context.ts';
import type { RestorePlan } from './restore-plan.ts';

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
export function withSuccessorOffsets(
  { warn }: RestoreJob,
  groups: readonly GroupPlan[],
  successors: readonly Successor[],
): readonly GroupPlan[] {
  const merged = new Map(groups.map((group) => [group.groupId, group]));
  const repeats = new Map<string, number>();
  for (const { plan, topic } of successors) {
    for (const group of planGroups([topic], plan.newest, plan.newest)) {
      const { groupId } = group;
      const earlier = merged.get(groupId);
      const own = earlier?.isShareGroup === group.isShareGroup ? earlier.offsets : [];
      const offsets = new Map(own.map((one): [string, Offset] => [showTopicPartition(one), one]));
      for (const one of group.offsets) {
        const [key, shift] = [showTopicPartition(one), topic.shifts[one.partition]!];
        const offset = shift + one.offset;
        if ((offsets.get(key)?.offset ?? shift) >= shift)
          offsets.set(key, { ...one, offset, newest: offset });
        else repeats.set(groupId, (repeats.get(groupId) ?? 0) + one.offset);
      }
      merged.set(groupId, { ...group, offsets: [...offsets.values()] });
    }
  }
  for (const [groupId, count] of repeats) {
    if (count === 0) continue;
    warn(
      `The group ${groupId} had not finished the deleted topic. It does so now, and then repeats up to ${count} of the appended records.`,
    );
  }
  return [...merged.values()];
}
