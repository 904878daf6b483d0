/**
 * Runs a finder (a test or suite) in a child process on the mutated tree, until it catches the bug
 * or exhausts its budget.
 */
import { spawn } from 'node:child_process';
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { PROJECT } from './planted-tree.ts';
import type { Finder } from './mutant.ts';

export interface Finding {
  readonly isFound: boolean;
  /** The failure that the finder reported. */
  readonly as: string;
  /** The effort needed, in the finder's own unit: "3 seeds", "217 states". */
  readonly effort: string;
  readonly seconds: number;
}

/** The time limit for any finder. It is far more than the slowest one needs on a busy machine. */
const SECONDS_MAX = 900;
const AS_LENGTH_MAX = 140;

interface Watched {
  /**
   * Called with each line of the child process's output. If it returns true, the result is known
   * and the process is killed.
   */
  readonly line: (line: string) => boolean;
}

export function find(name: string, finder: Finder, tree: string): Promise<Finding> {
  switch (finder.kind) {
    case 'model-check':
      return findByModelCheck(name);
    case 'swarm':
      return findBySwarm(finder, tree);
    case 'storage-crashes':
      return findByStorageCrashes(finder, tree);
    case 'tests':
      return findByTests(finder, tree);
  }
}

/**
 * Runs the model checker, which inserts the named bug itself. The result is parsed from the last
 * line of its output, which has these columns:
 *
 *   name | what | world | broken | states | depth | seconds
 */
async function findByModelCheck(name: string): Promise<Finding> {
  // Limit the number of states explored. The time limit is set very high, so that the result does
  // not depend on the speed of the machine.
  const limits = ['--states', '1000000', '--seconds', '3600'];
  const { lines, exitCode, seconds } = await run(
    PROJECT,
    ['test/suites/model-check/main.ts', '--planted', name, ...limits],
    { line: () => false },
  );
  const columns = (lines.at(-1) ?? '').split(' | ');
  return {
    isFound: exitCode === 0 && columns.length === 7,
    as: shorten(columns[3] ?? ''),
    effort: `${columns[4]} states`,
    seconds,
  };
}

/**
 * Runs simulation seeds on the mutated sources until one fails. A failure counts as catching the
 * bug only if the same seed passes on the unmodified sources.
 */
async function findBySwarm(
  { seedsMax, firstSeed = 1 }: Extract<Finder, { kind: 'swarm' }>,
  tree: string,
): Promise<Finding> {
  let seconds = 0;
  const last = firstSeed + seedsMax - 1;
  for (let first = firstSeed; first <= last;) {
    const failed = await firstFailure(tree, first, last);
    seconds += failed.seconds;
    if (failed.seed === undefined) break;
    const { seed } = failed;
    if (await isSound(seed)) {
      const effort = `${seed - firstSeed + 1} seeds`;
      return { isFound: true, as: shorten(failed.what), effort, seconds };
    }
    first = seed + 1;
  }
  return { isFound: false, as: '', effort: `${seedsMax} seeds`, seconds };
}

interface FailedSeed {
  readonly seed: number | undefined;
  readonly what: string;
  readonly seconds: number;
}

async function firstFailure(tree: string, first: number, last: number): Promise<FailedSeed> {
  const failure = /^seed=(\d+) commit=\S+ (.*?)(?:; npm run sim.*)?$/;
  const { lines, seconds } = await run(
    tree,
    ['config/tooling/run-sim.mjs', '--seeds', `${first}..${last}`],
    { line: (line) => failure.test(line) },
  );
  for (const line of lines) {
    const [, seed, what = ''] = failure.exec(line) ?? [];
    if (seed !== undefined) return { seed: Number(seed), what, seconds };
  }
  return { seed: undefined, what: '', seconds };
}

const soundSeeds = new Map<number, Promise<boolean>>();

function isSound(seed: number): Promise<boolean> {
  const known =
    soundSeeds.get(seed) ??
    firstFailure(PROJECT, seed, seed).then((failed) => failed.seed === undefined);
  soundSeeds.set(seed, known);
  return known;
}

async function findByStorageCrashes(
  { subject, imagesMax }: Extract<Finder, { kind: 'storage-crashes' }>,
  tree: string,
): Promise<Finding> {
  const { lines, seconds } = await run(
    tree,
    ['test/suites/storage-crashes/main.ts', subject, '--images', String(imagesMax)],
    { line: (line) => line.startsWith('VIOLATION ') },
  );
  const violation = lines.find((line) => line.startsWith('VIOLATION '));
  const [, images = '?', what = ''] =
    /^VIOLATION after (\d+) images: (.*)$/.exec(violation ?? '') ?? [];
  return {
    isFound: violation !== undefined,
    as: shorten(what),
    effort: `${images} images`,
    seconds,
  };
}

interface TestReport {
  readonly numTotalTests: number;
  readonly testResults: readonly {
    readonly assertionResults: readonly {
      readonly status: string;
      readonly fullName: string;
    }[];
  }[];
}

/**
 * Runs a test file against the mutated code. The bug counts as found only if a test runs and fails.
 * A file that fails to load does not count.
 */
async function findByTests(
  { file, title }: Extract<Finder, { kind: 'tests' }>,
  tree: string,
): Promise<Finding> {
  const reportPath = join(tree, 'vitest-report.json');
  rmSync(reportPath, { force: true });
  const { seconds } = await run(
    tree,
    [
      join(PROJECT, 'node_modules/vitest/vitest.mjs'),
      ...['run', '--config', 'config/tooling/vitest.config.ts', '--bail', '1'],
      // Some mutants are found because a test hangs, so do not wait for the usual five minutes.
      ...['--testTimeout', '60000'],
      ...['--reporter', 'json', '--outputFile', reportPath, `test/${file}`],
      ...(title === undefined ? [] : ['--testNamePattern', title]),
    ],
    { line: () => false },
  );
  const text = existsSync(reportPath) ? readFileSync(reportPath, 'utf8') : undefined;
  const report = text === undefined ? undefined : (JSON.parse(text) as TestReport);
  const results = report?.testResults.flatMap(({ assertionResults }) => assertionResults) ?? [];
  const failed = results.find(({ status }) => status === 'failed');
  const ran = results.filter(({ status }) => status === 'passed' || status === 'failed');
  return {
    isFound: failed !== undefined,
    as: shorten(failed?.fullName ?? ''),
    effort: ran.length === 1 ? '1 test' : `${ran.length} tests`,
    seconds,
  };
}

async function run(
  directory: string,
  args: readonly string[],
  watched: Watched,
): Promise<{ lines: string[]; exitCode: number | null; seconds: number }> {
  const startedMs = performance.now();
  // Use a new process group, so that the finder's own children are killed with it.
  const child = spawn(process.execPath, args, {
    cwd: directory,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  const end = (): boolean => child.exitCode === null && process.kill(-child.pid!, 'SIGKILL');
  const timer = setTimeout(end, SECONDS_MAX * 1000);
  const lines: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    let rest = '';
    stream.setEncoding('utf8').on('data', (text: string) => {
      const parts = `${rest}${text}`.split('\n');
      rest = parts.pop()!;
      for (const line of parts) {
        lines.push(line);
        if (watched.line(line)) end();
      }
    });
    stream.on('end', () => {
      if (rest !== '') lines.push(rest);
    });
  }
  const exitCode = await new Promise<number | null>((resolve) => {
    child.on('close', (code) => resolve(code));
  });
  clearTimeout(timer);
  return { lines, exitCode, seconds: (performance.now() - startedMs) / 1000 };
}

function shorten(text: string): string {
  const line = text.replaceAll('|', '/').replaceAll(/\s+/g, ' ').trim();
  return line.length > AS_LENGTH_MAX ? `${line.slice(0, AS_LENGTH_MAX)}…` : line;
}
