import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import type { ActiveGroupCoordinator } from './active-group-coordinator.ts';
import type { GroupShard } from './group-shard.ts';
import type { RetryTopics } from './retry-topics.ts';

/** Returns the number of partitions of a topic, or 0 if the topic does not exist. */
export type PartitionCountOf = (topic: string) => number;

interface Sources {
  readonly image: GroupShard['image'];
  readonly activeCoordinator: ActiveGroupCoordinator;
  readonly partitionCountOf: PartitionCountOf;
  readonly retries: Pick<RetryTopics, 'ofSources'>;
}

/**
 * Yields the partitions for which the group has no committed offset, so that all of their records
 * can be counted as lag. Without this, a consumer that fails on its first record would appear to be
 * caught up.
 *
 * All partitions of the group's topics are considered, whether or not they are assigned. An empty
 * group has no assignment, and a new coordinator does not know the group's last assignment after a
 * failover.
 */
export function* uncommittedPartitions(
  groupId: string,
  { image, activeCoordinator, partitionCountOf, retries }: Sources,
): Generator<TopicPartition, void, undefined> {
  const read = [...image.topicsOf(groupId)];
  const topics = new Set([...read, ...read.flatMap((topic) => retries.ofSources(groupId, topic))]);
  // Yield the assigned partitions first. They can include partitions that are not in this broker's
  // metadata yet, which the second loop would miss.
  const assigned = new Set<string>();
  for (const { topic, partition } of activeCoordinator.assignedTo(groupId)) {
    topics.add(topic);
    if (image.offset(groupId, topic, partition) !== undefined) continue;
    assigned.add(showTopicPartition({ topic, partition }));
    yield { topic, partition };
  }
  for (const topic of topics) {
    const count = partitionCountOf(topic);
    for (let partition = 0; partition < count; partition += 1) {
      if (image.offset(groupId, topic, partition) !== undefined) continue;
      if (!assigned.has(showTopicPartition({ topic, partition }))) yield { topic, partition };
    }
  }
}

/**
 * Counts the partitions for which the group has no committed offset. For each topic, this is the
 * partition count minus the number of committed offsets. A partition that is not in this broker's
 * metadata yet is not counted.
 */
export function countUncommitted(
  groupId: string,
  { image, activeCoordinator, partitionCountOf }: Sources,
): number {
  const topics = new Set(image.topicsOf(groupId));
  for (const { topic } of activeCoordinator.assignedTo(groupId)) topics.add(topic);
  let count = 0;
  for (const topic of topics) {
    const committed = [...image.offsetsOfTopic(groupId, topic)].length;
    count += Math.max(0, partitionCountOf(topic) - committed);
  }
  return count;
}
