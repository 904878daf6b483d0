/**
 * Consecutive sends of one record each to one batch. They share a promise, whose reactions run in the
 * order of the sends, so one callback can tell them apart by counting.
 */
import type { RecordMetadata } from '../types/producer.ts';
import type { BatchSlice, Outcome, SliceOwner } from './batch-result.ts';
import { type Delivery, type DeliveryOwner, metadataOf } from './delivery.ts';
import type { SendOptions } from './producer-batch.ts';
import type { Space } from './send-buffer.ts';
import { naming, throwWithCallers } from './send-errors.ts';

export interface SingleSend extends Space {
  readonly topic: string;
  readonly options: SendOptions;
  readonly startedMs: number;
}

interface Settled {
  readonly slice: BatchSlice;
  readonly outcome: Outcome;
}

export class SingleSends implements SliceOwner, Delivery {
  readonly startedMs: number;
  bytes = 0;
  callBytes = 0;
  readonly topic: string;
  private readonly partition: number;
  private readonly owner: DeliveryOwner;
  private readonly promise: Promise<void>;
  private resolve!: () => void;
  /** There are several if the batch has been split. Sorted once all have an outcome, last first. */
  private readonly settled: Settled[] = [];
  private openSlices = 0;
  private answered = 0;

  constructor(topic: string, partition: number, startedMs: number, owner: DeliveryOwner) {
    this.topic = topic;
    this.partition = partition;
    this.startedMs = startedMs;
    this.owner = owner;
    this.promise = new Promise((resolve) => (this.resolve = resolve));
    owner.began(this);
  }

  add({ bytes, callBytes }: Space): Promise<RecordMetadata[]> {
    this.bytes += bytes;
    this.callBytes += callBytes;
    return this.promise.then(this.answerNext);
  }

  end(): Promise<void> {
    return this.promise;
  }

  addPartition(): undefined {}

  sliceAdded(): void {
    this.openSlices += 1;
  }

  settle(slice: BatchSlice, outcome: Outcome): void {
    this.settled.push({ slice, outcome });
    if ((this.openSlices -= 1) > 0) return;
    this.settled.sort((a, b) => b.slice.firstAdded - a.slice.firstAdded);
    this.owner.ended(this);
    this.resolve();
  }

  private readonly answerNext = (): RecordMetadata[] => {
    const { slice, outcome } = this.settled.at(-1)!;
    const index = this.answered - slice.firstAdded;
    this.answered += 1;
    if (index === slice.recordsCount - 1) this.settled.pop();
    const { topic, partition } = this;
    if (outcome.kind === 'written') {
      return [metadataOf(topic, partition, outcome.receipt, slice.firstIndex + index)];
    }
    const { error, rejected } = outcome;
    const place = { topic, partition, messageIndex: 0 };
    return throwWithCallers(rejected ? naming(error, place, rejected.key) : error);
  };
}
