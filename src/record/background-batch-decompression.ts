/**
 * Decompresses a large batch on another thread or in slices, so that validation and compaction do
 * not block the broker's event loop for a long time.
 */
import {
  attributesAt,
  BATCH_HEADER_BYTES,
  COMPRESSION_MASK,
  recordsCountAt,
} from './batch-header.ts';
import { decompressInBackground } from './compression.ts';
import { RecordCursor } from './record-cursor.ts';
import { openRecords, READ_BYTES_MAX } from './batch-cursor.ts';

/** Called between chunks of work on a batch's records. Resolves when the work may continue. */
export type Pause = () => Promise<unknown>;

/** The number of records to process between two pauses. That takes about 0.1 ms. */
export const RECORDS_PER_STEP = 100;

/** Like `openRecords`, but decompresses with `decompressInBackground`. */
export async function openRecordsInBackground(
  batch: Uint8Array,
  pause?: Pause,
): Promise<RecordCursor> {
  const compression = attributesAt(batch) & COMPRESSION_MASK;
  const count = recordsCountAt(batch);
  if (compression === 0 || count < 0) return openRecords(batch, READ_BYTES_MAX);
  const compressed = batch.subarray(BATCH_HEADER_BYTES);
  const records = await decompressInBackground(compression, compressed, READ_BYTES_MAX, pause);
  return new RecordCursor(records, 0, count);
}
