/** Tracks one `send` to one topic until every batch with its records has an outcome. */
import type { RecordMetadata } from '../types/producer.ts';
import type { Outcome, BatchSlice, SliceOwner } from './batch-result.ts';
import { type Delivery, type DeliveryOwner, metadataOf } from './delivery.ts';
import type { Space } from './send-buffer.ts';
import { naming } from './send-errors.ts';

export interface PendingSendOptions extends Space {
  readonly topic: string;
  readonly isTraced: boolean;
  readonly startedMs: number;
  /** The partition of each message. */
  readonly partitions: readonly number[];
}

export class PendingSend implements SliceOwner, Delivery {
  readonly options: PendingSendOptions;
  readonly topic: string;
  readonly bytes: number;
  readonly callBytes: number;
  readonly startedMs: number;
  /**
   * Resolves with the metadata for each partition that was written to, in the order of the
   * `addPartition` calls.
   */
  readonly promise: Promise<RecordMetadata[]>;
  private readonly owner: Pick<DeliveryOwner, 'ended'>;
  private readonly metadata: RecordMetadata[] = [];
  private resolve!: (metadata: RecordMetadata[]) => void;
  private reject!: (error: Error) => void;
  private watchers: (() => void)[] | undefined;
  private openParts = 0;
  private error: Error | undefined;
  private failures: Map<number, Error> | undefined;

  constructor(options: PendingSendOptions, owner: Pick<DeliveryOwner, 'ended'>) {
    this.options = options;
    this.topic = options.topic;
    this.bytes = options.bytes;
    this.callBytes = options.callBytes;
    this.startedMs = options.startedMs;
    this.owner = owner;
    this.promise = new Promise((resolve, reject) => {
      this.resolve = resolve;
      this.reject = reject;
    });
  }

  /**
   * Resolves when the `send` has succeeded or failed, and never rejects. The caller of `send` must
   * still handle a failure.
   */
  end(): Promise<void> {
    return new Promise((resolve) => (this.watchers ??= []).push(resolve));
  }

  /** Adds a partition to the result of this `send`, and returns its metadata entry. */
  addPartition(partition: number): RecordMetadata {
    const metadata: RecordMetadata = {
      topicName: this.options.topic,
      partition,
      errorCode: 0,
    };
    this.metadata.push(metadata);
    return metadata;
  }

  sliceAdded(): void {
    this.openParts += 1;
  }

  failureIn(partition: number): Error | undefined {
    return this.failures?.get(partition);
  }

  settle(part: BatchSlice, outcome: Outcome, partition: number): void {
    if (outcome.kind === 'failed') this.fail(part, outcome, partition);
    else if (part.metadata !== undefined) this.note(part.metadata, part, outcome);
    this.openParts -= 1;
    if (this.openParts > 0) return;
    this.owner.ended(this);
    if (this.error === undefined) this.resolve(this.metadata);
    else this.reject(this.error);
    for (const watcher of this.watchers ?? []) watcher();
  }

  private fail(
    { firstAdded }: BatchSlice,
    { error, rejected }: Outcome & { kind: 'failed' },
    partition: number,
  ): void {
    (this.failures ??= new Map()).set(partition, error);
    if (this.error !== undefined || rejected === undefined) return void (this.error ??= error);
    const { topic, partitions } = this.options;
    const indexes = [...partitions.keys()].filter((at) => partitions[at] === partition);
    const messageIndex = indexes[firstAdded + rejected.index]!;
    this.error = naming(error, { topic, partition, messageIndex }, rejected.key);
  }

  /** Copies the offsets from the broker's receipt into a partition's result. */
  private note(
    metadata: RecordMetadata,
    { firstIndex }: BatchSlice,
    { receipt }: Outcome & { kind: 'written' },
  ): void {
    if (receipt === undefined || receipt.waitedFor === 'sent') return;
    Object.assign(
      metadata,
      metadataOf(metadata.topicName, metadata.partition, receipt, firstIndex),
    );
    if (this.options.isTraced && receipt.trace !== undefined) metadata.trace = receipt.trace;
  }
}
