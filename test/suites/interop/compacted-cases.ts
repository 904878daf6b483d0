/**
 * Tests two compacted topics. In one, the remaining records are thousands of offsets apart. In the
 * other, compaction has removed every record. Each client must receive all remaining records and
 * reach the end of the log within a small number of fetches.
 */
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { CONTROL_BIT, attributesAt, batchSizeAt } from '../../../src/record/batch-header.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { endOffsetOf } from '../../../src/storage/reading/find-timestamp.ts';
import type { ClusterProcesses } from '../../support/cluster-processes.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import type { InteropClient } from './client.ts';
import { numberedRecords, writeCorpus } from './records.ts';
import type { Results } from './results.ts';

interface CompactedTopic {
  readonly topic: string;
  /** The offsets of the records that remain after compaction. */
  readonly offsets: readonly number[];
}

const RECORDS = 10_000;
const APART = 2500;
/**
 * How many consecutive records survive compaction out of every `APART` records. They survive
 * because their keys are unique.
 */
const KEPT_EACH = 5;
const CONFIGS = {
  'cleanup.policy': 'compact',
  'segment.ms': '1000',
  'min.cleanable.dirty.ratio': '0',
  'delete.retention.ms': '0',
};
/** Broker settings that make the log cleaner check for work every 200 ms. */
export const COMPACTS_OFTEN = { 'log.cleaner.backoff.ms': 200 };
/**
 * The number of fetches that a client is allowed to make, in addition to its long polls, to start
 * reading and reach the end of the log.
 */
const FETCHES_SPARE = 12;
/**
 * The assumed duration of a long poll. A client at the end of the log keeps polling until it is
 * stopped, which can take a while on a slow machine. So the test allows one extra fetch for each
 * such interval that elapses.
 */
const LONG_POLL_MS = 100;

const isKept = (offset: number): boolean => offset % APART < KEPT_EACH;

/**
 * Creates two compacted topics: one in which only a few records survive compaction, and one in
 * which none do. Resolves once every replica has compacted both topics.
 */
export async function makeCompactedTopics(
  cluster: ClusterProcesses,
  writer: InteropClient,
): Promise<CompactedTopic[]> {
  const kinds: [string, (offset: number) => boolean][] = [
    ['sparse', isKept],
    ['emptied', () => false],
  ];
  return Promise.all(
    kinds.map(async ([topic, isLeft]) => {
      // The records that compaction should remove all have the key 'deleted'. The last record is a
      // tombstone for that key, and is eventually removed too.
      const records = numberedRecords(RECORDS).map((record, at) => ({
        ...record,
        key: isLeft(at) ? record.key : Buffer.from('deleted'),
        value: at === RECORDS - 1 ? null : record.value,
      }));
      const path = join(cluster.directory, `${topic}.jsonl`);
      writeCorpus(path, records);
      await cluster.createTopic(topic, 1, CONFIGS);
      await writer.call('produce', { topic, codec: 'none', path });
      const offsets = records.flatMap((_, at) => (isLeft(at) ? at : []));
      for (const address of cluster.kafkaAddresses) {
        await cluster.until(`${topic} is compacted at ${address}`, async () => {
          const left = await offsetsAt(address, topic);
          return left.length === offsets.length && left.every((one, at) => one === offsets[at]);
        });
      }
      return { topic, offsets };
    }),
  );
}

/**
 * Returns the offsets of the records in the replica on the broker at `address`. This function uses
 * the same Fetch version as kafkajs, because the broker serves kafkajs from its local replica where
 * possible, even if it is not the leader.
 */
async function offsetsAt(address: string, topic: string): Promise<number[]> {
  await using client = await KafkaClient.connect(address);
  const found: number[] = [];
  for (let at = 0; at < RECORDS;) {
    const partition = { partition: 0, fetchOffset: at, partitionMaxBytes: 1 << 20 };
    const { responses } = await client.ask('Fetch', 11, {
      maxWaitMs: 500,
      minBytes: 1,
      maxBytes: 1 << 20,
      isolationLevel: 0,
      sessionId: 0,
      sessionEpoch: -1,
      topics: [{ topic, partitions: [{ ...partition, currentLeaderEpoch: -1 }] }],
    });
    const { records } = responses[0]!.partitions[0]!;
    for (let place = 0; place < (records?.length ?? 0);) {
      const batch = records!.subarray(place, (place += batchSizeAt(records!, place)));
      at = endOffsetOf(batch);
      if ((attributesAt(batch) & CONTROL_BIT) !== 0) continue;
      for (const { offset } of iterateRecords(batch)) found.push(offset);
    }
  }
  return found;
}

export async function runCompactedCases(
  client: InteropClient,
  topics: readonly CompactedTopic[],
  { cluster, results }: { readonly cluster: ClusterProcesses; readonly results: Results },
): Promise<void> {
  for (const { topic, offsets } of topics) {
    await results.try(`${client.name} reads a compacted topic, ${topic}, to its end`, async () => {
      const beganMs = performance.now();
      const before = await fetchesOf(cluster);
      const found = await client.call('readToEnd', { topic, end: RECORDS, count: offsets.length });
      const fetches = (await fetchesOf(cluster)) - before;
      const wrong = found.find((offset, at) => offset !== offsets[at]);
      assert.equal(wrong, undefined, `it got offset ${wrong}`);
      assert.equal(found.length, offsets.length);
      const longPolls = (performance.now() - beganMs) / LONG_POLL_MS;
      assert.ok(fetches <= FETCHES_SPARE + longPolls, `it took ${fetches} fetches`);
      return `${found.length} records, ${fetches} fetches`;
    });
  }
}

/** Returns the total number of Kafka Fetch requests that the brokers have received so far. */
async function fetchesOf({ places }: ClusterProcesses): Promise<number> {
  const counts = places.map(async ({ host, httpPort }) => {
    const metrics = await (await fetch(`http://${host}:${httpPort}/metrics`)).text();
    const [, count = '0'] =
      /^flotilla_kafka_requests_total\{.*api="Fetch".*\} (\d+)/m.exec(metrics) ?? [];
    return Number(count);
  });
  return (await Promise.all(counts)).reduce((sum, count) => sum + count, 0);
}
