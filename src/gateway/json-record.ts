/**
 * Parses a record from a line in the format of `consume --json`. Only the value is required.
 * Unknown or invalid fields are errors.
 */
import { isUtf8 } from 'node:buffer';
import { nearestName } from '../base/nearest-name.ts';
import type { NewRecord } from '../record/batch-builder.ts';
import type { RecordHeader } from '../record/record-cursor.ts';

export interface JsonRecord {
  readonly record: NewRecord;
  readonly partition: number | undefined;
}

/**
 * Thrown for a line that is not a valid record. The message gives the reason as a clause, such as
 * "it is not a JSON object".
 */
export class NoRecord extends Error {
  override readonly name = 'NoRecord';
  /** The error message without `commandLineHint`, which is meant only for CLI users. */
  readonly reason: string;

  constructor(reason: string, commandLineHint = '') {
    super(reason + commandLineHint);
    this.reason = reason;
  }
}

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

type Fields = Readonly<Record<string, unknown>>;

/**
 * The fields that a line may contain. `topic`, `offset`, `keyDecoded` and `valueDecoded` appear in
 * the output of `consume`, and are accepted but not written.
 */
const FIELDS: ReadonlySet<string> = new Set([
  ...['topic', 'partition', 'offset', 'timestampMs'],
  ...['key', 'keyBase64', 'value', 'valueBase64', 'headers'],
  ...['keyDecoded', 'valueDecoded'],
]);
const HEADER_FIELDS: ReadonlySet<string> = new Set(['key', 'value', 'valueBase64']);
/**
 * This regex does not check that the length is a multiple of four, so `isBase64` does. Matching
 * groups of four characters here would overflow the stack on a value of several megabytes.
 */
const BASE64 = /^[A-Za-z0-9+/]*={0,2}$/;
/**
 * The largest accepted timestamp. A batch stores timestamps as deltas, and a delta of 2^52 or more
 * would lose precision.
 */
const TIMESTAMP_MS_MAX = 2 ** 52 - 2;

/**
 * Parses one line of JSON into a record. If the line has no timestamp, the record gets `nowMs`.
 * Throws a `NoRecord` error if the line is invalid.
 */
export function parseJsonRecord(line: Uint8Array, nowMs: number): JsonRecord {
  return recordOf(fieldsOf(line), line, nowMs);
}

/** The second half of `parseJsonRecord`, for a caller that has fields of its own in the line. */
export function recordOf(fields: Fields, line: Uint8Array, nowMs: number): JsonRecord {
  checkNames(fields, FIELDS, 'record');
  const value = valueOf(fields, line);
  const key = bytesOf(fields, 'key');
  for (const [name, bytes] of [
    ['key', key],
    ['value', value],
  ] as const) {
    if (bytes !== undefined || fields[`${name}Decoded`] === undefined) continue;
    throw new NoRecord(
      `"${name}Decoded" cannot be encoded again; it needs the original bytes in "${name}" or "${name}Base64"`,
    );
  }
  if (value === undefined) {
    throw new NoRecord(
      'it has no "value" or "valueBase64"',
      ' (without --json the whole line is the value)',
    );
  }
  const partition = fields['partition'] ?? undefined;
  const timestampMs = fields['timestampMs'] ?? nowMs;
  const headers = fields['headers'] ?? undefined;
  if (partition !== undefined && !isWhole(partition, 0)) throw wrong('partition', partition);
  if (!isWhole(timestampMs, -1) || timestampMs > TIMESTAMP_MS_MAX) {
    throw wrong('timestampMs', timestampMs);
  }
  if (headers === undefined) return { record: { key: key ?? null, value, timestampMs }, partition };
  const record = { key: key ?? null, value, timestampMs, headers: headersOf(headers) };
  return { record, partition };
}

export function fieldsOf(line: Uint8Array): Fields {
  let parsed: unknown;
  try {
    parsed = JSON.parse(decoder.decode(line));
  } catch (error) {
    if (!isUtf8(line))
      throw new NoRecord('it is not UTF-8', '; specify its encoding with --encoding');
    throw new NoRecord(`it is not JSON (${(error as Error).message})`);
  }
  if (typeof parsed === 'object' && parsed !== null && !Array.isArray(parsed)) {
    return parsed as Fields;
  }
  throw new NoRecord('it is not a JSON object');
}

function checkNames(fields: Fields, known: ReadonlySet<string>, owner: 'record' | 'header'): void {
  for (const name in fields) {
    if (known.has(name)) continue;
    const nearest = nearestName(name, known);
    const hint =
      nearest === undefined ? 'put your data into "value"' : `the nearest name is "${nearest}"`;
    throw new NoRecord(`"${name}" is not a field of a ${owner}; ${hint}`);
  }
}

/** An object or array is stored as it was written, because `JSON.parse` rounds large numbers. */
function valueOf(fields: Fields, line: Uint8Array): Uint8Array | null | undefined {
  const { value, valueBase64 } = fields;
  if (typeof value !== 'object' || value === null || valueBase64 !== undefined) {
    return bytesOf(fields, 'value');
  }
  return Buffer.from(sourceOfValue(line));
}

const [QUOTE, BACKSLASH, OPEN_OBJECT, CLOSE_OBJECT, OPEN_ARRAY, CLOSE_ARRAY] =
  Buffer.from('"\\{}[]');

/**
 * Finds the object or array of the field "value" in a line of valid JSON. As in `JSON.parse`, the
 * last field of that name counts.
 */
function sourceOfValue(line: Uint8Array): Uint8Array {
  let [nameStart, nameEnd, start, depth] = [0, 0, 0, 0];
  let source = line.subarray(0, 0);
  for (let at = 0; at < line.length; at += 1) {
    const byte = line[at];
    if (byte === QUOTE) {
      const first = at;
      for (at += 1; line[at] !== QUOTE; at += 1) if (line[at] === BACKSLASH) at += 1;
      // The last string before an object or array is the name of its field.
      if (depth === 1) [nameStart, nameEnd] = [first, at + 1];
    } else if (byte === OPEN_OBJECT || byte === OPEN_ARRAY) {
      depth += 1;
      if (depth === 2) start = at;
    } else if (byte === CLOSE_OBJECT || byte === CLOSE_ARRAY) {
      depth -= 1;
      if (
        depth === 1 &&
        JSON.parse(decoder.decode(line.subarray(nameStart, nameEnd))) === 'value'
      ) {
        source = line.subarray(start, at + 1);
      }
    }
  }
  return source;
}

export function isBase64(text: string): boolean {
  return text.length % 4 === 0 && BASE64.test(text);
}

/** Returns undefined if neither the text field nor the Base64 field is present. */
function bytesOf(fields: Fields, name: 'key' | 'value'): Uint8Array | null | undefined {
  const text = fields[name];
  const base64 = fields[`${name}Base64`];
  if (base64 !== undefined) {
    if (text !== undefined) throw new NoRecord(`it has both "${name}" and "${name}Base64"`);
    if (typeof base64 === 'string' && isBase64(base64)) return Buffer.from(base64, 'base64');
    throw new NoRecord(`its "${name}Base64" is not Base64`);
  }
  if (text === undefined || text === null) return text;
  if (typeof text !== 'string') {
    const example = typeof text === 'object' ? '' : `, such as "${JSON.stringify(text)}"`;
    throw new NoRecord(`its "${name}" must be a string${example}`);
  }
  // A lone surrogate cannot be encoded as UTF-8.
  if (!text.isWellFormed()) throw wrong(name, text);
  return Buffer.from(text);
}

/** Accepts headers as `consume` writes them, or as an object, which is easier to write by hand. */
function headersOf(headers: unknown): RecordHeader[] {
  if (!Array.isArray(headers)) {
    if (typeof headers !== 'object') throw wrong('headers', headers);
    return Object.entries(headers as Fields).map(([key, value]) => headerOf({ key, value }));
  }
  return headers.map((header: unknown) => {
    if (typeof header !== 'object' || header === null) throw wrong('headers', header);
    return headerOf(header as Fields);
  });
}

function headerOf(header: Fields): RecordHeader {
  const { key } = header;
  if (key === undefined) throw new NoRecord('one of its headers has no "key"');
  if (typeof key !== 'string') throw new NoRecord('the "key" of each header must be a string');
  if (!key.isWellFormed()) throw wrong('headers', key);
  try {
    checkNames(header, HEADER_FIELDS, 'header');
    return { key, value: bytesOf(header, 'value') ?? null };
  } catch (error) {
    if (!(error instanceof NoRecord)) throw error;
    throw new NoRecord(
      `its header ${JSON.stringify(key.slice(0, 60))} is invalid: ${error.reason}`,
    );
  }
}

function isWhole(value: unknown, min: number): value is number {
  return Number.isSafeInteger(value) && (value as number) >= min;
}

function wrong(name: string, value: unknown): NoRecord {
  try {
    return new NoRecord(`its "${name}" cannot be ${JSON.stringify(value).slice(0, 60)}`);
  } catch {
    // JSON.stringify is recursive, so a deeply nested value can overflow the stack. JSON.parse is
    // not recursive, so it accepts such a value.
    return new NoRecord(`its "${name}" is nested too deeply`);
  }
}
