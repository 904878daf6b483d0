/**
 * `npm run suite -- properties`: runs all property tests repeatedly, each time with a new seed. A
 * failure is printed with its seed, its path, and the command that replays it. Exits with code 1 on
 * a failure.
 */
import { readJsonSync, removeSync } from 'fs-extra/esm';
import { spawn } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { commandLine } from '../../support/command-line.ts';
import { sourceFiles } from '../../tidy/sources.ts';
import { describeFailure, failuresIn, type JsonReport } from './report.ts';

const { values, positionals } = commandLine({
  usage: `npm run suite -- properties [FILE...] [--minutes N]

  --minutes N  begins no new round after that time (default 5)

Files: those of test/ that use fast-check, or the ones that are named.`,
  takesNames: true,
  options: { minutes: { type: 'string', default: '5' } },
});

const SEED_MAX = 2 ** 31;

/** Runs the test files once with the given seed, and returns Vitest's JSON report. */
async function runAll(files: readonly string[], seed: number, output: string): Promise<JsonReport> {
  const vitest = ['node_modules/vitest/vitest.mjs', 'run'];
  const config = ['--config', 'config/tooling/vitest.config.ts'];
  const report = ['--silent', '--reporter=json', `--outputFile=${output}`];
  const child = spawn(process.execPath, [...vitest, ...config, ...report, ...files], {
    stdio: ['ignore', 'ignore', 'inherit'],
    env: { ...process.env, PROPERTY_SEED: String(seed) },
  });
  const code = await new Promise((resolve) => child.once('close', resolve));
  const results = readJsonSync(output) as JsonReport;
  // The report lists neither a worker that died nor an unhandled rejection.
  if (code !== 0 && failuresIn(results).length === 0) {
    const replay = `PROPERTY_SEED=${seed} npm test -- ${files.join(' ')}`;
    throw new Error(`Vitest failed outside of any test. To see why, run: ${replay}`);
  }
  return results;
}

async function search(files: readonly string[], minutes: number, output: string): Promise<number> {
  const endMs = performance.now() + minutes * 60_000;
  const known = new Set<string>();
  let rounds = 0;
  do {
    const seed = randomInt(-SEED_MAX, SEED_MAX);
    const report = await runAll(files, seed, output);
    rounds += 1;
    for (const found of failuresIn(report)) {
      const failure = { ...found, file: relative(process.cwd(), found.file) };
      const name = `${failure.file} ${failure.test}`;
      if (!known.has(name)) console.log(describeFailure(failure, seed));
      known.add(name);
    }
    console.log(`round ${rounds}, seed ${seed}: ${report.numPassedTests} tests passed`);
  } while (performance.now() < endMs);
  console.log(`${rounds} rounds of ${files.length} files; ${known.size} tests failed`);
  return known.size === 0 ? 0 : 1;
}

async function main(): Promise<number> {
  const minutes = Number(values.minutes);
  if (!(minutes > 0)) {
    console.error(`--minutes cannot be "${values.minutes}"; give a number above 0.`);
    return 2;
  }
  const withProperties = sourceFiles('test').filter(
    ({ path, text }) => path.endsWith('.test.ts') && text.includes("from 'fast-check'"),
  );
  const files = positionals.length > 0 ? positionals : withProperties.map(({ path }) => path);
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-properties-'));
  try {
    return await search(files, minutes, join(directory, 'report.json'));
  } finally {
    removeSync(directory);
  }
}

process.exitCode = await main();
