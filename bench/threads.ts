/**
 * What further threads bring one broker: `npx tsx bench/threads.ts [--threads 2] [--brokers 1] [--rounds 5]`, on Linux. A broker
 * with one thread and one with several take the same loads in turn, from a client on the same cores. threads-simulated.ts
 * says how far that would go on more cores (docs/threads.md).
 */
import { Command } from 'commander';
import { parseInteger } from '../src/cli/arguments.ts';
import { parseAmount } from '../src/cli/bench/arguments.ts';
import { runLoad } from '../src/cli/bench/load.ts';
import { describeMachine } from '../src/cli/bench/machine.ts';
import { median } from '../src/cli/bench/result-line.ts';
import { renderError } from '../src/cli/render-error.ts';
import type { FlotillaConnection } from '../src/client/connection.ts';
import { NodeClock } from '../src/nodejs/clock.ts';
import { ClusterProcesses } from '../test/support/cluster-processes.ts';
import { fromBuild } from './run/from-build.ts';
import { threadTimes } from './run/threads.ts';
import { shapes, type Shape } from './threads/shapes.ts';

const TOPIC = 'threads';
const KIB = 1024;

/** CPU in microseconds a batch. */
interface Run {
  readonly batchesPerSecond: number;
  readonly main: number;
  readonly shards: number;
  readonly others: number;
  readonly client: number;
}

interface Subject {
  readonly threads: number;
  readonly pids: readonly number[];
  /** To the leader of each partition. */
  readonly clients: readonly FlotillaConnection[];
}

interface Options {
  readonly threads: number;
  readonly brokers: number;
  readonly partitions: number;
  readonly before?: string;
  readonly only: string;
  readonly rounds: number;
  readonly seconds: number;
  readonly warmup: number;
}

const options = new Command('threads')
  .option('--threads <n>', 'of the second broker', parseInteger(2, 64), 2)
  .option('--brokers <n>', 'of each cluster; all have all partitions', parseInteger(1, 5), 1)
  .option('--partitions <n>', 'of the topic', parseInteger(1, 1000), 12)
  .option('--before <main.js>', 'another build, with as many threads, in place of the first broker')
  .option('--only <text>', 'the loads whose names begin so', '')
  .option('--rounds <n>', 'of all loads', parseInteger(1, 100), 5)
  .option('--seconds <s>', 'of each run', parseAmount(1, 600), 3)
  .option('--warmup <s>', 'of each broker and load', parseAmount(1, 600), 6)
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
  const { cores, cpu, node, commit = 'unknown', loadAverage } = await describeMachine();
  const { brokers, before } = options;
  const first = before === undefined ? 1 : options.threads;
  await using one = await start(first, before);
  await using more = await start(options.threads);
  const subjects = [await subjectOf(one, first), await subjectOf(more, options.threads)];
  const rows: string[] = [];
  for (const shape of shapes().filter(({ name }) => name.startsWith(options.only))) {
    process.stderr.write(`${shape.name}\n`);
    for (const subject of subjects) await run(subject, shape, options.warmup);
    const runs = new Map(subjects.map((subject): [Subject, Run[]] => [subject, []]));
    for (let round = 0; round < options.rounds; round += 1) {
      for (const subject of round % 2 === 0 ? subjects : subjects.toReversed()) {
        runs.get(subject)!.push(await run(subject, shape, options.seconds));
      }
    }
    const base = runs.get(subjects[0]!)!;
    for (const [{ threads }, own] of runs) rows.push(rowOf(shape, threads, own, base));
  }
  console.log(
    `${cores} cores of ${cpu}, Node ${node}, commit ${commit}, load average ${loadAverage.join(' ')} before. ` +
      `Brokers: ${brokers}; ${options.partitions} partitions, acks=all; medians of ${options.rounds} rounds of ${options.seconds} s. CPU of all brokers in µs a batch.\n`,
  );
  console.log(
    '| batch | threads | batches/s | ratio | rounds | main thread | shards | V8 and disk | client |',
  );
  console.log(`| --- |${' --: |'.repeat(8)}\n${rows.join('\n')}`);
}

/** Retention keeps the disk from filling up. */
function start(threads: number, command?: string): Promise<ClusterProcesses> {
  const settings = { threads, 'log.retention.check.interval.ms': 1000 };
  const other = command === undefined ? {} : { commandOf: () => command };
  return ClusterProcesses.start({ brokers: options.brokers, settings, ...other });
}

async function subjectOf(cluster: ClusterProcesses, threads: number): Promise<Subject> {
  const configs = { 'segment.bytes': String(32 * KIB * KIB), 'retention.bytes': '1' };
  await cluster.createTopic(TOPIC, options.partitions, configs);
  const { connect } =
    await fromBuild<typeof import('../src/client/connection.ts')>('client/connection.js');
  const toBrokers = await Promise.all(cluster.places.map(({ url }) => connect(url, {})));
  const [topic] = await cluster.waitLed(TOPIC);
  const clients = topic!.partitions.map(({ leader }) => toBrokers[leader! - 1]!);
  return { threads, pids: cluster.nodeIds.map((nodeId) => cluster.pidOf(nodeId)!), clients };
}

async function run({ pids, clients }: Subject, shape: Shape, seconds: number): Promise<Run> {
  const { batches, inFlight } = shape;
  const [before, clientBefore] = [threadTimes(pids), process.cpuUsage()];
  const load = { inFlight, durationMs: seconds * 1000 };
  const result = await runLoad(load, new NodeClock(), (sequence, done) => {
    const [partition, records] = [
      sequence % options.partitions,
      batches[sequence % batches.length]!,
    ];
    clients[partition]!.produce({
      topic: TOPIC,
      partition,
      acks: -1,
      records,
      timeoutMs: 30_000,
    }).then(() => done(), done);
  });
  if (result.failures > 0) throw result.firstFailure;
  const [after, { user, system }] = [threadTimes(pids), process.cpuUsage(clientBefore)];
  const used = (...kinds: (keyof typeof after)[]): number =>
    (1000 * kinds.reduce((sum, kind) => sum + after[kind] - before[kind], 0)) / result.batches;
  return {
    batchesPerSecond: (1000 * result.batches) / result.elapsedMs,
    main: used('mainUserMs', 'mainKernelMs'),
    shards: used('shardsMs'),
    others: used('v8Ms', 'diskMs'),
    client: (user + system) / result.batches,
  };
}

function rowOf({ name }: Shape, threads: number, own: Run[], base: Run[]): string {
  const of = (figure: keyof Run): number => median(own.map((one) => one[figure]));
  const ratios = own.map((one, round) => one.batchesPerSecond / base[round]!.batchesPerSecond);
  const cells = [
    ...[name, threads, Math.round(of('batchesPerSecond')).toLocaleString('en')],
    median(ratios).toFixed(2),
    `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`,
    ...(['main', 'shards', 'others', 'client'] as const).map((figure) => of(figure).toFixed(1)),
  ];
  return `| ${cells.join(' | ')} |`;
}
