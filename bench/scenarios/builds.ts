/**
 * Compares the speed, CPU time and memory of several builds under the same loads:
 * `npm run bench -- builds OLD/dist/command/main.js NEW/dist/command/main.js [--rounds 10]
 * [--seconds 2] [--loads small,read]`
 *
 * Each build gets its own three-broker cluster. All clusters stay up, and every round measures them
 * in turn, so background load on the machine affects all builds equally. CPU time is also less
 * sensitive to such load than throughput is.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeModules } from '../../src/cli/bench/run-bench-subcommands.ts';
import { benchConsume } from '../../src/cli/bench/consume-benchmark.ts';
import { openProduceSender } from '../../src/cli/bench/produce-benchmark.ts';
import { runBench } from '../../src/cli/bench/run-benchmark.ts';
import { interruption } from '../../src/cli/shutdown-signals.ts';
import { ClusterProcesses, type ClusterOptions } from '../../test/support/cluster-processes.ts';
import { metricsOf } from '../support/broker-metrics.ts';
import { JavaClient } from '../compare/java-client.ts';
import { selectRows, type Row } from '../compare/rows.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { median, ratiosOf, showSpread } from '../support/statistics.ts';
import { SlowDisk } from '../systems/slow-disk.ts';
import { type NodeJob, NodeLoads } from './builds/node-loads.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const READ_BYTES = 100 * MIB;
const SETTLE_MS = 3000;
/** Linux counts CPU time in hundredths of a second. */
const TICK_MICROS = 10_000;
/** The timeout for waiting on a cluster. It allows for a thousand partitions on a busy machine. */
const WAIT_MS_MAX = 300_000;

const signal = interruption();
let javaClient: Promise<JavaClient> | undefined;
let topicCount = 0;
/** The client of each cluster's own build. */
const nodeLoads = new Map<ClusterProcesses, NodeLoads>();

interface Flags {
  readonly rounds: number;
  readonly seconds: number;
  readonly warm: number;
  readonly pause: number;
  readonly loads: string;
  readonly partitions: number;
  readonly syncMs?: number;
}

/** The figures of one run, by name. */
type Sample = Readonly<Record<string, number>>;
type Measure = (cluster: ClusterProcesses, flags: Flags) => Promise<Sample>;

interface Load {
  readonly name: string;
  readonly measure: Measure;
}

const LOADS: Readonly<Record<string, Load>> = {
  small: {
    name: '1 KiB, one record per batch',
    measure: producing({ batchBytes: 1, inFlight: 256 }),
  },
  medium: { name: '1 KiB in 16 KiB', measure: producing({ batchBytes: 16 * KIB }) },
  large: { name: '1 KiB in 1 MiB', measure: producing({ batchBytes: MIB }) },
  many: {
    name: '1 KiB, one record per batch, 100 partitions',
    measure: producing({ batchBytes: 1, inFlight: 256, partitionCount: 100 }),
  },
  read: { name: 'reading 16 KiB batches', measure: reading(16 * KIB) },
  'read-large': { name: 'reading 1 MiB batches', measure: reading(MIB) },
  idle: { name: 'idle partitions', measure: idle },
  'node-single': fromNode('concurrent single sends', { command: 'single' }),
  'node-strings': fromNode('the same with 100-byte strings', {
    command: 'single',
    value: 'string',
  }),
  'node-json': fromNode('the same with JSON', { command: 'single', value: 'json' }),
  'node-typed': fromNode('the same through a typed topic', { command: 'single', value: 'typed' }),
  'node-lone': fromNode('one send at a time', { command: 'lone' }),
  'node-batched': fromNode('batched sends', { command: 'batched' }),
  'node-batched-new': fromNode('the same to a new topic', { command: 'batched', isTopicNew: true }),
  'node-consume': fromNode('consuming with commits', { command: 'consume' }),
  'node-latency': fromNode('end to end, 1 partition', { command: 'latency' }, 1),
  'node-latency-12': fromNode('end to end, 12 partitions', { command: 'latency' }),
};

const program = benchCommand('builds')
  .argument('<builds...>', 'main.js of each build, the oldest first')
  .option('--rounds <n>', 'number of rounds per load', parseCount, 10)
  .option('--seconds <s>', 'duration of each run', parseAmount(0.1, 600), 2)
  .option(
    '--warm <s>',
    'duration of the warm-up with the first load, while V8 compiles',
    parseAmount(0, 7200),
    0,
  )
  .option('--pause <s>', 'leave all clusters idle before each round', parseAmount(0, 600), 0)
  .option(
    '--sync-ms <ms>',
    'make every sync take this long; needs a C compiler',
    parseAmount(0, 1000),
  )
  .option('--partitions <n>', 'number of partitions for the `idle` load', parseCount, 1000)
  .option(
    '--loads <names>',
    `of ${Object.keys(LOADS).join(', ')}, or rows of npm run bench`,
    'small,medium,large,read',
  )
  .parse();

const directory = mkdtempSync(join(tmpdir(), 'flotilla-builds-'));
await main(program.args, program.opts<Flags>());

/**
 * Returns the options for a cluster that runs one build. `main` is the path of that build's
 * main.js.
 */
function options(main: string, disk: SlowDisk | undefined): ClusterOptions {
  return {
    commandOf: () => main,
    waitMsMax: WAIT_MS_MAX,
    settings: { 'group.initial.rebalance.delay.ms': 0 },
    environmentOf: () => (disk ? { wrapper: disk.wrapper } : {}),
  };
}

async function main(builds: readonly string[], flags: Flags): Promise<void> {
  const chosen = flags.loads
    .split(',')
    .map((key) => LOADS[key] ?? kafkaLoad(selectRows([key])[0]!));
  const clusters: ClusterProcesses[] = [];
  try {
    const disk = flags.syncMs ? new SlowDisk(directory, 'all') : undefined;
    for (const build of builds) {
      const cluster = await ClusterProcesses.start(options(build, disk));
      clusters.push(cluster);
      nodeLoads.set(cluster, new NodeLoads(cluster, build));
    }
    disk?.setSyncMs(flags.syncMs!);
    if (chosen.some(({ measure }) => measure === idle)) {
      await Promise.all(clusters.map((one) => one.createTopic('idle', flags.partitions)));
    }
    const measured = await measureAll(clusters, chosen, flags);
    console.log(
      'Medians, with the ratio to the previous build, its range, and the rounds in which it is above 1.\n',
    );
    console.log(`| load | figure |${builds.map((_, at) => ` build ${at + 1} |`).join('')}`);
    console.log(`| --- | --- |${' --: |'.repeat(builds.length)}`);
    for (const [at, { name }] of chosen.entries()) console.log(renderRows(name, measured[at]!));
  } finally {
    for (const loads of nodeLoads.values()) loads[Symbol.dispose]();
    for (const cluster of clusters) await cluster.stop();
    (await javaClient)?.[Symbol.dispose]();
    rmSync(directory, { recursive: true, force: true });
  }
}

/** Returns the measurements, indexed as `[load][build][round]`. */
async function measureAll(
  clusters: readonly ClusterProcesses[],
  loads: readonly Load[],
  flags: Flags,
): Promise<Sample[][][]> {
  for (const cluster of flags.warm > 0 ? clusters : []) {
    await loads[0]!.measure(cluster, { ...flags, seconds: flags.warm });
  }
  const measured: Sample[][][] = [];
  for (const { name, measure } of loads) {
    console.error(name);
    const rounds = { ...flags, warmUps: 1, beforeRound: () => sleep(flags.pause * 1000) };
    measured.push(await takeTurns(clusters, rounds, (cluster) => measure(cluster, flags)));
  }
  return measured;
}

/** Adds the brokers' full collections per GB that clients wrote or read, and their memory. */
async function withMemory(cluster: ClusterProcesses, run: () => Promise<Sample>): Promise<Sample> {
  const before = await usageOf(cluster);
  const sample = await run();
  const after = await usageOf(cluster);
  const megabytes = Math.max(after.written - before.written, after.read - before.read) / 1e6;
  const memory = { 'resident MB per broker': after.resident / cluster.nodeIds.length / 1e6 };
  if (megabytes === 0) return { ...sample, ...memory };
  return {
    ...sample,
    'CPU ms per MB': ((after.cpuSeconds - before.cpuSeconds) * 1000) / megabytes,
    'full collections per GB': ((after.collections - before.collections) * 1000) / megabytes,
    ...memory,
  };
}

async function usageOf(cluster: ClusterProcesses) {
  const brokers = await Promise.all(cluster.nodeIds.map((id) => metricsOf(cluster, id)));
  const total = (name: string): number => brokers.reduce((sum, metric) => sum + metric(name, 0), 0);
  return {
    written: total('flotilla_log_appended_bytes_total'),
    read: total('flotilla_log_fetched_bytes_total'),
    cpuSeconds: total('process_cpu_seconds_total'),
    resident: total('process_resident_memory_bytes'),
    collections: total('nodejs_gc_duration_seconds_count\\{kind="major".*\\}'),
  };
}

function renderRows(name: string, builds: readonly (readonly Sample[])[]): string {
  const rows = Object.keys(builds[0]![0]!).map((figure) => {
    const cells = builds.map((samples, at) => {
      const values = samples.map((sample) => sample[figure]!);
      const value = median(values).toFixed(1);
      const baseline = builds[at - 1]?.map((sample) => sample[figure]!);
      const ratios = baseline && ratiosOf(values, baseline);
      if (!ratios?.every(Number.isFinite)) return value;
      const above = ratios.filter((ratio) => ratio > 1).length;
      return `${value}; ${showSpread(ratios, 2)}; ${above}/${ratios.length}`;
    });
    return `| ${[name, figure, ...cells].join(' | ')} |`;
  });
  return rows.join('\n');
}

function fromNode(name: string, load: NodeJob, partitions = 12): Load {
  const measure: Measure = (cluster, { seconds }) =>
    nodeLoads.get(cluster)!.measure(load, partitions, seconds);
  return { name, measure };
}

/** Runs a row of `npm run bench` with its Java client. */
function kafkaLoad({ title, figure, load }: Row): Load {
  const measure: Measure = async (cluster, { seconds }) => {
    const client = await (javaClient ??= JavaClient.start(directory, []));
    const topic = { servers: cluster.kafkaAddresses.join(','), topic: `load${(topicCount += 1)}` };
    await client.send('create', { ...topic, partitions: load.options['partitions']! });
    if (load.command === 'consume') await client.send('fill', { ...topic, ...load.options });
    const options = { ...topic, ...load.options, rampMs: 500, measureMs: seconds * 1000 };
    const sample = await withMemory(cluster, async () => ({
      [figure]: known((await client.send(load.command, options))[figure]),
    }));
    await client.send('delete', topic);
    return sample;
  };
  return { name: title, measure };
}

function producing(load: {
  readonly batchBytes: number;
  readonly inFlight?: number;
  readonly partitionCount?: number;
}): Measure {
  return (cluster, { seconds }) =>
    withMemory(cluster, async () => {
      const options = {
        urls: cluster.urls,
        acks: -1,
        recordBytes: KIB,
        partitionCount: 1,
        ...load,
        connections: 1,
        warmupMs: seconds * 250,
        durationMs: seconds * 1000,
        ceilMs: 0,
        durability: 'fsync',
        signal,
      } as const;
      const report = await runBench('produce', openProduceSender, options, await quietModules());
      return {
        'MB/s': report.megabytesPerSecond,
        'CPU us per batch': known(report.brokers).cpuMicrosPerBatch,
      };
    });
}

function reading(batchBytes: number): Measure {
  return (cluster, { seconds }) =>
    withMemory(cluster, async () => {
      const options = {
        urls: cluster.urls,
        records: READ_BYTES / KIB,
        recordBytes: KIB,
        batchBytes,
        durationMs: seconds * 1000,
        partitionCount: 1,
        connections: 1,
        signal,
      };
      const { brokers, elapsedMs, bytes } = await benchConsume(options, await quietModules());
      return {
        'CPU us per MiB read': (known(brokers).cpuPercent * 10 * elapsedMs) / (bytes / MIB),
      };
    });
}

async function idle(cluster: ClusterProcesses, { seconds }: Flags): Promise<Sample> {
  await sleep(SETTLE_MS);
  const start = processMicros(cluster);
  await sleep(seconds * 1000);
  return { 'CPU us per second': (processMicros(cluster) - start) / seconds };
}

/**
 * Returns the total CPU time of the brokers, read from /proc. Scraping /metrics would distort the
 * result, because rendering its thousands of lines costs more CPU than an idle broker uses.
 */
function processMicros(cluster: ClusterProcesses): number {
  let ticks = 0;
  for (const nodeId of cluster.nodeIds) {
    const stat = readFileSync(`/proc/${cluster.pidOf(nodeId)}/stat`, 'utf8');
    const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
    ticks += Number(fields[11]) + Number(fields[12]);
  }
  return ticks * TICK_MICROS;
}

/**
 * Returns benchmark dependencies that print no progress and skip measuring the machine, which would
 * otherwise be repeated for every run.
 */
async function quietModules() {
  const modules = await nodeModules();
  const machine = {} as Awaited<ReturnType<typeof modules.describeMachine>>;
  return { ...modules, describeMachine: async () => machine, progress: () => undefined };
}

function known<T>(figure: T | undefined): T {
  if (figure === undefined) throw new Error('a figure was not reported');
  return figure;
}
