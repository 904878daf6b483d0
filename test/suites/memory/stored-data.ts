/** Background work on much data: compaction, the archive, and many partitions. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { partitionSizes } from '../../../src/broker/admin-operations/describe-topic-sizes.ts';
import { Kafka } from '../../../src/client/index.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { countRecords, fill, recordsOf } from './fill.ts';
import type { MemoryCase } from './limited-cluster.ts';

const KEYS = 5_000_000;
/** These keys get a second record, so the first is gone when compaction has covered all keys. */
const REWRITTEN = 100_000;
const BATCH_KEYS = 20_000;

export const compaction: MemoryCase = {
  run: async (cluster) => {
    const tp = { topic: 'table', partition: 0 };
    await cluster.createTopic(tp.topic, 1, { 'segment.bytes': String(2 ** 23) });
    const client = await cluster.client();
    const write = async (first: number, count: number, value: Buffer): Promise<void> => {
      for (let base = first; base < first + count; base += BATCH_KEYS) {
        const builder = new BatchBuilder();
        for (let key = base; key < base + BATCH_KEYS; key += 1) {
          builder.append({ key: Buffer.from(String(key)), value, timestampMs: Date.now() });
        }
        await client.produce({ ...tp, acks: -1, timeoutMs: 120_000, records: builder.finish() });
      }
    };
    await write(0, KEYS, Buffer.from('old'));
    await write(0, REWRITTEN, Buffer.from('new'));
    // These fill a segment, because compaction leaves out the active one.
    const fillers = 15 * BATCH_KEYS;
    await write(KEYS, fillers, Buffer.alloc(25));
    await client.alterTopicConfig(tp.topic, { 'cleanup.policy': 'compact' });
    await using kafka = new Kafka({ brokers: cluster.urls, logLevel: 0 });
    const read = () => kafka.read(tp.topic, { since: 'beginning', until: 'now' });
    await cluster.until('the rewritten keys are compacted', async () => {
      for await (const { offset } of read()) return Number(offset) >= REWRITTEN;
      return false;
    });
    let count = 0;
    for await (const _ of read()) count += 1;
    assert.equal(count, KEYS + fillers);
    return `all ${count} keys remain after compaction`;
  },
};

const TIERED = {
  topic: 'tiered',
  partitions: 12,
  batchesEach: 40,
  configs: {
    'remote.storage.enable': 'true',
    'local.retention.bytes': '1',
    'segment.bytes': String(2 ** 22),
  },
};
const TIERED_READERS = 4;

export const archive: MemoryCase = {
  options: () => {
    const directory = mkdtempSync(join(tmpdir(), 'flotilla-archive-'));
    process.once('exit', () => rmSync(directory, { recursive: true }));
    return { settings: { 'remote.storage.url': pathToFileURL(directory).href } };
  },
  run: async (cluster) => {
    await fill(cluster, TIERED);
    await cluster.until('half of the records are only in the archive', async () => {
      const { sizes } = await cluster.ask((client) => partitionSizes(client, TIERED.topic));
      const isTiered = sizes.every(({ sizeBytes }) => sizeBytes < (TIERED.batchesEach * 1e6) / 2);
      return sizes.length === TIERED.partitions && isTiered;
    });
    const read = async (): Promise<void> =>
      assert.equal(await countRecords(cluster.urls, TIERED.topic), recordsOf(TIERED));
    await Promise.all(Array.from({ length: TIERED_READERS }, read));
    return `${TIERED_READERS} readers got all ${recordsOf(TIERED)} records, most of them from the archive`;
  },
};

const TOPICS = ['many-1', 'many-2'];
const PARTITIONS_EACH = 1000;
const ROUNDS = 10;

export const manyPartitions: MemoryCase = {
  run: async (cluster, { elections }) => {
    await using kafka = new Kafka({ brokers: cluster.urls, logLevel: 0 });
    const producer = kafka.producer();
    await producer.connect();
    const value = Buffer.alloc(5000, 120);
    const messages = Array.from({ length: PARTITIONS_EACH }, (_, partition) => ({
      partition,
      value,
    }));
    await elections.whileOpening(async () => {
      for (const topic of TOPICS) await cluster.createTopic(topic, PARTITIONS_EACH);
    });
    for (let round = 0; round < ROUNDS; round += 1) {
      await Promise.all(TOPICS.map((topic) => producer.send({ topic, messages })));
    }
    await elections.whileOpening(async () => {
      await cluster.kill9All();
      cluster.startAll();
      await cluster.waitReady();
      await cluster.waitLed();
    });
    for (const topic of TOPICS) {
      assert.equal(await countRecords(cluster.urls, topic), ROUNDS * PARTITIONS_EACH);
    }
    return `${TOPICS.length * PARTITIONS_EACH} partitions keep all of their records when all brokers are killed`;
  },
};
