import { FLOTILLA, NODE_LOADS, PEERS, type NodeResults } from '../../../bench/compare/node/plan.ts';
import {
  FORMAT,
  type CpuUse,
  type Measurement,
  type Results,
} from '../../../bench/compare/results.ts';
import { loadsOf, ROWS } from '../../../bench/compare/rows.ts';
import { MACHINE } from './machine-report.ts';

export const CPU: CpuUse = {
  elapsedMs: 1000,
  brokersMs: 1000,
  compilersMs: 10,
  clientMs: 200,
  idleSystemMs: 30,
  othersMs: 0,
  stolenMs: 0,
};

export function resultsOf(
  rows: readonly string[],
  rounds: number,
  measurements: readonly Measurement[] = [],
): Results {
  return {
    format: FORMAT,
    settings: { rows, rounds, seconds: 4 },
    machine: { ...MACHINE, commit: 'abc123', isDisturbed: false },
    names: { ours: 'Flotilla', theirs: 'Kafka 4.4.0' },
    skipped: {},
    warmUps: [],
    measurements,
    failures: [],
  };
}

/**
 * Builds fake benchmark results. `ours[i]` (Flotilla) and `theirs[i]` (Kafka) are the results of
 * round `i + 1`. Each number is used as both the throughput and the latency of its round.
 */
export function measured(
  load: string,
  ours: readonly number[],
  theirs: readonly number[],
): Measurement[] {
  const values = { ours, theirs };
  return (['ours', 'theirs'] as const).flatMap((side) =>
    values[side].map((value, i) => ({
      round: i + 1,
      load,
      side,
      figures: { recordsPerSecond: value, megabytesPerSecond: value, p50Ms: value, p99Ms: value },
      cpu: CPU,
    })),
  );
}

const ROUNDS = Array.from({ length: 10 }, (_, at) => at + 1);

/** Every figure of a stack is its position in the table, counting from 1. */
function nodeResults(): NodeResults {
  const stacks = [FLOTILLA, ...PEERS];
  const measurements = stacks.flatMap(({ library, server }, i) => {
    const figures = { recordsPerSecond: i + 1, p50Ms: i + 1, p99Ms: i + 1 };
    return NODE_LOADS.flatMap((load) =>
      ROUNDS.map((round) => ({ round, load, library, server, figures })),
    );
  });
  return { loads: NODE_LOADS, stacks, versions: [], measurements };
}

export function publishableResults(): Results {
  const measurements = loadsOf(ROWS).flatMap(({ name }) =>
    measured(
      name,
      ROUNDS.map((round) => 20 + round),
      ROUNDS,
    ),
  );
  return {
    ...resultsOf(
      ROWS.map(({ name }) => name),
      ROUNDS.length,
      measurements,
    ),
    node: nodeResults(),
    warmUps: [
      { side: 'theirs', seconds: 400, isWarm: true, compilerShare: 0.04 },
      { side: 'ours', seconds: 90, isWarm: true, compilerShare: 0.03 },
    ],
  };
}
