/** The default codec of a typed topic. It rejects what JSON would silently change or drop. */
import { InvalidValue } from './errors.ts';
import type { TopicCodec } from './types.ts';

const strictUtf8 = new TextDecoder('utf-8', { fatal: true });

export const jsonCodec: TopicCodec = {
  encode(value) {
    const json = jsonOf(value, []);
    // Every reader would reject the text `null`.
    if (json === null) throw new InvalidValue('Its toJSON returns null.');
    checkJson(json, [], []);
    return JSON.stringify(value);
  },
  decode(bytes) {
    const text = bytes.toString();
    // `toString` is faster than the strict decoder, but replaces invalid bytes with U+FFFD.
    return JSON.parse(text.includes('\ufffd') ? strictUtf8.decode(bytes) : text) as unknown;
  },
};

/** Applies `toJSON` as `JSON.stringify` does. Bytes are left for `checkJson` to reject. */
function jsonOf(value: unknown, path: readonly PropertyKey[]): unknown {
  const object = value as { toJSON?: (key: string) => unknown } | null | undefined;
  if (typeof object?.toJSON !== 'function' || ArrayBuffer.isView(value)) return value;
  const json = object.toJSON(String(path.at(-1) ?? ''));
  if (json === null && tagOf(value) === 'Date') throw notJson('an invalid Date', path);
  return json;
}

function checkJson(value: unknown, path: PropertyKey[], parents: object[]): void {
  const type = typeof value;
  if (value === null || type === 'string' || type === 'boolean' || Number.isFinite(value)) return;
  if (typeof value === 'number' || value === undefined) throw notJson(String(value), path);
  const object = value as Record<PropertyKey, unknown>;
  const tag = tagOf(value);
  if (tag !== 'Object' && tag !== 'Array') throw notJson(`a value of type ${tag}`, path);
  if (parents.includes(object)) throw notJson('a circular reference', path);
  parents.push(object);
  for (const key of Array.isArray(value) ? value.keys() : Object.keys(object)) {
    path.push(key);
    const json = jsonOf(object[key], path);
    // An omitted property is read as undefined again, but an array element would become null.
    if (json !== undefined || tag === 'Array') checkJson(json, path, parents);
    path.pop();
  }
  parents.pop();
}

function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

function notJson(what: string, path: readonly PropertyKey[]): InvalidValue {
  return new InvalidValue(`JSON cannot represent ${what}.`, path);
}
