/**
 * Writes the benchmark results to docs/reference/benchmarks.md, its chart and the README. Throws
 * if the run is unfit to publish, for example because it is incomplete or the machine was busy.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '../../src/cli/cli-error.ts';
import { NODE_LOADS, NODE_MAJOR, ROUNDS_MIN } from './node/plan.ts';
import type { Results } from './results.ts';
import { ROWS } from './rows.ts';
import { isFinished } from './suite.ts';
import { renderChart } from './chart.ts';
import { renderNodeMarkdown, renderSummary } from './node-table.ts';
import { DISTURBANCE_PERCENT_MAX, isDisturbed, renderMarkdown } from './table.ts';

const CHART = join('docs', 'benchmarks.svg');
/**
 * The largest fraction of measurements that may be affected by background CPU load. The published
 * results are medians, so a few such measurements do no harm.
 */
const DISTURBED_SHARE_MAX = 0.2;

/**
 * `isForced` accepts a short, incomplete, cold or disturbed run. The tables state each of these. A
 * run of only the Node rows leaves the Java client's table and chart as they are.
 */
export function publish(results: Results, root: string, isForced = false): void {
  assertPublishableSetup(results, isForced);
  if (!isForced) assertPublishableOutcome(results);
  const node = results.node!;
  const hasJavaRows = results.settings.rows.length > 0;
  const pages = Object.entries({
    'docs/reference/benchmarks.md': {
      ...(hasJavaRows && { bench: renderMarkdown(results) }),
      node: renderNodeMarkdown(results, node),
    },
    'README.md': { bench: renderSummary(node) },
  });
  const files = pages.map(([page, sections]) => {
    const path = join(root, page);
    let content = readFileSync(path, 'utf8');
    for (const [name, markdown] of Object.entries(sections))
      content = replaceBetweenMarkers(content, markdown, name);
    return { path, content };
  });
  if (hasJavaRows) files.push({ path: join(root, CHART), content: renderChart(results) });
  for (const { path, content } of files) writeFileSync(path, content);
}

/**
 * Throws if the benchmark's setup rules out publishing its results. The check needs no
 * measurements, so `--write` can call it before the benchmark starts.
 */
export function assertPublishableSetup(
  { settings, machine, node }: Results,
  isForced = false,
): void {
  if (!machine.node.startsWith(`v${NODE_MAJOR}.`)) {
    refuse(
      `the image ships Node ${NODE_MAJOR}, not ${machine.node}`,
      `run it on Node ${NODE_MAJOR}.`,
    );
  }
  if (
    node?.loads.length !== NODE_LOADS.length ||
    (settings.rows.length > 0 && ROWS.some(({ name }) => !settings.rows.includes(name)))
  ) {
    refuse('the run does not include every row', "omit --rows, or use --rows 'node-*'.");
  }
  if (settings.rounds < ROUNDS_MIN && !isForced)
    refuse(`it takes at least ${ROUNDS_MIN} rounds`, 'omit --rounds.');
  if ((settings.build ?? settings.against ?? settings.profileDirectory) !== undefined) {
    refuse('the run uses another build or the profiler', 'omit --build, --against and --cpu-prof.');
  }
  assertOneCommit(machine);
}

export function assertOneCommit({ commit }: Results['machine']): void {
  if (!/^[0-9a-f]+$/.test(commit ?? '')) {
    refuse('the sources are not exactly one commit', 'commit your changes first.');
  }
}

function assertPublishableOutcome(results: Results): void {
  const { warmUps, measurements, names } = results;
  const cold = warmUps.find(({ isWarm }) => !isWarm);
  if (cold !== undefined) {
    refuse(`${names[cold.side]} was not warm after ${cold.seconds} s`, 'raise --warmup.');
  }
  if (!isFinished(results)) {
    refuse('the run is incomplete', 'finish it with: npm run bench -- --continue --write');
  }
  const disturbed = measurements.filter(isDisturbed).length;
  if (disturbed > measurements.length * DISTURBED_SHARE_MAX) {
    refuse(
      `other programs or the idle system used more than ${DISTURBANCE_PERCENT_MAX} % of a core in ${disturbed} of ${measurements.length} measurements`,
      'measure again when the machine is idle.',
    );
  }
}

export function refuse(reason: string, hint: string): never {
  throw new CliError(`Cannot publish: ${reason}.`, hint);
}

export function replaceBetweenMarkers(page: string, markdown: string, name = 'bench'): string {
  const [open, close] = [`<!-- ${name} -->`, `<!-- end of ${name} -->`];
  const [from, to] = [page.indexOf(open), page.indexOf(close)];
  if (from < 0 || to < from) refuse(`a page lacks ${open} or ${close}`, 'restore it with git.');
  return `${page.slice(0, from + open.length)}\n\n${markdown}\n\n${page.slice(to)}`;
}
