/** Finds, compares and sets the fields of decoded values. */
export type Path = readonly PropertyKey[];
type Container = Record<PropertyKey, unknown>;

export interface Field {
  readonly path: Path;
  readonly value: unknown;
}

export function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

export function valueAt(root: unknown, path: Path): unknown {
  return path.reduce((value, key) => (value as Container | null | undefined)?.[key], root);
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
