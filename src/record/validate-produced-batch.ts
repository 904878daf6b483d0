/**
 * Validates produced batches, with the same order of checks and the same errors as Kafka's broker.
 * Every consumer can read a batch that passes; a malformed batch in the log would block all
 * consumers at its offset forever.
 *
 * The client's base offset and leader epoch are ignored. So are epoch and sequence if there is no
 * producer id, because kafkajs sends 0 there where Java sends -1.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import { BrokerError } from '../model/errors.ts';
import {
  BATCH_HEADER_BYTES,
  type BatchHeader,
  batchSizeAt,
  COMPRESSION_MASK,
  CONTROL_BIT,
  crcIsTrue,
  LOG_APPEND_TIME_BIT,
  MAGIC_V2,
  magicAt,
  NONE,
  readBatchHeader,
  stampMaxTimestamp,
  TRANSACTIONAL_BIT,
} from './batch-header.ts';
import { CodecMissing, compressionName, TooManyBytes } from './compression.ts';
import { READ_BYTES_MAX, type DecompressionBudget } from './decompression-budget.ts';
import type { RecordCursor } from './record-cursor.ts';
import { openRecords } from './batch-cursor.ts';

/** The maximum number of invalid records listed in an error. */
const FAULTY_RECORDS_MAX = 100;

export interface BatchLimits {
  /** max.message.bytes. It applies to the whole batch as sent, including the header. */
  readonly bytesMax: number;
  /**
   * The values of `message.timestamp.before.max.ms` and `message.timestamp.after.max.ms`. Undefined
   * means no limit. Omit both if the topic uses LogAppendTime.
   */
  readonly timestampBeforeMaxMs?: number | undefined;
  readonly timestampAfterMaxMs?: number | undefined;
  readonly nowMs: number;
  /** True for a compacted topic, in which every record needs a key. */
  readonly needsKeys?: boolean;
  /**
   * The budget that limits how many bytes validation may decompress. If omitted, every batch may
   * use the full decompression limit.
   */
  readonly allowance?: Pick<DecompressionBudget, 'bytesMax' | 'wholeBytesMax' | 'use'>;
}

/** The range of a batch's record timestamps. */
interface TimestampRange {
  readonly min: number;
  readonly max: number;
}

/**
 * Validates a produced batch and returns its header. Throws a BrokerError if the batch is invalid.
 *
 * If the header's maxTimestamp is wrong, this function corrects it and the CRC in place, as Kafka
 * does. Lookups by timestamp depend on that field.
 */
export function validateIncomingBatch(bytes: Uint8Array, limits: BatchLimits): BatchHeader {
  checkFrame(bytes, limits.bytesMax);
  if (!crcIsTrue(bytes)) {
    throw new BrokerError('CORRUPT_MESSAGE', 'The record batch has a wrong checksum.');
  }
  const header = readBatchHeader(bytes);
  checkAttributes(header);
  checkCount(header);
  checkProducer(header);
  checkSafeTimestamps(header);
  const times = walkRecords(bytes, header, limits);
  checkTimestamp(times.min, limits);
  checkTimestamp(times.max, limits);
  if (times.max === header.maxTimestamp) return header;
  stampMaxTimestamp(bytes, times.max);
  return readBatchHeader(bytes);
}

/**
 * Checks the batch's size and format. This runs first, because the checksum is only worth computing
 * for a well-formed batch.
 */
function checkFrame(bytes: Uint8Array, bytesMax: number): void {
  if (bytes.length > bytesMax) {
    throw new BrokerError(
      'MESSAGE_TOO_LARGE',
      `The record batch has ${bytes.length} bytes; max.message.bytes of the topic is ${bytesMax}.`,
    );
  }
  if (bytes.length > 16 && magicAt(bytes) !== MAGIC_V2) {
    throw new BrokerError('UNSUPPORTED_FOR_MESSAGE_FORMAT');
  }
  if (bytes.length < BATCH_HEADER_BYTES) {
    throw invalidRecord(
      `A record batch has at least 61 bytes; this one has ${bytes.length}. To write plain values, use JSON at /v1/topics/TOPIC/records`,
    );
  }
  const declaredBytes = batchSizeAt(bytes);
  if (declaredBytes < BATCH_HEADER_BYTES) {
    throw new BrokerError('CORRUPT_MESSAGE', `The record batch declares ${declaredBytes} bytes.`);
  }
  if (declaredBytes > bytes.length) {
    // Kafka also returns INVALID_RECORD here. CORRUPT_MESSAGE would make producers resend the same
    // batch repeatedly.
    throw invalidRecord(
      `The record batch declares ${declaredBytes} bytes, but ${bytes.length} were sent`,
    );
  }
  if (declaredBytes < bytes.length) {
    throw invalidRecord('A produce request must have exactly one record batch per partition');
  }
}

function checkAttributes(header: BatchHeader): void {
  const { attributes } = header;
  if ((attributes & CONTROL_BIT) !== 0)
    throw invalidRecord('Clients may not write control batches');
  if ((attributes & LOG_APPEND_TIME_BIT) !== 0) {
    throw new BrokerError(
      'INVALID_TIMESTAMP',
      'A producer may not set the timestamp type LogAppendTime; set message.timestamp.type of the topic.',
    );
  }
  const known = COMPRESSION_MASK | LOG_APPEND_TIME_BIT | TRANSACTIONAL_BIT | CONTROL_BIT;
  if ((attributes & ~known) !== 0) throw invalidRecord('The batch has unknown attributes');
  if (compressionName(attributes & COMPRESSION_MASK) === undefined) {
    throw invalidRecord(`Compression ${attributes & COMPRESSION_MASK} is unknown`);
  }
  if ((attributes & TRANSACTIONAL_BIT) !== 0 && header.producerId === NONE) {
    throw invalidRecord('A transactional batch needs a producer id');
  }
}

function checkCount(header: BatchHeader): void {
  if (header.recordsCount <= 0) throw invalidRecord(`The batch has ${header.recordsCount} records`);
  if (header.lastOffsetDelta !== header.recordsCount - 1) {
    throw invalidRecord(
      `The batch has ${header.recordsCount} records but its last offset delta is ${header.lastOffsetDelta}`,
    );
  }
}

function checkProducer(header: BatchHeader): void {
  const { producerId, producerEpoch, baseSequence } = header;
  if (producerId === NONE) return;
  if (producerId < 0 || !Number.isSafeInteger(producerId)) {
    throw invalidRecord('The producer id is out of range');
  }
  if (producerEpoch < 0) throw invalidRecord(`Producer ${producerId} has epoch ${producerEpoch}`);
  if (baseSequence < 0) throw invalidRecord(`Producer ${producerId} has sequence ${baseSequence}`);
}

function checkSafeTimestamps(header: BatchHeader): void {
  for (const timestamp of [header.baseTimestamp, header.maxTimestamp]) {
    if (!Number.isSafeInteger(timestamp) || timestamp < NONE) {
      throw new BrokerError('INVALID_TIMESTAMP', 'A timestamp of the batch is out of range.');
    }
  }
}

/**
 * Parses every record, to keep malformed batches out of the log, where they would block consumers.
 *
 * Parsing an uncompressed record takes about 50 ns. With three replicas, that is 2% of the cost of
 * producing a 1 KiB record, and up to 10% for a 100-byte record. Parsing a compressed 16 KiB batch
 * adds 10 to 30% to the cost of producing it. With zstd on Node versions before 22.15, it adds
 * 100%.
 */
function walkRecords(
  bytes: Uint8Array,
  header: BatchHeader,
  { allowance, needsKeys = false }: BatchLimits,
): TimestampRange {
  const withoutKey: number[] = [];
  const isCompressed = (header.attributes & COMPRESSION_MASK) !== 0;
  const allowed = needsKeys ? allowance?.wholeBytesMax : allowance?.bytesMax;
  const bytesMax = (isCompressed ? allowed : undefined) ?? READ_BYTES_MAX;
  let minDelta = Number.MAX_SAFE_INTEGER;
  let maxDelta = Number.MIN_SAFE_INTEGER;
  try {
    const cursor = isCompressed
      ? decompressed(bytes, bytesMax, allowance)
      : openRecords(bytes, bytesMax);
    for (let i = 0; cursor.next(); i += 1) {
      if (cursor.offsetDelta !== i) {
        throw invalidRecord(`Record ${i} of the batch has offset delta ${cursor.offsetDelta}`);
      }
      if (needsKeys && cursor.keyLength < 0) withoutKey.push(i);
      if (cursor.timestampDelta < minDelta) minDelta = cursor.timestampDelta;
      if (cursor.timestampDelta > maxDelta) maxDelta = cursor.timestampDelta;
    }
  } catch (error) {
    const isUnreadable = error instanceof TooManyBytes || error instanceof CodecMissing;
    if (isUnreadable && needsKeys) throw uncheckedKeysError(bytesMax);
    if (isUnreadable) return timesFromHeader(header);
    if (error instanceof MalformedBytes)
      throw invalidRecord(`The batch is malformed: ${error.message}`);
    throw error;
  }
  if (withoutKey.length > 0) throw keysMissing(withoutKey);
  return timesOf(header, minDelta, maxDelta);
}

function keysMissing(records: readonly number[]): BrokerError {
  const error = invalidRecord(
    `Record ${records[0]} of the batch has no key, which each record of a compacted topic needs`,
  );
  error.faultyRecords = records.slice(0, FAULTY_RECORDS_MAX);
  return error;
}

/**
 * Returns the error for a batch whose keys could not be checked because it decompresses to more
 * than `bytesMax`. If the limit was reduced because the broker is busy, the error asks the producer
 * to retry. Otherwise the error is MESSAGE_TOO_LARGE, which makes the Java producer resend the
 * records in smaller batches.
 */
function uncheckedKeysError(bytesMax: number): BrokerError {
  if (bytesMax < READ_BYTES_MAX) {
    return new BrokerError(
      'THROTTLING_QUOTA_EXCEEDED',
      'The broker is too busy to check the keys of another large batch for a compacted topic; retry, or send smaller batches.',
    );
  }
  return new BrokerError(
    'MESSAGE_TOO_LARGE',
    'The decompressed batch is too large for the broker to check its keys for a compacted topic; send smaller batches.',
  );
}

function decompressed(
  bytes: Uint8Array,
  bytesMax: number,
  allowance: BatchLimits['allowance'],
): RecordCursor {
  let used = bytesMax;
  try {
    const cursor = openRecords(bytes, bytesMax);
    used = cursor.bytes.length;
    return cursor;
  } finally {
    allowance?.use(used);
  }
}

/**
 * Returns the timestamp range of a batch whose records are not parsed. Older releases of sarama
 * omit the max timestamp, so the maximum is raised to at least the first record's timestamp.
 */
function timesFromHeader({ baseTimestamp, maxTimestamp }: BatchHeader): TimestampRange {
  return { min: baseTimestamp, max: Math.max(baseTimestamp, maxTimestamp) };
}

function timesOf(
  { baseTimestamp }: BatchHeader,
  minDelta: number,
  maxDelta: number,
): TimestampRange {
  const min = baseTimestamp + minDelta;
  const max = baseTimestamp + maxDelta;
  if (min < NONE || max > Number.MAX_SAFE_INTEGER) {
    throw new BrokerError('INVALID_TIMESTAMP', 'The timestamp of a record is out of range.');
  }
  return { min, max };
}

function checkTimestamp(timestampMs: number, limits: BatchLimits): void {
  // Kafka's "no timestamp", which old producers send, is allowed.
  if (timestampMs === NONE) return;
  const { nowMs, timestampBeforeMaxMs, timestampAfterMaxMs } = limits;
  if (timestampBeforeMaxMs !== undefined && nowMs - timestampMs > timestampBeforeMaxMs) {
    throw new BrokerError(
      'INVALID_TIMESTAMP',
      `The timestamp ${timestampMs} is more than message.timestamp.before.max.ms (${timestampBeforeMaxMs}) behind the clock of the broker, ${nowMs}.`,
    );
  }
  if (timestampAfterMaxMs !== undefined && timestampMs - nowMs > timestampAfterMaxMs) {
    throw new BrokerError(
      'INVALID_TIMESTAMP',
      `The timestamp ${timestampMs} is more than message.timestamp.after.max.ms (${timestampAfterMaxMs}) ahead of the clock of the broker, ${nowMs}.`,
    );
  }
}

function invalidRecord(sentence: string): BrokerError {
  return new BrokerError('INVALID_RECORD', `${sentence}.`);
}
