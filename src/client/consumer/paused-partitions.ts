import type { TopicPartition } from '../../model/topic-partition.ts';

/**
 * Records which partitions of one topic are paused. As in kafkajs, a paused partition stays paused
 * when it is assigned again after a rebalance.
 */
interface TopicPauses {
  isAllPaused: boolean;
  /**
   * If `isAllPaused` is true, the partitions that have been resumed. Otherwise, the partitions that
   * are paused.
   */
  readonly exceptions: Set<number>;
}

type TopicAndPartitions = { readonly topic: string; readonly partitions?: readonly number[] };

/** Which partitions the application has paused, one by one or as whole topics. */
export class PausedPartitions {
  private readonly topics = new Map<string, TopicPauses>();

  isPaused({ topic, partition }: TopicPartition): boolean {
    const pauses = this.topics.get(topic);
    if (pauses === undefined) return false;
    return pauses.isAllPaused !== pauses.exceptions.has(partition);
  }

  pause(what: TopicAndPartitions): void {
    this.set(what, true);
  }

  resume(what: TopicAndPartitions): void {
    this.set(what, false);
    const { isAllPaused, exceptions } = this.topics.get(what.topic)!;
    if (!isAllPaused && exceptions.size === 0) this.topics.delete(what.topic);
  }

  /**
   * Pauses or resumes partitions. If `partitions` is omitted, the change applies to all current and
   * future partitions of the topic.
   */
  private set({ topic, partitions }: TopicAndPartitions, isPaused: boolean): void {
    const pauses = this.topics.get(topic);
    if (partitions === undefined || pauses === undefined) {
      const isAllPaused = partitions === undefined && isPaused;
      const exceptions = new Set(isPaused ? partitions : []);
      this.topics.set(topic, { isAllPaused, exceptions });
      return;
    }
    for (const partition of partitions) {
      if (pauses.isAllPaused === isPaused) pauses.exceptions.delete(partition);
      else pauses.exceptions.add(partition);
    }
  }
}
