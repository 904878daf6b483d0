/**
 * Builds record batches that are byte-identical to those of the Java client or kafkajs: timestamp
 * deltas relative to the first record, record attributes 0, and length -1 for null. This is on the
 * client's hot path, so it uses one growing buffer and no object per record.
 */
import { invariant } from '../base/invariant.ts';
import {
  BATCH_HEADER_BYTES,
  type BatchProducer,
  CONTROL_BIT,
  LOG_APPEND_TIME_BIT,
  NONE,
  SEQUENCE_COUNT,
  TRANSACTIONAL_BIT,
  writeBatchHeader,
} from './batch-header.ts';
import { compressRecords, type CompressionId } from './compression.ts';
import type { RecordHeader } from './record-cursor.ts';

export interface BatchBuilderOptions {
  readonly compression?: CompressionId;
  /**
   * The producer id, epoch and sequence of the first batch. The builder advances the sequence for
   * later batches.
   */
  readonly producer?: BatchProducer;
  readonly timestampType?: 'create-time' | 'log-append-time';
  /**
   * Marks the batch as containing either transactional records or a transaction marker. Leave it
   * undefined for non-transactional records.
   */
  readonly kind?: keyof typeof KIND_BITS;
  /**
   * The expected size of the first batch. The buffer for each later batch is sized from the
   * previous batch.
   */
  readonly capacityBytes?: number;
  /** Returns a buffer of at least this size. It need not be zeroed. */
  readonly allocate?: (bytes: number) => Uint8Array;
}

export interface NewRecord {
  readonly key: Uint8Array | null;
  readonly value: Uint8Array | null;
  readonly headers?: readonly RecordHeader[];
  readonly timestampMs: number;
}

/**
 * The maximum size of a record apart from its key, value and headers: length, attributes, deltas
 * and varints.
 */
const RECORD_OVERHEAD_BYTES_MAX = 5 + 1 + 8 + 5 + 5 + 5 + 5;
/**
 * Each batch's buffer is allocated at the size of the previous batch plus this margin. The margin
 * avoids doubling the buffer when a batch is only a few bytes larger than the previous one.
 */
const CAPACITY_SLACK_BYTES = 64;
/** Up to this many bytes, a loop is faster than `set`, which has a fixed cost (measured). */
const LOOP_COPY_BYTES_MAX = 24;

const KIND_BITS = {
  transactional: TRANSACTIONAL_BIT,
  'transaction-marker': TRANSACTIONAL_BIT | CONTROL_BIT,
};

const NO_BYTES = new Uint8Array(0);
const encoder = new TextEncoder();

export class BatchBuilder {
  private readonly options: BatchBuilderOptions;
  private buffer: Uint8Array = NO_BYTES;
  /**
   * The size of the next buffer to allocate. The allocation waits until a batch gets its first
   * record, because most builders never start a second batch.
   */
  private capacityBytes: number;
  private at = BATCH_HEADER_BYTES;
  private recordsCount = 0;
  private baseTimestamp = 0;
  private maxTimestamp = 0;
  private nextSequence: number;

  constructor(options: BatchBuilderOptions = {}) {
    this.options = options;
    this.capacityBytes = Math.max(options.capacityBytes ?? 1024, BATCH_HEADER_BYTES);
    this.nextSequence = options.producer?.baseSequence ?? NONE;
  }

  get count(): number {
    return this.recordsCount;
  }

  /** An upper bound on the size that `finish` returns. Exact without compression. */
  get sizeBytes(): number {
    return this.at;
  }

  append(record: NewRecord): void {
    const { key, value, headers, timestampMs } = record;
    invariant(Number.isSafeInteger(timestampMs), 'a timestamp is a safe integer');
    if (this.recordsCount === 0) {
      this.baseTimestamp = timestampMs;
      this.maxTimestamp = timestampMs;
    } else if (timestampMs > this.maxTimestamp) {
      this.maxTimestamp = timestampMs;
    }
    const timestampDelta = timestampMs - this.baseTimestamp;
    const encodedHeaders =
      headers === undefined || headers.length === 0 ? NO_HEADERS : headers.map(encodeHeader);
    const bodyBytes =
      1 +
      varintBytes(timestampDelta) +
      varintBytes(this.recordsCount) +
      fieldBytes(key) +
      fieldBytes(value) +
      headersBytes(encodedHeaders);

    this.reserve(bodyBytes + 5);
    this.writeVarint(bodyBytes);
    this.buffer[this.at] = 0;
    this.at += 1;
    this.writeVarint(timestampDelta);
    this.writeVarint(this.recordsCount);
    this.writeField(key);
    this.writeField(value);
    this.writeVarint(encodedHeaders.length);
    for (const field of encodedHeaders) {
      this.writeField(field.key);
      this.writeField(field.value);
    }
    this.recordsCount += 1;
  }

  /**
   * Returns the appended records as a batch with base offset 0, and resets the builder for the next
   * batch. The caller owns the returned bytes. Pass `of` if the producer id and epoch were not
   * known when the builder was created.
   */
  finish(of?: BatchProducer): Uint8Array {
    invariant(this.recordsCount > 0, 'a batch has at least one record');
    const { compression, producer, timestampType, kind } = this.options;
    const plain = this.buffer.subarray(0, this.at);
    const compressed = compression === undefined ? plain : compressBatch(compression, plain);
    const isCompressed = compressed !== plain;
    writeBatchHeader(compressed, {
      attributes:
        (isCompressed ? compression! : 0) |
        (kind === undefined ? 0 : KIND_BITS[kind]) |
        (timestampType === 'log-append-time' ? LOG_APPEND_TIME_BIT : 0),
      lastOffsetDelta: this.recordsCount - 1,
      baseTimestamp: this.baseTimestamp,
      maxTimestamp: this.maxTimestamp,
      producerId: (of ?? producer)?.id ?? NONE,
      producerEpoch: (of ?? producer)?.epoch ?? NONE,
      baseSequence: of?.baseSequence ?? this.nextSequence,
      recordsCount: this.recordsCount,
    });
    if (producer !== undefined) {
      this.nextSequence = (this.nextSequence + this.recordsCount) % SEQUENCE_COUNT;
    }
    // A compressed batch is a copy, so the builder can reuse its buffer. An uncompressed batch is a
    // view of the buffer, so the builder needs a new buffer for the next batch.
    if (!isCompressed) this.buffer = NO_BYTES;
    this.capacityBytes = this.at + CAPACITY_SLACK_BYTES;
    this.at = BATCH_HEADER_BYTES;
    this.recordsCount = 0;
    return compressed;
  }

  private writeField(bytes: Uint8Array | null): void {
    if (bytes === null) {
      this.buffer[this.at] = 1;
      this.at += 1;
      return;
    }
    const length = bytes.length;
    this.writeVarint(length);
    if (length <= LOOP_COPY_BYTES_MAX) {
      for (let i = 0; i < length; i += 1) this.buffer[this.at + i] = bytes[i]!;
    } else {
      this.buffer.set(bytes, this.at);
    }
    this.at += length;
  }

  private writeVarint(value: number): void {
    const buffer = this.buffer;
    let at = this.at;
    if (isSmall(value)) {
      let rest = ((value << 1) ^ (value >> 31)) >>> 0;
      while (rest >= 0x80) {
        buffer[at] = rest | 0x80;
        at += 1;
        rest >>>= 7;
      }
      buffer[at] = rest;
    } else {
      let rest = value >= 0 ? value * 2 : -value * 2 - 1;
      while (rest >= 0x80) {
        buffer[at] = (rest % 0x80) | 0x80;
        at += 1;
        rest = Math.floor(rest / 0x80);
      }
      buffer[at] = rest;
    }
    this.at = at + 1;
  }

  private reserve(more: number): void {
    const needed = this.at + more;
    if (needed <= this.buffer.length) return;
    const bytes = Math.max(needed, this.buffer.length * 2, this.capacityBytes);
    const grown = this.options.allocate?.(bytes) ?? new Uint8Array(bytes);
    grown.set(this.buffer.subarray(0, this.at));
    this.buffer = grown;
  }
}

/**
 * An upper bound on what `append` adds to `sizeBytes`, for checking whether a record still fits.
 */
export function recordBytesMax(record: NewRecord): number {
  let bytes = RECORD_OVERHEAD_BYTES_MAX + (record.key?.length ?? 0) + (record.value?.length ?? 0);
  if (record.headers === undefined) return bytes;
  // A string takes at most `length * 3` bytes when it is encoded as UTF-8.
  for (const { key, value } of record.headers) {
    bytes += 10 + key.length * 3 + (value?.length ?? 0);
  }
  return bytes;
}

interface EncodedHeader {
  readonly key: Uint8Array;
  readonly value: Uint8Array | null;
}

const NO_HEADERS: readonly EncodedHeader[] = [];

function encodeHeader({ key, value }: RecordHeader): EncodedHeader {
  return { key: encoder.encode(key), value };
}

function headersBytes(headers: readonly EncodedHeader[]): number {
  let bytes = varintBytes(headers.length);
  for (const header of headers) bytes += fieldBytes(header.key) + fieldBytes(header.value);
  return bytes;
}

function fieldBytes(bytes: Uint8Array | null): number {
  return bytes === null ? 1 : varintBytes(bytes.length) + bytes.length;
}

/** True if the value fits in 32 bits, so that shifts work on it. */
function isSmall(value: number): boolean {
  return value === (value | 0);
}

function varintBytes(value: number): number {
  if (isSmall(value)) {
    const zigzag = ((value << 1) ^ (value >> 31)) >>> 0;
    if (zigzag < 0x80) return 1;
    return Math.ceil((32 - Math.clz32(zigzag)) / 7);
  }
  let rest = value >= 0 ? value * 2 : -value * 2 - 1;
  let count = 1;
  while (rest >= 0x80) {
    rest = Math.floor(rest / 0x80);
    count += 1;
  }
  return count;
}

/** Returns `plain` if compression saves nothing, in which case the batch is sent uncompressed. */
function compressBatch(compression: CompressionId, plain: Uint8Array): Uint8Array {
  const records = compressRecords(compression, plain.subarray(BATCH_HEADER_BYTES));
  if (records.length >= plain.length - BATCH_HEADER_BYTES) return plain;
  const batch = new Uint8Array(BATCH_HEADER_BYTES + records.length);
  batch.set(records, BATCH_HEADER_BYTES);
  return batch;
}
