/**
 * One outgoing batch. It accepts records until it is finished. After that, only its producer epoch
 * and sequence number can change, which happens if the producer has to restart its sequence before
 * resending the batch.
 */
import { invariant } from '../../base/invariant.ts';
import type { Acks } from '../../api/broker-api.ts';
import type { TransactionClaim } from '../../model/transaction-types.ts';
import { BatchBuilder, type NewRecord } from '../../record/batch-builder.ts';
import type { BatchProducer } from '../../record/batch-header.ts';
import type { CompressionTypes } from '../kafkajs-enums.ts';
import type { RecordMetadata } from '../types/producer.ts';
import type { Outcome, BatchSlice, SliceOwner } from './batch-result.ts';
import type { BufferPool } from './buffer-pool.ts';

/** The options that all records of a batch share. */
export interface SendOptions {
  readonly acks: Acks;
  /** Undefined if the application has not set it. */
  readonly timeoutMs: number | undefined;
  readonly compression: CompressionTypes;
  /** The batch carries a producer id and a sequence. */
  readonly isIdempotent: boolean;
  /**
   * Requests a timing trace in the produce response. Traced and untraced records can share a batch.
   */
  readonly isTraced?: boolean;
  /**
   * The transaction that the batch belongs to. All batches in a partition queue have the same
   * transaction, because each transaction has its own queues.
   */
  readonly transaction?: TransactionClaim;
}

export class ProducerBatch {
  readonly options: SendOptions;
  readonly openedAt: number;
  /** The size up to which the batch accepts records. A single record may be larger. */
  readonly bytesMax: number;
  readonly parts: BatchSlice[] = [];
  /** The encoded batch. */
  bytes: Uint8Array | undefined;
  /**
   * True once the batch is ready to send: it is encoded and, if the producer is idempotent, it has
   * a sequence number.
   */
  isSealed = false;
  isAwaitingResponse = false;
  /** True if it was in flight at its deadline, and got more time for the response. */
  isOverdue = false;
  /** When the batch was last sent, on the monotonic clock. */
  sentAt = 0;
  /** The time from which the delivery timeout is measured, on the monotonic clock. */
  timedFrom: number;
  isTraced = false;
  /** The number of sends that have only one record, and have it in this batch. */
  singleSends = 0;
  /** True if an attempt had an unknown outcome, so the batch may have been written. */
  hasUnknownOutcome = false;
  failedAttempts = 0;
  /**
   * The error of the last attempt. Undefined before the first attempt, and after `startAgain` has
   * reset the batch.
   */
  error: Error | undefined;
  /** True if the batch was rejected with `error` and will not be retried. */
  isRefused = false;
  /** True once the senders have the outcome. A batch that expired in flight is still queued then. */
  isSettled = false;
  private builder: BatchBuilder | undefined;
  private count = 0;
  private readonly spares: BufferPool | undefined;
  /** The buffer that was most recently taken from `spares`, the pool of reusable buffers. */
  private buffer: Uint8Array | undefined;

  constructor(
    options: SendOptions,
    {
      openedAt,
      bytesMax,
      capacityBytes,
      spares,
    }: Pick<ProducerBatch, 'openedAt' | 'bytesMax'> & {
      readonly capacityBytes: number;
      readonly spares?: BufferPool | undefined;
    },
  ) {
    this.options = options;
    this.openedAt = openedAt;
    this.timedFrom = openedAt;
    this.bytesMax = bytesMax;
    // Only uncompressed batches use the buffer pool. A pooled buffer is held until the response
    // arrives, but a compressed batch needs its buffer only until the records have been compressed.
    this.spares = options.compression === 0 ? spares : undefined;
    const allocate = (bytes: number): Uint8Array =>
      (this.buffer = this.spares?.take(bytes)) ?? new Uint8Array(bytes);
    const plain = { capacityBytes, allocate };
    this.builder = new BatchBuilder(
      options.transaction ? { ...plain, kind: 'transactional' } : plain,
    );
  }

  get recordsCount(): number {
    return this.count;
  }

  get sizeBytes(): number {
    return this.builder?.sizeBytes ?? this.bytes?.length ?? 0;
  }

  append(record: NewRecord): void {
    invariant(this.builder !== undefined, 'a finished batch accepts no records');
    this.builder.append(record);
    this.count += 1;
  }

  /**
   * Registers `owner` to be notified of this batch's outcome. Call this after appending the owner's
   * records. `firstIndex` is the index of the first of those records in this batch.
   */
  endPart(
    owner: SliceOwner,
    metadata: RecordMetadata | undefined,
    firstAdded: number,
    firstIndex: number,
  ): void {
    owner.sliceAdded();
    this.timedFrom = Math.min(this.timedFrom, owner.startedMs ?? Infinity);
    const recordsCount = this.count - firstIndex;
    this.parts.push({ owner, metadata, firstAdded, firstIndex, recordsCount });
  }

  /** Adds the record that was appended last to the last slice. */
  extendPart(): void {
    this.parts.at(-1)!.recordsCount += 1;
  }

  takes(options: SendOptions): boolean {
    const mine = this.options;
    return (
      this.builder !== undefined &&
      mine.acks === options.acks &&
      mine.timeoutMs === options.timeoutMs &&
      mine.compression === options.compression &&
      mine.isIdempotent === options.isIdempotent
    );
  }

  /** Finishes the batch without compression. */
  finish(producer?: BatchProducer): Uint8Array {
    invariant(this.builder !== undefined, 'a batch is finished once');
    this.bytes = this.builder.finish(producer);
    this.builder = undefined;
    return this.bytes;
  }

  /**
   * Resets the batch so that it is sent again with a new sequence number. Call this only if the
   * batch is certainly not in the log and never will be.
   */
  startAgain(): void {
    this.isSealed = false;
    this.hasUnknownOutcome = false;
    this.error = undefined;
  }

  refuse(error: Error): void {
    this.error = error;
    this.isRefused = true;
  }

  settle(outcome: Outcome, partition: number): void {
    this.isSettled = true;
    for (const part of this.parts) part.owner.settle(part, outcome, partition);
    // Reuse the buffer only if the first attempt succeeded, because the response proves that the
    // broker has read all bytes. After a failed attempt, another socket may still reference the
    // buffer.
    if (outcome.kind !== 'written' || this.failedAttempts > 0 || this.buffer === undefined) return;
    this.spares?.giveBack(this.buffer);
    this.buffer = undefined;
  }
}
