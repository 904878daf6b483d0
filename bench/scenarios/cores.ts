/**
 * Measures how throughput scales with the number of brokers per machine (`broker start --brokers
 * N`). Run it as root on Linux:
 *
 *   npm run bench -- cores [--share 0.25]
 *
 * Three supervisor processes simulate three machines, and the topic has three replicas. Each broker
 * is limited to the same fraction of a core (`--share`). Adding brokers therefore adds CPU, as it
 * would on a machine with more cores.
 *
 * This machine must have enough cores for all the brokers and the load generator.
 */
import { Option } from 'commander';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseInteger } from '../../src/cli/option-value-parsers.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { lockHolder } from '../../src/nodejs/lock-holder.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { freePortStep } from '../../test/support/free-ports.ts';
import { produceBatches } from '../support/flotilla-producer.ts';
import { limitCpu } from '../compare/cpu-share.ts';
import { benchCommand } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { median, ratiosOf, showSpread } from '../support/statistics.ts';

const TOPIC = 'cores';
const MACHINES = 3;
const PARTITIONS = 24;
const LOAD_GENERATOR_CORES = 0.5;
const LOADS = {
  '1KiB': { name: '1 KiB, one per batch', batchBytes: 1, inFlightEach: 64 },
  '16KiB': { name: '1 KiB in batches of 16 KiB', batchBytes: 16 * 1024, inFlightEach: 16 },
} as const;

interface Setup {
  readonly cluster: ClusterProcesses;
  readonly perMachine: number;
}

type Figures = Awaited<ReturnType<typeof produce>>;

const options = benchCommand('cores')
  .addOption(new Option('--load <name>', 'batch size').choices(Object.keys(LOADS)).default('16KiB'))
  .option(
    '--brokers <n>',
    'brokers per machine, compared with one broker per machine',
    parseInteger(2, 8),
    4,
  )
  .option('--share <cores>', 'CPU limit of each broker, in cores', parseAmount(0.1, 1), 0.25)
  .option(
    '--warmup <s>',
    'warm-up time per broker, without the CPU limit',
    parseAmount(0.1, 600),
    5,
  )
  .option(
    '--rounds <n>',
    'number of rounds, each of which measures both clusters',
    parseInteger(1, 100),
    5,
  )
  .option('--seconds <s>', 'duration of each run', parseAmount(1, 600), 5)
  .parse()
  .opts<
    { load: keyof typeof LOADS } & Record<
      'brokers' | 'share' | 'warmup' | 'rounds' | 'seconds',
      number
    >
  >();

await main();

async function main(): Promise<void> {
  const shareMax = (availableParallelism() - LOAD_GENERATOR_CORES) / (MACHINES * options.brokers);
  if (options.share > shareMax) {
    throw new CliError('The brokers do not fit on this machine.', `use --share ${shareMax}`);
  }
  const setups: Setup[] = [];
  const limits: Disposable[] = [];
  try {
    for (const perMachine of [1, options.brokers]) {
      const cluster = await ClusterProcesses.format({ brokers: MACHINES });
      const setup = { cluster, perMachine };
      setups.push(setup);
      await start(setup);
      await produce(setup, options.warmup * MACHINES * perMachine);
    }
    for (const setup of setups) {
      for (const pid of await brokerPids(setup)) limits.push(limitCpu(pid, options.share));
    }
    const measured = await takeTurns(setups, options, (setup) => produce(setup, options.seconds));
    console.log(renderTable(setups, measured));
  } finally {
    await Promise.all(setups.map(({ cluster }) => cluster.stop()));
    // Remove the cgroups only after the brokers have stopped, because a cgroup that still has a
    // process cannot be removed.
    for (const limit of limits) limit[Symbol.dispose]();
  }
}

async function start({ cluster, perMachine }: Setup): Promise<void> {
  const step = await freePortStep(cluster.ports, perMachine);
  const args = ['--brokers', String(perMachine), '--port-step', String(step)];
  for (const id of cluster.nodeIds) {
    cluster.startBroker(id, { FLOTILLA_CONFIG_BROKER_RACK: `machine-${id}` }, args);
  }
  await cluster.until('all brokers have joined', async () => {
    const { brokers } = await cluster.ask((client) => client.describeCluster());
    return brokers.filter(({ isConnected }) => isConnected).length === MACHINES * perMachine;
  });
  await cluster.createTopic(TOPIC, PARTITIONS);
}

async function brokerPids({ cluster, perMachine }: Setup): Promise<number[]> {
  const pids: number[] = [];
  for (const { dataPath } of cluster.places) {
    for (let position = 1; position <= perMachine; position += 1) {
      const directory = position === 1 ? dataPath : join(dataPath, `brokers/${position}`);
      const holder = await lockHolder(join(directory, 'lock'));
      if (typeof holder !== 'object') throw new CliError(`No broker runs in ${directory}.`);
      pids.push(holder.pid);
    }
  }
  return pids;
}

function produce({ cluster, perMachine }: Setup, seconds: number) {
  const { name, batchBytes, inFlightEach } = LOADS[options.load];
  const inFlight = inFlightEach * MACHINES * perMachine;
  return produceBatches(
    { urls: cluster.urls, topic: TOPIC },
    { name, batchBytes, inFlight, recordBytes: 950, partitions: PARTITIONS },
    { warmupMs: 1000, measureMs: seconds * 1000 },
  );
}

function renderTable(setups: readonly Setup[], measured: readonly Figures[][]): string {
  const { load, share, rounds, seconds } = options;
  const rates = measured.map((own) => own.map((one) => one.recordsPerSecond!));
  const rows = setups.map(({ perMachine }, at) => {
    const cells = [
      MACHINES * perMachine,
      showSpread(rates[at]!),
      showSpread(ratiosOf(rates[at]!, rates[0]!), 2),
      Math.round(median(measured[at]!.map((one) => one.brokersCpuMicrosPerBatch ?? Number.NaN))),
    ];
    return `| ${cells.join(' | ')} |`;
  });
  return [
    `${LOADS[load].name}, ${share} of a core per broker. Medians of ${rounds} rounds of ${seconds} s.\n`,
    '| brokers | records/s | ratio | CPU µs per batch |',
    '| --: | --: | --: | --: |',
    ...rows,
  ].join('\n');
}
