/** Helpers for serving compacted batches and empty batches to readers. */
import { MalformedBytes } from '../base/byte-reader.ts';
import {
  baseOffsetAt,
  BATCH_HEADER_BYTES,
  lastOffsetDeltaAt,
  NONE,
  recordsCountAt,
  stampBatch,
  writeBatchHeader,
} from './batch-header.ts';
import { CodecMissing } from './compression.ts';
import { openRecords } from './batch-cursor.ts';

/**
 * A batch that decompresses to more than this is not searched for its last record. The last offset
 * in its header is used instead.
 */
const DECOMPRESSED_BYTES_MAX = 1 << 20;

/**
 * True if the batch still has a record at or after `offset`. Compaction might have removed all such
 * records.
 */
export function hasRecordsFrom(batch: Uint8Array, offset: number): boolean {
  const count = recordsCountAt(batch);
  if (count === 0) return false;
  const isWhole = count > lastOffsetDeltaAt(batch);
  return isWhole || baseOffsetAt(batch) >= offset || lastOffsetOf(batch) >= offset;
}

function lastOffsetOf(batch: Uint8Array): number {
  const baseOffset = baseOffsetAt(batch);
  try {
    const cursor = openRecords(batch, DECOMPRESSED_BYTES_MAX);
    while (cursor.next());
    return baseOffset + cursor.offsetDelta;
  } catch (error) {
    if (!(error instanceof MalformedBytes) && !(error instanceof CodecMissing)) throw error;
    return baseOffset + lastOffsetDeltaAt(batch);
  }
}

/**
 * Builds an empty batch that makes a consumer skip a gap in the offsets and continue at `end`. The
 * batch covers only offset `end - 1`. It does not span the whole gap, because the gap's length
 * might not fit in the batch's 31-bit offset delta.
 */
export function emptyBatchBefore(end: number, leaderEpoch: number): Uint8Array {
  const batch = new Uint8Array(BATCH_HEADER_BYTES);
  writeBatchHeader(batch, {
    attributes: 0,
    lastOffsetDelta: 0,
    recordsCount: 0,
    baseTimestamp: NONE,
    maxTimestamp: NONE,
    producerId: NONE,
    producerEpoch: NONE,
    baseSequence: NONE,
  });
  stampBatch(batch, end - 1, leaderEpoch);
  return batch;
}
