/** The lanes of one producer, one for each partition that it writes to, and the producer id that they share. */
import type { ProducerIdentity } from '../../broker/api.ts';
import { type PartitionQueueOptions, PartitionQueue } from './partition-queue.ts';
import { SpareBuffers } from './spare-buffers.ts';

/** Without `identify`, the lanes ask a broker for their producer id. */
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

  /** Sends what is queued without waiting for more. */
  flush(): void {
    for (const partitionQueue of this.all()) partitionQueue.flush();
  }

  /** What is not written yet fails. New lanes can be opened afterwards. */
  close(error: Error): void {
    for (const partitionQueue of this.all()) partitionQueue.close(error);
    this.accumulator.clear();
    this.identity = undefined;
  }

  private all(): PartitionQueue[] {
    return [...this.accumulator.values()].flatMap((accumulator) => [...accumulator.values()]);
  }

  /** One producer id for all partitions, until it is spent for one of them. */
  private async identify(spentId: number | undefined): Promise<ProducerIdentity> {
    const known = this.identity;
    const identity = await known;
    if (identity !== undefined && identity.producerId !== spentId) return identity;
    // Another partition may have asked meanwhile.
    if (this.identity === known) this.identity = undefined;
    return await (this.identity ??= this.askIdentity());
  }

  /** The lanes try again, and know when a batch has waited too long. */
  private askIdentity(): Promise<ProducerIdentity> {
    const { cluster } = this.options;
    const asked = cluster.request('InitProducerId', (broker) => broker.initProducerId(), {
      retry: false,
    });
    asked.catch(() => {
      if (this.identity === asked) this.identity = undefined;
    });
    return asked;
  }
}
