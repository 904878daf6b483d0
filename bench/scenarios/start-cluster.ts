/**
 * Measures how long `startCluster` takes (the median of 20 runs). Also times a small test suite
 * twice: with `startCluster`, and with brokers in separate processes. Finally, it measures the time
 * from starting a single broker until kafkajs has produced its first record.
 *
 * Run it with `npm run bench -- start-cluster`.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { FlotillaConnection } from '../../src/client/connection/node-connection.ts';
import { startCluster, type ClusterOptions } from '../../src/testing/index.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { produceText, readText } from '../../test/support/text-records.ts';
import { Kafka, logLevel } from 'kafkajs';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { showSpread } from '../support/statistics.ts';

const [RUNS] = benchCommand('start-cluster')
  .argument('[runs]', 'number of starts', parseCount, 20)
  .parse().processedArgs as [number];
const SUITE_RUNS = Math.ceil(RUNS / 4);
const WARM_UP_RUNS = 2;
const TOPIC = 'orders';
const PARTITIONS = 3;

/**
 * The operations that the benchmark's tests perform on a three-broker cluster. There is one
 * implementation for in-process brokers and one for broker processes.
 */
interface Bed extends AsyncDisposable {
  client(): Promise<FlotillaConnection>;
  leader(): Promise<number>;
  kill(id: number): Promise<void>;
  restart(id: number): Promise<void>;
  /** Cuts the broker off from the other brokers, in both directions, until `rejoin` is called. */
  cutOff(id: number): void;
  rejoin(id: number): void;
}

async function inProcess(): Promise<Bed> {
  const cluster = await startCluster({ topics: { [TOPIC]: PARTITIONS } });
  const others = (id: number): number[] =>
    cluster.brokers.map((broker) => broker.id).filter((other) => other !== id);
  return {
    client: async () => await cluster.client({ broker: await cluster.leaderOf(TOPIC) }),
    leader: () => cluster.leaderOf(TOPIC),
    kill: (id) => cluster.kill(id),
    restart: (id) => cluster.restart(id),
    cutOff: (id) => cluster.partition(id, others(id)),
    rejoin: () => cluster.heal(),
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  };
}

/**
 * Starts a cluster of real broker processes. `cutOff` suspends a broker with SIGSTOP, because
 * cutting its network links would require root.
 */
async function inProcesses(): Promise<Bed> {
  const cluster = await ClusterProcesses.start();
  await cluster.createTopic(TOPIC, PARTITIONS);
  const still = new Set<number>();
  const leader = (): Promise<number> =>
    cluster.until('a running broker is the leader', async () => {
      const awake = cluster.nodeIds.find((id) => cluster.isRunning(id) && !still.has(id));
      const [topic] = await cluster.ask((client) => client.describeTopics([TOPIC]), awake);
      const found = topic?.partitions[0]?.leader;
      return found === undefined || still.has(found) || !cluster.isRunning(found)
        ? undefined
        : found;
    });
  return {
    leader,
    client: async () => await cluster.client(await leader()),
    kill: async (id) => void (await cluster.kill9(id)),
    restart: (id) => cluster.restart(id),
    cutOff: (id) => {
      still.add(id);
      process.kill(cluster.pidOf(id)!, 'SIGSTOP');
    },
    rejoin: (id) => {
      still.delete(id);
      process.kill(cluster.pidOf(id)!, 'SIGCONT');
    },
    [Symbol.asyncDispose]: () => cluster.stop(),
  };
}

/**
 * The sample test suite that the benchmark times. Each test starts its own cluster, as is typical
 * in real test suites.
 */
const TESTS: readonly ((bed: Bed) => Promise<void>)[] = [
  async (bed) => {
    const client = await bed.client();
    for (let n = 0; n < 20; n += 1) await produceText(client, TOPIC, [`${n}`], n % PARTITIONS);
    expectLength(await readText(client, TOPIC, 0), 7);
  },
  async (bed) => {
    await produceText(await bed.client(), TOPIC, ['before']);
    await bed.kill(await bed.leader());
    await produceText(await bed.client(), TOPIC, ['after']);
    expectLength(await readText(await bed.client(), TOPIC), 2);
  },
  async (bed) => {
    const leader = await bed.leader();
    await produceText(await bed.client(), TOPIC, ['before']);
    await bed.kill(leader);
    await bed.restart(leader);
    expectLength(await readText(await bed.client(), TOPIC), 1);
  },
  async (bed) => {
    const leader = await bed.leader();
    await produceText(await bed.client(), TOPIC, ['before']);
    bed.cutOff(leader);
    await produceText(await bed.client(), TOPIC, ['meanwhile']);
    bed.rejoin(leader);
    expectLength(await readText(await bed.client(), TOPIC), 2);
  },
];

function expectLength(values: readonly string[], length: number): void {
  if (values.length !== length) throw new Error(`${values.length} records instead of ${length}`);
}

async function suite(makeBed: () => Promise<Bed>): Promise<void> {
  for (const test of TESTS) {
    await using bed = await makeBed();
    await test(bed);
  }
}

const AUTO_CREATE = { 'auto.create.topics.enable': true, 'default.replication.factor': 1 };

/** Produces one record with the default kafkajs settings. The topic is created automatically. */
async function produceFirst(address: string): Promise<void> {
  const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: 'first', messages: [{ value: 'a' }] });
  await producer.disconnect();
}

async function firstRecordInProcess(): Promise<number> {
  const startedAtMs = performance.now();
  await using cluster = await startCluster({ brokers: 1 });
  await produceFirst(cluster.kafkaAddresses[0]!);
  return performance.now() - startedAtMs;
}

/**
 * Measures the time from launching a broker process until the first record is produced. The data
 * directory is formatted before the measurement starts.
 */
async function firstRecordFromProcess(): Promise<number> {
  await using cluster = await ClusterProcesses.format({ brokers: 1, settings: AUTO_CREATE });
  const startedAtMs = performance.now();
  cluster.startAll();
  await cluster.until('the first record is acknowledged', async () => {
    await produceFirst(cluster.kafkaAddresses[0]!);
    return true;
  });
  return performance.now() - startedAtMs;
}

async function timesOf(runs: number, run: () => Promise<number>): Promise<string> {
  const [times] = await takeTurns([run], { rounds: runs, warmUps: WARM_UP_RUNS }, () => run());
  return `${showSpread(times!)} ms over ${runs} runs`;
}

async function startTime(options: ClusterOptions): Promise<number> {
  const startedAt = performance.now();
  const cluster = await startCluster(options);
  const ms = performance.now() - startedAt;
  await cluster[Symbol.asyncDispose]();
  // Give the garbage collector time to clean up this cluster, so that it does not slow down the
  // next measurement.
  await sleep(20);
  return ms;
}

async function suiteTime(makeBed: () => Promise<Bed>): Promise<number> {
  const startedAt = performance.now();
  await suite(makeBed);
  return performance.now() - startedAt;
}

for (const storage of ['memory', 'disk'] as const) {
  for (const brokers of [1, 3]) {
    const options: ClusterOptions = { brokers, storage, topics: { [TOPIC]: PARTITIONS } };
    const times = await timesOf(RUNS, () => startTime(options));
    console.log(
      `startCluster, ${brokers} broker(s), ${storage}, until 3 partitions have leaders: ${times}`,
    );
  }
}
const name = `${TESTS.length} tests, a three-broker cluster each`;
console.log(`${name}, startCluster: ${await timesOf(SUITE_RUNS, () => suiteTime(inProcess))}`);
console.log(`${name}, processes: ${await timesOf(SUITE_RUNS, () => suiteTime(inProcesses))}`);
process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';
console.log(`first kafkajs record, startCluster: ${await timesOf(RUNS, firstRecordInProcess)}`);
console.log(`first kafkajs record, a process: ${await timesOf(RUNS, firstRecordFromProcess)}`);
