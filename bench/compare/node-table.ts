/** The Node comparison: its full table, and the summary that the README opens with. */
import {
  FLOTILLA,
  isSynced,
  measurementsOf,
  NODE_ROWS,
  secondsOf,
  SLOWEST_SHARE,
  stacksOf,
  type NodeFigures,
  type NodeResults,
  type NodeRow,
  type Stack,
} from './node/plan.ts';
import type { Results } from './results.ts';
import { formatNumber, formatRange, UNITS, type Spread } from './format.ts';
import { countRounds, describeRun, markdownTable } from './table.ts';
import { isLatency, spreadOf } from './verdict.ts';

interface Cell extends Spread {
  readonly stack: Stack;
  readonly rounds: number;
}

export function renderNodeMarkdown(results: Results, node: NodeResults): string {
  const rows = NODE_ROWS.filter(({ load }) => node.loads.includes(load));
  const show = (stack: Stack, row: NodeRow): string => {
    const cell = cellOf(node, stack, row);
    if (cell === undefined) return stacksOf(node, row.load).includes(stack) ? 'not measured' : '';
    const note = cell.rounds < results.settings.rounds ? `, ${countRounds(cell.rounds)}` : '';
    return `${formatNumber(cell.median)} (${formatRange(cell)}${note})`;
  };
  const table = markdownTable([
    [
      'Server and client',
      'Syncs',
      ...rows.map(({ title, figure }) => `${title}, ${UNITS[figure]}`),
    ],
    ['---', '---', ...rows.map(() => '--:')],
    ...node.stacks.map((stack) => [
      stack.name,
      isSynced(stack) ? 'yes' : 'no',
      ...rows.map((row) => show(stack, row)),
    ]),
  ]);
  const { machine, settings, names } = results;
  const versions = `Compared with ${[names.theirs, ...node.versions].join(', ')}.`;
  const run = describeRun({ machine, settings });
  return [run, table, ...renderDisk(results, node), renderCpu(node), versions].join('\n\n');
}

function renderDisk({ settings }: Results, { diskRounds = [] }: NodeResults): string[] {
  const p99Ms = pooledP99(diskRounds);
  if (p99Ms === undefined) return [];
  const maxMs = Math.max(...diskRounds.map(({ slowestMs }) => slowestMs!.at(-1)!));
  const seconds = secondsOf('latency', settings.seconds);
  return [
    `Latency rounds last ${seconds} s, so each p99 covers ${seconds * diskRounds.length} s. Between them, a bare synced write on the same disk, at the same rate, had a p99 of ${formatNumber(p99Ms)} ms and a maximum of ${formatNumber(maxMs)} ms.`,
  ];
}

/** On separate machines, the larger of the two shares limits the throughput. */
function renderCpu(node: NodeResults): string {
  const rows = NODE_ROWS.filter((row) => !isLatency(row) && node.loads.includes(row.load));
  const show = (stack: Stack, { load }: NodeRow): string => {
    const figures = measurementsOf(node, stack, load).map((one) => one.figures);
    const client = figures.flatMap(({ clientMicros }) => clientMicros ?? []);
    const servers = figures.flatMap(({ serversMicros }) => serversMicros ?? []);
    if (client.length === 0) return '';
    return [client, servers].map((values) => formatNumber(spreadOf(values).median)).join(' + ');
  };
  return markdownTable([
    ['CPU per record in µs: client + three servers', 'Syncs', ...rows.map(({ title }) => title)],
    ['---', '---', ...rows.map(() => '--:')],
    ...node.stacks.map((stack) => [
      stack.name,
      isSynced(stack) ? 'yes' : 'no',
      ...rows.map((row) => show(stack, row)),
    ]),
  ]);
}

export function renderSummary(node: NodeResults): string {
  const rows = NODE_ROWS.filter(({ figure }) => figure !== 'p99Ms');
  const peers = node.stacks.filter(({ server }) => server !== 'ours');
  const columns = [[FLOTILLA], peers.filter(isSynced), peers.filter((one) => !isSynced(one))];
  const show = (row: NodeRow, cell: Cell | undefined): string => {
    if (cell === undefined) return 'not measured';
    const value = `${formatNumber(cell.median)} ${UNITS[row.figure]}`;
    return cell.stack === FLOTILLA ? value : `${value} (${cell.stack.name})`;
  };
  return markdownTable([
    ['From Node', 'Flotilla, synced', 'Best peer, synced', 'Best peer, not synced'],
    ['---', '--:', '--:', '--:'],
    ...rows.map((row) => [
      row.title,
      ...columns.map((stacks) => show(row, bestOf(node, stacks, row))),
    ]),
  ]);
}

function cellOf(node: NodeResults, stack: Stack, { load, figure }: NodeRow): Cell | undefined {
  const rounds = measurementsOf(node, stack, load).map(({ figures }) => figures);
  const values = rounds.flatMap((figures) => figures[figure] ?? []);
  if (values.length === 0) return undefined;
  const cell = { ...spreadOf(values), stack, rounds: values.length };
  return figure === 'p99Ms' ? { ...cell, median: pooledP99(rounds) ?? cell.median } : cell;
}

/** The median of the rounds would hide a pause that occurs in only some of them. */
function pooledP99(rounds: readonly NodeFigures[]): number | undefined {
  const slowest = rounds.flatMap(({ slowestMs = [] }) => slowestMs).sort((a, b) => b - a);
  return slowest[Math.ceil(slowest.length / SLOWEST_SHARE / 100) - 1];
}

function bestOf(node: NodeResults, stacks: readonly Stack[], row: NodeRow): Cell | undefined {
  return stacks
    .flatMap((stack) => cellOf(node, stack, row) ?? [])
    .toSorted((a, b) => a.median - b.median)
    .at(isLatency(row) ? 0 : -1);
}
