/**
 * Writes the results of the Node rows to docs/reference/benchmarks.md and the README. Throws if the
 * run is unfit to publish, for example because it is incomplete or the machine was busy.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '../../src/cli/cli-error.ts';
import { NODE_LOADS, ROUNDS_MIN } from './node/plan.ts';
import type { Results } from './results.ts';
import { isFinished } from './suite.ts';
import { renderNodeMarkdown, renderSummary } from './node-table.ts';

const [OPEN, CLOSE] = ['<!-- bench -->', '<!-- end of bench -->'];

/** `isForced` accepts a short, incomplete or disturbed run. The tables state each of these. */
export function publish(results: Results, root: string, isForced = false): void {
  assertPublishableSetup(results, isForced);
  if (!isForced && !isFinished(results)) {
    refuse('the run is incomplete', 'finish it with: npm run bench -- --continue --write');
  }
  const node = results.node!;
  const files = Object.entries({
    'docs/reference/benchmarks.md': renderNodeMarkdown(results, node),
    'README.md': renderSummary(node),
  }).map(([page, markdown]) => {
    const path = join(root, page);
    return { path, content: replaceBetweenMarkers(readFileSync(path, 'utf8'), markdown) };
  });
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
  if (node?.loads.length !== NODE_LOADS.length) {
    refuse('the run does not include every Node row', "use --rows 'node-*'.");
  }
  if (settings.rounds < ROUNDS_MIN && !isForced)
    refuse(`it takes at least ${ROUNDS_MIN} rounds`, 'omit --rounds.');
  if (machine.isDisturbed && !isForced)
    refuse('other programs are busy', 'measure when the machine is idle.');
  if ((settings.build ?? settings.against ?? settings.profileDirectory) !== undefined) {
    refuse('the run uses another build or the profiler', 'omit --build, --against and --cpu-prof.');
  }
  if (!/^[0-9a-f]+$/.test(machine.commit ?? '')) {
    refuse('the sources are not exactly one commit', 'commit your changes first.');
  }
}

function refuse(reason: string, hint: string): never {
  throw new CliError(`Cannot publish: ${reason}.`, hint);
}

function replaceBetweenMarkers(page: string, markdown: string): string {
  const [from, to] = [page.indexOf(OPEN), page.indexOf(CLOSE)];
  if (from < 0 || to < from) refuse(`a page lacks ${OPEN} or ${CLOSE}`, 'restore it with git.');
  return `${page.slice(0, from + OPEN.length)}\n\n${markdown}\n\n${page.slice(to)}`;
}
