/** Reports how close each member of a KIP-848 consumer group is to its target assignment. */
import type { AssignedTopic, ConsumerDetails } from '../group/requests.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';

/**
 * A member's progress toward its target assignment.
 *
 * - 'behind': its epoch is older than the assignment epoch. It catches up once it has revoked the
 * partitions that it must give up, or at its next heartbeat if there are none.
 * - 'waiting': other members still own some of its target partitions.
 */
export type MemberProgress = 'stable' | 'behind' | 'waiting';

export function progressOf(details: ConsumerDetails, assignmentEpoch = 0): MemberProgress {
  if (details.memberEpoch < assignmentEpoch) return 'behind';
  return missingOf(details).length > 0 ? 'waiting' : 'stable';
}

/** Returns the partitions in the member's target assignment that it does not own yet. */
export function missingOf({ assigned, target }: ConsumerDetails): string[] {
  const own = new Set(namesOf(assigned));
  return namesOf(target).filter((name) => !own.has(name));
}

function namesOf(topics: readonly AssignedTopic[]): string[] {
  return topics.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => showTopicPartition({ topic, partition })),
  );
}

/**
 * Formats an assignment as ranges, such as `orders/0-3,7 refunds/1`, because a member may have
 * thousands of partitions.
 */
export function showAssignment(
  topics: readonly Pick<AssignedTopic, 'topic' | 'partitions'>[],
): string {
  const shown = topics.map(({ topic, partitions }) => {
    const runs: [number, number][] = [];
    for (const partition of partitions.toSorted((a, b) => a - b)) {
      const last = runs.at(-1);
      if (last?.[1] === partition - 1) last[1] = partition;
      else runs.push([partition, partition]);
    }
    return `${topic}/${runs.map(([from, to]) => (from === to ? from : `${from}-${to}`)).join(',')}`;
  });
  return shown.toSorted().join(' ');
}
