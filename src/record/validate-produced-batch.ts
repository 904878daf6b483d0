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
import type { RecordCursor } from './record-cursor.ts';
import { openRecords, READ_BYTES_MAX } from './batch-cursor.ts';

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
  const checks = new RecordChecks(bytes, validateHeader(bytes, limits), limits);
  try {
    checks.walk(openRecords(bytes, READ_BYTES_MAX), Infinity);
  } catch (error) {
    return checks.unreadable(error);
  }
  return checks.finish();
}

/** The part of `validateIncomingBatch` that needs no decompression. */
export function validateHeader(bytes: Uint8Array, limits: BatchLimits): BatchHeader {
  checkFrame(bytes, limits.bytesMax);
  if (!crcIsTrue(bytes)) {
    throw new BrokerError('CORRUPT_MESSAGE', 'The record batch has a wrong checksum.');
  }
  const header = readBatchHeader(bytes);
  checkAttributes(header);
  checkCount(header);
  checkProducer(header);
  checkSafeTimestamps(header);
  return header;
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
export class RecordChecks {
  private readonly bytes: Uint8Array;
  private readonly header: BatchHeader;
  private readonly limits: BatchLimits;
  private readonly withoutKey: number[] = [];
  private count = 0;
  private minDelta = Infinity;
  private maxDelta = -Infinity;

  constructor(bytes: Uint8Array, header: BatchHeader, limits: BatchLimits) {
    this.bytes = bytes;
    this.header = header;
    this.limits = limits;
  }

  /** Checks up to `countMax` more records. Returns true after the last one. */
  walk(cursor: RecordCursor, countMax: number): boolean {
    const { withoutKey } = this;
    const { needsKeys = false } = this.limits;
    let { count, minDelta, maxDelta } = this;
    const end = count + countMax;
    for (; count < end && cursor.next(); count += 1) {
      if (cursor.offsetDelta !== count) {
        throw invalidRecord(`Record ${count} of the batch has offset delta ${cursor.offsetDelta}`);
      }
      if (needsKeys && cursor.keyLength < 0 && withoutKey.length < FAULTY_RECORDS_MAX) {
        withoutKey.push(count);
      }
      if (cursor.timestampDelta < minDelta) minDelta = cursor.timestampDelta;
      if (cursor.timestampDelta > maxDelta) maxDelta = cursor.timestampDelta;
    }
    this.count = count;
    this.minDelta = minDelta;
    this.maxDelta = maxDelta;
    return count < end;
  }

  /** Returns the header of the valid batch, once all records have been walked. */
  finish(): BatchHeader {
    if (this.withoutKey.length > 0) throw keysMissing(this.withoutKey);
    return this.withTimes(timesOf(this.header, this.minDelta, this.maxDelta));
  }

  /**
   * Handles an error from decompressing or walking the records. A batch that is too large to check
   * is accepted, unless the topic needs keys. MESSAGE_TOO_LARGE then makes the Java producer resend
   * the records in smaller batches.
   */
  unreadable(error: unknown): BatchHeader {
    if (error instanceof TooManyBytes || error instanceof CodecMissing) {
      if (this.limits.needsKeys !== true) return this.withTimes(timesFromHeader(this.header));
      throw new BrokerError(
        'MESSAGE_TOO_LARGE',
        'The decompressed batch is too large for the broker to check its keys for a compacted topic; send smaller batches.',
      );
    }
    throw error instanceof MalformedBytes
      ? invalidRecord(`The batch is malformed: ${error.message}`)
      : error;
  }

  private withTimes({ min, max }: TimestampRange): BatchHeader {
    checkTimestamp(min, this.limits);
    checkTimestamp(max, this.limits);
    if (max === this.header.maxTimestamp) return this.header;
    stampMaxTimestamp(this.bytes, max);
    return readBatchHeader(this.bytes);
  }
}

function keysMissing(records: readonly number[]): BrokerError {
  const error = invalidRecord(
    `Record ${records[0]} of the batch has no key, which each record of a compacted topic needs`,
  );
  error.faultyRecords = records;
  return error;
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
