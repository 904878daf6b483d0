/**
 * Reads the records of a batch. Offsets and timestamps are returned as absolute values, not deltas.
 * Keys and values are not copied.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import {
  attributesAt,
  baseOffsetAt,
  baseTimestampAt,
  BATCH_HEADER_BYTES,
  batchSizeAt,
  COMPRESSION_MASK,
  lastOffsetDeltaAt,
  LOG_APPEND_TIME_BIT,
  MAGIC_V2,
  magicAt,
  maxTimestampAt,
  recordsCountAt,
} from './batch-header.ts';
import { decompressRecords } from './compression.ts';
import { RecordCursor, type RecordHeader } from './record-cursor.ts';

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

/**
 * The maximum decompressed size of a batch. Anything larger is treated as a decompression bomb,
 * given that `max.message.bytes` limits the compressed size to 1 MiB by default.
 */
export const DECOMPRESSED_BYTES_MAX = 64 * 1024 * 1024;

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
  decompressedBytesMax = DECOMPRESSED_BYTES_MAX,
): Generator<RecordView, void, undefined> {
  checkFrame(batchBytes);
  const count = recordsCountAt(batchBytes);
  const lastOffsetDelta = lastOffsetDeltaAt(batchBytes);
  if (count === 0 && lastOffsetDelta === -1) return;
  const baseOffset = baseOffsetAt(batchBytes);
  const attributes = attributesAt(batchBytes);
  const baseTimestamp = baseTimestampAt(batchBytes);
  const appendTime =
    (attributes & LOG_APPEND_TIME_BIT) === 0 ? undefined : maxTimestampAt(batchBytes);
  const cursor = openRecords(batchBytes, decompressedBytesMax);
  let previousDelta = -1;
  while (cursor.next()) {
    const delta = cursor.offsetDelta;
    if (delta <= previousDelta || delta > lastOffsetDelta) {
      throw new MalformedBytes(`offset delta ${delta} is out of order or out of the batch`);
    }
    previousDelta = delta;
    yield {
      offset: baseOffset + delta,
      timestampMs: appendTime ?? baseTimestamp + cursor.timestampDelta,
      key: cursor.key(),
      value: cursor.value(),
      headers: cursor.headersCount === 0 ? NO_HEADERS : cursor.headers(),
    };
  }
}

/**
 * Returns a cursor before the first record, decompressing if necessary. The caller must have
 * checked the batch's size and magic.
 */
export function openRecords(batchBytes: Uint8Array, decompressedBytesMax: number): RecordCursor {
  const count = recordsCountAt(batchBytes);
  if (count < 0) throw new MalformedBytes(`a batch has ${count} records`);
  const compression = attributesAt(batchBytes) & COMPRESSION_MASK;
  if (compression === 0) return new RecordCursor(batchBytes, BATCH_HEADER_BYTES, count);
  const compressed = batchBytes.subarray(BATCH_HEADER_BYTES);
  return new RecordCursor(
    decompressRecords(compression, compressed, decompressedBytesMax),
    0,
    count,
  );
}

function checkFrame(batchBytes: Uint8Array): void {
  if (batchBytes.length < BATCH_HEADER_BYTES) throw new MalformedBytes('a batch is cut off');
  if (batchSizeAt(batchBytes) !== batchBytes.length) {
    throw new MalformedBytes('the bytes are not exactly one batch');
  }
  if (magicAt(batchBytes) !== MAGIC_V2) throw new MalformedBytes('the batch is not format v2');
}
