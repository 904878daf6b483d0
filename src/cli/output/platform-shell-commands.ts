/**
 * Builds the platform-specific shell commands that the CLI suggests in its hints. The Windows
 * commands work in both PowerShell and cmd.exe, unless stated otherwise.
 */
import { posixWord, SINGLE_QUOTES, withoutUnquotable } from '../../base/shell-quoting.ts';

export interface Shell {
  /** Formats a path as one word of a command. */
  path(path: string): string;
  /** Prints the numbers from 1 to `last`, one per line. */
  count(last: number): string;
  findListener(port: number): string;
  /**
   * Returns a command that sets each environment variable to the given file path. On Windows, the
   * command works only in PowerShell.
   */
  setPaths(variables: Readonly<Record<string, string>>): string;
}

const POSIX: Shell = {
  path: posixWord,
  count: (last) => `seq 1 ${last}`,
  findListener: (port) => `lsof -i :${port}`,
  setPaths: (variables) =>
    `export ${Object.entries(variables)
      .map(([name, path]) => `${name}=${posixWord(path)}`)
      .join(' ')}`,
};

/**
 * Matches text that is unsafe inside double quotes: variables, backticks and typographic double
 * quotes in PowerShell, and `%NAME%` in cmd.exe.
 */
const NEEDS_SINGLE_QUOTES = /[$`\u201c-\u201e]|%.*%/;

const WINDOWS: Shell = {
  path: (path) => {
    // Forward slashes work everywhere, and Git Bash would remove backslashes.
    const slashed = path.replaceAll('\\', '/');
    if (/^[\w.:/-]+$/.test(slashed)) return slashed;
    // Prefer double quotes, the only kind that cmd.exe supports. Use PowerShell's single quotes if
    // the shell would interpret part of the path inside double quotes.
    return NEEDS_SINGLE_QUOTES.test(slashed)
      ? powerShellString(withoutUnquotable(slashed))
      : `"${slashed}"`;
  },
  count: (last) => `node -e "for (let i = 1; i <= ${last}; i++) console.log(i)"`,
  findListener: (port) => `netstat -ano | findstr :${port}`,
  setPaths: (variables) =>
    Object.entries(variables)
      .map(([name, path]) => `$env:${name} = ${powerShellString(path)}`)
      .join('; '),
};

export function shellOf(platform = process.platform): Shell {
  return platform === 'win32' ? WINDOWS : POSIX;
}

function powerShellString(text: string): string {
  return `'${text.replaceAll(SINGLE_QUOTES, '$&$&')}'`;
}
