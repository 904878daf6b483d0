/**
 * Measures the time from starting a single broker until kafkajs has produced its first record. It
 * compares an in-process broker (`startCluster`) with a broker in a separate process.
 *
 * Usage: `npx tsx bench/first-produce.ts [RUNS]`. It prints the median of 20 runs by default.
 */
import { Kafka, logLevel } from 'kafkajs';
import { startCluster } from '../src/testing/index.ts';
import { ClusterProcesses } from '../test/support/cluster-processes.ts';
import { loadavg } from 'node:os';

const RUNS = Number(process.argv[2] ?? 20);
const TOPIC = 'first';
const SETTINGS = { 'auto.create.topics.enable': true, 'default.replication.factor': 1 };

/** Produces one record with the default kafkajs settings. The topic is created automatically. */
async function produceFirst(address: string): Promise<void> {
  const kafka = new Kafka({ brokers: [address], logLevel: logLevel.NOTHING });
  const producer = kafka.producer();
  await producer.connect();
  await producer.send({ topic: TOPIC, messages: [{ value: 'a' }] });
  await producer.disconnect();
}

async function inProcess(): Promise<number> {
  const startedAtMs = performance.now();
  await using cluster = await startCluster({ brokers: 1 });
  await produceFirst(cluster.kafkaAddresses[0]!);
  return performance.now() - startedAtMs;
}

/**
 * Measures the time from launching a broker process until the first record is produced. The data
 * directory is formatted before the measurement starts.
 */
async function ownProcess(): Promise<number> {
  await using cluster = await ClusterProcesses.format({ brokers: 1, settings: SETTINGS });
  const startedAtMs = performance.now();
  cluster.startAll();
  await cluster.until('the first record is acknowledged', async () => {
    await produceFirst(cluster.kafkaAddresses[0]!);
    return true;
  });
  return performance.now() - startedAtMs;
}

async function show(name: string, run: () => Promise<number>): Promise<void> {
  await run();
  const times: number[] = [];
  for (let n = 0; n < RUNS; n += 1) times.push(await run());
  times.sort((a, b) => a - b);
  const [least, median, most] = [times[0]!, times[Math.floor(RUNS / 2)]!, times.at(-1)!];
  const load = loadavg()[0]!.toFixed(1);
  console.log(
    `${name}: median ${median.toFixed(0)} ms over ${RUNS} runs, range ${least.toFixed(0)} to ${most.toFixed(0)} ms, load average ${load}`,
  );
}

process.env['KAFKAJS_NO_PARTITIONER_WARNING'] = '1';
await show('time from startCluster (one broker) to the first kafkajs record', inProcess);
await show('time from starting a broker process to the first kafkajs record', ownProcess);
process.exit();
