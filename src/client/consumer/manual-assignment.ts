/** A consumer without a group. It chooses its own partitions, and its offsets are not stored. */
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Offsets } from '../types/producer.ts';
import type { OwnedPartitions, PartitionStart } from './owned-partitions.ts';
import type {
  Ownership,
  OwnershipHost,
  OwnershipOptions,
} from './partition-assignment-interface.ts';
import { TopicPartitionMap } from './topic-partition-map.ts';

export class ManualAssignment implements Ownership {
  private readonly host: OwnershipHost;
  readonly offsets = undefined;
  consumption: OwnedPartitions | undefined;

  constructor({ host }: OwnershipOptions) {
    this.host = host;
  }

  awaits(): boolean {
    return false;
  }

  async start(): Promise<void> {
    const { assigned, topics } = this.host;
    const partitions =
      assigned ?? topics.partitions.map((tp) => ({ tp, start: topics.startOf(tp.topic) }));
    const starts = partitions.map(({ tp, start }) => ({
      tp,
      start: this.host.takeSeek(tp) ?? start,
    }));
    this.host.dropSeeks();
    this.consumption = this.host.consume(starts, () => undefined);
  }

  async stop(): Promise<void> {
    await this.consumption?.stop();
    this.consumption = undefined;
  }

  /**
   * Drops deleted topics that a pattern had matched, and starts consuming any new partitions. Those
   * are read from the beginning, because they did not exist when the consumer subscribed.
   */
  topicsChanged(): void {
    const { consumption, host } = this;
    if (consumption === undefined || host.assigned !== undefined) return;
    const deleted = consumption.partitions.filter(({ topic }) => !host.topics.has(topic));
    void consumption.release(deleted, 0);
    consumption.remove(deleted);
    const known = new TopicPartitionMap<true>();
    for (const tp of consumption.partitions) known.set(tp, true);
    const added = host.topics.partitions.filter((tp) => !known.has(tp));
    const starts: PartitionStart[] = added.map((tp) => ({ tp, start: 'earliest' }));
    consumption.add(starts);
  }

  async commitIfDue(): Promise<void> {}

  autoCommitIfDue(): undefined {}

  async commitResolved(): Promise<void> {}

  async commit(): Promise<void> {
    throw new KafkaJSNonRetriableError(
      'A consumer without a group cannot commit offsets; set groupId, or store the offsets yourself.',
    );
  }

  uncommittedOffsets(): Offsets {
    return { topics: [] };
  }
}
