/** Finds, compares and sets the fields of decoded values. */
import { areSameBytes } from '../../base/bytes.ts';

export type Path = readonly PropertyKey[];
export type Container = Record<PropertyKey, unknown>;

export interface Field {
  readonly path: Path;
  readonly value: unknown;
}

/** Ends the path of a value that cannot be compared. */
export const HIDDEN = '#hidden';

/** V8 makes this free in a `for in` loop, which is then the fastest way to visit an object. */
// oxlint-disable-next-line typescript/unbound-method -- it is called with its object
export const { hasOwnProperty } = Object.prototype;

export function tagOf(value: unknown): string {
  // `send` asks several times for each object of a value, and these two answers cost much less.
  if (Array.isArray(value)) return 'Array';
  if (typeof value === 'object' && value?.constructor === Object) return 'Object';
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

export function valueAt(root: unknown, path: Path): unknown {
  return path.reduce((value, key) => (value as Container | null | undefined)?.[key], root);
}

/** True if the path leads to an object that has no value for its last key. */
export function isAbsent(root: unknown, path: Path): boolean {
  const parent = valueAt(root, path.slice(0, -1)) as Container;
  const key = path.at(-1)!;
  return tagOf(parent) === 'Object' && (!Object.hasOwn(parent, key) || parent[key] === undefined);
}

/** The elements of an array have the same kinds of fields. */
export function kindOf(path: Path): string {
  return path.join('.').replace(/\d+/g, '0');
}

/** Returns a copy of `root` that shares the unchanged objects with it. */
export function withFields(root: unknown, fields: readonly Field[]): unknown {
  const copies = new Set<unknown>();
  const copyOf = (value: unknown): Container => {
    if (copies.has(value)) return value as Container;
    const copy: unknown = Array.isArray(value) ? value.slice() : { ...(value as object) };
    copies.add(copy);
    return copy as Container;
  };
  const result = copyOf(root);
  for (const { path, value } of fields) {
    let parent = result;
    for (const key of path.slice(0, -1)) parent = parent[key] = copyOf(parent[key]);
    parent[path.at(-1)!] = value;
  }
  return result;
}

/** Compares the contents of two outputs of one schema. */
export function isSame(a: unknown, b: unknown): boolean {
  if (Object.is(a, b)) return true;
  const text = (value: unknown): string =>
    JSON.stringify(value, (_, inner: unknown) => (typeof inner === 'bigint' ? `${inner}n` : inner));
  try {
    return typeof a === 'object' && tagOf(a) === tagOf(b) && text(a) === text(b);
  } catch {
    return false;
  }
}

/**
 * Returns the paths at which two outputs of one schema differ. A function or an object that hides its
 * content counts as different.
 */
export function differences(first: unknown, second: unknown): Path[] {
  const found: Path[] = [];
  const path: PropertyKey[] = [];
  const parents: unknown[] = [];
  const descend = (key: PropertyKey, a: unknown, b: unknown): void => {
    if (Object.is(a, b)) return;
    path.push(key);
    compare(a, b);
    path.pop();
  };
  const compare = (a: unknown, b: unknown): void => {
    if (parents.includes(a)) return;
    if (typeof a === 'function') return void found.push([...path, HIDDEN]);
    if (typeof a !== 'object' || tagOf(a) !== tagOf(b)) return void found.push([...path]);
    if (ArrayBuffer.isView(a)) {
      if (!areSameBytes(bytesOf(a), bytesOf(b as ArrayBufferView))) found.push([...path]);
      return;
    }
    const [one, other] = [contentOf(a as object), contentOf(b as object)];
    if (one === undefined || other === undefined) return void found.push([...path, HIDDEN]);
    parents.push(a);
    if (Array.isArray(a)) {
      const length = Math.max(a.length, (b as unknown[]).length);
      for (let at = 0; at < length; at += 1) descend(at, one[at], other[at]);
    } else {
      for (const key of Object.keys(one)) descend(key, one[key], other[key]);
      for (const key of Object.keys(other)) {
        if (!hasOwnProperty.call(one, key)) descend(key, undefined, other[key]);
      }
    }
    parents.pop();
  };
  if (!Object.is(first, second)) compare(first, second);
  return found;
}

/** False for plain objects and arrays, also those of another realm. */
export function isInstance(value: unknown): boolean {
  const prototype: unknown = typeof value === 'object' && value && Object.getPrototypeOf(value);
  return !Array.isArray(value) && Boolean(prototype && Object.getPrototypeOf(prototype));
}

function contentOf(value: object): Container | undefined {
  if (!isInstance(value)) return value as Container;
  if (Symbol.iterator in value) return { items: [...(value as Iterable<unknown>)] };
  const { toJSON, toString } = value as { toJSON?: () => unknown; toString: () => string };
  if (toJSON) return { ...value, toJSON: toJSON.call(value) };
  if (toString !== Object.prototype.toString) return { ...value, text: toString.call(value) };
  return Object.keys(value).length > 0 ? { ...gettersOf(value), ...value } : undefined;
}

/** Getters show private fields. Their objects are left out, because each may make further ones. */
function gettersOf(value: object): Container {
  const found: Container = {};
  for (let at = Object.getPrototypeOf(value); at !== null; at = Object.getPrototypeOf(at)) {
    // oxlint-disable-next-line typescript/unbound-method -- the getter is called with its object
    for (const [key, { get }] of Object.entries(Object.getOwnPropertyDescriptors(at))) {
      try {
        const got: unknown = get?.call(value);
        if (get && Object(got) !== got) found[key] ??= got;
      } catch {
        // A getter that throws shows nothing.
      }
    }
  }
  return found;
}

function bytesOf({ buffer, byteOffset, byteLength }: ArrayBufferView): Uint8Array {
  return new Uint8Array(buffer, byteOffset, byteLength);
}
