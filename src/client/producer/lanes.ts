/** The lanes of one producer, one for each partition that it writes to, and the producer id that they share. */
import type { ProducerIdentity } from '../../broker/api.ts';
import { type LaneOptions, PartitionLane } from './partition-lane.ts';
import { SpareBuffers } from './spare-buffers.ts';

/** Without `identify`, the lanes ask a broker for their producer id. */
export type LanesOptions = Omit<LaneOptions, 'identify'> & Partial<Pick<LaneOptions, 'identify'>>;

export class Lanes {
  private readonly options: LaneOptions;
  private readonly lanes = new Map<string, Map<number, PartitionLane>>();
  private identity: Promise<ProducerIdentity> | undefined;

  constructor(options: LanesOptions) {
    const spares = new SpareBuffers();
    this.options = { identify: (spentId) => this.identify(spentId), spares, ...options };
  }

  to(topic: string, partition: number): PartitionLane {
    const lanes = this.lanes.get(topic) ?? new Map<number, PartitionLane>();
    this.lanes.set(topic, lanes);
    const lane = lanes.get(partition) ?? new PartitionLane(topic, partition, this.options);
    lanes.set(partition, lane);
    return lane;
  }

  /** Sends what is queued without waiting for more. */
  flush(): void {
    for (const lane of this.all()) lane.flush();
  }

  /** What is not written yet fails. New lanes can be opened afterwards. */
  close(error: Error): void {
    for (const lane of this.all()) lane.close(error);
    this.lanes.clear();
    this.identity = undefined;
  }

  private all(): PartitionLane[] {
    return [...this.lanes.values()].flatMap((lanes) => [...lanes.values()]);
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
