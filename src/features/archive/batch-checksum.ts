/**
 * Identifies a batch across replicas. Offset and term do not: after the data directories of all
 * brokers are put back, the same term is elected again and writes other records at the same offsets.
 */
import type { BatchChecksum } from './format/partition-manifest.ts';
import { offset } from '../../model/ids.ts';
import type { Replica } from '../../partition/replica.ts';
import {
  attributesAt,
  baseOffsetAt,
  crcAt,
  DELETE_HORIZON_BIT,
  lastOffsetDeltaAt,
  outsideTransaction,
  recordsCountAt,
} from '../../record/batch-header.ts';
import { isInTransaction, isTransactionMarker } from '../../record/transaction-marker.ts';
import { LogDamage } from '../../storage/log.ts';

/** Undefined if compaction has rewritten the batch, because replicas compact at different times. */
export function checksumOf(batch: Uint8Array): BatchChecksum | undefined {
  const isWhole = recordsCountAt(batch) === lastOffsetDeltaAt(batch) + 1;
  if (!isWhole || (attributesAt(batch) & DELETE_HORIZON_BIT) !== 0) return undefined;
  // Compaction clears the transactional flag of committed batches.
  const isPlain = isTransactionMarker(batch) || !isInTransaction(batch);
  const crc = crcAt(isPlain ? batch : outsideTransaction(batch)) >>> 0;
  return { offset: baseOffsetAt(batch), crc };
}

/** True if the log has another batch at that committed offset. False if it cannot tell. */
export async function hasOtherBatch(replica: Replica, expected: BatchChecksum): Promise<boolean> {
  const { log } = replica;
  if (expected.offset < log.logStartOffset) return false;
  try {
    const [batch] = await log.readBatches(offset(expected.offset), replica.highWatermark, 1);
    const found = batch && checksumOf(batch);
    if (found === undefined || found.offset > expected.offset) return false;
    return found.offset < expected.offset || found.crc !== expected.crc;
  } catch (error) {
    if (error instanceof LogDamage && error.kind === 'damaged') void replica.repairs.found(error);
    throw error;
  }
}
