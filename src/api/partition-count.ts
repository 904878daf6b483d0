import type { TopicDescription } from './broker-api.ts';

/** The number of a topic's partitions, whether the description lists all of them or not. */
export function partitionCountOf({ partitionCount, partitions }: TopicDescription): number {
  return partitionCount ?? partitions.length;
}
