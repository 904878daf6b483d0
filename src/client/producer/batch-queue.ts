/**
 * The producer's queue of unsent batches for one partition. New records are added only to the last
 * batch.
 */
import type { Clock } from '../../platform/clock.ts';
import { type NewRecord, recordBytesMax } from '../../record/batch-builder.ts';
import { BATCH_HEADER_BYTES } from '../../record/batch-header.ts';
import type { RecordMetadata } from '../types/producer.ts';
import { ProducerBatch, type SendOptions } from './producer-batch.ts';
import type { SliceOwner } from './batch-result.ts';
import type { BufferPool } from './buffer-pool.ts';
import type { DeliveryOwner } from './delivery.ts';
import { type SingleSend, SingleSends } from './single-sends.ts';

export interface BatchQueueOptions {
  readonly clock: Clock;
  readonly lingerMs: number;
  readonly batchBytes: number;
  readonly deadlineMs?: number;
  /** The number of this partition's batches that have no response yet. */
  readonly inFlight: () => number;
  /** True if other partitions keep the brokers busy. */
  readonly isBusy: () => boolean;
  readonly spares?: BufferPool;
}

const CAPACITY_BYTES_MIN = 1024;
/**
 * The batch size at which pipelining starts. A smaller batch waits for the previous batch's
 * response (but see batch-pacer.ts), so that it can grow. A batch of at least this size does not
 * wait, because its per-request overhead is small and the brokers can process it while the client
 * builds the next one.
 */
const PIPELINED_BYTES = 16 * 1024;
/**
 * The first few batches of a burst are kept small, so that the brokers can process one while the
 * client builds the next. With one large batch, each side would sit idle while the other works. A
 * new batch is limited to FIRST_BATCH_BYTES if the partition has fewer than FIRST_BATCHES batches
 * queued or in flight.
 */
const FIRST_BATCHES = 3;
const FIRST_BATCH_BYTES = 64 * 1024;
/** Replaces both sizes above while the brokers are busy anyway, when small batches only cost CPU. */
const BUSY_BATCH_BYTES = 256 * 1024;
const SMALL_BATCH_BYTES = 32 * 1024;

export function bytesMaxOf(records: readonly NewRecord[]): number {
  let bytes = 0;
  for (const record of records) bytes += recordBytesMax(record);
  return bytes;
}

export class BatchQueue {
  private readonly partition: number;
  private readonly options: BatchQueueOptions;
  private readonly batches: ProducerBatch[] = [];
  private batchBytesMax: number;
  private isFlushing = false;
  /** The size of the last batch sent, used to estimate the next one. */
  private lastBytes = 0;

  constructor(partition: number, options: BatchQueueOptions) {
    this.partition = partition;
    this.options = options;
    this.batchBytesMax = options.batchBytes;
  }

  get head(): ProducerBatch | undefined {
    return this.batches[0];
  }

  add(records: readonly NewRecord[], options: SendOptions, owner: SliceOwner): void {
    let batch = this.tailFor(options, owner.startedMs) ?? this.open(options, records, 0);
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

  /** Adds the only record of a send. */
  addSingle(record: NewRecord, send: SingleSend, owner: DeliveryOwner): Promise<RecordMetadata[]> {
    const { topic, bytes, options, startedMs } = send;
    const tail = this.tailFor(options, startedMs);
    const fits = tail !== undefined && tail.sizeBytes + bytes <= tail.bytesMax;
    const batch = fits ? tail : this.open(options, [record], 0);
    batch.append(record);
    batch.singleSends += 1;
    const last = batch.parts.at(-1)?.owner;
    if (last instanceof SingleSends) {
      batch.extendPart();
      return last.add(send);
    }
    const sends = new SingleSends(topic, this.partition, startedMs, owner);
    batch.endPart(sends, undefined, 0, batch.recordsCount - 1);
    return sends.add(send);
  }

  /**
   * The last batch, if it takes more records. A batch expires with its oldest record. During an outage,
   * later records go into a new batch, so that they lose at most a tenth of their delivery timeout.
   */
  private tailFor(options: SendOptions, startedMs = 0): ProducerBatch | undefined {
    const { lingerMs, deadlineMs = Infinity } = this.options;
    const last = this.batches.at(-1);
    if (last === undefined || !last.takes(options)) return undefined;
    return startedMs - last.timedFrom > Math.max(lingerMs, deadlineMs / 10) ? undefined : last;
  }

  /** True if nothing urges the first batch, and more records would make it noticeably cheaper. */
  get mayHeadGrow(): boolean {
    const { batches, isFlushing, options } = this;
    if (batches.length !== 1 || isFlushing || options.lingerMs > 0) return false;
    const { sizeBytes, bytesMax, singleSends } = batches[0]!;
    return singleSends > 0 && sizeBytes < Math.min(bytesMax, SMALL_BATCH_BYTES);
  }

  shift(): ProducerBatch | undefined {
    const batch = this.batches.shift();
    const { sizeBytes = 0, bytesMax = 0 } = batch ?? {};
    // The next batch's buffer is sized from `lastBytes`. The first batches of a burst have a
    // reduced size limit (see `open`), so they can be small even under heavy load. If such a batch
    // is more than half full, do not let it lower `lastBytes`.
    const wasCutShort = bytesMax < this.batchBytesMax && sizeBytes * 2 > bytesMax;
    if (!wasCutShort || sizeBytes > this.lastBytes) this.lastBytes = sizeBytes;
    if (this.batches.length === 0) this.isFlushing = false;
    return batch;
  }

  takeAll(): ProducerBatch[] {
    return this.batches.splice(0);
  }

  /** Sends the queued records without waiting for more. */
  flush(): void {
    this.isFlushing = this.batches.length > 0;
  }

  /**
   * Returns the remaining linger time of the first batch, or 0 if the batch can be sent now.
   * Returns undefined if the queue is empty. `smallWaitMs` is how long a small batch must wait
   * because of those in flight, and is Infinity if it must wait for their responses.
   */
  waitMs(smallWaitMs: number): number | undefined {
    const { head } = this;
    if (head === undefined) return undefined;
    const isFull = this.batches.length > 1 || head.sizeBytes >= head.bytesMax;
    if (isFull || this.isFlushing) return 0;
    const { lingerMs, clock } = this.options;
    if (lingerMs === 0) return head.sizeBytes >= this.unlessBusy(PIPELINED_BYTES) ? 0 : smallWaitMs;
    return Math.max(Math.ceil(head.openedAt + lingerMs - clock.monotonic()), 0);
  }

  private unlessBusy(bytes: number): number {
    return this.options.isBusy() ? BUSY_BATCH_BYTES : bytes;
  }

  /** Lowers the batch size after the topic has rejected a batch as too large. */
  limitTo(bytes: number): void {
    this.batchBytesMax = Math.min(this.batchBytesMax, bytes);
  }

  /**
   * Opens a batch for the records from index `first` on. The buffer is sized for them up front,
   * because growing it copies data and creates garbage.
   */
  private open(options: SendOptions, records: readonly NewRecord[], first: number): ProducerBatch {
    const { clock, lingerMs, inFlight, spares } = this.options;
    const isFirst = lingerMs === 0 && inFlight() + this.batches.length < FIRST_BATCHES;
    const bytesMax = Math.min(
      this.batchBytesMax,
      isFirst ? this.unlessBusy(FIRST_BATCH_BYTES) : Infinity,
    );
    let bytes = 0;
    // Stop adding up record sizes once they exceed half of `bytesMax`, because the buffer is then
    // allocated at the full `bytesMax` anyway.
    for (let at = first; at < records.length && bytes * 2 <= bytesMax; at += 1) {
      bytes += recordBytesMax(records[at]!);
    }
    const likeLast = Math.floor(this.lastBytes * 1.5);
    const expected = Math.max(bytes + BATCH_HEADER_BYTES, likeLast, CAPACITY_BYTES_MIN);
    const capacityBytes = expected * 2 > bytesMax ? bytesMax : expected;
    const batch = new ProducerBatch(options, {
      openedAt: clock.monotonic(),
      bytesMax,
      capacityBytes,
      spares,
    });
    this.batches.push(batch);
    return batch;
  }
}
