/**
 * Cuts a batch into small uncompressed ones, for a reader that must not hold the whole batch. As
 * after compaction, each slice has the original base offset and only some of the records.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import { BatchCursor, READ_BYTES_MAX } from './batch-cursor.ts';
import {
  attributesAt,
  BATCH_HEADER_BYTES,
  COMPRESSION_MASK,
  crcIsTrue,
  lastOffsetDeltaAt,
  recordsCountAt,
  replaceRecords,
} from './batch-header.ts';

/** A slice ends with the record that reaches this size. */
const SLICE_BYTES = 8 * 1024;
const LAST_OFFSET_DELTA_AT = 23;

export function needsSlicing(batch: Uint8Array): boolean {
  const count = recordsCountAt(batch);
  if ((attributesAt(batch) & COMPRESSION_MASK) !== 0) return count > 0;
  return count > 1 && batch.length > 2 * SLICE_BYTES;
}

/** The slices share no memory with the batch. Throws if the batch cannot be decoded. */
export function sliceBatch(batch: Uint8Array): Uint8Array[] {
  if (!crcIsTrue(batch)) throw new MalformedBytes('its checksum is wrong');
  const cursor = new BatchCursor(batch, READ_BYTES_MAX);
  const { record } = cursor;
  const header = new Uint8Array(batch.subarray(0, BATCH_HEADER_BYTES));
  const fields = new DataView(header.buffer);
  const slices: Uint8Array[] = [];
  let [start, count, left] = [0, 0, recordsCountAt(batch)];
  while (cursor.next()) {
    if (count === 0) start = record.recordStart;
    count += 1;
    left -= 1;
    if (left > 0 && record.recordEnd - start < SLICE_BYTES) continue;
    // The last slice also covers the offsets that compaction has removed from the end.
    fields.setInt32(LAST_OFFSET_DELTA_AT, left > 0 ? record.offsetDelta : lastOffsetDeltaAt(batch));
    slices.push(replaceRecords(header, record.bytes.subarray(start, record.recordEnd), 0, count));
    count = 0;
  }
  return slices;
}
