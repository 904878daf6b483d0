/**
 * Compares the performance of Flotilla builds when fsync is slow. Requires Linux and a C compiler.
 *
 *   npm run bench -- cloud-disk OLD/dist/command/main.js NEW/dist/command/main.js [--sync-ms 3] [--brokers 3]
 *
 * `--sync-ms` is the delay added to each sync, so 0 measures the machine's own disk. If the
 * benchmark is CPU-bound on your machine, use cloud-disk-simulated.ts.
 */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseInteger } from '../../src/cli/option-value-parsers.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { LOADS, RECORD_BYTES, type DiskLoad } from './cloud-disk/loads.ts';
import { slowSyncWrapper } from './cloud-disk/slow-sync.ts';
import { produceBatches } from '../support/flotilla-producer.ts';
import { benchCommand } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { median, ratiosOf, showSpread } from '../support/statistics.ts';

interface Sample {
  readonly megabytesPerSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly cpuMicros: number;
  readonly residentMegabytes: number;
}

const program = benchCommand('cloud-disk')
  .argument('<builds...>', 'main.js of each build; ratios are relative to the first')
  .option('--sync-ms <ms>', 'delay added to each sync', parseAmount(0, 1000), 3)
  .option(
    '--brokers <n>',
    'number of brokers, which is also the replication factor',
    parseInteger(1, 5),
    3,
  )
  .option('--loads <names>', `any of ${Object.keys(LOADS).join(', ')}`, 'many')
  .option('--rounds <n>', 'number of rounds after one warm-up round', parseInteger(1, 100), 5)
  .option('--seconds <s>', 'duration of each run', parseAmount(0.5, 600), 2)
  .parse();
const options = program.opts<{
  syncMs: number;
  brokers: number;
  loads: string;
  rounds: number;
  seconds: number;
}>();

await main(program.args);

async function main(builds: readonly string[]): Promise<void> {
  const names = options.loads.split(',');
  if (names.some((name) => !(name in LOADS))) program.error(`unknown load in ${options.loads}`);
  const directory = mkdtempSync(join(tmpdir(), 'flotilla-slow-sync-'));
  const clusters: ClusterProcesses[] = [];
  try {
    const wrapper = slowSyncWrapper(directory, options.syncMs);
    for (const build of builds) {
      const cluster = { brokers: options.brokers, commandOf: () => build };
      clusters.push(
        await ClusterProcesses.start({ ...cluster, environmentOf: () => ({ wrapper }) }),
      );
    }
    console.log(`Idle: ${clusters.map(residentMegabytes).join(', ')} MB resident per broker.\n`);
    console.log(
      '| load | build | MB/s | ratio | p50 ms | p99 ms | CPU µs per batch | resident MB |',
    );
    console.log(`| --- |${' --: |'.repeat(7)}`);
    for (const name of names) await compare(clusters, name, LOADS[name]!);
  } finally {
    for (const cluster of clusters) await cluster.stop();
    rmSync(directory, { recursive: true });
  }
}

/** The builds take turns, so that a change in the machine's speed affects all of them. */
async function compare(
  clusters: readonly ClusterProcesses[],
  topic: string,
  load: DiskLoad,
): Promise<void> {
  for (const cluster of clusters) await cluster.createTopic(topic, load.partitions);
  const samples = await takeTurns(clusters, { rounds: options.rounds, warmUps: 1 }, (cluster) =>
    measure(cluster, topic, load),
  );
  const rates = samples.map((own) => own.map((one) => one.megabytesPerSecond));
  for (const [build, own] of samples.entries()) {
    const of = (figure: keyof Sample) => median(own.map((one) => one[figure])).toFixed(1);
    const rate = [of('megabytesPerSecond'), showSpread(ratiosOf(rates[build]!, rates[0]!), 2)];
    const costs = [of('p50Ms'), of('p99Ms'), of('cpuMicros'), of('residentMegabytes')];
    console.log(`| ${[load.name, build + 1, ...rate, ...costs].join(' | ')} |`);
  }
}

async function measure(cluster: ClusterProcesses, topic: string, load: DiskLoad): Promise<Sample> {
  const figures = await produceBatches(
    { urls: cluster.urls, topic },
    { ...load, recordBytes: RECORD_BYTES },
    { warmupMs: 500, measureMs: options.seconds * 1000 },
  );
  return {
    megabytesPerSecond: (figures.recordsPerSecond! * RECORD_BYTES) / 1e6,
    p50Ms: figures.p50Ms!,
    p99Ms: figures.p99Ms!,
    cpuMicros: figures.brokersCpuMicrosPerBatch ?? Number.NaN,
    residentMegabytes: residentMegabytes(cluster),
  };
}

function residentMegabytes(cluster: ClusterProcesses): number {
  const kilobytes = cluster.nodeIds.map((nodeId) => {
    const status = readFileSync(`/proc/${cluster.pidOf(nodeId)}/status`, 'utf8');
    return Number(/^VmRSS:\s*(\d+)/m.exec(status)![1]);
  });
  return Math.round(median(kilobytes) / 1024);
}
