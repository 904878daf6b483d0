/**
 * Sets of partitions. They are keyed by topic id, so a recreated topic counts as a different topic.
 */
import type { Uuid } from '../../../../model/ids.ts';
import { partitionKey, type PartitionKey } from '../../../../model/topic-partition.ts';
import type { PartitionsOfTopic } from '../../../../api/group/requests.ts';

export type Partitions = ReadonlySet<PartitionKey>;
/** Partitions, each with the member epoch at which it was assigned (KIP-1251). */
export type Grants = ReadonlyMap<PartitionKey, number>;

export const NO_PARTITIONS: Partitions = new Set();
export const NO_GRANTS: Grants = new Map();

const UUID_LENGTH = 22;

export function topicIdIn(key: PartitionKey): Uuid {
  return key.slice(0, UUID_LENGTH) as Uuid;
}

export function numberIn(key: PartitionKey): number {
  return Number(key.slice(UUID_LENGTH + 1));
}

export function keysOf(topics: readonly PartitionsOfTopic[]): Set<PartitionKey> {
  const keys = new Set<PartitionKey>();
  // Build the keys directly instead of calling `partitionKey`, which caches them. These partitions
  // come from clients and would pollute that cache.
  for (const { topicId, partitions } of topics) {
    for (const partition of partitions) keys.add(`${topicId}:${partition}`);
  }
  return keys;
}

export function keyOf(topicId: Uuid, partition: number): PartitionKey {
  return partitionKey({ topicId, partition });
}

/**
 * Groups partitions by topic. The result is sorted, so that equal sets encode to the same bytes.
 */
export function byTopic(keys: Iterable<PartitionKey>): PartitionsOfTopic[] {
  const topics = new Map<Uuid, number[]>();
  for (const key of keys) {
    const topicId = topicIdIn(key);
    const partitions = topics.get(topicId);
    if (partitions === undefined) topics.set(topicId, [numberIn(key)]);
    else partitions.push(numberIn(key));
  }
  return [...topics.keys()].toSorted().map((topicId) => {
    return { topicId, partitions: topics.get(topicId)!.toSorted((a, b) => a - b) };
  });
}

export function areSamePartitions(ours: Partitions | Grants, theirs: Partitions | Grants): boolean {
  if (ours === theirs) return true;
  if (ours.size !== theirs.size) return false;
  for (const key of ours.keys()) if (!theirs.has(key)) return false;
  return true;
}

export function grantsWhere(
  grants: Grants,
  isKept: (key: PartitionKey) => boolean,
): Map<PartitionKey, number> {
  return new Map([...grants].filter(([key]) => isKept(key)));
}

export function grantedAt(keys: Iterable<PartitionKey>, epoch: number): Grants {
  return new Map(Array.from(keys, (key) => [key, epoch]));
}
