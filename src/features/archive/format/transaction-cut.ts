/**
 * A transaction cut divides the committed transactions into those that committed before one moment
 * and those that committed after it. A restore leaves out the later ones, because partitions upload
 * at different times and the archive may have only a part of them.
 */
import { z } from 'zod';
import {
  baseOffsetAt,
  baseSequenceAt,
  outsideTransaction,
  producerEpochAt,
  producerIdAt,
  stampProducer,
} from '../../../record/batch-header.ts';

const count = z.int().min(0);

/** The high watermark of each partition, or null if the partition had no leader. */
export const ENDS = z.array(z.object({ topicId: z.string(), offsets: z.array(count.nullable()) }));

export const TRANSACTION_CUT = z.object({
  /** Every transaction before the cut lies below these offsets. */
  ends: ENDS,
  /** The transactions that were open at the cut, with their first offset in each partition. */
  open: z.array(
    z.object({ topicId: z.string(), partition: count, producerId: count, firstOffset: count }),
  ),
});

export type Ends = z.infer<typeof ENDS>;
export type TransactionCut = z.infer<typeof TRANSACTION_CUT>;

export interface PartitionCut {
  readonly end: number;
  /** The first offset of each open transaction, by producer ID. */
  readonly open: ReadonlyMap<number, number>;
}

/** No producer can send a negative sequence number, and consumers ignore the field. */
const TRANSACTIONAL_SEQUENCE = -2;

/** Copies a batch of a committed transaction as a plain batch that `isAfterCut` still recognizes. */
export function archivedTransactionBatch(batch: Uint8Array): Uint8Array {
  const plain = outsideTransaction(batch);
  const [id, epoch] = [producerIdAt(batch), producerEpochAt(batch)];
  stampProducer(plain, { id, epoch, baseSequence: TRANSACTIONAL_SEQUENCE });
  return plain;
}

/** True if the archived batch belongs to a transaction that committed after the cut. */
export function isAfterCut(batch: Uint8Array, { end, open }: PartitionCut): boolean {
  if (!isArchivedTransaction(batch)) return false;
  return baseOffsetAt(batch) >= (open.get(producerIdAt(batch)) ?? end);
}

export function isArchivedTransaction(batch: Uint8Array): boolean {
  return producerIdAt(batch) >= 0 && baseSequenceAt(batch) === TRANSACTIONAL_SEQUENCE;
}
