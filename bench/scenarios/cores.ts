/**
 * Measures what more brokers per machine (`broker start --brokers N`) add to existing topics. Run it
 * as root on Linux:
 *
 *   npm run bench -- cores [--share 0.1]
 *
 * Two clusters of three brokers get the same topics. One of them then grows as the manual says, by
 * restarting one machine at a time, and its clients keep their three addresses. Each broker is
 * limited to the same fraction of a core (`--share`), so adding brokers adds CPU, as it would on a
 * machine with more cores. This machine must have enough cores for all brokers and the clients.
 */
import { Option } from 'commander';
import { randomBytes } from 'node:crypto';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { listMoves } from '../../src/broker/admin-operation-registry.ts';
import { describeMachine } from '../../src/cli/bench/machine-info.ts';
import { parseAmount } from '../../src/cli/bench/option-value-parsers.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { isBalancePending } from '../../src/cli/local-brokers/data-directories.ts';
import { parseInteger } from '../../src/cli/option-value-parsers.ts';
import type * as Client from '../../src/client/index.ts';
import { lockHolder } from '../../src/nodejs/lock-holder.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { freePortStep } from '../../test/support/free-ports.ts';
import { limitCpu } from '../compare/cpu-share.ts';
import { CpuSnapshot } from '../compare/processes.ts';
import { Profiler } from '../systems/profiler.ts';
import { benchCommand } from '../support/arguments.ts';
import { produceBatches } from '../support/flotilla-producer.ts';
import { benchConsume } from '../../src/cli/bench/consume-benchmark.ts';
import { nodeModules } from '../../src/cli/bench/run-bench-subcommands.ts';
import { Kafka } from '../../src/client/index.ts';
import { takeTurns } from '../support/rounds.ts';
import { median, ratiosOf, showSpread } from '../support/statistics.ts';

const MACHINES = 3;
const PARTITIONS = 24;
const CLIENT_CORES = 0.75;
const BATCHES = { name: 'batches', recordBytes: 950, batchBytes: 16 * 1024 };
const BATCHES_IN_FLIGHT_PER_BROKER = 16;
const KEYED = { recordBytes: 200, perCall: 100, partitionsPerBroker: 2 };
/** Each run begins with this time, in which clients connect to the leaders. */
const RAMP_MS = 1000;

interface Setup {
  readonly cluster: ClusterProcesses;
  readonly brokers: number;
  /** One for each broker. They stay connected between runs, as an application's do. */
  producers?: readonly Client.Producer[];
}

interface Load {
  readonly title: string;
  /** Returns the records per second. */
  readonly run: (setup: Setup, ms: number) => Promise<number>;
}

const LOADS: Readonly<Record<string, Load>> = {
  batches: { title: 'Producing 1 KiB records in full batches', run: produceFull },
  consume: { title: 'Consuming them', run: consume },
  ...Object.fromEntries(
    [32, 8, 1].map((calls): [string, Load] => [
      `keyed-${calls}`,
      {
        title: `200 B keyed records in calls of 100, with ${calls} in flight per producer`,
        run: (setup, ms) => produceKeyed(setup, ms, calls),
      },
    ]),
  ),
};

const options = benchCommand('cores')
  .addOption(new Option('--load <name...>', 'loads to measure').choices(Object.keys(LOADS)))
  .option('--brokers <n>', 'brokers per machine after the growth', parseInteger(2, 8), 4)
  .option('--share <cores>', 'CPU limit of each broker, in cores', parseAmount(0.1, 1), 0.1)
  .option('--warmup <s>', 'warm-up per broker, without the limit', parseAmount(0.1, 60), 5)
  .option('--rounds <n>', 'rounds, each of which measures both clusters', parseInteger(1, 100), 5)
  .option('--seconds <s>', 'duration of each run', parseAmount(1, 600), 5)
  .option(
    '--cpu-prof <directory>',
    "write the brokers' CPU profiles of the last round there, which disturbs the figures",
  )
  .parse()
  .opts<
    { load?: string[]; cpuProf?: string } & Record<
      'brokers' | 'share' | 'warmup' | 'rounds' | 'seconds',
      number
    >
  >();

const profiler = options.cpuProf ? new Profiler(options.cpuProf, options.cpuProf) : undefined;
const machine = await describeMachine();
await main();

async function main(): Promise<void> {
  const shareMax = (availableParallelism() - CLIENT_CORES) / (MACHINES * options.brokers);
  if (options.share > shareMax) {
    throw new CliError('The brokers do not fit on this machine.', `use --share ${shareMax}`);
  }
  const names = options.load ?? Object.keys(LOADS);
  const setups: Setup[] = [];
  const limits: Disposable[] = [];
  try {
    for (const perMachine of [1, options.brokers]) {
      const cluster = await ClusterProcesses.start({
        brokers: MACHINES,
        environmentOf: () => ({ wrapper: profiler?.wrapper ?? [] }),
        settingsOf: ({ nodeId }) => ({ 'broker.rack': `machine-${nodeId}` }),
      });
      const setup = { cluster, brokers: MACHINES * perMachine };
      setups.push(setup);
      await createTopics(cluster);
      if (perMachine > 1) await grow(setup);
      for (const name of names)
        await LOADS[name]!.run(setup, (1000 * options.warmup * setup.brokers) / names.length);
    }
    for (const setup of setups) {
      for (const pid of await brokerPids(setup)) limits.push(limitCpu(pid, options.share));
    }
    const { share, rounds, seconds } = options;
    console.log(`${share} of a core per broker. Medians of ${rounds} rounds of ${seconds} s.\n`);
    const sizes = setups.map(({ brokers }) => `${brokers} brokers, records/s`).join(' | ');
    console.log(`| Load | ${sizes} | Ratio | Brokers' CPU limit used | Clients, cores |`);
    console.log('| --- | --: | --: | --: | --: | --: |');
    for (const name of names) console.log(await measureRow(setups, name));
  } finally {
    await Promise.all(
      setups.flatMap(({ producers = [] }) => producers.map((one) => one.disconnect())),
    );
    await Promise.all(setups.map(({ cluster }) => cluster.stop()));
    // A cgroup that still has a process cannot be removed.
    for (const limit of limits) limit[Symbol.dispose]();
  }
}

async function createTopics(cluster: ClusterProcesses): Promise<void> {
  await cluster.createTopic('batches', PARTITIONS);
  await cluster.createTopic('backlog', PARTITIONS);
  await cluster.createTopic('keyed', KEYED.partitionsPerBroker * MACHINES);
  const load = { ...BATCHES, partitions: PARTITIONS };
  await produceBatches({ urls: cluster.urls, topic: 'backlog' }, load, {
    warmupMs: 0,
    measureMs: 4000,
  });
}

async function grow({ cluster, brokers }: Setup): Promise<void> {
  const step = await freePortStep(cluster.ports, options.brokers);
  const args = ['--brokers', String(options.brokers), '--port-step', String(step)];
  for (const { nodeId, dataPath } of cluster.places) {
    await cluster.stopBroker(nodeId);
    cluster.startBroker(nodeId, {}, args);
    await cluster.until(`machine ${nodeId} has grown`, () =>
      cluster.ask(async (client) => {
        const { brokersConnected, isHealthy } = await client.clusterHealth();
        const hasJoined = brokersConnected === MACHINES + nodeId * (options.brokers - 1);
        if (!hasJoined || !isHealthy || isBalancePending(dataPath)) return false;
        return (await client.ask(listMoves, {})).length === 0;
      }),
    );
  }
  await cluster.ask((client) => client.addPartitions('keyed', KEYED.partitionsPerBroker * brokers));
  await cluster.until('the preferred leaders lead', async () =>
    (await cluster.ask((client) => client.describeTopics())).every(({ partitions }) =>
      partitions.every(({ leader, replicas }) => leader === replicas[0]),
    ),
  );
}

async function brokerPids({ cluster, brokers }: Setup): Promise<number[]> {
  const pids: number[] = [];
  for (const { dataPath } of cluster.places) {
    for (let position = 1; position <= brokers / MACHINES; position += 1) {
      const directory = position === 1 ? dataPath : join(dataPath, `brokers/${position}`);
      const holder = await lockHolder(join(directory, 'lock'));
      if (typeof holder !== 'object') throw new CliError(`No broker runs in ${directory}.`);
      pids.push(holder.pid);
    }
  }
  return pids;
}

/** The CPU columns show whether the brokers were the limit. */
async function measureRow(setups: readonly Setup[], name: string): Promise<string> {
  const { title, run } = LOADS[name]!;
  const measured = await takeTurns(setups, options, async (setup, round) => {
    const pids = await brokerPids(setup);
    const [before, clientBefore] = [new CpuSnapshot(), process.cpuUsage()];
    const work = () => run(setup, 1000 * options.seconds);
    const isProfiled = profiler !== undefined && round === options.rounds - 1;
    const rate = await (isProfiled
      ? profiler.profile(`${name}-${setup.brokers}`, pids, work)
      : work());
    const [after, { user, system }] = [new CpuSnapshot(), process.cpuUsage(clientBefore)];
    const ms = after.atMs - before.atMs;
    const used = (after.of(pids) - before.of(pids)) / (ms * options.share * setup.brokers);
    return { rate, used, client: (user + system) / 1000 / ms };
  });
  const [few, many] = measured.map((runs) => runs.map(({ rate }) => rate)) as [number[], number[]];
  const both = (show: (runs: (typeof measured)[number]) => string): string =>
    measured.map(show).join(' and ');
  const cells = [
    title,
    showSpread(few),
    showSpread(many),
    showSpread(ratiosOf(many, few), 2),
    both((runs) => `${Math.round(100 * median(runs.map(({ used }) => used)))} %`),
    both((runs) => median(runs.map(({ client }) => client)).toFixed(2)),
  ];
  return `| ${cells.join(' | ')} |`;
}

async function produceFull({ cluster, brokers }: Setup, measureMs: number): Promise<number> {
  const { recordsPerSecond } = await produceBatches(
    { urls: cluster.urls, topic: 'batches' },
    { ...BATCHES, inFlight: BATCHES_IN_FLIGHT_PER_BROKER * brokers, partitions: PARTITIONS },
    { warmupMs: RAMP_MS, measureMs },
  );
  return recordsPerSecond!;
}

async function consume({ cluster }: Setup, durationMs: number): Promise<number> {
  const { recordsPerSecond, firstFailure } = await benchConsume(
    {
      ...BATCHES,
      urls: cluster.urls,
      topic: 'backlog',
      partitionCount: PARTITIONS,
      connections: 1,
      records: 0,
      durationMs,
      signal: new AbortController().signal,
    },
    { ...(await nodeModules()), progress: () => undefined, describeMachine: async () => machine },
  );
  if (firstFailure !== undefined) throw new CliError(`Consuming failed: ${firstFailure}`);
  return recordsPerSecond;
}

/** A producer's records spread over all partitions, so its batches shrink as the cluster grows. */
async function produceKeyed(setup: Setup, measureMs: number, calls: number): Promise<number> {
  const { cluster, brokers } = setup;
  setup.producers ??= Array.from({ length: brokers }, () =>
    new Kafka({ brokers: cluster.urls }).producer(),
  );
  const value = randomBytes(KEYED.recordBytes);
  const over = new AbortController();
  let [keys, acknowledged] = [0, 0];
  const keepSending = async (producer: Client.Producer): Promise<void> => {
    await producer.connect();
    while (!over.signal.aborted) {
      const messages = Array.from({ length: KEYED.perCall }, () => ({ key: `k${keys++}`, value }));
      await producer.send({ topic: 'keyed', messages });
      acknowledged += KEYED.perCall;
    }
  };
  const sending = setup.producers.flatMap((producer) =>
    Array.from({ length: calls }, () => keepSending(producer)),
  );
  await sleep(RAMP_MS);
  const [first, startMs] = [acknowledged, performance.now()];
  await sleep(measureMs);
  const rate = (1000 * (acknowledged - first)) / (performance.now() - startMs);
  over.abort();
  await Promise.all(sending);
  return rate;
}
