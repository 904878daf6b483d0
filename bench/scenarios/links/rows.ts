/** The links and loads of `npm run bench -- links`. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Link, type Links, receivedBytesOf } from '../../systems/shaped-network.ts';
import type { Brokers } from '../availability/brokers.ts';
import { median } from '../../support/statistics.ts';
import { kafkaOf, RECORD_BYTES, VALUE, type Clients } from './clients.ts';

export interface Bed {
  readonly clients: Clients;
  readonly brokers: Brokers;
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
  {
    name: 'catch-up',
    title: 'A broker returns 480 MB behind in 48 partitions, on 60 Mbit/s from each leader',
    measure: catchUp,
  },
];

/** The count ends when the link is quiet, because copies can arrive after the replicas are in sync. */
async function catchUp(bed: Bed): Promise<Record<string, string>> {
  const { brokers, clients } = bed;
  const topic = await bed.topic(48);
  const records = Math.ceil(480_000 * bed.scale);
  const bytesBefore = receivedBytesOf(brokers.pid(3));
  await brokers.stop(3);
  await clients.burst(topic, records);
  const admin = kafkaOf(brokers.servers).admin();
  await admin.connect();
  const isInSync = async (): Promise<boolean> => {
    const { topics } = await admin.fetchTopicMetadata({ topics: [topic] });
    return topics[0]!.partitions.every(({ isr }) => isr.length === 3);
  };
  bed.shape({ brokers: { roundTripMs: 2, bitsPerSecond: 6e7 } });
  const startMs = performance.now();
  brokers.start(3);
  let [bytes, isQuiet] = [0, false];
  while (!isQuiet || !(await isInSync())) {
    await sleep(1000);
    const last = bytes;
    bytes = receivedBytesOf(brokers.pid(3)) - bytesBefore;
    isQuiet = bytes >= records * RECORD_BYTES && bytes - last < 200_000;
  }
  await admin.disconnect();
  await bed.count(topic, records);
  return {
    'bytes received for each byte of values': (bytes / (records * RECORD_BYTES)).toFixed(2),
    time: `${((performance.now() - startMs) / 1000).toFixed(0)} s`,
  };
}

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
