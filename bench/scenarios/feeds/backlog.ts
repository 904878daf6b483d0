/** Fills a topic with millions of records, faster than a producer that sends each by itself. */
import type { ClusterProcesses } from '../../../test/support/cluster-processes.ts';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { openNatsStream, PARTITIONS, subjectOf } from './clients.ts';
import { absentUser, inParallel, PAGE_RECORDS } from './load.ts';

const BATCHES_IN_FLIGHT = 32;
const NATS_ACK_EVERY = 1000;
const VALUE = Buffer.alloc(100, 'x');

/** The records from `start` up to `end`, numbered across the partitions. */
export interface Backlog {
  readonly start: number;
  readonly end: number;
  readonly userOf: (record: number) => string;
}

/** Users who each have `PAGE_RECORDS` records, evenly spaced over the topic's first `records`. */
export interface Visitors {
  readonly name: string;
  readonly count: number;
  readonly records: number;
}

export function namesOf({ name, count }: Visitors): string[] {
  return Array.from({ length: count }, (_, n) => `${name}-${n}`);
}

export function assignUsers(groups: readonly Visitors[]): Backlog['userOf'] {
  const users = new Map<number, string>();
  for (const group of groups) {
    const [names, total] = [namesOf(group), group.count * PAGE_RECORDS];
    if (users.size + total > group.records)
      throw new Error('There are too few records for so many pages.');
    for (let n = 0; n < total; n += 1) {
      let record = Math.floor((n * group.records) / total);
      while (users.has(record)) record = (record + 1) % group.records;
      users.set(record, names[n % group.count]!);
    }
  }
  return (record) => users.get(record) ?? absentUser(record);
}

export async function fillFlotilla(
  cluster: ClusterProcesses,
  topic: string,
  { start, end, userOf }: Backlog,
  batchRecords: number,
): Promise<void> {
  await inParallel(PARTITIONS, PARTITIONS, async (partition) => {
    const leader = await connect(cluster.place(await cluster.leaderOf({ topic, partition })).url);
    const [from, step] = [start + partition * batchRecords, PARTITIONS * batchRecords];
    await inParallel(Math.ceil((end - from) / step), BATCHES_IN_FLIGHT, (batch) => {
      const [builder, first, timestampMs] = [new BatchBuilder(), from + batch * step, Date.now()];
      for (let n = first; n < Math.min(first + batchRecords, end); n += 1) {
        builder.append({ key: Buffer.from(`${userOf(n)}/order-${n}`), value: VALUE, timestampMs });
      }
      return leader.produce({
        topic,
        partition,
        acks: -1,
        timeoutMs: 30_000,
        records: builder.finish(),
      });
    }).finally(() => void leader.close());
  });
}

export async function fillNats(url: string, { start, end, userOf }: Backlog): Promise<void> {
  const { connection, stream } = await openNatsStream(url);
  let stored = start;
  await inParallel(Math.ceil((end - start) / NATS_ACK_EVERY), 4, async (part) => {
    const first = start + part * NATS_ACK_EVERY;
    const last = Math.min(first + NATS_ACK_EVERY, end) - 1;
    for (let n = first; n < last; n += 1) connection.publish(subjectOf(userOf(n)), VALUE);
    const { seq } = await stream.publish(subjectOf(userOf(last)), VALUE);
    stored = Math.max(stored, seq);
  }).finally(() => void connection.close());
  if (stored !== end) throw new Error(`NATS has stored ${stored} of ${end} records.`);
}
