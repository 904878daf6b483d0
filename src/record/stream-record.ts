/**
 * The format of the records in the streams topic. The key is the stream's name, the value is the
 * appended data, and the header `stream` describes the change as JSON
 * (docs/internals/formats/streams.md).
 */
import { z } from 'zod';
import type { NewRecord } from './batch-builder.ts';
import type { RecordView } from './iterate-records.ts';
import type { RecordCursor, RecordHeader } from './record-cursor.ts';

const HEADER = 'stream';
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

const count = z.int().min(0);
/**
 * A stream's state is stored as UTF-8 with one field per line, so a field must not contain a line
 * feed or a lone surrogate.
 */
const field = z.string().regex(/^[^\n\p{Cs}]{1,256}$/u, 'expected 1 to 256 characters on one line');

export const changeSchema = z.object({
  /**
   * `touch` extends the TTL, and `expire` deletes a stream whose time is up. `trim` deletes all
   * streams of the partition that were created below the offset `before`.
   */
  op: z.enum(['create', 'append', 'delete', 'touch', 'expire', 'trim']),
  /**
   * The id of the request that wrote this record. If the partition leader's response is lost, the
   * broker that sent the request watches for this id in the log to find out whether the write
   * succeeded.
   */
  id: field.optional(),
  contentType: field.optional(),
  ttlSeconds: count.optional(),
  expiresAtMs: z.int().optional(),
  close: z.boolean().optional(),
  producer: z.object({ id: field, epoch: count, seq: count }).optional(),
  streamSeq: field.optional(),
  /**
   * A link to the stream's earlier data, as a start offset and an exclusive end offset.
   *
   * Streams share a partition, so one stream's records form groups (spans) with other streams'
   * records in between. The first record of each span links to the previous span, so that a reader
   * can skip the records in between.
   */
  previousSpan: z.tuple([count, count]).optional(),
  /**
   * The offset of a much earlier record of the same stream, so that a reader can jump far back, as
   * in a skip list (span-reader.ts). Only some records of a long stream have this
   * field. Each of them points to the previous one, and the first one holds 0.
   */
  previousSkip: count.optional(),
  before: count.optional(),
});

export type StreamChange = z.infer<typeof changeSchema>;

export interface StreamRecord {
  /** The stream's name. Empty for a `trim` record, which applies to the whole partition. */
  readonly name: string;
  readonly change: StreamChange;
  /** The data that the record appends to the stream. Empty if it appends nothing. */
  readonly data: Uint8Array;
  readonly offset: number;
  readonly timestampMs: number;
}

export const NO_DATA = new Uint8Array();

export function encodeStreamRecord({ name, change, data, timestampMs }: StreamRecord): NewRecord {
  return {
    key: name === '' ? null : encoder.encode(name),
    value: data.length === 0 ? null : data,
    headers: [{ key: HEADER, value: encoder.encode(JSON.stringify(change)) }],
    timestampMs,
  };
}

/**
 * Decodes a record of the streams topic. Returns undefined if the record is not in a format that
 * this version of Flotilla knows.
 */
export function decodeStreamRecord(record: RecordView): StreamRecord | undefined {
  const change = changeIn(record.headers);
  if (change === undefined || (record.key === null) !== (change.op === 'trim')) return undefined;
  const name = record.key === null ? '' : decoder.decode(record.key);
  const { offset, timestampMs } = record;
  return { name, change, data: record.value ?? NO_DATA, offset, timestampMs };
}

/** True if the cursor's record deletes its stream. */
export function endsStream(cursor: RecordCursor): boolean {
  const op = cursor.valueLength < 0 ? changeIn(cursor.headers())?.op : undefined;
  return op === 'delete' || op === 'expire';
}

function changeIn(headers: readonly RecordHeader[]): StreamChange | undefined {
  const header = headers.find(({ key }) => key === HEADER)?.value;
  return header == null ? undefined : parseChange(decoder.decode(header));
}

export function parseChange(json: string): StreamChange | undefined {
  try {
    return changeSchema.safeParse(JSON.parse(json)).data;
  } catch {
    return undefined;
  }
}
