/**
 * Tracks the replicas that have lost their log to a disk fault. The checkers must not trust the
 * files of these replicas, because entries that were synced are missing from them.
 */
export class LostLogs {
  private readonly replicas = new Set<string>();
  private readonly partitions = new Set<string>();
  private readonly brokers = new Set<number>();

  add(broker: number, topic: string, partition: number): void {
    this.replicas.add(`${broker} ${topic}/${partition}`);
    this.partitions.add(`${topic}/${partition}`);
    this.brokers.add(broker);
  }

  has(broker: number, topic: string, partition: number): boolean {
    return this.replicas.size > 0 && this.replicas.has(`${broker} ${topic}/${partition}`);
  }

  /**
   * True if any replica of this partition has ever lost its log. The simulation deletes at most one
   * log per partition, because after the first loss only two copies might be left.
   */
  hasPartition(topic: string, partition: number): boolean {
    return this.partitions.has(`${topic}/${partition}`);
  }

  hasAny(broker: number): boolean {
    return this.brokers.has(broker);
  }

  /** Called once all lost logs have been copied again. */
  healed(): void {
    this.replicas.clear();
  }
}
