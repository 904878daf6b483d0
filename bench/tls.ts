/**
 * Measures the cost of TLS. Run it on an idle machine:
 *
 *   npx tsx bench/tls.ts [--rounds 5] [--seconds 3]
 *
 * It starts two clusters of three brokers, one with TLS between the brokers and one without. Each
 * cluster is measured with TLS clients and with plaintext clients.
 *
 * Each round measures all four combinations, and results are compared only within a round. That
 * way, a temporary slowdown of the machine affects all four alike.
 */
import { Command } from 'commander';
import { nodeModules } from '../src/cli/bench/run-bench-subcommands.ts';
import { describeMachine } from '../src/cli/bench/machine-info.ts';
import { openProduceSender } from '../src/cli/bench/produce-benchmark.ts';
import type { BenchReport } from '../src/cli/bench/benchmark-report-types.ts';
import { median } from '../src/cli/bench/throughput-latency-summary.ts';
import { runBench } from '../src/cli/bench/run-benchmark.ts';
import { interruption } from '../src/cli/shutdown-signals.ts';
import { TestAuthority } from '../test/support/certificates.ts';
import { ClusterProcesses } from '../test/support/cluster-processes.ts';
import { freePorts, HOST } from '../test/support/free-ports.ts';

const KIB = 1024;
const BROKERS = 3;
const LOADS = [
  { name: '1 KiB, one record per batch', batchBytes: 1 },
  { name: '1 KiB in 16 KiB', batchBytes: 16 * KIB },
  { name: '1 KiB in 1 MiB', batchBytes: KIB * KIB },
] as const;
const WAYS = ['nobody', 'clients', 'brokers', 'clients and brokers'] as const;

type Way = (typeof WAYS)[number];
type Urls = Readonly<Record<Way, readonly string[]>>;

interface Figures {
  readonly load: string;
  readonly way: Way;
  readonly megabytesPerSecond: number;
  /** Microseconds per batch. */
  readonly brokerCpu: number;
  readonly clientCpu: number;
  /**
   * Throughput, broker CPU and client CPU, each divided by the same measurement without TLS in the
   * same round.
   */
  readonly ratios: readonly number[];
}

const { rounds, seconds } = new Command('tls')
  .option('--rounds <n>', 'number of rounds, each of which measures every row', Number, 5)
  .option('--seconds <s>', 'duration of each run', Number, 3)
  .parse()
  .opts<{ rounds: number; seconds: number }>();

const signal = interruption();
const authority = new TestAuthority();
process.env['FLOTILLA_CA'] = authority.caFile;
try {
  await main();
} finally {
  authority[Symbol.dispose]();
}
process.exit();

async function main(): Promise<void> {
  const machine = await describeMachine();
  await using plain = await startCluster('off');
  await using secured = await startCluster('required');
  const urls: Urls = {
    nobody: plain.cluster.urls,
    clients: plain.secureUrls,
    brokers: secured.cluster.urls,
    'clients and brokers': secured.secureUrls,
  };
  const measured: Figures[] = [];
  // Warm up first, and discard the results. Otherwise V8 would still be compiling during the first
  // round, especially in the cluster that initially gets less load.
  for (const load of LOADS.slice(0, 2)) await measureLoad(load, urls);
  for (let round = 1; round <= rounds; round += 1) {
    for (const load of LOADS) {
      process.stderr.write(`round ${round} of ${rounds}: ${load.name}\n`);
      measured.push(...(await measureLoad(load, urls)));
    }
  }
  const { measuredAt, cores, cpu, node, commit = 'unknown', loadAverage, isDisturbed } = machine;
  console.log(
    `Measured ${measuredAt.slice(0, 16)}Z on ${cores} cores of ${cpu}, Node ${node}, commit ${commit}, load average ${loadAverage.join(' ')}${isDisturbed ? ' (**disturbed**)' : ''}.`,
  );
  console.log(`Medians of ${rounds} rounds of ${seconds} s; acks all, three replicas.\n`);
  console.log(renderTable(measured));
}

async function startCluster(peerSsl: 'off' | 'required') {
  const { certificateFile, keyFile } = authority.issue('broker');
  const ports = await freePorts(BROKERS);
  const cluster = await ClusterProcesses.start({
    brokers: BROKERS,
    settings: {
      'peer.ssl': peerSsl,
      'ssl.certificate.location': certificateFile,
      'ssl.key.location': keyFile,
      'ssl.ca.location': authority.caFile,
      'listener.security.protocol.map': 'SECURE:SSL',
    },
    settingsOf: ({ nodeId, httpPort }) => ({
      'http.host': null,
      'http.port': null,
      'http.listeners': `HTTP://${HOST}:${httpPort},SECURE://${HOST}:${ports[nodeId - 1]}`,
    }),
  });
  return {
    cluster,
    secureUrls: ports.map((port) => `wss://${HOST}:${port}`),
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

async function measureLoad(
  { name, batchBytes }: (typeof LOADS)[number],
  urls: Urls,
): Promise<Figures[]> {
  const modules = { ...(await nodeModules()), progress: () => undefined };
  const results: Figures[] = [];
  let base: readonly number[] | undefined;
  for (const way of WAYS) {
    const options = {
      urls: urls[way],
      acks: -1,
      recordBytes: KIB,
      batchBytes,
      ...(batchBytes === 1 && { inFlight: 256 }),
      partitionCount: 1,
      connections: 1,
      warmupMs: seconds * 250,
      durationMs: seconds * 1000,
      ceilMs: 0,
      durability: 'fsync',
      signal,
    } as const;
    const figures = figuresOf(await runBench('produce', openProduceSender, options, modules));
    base ??= figures;
    const [megabytesPerSecond, brokerCpu, clientCpu] = figures;
    const ratios = figures.map((figure, at) => figure / base![at]!);
    results.push({ load: name, way, megabytesPerSecond, brokerCpu, clientCpu, ratios });
  }
  return results;
}

function figuresOf({ megabytesPerSecond, brokers, client }: BenchReport): [number, number, number] {
  if (brokers === undefined) throw new Error('the brokers do not report their CPU time');
  return [megabytesPerSecond, brokers.cpuMicrosPerBatch, client.cpuMicrosPerBatch];
}

function renderTable(measured: readonly Figures[]): string {
  const head = [
    'Load',
    'TLS for',
    'MB/s',
    'relative to plaintext',
    'broker CPU per batch',
    'client CPU per batch',
  ];
  const table = [head, head.map((_, at) => (at < 2 ? '---' : '--:'))];
  for (const { name } of LOADS) {
    for (const way of WAYS) {
      const runs = measured.filter((one) => one.load === name && one.way === way);
      const throughput = median(runs.map((one) => one.megabytesPerSecond)).toFixed(1);
      const ratios = [0, 1, 2].map((at) => median(runs.map((one) => one.ratios[at]!)).toFixed(2));
      table.push([name, way, throughput, ...ratios]);
    }
  }
  return table.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
