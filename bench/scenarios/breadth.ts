/**
 * Times each feature through each interface, beside a yardstick that does the plain form of the
 * same work: `npm run bench -- breadth ['typed-*' ...] [--against OLD/dist]`.
 *
 * A figure is the CPU time of the client, its child processes and three brokers. It is read from
 * /proc, and depends much less on the disk and on other programs than a rate does.
 */
import { dirname, join, matchesGlob, resolve } from 'node:path';
import { CliError } from '../../src/cli/cli-error.ts';
import { builtCommand } from '../../test/support/built-command.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { median, ratiosOf, showSpread } from '../support/statistics.ts';
import { Build, type Cost } from './breadth/build.ts';
import { CLIENT_ROWS } from './breadth/client-rows.ts';
import { CLUSTER_ROWS } from './breadth/cluster-rows.ts';
import { COMMAND_ROWS } from './breadth/command-rows.ts';
import { HTTP_ROWS } from './breadth/http-rows.ts';
import { JOB_ROWS } from './breadth/job-rows.ts';
import { inputOf, type Row, type Size } from './breadth/row.ts';

const ROWS = [...CLIENT_ROWS, ...JOB_ROWS, ...HTTP_ROWS, ...COMMAND_ROWS, ...CLUSTER_ROWS];

const command = benchCommand('breadth')
  .argument('[rows...]', `patterns of ${ROWS.map(({ name }) => name).join(', ')}`)
  .option('--rounds <n>', 'number of rounds after one that warms up', parseCount, 2)
  .option('--against <dist>', 'the dist directory of another build')
  .option('--small', 'leave out the large inputs')
  .parse();
const flags = command.opts<{ rounds: number; against?: string; small?: true }>();

const patterns = command.args.length > 0 ? command.args : ['*'];
const chosen = patterns.flatMap((pattern) => {
  const found = ROWS.filter(({ name }) => matchesGlob(name, pattern));
  if (found.length > 0) return found;
  throw new CliError(`No row matches ${pattern}.`, 'list them with --help.');
});
const yardstickOf = (row: Row) => ROWS.find(({ name }) => name === row.yardstick);
const rows = new Set(chosen.flatMap((row) => [yardstickOf(row) ?? row, row]));

const dist = join(dirname(await builtCommand()), '..');
await using builds = new AsyncDisposableStack();
const all = [builds.use(await Build.start(dist))];
if (flags.against) all.push(builds.use(await Build.start(resolve(flags.against))));

const totalOf = (costs: readonly Cost[]) => costs.map(({ client, brokers }) => client + brokers);
const show = (value: number) => Number(value.toPrecision(3)).toLocaleString('en');
const printRow = (cells: readonly string[]) => console.log(`| ${cells.join(' | ')} |`);

const columns = ['per second', 'client µs', 'brokers µs', 'CPU against the yardstick'];
if (flags.against) columns.push('the same, other build', 'CPU against the other build');
printRow(['row', 'input', 'yardstick', ...columns]);
printRow(['---', '---', '---', ...columns.map(() => '--:')]);

for (const size of (flags.small ? ['small'] : ['small', 'large']) satisfies Size[] as Size[]) {
  const totals = new Map<Row | undefined, number[]>();
  for (const row of rows) {
    if (row[size] === undefined) continue;
    const input = inputOf(row, size);
    const rounds = { rounds: flags.rounds, warmUps: 1 };
    await using opened = new AsyncDisposableStack();
    const measurements = [];
    for (const build of all) measurements.push(opened.use(await build.open(row, input)));
    const [own, other] = await takeTurns(measurements, rounds, (one) => one.measure());
    const medians = [own!, ...(other ? [other] : [])].map((costs) => median(totalOf(costs)));
    const base = totals.set(row, medians).get(yardstickOf(row));
    printRow([
      row.name,
      input.description,
      base ? row.yardstick! : '',
      show(1e6 / median(own!.map(({ elapsed }) => elapsed))),
      show(median(own!.map(({ client }) => client))),
      show(median(own!.map(({ brokers }) => brokers))),
      ...medians.map((total, at) => (base ? (total / base[at]!).toFixed(1) : '')),
      ...(other ? [showSpread(ratiosOf(totalOf(own!), totalOf(other)), 2)] : []),
    ]);
  }
}
