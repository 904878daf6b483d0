/** Runs the slowest test files that are relevant to a change. `--list` only prints them. */
import { spawnSync } from 'node:child_process';
import { ROOT } from '../../tidy/sources.ts';
import { EXTENDED_FILES } from '../test-files.ts';
import { BUDGET_SECONDS, changedPaths, select } from './select.ts';

const changed = changedPaths(process.env['CI_BASE']);
const { selected, leftOut } = select(EXTENDED_FILES, changed);

if (selected.length > 0 && process.argv.length === 2) {
  const args = ['test', '--silent', '--', ...selected];
  process.exitCode = spawnSync('npm', args, { cwd: ROOT, stdio: 'inherit' }).status ?? 1;
}

const names = (paths: readonly string[]): string =>
  paths.map((path) => path.replaceAll(/^test\/|\.test\.ts$/g, '')).join(' ') || 'none';
// This is one line, because CI shows only the last line of a suite that passes.
console.log(
  `${changed ? `changed paths: ${changed.length}` : 'no history, so everything counts as changed'}; ` +
    `selected: ${names(selected)}; left out to stay within ${BUDGET_SECONDS} s: ${names(leftOut)}`,
);
