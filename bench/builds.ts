/**
 * Compares how much broker CPU time several builds need for the same work:
 * `npx tsx bench/builds.ts OLD/dist/command/main.js NEW/dist/command/main.js [--rounds 5]
 * [--seconds 2] [--loads small,read]`
 *
 * Each build gets its own three-broker cluster. All clusters stay up, and every round measures them
 * in turn, so background load on the machine affects all builds equally. CPU time is also less
 * sensitive to such load than throughput is.
 */
import { Command } from 'commander';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { nodeModules } from '../src/cli/bench/run-bench-subcommands.ts';
import { benchConsume } from '../src/cli/bench/consume-benchmark.ts';
import { openProduceSender } from '../src/cli/bench/produce-benchmark.ts';
import { median } from '../src/cli/bench/throughput-latency-summary.ts';
import { runBench } from '../src/cli/bench/run-benchmark.ts';
import { interruption } from '../src/cli/shutdown-signals.ts';
import { ClusterProcesses, type ClusterOptions } from '../test/support/cluster-processes.ts';

const KIB = 1024;
const MIB = 1024 * KIB;
const READ_BYTES = 100 * MIB;
const SETTLE_MS = 3000;
/** Linux counts CPU time in hundredths of a second. */
const TICK_MICROS = 10_000;
/** The timeout for waiting on a cluster. It allows for a thousand partitions on a busy machine. */
const WAIT_MS_MAX = 300_000;

const signal = interruption();

interface Flags {
  readonly rounds: number;
  readonly seconds: number;
  readonly warm: number;
  readonly loads: string;
  readonly partitions: number;
}

/**
 * Runs one workload, and returns the total CPU time of the brokers in microseconds. The time is per
 * batch for produce workloads, per MiB for read workloads, and per second for the idle workload.
 */
type Measure = (cluster: ClusterProcesses, flags: Flags) => Promise<number>;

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
  read: { name: 'reading 16 KiB batches, per MiB', measure: reading(16 * KIB) },
  'read-large': { name: 'reading 1 MiB batches, per MiB', measure: reading(MIB) },
  idle: { name: 'idle partitions, per second', measure: idle },
};

const program = new Command('builds')
  .argument('<builds...>', 'main.js of each build, the oldest first')
  .option('--rounds <n>', 'number of rounds, each of which runs every load', Number, 5)
  .option('--seconds <s>', 'duration of each run', Number, 2)
  .option('--warm <s>', 'duration of the warm-up with the first load, while V8 compiles', Number, 0)
  .option('--partitions <n>', 'number of partitions for the `idle` load', Number, 1000)
  .option('--loads <names>', `of ${Object.keys(LOADS).join(', ')}`, 'small,medium,large,read')
  .parse();

await main(program.args, program.opts<Flags>());
process.exit();

/**
 * Returns the options for a cluster that runs one build. `main` is the path of that build's
 * main.js.
 */
function options(main: string): ClusterOptions {
  return { commandOf: () => main, waitMsMax: WAIT_MS_MAX };
}

async function main(builds: readonly string[], flags: Flags): Promise<void> {
  const chosen = flags.loads.split(',').map((key) => LOADS[key]!);
  const clusters: ClusterProcesses[] = [];
  try {
    for (const build of builds) clusters.push(await ClusterProcesses.start(options(build)));
    if (chosen.some(({ measure }) => measure === idle)) {
      await Promise.all(clusters.map((one) => one.createTopic('idle', flags.partitions)));
    }
    const measured = await measureAll(clusters, chosen, flags);
    console.log('| broker CPU | build | us | relative to the previous build | rounds |');
    console.log('| --- | --: | --: | --: | --- |');
    for (const [at, { name }] of chosen.entries()) console.log(renderRows(name, measured[at]!));
  } finally {
    for (const cluster of clusters) await cluster.stop();
  }
}

/** Returns the measurements, indexed as `[load][build][round]`. */
async function measureAll(
  clusters: readonly ClusterProcesses[],
  loads: readonly Load[],
  flags: Flags,
): Promise<number[][][]> {
  const measured = loads.map(() => clusters.map((): number[] => []));
  for (const cluster of flags.warm > 0 ? clusters : []) {
    await loads[0]!.measure(cluster, { ...flags, seconds: flags.warm });
  }
  for (let round = 0; round < flags.rounds; round += 1) {
    for (const [at, { name, measure }] of loads.entries()) {
      process.stderr.write(`round ${round + 1} of ${flags.rounds}: ${name}\n`);
      const turns = [...clusters.entries()];
      for (const [build, cluster] of round % 2 === 0 ? turns : turns.toReversed()) {
        measured[at]![build]!.push(await measure(cluster, flags));
      }
    }
  }
  return measured;
}

function renderRows(name: string, builds: readonly (readonly number[])[]): string {
  const rows = builds.map((rounds, at) => {
    const ratios = builds[at - 1]?.map((before, round) => rounds[round]! / before) ?? [];
    const spread = ratios.map((ratio) => ratio.toFixed(2)).join(', ');
    const ratio = at === 0 ? '' : median(ratios).toFixed(2);
    return `| ${[name, at + 1, median(rounds).toFixed(0), ratio, spread].join(' | ')} |`;
  });
  return rows.join('\n');
}

function producing(load: {
  readonly batchBytes: number;
  readonly inFlight?: number;
  readonly partitionCount?: number;
}): Measure {
  return async ({ urls }, { seconds }) => {
    const options = {
      urls,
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
    return known(report.brokers).cpuMicrosPerBatch;
  };
}

function reading(batchBytes: number): Measure {
  return async ({ urls }, { seconds }) => {
    const options = {
      urls,
      records: READ_BYTES / KIB,
      recordBytes: KIB,
      batchBytes,
      durationMs: seconds * 1000,
      partitionCount: 1,
      connections: 1,
      signal,
    };
    const { brokers, elapsedMs, bytes } = await benchConsume(options, await quietModules());
    return (known(brokers).cpuPercent * 10 * elapsedMs) / (bytes / MIB);
  };
}

async function idle(cluster: ClusterProcesses, { seconds }: Flags): Promise<number> {
  await sleep(SETTLE_MS);
  const start = processMicros(cluster);
  await sleep(seconds * 1000);
  return (processMicros(cluster) - start) / seconds;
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
  if (figure === undefined) throw new Error('the brokers do not report their CPU time');
  return figure;
}
