import type { ProduceReceipt } from '../../api/broker-api.ts';
import type { RecordMetadata } from '../types/producer.ts';

/**
 * The outcome of a batch. `receipt` (the produce response) is undefined if the batch is a duplicate
 * so old that the broker no longer knows its offset.
 */
export type Outcome =
  | { readonly kind: 'written'; readonly receipt: ProduceReceipt | undefined }
  | { readonly kind: 'failed'; readonly error: Error; readonly rejected?: RejectedRecord };

/** The record because of which a slice has failed. */
export interface RejectedRecord {
  /** Its index within the slice. */
  readonly index: number;
  readonly key: Uint8Array | null;
}

/**
 * A caller that adds records to a partition queue and is notified of their outcome. The caller's
 * records may be split across several batches. The records that go into one batch are called a
 * slice.
 */
export interface SliceOwner {
  /** When the application passed the records, on the monotonic clock. */
  readonly startedMs?: number;
  /**
   * Called before the caller's records for `partition` are added to batches. Returns the
   * `RecordMetadata` object that will hold the result for that partition.
   *
   * If the records are split across several batches, only the `BatchSlice` for the first batch gets
   * this object as its `metadata`.
   */
  addPartition(partition: number): RecordMetadata | undefined;
  /**
   * Called once for each batch that receives some of this caller's records. The caller can count
   * these calls to know how many `settle` calls to expect.
   */
  sliceAdded(): void;
  settle(part: BatchSlice, outcome: Outcome, partition: number): void;
  /**
   * The error with which a slice in this partition has failed. The later ones are then not sent.
   * Owners whose records are independent of each other omit this method.
   */
  failureIn?(partition: number): Error | undefined;
}

/**
 * The records of one `add` call that went into one batch. A call has several slices if its records
 * are spread over several batches.
 */
export interface BatchSlice {
  readonly owner: SliceOwner;
  readonly metadata: RecordMetadata | undefined;
  /** The index of this slice's first record among all the records of the same `add` call. */
  readonly firstAdded: number;
  /** The index of the slice's first record in the batch. */
  readonly firstIndex: number;
  recordsCount: number;
}
