/** Numbers and units, as the table, the chart and the progress lines show them. */
import type { Sample } from './results.ts';
import type { Figure, Figures } from './rows.ts';
import { compilerShare } from './warm-up.ts';

export const UNITS: Readonly<Record<Figure, string>> = {
  recordsPerSecond: 'records/s',
  megabytesPerSecond: 'MB/s',
  p50Ms: 'ms',
  p99Ms: 'ms',
};

export interface Spread {
  readonly median: number;
  readonly min: number;
  readonly max: number;
}

/**
 * Rounds to three significant digits, because the benchmark results are no more precise than that.
 */
export function formatNumber(value: number): string {
  return value.toLocaleString('en', { maximumSignificantDigits: 3 });
}

export function formatRange({ min, max }: Spread, format = formatNumber): string {
  return `${format(min)} to ${format(max)}`;
}

export function formatPercent(share: number): string {
  return `${(share * 100).toFixed(1)} %`;
}

export function formatFigures(figures: Figures): string {
  const { recordsPerSecond, megabytesPerSecond = 0, p50Ms = 0, p99Ms } = figures;
  const tail = p99Ms === undefined ? '' : `, p99 ${formatNumber(p99Ms)} ms`;
  return recordsPerSecond === undefined
    ? `p50 ${formatNumber(p50Ms)} ms${tail}`
    : `${formatNumber(recordsPerSecond)} records/s, ${formatNumber(megabytesPerSecond)} MB/s`;
}

export function formatSample({ figures, cpu }: Sample): string {
  const percent = (ms: number): number => Math.round((ms * 100) / cpu.elapsedMs);
  return (
    `${formatFigures(figures)}; JIT ${formatPercent(compilerShare([cpu]))}; % of a core: brokers ${percent(cpu.brokersMs)}, ` +
    `client ${percent(cpu.clientMs)}, idle system ${percent(cpu.idleSystemMs)}, others ${percent(cpu.othersMs)}, steal ${percent(cpu.stolenMs)}`
  );
}
