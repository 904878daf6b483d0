/**
 * One batch on its way. At first it takes records. When it is finished, its bytes no longer change, except for the
 * producer's epoch and sequence if it has to start again.
 */
import { invariant } from '../../base/invariant.ts';
import type { Acks } from '../../broker/api.ts';
import type { TransactionClaim } from '../../model/transactions.ts';
import { BatchBuilder, type NewRecord } from '../../record/batch-builder.ts';
import type { BatchProducer } from '../../record/batch-header.ts';
import type { CompressionTypes } from '../constants.ts';
import type { RecordMetadata } from '../types/producer.ts';
import type { Outcome, Part, PartOwner } from './part.ts';
import type { SpareBuffers } from './spare-buffers.ts';

/** What all records of a batch have in common. */
export interface SendOptions {
  readonly acks: Acks;
  readonly timeoutMs: number;
  readonly compression: CompressionTypes;
  /** The batch carries a producer id and a sequence. */
  readonly isIdempotent: boolean;
  /** The receipt is to say where the time went. Records with and without this share batches. */
  readonly isTraced?: boolean;
  /** The same for all batches of a lane: each transaction has its own lanes. */
  readonly transaction?: TransactionClaim;
}

export class OutboxBatch {
  readonly options: SendOptions;
  readonly openedAt: number;
  /** The size up to which the batch takes records; a single record may be larger. */
  readonly bytesMax: number;
  readonly parts: Part[] = [];
  /** The encoded batch. */
  bytes: Uint8Array | undefined;
  /** Ready to be sent, with a sequence if it is to have one. */
  isSealed = false;
  isAwaitingAnswer = false;
  /** The last time, on the monotonic clock. */
  sentAt = 0;
  /** Since when its delivery may take no longer than the time-out. */
  timedFrom: number;
  isTraced = false;
  /** An attempt of unknown outcome was made: it may have been written. */
  isInDoubt = false;
  failedAttempts = 0;
  /** The error of the last attempt. Undefined before the first one and after a new start. */
  error: Error | undefined;
  /** `error` is the last word. */
  isRefused = false;
  private builder: BatchBuilder | undefined;
  private count = 0;
  private readonly spares: SpareBuffers | undefined;
  /** The latest one from the spares. */
  private buffer: Uint8Array | undefined;

  constructor(
    options: SendOptions,
    {
      openedAt,
      bytesMax,
      capacityBytes,
      spares,
    }: Pick<OutboxBatch, 'openedAt' | 'bytesMax'> & {
      readonly capacityBytes: number;
      readonly spares?: SpareBuffers | undefined;
    },
  ) {
    this.options = options;
    this.openedAt = openedAt;
    this.timedFrom = openedAt;
    this.bytesMax = bytesMax;
    // The buffer of a batch that is compressed is garbage long before the answer.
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
    invariant(this.builder !== undefined, 'a finished batch takes no records');
    this.builder.append(record);
    this.count += 1;
  }

  /** What was appended since `firstIndex` is one part. */
  endPart(
    owner: PartOwner,
    metadata: RecordMetadata | undefined,
    firstAdded: number,
    firstIndex: number,
  ): void {
    owner.partAdded();
    const recordsCount = this.count - firstIndex;
    this.parts.push({ owner, metadata, firstAdded, firstIndex, recordsCount });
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
   * Call this only if the batch is certainly not in the log and never will be. It starts again with another sequence.
   */
  startAgain(): void {
    this.isSealed = false;
    this.isInDoubt = false;
    this.error = undefined;
  }

  refuse(error: Error): void {
    this.error = error;
    this.isRefused = true;
  }

  settle(outcome: Outcome): void {
    for (const part of this.parts) part.owner.settle(part, outcome);
    // A broker has answered, so it has read all bytes. But an attempt that failed may still wait in another socket.
    if (outcome.kind !== 'written' || this.failedAttempts > 0 || this.buffer === undefined) return;
    this.spares?.giveBack(this.buffer);
    this.buffer = undefined;
  }
}
