/**
 * Converts between the broker's flat lists of partitions and the per-topic lists in Kafka's
 * messages.
 */
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';

/** Indexes the broker's results by partition, so that their order does not matter. */
export function byPartition<T extends TopicPartition>(
  all: readonly T[],
): (topic: string, partition: number) => T | undefined {
  const found = new Map(all.map((one) => [showTopicPartition(one), one]));
  return (topic, partition) => found.get(showTopicPartition({ topic, partition }));
}

/** Groups partitions by topic, in the order in which the topics first appear. */
export function byTopic<T extends TopicPartition>(all: readonly T[]): Map<string, T[]> {
  const topics = new Map<string, T[]>();
  for (const one of all) {
    const partitions = topics.get(one.topic);
    if (partitions === undefined) topics.set(one.topic, [one]);
    else partitions.push(one);
  }
  return topics;
}
