/**
 * Summarizes one benchmark. It computes the median and range of the results for Flotilla and for
 * Kafka, and decides which system won.
 */
import { median } from '../../src/cli/bench/throughput-latency-summary.ts';
import type { Results, Side } from './results.ts';
import type { Row } from './rows.ts';
import type { Spread } from './format.ts';

export interface Verdict {
  readonly row: Row;
  readonly rounds: number;
  readonly ours: Spread;
  readonly theirs: Spread;
  /**
   * Flotilla's result divided by Kafka's, computed separately for each round. That way, a gradual
   * change in the machine's speed does not distort the ratio.
   */
  readonly ratio: Spread;
  readonly winner: Side | 'unclear';
}

/** Of two equal systems, one wins nine of ten rounds in about one run of fifty. */
const WINS_SHARE_MIN = 0.9;

export function isLatency({ figure }: Pick<Row, 'figure'>): boolean {
  return figure === 'p50Ms' || figure === 'p99Ms';
}

/**
 * Compares the two systems on one benchmark, using only the rounds in which both were measured.
 * Returns undefined if there is no such round.
 */
export function judge(row: Row, { measurements }: Results): Verdict | undefined {
  const own = measurements.filter(({ load }) => load === row.load.name);
  const valueOf = (round: number, side: Side): number | undefined =>
    own.find((one) => one.round === round && one.side === side)?.figures[row.figure];
  const pairs = [...new Set(own.map(({ round }) => round))].flatMap((round) => {
    const [ours, theirs] = [valueOf(round, 'ours'), valueOf(round, 'theirs')];
    return ours === undefined || theirs === undefined ? [] : { ours, theirs };
  });
  if (pairs.length === 0) return undefined;
  const ours = spreadOf(pairs.map((pair) => pair.ours));
  const theirs = spreadOf(pairs.map((pair) => pair.theirs));
  const ratios = pairs.map((pair) => pair.ours / pair.theirs);
  const ratio = spreadOf(ratios);
  return { row, rounds: pairs.length, ours, theirs, ratio, winner: winnerOf(row, ratios) };
}

function winnerOf(row: Row, ratios: readonly number[]): Verdict['winner'] {
  const needed = Math.ceil(ratios.length * WINS_SHARE_MIN);
  if (ratios.filter((one) => one > 1).length >= needed) return isLatency(row) ? 'theirs' : 'ours';
  if (ratios.filter((one) => one < 1).length >= needed) return isLatency(row) ? 'ours' : 'theirs';
  return 'unclear';
}

export function spreadOf(values: readonly number[]): Spread {
  return { median: median(values), min: Math.min(...values), max: Math.max(...values) };
}
