/**
 * `npm run suite` lists and runs the test suites that `npm test` leaves out. It exits with code 1
 * if a suite fails, and with code 2 if the command line is wrong.
 */
import { spawn } from 'node:child_process';
import { stripVTControlCharacters } from 'node:util';
import { ROOT } from '../tidy/sources.ts';
import { GATE_SECONDS } from './durations.ts';
import { runRelease } from './release.ts';
import { skipsIn } from './skips.ts';
import { sideBySide } from './steps.ts';
import { SUITES, type Suite } from './suites.ts';
import { LISTED_FILES } from './test-files.ts';

/** The lines that name a failed test, state its error, or point to the failing line of a test. */
const FAILURE_LINE = /^\s*(?:FAIL |\w*Error: |❯ .*test\/.*:\d+:\d+|http:.*#\/)/;
const SUMMARY_LINES_MAX = 10;
/** The line in which Vitest reports how long a file took. */
const FILE_LINE = / (test\/\S+) \(\d+ tests?\b.*\) (\d+)ms/g;

const fileTimes: { path: string; ms: number }[] = [];

/** `.ci/run` runs `check` and `runtime` itself: one comes first, and one needs another Node. */
function groupOf(name: string, { ci, gate, release }: Suite): string {
  if (ci !== undefined || name === 'check' || name === 'runtime') return 'Every change';
  if (gate !== undefined) return "In a release's gate";
  return release === undefined && name !== 'mutants' ? 'Occasional' : 'Once for each release';
}

function usage(): string {
  const width = Math.max(...Object.keys(SUITES).map((name) => name.length));
  const groups = ['Every change', "In a release's gate", 'Once for each release', 'Occasional'].map(
    (group) => {
      const rows = Object.entries(SUITES)
        .filter(([name, suite]) => groupOf(name, suite) === group)
        .map(
          ([name, { finds, takes }]) => `  ${name.padEnd(width)}  ${takes.padStart(6)}  ${finds}`,
        );
      return `${group}:\n${rows.join('\n')}`;
    },
  );
  return `npm run suite -- NAME [ARGUMENTS]      runs one suite; most explain their arguments with --help
npm run suite -- --ci                  runs the suites for every change, some at a reduced size
npm run suite -- --release [STEP...]   runs or resumes everything that a release needs (--list)
npm run suite -- --release gate        runs only the steps that every change outside docs/ resets

The suites, their duration at full size on two cores, and the faults that they find. A suite is
listed where it first runs. If that is at a reduced size, a release runs more of it.

${groups.join('\n\n')}`;
}

/** With `output`, collects what the suite prints instead of showing it. */
function run(name: string, args: readonly string[], output?: Buffer[]): Promise<number> {
  const [program, ...leading] = SUITES[name]!.command;
  const child = spawn(program === 'node' ? process.execPath : program, [...leading, ...args], {
    cwd: ROOT,
    stdio: output === undefined ? 'inherit' : ['ignore', 'pipe', 'pipe'],
  });
  child.stdout?.on('data', (bytes: Buffer) => output?.push(bytes));
  child.stderr?.on('data', (bytes: Buffer) => output?.push(bytes));
  return new Promise((resolve) => {
    child.once('close', (code) => resolve(code ?? 1));
  });
}

/**
 * Prints the last line and the skips of a suite that passes, and all output of one that fails.
 * Returns a summary of the failure, or undefined if the suite passed.
 */
async function runInCi(name: string): Promise<string | undefined> {
  const startedMs = performance.now();
  const output: Buffer[] = [];
  let failedArgs: readonly string[] | undefined;
  for (const args of SUITES[name]!.ci!) {
    if ((await run(name, args, output)) === 0) continue;
    failedArgs = args;
    break;
  }
  const seconds = Math.round((performance.now() - startedMs) / 1000);
  const text = stripVTControlCharacters(Buffer.concat(output).toString());
  for (const [, path, ms] of text.matchAll(FILE_LINE)) fileTimes.push({ path: path!, ms: +ms! });
  const lines = text.trimEnd().split('\n');
  if (failedArgs === undefined) {
    console.log(`ok     ${name}, ${seconds} s; ${lines.at(-1)!.trim()}`);
    for (const line of skipsIn(text)) console.log(line);
    return undefined;
  }
  console.log(lines.join('\n'));
  const command = ['npm run suite --', name, ...failedArgs].join(' ');
  const failures = lines.filter((line) => FAILURE_LINE.test(line));
  const shown = failures.slice(0, SUMMARY_LINES_MAX).map((line) => line.slice(0, 400));
  return [...shown, `FAILED ${name}, ${seconds} s; to repeat it: ${command}`].join('\n');
}

async function runCi(): Promise<number> {
  const queue = Object.keys(SUITES).filter((name) => SUITES[name]!.ci !== undefined);
  const summaries: string[] = [];
  await sideBySide(queue, async (name) => {
    const summary = await runInCi(name);
    if (summary !== undefined) summaries.push(summary);
  });
  const slow = fileTimes.filter(
    ({ path, ms }) => ms >= GATE_SECONDS * 1000 && !LISTED_FILES.includes(path),
  );
  if (slow.length > 0)
    console.log('\nSlow test files that test/suites/durations.ts does not list:');
  for (const { path, ms } of slow.toSorted((a, b) => b.ms - a.ms))
    console.log(`${(ms / 1000).toFixed(0).padStart(5)} s  ${path}`);
  // The summaries come last, because a long log is often shown only in part.
  for (const summary of summaries) console.log(`\n${summary}`);
  return summaries.length === 0 ? 0 : 1;
}

async function main([name, ...args]: readonly string[]): Promise<number> {
  if (name === undefined || ['--list', '--help', '-h'].includes(name)) {
    console.log(usage());
    return 0;
  }
  if (name === '--ci') return runCi();
  if (name === '--release') return runRelease(args);
  if (Object.hasOwn(SUITES, name)) return run(name, args);
  console.error(`There is no suite "${name}".\n\n${usage()}`);
  return 2;
}

process.exitCode = await main(process.argv.slice(2));
