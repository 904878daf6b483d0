import type { MachineReport } from '../../../src/cli/bench/machine-info.ts';
import { PAGE_RECORDS } from './load.ts';
import { FEW_PAGES, RATE, somePages, type Figures, type Sizes } from './measure.ts';
import {
  CONNECTIONS,
  SEARCHES,
  visitorsOf,
  type LoadFigures,
  type LoadSizes,
} from './page-loads.ts';

const NONE = 'not measured';

const show = (value: number): string => value.toLocaleString('en', { maximumSignificantDigits: 3 });

export function renderLiveTable(
  machine: MachineReport,
  sizes: Sizes,
  systems: ReadonlyMap<string, Figures>,
): string {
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
  };
  return render(machine, rows, systems);
}

export function renderLoadsTable(
  machine: MachineReport,
  sizes: LoadSizes,
  systems: ReadonlyMap<string, LoadFigures>,
): string {
  const { small, returning, large, singles } = visitorsOf(sizes);
  const optional = (value = NaN): string => (Number.isNaN(value) ? NONE : show(value));
  const ratio = ({ ms, baseMs } = { ms: NaN, baseMs: NaN }): string =>
    Number.isNaN(ms) ? NONE : `${show(ms / baseMs)} times (${show(ms)} and ${show(baseMs)} ms)`;
  const rows: Record<string, (figures: LoadFigures) => string> = {
    [`CPU for a later page load, ${show(large.records)} records against ${show(small.records)}`]: (
      one,
    ) => ratio({ ms: one.largeMs, baseMs: one.smallMs }),
    [`${returning.count} pages after a restart, ${show(returning.records)} records`]: ({
      restart,
    }) =>
      `${restart.finished} finished in ${show(restart.ms / 1000)} s, with ${show(restart.cpuMs / 1000)} s of CPU`,
    'Records that they received': ({ restart }) =>
      `${restart.records} of ${returning.count * PAGE_RECORDS}`,
    'Passes searched without the cache, on the busiest broker': ({ restart }) =>
      optional(restart.passes?.searched),
    'Passes fetched, per broker': ({ restart }) => optional(restart.passes?.fetched),
    'Failed connections': ({ restart }) => String(restart.failedConnections),
    'Failed probes': ({ restart }) => `${restart.failedProbes} of ${restart.probes}`,
    [`CPU for a first load of ${show(singles.records)} single records, against sending all`]: ({
      firstLoad,
    }) => ratio(firstLoad),
    [`${CONNECTIONS} new connections beside ${SEARCHES} searches, against idle`]: ({
      connections,
    }) => (connections ? `${ratio(connections)}, ${connections.failed} failed` : NONE),
  };
  return render(machine, rows, systems);
}

function render<T>(
  { measuredAt, commit, cores, cpu, memoryGiB, node }: MachineReport,
  rows: Record<string, (figures: T) => string>,
  systems: ReadonlyMap<string, T>,
): string {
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
