/**
 * Which shard runs a partition. Its journal has the partition's latest records, so this is part of the format on disk
 * (docs/formats/journal.md) and must never change.
 */
import type { PartitionId } from '../../model/topic-partition.ts';

/**
 * From 1 to `shards`. Each run of that many partitions has one in every shard, and begins with a shard of its own.
 * A plain remainder would put every third partition, which one of three brokers leads, into the same one of three shards.
 */
export function shardNumberOf({ topicId, partition }: PartitionId, shards: number): number {
  let hash = Math.floor(partition / shards);
  for (let at = 0; at < topicId.length; at += 1) {
    hash = Math.imul(hash ^ topicId.charCodeAt(at), 0x0100_0193);
    hash ^= hash >>> 15;
  }
  return 1 + (((hash >>> 0) + partition) % shards);
}
