/**
 * Runs ordinary loads under ordinary conditions in virtual time, and exits with 1 if anyone is worse
 * off than before. `npm run bench -- conditions --against 0.8.0` compares every cell with a release,
 * and allows only the costs in `conditions/accepted.ts`.
 * Without `--against`, it compares the cells of `conditions/table.md` with that table, as CI does.
 */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CliError } from '../../src/cli/cli-error.ts';
import { ROOT } from '../../test/support/built-command.ts';
import { commandOf, releaseAt } from '../../test/suites/scale/released.ts';
import { unusedException } from '../../test/suites/skips.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { ACCEPTED, findAccepted } from './conditions/accepted.ts';
import { measure } from './conditions/build.ts';
import { type Cell, CELLS } from './conditions/cells.ts';
import { FIGURES, type Figures, judge, type Result } from './conditions/figures.ts';
import { readTable, writeTable } from './conditions/table.ts';

interface Flags {
  readonly against?: string;
  readonly of?: string;
  readonly only?: string;
  readonly seed: number;
  readonly all?: true;
  readonly write?: true;
  readonly why?: string;
}

const flags = benchCommand('conditions')
  .option('--against <build>', 'a release, such as 0.8.0, or the directory of a built checkout')
  .option('--of <build>', 'measure this build instead of the working tree')
  .option('--only <text>', 'the cells whose name contains this, or one of "a|b"')
  .option('--seed <n>', 'seed of the simulation', parseCount, 1)
  .option('--all', 'also print the figures that do not differ')
  .option('--write', 'update the table, and add the cells of --only to it')
  .option('--why <text>', 'with --write: why a figure had to become worse')
  .parse()
  .opts<Flags>();

if (flags.write && (flags.against ?? flags.of) !== undefined) {
  throw new CliError('The table describes the working tree.', 'leave out --against and --of');
}
const table = readTable();
const cells = CELLS.filter(({ name }) => {
  if (flags.only !== undefined) return flags.only.split('|').some((text) => name.includes(text));
  return flags.against !== undefined || table.has(name);
});
if (cells.length === 0) {
  throw new CliError(`No cell matches "${flags.only}".`, `try a name like "${CELLS[0]!.name}"`);
}
const before =
  flags.against === undefined
    ? new Map([...table].map(([name, { figures }]) => [name, figures]))
    : await measureBuild(flags.against);
const after = await measureBuild(flags.of ?? ROOT);
const release = flags.against && versionOf(flags.against);

const counts = { violated: 0, worse: 0, accepted: 0, better: 0, same: 0, moot: 0 };
const unused = new Set(ACCEPTED.filter(({ against }) => against === release));
for (const cell of cells) compare(cell, before.get(cell.name), after.get(cell.name)!);
for (const { cell, figure } of flags.only === undefined ? unused : [])
  console.log(unusedException(`${figure} of "${cell}" in accepted.ts`));
if (counts.violated > 0) process.exitCode = 1;
else if (flags.against !== undefined) process.exitCode = counts.worse > 0 ? 1 : 0;
else if (flags.write && (counts.worse === 0 || flags.why !== undefined)) writeTable(table);
else if (counts.worse + counts.better > 0) {
  // An improvement must be recorded too, or losing it again would go unnoticed.
  const why = counts.worse > 0 ? ' --why "REASON"' : '';
  console.log(`If this is intended, run: npm run bench -- conditions --write${why}`);
  process.exitCode = 1;
}
console.log(
  `${cells.length} cells: ${counts.violated} violations, ${counts.worse} figures worse, ${counts.accepted} accepted, ${counts.better} better`,
);

function checkoutOf(build: string): string {
  return existsSync(join(build, 'src'))
    ? build
    : join(commandOf(releaseAt(build), console.error), '../../..');
}

function versionOf(build: string): string {
  const manifest = readFileSync(join(checkoutOf(build), 'package.json'), 'utf8');
  return (JSON.parse(manifest) as { version: string }).version;
}

function measureBuild(build: string): Promise<Map<string, Result>> {
  return measure(
    checkoutOf(build),
    cells.map(({ name }) => name),
    flags.seed,
  );
}

/** Prints and counts the differences, and notes them in the table. */
function compare(cell: Cell, old: Result | undefined, now: Result): void {
  const { name } = cell;
  if (typeof old === 'string') console.log(`${name}: failed before: ${old}`);
  if (typeof now === 'string') {
    counts.violated += 1;
    return console.log(`${name}: FAILED: ${now}`);
  }
  const baseline: Figures = typeof old === 'object' ? old : now;
  // Figures within their tolerance keep their value, so that small losses add up until they count.
  const figures = { ...baseline };
  let why = table.get(name)?.why ?? '';
  const notes: string[] = [];
  for (const figure of FIGURES) {
    const verdict = judge(cell, figure, baseline, now);
    const cost = verdict === 'worse' && findAccepted(release, name, figure, now[figure]);
    if (cost) unused.delete(cost);
    counts[cost ? 'accepted' : verdict] += 1;
    const change = `${figure} ${baseline[figure] === now[figure] ? '' : `${baseline[figure]} -> `}${now[figure]}`;
    if (verdict === 'moot') figures[figure] = now[figure];
    if (verdict === 'same' || verdict === 'moot') {
      if ((flags.all || old === undefined) && baseline[figure] + now[figure] > 0)
        notes.push(change);
      continue;
    }
    if (cost) notes.push(`${change} accepted up to ${cost.max} (${cost.why})`);
    else notes.push(`${change} ${verdict === 'better' ? verdict : verdict.toUpperCase()}`);
    figures[figure] = now[figure];
    if (verdict === 'worse') why = flags.why ?? '';
  }
  table.set(name, { figures, why });
  if (notes.length > 0) console.log(`${name}: ${notes.join(', ')}`);
}
