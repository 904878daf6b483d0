import type { TopicPartition } from '../../model/topic-partition.ts';

/** Values by topic and partition. */
export class TopicPartitionMap<Value> {
  private readonly entries = new Map<string, { readonly tp: TopicPartition; value: Value }>();
  /** Caches the last lookup, because consecutive messages belong to the same partition. */
  private last: { readonly tp: TopicPartition; readonly value: Value | undefined } | undefined;

  get size(): number {
    return this.entries.size;
  }

  get(tp: TopicPartition): Value | undefined {
    if (this.last?.tp !== tp) this.last = { tp, value: this.entries.get(keyOf(tp))?.value };
    return this.last.value;
  }

  has(tp: TopicPartition): boolean {
    return this.entries.has(keyOf(tp));
  }

  set(tp: TopicPartition, value: Value): void {
    const { topic, partition } = tp;
    this.last = undefined;
    this.entries.set(keyOf(tp), { tp: { topic, partition }, value });
  }

  delete(tp: TopicPartition): void {
    this.last = undefined;
    this.entries.delete(keyOf(tp));
  }

  clear(): void {
    this.last = undefined;
    this.entries.clear();
  }

  values(): Value[] {
    return [...this.entries.values()].map(({ value }) => value);
  }

  partitions(): TopicPartition[] {
    return [...this.entries.values()].map(({ tp }) => tp);
  }
}

/**
 * Returns the map key for a partition. The partition number comes first, so the key is unambiguous
 * even if the topic name contains a slash.
 */
function keyOf({ topic, partition }: TopicPartition): string {
  return `${partition}/${topic}`;
}

/**
 * Groups the partitions by topic, as kafkajs does. Each topic's partition numbers are sorted in
 * ascending order.
 */
export function groupByTopic(
  tps: readonly TopicPartition[],
): { topic: string; partitions: number[] }[] {
  const byTopic = new Map<string, number[]>();
  for (const { topic, partition } of tps) {
    const partitions = byTopic.get(topic);
    if (partitions) partitions.push(partition);
    else byTopic.set(topic, [partition]);
  }
  return [...byTopic].map(([topic, partitions]) => ({
    topic,
    partitions: partitions.sort((a, b) => a - b),
  }));
}
