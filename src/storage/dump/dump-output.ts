/**
 * The output lines of `flotilla log dump`. Each has human-readable text, and the same facts as
 * plain data for `--json`.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { messageOf } from '../../base/error-message.ts';
import type { Configuration, LogEntry } from '../../model/log-entry.ts';
import { showPosition, type Position } from '../../model/log-position.ts';
import type { TransactionMarker } from '../../model/transaction-types.ts';
import {
  attributesAt,
  baseSequenceAt,
  COMPRESSION_MASK,
  CONTROL_BIT,
  LOG_APPEND_TIME_BIT,
  maxTimestampAt,
  producerEpochAt,
  producerIdAt,
  recordsCountAt,
  TRANSACTIONAL_BIT,
} from '../../record/batch-header.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import { decodeTransactionMarker, isTransactionMarker } from '../../record/transaction-marker.ts';
import type { SealedRun } from '../segments/read-segment-blocks.ts';

export interface DumpLine {
  /**
   * What the line describes: 'file', 'seal' (the header of a group of log entries), 'batch',
   * 'marker' (a log entry that is not a batch, such as a Raft configuration), 'record', 'index',
   * 'state' or 'fault' (damage that the dump found).
   */
  readonly kind: string;
  readonly file: string;
  readonly text: string;
  readonly isFault: boolean;
  readonly fields: Readonly<Record<string, unknown>>;
}

export type Fields = Readonly<Record<string, unknown>>;

/** Emits the dump lines for one file, and counts the lines that report damage (faults). */
export class DumpOutput {
  faults = 0;

  private readonly file: string;
  private readonly emit: (line: DumpLine) => void;

  constructor(file: string, emit: (line: DumpLine) => void) {
    this.file = file;
    this.emit = emit;
  }

  line(kind: string, text: string, fields: Fields = {}): void {
    this.emit({ kind, file: this.file, text, isFault: false, fields });
  }

  fault(text: string, fields: Fields = {}): void {
    this.faults += 1;
    this.emit({ kind: 'fault', file: this.file, text: `FAULT ${text}`, isFault: true, fields });
  }
}

export function dumpSeal(output: DumpOutput, { seal, filePosition, bytes }: SealedRun): void {
  output.line(
    'seal',
    `@${filePosition} seal ${showPosition(seal.prev)}^${seal.prevTerm} entries ${seal.entryCount} ` +
      `bytes ${bytes.length} synced ${showPosition(seal.synced)} written ${showTime(seal.writtenMs)}`,
    { filePosition, ...seal },
  );
}

export function dumpEntry(output: DumpOutput, entry: LogEntry, isIntact: boolean): void {
  if (entry.kind === 'batch') dumpBatch(output, entry, isIntact);
  else dumpMarker(output, entry);
}

function dumpBatch(
  output: DumpOutput,
  entry: LogEntry & { readonly kind: 'batch' },
  isIntact: boolean,
): void {
  const { bytes } = entry;
  const lastOffset = entry.end.nextOffset - 1;
  const producerId = producerIdAt(bytes);
  const marker = isIntact ? markerIn(bytes) : undefined;
  const fields = {
    baseOffset: entry.prev.nextOffset,
    lastOffset,
    leaderEpoch: entry.term,
    records: recordsCountAt(bytes),
    bytes: bytes.length,
    maxTimestampMs: maxTimestampAt(bytes),
    producerId,
    producerEpoch: producerEpochAt(bytes),
    baseSequence: baseSequenceAt(bytes),
    attributes: attributesAt(bytes),
    crcIsTrue: isIntact,
    ...(marker && { outcome: marker.outcome }),
  };
  const producer =
    producerId < 0
      ? ''
      : ` producer ${producerId}/${fields.producerEpoch} ${marker?.outcome ?? `sequence ${fields.baseSequence}`}`;
  const text =
    `  batch ${fields.baseOffset}..${lastOffset}^${entry.term} records ${fields.records} bytes ${bytes.length} ` +
    `time ${showTime(fields.maxTimestampMs)}${showAttributes(fields.attributes)}${producer}`;
  if (isIntact) output.line('batch', `${text} crc ok`, fields);
  else output.fault(`${text.trim()} crc bad`, fields);
}

/**
 * Decodes the batch as a transaction marker. Returns undefined if it is not a marker, or if the
 * marker is unreadable, in which case its raw bytes are dumped instead.
 */
function markerIn(batch: Uint8Array): TransactionMarker | undefined {
  try {
    return isTransactionMarker(batch) ? decodeTransactionMarker(batch) : undefined;
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}

function showTransactionMarker(marker: TransactionMarker): string {
  const { outcome, producerId, transactionNumber, coordinatorEpoch } = marker;
  return transactionNumber === undefined
    ? `an operator ${outcome}s the transaction of producer ${producerId}`
    : `the coordinator of epoch ${coordinatorEpoch} ${outcome}s transaction ${transactionNumber} of producer ${producerId}`;
}

function dumpMarker(output: DumpOutput, entry: Exclude<LogEntry, { kind: 'batch' }>): void {
  const text = `  marker ${entry.kind} ${showPosition(entry.end)}^${entry.term}`;
  const fields = { marker: entry.kind, end: entry.end, leaderEpoch: entry.term };
  if (entry.kind === 'configuration') {
    const { configuration } = entry;
    output.line('marker', `${text} ${showConfiguration(configuration)}`, {
      ...fields,
      configuration,
    });
  } else {
    output.line('marker', text, fields);
  }
}

/**
 * Dumps the records of an intact batch. If they cannot be read, a fault is reported and the dump
 * continues.
 */
export function dumpRecords(output: DumpOutput, batch: Uint8Array): void {
  try {
    const marker = markerIn(batch);
    for (const record of iterateRecords(batch)) {
      const { offset, timestampMs, key, value } = record;
      const headers = record.headers.length === 0 ? '' : ` headers ${record.headers.length}`;
      const content = marker
        ? showTransactionMarker(marker)
        : `key ${showBytes(key)} value ${showBytes(value)}${headers}`;
      output.line('record', `    ${offset} time ${showTime(timestampMs)} ${content}`, {
        offset,
        timestampMs,
        key: showBytes(key),
        value: showBytes(value),
        ...marker,
      });
    }
  } catch (error) {
    output.fault(`records cannot be read: ${messageOf(error)}`);
  }
}

export function showConfiguration(configuration: Configuration): string {
  const names = (replicas: Configuration['voters']): string =>
    replicas.map((replica) => replica.nodeId).join(',');
  const parts = [`voters ${names(configuration.voters)}`];
  if (configuration.oldVoters !== undefined) parts.push(`old ${names(configuration.oldVoters)}`);
  if (configuration.learners.length > 0) parts.push(`learners ${names(configuration.learners)}`);
  return parts.join(' ');
}

export function showEnds(from: Position, to: Position): string {
  return `${showPosition(from)} to ${showPosition(to)}`;
}

function showAttributes(attributes: number): string {
  const compression = attributes & COMPRESSION_MASK;
  let text = compression === 0 ? '' : ` compression ${compression}`;
  if ((attributes & LOG_APPEND_TIME_BIT) !== 0) text += ' log-append-time';
  if ((attributes & TRANSACTIONAL_BIT) !== 0) text += ' transactional';
  if ((attributes & CONTROL_BIT) !== 0) text += ' control';
  return text;
}

/** Formats a timestamp as an ISO date, or as a plain number if it is not a valid date. */
function showTime(ms: number): string {
  const date = new Date(ms);
  return ms < 0 || Number.isNaN(date.getTime()) ? String(ms) : date.toISOString();
}

const PREVIEW_BYTES = 60;

function showBytes(bytes: Uint8Array | null): string {
  if (bytes === null) return 'null';
  const text = JSON.stringify(new TextDecoder().decode(bytes.subarray(0, PREVIEW_BYTES)));
  return bytes.length > PREVIEW_BYTES ? `${text}... (${bytes.length} bytes)` : text;
}
