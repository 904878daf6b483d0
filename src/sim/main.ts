/**
 * The simulator's command line, which is run as `npm run sim -- OPTIONS`.
 *
 * `--seed 7 [--trace]` replays the cluster simulation for one seed.
 *
 * `--seeds 1..100 [--jobs 2] [--minutes 5]` runs a range of seeds and prints a line for each
 * failure. `--each 10` runs ten seeds of every range instead. Add `--journal FILE` to save the
 * results, and use `--figures FILE` to summarize them later.
 *
 * The exit code is 1 if a guarantee was violated. docs/internals/testing/simulation.md explains the
 * output.
 */
import { Command, InvalidArgumentError, Option } from 'commander';
import { codeIdentity } from './seed-runner/code-identity.ts';
import { SeedSummary, showJournal } from './seed-runner/seed-summary.ts';
import { ResultsFile, readJournal, type SeedResult } from './seed-runner/results-file.ts';
import zlib from 'node:zlib';
import { installNativeCrc32c } from '../base/crc32c.ts';
import { runSeed } from './seed-runner/run-one-seed.ts';
import { isWorker, runSeeds, serveSeeds } from './seed-runner/seed-worker-pool.ts';
import { SAMPLE_SEEDS_MAX, sampleSeeds, showPlan } from './randomized-runs/plan.ts';
import { showSummary } from './randomized-runs/run-statistics.ts';

interface Options {
  readonly seed?: number;
  readonly seeds?: Seeds;
  readonly each?: Seeds;
  readonly trace?: true;
  readonly jobs: number;
  readonly minutes?: number;
  readonly journal?: string;
  readonly figures?: string;
}

/** A range can be far too long for an array. */
interface Seeds {
  readonly length: number;
  at(index: number): number | undefined;
  includes(seed: number): boolean;
}

const PROGRESS_MS = 15_000;
const program = process.argv[1]!;

function parseSeeds(text: string): Seeds {
  const [, first, last = first] = /^(\d{1,9})(?:\.\.(\d{1,9}))?$/.exec(text) ?? [];
  if (!(Number(last) >= Number(first))) {
    throw new InvalidArgumentError('It must look like 7 or 1..100.');
  }
  return {
    length: Number(last) - Number(first) + 1,
    at: (index) => Number(first) + index,
    includes: (seed) => seed >= Number(first) && seed <= Number(last),
  };
}

function parseSample(text: string): Seeds {
  const count = Number(text);
  if (!Number.isInteger(count) || count < 1 || count > SAMPLE_SEEDS_MAX) {
    throw new InvalidArgumentError(`It must be a whole number from 1 to ${SAMPLE_SEEDS_MAX}.`);
  }
  return sampleSeeds(count);
}

function parsePositive(text: string): number {
  const value = Number(text);
  if (!(value > 0)) throw new InvalidArgumentError('It must be a number above 0.');
  return value;
}

/** Replays a seed and prints its result. */
async function replay(seed: number, withTrace: boolean): Promise<boolean> {
  const { commit } = codeIdentity(program);
  // Fail the run on an uncaught error, because it would crash a real broker.
  process.on('uncaughtException', (error) => {
    process.stderr.write(`seed=${seed} commit=${commit}: uncaught: ${error.stack}\n`);
    process.exit(1);
  });
  const { run, result } = await runSeed(seed);
  const { cpuMs, outcome, hash } = result;
  if (withTrace) process.stdout.write(`${run.traceLines.join('\n')}\n`);
  if ('failure' in outcome) {
    process.stdout.write(`${showFailure(seed, commit, outcome.failure)}\n`);
    return false;
  }
  const summary = showSummary(outcome.summary);
  process.stdout.write(`${showPlan(run.plan)}: ${summary}; hash ${hash}; ${cpuMs} ms\n`);
  return true;
}

/** One line that describes the failure and includes the command to replay it. */
function showFailure(seed: number, commit: string, failure: string): string {
  return `seed=${seed} commit=${commit} ${failure}; npm run sim -- --seed ${seed} --trace`;
}

async function runRange(wanted: Seeds, options: Options): Promise<boolean> {
  const identity = codeIdentity(program);
  const journal = new ResultsFile(options.journal, identity);
  const known = journal.known();
  const figures = new SeedSummary();
  const note = (result: SeedResult): void => {
    figures.add(result);
    const { outcome, seed } = result;
    if ('failure' in outcome) {
      process.stdout.write(`${showFailure(seed, identity.commit, outcome.failure)}\n`);
    }
  };
  for (const [seed, result] of known) if (wanted.includes(seed)) note(result);
  const endsAt = Date.now() + (options.minutes ?? Infinity) * 60_000;
  const seeds = function* (): Generator<number, undefined> {
    for (let at = 0; at < wanted.length && Date.now() < endsAt; at += 1) {
      const seed = wanted.at(at)!;
      if (!known.has(seed)) yield seed;
    }
  };
  const progress = setInterval(() => {
    const { seeds: done, failures } = figures;
    process.stderr.write(
      `${done} of ${wanted.length} seeds, ${failures} failed; ${figures.speed()}\n`,
    );
  }, PROGRESS_MS);
  await runSeeds(program, {
    seeds: seeds(),
    jobs: options.jobs,
    onResult: (result) => {
      journal.add(result);
      note(result);
    },
  });
  clearInterval(progress);
  process.stdout.write(`${figures.show()}\n${figures.showCheckCounts()}\n`);
  return figures.failures === 0 && figures.blind.length === 0;
}

async function main(options: Options): Promise<void> {
  if (options.figures !== undefined) {
    process.stdout.write(showJournal(readJournal(options.figures)));
    return;
  }
  const seeds = options.seeds ?? options.each;
  const isGood =
    seeds === undefined
      ? await replay(options.seed ?? 1, options.trace === true)
      : await runRange(seeds, options);
  process.exitCode = isGood ? 0 : 1;
}

installNativeCrc32c(zlib);
if (isWorker()) serveSeeds();
else {
  await new Command()
    .name('npm run sim --')
    .description('Whole brokers in a simulated world, under random faults.')
    .option('--seed <n>', 'replay this one', parsePositive)
    .option('--trace', 'print what happened, too')
    .option('--seeds <a..b>', 'run all of these', parseSeeds)
    .addOption(
      new Option('--each <n>', 'run so many seeds of every range')
        .argParser(parseSample)
        .conflicts(['seed', 'seeds']),
    )
    .option('--jobs <n>', 'in so many processes', parsePositive, 1)
    .option('--minutes <n>', 'begin no seed after that', parsePositive)
    .option('--journal <file>', 'record the results, and skip seeds that are already recorded')
    .option('--figures <file>', 'add up a journal')
    .action(main)
    .parseAsync();
}
