/**
 * The state of one durable stream (called its row), and how each record changes it. The in-memory
 * table of streams stores each row as one flat string, which takes half the memory of an object and
 * is much cheaper for the garbage collector.
 */
import type { StreamRecord } from '../../record/stream-record.ts';
import type { StreamInfo, StreamPosition, StreamProducer } from './durable-streams-interface.ts';

export const DEFAULT_CONTENT_TYPE = 'application/octet-stream';
/**
 * A row holds the first producers of its stream, and the `ProducerTable` holds the rest. Earlier
 * versions kept the latest 100 in the row and forgot the others, so a larger row is incomplete.
 */
export const ROW_PRODUCERS_MAX = 99;

export interface StreamRow {
  createdMs: number;
  usedMs: number;
  /** The offset of the record that created the stream. */
  createOffset: number;
  /** The offset of the stream's newest record of any kind. */
  lastOffset: number;
  /**
   * One past the offset of the stream's newest data record. Equals `createOffset` if the stream has
   * no data yet.
   */
  endOffset: number;
  /**
   * The first offset of the stream's newest span. A span is a range of the partition's offsets in
   * which this stream's data records are close together.
   */
  spanStart: number;
  spanCount: number;
  /**
   * The offset of the stream's newest skip link, or 0 if there is none. A skip link is a record
   * that points far back in the stream, so that a read of old data need not visit everything after
   * it (span-reader.ts).
   */
  skipOffset: number;
  /**
   * Whether the stream is closed, and by whom:
   *
   * - `''`: the stream is open.
   * - `'by-producer'`: an idempotent producer closed it. That request is the last entry of
   * `producers`.
   * - `'yes'`: any other client closed it.
   */
  closed: '' | 'yes' | 'by-producer';
  ttlSeconds: number | undefined;
  expiresAtMs: number | undefined;
  contentType: string;
  /**
   * The last accepted value of the `Stream-Seq` HTTP header, or empty if there was none. An append
   * that sends this header must use a value that sorts after this one.
   */
  streamSeq: string;
  /**
   * The last accepted request of the stream's first producers, ordered from oldest to newest. A
   * closed stream keeps only the producer that closed it.
   */
  producers: readonly StreamProducer[];
}

/**
 * Applies a record to a stream's state (its row). Returns the new state, or undefined if the stream
 * does not exist after this record.
 */
export function nextRow(row: StreamRow | undefined, record: StreamRecord): StreamRow | undefined {
  const { change, offset } = record;
  // If the stream's state (`row`) was loaded from a checkpoint, it may already include this record.
  if (row !== undefined && offset <= row.lastOffset) return row;
  if (change.op === 'delete' || change.op === 'expire') return undefined;
  const next = change.op === 'create' ? newRow(record) : row && { ...row };
  if (next === undefined) return undefined;
  next.lastOffset = offset;
  next.usedMs = Math.max(next.usedMs, record.timestampMs);
  if (record.data.length > 0) {
    next.endOffset = offset + 1;
    if (next.spanCount === 0 || change.previousSpan !== undefined) {
      next.spanStart = offset;
      next.spanCount += 1;
      if (change.previousSkip !== undefined) next.skipOffset = offset;
    }
  }
  const { producer } = change;
  if (producer !== undefined) {
    const others = next.producers.filter(({ id }) => id !== producer.id);
    if (others.length < ROW_PRODUCERS_MAX) next.producers = [...others, producer];
  }
  next.streamSeq = change.streamSeq ?? next.streamSeq;
  if (change.close === true) {
    next.closed = producer === undefined ? 'yes' : 'by-producer';
    next.producers = producer === undefined ? [] : [producer];
  }
  return next;
}

function newRow({ change, offset, timestampMs }: StreamRecord): StreamRow {
  return {
    createdMs: timestampMs,
    usedMs: timestampMs,
    createOffset: offset,
    lastOffset: offset,
    endOffset: offset,
    spanStart: offset,
    spanCount: 0,
    skipOffset: 0,
    closed: '',
    ttlSeconds: change.ttlSeconds,
    expiresAtMs: change.expiresAtMs,
    contentType: change.contentType ?? DEFAULT_CONTENT_TYPE,
    streamSeq: '',
    producers: [],
  };
}

const FIXED_FIELDS = 13;
const ENCODED_ROW =
  /^(?:\d{1,16}\n){8}(?:yes|by-producer)?\n\d{0,16}\n(?:-?\d{1,16})?\n[^\n]+\n[^\n]*(?:\n[^\n]+\n\d{1,16}\n\d{1,16}){0,100}$/;

/**
 * Encodes a stream's state as one string. It uses `join` to get a flat string, because
 * concatenation and `JSON.stringify` return a string that V8 stores as a tree of pieces.
 */
export function encodeRow(row: StreamRow): string {
  const fields = [
    row.createdMs,
    row.usedMs,
    row.createOffset,
    row.lastOffset,
    row.endOffset,
    row.spanStart,
    row.spanCount,
    row.skipOffset,
    row.closed,
    row.ttlSeconds ?? '',
    row.expiresAtMs ?? '',
    row.contentType,
    row.streamSeq,
  ];
  for (const { id, epoch, seq } of row.producers) fields.push(id, epoch, seq);
  return fields.join('\n');
}

export function isEncodedRow(text: string): boolean {
  return ENCODED_ROW.test(text);
}

export function decodeRow(text: string): StreamRow {
  const fields = text.split('\n');
  const producers: StreamProducer[] = [];
  for (let at = FIXED_FIELDS; at < fields.length; at += 3) {
    producers.push({ id: fields[at]!, epoch: Number(fields[at + 1]), seq: Number(fields[at + 2]) });
  }
  return {
    createdMs: Number(fields[0]),
    usedMs: Number(fields[1]),
    createOffset: Number(fields[2]),
    lastOffset: Number(fields[3]),
    endOffset: Number(fields[4]),
    spanStart: Number(fields[5]),
    spanCount: Number(fields[6]),
    skipOffset: Number(fields[7]),
    closed: fields[8] as StreamRow['closed'],
    ttlSeconds: fields[9] === '' ? undefined : Number(fields[9]),
    expiresAtMs: fields[10] === '' ? undefined : Number(fields[10]),
    contentType: fields[11]!,
    streamSeq: fields[12]!,
    producers,
  };
}

/**
 * Converts a log offset to the position string that clients see. The string includes the stream's
 * creation time, so a stream that is deleted and created again does not reuse its old positions.
 */
export function positionAt({ createdMs }: StreamRow, offset: number): StreamPosition {
  // Append a "0", which is ignored when the position is parsed. This is needed for the server of
  // Yjs (a collaborative editing library), which adds 1 to a position to read the data after it.
  // Without the extra digit, it would increment the offset and skip a record.
  return `${String(createdMs).padStart(16, '0')}_${String(offset).padStart(15, '0')}0`;
}

export function describeStream(name: string, row: StreamRow): StreamInfo {
  const { contentType, ttlSeconds, expiresAtMs, createdMs, usedMs } = row;
  const position = positionAt(row, row.endOffset);
  const isClosed = row.closed !== '';
  return { name, contentType, position, isClosed, ttlSeconds, expiresAtMs, createdMs, usedMs };
}
