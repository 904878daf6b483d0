/** The table of the Java client's rows, which a run prints at its end. */
import { median } from '../../src/cli/bench/throughput-latency-summary.ts';
import type { Measurement, Results, Side } from './results.ts';
import { selectRows, type Row } from './rows.ts';
import { compilerShare } from './warm-up.ts';
import { formatNumber, formatPercent, formatRange, UNITS, type Spread } from './format.ts';
import { judge } from './verdict.ts';

/**
 * A measurement counts as disturbed if background CPU usage exceeds this percentage of one core.
 * The limit applies separately to unrelated programs and to the cluster that is not being measured.
 */
export const DISTURBANCE_PERCENT_MAX = 20;

function isDisturbed({ cpu }: Measurement): boolean {
  return (Math.max(cpu.othersMs, cpu.idleSystemMs) * 100) / cpu.elapsedMs > DISTURBANCE_PERCENT_MAX;
}

export function renderMarkdown(results: Results): string {
  const conditions = [
    ...(['ours', 'theirs'] as const).map((side) => describeSystem(side, results)),
    ...describeProblems(results),
  ];
  const list = conditions.map((line) => `- ${line}`).join('\n');
  return [describeRun(results), renderTable(results), list].join('\n\n');
}

export function renderTable(results: Results): string {
  const { names, settings } = results;
  const lines = [
    ['Load', names.ours, names.theirs, 'Ratio', 'Better'],
    ['---', '--:', '--:', '--:', '---'],
  ];
  let group: string | undefined;
  for (const row of selectRows(settings.rows)) {
    if (row.group !== group) lines.push([`**${row.group}**`, '', '', '', '']);
    group = row.group;
    lines.push([row.title, ...cellsOf(row, results)]);
  }
  return markdownTable(lines);
}

export function markdownTable(lines: readonly (readonly string[])[]): string {
  return lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

function cellsOf(row: Row, results: Results): string[] {
  const verdict = judge(row, results);
  if (verdict === undefined) {
    return ['', '', '', results.skipped[row.name] === undefined ? 'not measured' : 'skipped'];
  }
  const { ours, theirs, ratio, winner, rounds } = verdict;
  const value = (spread: Spread): string =>
    `${formatNumber(spread.median)} ${UNITS[row.figure]} (${formatRange(spread)})`;
  const better = winner === 'unclear' ? winner : results.names[winner];
  return [
    value(ours),
    value(theirs),
    `**${ratio.median.toFixed(2)}** (${formatRange(ratio, (one) => one.toFixed(2))})`,
    rounds < results.settings.rounds ? `${better} (${countRounds(rounds)})` : better,
  ];
}

export function countRounds(rounds: number): string {
  return `${rounds} ${rounds === 1 ? 'round' : 'rounds'}`;
}

export function describeRun({
  machine,
  settings,
  cloudRoundTripMs,
}: Pick<Results, 'machine' | 'cloudRoundTripMs'> & {
  readonly settings: Pick<Results['settings'], 'rounds' | 'seconds'>;
}): string {
  const { measuredAt, commit = 'unknown', cores, cpu, memoryGiB, node, fdatasync } = machine;
  return [
    `Measured on ${measuredAt.slice(0, 10)} at commit \`${commit}\`, on ${cores} cores (${cpu}) with ${memoryGiB} GiB and Node ${node}.`,
    `An fdatasync takes ${formatNumber(fdatasync.p50Ms)} ms on this disk (p99: ${formatNumber(fdatasync.p99Ms)} ms).`,
    ...(cloudRoundTripMs === undefined
      ? []
      : [`With the network delay, a TCP round trip takes ${formatNumber(cloudRoundTripMs)} ms.`]),
    `Values are medians of ${countRounds(settings.rounds)} of ${settings.seconds} s, with their range in parentheses.`,
  ].join(' ');
}

function describeSystem(side: Side, { names, warmUps, measurements }: Results): string {
  const sentences = warmUps
    .filter((warmUp) => warmUp.side === side)
    .map(({ isWarm, seconds }) =>
      isWarm
        ? `${names[side]} was warm after ${seconds} s.`
        : `**${names[side]} was not warm** after ${seconds} s.`,
    );
  const own = measurements.filter((one) => one.side === side);
  const idle = measurements.filter((one) => one.side !== side);
  if (own.length === 0 || idle.length === 0) return `${names[side]} was not compared.`;
  const shareOf = (some: readonly Measurement[]): number => compilerShare(some.map((m) => m.cpu));
  const [highest] = [...new Set(own.map(({ load }) => load))]
    .map((load) => ({ load, share: shareOf(own.filter((one) => one.load === load)) }))
    .toSorted((a, b) => b.share - a.share);
  const idleShare = median(idle.map(({ cpu }) => cpu.idleSystemMs / cpu.elapsedMs));
  return [
    ...sentences,
    `During the rounds, its JIT compilers used ${formatPercent(shareOf(own))} of its CPU, and ${formatPercent(highest!.share)} at most for a single load (\`${highest!.load}\`).`,
    `While idle, it used ${formatPercent(idleShare)} of a core.`,
  ].join(' ');
}

function describeProblems({ measurements, skipped, failures }: Results): string[] {
  const disturbed = measurements.filter(isDisturbed).length;
  const steal = measurements.map(({ cpu }) => cpu.stolenMs / cpu.elapsedMs);
  return [
    `Other programs or the idle system used more than ${DISTURBANCE_PERCENT_MAX} % of a core in ${disturbed} of ${measurements.length} measurements.`,
    ...(steal.some((share) => share > 0)
      ? [
          `CPU steal was ${formatPercent(median(steal))} of a core in the median, and at most ${formatPercent(Math.max(...steal))}.`,
        ]
      : []),
    ...Object.entries(skipped).map(([row, reason]) => `Skipped \`${row}\`: ${reason}`),
    ...failures.map((failure) => `Failed: ${failure}`),
  ];
}
