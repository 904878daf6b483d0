// Goal: the commands that the CLI suggests can be pasted into the user's shell, whether that is a
// POSIX shell or PowerShell.
import { expect, test } from 'vitest';
import { shellWord } from '../../../src/base/shell-quoting.ts';
import { shellOf } from '../../../src/cli/output/platform-shell-commands.ts';

test.each([
  [String.raw`C:\data\dev`, 'C:/data/dev'],
  [String.raw`C:\Users\Ann O'Neil`, `"C:/Users/Ann O'Neil"`],
  [String.raw`C:\100% R&D`, '"C:/100% R&D"'],
  [String.raw`C:\“new”`, "'C:/“new”'"],
  [String.raw`C:\$O’Neil`, "'C:/$O’’Neil'"],
  [String.raw`C:\$ann's`, `'C:/$ann''s'`],
])(
  'on Windows, a path in a suggested command uses forward slashes and is quoted if necessary (here %s becomes %s)',
  (path, word) => {
    expect(shellOf('win32').path(path)).toBe(word);
  },
);

test("suggested commands set environment variables in the syntax of the platform's shell", () => {
  const variables = { A: 'a.pem', B: 'my b.pem' };
  expect(shellOf('linux').setPaths(variables)).toBe("export A=a.pem B='my b.pem'");
  expect(shellOf('win32').setPaths(variables)).toBe("$env:A = 'a.pem'; $env:B = 'my b.pem'");
});

test.each([
  ["a'; echo b; '", `'a'"'"'; echo b; '"'"''`],
  ['a’; echo b; ‘', `'a'"’"'; echo b; '"‘"''`],
])('the name %s is quoted safely for both a POSIX shell and PowerShell', (name, word) => {
  expect(shellWord(name)).toBe(word);
});
