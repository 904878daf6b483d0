/** The links and loads of `npm run bench -- links`. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Link, Links } from '../../systems/shaped-network.ts';
import { median } from '../../support/statistics.ts';
import { RECORD_BYTES, VALUE, type Clients } from './clients.ts';

export interface Bed {
  readonly clients: Clients;
  /** Multiplies the amounts of data. */
  readonly scale: number;
  shape(links: Links): void;
  /** Resolves with the name of a new topic with three replicas. */
  topic(partitions: number): Promise<string>;
  /** Prints a warning unless the topic holds exactly this many records. */
  count(topic: string, records: number): Promise<void>;
}

export interface Row {
  readonly name: string;
  readonly title: string;
  /** Resolves with figures by name, or with none if the row does not apply to these clients. */
  measure(bed: Bed): Promise<Record<string, string>>;
}

const PARTITIONS = 12;
const THIN = { roundTripMs: 300, bitsPerSecond: 400_000 };
const BACKLOG_RECORDS = 6000;
const FAR = { roundTripMs: 200 };
const SMALL_SENDS = { count: 3000, intervalMs: 5 };
/** Kafka answers a connection's requests one by one, so quiet writes take turns on many. */
const QUIET_WRITERS = 42;
/** One on each broker. */
const QUIET_PARTITIONS = 3;

export const ROWS: readonly Row[] = [
  {
    name: 'member',
    title: 'A member with a backlog, on 400 kbit/s and 300 ms',
    measure: (bed) => drain(bed, 16),
  },
  {
    name: 'member-large',
    title: 'The same in batches of 1 MB',
    measure: (bed) => drain(bed, 1000),
  },
  { name: 'small-sends', title: '200 sends a second from 200 ms away', measure: smallSends },
  {
    name: 'lossy',
    title: 'Beside a burst: 80 ms and 1 % loss between brokers',
    measure: (bed) => besideBurst(bed, { roundTripMs: 80, loss: 0.01 }, 20_000, 1000),
  },
  {
    name: 'narrow',
    title: 'Beside a burst: 100 Mbit/s and 30 ms between brokers',
    measure: (bed) => besideBurst(bed, { roundTripMs: 30, bitsPerSecond: 1e8 }, 200_000, 200),
  },
];

/** The time includes joining the group. It ends after one and a half times what the link needs. */
async function drain(bed: Bed, batchRecords: number): Promise<Record<string, string>> {
  const { flotilla } = bed.clients;
  if (flotilla === undefined) return {};
  const topic = await bed.topic(PARTITIONS);
  const batches = Math.ceil((BACKLOG_RECORDS * bed.scale) / batchRecords);
  const producer = flotilla().producer();
  await producer.connect();
  for (let batch = 0; batch < batches; batch += 1) {
    const message = { partition: batch % PARTITIONS, value: VALUE };
    await producer.send({ topic, messages: Array.from({ length: batchRecords }, () => message) });
  }
  await producer.disconnect();

  bed.shape({ client: THIN });
  const recordMs = (8000 * RECORD_BYTES) / THIN.bitsPerSecond;
  const records = batches * batchRecords;
  const handled = new Set<string>();
  const startMs = performance.now();
  const consumer = flotilla().consumer({ groupId: topic });
  await consumer.connect();
  await consumer.subscribe({ topic, fromBeginning: true });
  await consumer.run({
    eachMessage: ({ partition, message }) => void handled.add(`${partition} ${message.offset}`),
  });
  const elapsedMs = (): number => performance.now() - startMs;
  while (handled.size < records && elapsedMs() < 1.5 * records * recordMs) await sleep(100);
  const share = (handled.size * recordMs) / elapsedMs();
  bed.shape({});
  await consumer.disconnect();
  return { 'share of the link that is handled': `${(100 * share).toFixed(0)} %` };
}

async function smallSends(bed: Bed): Promise<Record<string, string>> {
  if (bed.clients.flotilla === undefined) return {};
  const topic = await bed.topic(1);
  const writer = await bed.clients.writer();
  await writer.write(topic, 0);
  bed.shape({ client: FAR });
  const count = Math.ceil(SMALL_SENDS.count * bed.scale);
  const latenciesMs = await paced(SMALL_SENDS.intervalMs, (n) =>
    n < count ? writer.write(topic, 0) : undefined,
  );
  await writer.close();
  await bed.count(topic, count + 1);
  return { 'median, in round trips': (median(latenciesMs) / FAR.roundTripMs).toFixed(2) };
}

async function besideBurst(
  bed: Bed,
  link: Link,
  fullRecords: number,
  intervalMs: number,
): Promise<Record<string, string>> {
  const { clients } = bed;
  const [busy, quiet] = [await bed.topic(PARTITIONS), await bed.topic(QUIET_PARTITIONS)];
  const writers = await Promise.all(Array.from({ length: QUIET_WRITERS }, () => clients.writer()));
  const write = (n: number): Promise<unknown> =>
    writers[n % QUIET_WRITERS]!.write(quiet, n % QUIET_PARTITIONS);
  for (const n of writers.keys()) await write(n);
  bed.shape({ brokers: link });
  const records = Math.ceil(fullRecords * bed.scale);
  const startMs = performance.now();
  let burstMs: number | undefined;
  const [, latenciesMs] = await Promise.all([
    clients.burst(busy, records).finally(() => (burstMs = performance.now() - startMs)),
    paced(intervalMs, (n) => (burstMs === undefined ? write(n) : undefined)),
  ]);
  bed.shape({});
  await Promise.all(writers.map((writer) => writer.close()));
  await bed.count(busy, records);
  await bed.count(quiet, QUIET_WRITERS + latenciesMs.length);
  const seconds = (ms: number): string => `${(ms / 1000).toFixed(2)} s`;
  return {
    'median quiet write': seconds(median(latenciesMs)),
    'slowest quiet write': seconds(Math.max(...latenciesMs)),
    'the burst': `${((records * RECORD_BYTES) / 1000 / burstMs!).toFixed(2)} MB/s`,
  };
}

/**
 * Starts a write at every interval until `start` returns undefined. Resolves with the time from
 * when each was due until it succeeded, which is infinite if it failed.
 */
async function paced(
  intervalMs: number,
  start: (n: number) => Promise<unknown> | undefined,
): Promise<number[]> {
  const latenciesMs: Promise<number>[] = [];
  for (let dueMs = performance.now(); ; dueMs += intervalMs) {
    await sleep(Math.max(dueMs - performance.now(), 0));
    const written = start(latenciesMs.length);
    if (written === undefined) return Promise.all(latenciesMs);
    latenciesMs.push(written.then(() => performance.now() - dueMs).catch(() => Infinity));
  }
}
