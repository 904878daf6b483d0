import { partitionKey, type PartitionId, type PartitionKey } from '../../model/topic-partition.ts';
import type { OperationContext } from '../admin-operations/operation-context.ts';

/** A client may commit any number. A log that skipped beyond this could run out of offsets. */
const OFFSET_MAX = 2 ** 52;

/** Returns, for each partition, the highest offset that a consumer group or a queue has reached. */
export async function highestCommittedOffsets({
  image,
  group,
  share,
}: Pick<OperationContext, 'image' | 'group' | 'share'>): Promise<Map<PartitionKey, number>> {
  const highest = new Map<PartitionKey, number>();
  const add = (id: PartitionId, offset = 0): void => {
    if (offset > OFFSET_MAX) return;
    const key = partitionKey(id);
    highest.set(key, Math.max(highest.get(key) ?? 0, offset));
  };
  for (const { groupId, type } of (await group({ kind: 'list' })).groups) {
    if (type === 'share') {
      const { partitions } = await share({ kind: 'offsets', groupId });
      for (const one of partitions) add(one, one.startOffset);
      continue;
    }
    const { offsets } = await group({ kind: 'fetch-offsets', groupId });
    for (const { topic, partition, offset } of offsets) {
      const topicId = image().topic(topic)?.topicId;
      if (topicId !== undefined) add({ topicId, partition }, offset);
    }
  }
  return highest;
}
