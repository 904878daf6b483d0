import type { MachineReport } from '../../../src/cli/bench/machine-info.ts';
import { PAGE_RECORDS } from './load.ts';
import { FEW_PAGES, P99_MS_MAX, RATE, somePages, type Figures, type Sizes } from './measure.ts';

const show = (value: number): string => value.toLocaleString('en', { maximumSignificantDigits: 3 });

export function renderTable(
  machine: MachineReport,
  sizes: Sizes,
  systems: ReadonlyMap<string, Figures>,
): string {
  const { measuredAt, commit, cores, cpu, memoryGiB, node } = machine;
  const pages = show(sizes.pages);
  const activeMs = ({ all, idleCores }: Figures): number =>
    all.recordMs - (1000 * idleCores) / RATE;
  const rows: Record<string, (figures: Figures) => string> = {
    'CPU per record, without pages': ({ none }) => `${show(none.recordMs)} ms`,
    [`CPU per record, ${show(somePages(sizes))} pages against ${FEW_PAGES}`]: ({ some, few }) =>
      `${show(some.recordMs / few.recordMs)} times`,
    [`CPU per record, ${pages} pages, less their idle cost`]: (one) => `${show(activeMs(one))} ms`,
    'The same, against no pages': (one) => `${show(activeMs(one) / one.none.recordMs)} times`,
    [`${pages} idle pages`]: ({ idleCores }) => `${show(idleCores)} cores`,
    'Resident memory per page': ({ pageKb }) => `${show(pageKb)} kB`,
    'CPU to connect a page': ({ startMs }) => `${show(startMs)} ms`,
    [`CPU for a server's first page load, ${PAGE_RECORDS} of ${show(sizes.backlog)} records`]: ({
      firstLoadMs,
    }) => `${show(firstLoadMs)} ms`,
    'CPU for a later page load': ({ repeatedLoadMs }) => `${show(repeatedLoadMs)} ms`,
    [`Delivery p99 with ${pages} pages`]: ({ all }) =>
      all.p99Ms === Infinity ? 'incomplete after 10 s' : `${show(all.p99Ms)} ms`,
    [`Highest rate with a p99 below ${P99_MS_MAX} ms`]: ({ highestRate }) =>
      `${highestRate === undefined ? `below ${RATE}` : show(highestRate)} records/s`,
  };
  return [
    `Measured once on ${measuredAt.slice(0, 10)} at commit \`${commit}\`, on ${cores} cores (${cpu}) with ${memoryGiB} GiB and Node ${node}.`,
    '',
    `| | ${[...systems.keys()].join(' | ')} |`,
    `| --- |${' --: |'.repeat(systems.size)}`,
    ...Object.entries(rows).map(
      ([title, cell]) => `| ${title} | ${[...systems.values()].map(cell).join(' | ')} |`,
    ),
  ].join('\n');
}
