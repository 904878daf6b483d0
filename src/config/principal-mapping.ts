/**
 * Implements Kafka's `ssl.principal.mapping.rules`, which map the distinguished name in a client
 * certificate to a user.
 */

/** Returns undefined if no rule matches. */
export type NameMapping = (distinguishedName: string) => string | undefined;

const RULE = /^\s*(?:DEFAULT|RULE:((?:\\.|[^\\/])*)\/((?:\\.|[^\\/])*)\/([LU]?))\s*(?:,|$)/;

/**
 * Parses `RULE:PATTERN/REPLACEMENT/[L|U],...,DEFAULT`. The first matching rule wins. Returns
 * undefined if the rules are invalid.
 */
export function parseNameMapping(rules: string): NameMapping | undefined {
  const mappings: NameMapping[] = [];
  let rest = rules;
  while (rest.trim() !== '') {
    const [whole, pattern, replacement = '', letters] = RULE.exec(rest) ?? [];
    if (whole === undefined) return undefined;
    const mapping = pattern === undefined ? same : mappingOf(pattern, replacement, letters);
    if (mapping === undefined) return undefined;
    mappings.push(mapping);
    rest = rest.slice(whole.length);
  }
  return (name) => {
    for (const mapping of mappings) {
      const mapped = mapping(name);
      if (mapped !== undefined) return mapped;
    }
    return undefined;
  };
}

function same(name: string): string {
  return name;
}

function mappingOf(pattern: string, replacement: string, letters = ''): NameMapping | undefined {
  let whole: RegExp;
  try {
    // As in Kafka, the pattern must match the whole name.
    whole = new RegExp(`^(?:${pattern})$`);
  } catch {
    return undefined;
  }
  return (name) => {
    const groups = whole.exec(name);
    if (groups === null) return undefined;
    const mapped = replacement.replaceAll(
      /\$(\d)|\\(.)/g,
      (text, group?: string, letter?: string) =>
        group === undefined ? (letter ?? text) : (groups[Number(group)] ?? ''),
    );
    if (letters === 'L') return mapped.toLowerCase();
    return letters === 'U' ? mapped.toUpperCase() : mapped;
  };
}
