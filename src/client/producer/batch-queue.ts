/** What a lane has not sent yet, as batches. Only the last one takes records. */
import type { Clock } from '../../platform/clock.ts';
import { type NewRecord, recordBytesMax } from '../../record/batch-builder.ts';
import { BATCH_HEADER_BYTES } from '../../record/batch-header.ts';
import type { RecordMetadata } from '../types/producer.ts';
import { OutboxBatch, type SendOptions } from './outbox-batch.ts';
import type { PartOwner } from './part.ts';
import type { SpareBuffers } from './spare-buffers.ts';

export interface BatchQueueOptions {
  readonly clock: Clock;
  readonly lingerMs: number;
  readonly batchBytes: number;
  /** How many batches of this partition have no answer yet. */
  readonly inFlight: () => number;
  readonly spares?: SpareBuffers;
}

const CAPACITY_BYTES_MIN = 1024;
/**
 * Smaller batches wait for the answer to the one before, so that they grow. From here on the brokers can work on one while
 * the next is made, and a request costs little beside its records.
 */
const PIPELINED_BYTES = 16 * 1024;
/**
 * If one batch took everything there is, the brokers would wait while the client makes the next one, and then the client for
 * them. So the first few are smaller.
 */
const FIRST_BATCHES = 3;
const FIRST_BATCH_BYTES = 64 * 1024;

export function bytesMaxOf(records: readonly NewRecord[]): number {
  let bytes = 0;
  for (const record of records) bytes += recordBytesMax(record);
  return bytes;
}

export class BatchQueue {
  private readonly partition: number;
  private readonly options: BatchQueueOptions;
  private readonly batches: OutboxBatch[] = [];
  private batchBytesMax: number;
  private isFlushing = false;
  /** The size of the batch that left last: the next one may become as large. */
  private lastBytes = 0;

  constructor(partition: number, options: BatchQueueOptions) {
    this.partition = partition;
    this.options = options;
    this.batchBytesMax = options.batchBytes;
  }

  get head(): OutboxBatch | undefined {
    return this.batches[0];
  }

  add(records: readonly NewRecord[], options: SendOptions, owner: PartOwner): void {
    const last = this.batches.at(-1);
    let batch = last?.takes(options) ? last : this.open(options, records, 0);
    let firstIndex = batch.recordsCount;
    let metadata: RecordMetadata | undefined = owner.addPartition(this.partition);
    let firstAdded = 0;
    for (let at = 0; at < records.length; at += 1) {
      const record = records[at]!;
      const recordBytes = recordBytesMax(record);
      if (batch.recordsCount > 0 && batch.sizeBytes + recordBytes > batch.bytesMax) {
        if (batch.recordsCount > firstIndex) {
          batch.endPart(owner, metadata, firstAdded, firstIndex);
          firstAdded = at;
          metadata = undefined;
        }
        batch = this.open(options, records, at);
        firstIndex = 0;
      }
      batch.append(record);
      if (options.isTraced === true) batch.isTraced = true;
    }
    batch.endPart(owner, metadata, firstAdded, firstIndex);
  }

  shift(): OutboxBatch | undefined {
    const batch = this.batches.shift();
    const { sizeBytes = 0, bytesMax = 0 } = batch ?? {};
    // One of the first few that is full says nothing about the larger ones behind it.
    const wasCutShort = bytesMax < this.batchBytesMax && sizeBytes * 2 > bytesMax;
    if (!wasCutShort || sizeBytes > this.lastBytes) this.lastBytes = sizeBytes;
    if (this.batches.length === 0) this.isFlushing = false;
    return batch;
  }

  takeAll(): OutboxBatch[] {
    return this.batches.splice(0);
  }

  /** Sends the present records without waiting for more. */
  flush(): void {
    this.isFlushing = this.batches.length > 0;
  }

  /** 0: the head may go. Else how long it waits at most; undefined: until nothing is in flight any more. */
  waitMs(isIdle: boolean): number | undefined {
    const { head } = this;
    if (head === undefined) return undefined;
    const isFull = this.batches.length > 1 || head.sizeBytes >= head.bytesMax;
    if (isFull || this.isFlushing) return 0;
    const { lingerMs, clock } = this.options;
    if (lingerMs === 0) return isIdle || head.sizeBytes >= PIPELINED_BYTES ? 0 : undefined;
    return Math.max(Math.ceil(head.openedAt + lingerMs - clock.monotonic()), 0);
  }

  /** The topic takes no batches of this size. */
  limitTo(bytes: number): void {
    this.batchBytesMax = Math.min(this.batchBytesMax, bytes);
  }

  /**
   * For the records from `first` on. A buffer that grows is copied, and leaves the smaller ones to the garbage collector, so it
   * begins with room for what is there.
   */
  private open(options: SendOptions, records: readonly NewRecord[], first: number): OutboxBatch {
    const { clock, lingerMs, inFlight, spares } = this.options;
    const isFirst = lingerMs === 0 && inFlight() + this.batches.length < FIRST_BATCHES;
    const bytesMax = Math.min(this.batchBytesMax, isFirst ? FIRST_BATCH_BYTES : Infinity);
    let bytes = 0;
    // More than half of the most is as good as all.
    for (let at = first; at < records.length && bytes * 2 <= bytesMax; at += 1) {
      bytes += recordBytesMax(records[at]!);
    }
    const expected = Math.max(bytes + BATCH_HEADER_BYTES, this.lastBytes, CAPACITY_BYTES_MIN);
    const capacityBytes = expected * 2 > bytesMax ? bytesMax : expected;
    const batch = new OutboxBatch(options, {
      openedAt: clock.monotonic(),
      bytesMax,
      capacityBytes,
      spares,
    });
    this.batches.push(batch);
    return batch;
  }
}
