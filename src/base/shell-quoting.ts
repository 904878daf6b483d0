const PLAIN = /^[\w.:/@%+,=-]+$/;
/** PowerShell also treats typographic single quotes as quotes. */
export const SINGLE_QUOTES = /['\u2018-\u201b]/g;

/**
 * What can run a command despite single quotes. cmd.exe ignores them, and PowerShell passes the
 * arguments of a `.cmd` file to it. In fish, a backslash escapes one.
 */
const UNQUOTABLE = /[&|<>]|\\(?=['\u2018-\u201b]|$)/g;

/**
 * Formats untrusted text as one word of a command that a user may paste into any shell. The text is
 * quoted if a shell would interpret it. What cannot be quoted or seen becomes a question mark.
 */
export function shellWord(text: string): string {
  return posixWord(withoutUnquotable(text));
}

export function withoutUnquotable(text: string): string {
  return text.replaceAll(UNQUOTABLE, '?');
}

/** For the user's own text, such as a path, where the shell is known. */
export function posixWord(text: string): string {
  if (PLAIN.test(text)) return text;
  const visible = text.replaceAll(/[\p{C}\u2028\u2029]/gu, '?');
  // Escape a single quote by wrapping it in double quotes. The usual backslash escape does not work
  // in PowerShell, which would run the rest of the text as a command.
  return `'${visible.replaceAll(SINGLE_QUOTES, `'"$&"'`)}'`;
}

/**
 * Formats the end of a command: a name and its options. A name that begins with a dash must follow
 * `--`, so in that case the options come first.
 */
export function shellOperand(name: string, options = ''): string {
  const words = name.startsWith('-')
    ? [options, '--', shellWord(name)]
    : [shellWord(name), options];
  return words.filter((word) => word !== '').join(' ');
}
