/** One producer's partition queues, and the producer id that they share. */
import type { ProducerIdentity } from '../../api/broker-api.ts';
import { type PartitionQueueOptions, PartitionQueue } from './partition-queue.ts';
import { BufferPool } from './buffer-pool.ts';
import { SendScheduler } from './send-scheduler.ts';

/**
 * The same options as for a partition queue, except that `identify`, the callback that supplies the
 * producer id, is optional. By default, the id is requested from a broker.
 */
export type RecordAccumulatorOptions = Omit<PartitionQueueOptions, 'identify' | 'scheduler'> &
  Partial<Pick<PartitionQueueOptions, 'identify'>>;

/** The number of topics at which the accumulator first looks for deleted ones. */
const PRUNE_TOPICS_MIN = 32;

export class RecordAccumulator {
  private readonly options: PartitionQueueOptions;
  private readonly accumulator = new Map<string, Map<number, PartitionQueue>>();
  private identity: Promise<ProducerIdentity> | undefined;
  private pruneAt: number;

  constructor(options: RecordAccumulatorOptions) {
    const spares = new BufferPool();
    const scheduler = new SendScheduler(options.cluster.options.platform);
    this.options = { identify: (spentId) => this.identify(spentId), spares, scheduler, ...options };
    // A transaction cannot change its producer id, so it keeps its queues until it ends.
    this.pruneAt = options.identify ? Infinity : PRUNE_TOPICS_MIN;
  }

  to(topic: string, partition: number): PartitionQueue {
    const known = this.accumulator.get(topic)?.get(partition);
    if (known !== undefined) return known;
    const accumulator = this.accumulator.get(topic) ?? new Map<number, PartitionQueue>();
    this.accumulator.set(topic, accumulator);
    const partitionQueue = new PartitionQueue(topic, partition, this.options);
    accumulator.set(partition, partitionQueue);
    if (this.accumulator.size >= this.pruneAt) void this.prune();
    return partitionQueue;
  }

  /** Sends the queued records without waiting for their batches to fill. */
  flush(): void {
    for (const partitionQueue of this.all()) partitionQueue.flush();
  }

  /** Fails all records that are not written yet. New queues can be opened afterwards. */
  close(error: Error): void {
    for (const partitionQueue of this.all()) partitionQueue.close(error);
    this.accumulator.clear();
    this.options.scheduler.release();
    this.identity = undefined;
  }

  /** Drops the queues of deleted topics. It runs whenever the number of topics has doubled. */
  private async prune(): Promise<void> {
    this.pruneAt = Infinity;
    const { accumulator, options } = this;
    const deleted = await options.cluster.topics
      .findDeleted([...accumulator.keys()])
      .catch(() => []);
    for (const topic of deleted) {
      const queues = [...(accumulator.get(topic)?.values() ?? [])];
      if (!queues.every(({ isEmpty }) => isEmpty)) continue;
      accumulator.delete(topic);
      // A new queue starts at sequence 0, so it needs a new producer id. If the topic exists after
      // all, the broker would otherwise discard its first batch as a duplicate.
      this.identity = undefined;
    }
    this.pruneAt = Math.max(2 * accumulator.size, PRUNE_TOPICS_MIN);
  }

  private all(): PartitionQueue[] {
    return [...this.accumulator.values()].flatMap((accumulator) => [...accumulator.values()]);
  }

  /**
   * Returns the producer id that all partitions share. If a partition can no longer use the current
   * id (`spentId`), a new one is requested.
   */
  private async identify(spentId: number | undefined): Promise<ProducerIdentity> {
    const known = this.identity;
    const identity = await known;
    if (identity !== undefined && identity.producerId !== spentId) return identity;
    // Discard the current producer id, unless another partition has already requested a new one
    // during the await above.
    if (this.identity === known) this.identity = undefined;
    return await (this.identity ??= this.requestIdentity());
  }

  /**
   * Requests a producer id from a broker. It does not retry, because the partition queues handle
   * retries and enforce the delivery timeout.
   */
  private requestIdentity(): Promise<ProducerIdentity> {
    const { cluster } = this.options;
    const requested = cluster.request('InitProducerId', (broker) => broker.initProducerId(), {
      retry: false,
    });
    requested.catch(() => {
      if (this.identity === requested) this.identity = undefined;
    });
    return requested;
  }
}
