/**
 * Reads and patches the 61-byte header of a v2 record batch in place
 * (docs/internals/formats/record-batch.md).
 *
 * The single-field readers do not use a DataView, because creating one costs more than reading the
 * field. They assume that 61 bytes are available at `at`; `readBatchHeader` checks that. Bytes 0 to
 * 20 (base offset, length, leader epoch, magic) are not covered by the batch's CRC, so a broker can
 * patch them without recomputing it.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import { crc32c } from '../base/crc32c.ts';
import { invariant } from '../base/invariant.ts';

export const BATCH_HEADER_BYTES = 61;
/** The size of the base offset and batchLength fields, which batchLength does not include. */
export const BATCH_OVERHEAD_BYTES = 12;
export const MAGIC_V2 = 2;
/** The CRC covers everything from the attributes on. */
export const CRC_FROM = 21;

export const COMPRESSION_MASK = 0x07;
export const LOG_APPEND_TIME_BIT = 0x08;
export const TRANSACTIONAL_BIT = 0x10;
export const CONTROL_BIT = 0x20;
/**
 * If set, baseTimestamp holds the time until which the batch's tombstones are kept
 * (compact-batch.ts).
 */
export const DELETE_HORIZON_BIT = 0x40;

/**
 * The value that Kafka uses for an absent field. A non-idempotent batch has it as its producer id,
 * epoch and sequence. In a timestamp field, it means that there is no timestamp.
 */
export const NONE = -1;

export interface BatchHeader {
  readonly baseOffset: number;
  /** The size of the batch, excluding the first 12 bytes (the base offset and this field). */
  readonly batchLength: number;
  readonly leaderEpoch: number;
  readonly magic: number;
  readonly crc: number;
  readonly attributes: number;
  /**
   * The number of offsets in the batch minus one. It is -1 in Raft's own entries, which take up no
   * offset (raft-control-batch.ts).
   */
  readonly lastOffsetDelta: number;
  readonly baseTimestamp: number;
  readonly maxTimestamp: number;
  readonly producerId: number;
  readonly producerEpoch: number;
  readonly baseSequence: number;
  readonly recordsCount: number;
}

function int16At(bytes: Uint8Array, at: number): number {
  return ((bytes[at]! << 24) >> 16) | bytes[at + 1]!;
}

function int32At(bytes: Uint8Array, at: number): number {
  return (bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!;
}

/**
 * Reads an int64. A value outside the safe integer range is rounded, so check untrusted values with
 * Number.isSafeInteger.
 */
function int64At(bytes: Uint8Array, at: number): number {
  return int32At(bytes, at) * 0x1_0000_0000 + (int32At(bytes, at + 4) >>> 0);
}

function setInt32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

function setInt64(bytes: Uint8Array, at: number, value: number): void {
  setInt32(bytes, at, Math.floor(value / 0x1_0000_0000));
  setInt32(bytes, at + 4, value);
}

/** The total size of the batch, as declared by its header. Validate it before use. */
export function batchSizeAt(bytes: Uint8Array, at = 0): number {
  return BATCH_OVERHEAD_BYTES + int32At(bytes, at + 8);
}

export function baseOffsetAt(bytes: Uint8Array, at = 0): number {
  return int64At(bytes, at);
}

export function leaderEpochAt(bytes: Uint8Array, at = 0): number {
  return int32At(bytes, at + 12);
}

export function magicAt(bytes: Uint8Array, at = 0): number {
  return (bytes[at + 16]! << 24) >> 24;
}

export function crcAt(bytes: Uint8Array, at = 0): number {
  return int32At(bytes, at + 17) >>> 0;
}

export function attributesAt(bytes: Uint8Array, at = 0): number {
  return int16At(bytes, at + 21);
}

export function lastOffsetDeltaAt(bytes: Uint8Array, at = 0): number {
  return int32At(bytes, at + 23);
}

export function baseTimestampAt(bytes: Uint8Array, at = 0): number {
  return int64At(bytes, at + 27);
}

/**
 * Returns the batch's first timestamp. Compaction can overwrite that header field with the delete
 * horizon, and in that case this returns the batch's max timestamp.
 */
export function startTimestampAt(bytes: Uint8Array, at = 0): number {
  const isMarked = (attributesAt(bytes, at) & DELETE_HORIZON_BIT) !== 0;
  return isMarked ? maxTimestampAt(bytes, at) : baseTimestampAt(bytes, at);
}

export function maxTimestampAt(bytes: Uint8Array, at = 0): number {
  return int64At(bytes, at + 35);
}

export function producerIdAt(bytes: Uint8Array, at = 0): number {
  return int64At(bytes, at + 43);
}

export function producerEpochAt(bytes: Uint8Array, at = 0): number {
  return int16At(bytes, at + 51);
}

export function baseSequenceAt(bytes: Uint8Array, at = 0): number {
  return int32At(bytes, at + 53);
}

export function recordsCountAt(bytes: Uint8Array, at = 0): number {
  return int32At(bytes, at + 57);
}

export function readBatchHeader(bytes: Uint8Array, at = 0): BatchHeader {
  if (at < 0 || bytes.length - at < BATCH_HEADER_BYTES) {
    throw new MalformedBytes(`a batch header has 61 bytes, ${bytes.length - at} are left`);
  }
  return {
    baseOffset: baseOffsetAt(bytes, at),
    batchLength: batchSizeAt(bytes, at) - BATCH_OVERHEAD_BYTES,
    leaderEpoch: leaderEpochAt(bytes, at),
    magic: magicAt(bytes, at),
    crc: crcAt(bytes, at),
    attributes: attributesAt(bytes, at),
    lastOffsetDelta: lastOffsetDeltaAt(bytes, at),
    baseTimestamp: baseTimestampAt(bytes, at),
    maxTimestamp: maxTimestampAt(bytes, at),
    producerId: producerIdAt(bytes, at),
    producerEpoch: producerEpochAt(bytes, at),
    baseSequence: baseSequenceAt(bytes, at),
    recordsCount: recordsCountAt(bytes, at),
  };
}

/** Returns true if the batch's CRC is valid. `batchBytes` must be exactly one batch. */
export function crcIsTrue(batchBytes: Uint8Array): boolean {
  if (batchBytes.length < BATCH_HEADER_BYTES) return false;
  return crc32c(batchBytes.subarray(CRC_FROM)) === crcAt(batchBytes);
}

/** Writes offset and epoch into a batch before the leader proposes it. The CRC stays valid. */
export function stampBatch(bytes: Uint8Array, baseOffset: number, leaderEpoch: number): void {
  invariant(Number.isSafeInteger(baseOffset) && baseOffset >= 0, 'a base offset is not negative');
  setInt64(bytes, 0, baseOffset);
  setInt32(bytes, 12, leaderEpoch);
}

/**
 * Marks the batch as using LogAppendTime, and sets its maxTimestamp to `timestampMs`. Consumers
 * then use that timestamp for every record in the batch.
 */
export function stampLogAppendTime(batchBytes: Uint8Array, timestampMs: number): void {
  const attributes = attributesAt(batchBytes) | LOG_APPEND_TIME_BIT;
  batchBytes[21] = attributes >>> 8;
  batchBytes[22] = attributes;
  stampMaxTimestamp(batchBytes, timestampMs);
}

/** Sets maxTimestamp and updates the CRC. */
export function stampMaxTimestamp(batchBytes: Uint8Array, timestampMs: number): void {
  invariant(Number.isSafeInteger(timestampMs), 'a timestamp is a safe integer');
  setInt64(batchBytes, 35, timestampMs);
  stampCrc(batchBytes);
}

/**
 * KIP-98: the batch's producer, and the sequence number of its first record among that producer's
 * writes to the partition.
 */
export interface BatchProducer {
  readonly id: number;
  readonly epoch: number;
  readonly baseSequence: number;
}

export const PRODUCER_EPOCH_MAX = 0x7fff;
/** Sequences are 31 bits wide and wrap around to 0. */
export const SEQUENCE_COUNT = 0x8000_0000;

/**
 * Sets the producer id, epoch and base sequence of a batch that is resent under another epoch. The
 * rest of the batch is unchanged.
 */
export function stampProducer(batchBytes: Uint8Array, producer: BatchProducer): void {
  setInt64(batchBytes, 43, producer.id);
  batchBytes[51] = producer.epoch >>> 8;
  batchBytes[52] = producer.epoch;
  setInt32(batchBytes, 53, producer.baseSequence);
  stampCrc(batchBytes);
}

/**
 * Copies a batch of a committed transaction and clears its transactional bit. Readers and replicas
 * then treat the copy as an ordinary batch that needs no commit marker.
 */
export function outsideTransaction(batchBytes: Uint8Array): Uint8Array {
  const plain = new Uint8Array(batchBytes);
  plain[22] = plain[22]! & ~TRANSACTIONAL_BIT;
  stampCrc(plain);
  return plain;
}

export function stampCrc(batchBytes: Uint8Array): void {
  setInt32(batchBytes, 17, crc32c(batchBytes.subarray(CRC_FROM)));
}

/**
 * The header fields that a caller passes to `writeBatchHeader`. That function fills in the others.
 * It writes 0 for the base offset and the leader epoch, which the leader sets later.
 */
export type BatchHeaderFields = Omit<
  BatchHeader,
  'batchLength' | 'crc' | 'magic' | 'baseOffset' | 'leaderEpoch'
>;

/**
 * Writes the header and CRC of the batch that fills `batchBytes`. The records must already be in
 * place.
 */
export function writeBatchHeader(batchBytes: Uint8Array, fields: BatchHeaderFields): void {
  invariant(batchBytes.length >= BATCH_HEADER_BYTES, 'there is room for the header');
  setInt64(batchBytes, 0, 0);
  setInt32(batchBytes, 8, batchBytes.length - BATCH_OVERHEAD_BYTES);
  setInt32(batchBytes, 12, 0);
  batchBytes[16] = MAGIC_V2;
  batchBytes[21] = fields.attributes >>> 8;
  batchBytes[22] = fields.attributes;
  setInt32(batchBytes, 23, fields.lastOffsetDelta);
  setInt64(batchBytes, 27, fields.baseTimestamp);
  setInt64(batchBytes, 35, fields.maxTimestamp);
  setInt64(batchBytes, 43, fields.producerId);
  batchBytes[51] = fields.producerEpoch >>> 8;
  batchBytes[52] = fields.producerEpoch;
  setInt32(batchBytes, 53, fields.baseSequence);
  setInt32(batchBytes, 57, fields.recordsCount);
  stampCrc(batchBytes);
}

/**
 * Returns a copy of the batch with `records` as its records, and a new CRC. Use it to recompress a
 * batch or to remove some of its records. The caller must have verified the old CRC.
 */
export function replaceRecords(
  batchBytes: Uint8Array,
  records: Uint8Array,
  compression: number,
  recordsCount = recordsCountAt(batchBytes),
): Uint8Array {
  invariant(batchBytes.length >= BATCH_HEADER_BYTES, 'a batch has a header');
  const replaced = new Uint8Array(BATCH_HEADER_BYTES + records.length);
  replaced.set(batchBytes.subarray(0, BATCH_HEADER_BYTES));
  replaced.set(records, BATCH_HEADER_BYTES);
  setInt32(replaced, 8, replaced.length - BATCH_OVERHEAD_BYTES);
  const attributes = (attributesAt(batchBytes) & ~COMPRESSION_MASK) | compression;
  replaced[21] = attributes >>> 8;
  replaced[22] = attributes;
  setInt32(replaced, 57, recordsCount);
  stampCrc(replaced);
  return replaced;
}

/** Describes the records that remain in a batch after compaction. */
interface RetainedRecords {
  readonly compression: number;
  readonly recordsCount: number;
  readonly maxTimestamp: number;
  /** The delete horizon to set, if any. */
  readonly horizonMs: number | undefined;
}

/**
 * Returns a copy of the batch that contains only `records`, the records that survived compaction,
 * and has a new CRC.
 */
export function writeCompactedBatch(
  batchBytes: Uint8Array,
  records: Uint8Array,
  { compression, recordsCount, maxTimestamp, horizonMs }: RetainedRecords,
): Uint8Array {
  const left = replaceRecords(batchBytes, records, compression, recordsCount);
  if (horizonMs !== undefined) {
    left[22] = left[22]! | DELETE_HORIZON_BIT;
    setInt64(left, 27, horizonMs);
  }
  stampMaxTimestamp(left, maxTimestamp);
  return left;
}
