/** The Node comparison: its full table, and the summary that the README opens with. */
import {
  FLOTILLA,
  isSynced,
  measurementsOf,
  NODE_ROWS,
  stacksOf,
  type NodeResults,
  type NodeRow,
  type Stack,
} from './node/plan.ts';
import type { Results } from './results.ts';
import { selectRows } from './rows.ts';
import { formatNumber, formatRange, UNITS, type Spread } from './format.ts';
import { countRounds, describeRun, markdownTable } from './table.ts';
import { isLatency, judge, spreadOf, winnerOf } from './verdict.ts';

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
  return [describeRun({ machine, settings }), table, versions].join('\n\n');
}

export function renderSummary(results: Results, node: NodeResults): string {
  const rows = NODE_ROWS.filter(({ figure }) => figure !== 'p99Ms');
  const peers = node.stacks.filter(({ server }) => server !== 'ours');
  const columns = [[FLOTILLA], peers.filter((one) => !isSynced(one)), peers.filter(isSynced)];
  const show = (row: NodeRow, cell: Cell | undefined): string => {
    if (cell === undefined) return 'not measured';
    const value = `${formatNumber(cell.median)} ${UNITS[row.figure]}`;
    return cell.stack === FLOTILLA ? value : `${value} (${cell.stack.name})`;
  };
  const table = markdownTable([
    ['From Node', 'Flotilla, synced', 'Best peer, not synced', 'Best peer, synced'],
    ['---', '--:', '--:', '--:'],
    ...rows.map((row) => [
      row.title,
      ...columns.map((stacks) => show(row, bestOf(node, stacks, row))),
    ]),
  ]);
  const nodeLosses = NODE_ROWS.filter((row) => {
    const [ours, best] = [cellOf(node, FLOTILLA, row), bestOf(node, peers, row)];
    return ours && best && winnerOf(row, ours, best) === 'theirs';
  }).map(({ title }) => title);
  const javaLosses = selectRows(results.settings.rows)
    .filter((row) => judge(row, results)?.winner === 'theirs')
    .map(({ title, load }) => (load.isCloud ? `${title} with cloud delays` : title));
  return `${table}\n\nFrom Node, Flotilla ${describeLosses(nodeLosses)}. With Kafka's Java client, it ${describeLosses(javaLosses)}.`;
}

function describeLosses(titles: readonly string[]): string {
  if (titles.length === 0) return 'wins or ties every row';
  return `loses at: ${titles.map((title) => title[0]!.toLowerCase() + title.slice(1)).join('; ')}`;
}

function cellOf(node: NodeResults, stack: Stack, { load, figure }: NodeRow): Cell | undefined {
  const values = measurementsOf(node, stack, load).flatMap(({ figures }) => figures[figure] ?? []);
  return values.length === 0 ? undefined : { ...spreadOf(values), stack, rounds: values.length };
}

function bestOf(node: NodeResults, stacks: readonly Stack[], row: NodeRow): Cell | undefined {
  return stacks
    .flatMap((stack) => cellOf(node, stack, row) ?? [])
    .toSorted((a, b) => a.median - b.median)
    .at(isLatency(row) ? 0 : -1);
}
