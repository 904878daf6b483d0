/** Extracts the named parameters from a page's path. */

/**
 * The type of a path pattern's parameters. For example, `/topics/:topic/:partition` gives `{ topic:
 * string; partition: string }`.
 */
export type Names<Pattern extends string> = Pattern extends `${string}:${infer Name}/${infer Rest}`
  ? Readonly<Record<Name, string>> & Names<Rest>
  : Pattern extends `${string}:${infer Name}`
    ? Readonly<Record<Name, string>>
    : object;

/** Returns undefined if the path does not match the pattern. */
export function namesIn(pattern: string, of: string): Readonly<Record<string, string>> | undefined {
  const [wanted, given] = [pattern.split('/'), of.split('/')];
  if (wanted.length !== given.length) return undefined;
  const names: Record<string, string> = {};
  for (const [at, part] of wanted.entries()) {
    if (part.startsWith(':')) names[part.slice(1)] = decode(given[at]!);
    else if (part !== given[at]) return undefined;
  }
  return names;
}

/** Leaves text as it is if it is not valid percent-encoding, such as `100%`. */
export function decode(text: string): string {
  try {
    return decodeURIComponent(text);
  } catch {
    return text;
  }
}
