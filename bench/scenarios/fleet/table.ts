/** The results as Markdown. */
import { formatNumber, formatRange } from '../../compare/format.ts';
import { DISTURBANCE_PERCENT_MAX } from '../../compare/table.ts';
import { spreadOf } from '../../compare/verdict.ts';
import { median, ratiosOf, showSpread } from '../../support/statistics.ts';
import { isBehind } from './plan.ts';
import type { Row } from './rounds.ts';

/** Less is better in each. */
const COLUMNS = [
  ['serverCores', 'Three servers, cores'],
  ['clientCores', 'Clients, cores'],
  ['p50Ms', 'p50, ms'],
  ['p99Ms', 'p99, ms'],
] as const;
const TITLES = COLUMNS.map(([, title]) => title);

type Figure = (typeof COLUMNS)[number][0];

export function renderTable(rows: readonly Row[]): string {
  const lines = rows.map((row) => {
    const figures = cellsOf(whyNoFigures(row), (figure) => {
      const spread = spreadOf(valuesOf(row, figure));
      return `${formatNumber(spread.median)} (${formatRange(spread)})`;
    });
    return [formatNumber(row.rate), row.name, row.isSynced ? 'yes' : 'no', ...figures];
  });
  return markdown(['Events/s', 'System', 'Syncs'], lines);
}

/** Compares each system with the first, round by round. */
export function renderWins(rows: readonly Row[]): string {
  const lines = rows.flatMap((row) => {
    const baseline = rows.find(({ rate }) => rate === row.rate)!;
    if (row === baseline) return [];
    const problem = whyNoFigures(baseline) && `the first build: ${whyNoFigures(baseline)}`;
    const figures = cellsOf(whyNoFigures(row) ?? problem, (figure) => {
      const ratios = ratiosOf(valuesOf(row, figure), valuesOf(baseline, figure));
      const [wins, losses] = [ratios.filter((one) => one < 1), ratios.filter((one) => one > 1)];
      return `${showSpread(ratios, 2)}, wins ${wins.length}, loses ${losses.length}`;
    });
    return [[formatNumber(row.rate), row.name, ...figures]];
  });
  return markdown(['Events/s', `Ratio to ${rows[0]!.name}`], lines);
}

export function describeDisturbance(rows: readonly Row[]): string {
  const samples = rows.flatMap((row) => row.samples);
  const disturbed = samples.filter(({ otherCores }) => 100 * otherCores > DISTURBANCE_PERCENT_MAX);
  return `Other programs used more than ${DISTURBANCE_PERCENT_MAX} % of a core in ${disturbed.length} of ${samples.length} measurements.`;
}

/** The latency of a system that has fallen behind says only how long the round was. */
function whyNoFigures({ rate, samples, failure }: Row): string | undefined {
  if (failure !== undefined) return `failed: ${failure}`;
  if (samples.length === 0) return 'not measured';
  const reachedRate = median(samples.map((sample) => sample.reachedRate));
  return isBehind(rate, { reachedRate }) ? `reaches ${formatNumber(reachedRate)}/s` : undefined;
}

function valuesOf({ samples }: Row, figure: Figure): number[] {
  return samples.map((sample) => sample[figure]);
}

function cellsOf(problem: string | undefined, show: (figure: Figure) => string): string[] {
  if (problem === undefined) return COLUMNS.map(([figure]) => show(figure));
  return COLUMNS.map((_, at) => (at === 0 ? problem : ''));
}

function markdown(labels: readonly string[], lines: readonly string[][]): string {
  const alignment = [
    ...labels.map((_, at) => (at === 0 ? '--:' : '---')),
    ...TITLES.map(() => '--:'),
  ];
  return [[...labels, ...TITLES], alignment, ...lines]
    .map((cells) => `| ${cells.join(' | ')} |`)
    .join('\n');
}
