/**
 * Measures the cost of TLS. Run it on an idle machine:
 *
 *   npm run bench -- tls [--rounds 5] [--seconds 3]
 *
 * It starts two clusters of three brokers, one with TLS between the brokers and one without. Each
 * cluster is measured with TLS clients and with plaintext clients.
 *
 * Each round measures all four combinations, and results are compared only within a round. That
 * way, a temporary slowdown of the machine affects all four alike.
 */
import { nodeModules } from '../../src/cli/bench/run-bench-subcommands.ts';
import { describeMachine } from '../../src/cli/bench/machine-info.ts';
import { openProduceSender } from '../../src/cli/bench/produce-benchmark.ts';
import type { BenchReport } from '../../src/cli/bench/benchmark-report-types.ts';
import { runBench } from '../../src/cli/bench/run-benchmark.ts';
import { interruption } from '../../src/cli/shutdown-signals.ts';
import { TestAuthority } from '../../test/support/certificates.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { freePorts, HOST } from '../../test/support/free-ports.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { median, ratiosOf } from '../support/statistics.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';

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

/** Throughput in MB/s, and the CPU time per batch of the brokers and of the client. */
type Figures = readonly [megabytesPerSecond: number, brokerCpu: number, clientCpu: number];

const { rounds, seconds } = benchCommand('tls')
  .option('--rounds <n>', 'number of rounds per load', parseCount, 5)
  .option('--seconds <s>', 'duration of each run', parseAmount(0.1, 600), 3)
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
  // Warm up first, and discard the results. Otherwise V8 would still be compiling during the first
  // round, especially in the cluster that initially gets less load.
  for (const load of LOADS.slice(0, 2)) for (const way of WAYS) await measureLoad(load, urls[way]);
  const measured: Figures[][][] = [];
  for (const load of LOADS) {
    console.error(load.name);
    measured.push(await takeTurns(WAYS, { rounds }, (way) => measureLoad(load, urls[way])));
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
  { batchBytes }: (typeof LOADS)[number],
  urls: readonly string[],
): Promise<Figures> {
  const modules = { ...(await nodeModules()), progress: () => undefined };
  const options = {
    urls,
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
  return figuresOf(await runBench('produce', openProduceSender, options, modules));
}

function figuresOf({ megabytesPerSecond, brokers, client }: BenchReport): Figures {
  if (brokers === undefined) throw new Error('the brokers do not report their CPU time');
  return [megabytesPerSecond, brokers.cpuMicrosPerBatch, client.cpuMicrosPerBatch];
}

/** `measured` is indexed as `[load][way][round]`. */
function renderTable(measured: readonly Figures[][][]): string {
  const head = [
    'Load',
    'TLS for',
    'MB/s',
    'relative to plaintext',
    'broker CPU per batch',
    'client CPU per batch',
  ];
  const table = [head, head.map((_, at) => (at < 2 ? '---' : '--:'))];
  for (const [load, { name }] of LOADS.entries()) {
    const valuesOf = (way: number, figure: number) =>
      measured[load]![way]!.map((one) => one[figure]!);
    for (const [at, way] of WAYS.entries()) {
      const throughput = median(valuesOf(at, 0)).toFixed(1);
      const ratios = [0, 1, 2].map((figure) =>
        median(ratiosOf(valuesOf(at, figure), valuesOf(0, figure))).toFixed(2),
      );
      table.push([name, way, throughput, ...ratios]);
    }
  }
  return table.map((cells) => `| ${cells.join(' | ')} |`).join('\n');
}
