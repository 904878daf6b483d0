/**
 * Compares a Flotilla share group with BullMQ on Redis.
 * Usage: `npm run bench -- queue [ROUNDS] [JOBS]`.
 *
 * The benchmark measures three things:
 * - How fast jobs are added, with one job per call and 100 calls in flight.
 * - How fast jobs are processed, until the last acknowledgement is stored.
 * - How late an idle worker starts delayed jobs.
 *
 * The jobs do no work, so only the queue is measured. Every round runs all systems in turn, so a
 * change in the machine's speed affects them about equally. The first round is a warm-up.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka } from '../../src/client/index.ts';
import { ClusterProcesses } from '../../test/support/cluster-processes.ts';
import { bullMqPath } from '../peers/install.ts';
import { BullMqOnRedis } from '../systems/bullmq.ts';
import { Option } from 'commander';
import { compareJobs, showDelays } from './queue/jobs.ts';
import { CliError } from '../../src/cli/cli-error.ts';
import { benchCommand, parseCount } from '../support/arguments.ts';
import { takeTurns } from '../support/rounds.ts';
import { median, ratiosOf, showSpread } from '../support/statistics.ts';

const ADDING_AT_ONCE = 100;
const program = benchCommand('queue')
  .argument('[rounds]', 'rounds of empty jobs, after one warm-up round', parseCount, 5)
  .argument('[jobs]', 'number of empty jobs in the largest load', parseCount, 20_000)
  .addOption(
    new Option('--part <name>', 'empty jobs, jobs of 20 ms, or the delays of retries')
      .choices(['empty', 'jobs', 'delays'])
      .default('empty'),
  )
  .parse();
const [ROUNDS, JOBS] = program.processedArgs as [number, number];
const LOADS = [
  { concurrency: 100, count: JOBS },
  { concurrency: 10, count: Math.ceil(JOBS / 4) },
  { concurrency: 1, count: Math.ceil(JOBS / 20) },
] as const;

const DELAYED = { concurrency: 100, count: 200 };
const DELAY_MS = 1500;
const DELAYED_EVERY_MS = 5;

interface Load {
  readonly concurrency: number;
  readonly count: number;
}

interface Queue extends AsyncDisposable {
  add(job: number): Promise<unknown>;
  addFor(job: number, dueMs: number): Promise<unknown>;
  /**
   * Processes `load.count` jobs, and resolves once the queue has recorded all of them as completed.
   */
  work(load: Load, handle: (job: number) => Promise<void>): Promise<void>;
}

interface System {
  readonly name: string;
  /** The system's durability guarantee: a description of the data that survives a power failure. */
  readonly promise: string;
  open(name: string): Promise<Queue>;
}

function flotilla(name: string, promise: string, cluster: ClusterProcesses): System {
  const kafka = new Kafka({ brokers: cluster.urls, logLevel: 0 });
  const open = async (topic: string): Promise<Queue> => {
    await cluster.createTopic(topic);
    const producer = kafka.producer();
    await producer.connect();
    return {
      add: (job) => producer.send({ topic, messages: [{ value: String(job) }] }),
      addFor: (job, dueMs) =>
        producer.schedule({ topic, at: new Date(dueMs), messages: [{ value: String(job) }] }),
      work: async ({ concurrency, count }, handle) => {
        // Disposing of the worker at the end of this function waits until its acknowledgements are
        // stored.
        await using worker = kafka.shareConsumer({ groupId: topic, concurrency });
        await worker.subscribe({ topics: [topic] });
        const left = new Set(Array.from({ length: count }, (_, job) => job));
        await new Promise<void>((resolve, reject) => {
          const running = worker.run(async ({ value }) => {
            await handle(Number(value));
            left.delete(Number(value));
            if (left.size === 0) resolve();
          });
          running.catch(reject);
        });
      },
      [Symbol.asyncDispose]: () => producer.disconnect(),
    };
  };
  return { name, promise, open };
}

function bullMq(name: string, promise: string, bull: BullMqOnRedis): System {
  const open = async (queueName: string): Promise<Queue> => {
    const queue = bull.queue(queueName);
    return {
      add: (job) => queue.add('job', job),
      addFor: (job, dueMs) => queue.add('job', job, { delay: dueMs - Date.now() }),
      work: (load, handle) => bull.work(queue, load, handle),
      [Symbol.asyncDispose]: () => queue.close(),
    };
  };
  return { name, promise, open };
}

/** The milliseconds from the due time of each job to the start of its handler, in ascending order. */
async function measureLateness(system: System, round: number): Promise<number[]> {
  await using queue = await system.open(`delayed-${round}`);
  const dueMs: number[] = [];
  const lateMs: number[] = [];
  const work = queue.work(DELAYED, async (job) => void lateMs.push(Date.now() - dueMs[job]!));
  const added = [];
  for (let job = 0; job < DELAYED.count; job += 1) {
    dueMs.push(Date.now() + DELAY_MS);
    added.push(queue.addFor(job, dueMs[job]!));
    await sleep(DELAYED_EVERY_MS);
  }
  await Promise.all([work, ...added]);
  return lateMs.toSorted((a, b) => a - b);
}

/**
 * Runs one round of the benchmark. Returns a map from the name of each measurement to its value.
 */
async function measure(system: System, round: number): Promise<Map<string, number>> {
  const rates = new Map<string, number>();
  for (const load of LOADS) {
    const { count, concurrency } = load;
    const rateSince = (ms: number): number => (count * 1000) / (performance.now() - ms);
    await using queue = await system.open(`jobs-${round}-${concurrency}`);
    let added = 0;
    const add = async (): Promise<void> => {
      while (added < count) await queue.add((added += 1) - 1);
    };
    const addingMs = performance.now();
    await Promise.all(Array.from({ length: ADDING_AT_ONCE }, add));
    if (load === LOADS[0])
      rates.set(`adding, ${ADDING_AT_ONCE} at a time, jobs/s`, rateSince(addingMs));
    let firstMs = 0;
    await queue.work(load, async () => void (firstMs ||= performance.now()));
    rates.set(`handling, ${concurrency} at a time, jobs/s`, rateSince(firstMs));
  }
  const lateMs = await measureLateness(system, round);
  rates.set('lateness of delayed jobs, median, ms', median(lateMs));
  rates.set('lateness of delayed jobs, worst, ms', lateMs.at(-1)!);
  return rates;
}

function report(systems: readonly System[], results: readonly Map<string, number>[][]): void {
  for (const what of results[0]![0]!.keys()) {
    console.log(`${what}, and the ratio to the last system; median (min to max)`);
    const rates = results.map((rounds) => rounds.map((round) => round.get(what)!));
    for (const [at, { name }] of systems.entries()) {
      const ratios = ratiosOf(rates[at]!, rates.at(-1)!);
      console.log(`  ${name}: ${showSpread(rates[at]!)}, ${showSpread(ratios, 2)}`);
    }
  }
  console.log('After a power cut:');
  for (const { name, promise } of systems) console.log(`  ${name}: ${promise}`);
}

async function compareEmptyJobs(path: string): Promise<void> {
  await using three = await ClusterProcesses.start();
  const settings = { 'default.replication.factor': 1 };
  await using one = await ClusterProcesses.start({ brokers: 1, settings });
  await using usual = await BullMqOnRedis.start(path, 'snapshots');
  await using always = await BullMqOnRedis.start(path, 'always');
  const kept = 'every confirmed job and acknowledgement survives';
  const systems = [
    flotilla('Flotilla, 3 brokers', `${kept}, even if one disk is lost`, three),
    flotilla('Flotilla, 1 broker', kept, one),
    bullMq(
      'BullMQ, Redis with default settings',
      'everything since the last snapshot is lost (1 to 60 minutes)',
      usual,
    ),
    bullMq('BullMQ, appendfsync always', kept, always),
  ];
  report(systems, await takeTurns(systems, { rounds: ROUNDS, warmUps: 1 }, measure));
}

const { part } = program.opts<{ part: string }>();
const path = bullMqPath();
if (part === 'delays') await showDelays();
else if (path === undefined)
  throw new CliError('BullMQ is not installed.', 'run: npm run bench -- --install');
else await (part === 'jobs' ? compareJobs(path) : compareEmptyJobs(path));
