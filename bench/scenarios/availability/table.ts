/** Renders the results of the availability benchmark as Markdown. */
import type { MachineReport } from '../../../src/cli/bench/machine-info.ts';
import { formatNumber } from '../../compare/format.ts';
import { FAULTS } from './faults.ts';
import type { Gap } from './history.ts';
import type { FaultResult, SystemResult } from './measure.ts';

/** One run cannot tell gaps apart that differ by less than this ratio or this time. */
const TIE = { ratio: 1.25, ms: 250 };

export interface Results {
  readonly machine: Pick<
    MachineReport,
    'measuredAt' | 'commit' | 'cores' | 'cpu' | 'memoryGiB' | 'node'
  >;
  readonly scale: number;
  readonly ours: SystemResult & { readonly name: string };
  readonly theirs: SystemResult & { readonly name: string };
}

export function renderTable(results: Results): string {
  const { machine, scale, ours, theirs } = results;
  const { measuredAt, commit, cores, cpu, memoryGiB, node } = machine;
  const rows = ours.faults.flatMap((our, i) => {
    const their = theirs.faults[i]!;
    const { title, seconds } = FAULTS.find(({ name }) => name === our.name)!;
    const label = seconds === undefined ? title : `${title}, ${formatNumber(seconds * scale)} s`;
    return (['acknowledgements', 'deliveries'] as const).map((kind, line) => {
      const gaps = [our[kind], their[kind]] as const;
      const cells = [line === 0 ? label : '', kind, ...gaps.map(formatGap), better(results, gaps)];
      return `| ${cells.join(' | ')} |`;
    });
  });
  return [
    `Measured once on ${measuredAt.slice(0, 10)} at commit \`${commit}\`, on ${cores} cores (${cpu}) with ${memoryGiB} GiB and Node ${node}.`,
    '',
    `| Fault | Longest gap in | ${ours.name} | ${theirs.name} | Better |`,
    '| --- | --- | --: | --: | --- |',
    ...rows,
    '',
    ...[ours, theirs].map(summaryOf),
  ].join('\n');
}

function formatGap({ ms, isOpen }: Gap): string {
  return `${isOpen ? 'over ' : ''}${(ms / 1000).toFixed(2)} s`;
}

function better({ ours, theirs }: Results, [our, their]: readonly [Gap, Gap]): string {
  const [short, long] = our.ms < their.ms ? [our, their] : [their, our];
  if (short.isOpen && short.ms > TIE.ms) return 'unknown';
  if (long.ms - short.ms < TIE.ms || long.ms < short.ms * TIE.ratio) return 'tie';
  return short === our ? ours.name : theirs.name;
}

function summaryOf(system: Results['ours']): string {
  const { name, lost, acknowledged, faults, sustainedPerSecond, overloadedPerSecond } = system;
  const total = (count: (fault: FaultResult) => number): string =>
    faults.reduce((sum, fault) => sum + count(fault), 0).toLocaleString('en');
  const overloaded =
    overloadedPerSecond === undefined
      ? ''
      : `, and acknowledged ${formatNumber(overloadedPerSecond)} under five times that load`;
  return (
    `- ${name} lost ${lost} of the probe's ${acknowledged.toLocaleString('en')} acknowledged records, and ${total(({ failed }) => failed)} sends failed. ` +
    `It sustained ${formatNumber(sustainedPerSecond)} records/s${overloaded}. ` +
    `The slow disks delayed ${total(({ delayedSyncs }) => delayedSyncs)} of its syncs.`
  );
}
