/** Converts the application's messages to records for the batch builder. */
import type { NewRecord } from '../../record/batch-builder.ts';
import type { RecordHeader } from '../../record/record-cursor.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { valueOf } from '../../model/time.ts';
import { wholeNumber } from '../parse-numbers.ts';
import { keyBytes, NO_TEXT } from '../topic-reader/key-text.ts';
import type { Bytes, BytesLike } from '../types/bytes.ts';
import type { IHeaders, Message, PartitionerArgs } from '../types/producer.ts';

const encoder = new TextEncoder();
/** Node's `Buffer.from` takes short strings from a pool, where `encode` allocates for each. */
const { Buffer: NodeBuffer } = globalThis as { Buffer?: { from(text: string): Uint8Array } };

export function encodeText(value: BytesLike): Uint8Array {
  if (typeof value === 'string' && NodeBuffer) return NodeBuffer.from(value);
  const bytes = bytesOf(value);
  if (bytes !== undefined) return bytes;
  if (typeof value === 'object') checkText(value);
  // kafkajs accepts numbers as keys, although its types forbid them. They work here too, because
  // `encode` converts them to strings.
  return encoder.encode(value as string);
}

/** Also accepts the text that a table or a typed topic returns for a binary key. */
export function encodeKey(key: BytesLike): Uint8Array {
  return typeof key === 'string' && key[0] === NO_TEXT ? keyBytes(key) : encodeText(key);
}

export function copyIfBytes<T>(value: T): T | Uint8Array {
  return ArrayBuffer.isView(value) ? new Uint8Array(bytesOf(value)!) : value;
}

/** Copies the key and the headers, which the caller may change while the message waits. */
export function snapshotOf<T extends Pick<Message, 'key' | 'headers'>>(message: T): T {
  const { key, headers } = message;
  const copy = { ...message };
  if (key) copy.key = copyIfBytes(key);
  // Headers of another type, such as a Map, are left for the producer to reject.
  if (!headers || typeof headers !== 'object' || Symbol.iterator in headers) return copy;
  copy.headers = Object.fromEntries(
    Object.entries(headers).map(([name, value]) => [
      name,
      Array.isArray(value) ? value.map(copyIfBytes) : copyIfBytes(value),
    ]),
  );
  return copy;
}

/** UTF-8 would replace a lone surrogate with U+FFFD. */
function wellFormed<T>(value: T): T {
  if (typeof value !== 'string' || value.isWellFormed()) return value;
  throw new KafkaJSNonRetriableError('A key, value or header has a lone surrogate.');
}

/**
 * Returns the bytes of any typed array, including one from another realm: an iframe, `vm`, or a
 * test environment.
 */
function bytesOf(value: unknown): Uint8Array | undefined {
  if (value instanceof Uint8Array) return value;
  if (!ArrayBuffer.isView(value)) return undefined;
  return new Uint8Array(value.buffer, value.byteOffset, value.byteLength);
}

/**
 * Objects with a meaningful `toString`, such as ids and decimals from libraries, are allowed. Plain
 * objects and arrays are rejected, because "[object Object]" or a list without brackets is useless
 * in a log.
 */
function checkText(value: { toString(): string }): void {
  const text = String(value);
  if (!text.startsWith('[object ') && !Array.isArray(value)) return;
  const what = Array.isArray(value) ? 'A list' : text;
  throw new KafkaJSNonRetriableError(
    `${what} cannot be a key, value or header; pass a string or bytes, such as the result of JSON.stringify.`,
  );
}

export function encodeMessage(message: Message, nowMs: number): NewRecord {
  const { key, value, headers, timestamp } = message;
  const record = {
    key: key === null || key === undefined ? null : encodeKey(wellFormed(key)),
    value: value === null ? null : encodeText(wellFormed(value)),
    timestampMs: timestampOf(timestamp) ?? nowMs,
  };
  return headers ? { ...record, headers: encodeHeaders(headers) } : record;
}

/**
 * If a header's value is an array, the record gets one header with that name for each element, in
 * array order.
 */
function encodeHeaders(headers: IHeaders): RecordHeader[] {
  if (typeof headers !== 'object' || isList(headers)) {
    throw new KafkaJSNonRetriableError(
      "The headers of a message must be an object: { name: 'value' }; convert pairs with Object.fromEntries.",
    );
  }
  return Object.entries(headers).flatMap(([key, value]) => {
    const values = Array.isArray(value) ? value : [value];
    return values.map((one) => ({
      key: wellFormed(key),
      value: one === undefined || one === null ? null : encodeText(wellFormed(one)),
    }));
  });
}

/**
 * True for a non-empty iterable, such as a Map or an array. Headers in that form would be lost,
 * because `Object.entries` returns nothing for a Map and numeric keys for an array.
 */
function isList(headers: object): boolean {
  return Symbol.iterator in headers && [...(headers as Iterable<unknown>)].length > 0;
}

/**
 * Validates a message's timestamp. Returns undefined if the current time should be used, which is
 * the case if the timestamp is missing or, as in kafkajs, 0 or false. The value -1 is allowed,
 * because Kafka uses it for "no timestamp".
 */
function timestampOf(given: unknown): number | undefined {
  if (given === undefined || given === null || given === 0 || given === false) return undefined;
  return wholeNumber('timestamp', given, -1);
}

/**
 * Prepares a message for a custom partitioner. Binary keys, values and headers are converted with
 * `toBytes`, and the timestamp is converted to a string.
 */
export function bytesInside(
  message: Message,
  toBytes: (bytes: Uint8Array) => Bytes,
): PartitionerArgs['message'] {
  const inside = (value: BytesLike): Bytes | string => {
    const bytes = bytesOf(value);
    return bytes === undefined ? (value as string) : toBytes(bytes);
  };
  const { key, value, headers, timestamp, ...rest } = message;
  // A `null` timestamp means the current time, just like a missing one.
  const time = valueOf(timestamp) as number | string | undefined | null;
  return {
    ...rest,
    ...(time !== undefined && time !== null && { timestamp: String(time) }),
    value: value === null ? null : inside(value),
    ...(key !== undefined && { key: key === null ? null : inside(key) }),
    ...(headers && { headers: headersInside(headers, inside) }),
  };
}

function headersInside(
  headers: IHeaders,
  inside: (value: BytesLike) => Bytes | string,
): NonNullable<PartitionerArgs['message']['headers']> {
  const entries = Object.entries(headers).map(([key, value]) => {
    if (value === undefined) return [key, undefined] as const;
    return [key, Array.isArray(value) ? value.map(inside) : inside(value)] as const;
  });
  return Object.fromEntries(entries);
}
