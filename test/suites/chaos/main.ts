/**
 * `npm run suite -- chaos [--minutes N] [--seed S] [--faults a,b] [--smoke]`: runs real brokers and
 * clients under faults, and checks the clients' history (docs/internals/testing/suites.md). Exits
 * with code 1 on a violation.
 */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkHistory } from './checker/check.ts';
import { figuresOf } from './statistics.ts';
import { readHistory } from './history.ts';
import { parseOptions, USAGE, type RunOptions } from './options.ts';
import { markChildren, startReaper } from './reaper.ts';
import { reportLines, violationLines } from './report.ts';
import { runChaos } from './run.ts';

const SEED_MAX = 2 ** 31;
const INTERRUPTED = 130;

async function main(args: readonly string[]): Promise<number> {
  if (args.includes('--help')) {
    console.log(USAGE);
    return 0;
  }
  if (args[0] === 'check') return check(args[1] ?? '');
  const options = parseOptions(args, Math.floor(Math.random() * SEED_MAX));
  if (typeof options !== 'string') return await run(options);
  console.error(`${options}\n\n${USAGE}`);
  return 1;
}

function check(path: string): number {
  const history = readHistory(path);
  const violations = checkHistory(history);
  for (const line of violationLines(violations)) console.log(line);
  const { acknowledged, polled } = figuresOf(history);
  console.log(`${acknowledged} acknowledged, ${polled} polled, ${violations.length} violations`);
  return violations.length === 0 ? 0 : 1;
}

async function run(options: RunOptions): Promise<number> {
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-chaos-'));
  const reaper = startReaper(directory);
  markChildren(directory);
  const stop = (signal: string): void => {
    console.log(`${signal}: removing the resources that this run created`);
    void reaper.reap().then(() => process.exit(INTERRUPTED));
  };
  process.once('SIGINT', () => stop('interrupted'));
  process.once('SIGTERM', () => stop('terminated'));
  console.log(`seed ${options.seed}`);
  try {
    const verdict = await runChaos(options, directory, (line) => console.log(line));
    for (const line of reportLines(options.seed, verdict)) console.log(line);
    return verdict.kept === undefined ? 0 : 1;
  } catch (error) {
    console.log(`the run failed: ${error instanceof Error ? error.stack : String(error)}`);
    return 1;
  } finally {
    await reaper.reap();
  }
}

process.exit(await main(process.argv.slice(2)));
