import { median } from '../../src/cli/bench/throughput-latency-summary.ts';

export { median };

export function quantile(values: readonly number[], share: number): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length * share)] ?? Number.NaN;
}

/** Divides the results of the same round, so that a change in the machine's speed cancels out. */
export function ratiosOf(values: readonly number[], baseline: readonly number[]): number[] {
  return values.map((value, round) => value / baseline[round]!);
}

/** The median and the range, such as `1.10 (1.05 to 1.38)`. */
export function showSpread(values: readonly number[], decimals = 0): string {
  const digits = { minimumFractionDigits: decimals, maximumFractionDigits: decimals };
  const show = (value: number): string => value.toLocaleString('en', digits);
  return `${show(median(values))} (${show(Math.min(...values))} to ${show(Math.max(...values))})`;
}
