/**
 * `npm run suite -- --release` runs what a release needs, one step at a time. It remembers the steps
 * that have passed for as long as `src/` stays the same, so it resumes after a failure or Ctrl-C.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { ROOT } from '../tidy/sources.ts';
import { commandOf, RECENT_RELEASES, releaseAt, type Release } from './scale/released.ts';
import { skipsIn } from './skips.ts';
import { SUITES } from './suites.ts';

export interface Step {
  readonly name: string;
  /** Called when the step starts, because it may have to build something. */
  command(): readonly [program: string, ...args: string[]];
}

const SPEED_LOADS = 'node-single,node-batched-new,node-consume,large';
/** Losses that are within the noise from one release to the next add up against this one. */
const SPEED_BASELINE = releaseAt('0.7.0');

function releaseSteps(): Step[] {
  const previous = RECENT_RELEASES.at(-1)!;
  const npm = (script: string, ...args: string[]) =>
    ['npm', 'run', '--silent', script, '--', ...args] as const;
  const suites = Object.entries(SUITES).flatMap(([name, { release = [] }]) =>
    release.map((args) => ({
      name: [name, ...args].join(' '),
      command: () => npm('suite', name, ...args),
    })),
  );
  const builds = (old: Release) => [commandOf(old, console.log), 'dist/command/main.js'];
  return [
    { name: 'ci', command: () => [join(ROOT, '.ci/run')] },
    ...suites,
    {
      name: `conditions against ${previous.version}`,
      command: () => npm('bench', 'conditions', '--against', previous.version),
    },
    ...[previous, SPEED_BASELINE].map((old) => ({
      name: `speed against ${old.version} (read its table)`,
      command: () => npm('bench', 'builds', ...builds(old), '--loads', SPEED_LOADS),
    })),
  ];
}

/** Keeps each step's log in `directory`. Resolves with true if every step has passed. */
export async function runSteps(
  steps: readonly Step[],
  directory: string,
  tell: (line: string) => void,
): Promise<boolean> {
  mkdirSync(directory, { recursive: true });
  let left = 0;
  for (const step of steps) {
    const path = join(directory, step.name.replaceAll(/[^\w.]+/g, '-'));
    if (existsSync(`${path}.passed`)) {
      tell(`passed earlier  ${step.name}`);
      continue;
    }
    const isOk = await runLogged(step, `${path}.log`);
    const skips = skipsIn(readFileSync(`${path}.log`, 'utf8'));
    const outcome = !isOk ? 'FAILED' : skips.length > 0 ? 'could not run' : 'passed';
    tell(`${outcome.padEnd(16)}${step.name}: ${path}.log`);
    for (const line of skips) tell(`${''.padEnd(16)}${line}`);
    if (outcome === 'passed') writeFileSync(`${path}.passed`, '');
    else left += 1;
  }
  tell(`${steps.length - left} of ${steps.length} steps have passed.`);
  return left === 0;
}

async function runLogged(step: Step, logPath: string): Promise<boolean> {
  const log = openSync(logPath, 'w');
  try {
    const [program, ...args] = step.command();
    const child = spawn(program, args, { cwd: ROOT, stdio: ['ignore', log, log] });
    return (await once(child, 'exit'))[0] === 0;
  } catch (error) {
    writeFileSync(log, `${String(error)}\n`);
    return false;
  } finally {
    closeSync(log);
  }
}

/** `only` selects the steps whose names begin with one of its words. Returns the exit code. */
export async function runRelease(only: readonly string[]): Promise<number> {
  const git = (...args: string[]): string =>
    execFileSync('git', args, { cwd: ROOT, encoding: 'utf8' }).trim();
  if (git('status', '--porcelain', 'src') !== '') {
    console.error(
      'src/ has uncommitted changes. Commit them, so that the results describe a commit.',
    );
    return 2;
  }
  const all = releaseSteps();
  const unknown = only.find((word) => !all.some(({ name }) => name.startsWith(word)));
  if (unknown !== undefined) {
    const names = all.map(({ name }) => `  ${name}`).join('\n');
    console.error(`No step begins with "${unknown}". The steps are:\n${names}`);
    return 2;
  }
  const steps = all.filter(({ name }) => only.length === 0 || only.some((w) => name.startsWith(w)));
  // `.ci/run` replaces node_modules, so the results are kept in git's directory.
  const home = resolve(ROOT, git('rev-parse', '--git-path', 'release-results'));
  const directory = join(home, git('rev-parse', '--short', 'HEAD:src'));
  console.log(
    `Running ${steps.length} steps. Delete ${directory} to repeat those that have passed.`,
  );
  return (await runSteps(steps, directory, console.log)) ? 0 : 1;
}
