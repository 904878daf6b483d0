/**
 * Two job queue benchmarks. Run them with `npm run bench -- queue --part jobs|delays`.
 *
 * `jobs` compares the throughput of Flotilla and BullMQ at several concurrency levels. Each job
 * takes 20 ms and has one of 1,000 keys.
 *
 * `delays` measures how late retries are delivered under load.
 *
 * Install BullMQ with `npm run bench -- --install`, and Redis from its Debian package.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, type Message } from '../../../src/client/index.ts';
import { ClusterProcesses } from '../../../test/support/cluster-processes.ts';
import { BullMqOnRedis } from '../../systems/bullmq.ts';
import { showSpread } from '../../support/statistics.ts';

const JOB_MS = 20;
const KEYS = 1000;
const CONCURRENCIES = [1, 10, 100];
/**
 * Runs with low concurrency get fewer jobs, because 10,000 jobs would take minutes one at a time.
 */
const jobsFor = (concurrency: number): number => Math.min(10_000, concurrency * 500);
const DELAYS = ['1s', '5s', '30s'] as const;
const DELAYS_MS = [1000, 5000, 30_000];
const LOAD_MS = 75_000;

interface JobSystem {
  readonly name: string;
  /** Processes `count` jobs, by calling `handle` with each job's index and key. */
  run(count: number, concurrency: number, handle: JobHandler): Promise<void>;
}

type JobHandler = (job: number, key: string) => Promise<void>;

const keyOf = (job: number): string => `k${(job * 7919) % KEYS}`;

class Flotilla implements JobSystem, AsyncDisposable {
  readonly name = 'Flotilla';
  readonly cluster: ClusterProcesses;
  readonly kafka: Kafka;

  constructor(cluster: ClusterProcesses) {
    this.cluster = cluster;
    this.kafka = new Kafka({ brokers: [...cluster.urls], logLevel: 0 });
  }

  async run(count: number, concurrency: number, handle: JobHandler): Promise<void> {
    const topic = `jobs-${concurrency}`;
    await this.cluster.createTopic(topic, 3);
    await this.send(topic, 0, count);
    await using consumer = this.kafka.consumer({ groupId: topic });
    await consumer.connect();
    await consumer.subscribe({ topics: [topic], fromBeginning: true });
    let left = count;
    await new Promise<void>((resolve) => {
      void consumer.run({
        concurrency,
        eachMessage: async ({ message }) => {
          await handle(Number(message.value), String(message.key));
          left -= 1;
          if (left === 0) resolve();
        },
      });
    });
  }

  async send(topic: string, from: number, count: number): Promise<void> {
    await using producer = this.kafka.producer();
    await producer.connect();
    const messages: Message[] = Array.from({ length: count }, (_, i) => ({
      key: keyOf(from + i),
      value: String(from + i),
    }));
    await producer.send({ topic, messages });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.cluster[Symbol.asyncDispose]();
  }
}

function jobsOf(name: string, bull: BullMqOnRedis): JobSystem {
  return {
    name,
    run: async (count, concurrency, handle) => {
      const queue = bull.queue(`jobs-${concurrency}`);
      await queue.addBulk(Array.from({ length: count }, (_, data) => ({ name, data })));
      await bull.work(queue, { count, concurrency }, (data) => handle(data, keyOf(data)));
      await queue.close();
    },
  };
}

async function measureJobs(system: JobSystem): Promise<void> {
  for (const concurrency of CONCURRENCIES) {
    const count = jobsFor(concurrency);
    const last = new Map<string, number>();
    let outOfOrder = 0;
    let firstMs = 0;
    await system.run(count, concurrency, async (job, key) => {
      firstMs ||= performance.now();
      if ((last.get(key) ?? -1) > job) outOfOrder += 1;
      last.set(key, job);
      await sleep(JOB_MS);
    });
    const perSecond = Math.round((count * 1000) / (performance.now() - firstMs));
    console.log(
      `${system.name}, ${concurrency} at a time: ${perSecond} jobs/s (${count} jobs), ${outOfOrder} out of order within their key`,
    );
  }
}

/**
 * Measures how long after their due time retries start, while the consumer has a constant backlog.
 */
async function measureDelays({ cluster, kafka }: Flotilla): Promise<void> {
  await cluster.createTopic('orders', 3);
  const lateMs: number[][] = DELAYS.map(() => []);
  const failedAt = new Map<string, number>();
  let handled = 0;
  await using consumer = kafka.consumer({ groupId: 'kitchen' });
  await consumer.connect();
  await consumer.subscribe({ topics: ['orders'], fromBeginning: true });
  await consumer.run({
    concurrency: 50,
    retryLater: { delays: [...DELAYS] },
    eachMessage: async ({ message, attempt }) => {
      const id = String(message.value);
      if (attempt > 1) {
        lateMs[attempt - 2]!.push(performance.now() - failedAt.get(id)! - DELAYS_MS[attempt - 2]!);
      }
      await sleep(JOB_MS);
      handled += 1;
      if (Number(id) % 50 !== 0 || attempt > 3) return;
      failedAt.set(id, performance.now());
      throw new Error('declined');
    },
  });
  await using producer = kafka.producer();
  await producer.connect();
  const endMs = performance.now() + LOAD_MS;
  for (let sent = 0; performance.now() < endMs; await sleep(100)) {
    while (sent < handled + 10_000) {
      const messages = Array.from({ length: 1000 }, (_, i) => ({ value: String(sent + i) }));
      await producer.send({ topic: 'orders', messages });
      sent += 1000;
    }
  }
  for (const [i, late] of lateMs.entries()) {
    console.log(`retries after ${DELAYS[i]}: ${showSpread(late)} ms late, of ${late.length}`);
  }
  console.log(`meanwhile ${Math.round((handled * 1000) / LOAD_MS)} jobs/s, always with a backlog`);
}

export async function compareJobs(bullMqPath: string): Promise<void> {
  {
    await using flotilla = new Flotilla(await ClusterProcesses.start());
    await measureJobs(flotilla);
  }
  for (const [name, fsync] of [
    ['BullMQ, Redis syncs once a second', 'everysec'],
    ['BullMQ, Redis syncs each write', 'always'],
  ] as const) {
    await using bull = await BullMqOnRedis.start(bullMqPath, fsync);
    await measureJobs(jobsOf(name, bull));
  }
}

export async function showDelays(): Promise<void> {
  await using flotilla = new Flotilla(await ClusterProcesses.start());
  await measureDelays(flotilla);
}
