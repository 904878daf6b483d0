/** Lists the earlier releases that the suites run, and builds them from this repository's history. */
import { moveSync } from 'fs-extra/esm';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ROOT } from '../../support/built-command.ts';
import { keptPath } from '../../support/git.ts';

export interface Release {
  readonly version: string;
  readonly commit: string;
}

const MAIN = 'dist/command/main.js';

/** Oldest first. The first is the baseline of the speed comparison. */
const RELEASES: readonly Release[] = [
  { version: '0.7.0', commit: '69b88d210' },
  { version: '0.12.0', commit: 'b2e23a786' },
  { version: '0.13.0', commit: '88b09f6ee' },
  { version: '0.14.0', commit: 'd468671cc' },
];

export const LAST_RELEASE = RELEASES.at(-1)!;

/** Finds a release by its commit or its version. */
export function releaseAt(name: string): Release {
  const release = RELEASES.find(({ commit, version }) => name === commit || name === version);
  if (release !== undefined) return release;
  const known = RELEASES.map((one) => `${one.commit} (${one.version})`);
  throw new Error(`${name} is not a release; choose one of ${known.join(', ')}`);
}

/**
 * Returns the path of the release's CLI entry point. Builds the release first if it is not cached.
 */
export function commandOf({ commit }: Release, tell: (line: string) => void): string {
  const directory = keptPath(`flotilla-releases/${commit}`);
  const main = join(directory, MAIN);
  if (existsSync(main)) return main;
  tell(`builds ${commit}`);
  // Build elsewhere, so that an interrupted build is not taken for a finished one.
  const cwd = mkdtempSync(join(tmpdir(), 'flotilla-release-'));
  try {
    const archive = execFileSync('git', ['archive', commit], { cwd: ROOT, maxBuffer: 1 << 30 });
    execFileSync('tar', ['-x'], { cwd, input: archive });
    const npm = (...args: string[]): Buffer => execFileSync('npm', args, { cwd });
    npm('ci', '--no-audit', '--no-fund');
    if (!existsSync(join(cwd, MAIN))) npm('run', 'build');
    moveSync(cwd, directory, { overwrite: true });
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
  return main;
}
