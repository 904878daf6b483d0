import type { Uuid } from '../../../../src/model/ids.ts';
import type { Side } from '../side.ts';
import { until } from '../../../support/eventually.ts';

/**
 * Creates topics and returns their ids. `partitions` maps each topic name to its partition count.
 * Waits until every partition has a leader, because Kafka responds to CreateTopics before that.
 */
export async function createTopics(
  side: Side,
  partitions: Readonly<Record<string, number>>,
): Promise<ReadonlyMap<string, Uuid>> {
  const wanted = Object.entries(partitions).map(([name, numPartitions]) => {
    return { name, numPartitions, replicationFactor: 1, assignments: [], configs: [] };
  });
  await side.askQuietly('CreateTopics', 7, { topics: wanted, validateOnly: false });
  const ids = await topicIds(side, Object.keys(partitions));
  for (const [name, id] of ids) side.call(id, `id of ${name}`);
  return ids;
}

export async function topicIds(
  side: Side,
  names: readonly string[],
): Promise<ReadonlyMap<string, Uuid>> {
  const asked = names.map((name) => ({ name }));
  let ids = new Map<string, Uuid>();
  await until(async () => {
    const { topics } = (await side.askQuietly('Metadata', 12, { topics: asked }))!;
    ids = new Map(topics.map(({ name, topicId }) => [name!, topicId]));
    const ends = topics.map(({ name, partitions }) => ({
      name: name!,
      partitions: partitions.map(({ partitionIndex }) => ({ partitionIndex, timestamp: -1 })),
    }));
    const found = (await side.askQuietly('ListOffsets', 5, { replicaId: -1, topics: ends }))!;
    const partitions = found.topics.flatMap((topic) => topic.partitions);
    return partitions.length > 0 && partitions.every(({ errorCode }) => errorCode === 0);
  });
  return ids;
}
