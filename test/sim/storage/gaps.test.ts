// Goal: replication still works when compaction has removed different offsets from each replica's
// log. Such replicas can join a partition, catch up, become leader and serve reads.
// Method: simulated brokers. The test decides which records each replica removes.
import { expect, test } from 'vitest';
import { listMoves, movePartitions } from '../../../src/broker/admin-operation-registry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { ORIGIN } from '../../../src/model/log-position.ts';
import { partitionKey } from '../../../src/model/topic-partition.ts';
import type { Replica } from '../../../src/partition/replica.ts';
import { baseOffsetAt } from '../../../src/record/batch-header.ts';
import { endOffsetOf } from '../../../src/storage/reading/find-timestamp.ts';
import type { BatchFilter } from '../../../src/storage/log.ts';
import { compactWith } from '../../support/compaction.ts';
import { batchOf, inWorld, pause, type World } from '../../support/sim-broker.ts';

const TOPIC = 'table';
/**
 * Disables the shared write-ahead log (the journal), so that writes go directly to the segment
 * files.
 */
const SETTINGS = { 'journal.bytes': 0 };

/**
 * Returns a compaction filter that keeps only the batches whose base offset is a multiple of
 * `step`. Choose a divisor of 12, because the tests expect every replica to keep the offsets that
 * are multiples of 12.
 */
const every =
  (step: number): BatchFilter =>
  (batch) =>
    baseOffsetAt(batch) % step === 0 ? batch : undefined;

async function begin({ cluster }: World): Promise<(id: number) => Replica> {
  const configs = { 'segment.bytes': '1024', 'retention.ms': '-1' };
  const { topicId } = await cluster
    .broker(1)
    .createTopic({ name: TOPIC, placed: [[1, 2, 3]], configs });
  return (id) => cluster.replica(id, partitionKey({ topicId, partition: 0 }))!;
}

async function write({ cluster }: World, count: number, by = 1): Promise<void> {
  for (let n = 0; n < count; n += 1) {
    const records = batchOf('x'.repeat(100));
    await cluster
      .broker(by)
      .produce({ topic: TOPIC, partition: 0, acks: -1, records, timeoutMs: 5000 });
  }
}

async function gapsOf({ log, commitIndex }: Replica): Promise<number> {
  const entries = await log.readEntries(ORIGIN, commitIndex);
  return entries.filter(({ kind }) => kind === 'gap').length;
}

/**
 * Returns the offsets in a replica's log that are multiples of 12. Each replica is compacted
 * differently in these tests, but all of them keep those offsets.
 */
async function offsetsOf({ log, highWatermark }: Replica): Promise<number[]> {
  const offsets: number[] = [];
  for (let at = log.logStartOffset; at < highWatermark;) {
    const batches = await log.readBatches(at, highWatermark, 1 << 20);
    if (batches.length === 0) break;
    offsets.push(...batches.map((batch) => baseOffsetAt(batch)));
    at = endOffsetOf(batches.at(-1)!);
  }
  return offsets.filter((offset) => offset % 12 === 0);
}

/** Waits until the replicas on the brokers `ids` are all open and have the same high watermark. */
async function caughtUp(
  { simulation }: World,
  replica: (id: number) => Replica | undefined,
  ids: readonly number[],
): Promise<void> {
  const isBehind = (): boolean => {
    const ends = new Set(ids.map((id) => replica(id)?.highWatermark));
    return ends.size > 1 || ends.has(undefined);
  };
  for (let waited = 0; isBehind(); waited += 1) {
    expect(waited).toBeLessThan(600);
    await pause(simulation, 100);
  }
}

test('a replica that missed a compaction catches up, and can lead followers whose logs were compacted differently', async () => {
  await inWorld({ brokers: 3, settings: SETTINGS }, async (world) => {
    const { cluster } = world;
    const replica = await begin(world);
    await write(world, 20);
    await cluster.stopBroker(3);
    await write(world, 60);
    await compactWith(replica(1), every(4));
    await compactWith(replica(2), every(6));
    await cluster.startBroker(3);
    await caughtUp(world, replica, [1, 2, 3]);
    expect(await gapsOf(replica(3))).toBeGreaterThan(5);
    await cluster.broker(3).transferLeadership({ topic: TOPIC, partition: 0 }, nodeId(3));
    await write(world, 20, 3);
    await caughtUp(world, replica, [1, 2, 3]);
    const expected = [0, 12, 24, 36, 48, 60, 72, 84, 96];
    for (const id of [1, 2, 3]) expect(await offsetsOf(replica(id))).toEqual(expected);
  });
});

test('a new replica copies a compacted log with offset gaps, and can then become the leader', async () => {
  await inWorld({ brokers: 4, settings: SETTINGS }, async (world) => {
    const { cluster, simulation } = world;
    const replica = await begin(world);
    await write(world, 80);
    for (const id of [1, 2, 3]) await compactWith(replica(id), every(id * 2));
    await cluster.broker(1).ask(movePartitions, {
      moves: [{ topic: TOPIC, partition: 0, replicas: [4, 2, 3] }],
      reason: 'test',
    });
    while ((await cluster.broker(2).ask(listMoves, {})).length > 0) await pause(simulation, 100);
    expect(await gapsOf(replica(4))).toBeGreaterThan(5);
    await cluster.broker(4).transferLeadership({ topic: TOPIC, partition: 0 }, nodeId(4));
    await write(world, 20, 4);
    await caughtUp(world, replica, [2, 3, 4]);
    const expected = [0, 12, 24, 36, 48, 60, 72, 84, 96];
    for (const id of [2, 3, 4]) expect(await offsetsOf(replica(id))).toEqual(expected);
  });
});
