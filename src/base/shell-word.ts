const PLAIN = /^[\w.:/@%+,=-]+$/;

/**
 * Text of a stranger as one word of a command that somebody may paste: quoted if a shell would read more into it, and
 * without characters that a terminal obeys or does not show.
 */
export function shellWord(text: string): string {
  if (PLAIN.test(text)) return text;
  return `'${text.replaceAll(/[\p{C}\u2028\u2029]/gu, '?').replaceAll("'", String.raw`'\''`)}'`;
}

/** The end of a command: a name and its options. A name that begins with a dash goes behind `--`, so the options must come first. */
export function shellOperand(name: string, options = ''): string {
  const words = name.startsWith('-')
    ? [options, '--', shellWord(name)]
    : [shellWord(name), options];
  return words.filter((word) => word !== '').join(' ');
}
