/** The part of docs/benchmarks.md that a measurement writes. */
import type { MachineReport } from '../../src/cli/bench/machine.ts';
import { median } from '../../src/cli/bench/result-line.ts';
import type { BenchDocument } from '../run/document.ts';
import type { Figure, Goal, Row } from '../run/row.ts';
import { judge, type Verdict } from './verdict.ts';

/** More than this, in percent of a core, makes a run worth less. */
export const OTHERS_PERCENT_MAX = 20;

const UNITS: Readonly<Record<Figure, string>> = {
  recordsPerSecond: 'records/s',
  p50Ms: 'ms',
  p99Ms: 'ms',
  recoveryMs: 'ms',
  brokersCpuPercent: '% of a core',
  brokersCpuMicrosPerBatch: 'µs',
  clientCpuMicrosPerRecord: 'µs',
  brokersMebibytes: 'MiB',
};

export function renderTable(rows: readonly Row[], document: BenchDocument): string {
  const lines = rows.map((row) => cellsOf(row, judge(row, document), document));
  const head = ['load', 'Flotilla', 'compared with', 'ratio', 'rounds', 'goal', 'reached'];
  const rule = ['---', '--:', '--:', '--:', '--:', '--:', '---'];
  return [head, rule, ...lines].map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}

export function renderMarkdown(rows: readonly Row[], document: BenchDocument): string {
  const head = [describeRun(document), ...shortfall(rows, document)].join(' ');
  return [head, renderTable(rows, document), ...notes(document)].join('\n\n');
}

/** A run may end before its last round does. */
function shortfall(rows: readonly Row[], document: BenchDocument): string[] {
  const verdicts = rows.flatMap((row) => judge(row, document) ?? []);
  const short = verdicts.filter(({ ratios }) => ratios.length < document.rounds).length;
  return short === 0 ? [] : [`${short} of the ${verdicts.length} rows have fewer rounds.`];
}

function cellsOf(row: Row, verdict: Verdict | undefined, document: BenchDocument): string[] {
  const { title, theirs, figure, goal, peer = theirs.system.name } = row;
  if (verdict === undefined) {
    const why = document.skipped[theirs.system.name] === undefined ? 'not measured' : 'skipped';
    return [title, '', peer, '', '', goalOf(goal), why];
  }
  const unit = UNITS[figure];
  return [
    title,
    `${amount(verdict.ours)} ${unit}`,
    `${peer}: ${amount(verdict.theirs)} ${unit}`,
    `**${ratio(verdict.ratio)}**`,
    spread(verdict.ratios),
    goalOf(goal),
    reached(verdict),
  ];
}

function goalOf(goal: Goal | undefined): string {
  if (goal === undefined) return '';
  return `${goal.kind === 'at least' ? '>=' : '<='} ${goal.ratio}`;
}

function reached({ isReached, roundsReached, ratios }: Verdict): string {
  if (isReached === undefined) return '';
  const word = isReached ? 'yes' : 'no';
  const isUnanimous = roundsReached === (isReached ? ratios.length : 0);
  return isUnanimous ? word : `${word} (${roundsReached} of ${ratios.length} rounds)`;
}

/** `3.1 to 4.2` */
function spread(ratios: readonly number[]): string {
  const [least, most] = [Math.min(...ratios), Math.max(...ratios)].map(ratio);
  return least === most ? least! : `${least} to ${most}`;
}

/** Three digits that count. */
export function ratio(value: number): string {
  return value >= 100 ? value.toFixed(0) : String(Number(value.toPrecision(value < 0.1 ? 2 : 3)));
}

export function amount(value: number): string {
  const digits = value >= 100 ? 0 : value >= 10 ? 1 : 2;
  return value.toLocaleString('en', { maximumFractionDigits: digits });
}

function describeRun({ machines, rounds, secondsPerRun }: BenchDocument): string {
  const [machine] = machines;
  if (machine === undefined) return 'Nothing was measured.';
  const { measuredAt, commit = 'unknown', cores, cpu, memoryGiB, node } = machine;
  const of = (figure: (one: MachineReport) => number): string =>
    amount(median(machines.map(figure)));
  return [
    `Measured on ${measuredAt.slice(0, 10)} at commit \`${commit}\` on ${cores} cores of ${cpu}, ${memoryGiB} GiB, Node ${node}.`,
    `Medians of ${rounds} ${rounds === 1 ? 'round' : 'rounds'} of ${secondsPerRun} s; ratios are taken within a round.`,
    `Raw fdatasync p50 ${of((one) => one.fdatasync.p50Ms)} ms, p99 ${of((one) => one.fdatasync.p99Ms)} ms; loopback TCP ${of((one) => one.tcpSinkMegabytesPerSecond)} MB/s.`,
  ].join(' ');
}

/** What makes the figures worth less. */
function notes({ skipped, failures, runs }: BenchDocument): string[] {
  const disturbed = runs.filter(isDisturbed).length;
  return [
    ...(disturbed === 0
      ? []
      : [
          `**In ${disturbed} of ${runs.length} runs, other programs used more than ${OTHERS_PERCENT_MAX} % of a core.**`,
        ]),
    ...Object.entries(skipped).map(([system, why]) => `Skipped: ${system}. ${why}`),
    ...failures.map(
      ({ contender, round, sentence }) => `Failed in round ${round}: ${contender}. ${sentence}`,
    ),
  ];
}

export function isDisturbed({ cpu }: BenchDocument['runs'][number]): boolean {
  return cpu !== undefined && cpu.othersPercent > OTHERS_PERCENT_MAX;
}
