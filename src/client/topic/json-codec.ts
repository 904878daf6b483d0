/** The default codec of a typed topic. It rejects what JSON would silently change or drop. */
import type { Bytes } from '../types/bytes.ts';
import { InvalidValue } from './errors.ts';
import { type Field, tagOf } from './fields.ts';
import { LargeIntegers } from './large-integers.ts';

const strictUtf8 = new TextDecoder('utf-8', { fatal: true });
/** An integer with fewer digits is exact as a number. */
const LARGE_DIGITS = 16;

/** A bigint is rejected, unless the caller collects them. It is then written as a string. */
export function encodeJson(value: unknown, bigInts?: Field[]): string {
  const json = jsonOf(value, []);
  // Every reader would reject the text `null`.
  if (json === null) throw new InvalidValue('Its toJSON returns null.');
  checkJson(json, [], [], bigInts);
  if (!bigInts?.length) return JSON.stringify(value);
  return JSON.stringify(value, (_, one: unknown) => (typeof one === 'bigint' ? String(one) : one));
}

/** Returns the value, or `LargeIntegers`. */
export function decodeJson(bytes: Bytes): unknown {
  const lenient = bytes.toString();
  if (lenient === '') throw new InvalidValue('The value is empty, which is not JSON.');
  // `toString` is faster than the strict decoder, but replaces invalid bytes with U+FFFD.
  const text = lenient.includes('\ufffd') ? strictUtf8.decode(bytes) : lenient;
  const parsed = JSON.parse(text) as unknown;
  return hasManyDigits(bytes) ? (LargeIntegers.in(text, parsed) ?? parsed) : parsed;
}

/** Returns a value that is encoded as `text` again, even if `JSON.rawJSON` wrote a part of that. */
export function decodeJsonExactly(text: string): unknown {
  const parsed = JSON.parse(text) as unknown;
  const { rawJSON } = JSON as { rawJSON?: (source: string) => unknown };
  if (rawJSON === undefined || JSON.stringify(parsed) === text) return parsed;
  return JSON.parse(text, (_, value: unknown, { source }: { source?: string } = {}) =>
    source === undefined || source === JSON.stringify(value) ? value : rawJSON(source),
  );
}

/** Looks at one byte in 16, which is several times faster than a regular expression. */
function hasManyDigits(bytes: Uint8Array): boolean {
  for (let end = LARGE_DIGITS; end <= bytes.length;) {
    let digits = 0;
    while (digits < LARGE_DIGITS && isDigit(bytes[end - digits - 1]!)) digits += 1;
    if (digits === LARGE_DIGITS) return true;
    end += LARGE_DIGITS - digits;
  }
  return false;
}

function isDigit(byte: number): boolean {
  return byte >= 0x30 && byte <= 0x39;
}

/** Applies `toJSON` as `JSON.stringify` does. Bytes are left for `checkJson` to reject. */
function jsonOf(value: unknown, path: readonly PropertyKey[]): unknown {
  const object = value as { toJSON?: (key: string) => unknown } | null | undefined;
  if (typeof object?.toJSON !== 'function' || ArrayBuffer.isView(value)) return value;
  const json = object.toJSON(String(path.at(-1) ?? ''));
  if (json === null && tagOf(value) === 'Date') throw notJson('an invalid Date', path);
  return json;
}

function checkJson(
  value: unknown,
  path: PropertyKey[],
  parents: object[],
  bigInts?: Field[],
): void {
  const type = typeof value;
  if (value === null || type === 'string' || type === 'boolean' || Number.isFinite(value)) return;
  if (typeof value === 'number' || value === undefined) throw notJson(String(value), path);
  if (type === 'bigint') {
    if (bigInts) return void bigInts.push({ path: [...path], value });
    throw notJson('a BigInt without a schema that converts it, such as z.coerce.bigint()', path);
  }
  const object = value as Record<PropertyKey, unknown>;
  const tag = tagOf(value);
  if (tag !== 'Object' && tag !== 'Array') throw notJson(`a value of type ${tag}`, path);
  if (parents.includes(object)) throw notJson('a circular reference', path);
  parents.push(object);
  for (const key of Array.isArray(value) ? value.keys() : Object.keys(object)) {
    path.push(key);
    const json = jsonOf(object[key], path);
    // An omitted property is read as undefined again, but an array element would become null.
    if (json !== undefined || tag === 'Array') checkJson(json, path, parents, bigInts);
    path.pop();
  }
  parents.pop();
}

function notJson(what: string, path: readonly PropertyKey[]): InvalidValue {
  return new InvalidValue(`JSON cannot represent ${what}.`, path);
}
