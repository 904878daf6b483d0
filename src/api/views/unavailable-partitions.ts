import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { showPartitions } from './group-diagnostic-finding.ts';

/** Names the partitions that a command or a page had to leave out, if there are any. */
export function unavailableNotice(partitions: readonly TopicPartition[]): string | undefined {
  if (partitions.length === 0) return undefined;
  const names = showPartitions(partitions.map(showTopicPartition));
  return `The result is incomplete, because ${names} ${partitions.length === 1 ? 'has' : 'have'} no reachable leader.`;
}

export function partitionsIn(topic: string, numbers: readonly number[] = []): TopicPartition[] {
  return numbers.map((partition) => ({ topic, partition }));
}
