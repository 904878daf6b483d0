/** Many producers write to slow disks, while a follower catches up and readers replay. */
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Kafka, logLevel } from 'kafkajs';
import { SlowDisk } from '../../../bench/systems/slow-disk.ts';
import { Kafka as Flotilla } from '../../../src/client/index.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';
import { countRecords, fill, recordsOf, VALUE_BYTES } from './fill.ts';
import type { MemoryCase } from './limited-cluster.ts';

const BACKLOG = { topic: 'history', partitions: 12, batchesEach: 20 };
const TOPIC = 'import';
const PRODUCERS_EACH = 30;
const SENDS_EACH = 10;
const MESSAGES = Array.from({ length: 9 }, () => ({ value: Buffer.alloc(VALUE_BYTES, 120) }));
const READERS = 4;
const SYNC_MS = 200;

let disk: SlowDisk;

export const bulkImport: MemoryCase = {
  options: () => {
    const directory = mkdtempSync(join(tmpdir(), 'flotilla-slow-disk-'));
    process.once('exit', () => rmSync(directory, { recursive: true }));
    disk = new SlowDisk(directory, 'all');
    return { wrapper: disk.wrapper };
  },
  run: async (cluster) => {
    await cluster.createTopic(TOPIC, BACKLOG.partitions);
    await cluster.createTopic(BACKLOG.topic, BACKLOG.partitions);
    await cluster.stopBroker(3);
    await fill(cluster, BACKLOG);
    disk.setSyncMs(SYNC_MS);
    cluster.startBroker(3);
    const write = async (_: unknown, at: number): Promise<void> => {
      const clientId = `import-${at}`;
      const producer =
        at < PRODUCERS_EACH
          ? new Kafka({
              clientId,
              brokers: cluster.kafkaAddresses,
              logLevel: logLevel.NOTHING,
              connectionTimeout: WAIT_MS_MAX,
            }).producer({ idempotent: true })
          : new Flotilla({ clientId, brokers: cluster.urls, logLevel: 0 }).producer();
      await producer.connect();
      for (let send = 0; send < SENDS_EACH; send += 1) {
        await producer.send({ topic: TOPIC, messages: MESSAGES });
      }
      await producer.disconnect();
    };
    const replay = async (): Promise<void> =>
      assert.equal(await countRecords(cluster.urls, BACKLOG.topic), recordsOf(BACKLOG));
    await Promise.all([
      ...Array.from({ length: 2 * PRODUCERS_EACH }, write),
      ...Array.from({ length: READERS }, replay),
    ]);
    assert.ok(disk.delayedSyncs() > 0, 'no sync was delayed');
    await cluster.waitHealthy();
    const sent = 2 * PRODUCERS_EACH * SENDS_EACH * MESSAGES.length;
    assert.equal(await countRecords(cluster.urls, TOPIC), sent);
    return `${2 * PRODUCERS_EACH} producers stored all ${sent} records with syncs of ${SYNC_MS} ms, while a follower caught up and ${READERS} readers replayed ${recordsOf(BACKLOG)}`;
  },
};
