/**
 * Splits standard input into lines, parses them into records according to the format, and passes
 * them to the producer.
 */
import { BatchBuilder, recordBytesMax, type NewRecord } from '../../record/batch-builder.ts';
import { BATCH_HEADER_BYTES } from '../../record/batch-header.ts';
import { DECOMPRESSED_BYTES_MAX } from '../../record/batch-cursor.ts';
import type { RecordHeader } from '../../record/iterate-records.ts';
import { DECODED_BYTES_MAX } from '../../schema/decoding-limits.ts';
import { CliError } from '../cli-error.ts';
import { orAborted } from '../../platform/timers.ts';
import { type Encoding, toUtf8 } from './stdin-encoding.ts';
import { NoRecord, parseJsonRecord } from '../../gateway/json-record.ts';
import type { LineProducer } from './line-producer.ts';
import { LineSplitter } from './line-splitter.ts';
import type { ProduceReport } from './produce-report.ts';

export type InputFormat = 'text' | 'json';

export interface ReadInputOptions {
  /** Chunks that were read before `input`. A pipe cannot repeat them, so Ctrl-C does not drop them. */
  readonly held?: Uint8Array[];
  readonly input: AsyncIterable<Uint8Array>;
  readonly interrupted: AbortSignal;
  readonly format: InputFormat;
  readonly encoding: Encoding | undefined;
  readonly key: Uint8Array | null;
  /** Splits a line of text into key and value. */
  readonly separator: Uint8Array | undefined;
  /** Added to every record. */
  readonly headers: readonly RecordHeader[];
  /** False if the partitions that JSON lines name are ignored. */
  readonly keepsPartitions: boolean;
  readonly partitionCount: number;
  /** The maximum size of a batch as it is sent, which is after any compression. */
  readonly messageBytesMax: number;
  /**
   * True if batches are compressed. A record may then be larger than `messageBytesMax`, because
   * that limit applies after compression.
   */
  readonly isCompressed: boolean;
  readonly stopsOnError: boolean;
  readonly printNotice: (line: string) => void;
}

/** Handles one line. Lines are numbered from 1. */
type TakeLine = (bytes: Uint8Array, line: number, nowMs: number) => void;

const CARRIAGE_RETURN = 13;
const LONE_RETURNS =
  "The input has carriage returns but no line feeds, so it counts as one line. To split it, pipe it through: tr '\\r' '\\n'";
/**
 * How many bytes of JSON input to allow per byte of record data. JSON escaping needs up to six
 * bytes per byte, and each record header adds overhead.
 */
const JSON_BYTES_PER_BYTE = 16;
/**
 * Extra bytes to allow in a JSON input line. The output of `flotilla consume` can have `keyDecoded`
 * and `valueDecoded` fields in addition to the raw key and value.
 */
const DECODED_FIELDS_BYTES_MAX = 2 * DECODED_BYTES_MAX;

/** Resolves when everything that was read has been delivered or rejected. */
export async function readInput(
  options: ReadInputOptions,
  producer: LineProducer,
  report: ProduceReport,
): Promise<void> {
  const { interrupted, format, encoding = 'utf-8', stopsOnError, printNotice } = options;
  const lineBytesMax = lineBytesMaxOf(options);
  const input = untilAborted(options);
  const isText = encoding !== 'bytes';
  const chunks = isText ? toUtf8(input, encoding, () => report.lines) : input;
  const take =
    format === 'json' ? takeJson(options, producer, report) : takeText(options, producer, report);
  const writesEmptyLines = format === 'text' && options.separator === undefined;
  let [hasEmptyLine, hasReturns] = [false, false];
  let nowMs = 0;
  const mustStop = (): boolean => stopsOnError && report.rejectedRecords > 0;
  const splitter = new LineSplitter(lineBytesMax, {
    line: (bytes) => {
      if (mustStop()) return;
      report.lines += 1;
      const hasReturn = isText && bytes.at(-1) === CARRIAGE_RETURN;
      const line = hasReturn ? bytes.subarray(0, -1) : bytes;
      if (line.length === 0 && writesEmptyLines && !hasEmptyLine) {
        hasEmptyLine = true;
        printNotice(
          `Line ${report.lines} is empty. Empty lines are written as empty records, which a consumer that expects JSON cannot read. To skip them, pipe the input through: grep .`,
        );
      }
      take(line, report.lines, nowMs);
    },
    tooLong: (sizeBytes) => {
      if (mustStop()) return;
      report.lines += 1;
      report.lineTooLong(report.lines, sizeBytes, lineBytesMax);
      report.adviseLargerLimit(sizeBytes);
    },
  });
  try {
    for await (const chunk of chunks) {
      nowMs = Date.now();
      splitter.push(chunk);
      if (report.lines === 0) hasReturns ||= chunk.subarray(0, -1).includes(CARRIAGE_RETURN);
      await producer.ready();
      if (mustStop()) break;
    }
    nowMs = Date.now();
    if (report.lines === 0 && hasReturns && isText) printNotice(LONE_RETURNS);
    if (!interrupted.aborted) splitter.end();
  } finally {
    // Flush even if reading the input failed.
    await producer.flush();
  }
}

export function lineBytesMaxOf({
  format,
  key,
  separator,
  messageBytesMax,
}: Pick<ReadInputOptions, 'format' | 'key' | 'separator' | 'messageBytesMax'>): number {
  if (format === 'json') return messageBytesMax * JSON_BYTES_PER_BYTE + DECODED_FIELDS_BYTES_MAX;
  return valueBytesMax(key?.length, messageBytesMax) + (separator?.length ?? 0);
}

function takeText(
  options: ReadInputOptions,
  producer: LineProducer,
  report: ProduceReport,
): TakeLine {
  const { key, separator, headers } = options;
  const append = appendIfFits(options, producer, report);
  if (separator !== undefined) {
    return (bytes, line, timestampMs) => {
      const at = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).indexOf(separator);
      if (at < 0) return report.lineRejected(line, 'it has no key separator');
      const value = bytes.subarray(at + separator.length);
      append({ key: bytes.subarray(0, at), value, headers, timestampMs }, line);
    };
  }
  if (headers.length > 0)
    return (value, line, timestampMs) => append({ key, value, headers, timestampMs }, line);
  // The limit on the line's length already ensures that such a record fits.
  return (value, line, timestampMs) => {
    report.bytes += value.length;
    producer.append({ key, value, timestampMs }, line);
  };
}

function appendIfFits(
  { messageBytesMax, isCompressed }: ReadInputOptions,
  producer: LineProducer,
  report: ProduceReport,
): (record: NewRecord, line: number, partition?: number) => void {
  const batchBytesMax = isCompressed ? DECOMPRESSED_BYTES_MAX : messageBytesMax;
  return (record, line, partition) => {
    const sizeBytes = loneBatchBytes(record, batchBytesMax);
    if (sizeBytes > batchBytesMax) {
      report.lineTooLong(line, sizeBytes, batchBytesMax);
      if (!isCompressed) report.adviseLargerLimit(sizeBytes);
      return;
    }
    report.bytes += record.value?.length ?? 0;
    producer.append(record, line, partition);
  };
}

function takeJson(
  options: ReadInputOptions,
  producer: LineProducer,
  report: ProduceReport,
): TakeLine {
  const { partitionCount, headers } = options;
  const append = appendIfFits(options, producer, report);
  let isFirst = true;
  return (bytes, line, nowMs) => {
    if (isBlank(bytes)) return report.blankLine();
    if (isFirst) rejectJsonDocument(bytes);
    isFirst = false;
    try {
      const { record, partition: named } = parseJsonRecord(bytes, nowMs);
      const partition = options.keepsPartitions ? named : undefined;
      if (partition !== undefined && partition >= partitionCount) {
        throw new NoRecord(
          `it names partition ${partition}, but the last partition is ${partitionCount - 1}; --repartition chooses it by key`,
        );
      }
      const added = headers.length > 0 && { headers: [...(record.headers ?? []), ...headers] };
      append(added ? { ...record, ...added } : record, line, partition);
    } catch (error) {
      if (!(error instanceof NoRecord)) throw error;
      report.lineRejected(line, error.message);
    }
  };
}

/**
 * Fails early if the input is a JSON array or an indented object instead of one object per line.
 * Otherwise each line would get its own error, and the last element of an array could be sent
 * alone.
 */
function rejectJsonDocument(firstLine: Uint8Array): void {
  if (!/^\s*(?:\[|\{\s*$)/.test(new TextDecoder().decode(firstLine))) return;
  throw new CliError(
    'The input is a JSON array or an indented object, but --json needs one JSON object on each line. Nothing was sent.',
    "convert it first: jq -c '.[]' for an array, or jq -c . for objects",
  );
}

/**
 * Returns the size of a batch with only this record. A cheap upper bound is returned if it is
 * within `limit`. Otherwise the batch is built to get the exact size.
 */
export function loneBatchBytes(record: NewRecord, limit: number): number {
  const most = BATCH_HEADER_BYTES + recordBytesMax(record);
  if (most <= limit) return most;
  const builder = new BatchBuilder({ capacityBytes: most });
  builder.append(record);
  return builder.sizeBytes;
}

/** True for an empty line, or a short one with only spaces, tabs and carriage returns. */
function isBlank(line: Uint8Array): boolean {
  return line.length < 8 && line.every((byte) => byte === 32 || byte === 9 || byte === 13);
}

/**
 * Yields the held chunks, and then those of `input` until Ctrl-C. It stops even while it is
 * waiting for more input.
 */
async function* untilAborted({
  held = [],
  input,
  interrupted,
}: ReadInputOptions): AsyncGenerator<Uint8Array> {
  while (held.length > 0) yield held.shift()!;
  const iterator = input[Symbol.asyncIterator]();
  for (;;) {
    const step = await orAborted(iterator.next(), interrupted);
    if (step === undefined || step.done === true) return;
    yield step.value;
  }
}

// Computes record sizes in the v2 batch format, to detect an oversized line before building a
// batch.

/**
 * The exact size of a batch with one record. That record's offset delta and timestamp delta are
 * both 0, so each takes one byte.
 */
export function loneRecordBatchBytes(keyBytes: number | undefined, valueBytes: number): number {
  const key = keyBytes === undefined ? 1 : varintBytes(keyBytes) + keyBytes;
  const body = 1 + 1 + 1 + key + varintBytes(valueBytes) + valueBytes + 1;
  return BATCH_HEADER_BYTES + varintBytes(body) + body;
}

/**
 * Returns the size of the largest value that fits in a batch of `batchBytesMax` bytes. The result
 * is negative if even an empty value is too large.
 */
export function valueBytesMax(keyBytes: number | undefined, batchBytesMax: number): number {
  let size = batchBytesMax - loneRecordBatchBytes(keyBytes, 0);
  while (size >= 0 && loneRecordBatchBytes(keyBytes, size) > batchBytesMax) size -= 1;
  return size;
}

/**
 * Returns how many bytes a non-negative length takes as a zigzag varint. Zigzag encoding doubles
 * such a number.
 */
function varintBytes(length: number): number {
  let bytes = 1;
  for (let rest = length * 2; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes += 1;
  return bytes;
}
