/** The default codec of a typed topic. It rejects what JSON would silently change or drop. */
import type { Bytes } from '../types/bytes.ts';
import { InvalidValue } from './errors.ts';
import { type Field, hasOwnProperty, tagOf } from './fields.ts';
import { isLarge, isReadAsBigInt, LargeIntegers } from './large-integers.ts';

const strictUtf8 = new TextDecoder('utf-8', { fatal: true });

/** How the bigints of a value are written for a schema, which may convert a string back. */
export interface BigInts {
  /** Receives all of them. */
  readonly found: Field[];
  /** These are written as integers, and the others as strings. */
  readonly unquoted: readonly unknown[];
}

/**
 * Without a schema, only the text tells a reader the type. So a bigint must be large enough to be
 * read as one, and a number of that size gets an exponent.
 */
export function encodeJson(value: unknown, bigInts?: BigInts): string {
  const json = jsonOf(value, []);
  // Every reader would reject the text `null`.
  if (json === null) throw new InvalidValue('Its toJSON returns null.');
  return checkJson(json, [], [], bigInts) ? JSON.stringify(value) : print(json, bigInts);
}

export function decodeJson(bytes: Bytes): unknown {
  const lenient = bytes.toString();
  if (lenient === '') throw new InvalidValue('The value is empty, which is not JSON.');
  // `toString` is faster than the strict decoder, but replaces invalid bytes with U+FFFD.
  return parseJson(lenient.includes('\ufffd') ? strictUtf8.decode(bytes) : lenient);
}

/** Returns the value, or `LargeIntegers`. */
export function parseJson(text: string): unknown {
  const parsed = JSON.parse(text) as unknown;
  if (!hasLargeNumber(parsed)) return parsed;
  try {
    checkJson(parsed, [], []);
  } catch (error) {
    throw error instanceof InvalidValue
      ? new InvalidValue('The number overflows.', error.path)
      : error;
  }
  return LargeIntegers.in(text, parsed) ?? parsed;
}

/** Returns a value that is encoded as `text` again, even if `JSON.rawJSON` wrote a part of that. */
export function decodeJsonExactly(text: string): unknown {
  const parsed = JSON.parse(text) as unknown;
  if (JSON.stringify(parsed) === text) return parsed;
  return JSON.parse(text, (_, value: unknown, { source }: { source?: string } = {}) =>
    source === undefined || source === JSON.stringify(value) ? value : JSON.rawJSON(source),
  );
}

/** Runs for every record, so it allocates nothing. */
function hasLargeNumber(value: unknown): boolean {
  if (typeof value !== 'object') return typeof value === 'number' && isLarge(value);
  if (Array.isArray(value)) return value.some(hasLargeNumber);
  for (const key in value) {
    const inner = (value as Record<string, unknown>)[key];
    if (typeof inner === 'string' || !hasOwnProperty.call(value, key)) continue;
    if (hasLargeNumber(inner)) return true;
  }
  return false;
}

/** Leaves out the strings of an object, which are most fields and need no check. */
function forEachField(value: unknown, visit: (key: PropertyKey, inner: unknown) => void): void {
  if (Array.isArray(value)) {
    for (let at = 0; at < value.length; at += 1) visit(at, value[at]);
  } else if (typeof value === 'object') {
    for (const key in value) {
      const inner = (value as Record<string, unknown>)[key];
      if (typeof inner !== 'string' && hasOwnProperty.call(value, key)) visit(key, inner);
    }
  }
}

/** Like `JSON.stringify`, for a checked value with a number that it would change or reject. */
function print(json: unknown, bigInts: BigInts | undefined): string {
  if (typeof json === 'bigint') {
    return bigInts && !bigInts.unquoted.includes(json) ? `"${json}"` : String(json);
  }
  if (typeof json === 'number' && !bigInts && isLarge(json)) return json.toExponential();
  if (typeof json !== 'object' || json === null || JSON.isRawJSON(json))
    return JSON.stringify(json);
  const isArray = Array.isArray(json);
  const parts = [];
  for (const key of isArray ? json.keys() : Object.keys(json)) {
    const inner = jsonOf((json as Record<PropertyKey, unknown>)[key], [key]);
    if (inner !== undefined) {
      parts.push((isArray ? '' : `${JSON.stringify(key)}:`) + print(inner, bigInts));
    }
  }
  return isArray ? `[${parts.join()}]` : `{${parts.join()}}`;
}

/** Applies `toJSON` as `JSON.stringify` does. Bytes are left for `checkJson` to reject. */
function jsonOf(value: unknown, path: readonly PropertyKey[]): unknown {
  const object = value as { toJSON?: (key: string) => unknown } | null | undefined;
  if (typeof object?.toJSON !== 'function' || ArrayBuffer.isView(value)) return value;
  const json = object.toJSON(String(path.at(-1) ?? ''));
  if (json === null && tagOf(value) === 'Date') throw notJson('an invalid Date', path);
  return json;
}

/** Returns false if the value needs `print`. */
function checkJson(
  value: unknown,
  path: PropertyKey[],
  parents: unknown[],
  bigInts?: BigInts,
): boolean {
  if (value === null || typeof value === 'string' || typeof value === 'boolean') return true;
  if (typeof value === 'number' && Number.isFinite(value)) {
    return bigInts !== undefined || !isLarge(value);
  }
  if (typeof value === 'number' || value === undefined) throw notJson(String(value), path);
  if (typeof value === 'bigint') {
    if (bigInts) bigInts.found.push({ path: [...path], value });
    else if (!isReadAsBigInt(value)) {
      throw notJson('this bigint without a schema such as z.coerce.bigint()', path);
    }
    return false;
  }
  const tag = tagOf(value);
  if (tag !== 'Object' && tag !== 'Array') throw notJson(`a value of type ${tag}`, path);
  if (parents.includes(value)) throw notJson('a circular reference', path);
  parents.push(value);
  let isPlain = true;
  forEachField(value, (key, inner) => {
    path.push(key);
    const json = jsonOf(inner, path);
    // An omitted property is read as undefined again, but an array element would become null.
    const isOmitted = json === undefined && tag !== 'Array';
    if (!isOmitted && !checkJson(json, path, parents, bigInts)) isPlain = false;
    path.pop();
  });
  parents.pop();
  return isPlain;
}

function notJson(what: string, path: readonly PropertyKey[]): InvalidValue {
  return new InvalidValue(`JSON cannot represent ${what}.`, path);
}
