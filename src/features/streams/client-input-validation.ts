/** Validates the input of clients, and converts JSON messages to and from their stored form. */
import { NO_DATA, changeSchema, type StreamChange } from '../../record/stream-record.ts';
import type { StreamRow } from './stream-state-transitions.ts';
import { StreamError } from './durable-streams-interface.ts';

const NAME_BYTES_MAX = 512;
const [OPEN_BRACKET, CLOSE_BRACKET, COMMA] = [0x5b, 0x5d, 0x2c];
const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

export function invalid(message: string): StreamError {
  return new StreamError({ reason: 'invalid' }, message);
}

export function notFound(): StreamError {
  return new StreamError({ reason: 'not-found' }, 'The stream does not exist.');
}

/** Validates a stream name, and returns it encoded as a record key. */
export function checkName(name: string): Uint8Array {
  const key = encoder.encode(name);
  if (key.length <= NAME_BYTES_MAX && !/[\p{Cc}\p{Cs}]|(?:^|\/)\.{0,2}(?:\/|$)/u.test(name)) {
    return key;
  }
  throw invalid(
    `A stream name must have 1 to ${NAME_BYTES_MAX} bytes, no control characters, and no empty, "." or ".." segments.`,
  );
}

export function checkChange(change: StreamChange): StreamChange {
  const { data, error } = changeSchema.safeParse(change);
  if (data === undefined) {
    const { path, message } = error.issues[0]!;
    throw invalid(`The value of ${path.join('.')} is not valid (${message}).`);
  }
  if (data.ttlSeconds !== undefined && data.expiresAtMs !== undefined) {
    throw invalid('A stream can have a TTL or an expiry time, but not both.');
  }
  return data;
}

/**
 * Converts the stream offset that a client sent (`position`) to the log offset at which the read
 * begins. `-1` means the start of the stream, and `now` means its end. The result may lie beyond
 * the end.
 */
export function resolvePosition(row: StreamRow, position = '-1'): number {
  if (position === '-1') return row.createOffset;
  if (position === 'now') return row.endOffset;
  if (!/^\d{16}_\d{16}$/.test(position)) throw invalid('The offset is malformed.');
  const offset = offsetOfPosition(position);
  if (Number(position.slice(0, 16)) !== row.createdMs || offset < row.createOffset) {
    const message = 'The offset belongs to an earlier stream with this name.';
    throw new StreamError({ reason: 'gone' }, message);
  }
  return offset;
}

export function offsetOfPosition(position: string): number {
  return Number(position.slice(17, -1));
}

/** The content type without its parameters, in lower case. */
export function mediaTypeOf(contentType: string): string {
  return contentType.split(';', 1)[0]!.trim().toLowerCase();
}

function isJson(contentType: string): boolean {
  return mediaTypeOf(contentType) === 'application/json';
}

/**
 * Returns the record value to store for a request body. A JSON body is always stored as an array,
 * so a single value is wrapped in brackets. An empty array is stored as zero bytes. The original
 * JSON text is kept, because serializing it again could round large numbers.
 */
export function storedData(contentType: string, body: Uint8Array): Uint8Array {
  if (body.length === 0 || !isJson(contentType)) return body;
  let value: unknown;
  try {
    value = JSON.parse(decoder.decode(body));
  } catch {
    throw invalid('The body is not valid JSON.');
  }
  if (!Array.isArray(value)) return toJsonArray([body]);
  if (value.length === 0) return NO_DATA;
  return body.subarray(body.indexOf(OPEN_BRACKET), body.lastIndexOf(CLOSE_BRACKET) + 1);
}

/** Joins record values into a response body. The result is a copy, so it keeps no batch in memory. */
export function joinData(contentType: string, values: readonly Uint8Array[]): Uint8Array {
  if (isJson(contentType)) return toJsonArray(values.map((value) => value.subarray(1, -1)));
  const joined = new Uint8Array(sizeOf(values));
  let at = 0;
  for (const value of values) {
    joined.set(value, at);
    at += value.length;
  }
  return joined;
}

function toJsonArray(elements: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(sizeOf(elements) + Math.max(elements.length, 1) + 1);
  let at = 0;
  for (const element of elements) {
    joined[at] = COMMA;
    joined.set(element, at + 1);
    at += element.length + 1;
  }
  joined[0] = OPEN_BRACKET;
  joined[joined.length - 1] = CLOSE_BRACKET;
  return joined;
}

function sizeOf(values: readonly Uint8Array[]): number {
  return values.reduce((sum, { length }) => sum + length, 0);
}
