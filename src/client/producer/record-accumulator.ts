/** One producer's partition queues, and the producer id that they share. */
import type { ProducerIdentity } from '../../api/broker-api.ts';
import { type PartitionQueueOptions, PartitionQueue } from './partition-send-queue.ts';
import { SpareBuffers } from './buffer-pool.ts';

/**
 * The same options as for a partition queue, except that `identify`, the callback that supplies the
 * producer id, is optional. By default, the id is requested from a broker.
 */
export type RecordAccumulatorOptions = Omit<PartitionQueueOptions, 'identify'> &
  Partial<Pick<PartitionQueueOptions, 'identify'>>;

export class RecordAccumulator {
  private readonly options: PartitionQueueOptions;
  private readonly accumulator = new Map<string, Map<number, PartitionQueue>>();
  private identity: Promise<ProducerIdentity> | undefined;

  constructor(options: RecordAccumulatorOptions) {
    const spares = new SpareBuffers();
    this.options = { identify: (spentId) => this.identify(spentId), spares, ...options };
  }

  to(topic: string, partition: number): PartitionQueue {
    const accumulator = this.accumulator.get(topic) ?? new Map<number, PartitionQueue>();
    this.accumulator.set(topic, accumulator);
    const partitionQueue =
      accumulator.get(partition) ?? new PartitionQueue(topic, partition, this.options);
    accumulator.set(partition, partitionQueue);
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
    this.identity = undefined;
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
