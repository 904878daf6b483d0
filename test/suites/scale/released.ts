/** Lists the earlier releases, and builds them from this repository's history. */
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
  /** The highest metadata level that the release supports, which determines its features. */
  readonly level: number;
  /** The CLI's entry point, if it is not `MAIN`. */
  readonly main?: string;
}

const MAIN = 'dist/command/main.js';

/** Oldest first. Several builds report the same version, so tests name a release by its commit. */
const RELEASES: readonly Release[] = [
  { version: '0.1.0', commit: 'ac51eae', level: 0, main: 'dist/cli/main.js' },
  { version: '0.1.0', commit: '3c4b02e', level: 2 },
  { version: '0.1.0', commit: '548e66a8', level: 6 },
  { version: '0.5.0', commit: 'ea8a2d86', level: 9 },
  { version: '0.5.0', commit: '7db2504b2', level: 10 },
  { version: '0.6.0', commit: 'b41c3dc5d', level: 11 },
  { version: '0.7.0', commit: '69b88d210', level: 11 },
  { version: '0.8.0', commit: 'c859db2e5', level: 11 },
  { version: '0.9.0', commit: '0002de1a2', level: 11 },
  { version: '0.10.0', commit: '538792593', level: 11 },
  { version: '0.11.0', commit: '8962e53a5', level: 11 },
  { version: '0.12.0', commit: 'b2e23a786', level: 11 },
  { version: '0.13.0', commit: 'dfbe82f82', level: 12 },
];

/** The upgrade suites run these with the clients of both versions. */
export const RECENT_RELEASES = RELEASES.slice(-2);
export const LAST_RELEASE = RELEASES.at(-1)!;

/** Finds a release by its commit, or the last one with that version. */
export function releaseAt(name: string): Release {
  const release = RELEASES.findLast(({ commit, version }) => name === commit || name === version);
  if (release !== undefined) return release;
  const known = RELEASES.map((one) => `${one.commit} (${one.version})`);
  throw new Error(`${name} is not a release; choose one of ${known.join(', ')}`);
}

/** The releases that an upgrade suite starts from: `all`, or the one that `UPGRADE_FROM` names. */
export function startingPoints(all: readonly Release[]): readonly Release[] {
  const { UPGRADE_FROM: only } = process.env;
  return only === undefined ? all : [releaseAt(only)];
}

/**
 * Returns the path of the release's CLI entry point. Builds the release first if it is not cached.
 */
export function commandOf(
  { commit, main: file = MAIN }: Release,
  tell: (line: string) => void,
): string {
  const directory = keptPath(`flotilla-releases/${commit}`);
  const main = join(directory, file);
  if (existsSync(main)) return main;
  tell(`builds ${commit}`);
  // Build elsewhere, so that an interrupted build is not taken for a finished one.
  const cwd = mkdtempSync(join(tmpdir(), 'flotilla-release-'));
  try {
    const archive = execFileSync('git', ['archive', commit], { cwd: ROOT, maxBuffer: 1 << 30 });
    execFileSync('tar', ['-x'], { cwd, input: archive });
    const npm = (...args: string[]): Buffer => execFileSync('npm', args, { cwd });
    npm('ci', '--no-audit', '--no-fund');
    if (!existsSync(join(cwd, file))) npm('run', 'build');
    moveSync(cwd, directory, { overwrite: true });
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
  return main;
}
