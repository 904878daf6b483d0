/** The default codec of a typed topic. It rejects what JSON would silently change or drop. */
import { InvalidValue } from './errors.ts';
import type { TopicCodec } from './types.ts';

const strictUtf8 = new TextDecoder('utf-8', { fatal: true });

export const jsonCodec: TopicCodec = {
  encode(value) {
    checkJson(value, [], []);
    return JSON.stringify(value);
  },
  decode(bytes) {
    const text = bytes.toString();
    // `toString` is faster than the strict decoder, but replaces invalid bytes with U+FFFD.
    return JSON.parse(text.includes('\ufffd') ? strictUtf8.decode(bytes) : text) as unknown;
  },
};

function checkJson(value: unknown, path: PropertyKey[], parents: object[]): void {
  const type = typeof value;
  if (value === null || type === 'string' || type === 'boolean' || Number.isFinite(value)) return;
  if (typeof value === 'number' || value === undefined) throw notJson(String(value), path);
  const object = value as Record<PropertyKey, unknown>;
  if (typeof object['toJSON'] === 'function' && !ArrayBuffer.isView(value)) return;
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (tag !== 'Object' && tag !== 'Array') throw notJson(`a value of type ${tag}`, path);
  if (parents.includes(object)) throw notJson('a circular reference', path);
  parents.push(object);
  for (const key of Array.isArray(value) ? value.keys() : Object.keys(object)) {
    // An omitted property is read as undefined again, but an array element would become null.
    if (tag === 'Object' && object[key] === undefined) continue;
    path.push(key);
    checkJson(object[key], path, parents);
    path.pop();
  }
  parents.pop();
}

function notJson(what: string, path: readonly PropertyKey[]): InvalidValue {
  return new InvalidValue(`JSON cannot represent ${what}.`, path);
}
