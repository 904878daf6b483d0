import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, type Producer } from '../../../src/client/index.ts';
import { SCHEDULE_TOPIC } from '../../../src/model/topic-partition.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import {
  assertNone,
  median,
  percentile,
  showCount,
  showMegabytes,
  showSeconds,
} from './figures.ts';
import { residentBytes } from './memory.ts';

const PENDING = Number(process.env['SCHEDULED_RECORDS'] ?? 1_000_000);
const BURST = 10_000;
const PARTITIONS = 3;
const VALUE = 'x'.repeat(100);
const SETTLE_MS = 10_000;
const PROBE_MS = 8000;
const MEMORY_BYTES_MAX = 100e6;
const FAILOVER_MS_MAX = 5000;
const SLOWDOWN_MAX = 1.5;

/**
 * Schedules a large number of records. While they are pending, it measures the brokers' memory use,
 * the produce latency of another topic, and the failover time. It then tests a burst of due records
 * while brokers are killed.
 */
export async function showScheduled(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start({ waitMsMax: 60_000 });
  for (const topic of ['later', 'other', 'ticks', 'burst'])
    await cluster.createTopic(topic, PARTITIONS);
  const kafka = new Kafka({ brokers: cluster.urls, logLevel: 0, retry: { retries: 20 } });
  await using producer = kafka.producer();
  await producer.connect();
  // The first round warms up the brokers.
  await sendLatencies(producer);
  const before = await sendLatencies(producer);
  const idle = cluster.nodeIds.map((id) => residentBytes(cluster.pidOf(id)!));
  const growth = (): number =>
    Math.max(
      ...cluster.nodeIds.map((id, at) =>
        cluster.isRunning(id) ? residentBytes(cluster.pidOf(id)!) - idle[at]! : 0,
      ),
    );

  const fillMs = await fill(producer);
  tell(
    `${showCount(PENDING)} records scheduled in ${showSeconds(fillMs)}; ${showMegabytes(growth())} more memory`,
  );
  await sleep(SETTLE_MS);
  const after = await sendLatencies(producer);
  const memory = growth();
  const slowdown = median(after) / median(before);

  const victim = await busiestScheduler(cluster);
  const ticks = await deliverWhile(
    cluster,
    producer,
    { topic: 'ticks', count: 1200, spanMs: 8000 },
    async () => {
      await sleep(2000);
      cluster.signal(victim, 'SIGKILL');
      await cluster.endOf(victim);
    },
  );
  const usualMs = median(ticks.slice(0, 200));
  const failoverMs = Math.max(...ticks);
  await sleep(SETTLE_MS);
  const memoryAfterFailover = growth();
  tell(`failover: at most ${showSeconds(failoverMs)} late`);
  cluster.startBroker(victim);
  await cluster.waitHealthy();

  const burst = await deliverWhile(
    cluster,
    producer,
    { topic: 'burst', count: BURST, spanMs: 1000 },
    async () => {
      const first = await busiestScheduler(cluster);
      await sleep(300);
      for (const id of [first, ...cluster.nodeIds.filter((other) => other !== first)]) {
        cluster.signal(id, 'SIGKILL');
        await cluster.endOf(id);
        cluster.startBroker(id);
        await sleep(500);
      }
      await cluster.waitHealthy();
    },
  );

  const figures = [
    `${showCount(PENDING)} pending records take at most ${showMegabytes(memory)} more per broker, and ${showMegabytes(memoryAfterFailover)} with one broker down.`,
    `Records are ${Math.round(usualMs)} ms late (median), and at most ${showSeconds(failoverMs)} across a failover.`,
    `A send to another topic takes ${slowdown.toFixed(2)} times as long (median; p99 ${(percentile(after, 0.99) / percentile(before, 0.99)).toFixed(2)}).`,
    `${showCount(burst.length)} records due in one second arrived once each and none early while all three brokers were killed`,
  ].join(' ');
  const isMet =
    Math.max(memory, memoryAfterFailover) <= MEMORY_BYTES_MAX &&
    failoverMs <= FAILOVER_MS_MAX &&
    slowdown <= SLOWDOWN_MAX;
  if (!isMet) throw new Error(figures);
  return figures;
}

async function sendLatencies(producer: Producer): Promise<number[]> {
  const times: number[] = [];
  for (const endMs = performance.now() + PROBE_MS; performance.now() < endMs; await sleep(5)) {
    const startedMs = performance.now();
    await producer.send({ topic: 'other', messages: [{ value: VALUE }] });
    times.push(performance.now() - startedMs);
  }
  return times;
}

async function fill(producer: Producer): Promise<number> {
  const startedMs = performance.now();
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < PENDING) {
      const length = Math.min(1000, PENDING - next);
      const messages = Array.from({ length }, (_, at) => ({
        id: `welcome-${next + at}`,
        value: VALUE,
      }));
      next += length;
      await producer.schedule({ topic: 'later', delay: '24h', messages });
    }
  };
  await Promise.all([work(), work(), work()]);
  return performance.now() - startedMs;
}

async function busiestScheduler(cluster: ClusterProcesses): Promise<number> {
  const [store] = await cluster.waitLed(SCHEDULE_TOPIC);
  const led = (id: number): number =>
    store!.partitions.filter(({ leader }) => leader === id).length;
  return cluster.nodeIds.toSorted((a, b) => led(b) - led(a))[0]!;
}

interface Load {
  readonly topic: string;
  readonly count: number;
  /** The due times are spread over this much time. */
  readonly spanMs: number;
}

/**
 * Schedules `count` records, and calls `faults` when the first one is due. Returns each record's
 * delivery delay, which is the time from when it was due until a consumer read it. The delays are
 * ordered by due time.
 */
async function deliverWhile(
  cluster: ClusterProcesses,
  producer: Producer,
  { topic, count, spanMs }: Load,
  faults: () => Promise<void>,
): Promise<number[]> {
  const steps = 100;
  const startMs = Date.now() + 5000;
  const dueMs: number[] = [];
  const calls = Array.from({ length: steps }, (_, step) => {
    const at = startMs + (step * spanMs) / steps;
    const messages = Array.from({ length: count / steps }, () => {
      const id = String(dueMs.push(at) - 1);
      return { id, value: id };
    });
    return producer.schedule({ topic, at, messages });
  });
  await Promise.all(calls);
  await sleep(startMs - Date.now());
  const seen = dueMs.map((): number[] => []);
  const violations: string[] = [];
  let isReading = true;
  const readers = Array.from({ length: PARTITIONS }, async (_, partition) => {
    const request = {
      topic,
      partition,
      bytesMin: 1,
      bytesMax: 1 << 20,
      waitMsMax: 200,
      readUncommitted: true,
    };
    for (let offset = 0; ;) {
      const isLast = !isReading;
      const { batches } = await cluster.until('a fetch succeeds', () =>
        cluster.ask((client) => client.fetch({ ...request, offset })),
      );
      for (const record of batches.flatMap((batch) => [...iterateRecords(batch)])) {
        const id = Number(new TextDecoder().decode(record.value ?? undefined));
        if (record.timestampMs < dueMs[id]!) violations.push(`record ${id} arrived early`);
        seen[id]!.push(Date.now() - dueMs[id]!);
        offset = record.offset + 1;
      }
      if (isLast && batches.length === 0) return;
    }
  });
  try {
    await faults();
    await cluster.until('all records have arrived', async () =>
      seen.every((times) => times.length > 0),
    );
    // Keep reading for as long as a failover can take. A new leader might deliver a duplicate after
    // it has loaded the scheduled records.
    await sleep(FAILOVER_MS_MAX);
  } finally {
    isReading = false;
    await Promise.all(readers);
  }
  for (const [id, times] of seen.entries()) {
    if (times.length !== 1) violations.push(`record ${id} arrived ${times.length} times`);
  }
  assertNone(violations);
  return seen.flat();
}
