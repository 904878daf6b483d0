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
import { type Rounds, takeTurns } from '../support/rounds.ts';
import { median, ratiosOf, showSpread } from '../support/statistics.ts';
import { Build, type Cost } from './breadth/build.ts';
import { CLIENT_ROWS } from './breadth/client-rows.ts';
import { CLUSTER_ROWS } from './breadth/cluster-rows.ts';
import { COMMAND_ROWS } from './breadth/command-rows.ts';
import { HTTP_ROWS } from './breadth/http-rows.ts';
import { JOB_ROWS } from './breadth/job-rows.ts';
import { type Input, inputOf, type Row, type Size } from './breadth/row.ts';

const ROWS = [...CLIENT_ROWS, ...JOB_ROWS, ...HTTP_ROWS, ...COMMAND_ROWS, ...CLUSTER_ROWS];

/** Cold brokers need three times the CPU for the first row, which is the yardstick of many. */
const WARM_UP = { row: ROWS.find(({ name }) => name === 'send')!, rounds: 10 };

const command = benchCommand('breadth')
  .argument('[rows...]', `patterns of ${ROWS.map(({ name }) => name).join(', ')}`)
  .option('--rounds <n>', 'number of rounds that count', parseCount, 2)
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
if (flags.against)
  columns.push('the same, other build', 'CPU against the other build', 'rounds won');
printRow(['row', 'input', 'yardstick', ...columns]);
printRow(['---', '---', '---', ...columns.map(() => '--:')]);

/** Returns the costs as `[build][round]`. */
async function measure(row: Row, input: Input, rounds: Rounds): Promise<Cost[][]> {
  await using opened = new AsyncDisposableStack();
  const measurements = [];
  for (const build of all) measurements.push(opened.use(await build.open(row, input)));
  return await takeTurns(measurements, rounds, (one) => one.measure());
}

await measure(WARM_UP.row, inputOf(WARM_UP.row, 'small'), WARM_UP);
for (const size of (flags.small ? ['small'] : ['small', 'large']) satisfies Size[] as Size[]) {
  const totals = new Map<Row | undefined, number[]>();
  for (const row of rows) {
    if (row[size] === undefined) continue;
    const input = inputOf(row, size);
    // A row with a new cluster for each round has nothing to warm up.
    const rounds = { rounds: flags.rounds, warmUps: row.cluster ? 0 : 1 };
    const [own, other] = await measure(row, input, rounds);
    const ratios = other && ratiosOf(totalOf(own!), totalOf(other));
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
      ...(ratios ? [showSpread(ratios, 2), `${ratios.filter((ratio) => ratio < 1).length}`] : []),
    ]);
  }
}
