/** The results file of a run. It is saved after every measurement; `--continue` and `--report` read it. */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { MachineReport } from '../../src/cli/bench/machine-info.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import type { NodeResults } from './node/plan.ts';
import type { Figures } from './rows.ts';

/** `ours` is Flotilla. `theirs` is Kafka, or the build that `--against` names. */
export type Side = 'ours' | 'theirs';

/** CPU time during a measurement window. */
export interface CpuUse {
  readonly elapsedMs: number;
  readonly brokersMs: number;
  /** The part of `brokersMs` that JIT compilers used. */
  readonly compilersMs: number;
  readonly clientMs: number;
  /**
   * A run compares two clusters, and puts load on one at a time. This is the CPU time that the
   * brokers of the idle cluster used.
   */
  readonly idleSystemMs: number;
  /** The CPU time used by programs that are not part of the benchmark. */
  readonly othersMs: number;
  readonly stolenMs: number;
}

export interface Sample {
  readonly figures: Figures;
  readonly cpu: CpuUse;
}

export interface Measurement extends Sample {
  readonly round: number;
  readonly load: string;
  readonly side: Side;
}

export interface WarmUp {
  readonly side: Side;
  readonly seconds: number;
  readonly isWarm: boolean;
  /**
   * The fraction of the brokers' CPU time that went to JIT compilation at the end of the warm-up.
   * Absent if the warm-up was skipped.
   */
  readonly compilerShare?: number;
}

export interface Settings {
  readonly rows: readonly string[];
  readonly rounds: number;
  readonly seconds: number;
  /**
   * `build` and `against` are each the path of a Flotilla build's main.js. `build` is measured
   * instead of this checkout. `against` replaces Kafka as the system to compare with.
   */
  readonly build?: string | undefined;
  readonly against?: string | undefined;
  readonly profileDirectory?: string | undefined;
}

export interface Results {
  readonly format: typeof FORMAT;
  readonly settings: Settings;
  readonly machine: MachineReport;
  readonly names: Readonly<Record<Side, string>>;
  /** The benchmarks that cannot run on this machine. Maps each benchmark's name to the reason. */
  readonly skipped: Readonly<Record<string, string>>;
  /** The network round-trip time that was measured with the emulated cloud delay turned on. */
  readonly cloudRoundTripMs?: number;
  /** One per system for each time that the run was started or continued. */
  readonly warmUps: readonly WarmUp[];
  readonly measurements: readonly Measurement[];
  /** Absent if the run does not include the Node comparison. */
  readonly node?: NodeResults;
  readonly failures: readonly string[];
}

export const FORMAT = 2;
const DIRECTORY = fileURLToPath(new URL('../results/', import.meta.url));
const SUFFIX = '-bench.json';

export function newResultsPath(): string {
  const stamp = new Date().toISOString().slice(0, 19).replaceAll(':', '');
  return join(DIRECTORY, `${stamp}${SUFFIX}`);
}

export function latestResultsPath(): string {
  const names = existsSync(DIRECTORY) ? readdirSync(DIRECTORY) : [];
  const latest = names
    .filter((name) => name.endsWith(SUFFIX))
    .toSorted()
    .at(-1);
  if (latest !== undefined) return join(DIRECTORY, latest);
  throw new CliError('There are no results yet.', 'measure with: npm run bench');
}

/** Writes atomically, so that Ctrl-C cannot leave half a file. */
export function saveResults(path: string, results: Results): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.new`, `${JSON.stringify(results, undefined, 2)}\n`);
  renameSync(`${path}.new`, path);
}

export function readResults(path: string): Results {
  let results: Results | undefined;
  try {
    results = JSON.parse(readFileSync(path, 'utf8')) as Results;
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
  }
  if (results?.format === FORMAT) return results;
  throw new CliError(
    `${path} was not written by this version of the benchmark.`,
    'measure again with: npm run bench',
  );
}
