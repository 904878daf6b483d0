/**
 * What further threads bring on more cores than this machine has: `npx tsx bench/threads-simulated.ts [--threads 1,2,4]`, on Linux.
 * The brokers' code runs here in one thread, and the time that each of their threads takes passes on a simulated core of its own
 * (docs/threads.md). So the figures differ from run to run.
 */
import { Command } from 'commander';
import { parseInteger } from '../src/cli/arguments.ts';
import { parseAmount } from '../src/cli/bench/arguments.ts';
import { describeMachine } from '../src/cli/bench/machine.ts';
import { median } from '../src/cli/bench/result-line.ts';
import { renderError } from '../src/cli/render-error.ts';
import { SILENT_LOGGER } from '../src/platform/logger.ts';
import { fromBuild } from './run/from-build.ts';
import { measureCosts, type Costs } from './threads/costs.ts';
import { shapes, type Shape } from './threads/shapes.ts';
import { TimedCluster, type Figures, type Setup } from './threads/timed-cluster.ts';

interface Options {
  readonly threads: readonly number[];
  readonly brokers: readonly number[];
  readonly partitions: readonly number[];
  readonly clients: number;
  readonly only: string;
  readonly rounds: number;
  readonly seconds: number;
}

/** For V8's compilers, with one thread and with several. */
const WARMUP_MS = 2000;

const list = (max: number) => (text: string) => text.split(',').map(parseInteger(1, max));
const options = new Command('threads-simulated')
  .option('--threads <n,...>', 'ratios are against the first', list(64), [1, 2, 4, 8, 15])
  .option('--brokers <n,...>', 'all have all partitions', list(5), [1, 3])
  .option('--partitions <n,...>', 'of the topic', list(1000), [12, 100])
  .option('--clients <n>', 'each with the load of threads.ts', parseInteger(1, 64), 4)
  .option('--only <text>', 'the loads whose names begin so', '')
  .option('--rounds <n>', 'of all numbers of threads', parseInteger(1, 100), 3)
  .option('--seconds <s>', 'real time of each run', parseAmount(0.1, 600), 0.6)
  .parse()
  .opts<Options>();

try {
  await main();
} catch (error) {
  console.error(renderError(error).text);
  process.exitCode = 1;
}
process.exit();

async function main(): Promise<void> {
  const { cpu, node, commit = 'unknown' } = await describeMachine();
  await installNatives();
  const { clients } = options;
  const costs = await measureCosts();
  const shown = Object.entries(costs).map(([name, us]) => `${name} ${us.toFixed(2)}`);
  console.log(
    `Simulated cores of ${cpu}, Node ${node}, commit ${commit}; ${shown.join(', ')}. ` +
      `Clients: ${clients}; medians of ${options.rounds} rounds. Busy: the busiest thread of its kind. CPU of all brokers in µs a batch.\n`,
  );
  console.log(
    '| batch | brokers | partitions | threads | batches/s | ratio | main busy | shard busy | main thread | shards |',
  );
  console.log(`| --- |${' --: |'.repeat(9)}`);
  for (const shape of shapes().filter(({ name }) => name.startsWith(options.only))) {
    const brokers = Math.max(...options.brokers);
    for (const threads of [1, 2]) {
      const cluster = await started({ brokers, threads, partitions: 12, clients }, costs);
      await cluster.measure(shape, WARMUP_MS);
    }
    for (const brokers of options.brokers) {
      for (const partitions of options.partitions) {
        await compare(shape, { brokers, partitions, clients }, costs);
      }
    }
  }
}

async function installNatives(): Promise<void> {
  const { useNativeCrc32c } =
    await fromBuild<typeof import('../src/nodejs/native-crc32c.ts')>('nodejs/native-crc32c.js');
  const { installRecordCodecs } =
    await fromBuild<typeof import('../src/nodejs/record-codecs.ts')>('nodejs/record-codecs.js');
  await useNativeCrc32c(SILENT_LOGGER);
  installRecordCodecs();
}

async function started(setup: Setup, costs: Costs): Promise<TimedCluster> {
  const cluster = new TimedCluster(setup, costs);
  await cluster.start();
  return cluster;
}

/** In turn, because the speed of the machine changes. */
async function compare(shape: Shape, setup: Omit<Setup, 'threads'>, costs: Costs): Promise<void> {
  const runs = options.threads.map((): Figures[] => []);
  const clusters: TimedCluster[] = [];
  for (const threads of options.threads) clusters.push(await started({ ...setup, threads }, costs));
  for (let round = 0; round < options.rounds; round += 1) {
    for (const [at, cluster] of clusters.entries()) {
      runs[at]!.push(await cluster.measure(shape, 1000 * options.seconds));
    }
  }
  for (const [at, threads] of options.threads.entries()) {
    const of = (figure: keyof Figures, own = runs[at]!): number =>
      median(own.map((one) => one[figure]));
    const cells = [
      ...[shape.name, setup.brokers, setup.partitions, threads],
      Math.round(of('batchesPerSecond')).toLocaleString('en'),
      (of('batchesPerSecond') / of('batchesPerSecond', runs[0])).toFixed(2),
      ...[of('mainBusy'), of('shardBusy')].map(
        (share) => `${Math.min(100, Math.round(100 * share))} %`,
      ),
      ...[of('mainUs'), of('shardsUs')].map((us) => us.toFixed(1)),
    ];
    console.log(`| ${cells.join(' | ')} |`);
  }
}
