/** Selects the group protocol that a consumer uses. */
import type { OffsetToCommit } from '../../api/group/requests.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { ConsumerConfig } from '../types/consumer.ts';
import type { Offsets } from '../types/producer.ts';
import { ClassicOwnership } from './classic-ownership.ts';
import type { OwnedPartitions } from './owned-partitions.ts';
import { IncrementalOwnership } from './consumer-protocol/incremental-ownership.ts';
import type { Ownership, OwnershipOptions } from './partition-assignment-interface.ts';
import type { TopicsChange } from './subscribed-topics.ts';

export function checkProtocol({ groupProtocol }: ConsumerConfig): void {
  if (['consumer', 'classic'].includes(groupProtocol ?? 'classic')) return;
  throw new KafkaJSNonRetriableError(
    `Invalid groupProtocol '${String(groupProtocol)}': it must be 'consumer' or 'classic'.`,
  );
}

export function groupOwnership(options: OwnershipOptions): Ownership {
  const { groupProtocol, partitionAssigners } = options.config;
  const isNew = groupProtocol === 'consumer' && !partitionAssigners;
  return isNew ? new NewOrClassic(options) : new ClassicOwnership(options);
}

/**
 * Uses the new consumer protocol (KIP-848), and falls back to the classic one if the brokers or the
 * group do not support it. The next time that the consumer is started, it tries the new protocol
 * again.
 */
class NewOrClassic implements Ownership {
  private current: Ownership;
  private classicStart: Promise<void> | undefined;

  constructor(options: OwnershipOptions) {
    this.current = new IncrementalOwnership(options, (reason) => {
      options.context.logger.info('Using the classic group protocol', { reason });
      this.current = new ClassicOwnership(options);
      this.classicStart = this.current.start();
    });
  }

  get consumption(): OwnedPartitions | undefined {
    return this.current.consumption;
  }

  get offsets(): Ownership['offsets'] {
    return this.current.offsets;
  }

  async start(): Promise<void> {
    await this.current.start();
    await this.classicStart;
  }

  stop(failure?: string): Promise<void> {
    return this.current.stop(failure);
  }

  awaits(tp: TopicPartition): boolean {
    return this.current.awaits(tp);
  }

  topicsChanged(change: TopicsChange): void {
    this.current.topicsChanged(change);
  }

  commitIfDue(): Promise<void> {
    return this.current.commitIfDue();
  }

  autoCommitIfDue(): Promise<void> | undefined {
    return this.current.autoCommitIfDue();
  }

  commit(offsets: readonly OffsetToCommit[]): Promise<void> {
    return this.current.commit(offsets);
  }

  commitResolved(): Promise<void> {
    return this.current.commitResolved();
  }

  uncommittedOffsets(): Offsets {
    return this.current.uncommittedOffsets();
  }
}
