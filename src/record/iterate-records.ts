/**
 * Reads the records of a batch. Offsets and timestamps are returned as absolute values, not deltas.
 * Keys and values are not copied.
 */
import { BatchCursor } from './batch-cursor.ts';
import type { RecordHeader } from './record-cursor.ts';

export type { RecordHeader } from './record-cursor.ts';

/**
 * The fields are views into the batch, or into its decompressed records. Copy anything that must
 * outlive the batch.
 */
export interface RecordView {
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
}

const NO_HEADERS: readonly RecordHeader[] = Object.freeze([]);

/**
 * Yields the records of `batchBytes`, which must be exactly one batch. The offsets ascend, but
 * compaction can leave gaps. A batch that takes up no offsets, such as one of Raft's own entries,
 * yields nothing.
 *
 * Throws MalformedBytes at the first inconsistency, and CodecMissing if the compression codec is
 * not installed. The caller is responsible for checking the CRC.
 */
export function* iterateRecords(
  batchBytes: Uint8Array,
  decompressedBytesMax?: number,
): Generator<RecordView, void, undefined> {
  const cursor = new BatchCursor(batchBytes, decompressedBytesMax);
  const { record } = cursor;
  while (cursor.next()) {
    yield {
      offset: cursor.offset,
      timestampMs: cursor.timestampMs,
      key: record.key(),
      value: record.value(),
      headers: record.headersCount === 0 ? NO_HEADERS : record.headers(),
    };
  }
}
