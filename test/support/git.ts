/** Asks git about the checkout, and names a folder for what must outlive `npm ci`. */
import { execFileSync } from 'node:child_process';
import { join, resolve } from 'node:path';
import { ROOT } from './built-command.ts';

export function git(args: readonly string[], cwd = ROOT): string {
  return execFileSync('git', args, { cwd, encoding: 'utf8', stdio: 'pipe' }).trim();
}

/** `npm ci` empties node_modules, so that is used only by a copy of the sources without git. */
export function keptPath(name: string): string {
  try {
    return resolve(ROOT, git(['rev-parse', '--git-common-dir']), name);
  } catch {
    return join(ROOT, 'node_modules/.cache', name);
  }
}
