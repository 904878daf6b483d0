/**
 * Steps through the records of one batch, with their absolute offsets and timestamps. Like
 * `RecordCursor`, it allocates nothing per record.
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
import { RecordCursor } from './record-cursor.ts';

/**
 * The maximum decompressed size of a batch. Anything larger is treated as a decompression bomb,
 * given that `max.message.bytes` limits the compressed size to 1 MiB by default.
 */
export const DECOMPRESSED_BYTES_MAX = 64 * 1024 * 1024;

/** The maximum decompressed size of a batch that a broker validates, compacts or converts. */
export const READ_BYTES_MAX = 16 * 1024 * 1024;

export class BatchCursor {
  /** The current record's key, value and headers. */
  readonly record: RecordCursor;
  offset = -1;
  private readonly baseOffset: number;
  private readonly lastOffsetDelta: number;
  private readonly baseTimestampMs: number;
  private readonly isAppendTime: boolean;
  private previousDelta = -1;

  /** `batchBytes` must be exactly one batch. */
  constructor(batchBytes: Uint8Array, decompressedBytesMax = DECOMPRESSED_BYTES_MAX) {
    checkFrame(batchBytes);
    this.baseOffset = baseOffsetAt(batchBytes);
    this.lastOffsetDelta = lastOffsetDeltaAt(batchBytes);
    this.isAppendTime = (attributesAt(batchBytes) & LOG_APPEND_TIME_BIT) !== 0;
    this.baseTimestampMs = (this.isAppendTime ? maxTimestampAt : baseTimestampAt)(batchBytes);
    const takesNoOffsets = recordsCountAt(batchBytes) === 0 && this.lastOffsetDelta === -1;
    this.record = takesNoOffsets
      ? new RecordCursor(batchBytes, batchBytes.length, 0)
      : openRecords(batchBytes, decompressedBytesMax);
  }

  get timestampMs(): number {
    return this.baseTimestampMs + (this.isAppendTime ? 0 : this.record.timestampDelta);
  }

  /** Returns false after the last record. */
  next(): boolean {
    if (!this.record.next()) return false;
    const delta = this.record.offsetDelta;
    if (delta <= this.previousDelta || delta > this.lastOffsetDelta) {
      throw new MalformedBytes(`offset delta ${delta} is out of order or out of the batch`);
    }
    this.previousDelta = delta;
    this.offset = this.baseOffset + delta;
    return true;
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
