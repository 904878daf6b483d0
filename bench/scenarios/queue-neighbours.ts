/**
 * Measures how much a busy share group slows down the offset commits of a consumer group, when both
 * groups use the same partition of `__consumer_offsets`. Usage: `npm run bench -- queue-neighbours
 * [ROUNDS]`.
 *
 * Commit latency is measured in three cases: with no share group, with a share group in the same
 * partition, and with a share group in another partition that has the same leader. Comparing the
 * last two cases shows the cost of sharing a log.
 */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { loadavg } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { partitionForKey } from '../../src/cluster/coordinator/state-topic.ts';
import type { FlotillaConnection } from '../../src/client/connection/node-connection.ts';
import { Kafka, logLevel } from '../../src/client/index.ts';
import { nodeId } from '../../src/model/ids.ts';
import { GROUPS_TOPIC } from '../../src/model/topic-partition.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { median, quantile, ratiosOf, showSpread } from '../support/statistics.ts';

const TOPIC = 'jobs';
const JOBS = 1_000_000;
const WORKERS = 8;
const ROUND_MS = 4000;
const PLACES = ['alone', 'other partition', 'same partition'] as const;

interface Round {
  readonly p50: number;
  readonly p99: number;
  readonly jobsPerSecond: number;
  readonly recordsPerJob: number;
}

/**
 * Runs the share consumers. They run in a child process, so that their load on the event loop does
 * not delay the offset commits that are being measured.
 */
async function work(brokers: string[], groupId: string): Promise<void> {
  let done = 0;
  for (let n = 0; n < WORKERS; n += 1) {
    const kafka = new Kafka({ brokers, logLevel: logLevel.ERROR });
    const worker = kafka.shareConsumer({ groupId, concurrency: 20, deadLetterTopic: false });
    await worker.subscribe({ topics: [TOPIC] });
    await worker.run(async () => void (done += 1));
  }
  process.on('message', () => process.send!(done));
  process.on('disconnect', () => process.exit());
  await sleep(1000);
  process.send!(done);
}

let groupCount = 0;

function newGroupIn(partition: number): string {
  for (;;) {
    groupCount += 1;
    if (partitionForKey(`g${groupCount}`, 2) === partition) return `g${groupCount}`;
  }
}

async function round(
  cluster: ClusterProcesses,
  client: FlotillaConnection,
  place: (typeof PLACES)[number],
): Promise<Round> {
  const partition = place === 'same partition' ? 0 : 1;
  const workers =
    place === 'alone'
      ? undefined
      : fork(import.meta.filename, ['work', newGroupIn(partition), ...cluster.urls]);
  const jobs = async (): Promise<number> =>
    workers ? Number((await once(workers, 'message'))[0]) : 0;
  const logEnd = async (): Promise<number> =>
    (await client.listOffsets({ topic: GROUPS_TOPIC, partition, at: { kind: 'latest' } })).offset!;
  const [jobsBefore, endBefore] = [await jobs(), await logEnd()];
  const nobody = { groupId: newGroupIn(0), memberId: '', generationId: -1 };
  const times: number[] = [];
  const startedMs = performance.now();
  while (performance.now() - startedMs < ROUND_MS) {
    const offsets = [{ topic: TOPIC, partition: 0, offset: times.length, metadata: '' }];
    const askedMs = performance.now();
    await client.group({ kind: 'commit-offsets', ...nobody, offsets });
    times.push(performance.now() - askedMs);
    await sleep(2);
  }
  workers?.send('count');
  const done = (await jobs()) - jobsBefore;
  const records = (await logEnd()) - endBefore - (partition === 0 ? times.length : 0);
  const seconds = (performance.now() - startedMs) / 1000;
  workers?.kill();
  const [p50, p99] = [quantile(times, 0.5), quantile(times, 0.99)];
  return {
    p50,
    p99,
    jobsPerSecond: done / seconds,
    recordsPerJob: done === 0 ? 0 : records / done,
  };
}

async function fill(brokers: string[]): Promise<void> {
  const producer = new Kafka({ brokers }).producer();
  await producer.connect();
  const messages = Array.from({ length: 1000 }, () => ({ value: 'x'.repeat(100) }));
  for (let sent = 0; sent < JOBS; sent += messages.length)
    await producer.send({ topic: TOPIC, messages });
  await producer.disconnect();
}

async function measure(roundCount: number): Promise<void> {
  const settings = { 'offsets.topic.num.partitions': 2, 'auto.leader.rebalance.enable': false };
  await using cluster = await ClusterProcesses.start({ settings });
  await cluster.createTopic(TOPIC, 12);
  await fill(cluster.urls);
  const client = await cluster.client(1);
  await client.findCoordinator('any');
  await cluster.waitHealthy();
  for (const partition of [0, 1])
    await client.transferLeadership({ topic: GROUPS_TOPIC, partition }, nodeId(1));
  await round(cluster, client, 'same partition');
  const rounds = await takeTurns(PLACES, { rounds: roundCount }, (place) =>
    round(cluster, client, place),
  );
  const valuesOf = (at: number, what: keyof Round): number[] => rounds[at]!.map((one) => one[what]);
  for (const [at, place] of PLACES.entries()) {
    const of = (what: keyof Round): number => median(valuesOf(at, what));
    const commits = `commit p50 ${of('p50').toFixed(1)} ms, p99 ${of('p99').toFixed(1)} ms`;
    const queue = `${of('jobsPerSecond').toFixed(0)} jobs/s, ${of('recordsPerJob').toFixed(3)} records per job`;
    console.log(`${place}: ${commits}${at === 0 ? '' : `; ${queue}`}`);
  }
  for (const what of ['p50', 'p99'] as const) {
    const ratios = ratiosOf(valuesOf(2, what), valuesOf(1, what));
    console.log(`same partition relative to another partition, ${what}: ${showSpread(ratios, 2)}`);
  }
  console.log(`${roundCount} rounds, load average ${loadavg()[0]!.toFixed(1)}`);
}

const [first, groupId, ...brokers] = process.argv.slice(2);
if (first === 'work') await work(brokers, groupId!);
else {
  const [roundCount] = benchCommand('queue-neighbours')
    .argument('[rounds]', 'number of rounds', parseCount, 5)
    .parse().processedArgs as [number];
  await measure(roundCount);
}
