/** Builds earlier releases from this repository's history. */
import { ensureDirSync } from 'fs-extra/esm';
import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../support/built-command.ts';

export interface Release {
  readonly commit: string;
  readonly main: string;
}

/**
 * Returns the path of the release's CLI entry point. Builds the release first if it is not cached.
 */
export function commandOf({ commit, main: file }: Release, tell: (line: string) => void): string {
  const directory = join(ROOT, 'node_modules/.cache', `flotilla-${commit}`);
  const main = join(directory, file);
  if (existsSync(main)) return main;
  tell(`builds ${commit}`);
  ensureDirSync(directory);
  const archive = execFileSync('git', ['archive', commit], { cwd: ROOT, maxBuffer: 1 << 30 });
  execFileSync('tar', ['-x'], { cwd: directory, input: archive });
  const npm = (...args: string[]): Buffer => execFileSync('npm', args, { cwd: directory });
  npm('ci', '--no-audit', '--no-fund');
  npm('run', 'build');
  return main;
}
