/**
 * Runs 100,000 jobs through a queue with the default settings, using 20 worker processes. One job
 * in a hundred always throws. Workers and brokers are killed with SIGKILL throughout the run.
 */
import { buildSync } from 'esbuild';
import { removeSync } from 'fs-extra/esm';
import { randomInt } from 'node:crypto';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { type Admin, Kafka } from '../../../../src/client/index.ts';
import { Program } from '../../../support/program.ts';
import { ROOT } from '../../../support/built-command.ts';
import { ClusterProcesses } from '../../../support/cluster-processes.ts';
import { assertNone, showCount, showSeconds } from '../figures.ts';

const JOBS = 100_000;
const WORKERS = 20;
const PARTITIONS = 6;
const JOBS_A_SEND = 500;
const WORKER_KILL_MS = 2000;
const BROKER_DOWN_MS = 2000;
const BROKER_UP_MS = 5000;
/**
 * The test fails if the group's lag does not decrease for this long.
 *
 * A record lock lasts much longer than this. So a killed worker's jobs must be redelivered
 * promptly, without waiting for their locks to expire.
 */
const STANDSTILL_MS_MAX = 60_000;

const isBad = (job: number): boolean => job % 100 === 0;

class Crew implements AsyncDisposable {
  /** The number of times that each job was completed, indexed by job number. */
  readonly done = new Uint8Array(JOBS);
  kills = 0;
  private readonly directory: string;
  private readonly urls: string;
  private readonly workers: Program[];

  constructor(urls: readonly string[]) {
    // Put the worker bundle inside node_modules, so that it can import the client's dependencies.
    this.directory = mkdtempSync(join(ROOT, 'node_modules/.cache/flotilla-queue-'));
    this.urls = urls.join();
    // Bundle the worker into one file, which starts several times faster than the TypeScript
    // sources. Startup time matters because workers are constantly killed and replaced.
    buildSync({
      entryPoints: [fileURLToPath(new URL('worker.ts', import.meta.url))],
      outfile: join(this.directory, 'worker.mjs'),
      bundle: true,
      platform: 'node',
      format: 'esm',
      packages: 'external',
    });
    process.setMaxListeners(2 * WORKERS);
    this.workers = Array.from({ length: WORKERS }, () => this.hire());
  }

  async killOne(): Promise<void> {
    const ended = this.workers.find(({ isRunning }) => !isRunning);
    if (ended) throw new Error(`A worker exited unexpectedly: ${ended.lastWords}`);
    const at = randomInt(WORKERS);
    await this.workers[at]!.kill();
    this.workers[at] = this.hire();
    this.kills += 1;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.workers.map((worker) => worker.kill()));
    removeSync(this.directory);
  }

  private hire(): Program {
    const [script, log] = [join(this.directory, 'worker.mjs'), join(this.directory, 'log')];
    const worker = new Program([process.execPath, script, this.urls], log);
    worker.onLine((line) => (this.done[Number(line)]! += 1));
    return worker;
  }
}

export async function showQueue(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ waitMsMax: 2 * STANDSTILL_MS_MAX });
  await cluster.createTopic('jobs', PARTITIONS);
  const kafka = new Kafka({ brokers: cluster.urls, logLevel: 0, retry: { retries: 20 } });
  await enqueue(kafka);
  await using admin = kafka.admin();
  await admin.connect();
  await using crew = new Crew(cluster.urls);
  const startMs = performance.now();
  let brokerKills = 0;
  const killBroker = async (): Promise<void> => {
    const nodeId = randomInt(3) + 1;
    await cluster.kill9(nodeId);
    brokerKills += 1;
    await sleep(BROKER_DOWN_MS);
    await cluster.restart(nodeId);
  };
  const drained = untilDrained(admin, tell);
  await Promise.all([
    repeat(WORKER_KILL_MS, () => crew.killOne(), drained),
    repeat(BROKER_UP_MS, killBroker, drained),
  ]);
  await drained;
  const tookMs = performance.now() - startMs;
  const letters = new Map<number, string[]>();
  for await (const { value, headers } of kafka.read('dlq.workers', { until: 'now' })) {
    const reasons = letters.get(Number(value)) ?? [];
    letters.set(Number(value), [...reasons, String(headers['__dlq.errors.message'])]);
  }
  assertNone(Array.from(crew.done).flatMap((count, job) => faultOf(job, count, letters.get(job))));
  const twice = crew.done.filter((count) => count > 1).length;
  const goodLetters = [...letters.keys()].filter((job) => !isBad(job)).length;
  const doubleLetters = [...letters.values()].filter(({ length }) => length > 1).length;
  return (
    `${showCount(JOBS)} jobs in ${showSeconds(tookMs)}, through ${crew.kills} kills of workers and ${brokerKills} of brokers: ` +
    `all ${showCount(JOBS - JOBS / 100)} good jobs are done (${showCount(twice)} more than once, ${goodLetters} also a dead letter), ` +
    `all ${showCount(JOBS / 100)} bad ones are dead letters with their reason (${doubleLetters} twice), none is left`
  );
}

async function enqueue(kafka: Kafka): Promise<void> {
  await using producer = kafka.producer();
  await producer.connect();
  for (let from = 0; from < JOBS; from += JOBS_A_SEND) {
    const messages = Array.from({ length: JOBS_A_SEND }, (_, at) => ({ value: String(from + at) }));
    await producer.send({ topic: 'jobs', messages });
  }
}

async function repeat(
  pauseMs: number,
  act: () => Promise<void>,
  until: Promise<void>,
): Promise<void> {
  const over = until.then(
    () => true,
    () => true,
  );
  while (!(await Promise.race([over, sleep(pauseMs, false)]))) await act();
}

async function untilDrained(admin: Admin, tell: (line: string) => void): Promise<void> {
  let least = { lag: Infinity, atMs: performance.now() };
  for (let look = 0; least.lag > 0; look += 1) {
    await sleep(1000);
    const request = { groupId: 'workers', withRecords: true };
    // This request fails until the first worker has joined, because the group does not exist yet.
    const topics = await admin.fetchShareGroupOffsets(request).catch(() => []);
    const lag = topics[0]?.partitions.reduce(
      (sum, one) => sum + (one.lag ?? Infinity) + one.delayed,
      0,
    );
    if (lag !== undefined && lag < least.lag) least = { lag, atMs: performance.now() };
    if (look % 10 === 9) tell(`${showCount(least.lag)} jobs are left`);
    if (performance.now() - least.atMs < STANDSTILL_MS_MAX) continue;
    throw new Error(`${least.lag} jobs are stuck: ${JSON.stringify(topics).slice(0, 3000)}`);
  }
}

function faultOf(job: number, done: number, reasons: readonly string[] = []): string[] {
  if (!isBad(job)) return done > 0 ? [] : [`job ${job} was never done: ${reasons.join()}`];
  if (reasons.some((reason) => reason.includes(`Job ${job} is poison.`))) return [];
  return [`job ${job} has no dead letter with its reason: ${reasons.join()}`];
}
