/**
 * A compacted partition with one deleted key, on simulated brokers. The test controls when each
 * replica compacts.
 */
import { expect } from 'vitest';
import { SipHash, SIP_KEY_BYTES } from '../../src/base/sip-hash.ts';
import { listMoves } from '../../src/broker/admin-operation-registry.ts';
import { nodeId } from '../../src/model/ids.ts';
import { partitionKey, type PartitionId } from '../../src/model/topic-partition.ts';
import { CompactionPass } from '../../src/partition/compaction/compaction-pass.ts';
import { CompactionThrottle } from '../../src/partition/compaction/compaction-throttle.ts';
import type { Replica } from '../../src/partition/replica.ts';
import type { Clock } from '../../src/platform/clock.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';
import { iterateRecords } from '../../src/record/iterate-records.ts';
import { endOffsetOf } from '../../src/storage/reading/find-timestamp.ts';
import { LogDamage } from '../../src/storage/log.ts';
import { pause, type World } from './sim-broker.ts';

const TABLE = 'table';
export const TABLE_DIRECTORY = `/data/${TABLE}-0`;
export const DELETED = 'deleted';
/**
 * The options for the simulated cluster. The shared write-ahead journal is disabled, so writes go
 * straight to the segment files. Compaction runs only when a test triggers it.
 */
export const TABLE_WORLD = {
  brokers: 3,
  settings: { 'journal.bytes': 0, 'log.cleaner.backoff.ms': 1e9 },
  limits: { host: { cleanEndsMs: 200 }, swapIntervalMs: 50 },
};
const TIMEOUT_MS = 5000;
/**
 * How long to wait after a compaction, so that the replicas learn how far all of them have
 * compacted. This allows for several rounds of polling.
 */
const AGREED_MS = 1000;

export class Table {
  private readonly world: World;
  private readonly name: string;
  private readonly id: PartitionId;
  private filled = 0;

  private constructor(world: World, name: string, id: PartitionId) {
    this.world = world;
    this.name = name;
    this.id = id;
  }

  static async create(
    world: World,
    replicas: readonly number[],
    { name = TABLE, policy = 'compact' } = {},
  ): Promise<Table> {
    const configs = {
      'cleanup.policy': policy,
      'segment.bytes': '2048',
    };
    const { topicId } = await world.cluster
      .broker(replicas[0]!)
      .createTopic({ name, placed: [replicas], configs });
    return new Table(world, name, { topicId, partition: 0 });
  }

  replica(id: number): Replica | undefined {
    return this.world.cluster.replica(id, partitionKey(this.id));
  }

  /** Produces a batch that contains a single record. */
  async write(key: string, value: string | null): Promise<void> {
    const encoder = new TextEncoder();
    const builder = new BatchBuilder();
    const bytes = value === null ? null : encoder.encode(value);
    builder.append({ key: encoder.encode(key), value: bytes, timestampMs: 1000 });
    const request = { topic: this.name, partition: 0, acks: -1 as const, timeoutMs: TIMEOUT_MS };
    await this.someBroker.produce({ ...request, records: builder.finish() });
  }

  /** Writes `count` unique keys. */
  async fill(count: number): Promise<void> {
    for (let n = 0; n < count; n += 1) {
      this.filled += 1;
      await this.write(`key ${this.filled}`, 'x'.repeat(100));
    }
  }

  /**
   * Runs compaction on the given brokers. After the first pass, it waits for the brokers to learn
   * each other's compaction progress, and then runs two more passes.
   */
  async compact(ids: readonly number[]): Promise<void> {
    const { simulation } = this.world;
    const pass = (id: number) => compact(this.replica(id)!, simulation.clock(`broker-${id}`));
    await Promise.all(ids.map(pass));
    await pause(simulation, AGREED_MS);
    // One pass sets the delete horizons, and the next one removes the tombstones.
    await Promise.all(ids.map(pass));
    await Promise.all(ids.map(pass));
  }

  /**
   * Corrupts the first segment of broker `id`'s replica by overwriting the whole file with garbage.
   */
  async damage(id: number): Promise<void> {
    const disk = this.world.simulation.disk(`broker-${id}`);
    const path = `${TABLE_DIRECTORY}/${'0'.repeat(20)}.log`;
    const file = await disk.open(path, 'write');
    await file.write(0, [new Uint8Array(await file.size()).fill(7)]);
    await file.sync();
    await file.close();
  }

  /** Waits for the broker to repair the damage from another replica. */
  async repair(id: number): Promise<void> {
    const { log, repairs } = this.replica(id)!;
    try {
      await log.readEntries(log.base.position, log.lastPosition);
      expect.unreachable();
    } catch (error) {
      if (!(error instanceof LogDamage)) throw error;
      expect(await repairs.found(error)).toBe(true);
    }
  }

  /** Waits until the replicas on these brokers have the same high watermark. */
  async agree(ids: readonly number[]): Promise<void> {
    for (let waited = 0; ; waited += 1) {
      const ends = new Set(ids.map((id) => this.replica(id)?.highWatermark));
      if (ends.size === 1 && !ends.has(undefined)) return;
      expect(waited).toBeLessThan(600);
      await pause(this.world.simulation, 100);
    }
  }

  async lead(id: number): Promise<void> {
    const partition = { topic: this.name, partition: 0 };
    while ((await this.someBroker.ask(listMoves, {})).length > 0) {
      await pause(this.world.simulation, 100);
    }
    await this.world.cluster.broker(id).transferLeadership(partition, nodeId(id));
    while (this.replica(id)?.isServing !== true) await pause(this.world.simulation, 20);
  }

  /**
   * Returns the latest value of the deleted key in this replica's log. The result is null if the
   * latest record is a tombstone, and undefined if no record has that key.
   */
  async valueOn(id: number): Promise<string | null | undefined> {
    const replica = this.replica(id);
    return replica && (await newestOf(replica)).get(DELETED);
  }

  private get someBroker(): ReturnType<World['cluster']['broker']> {
    const { cluster } = this.world;
    return cluster.broker(cluster.ids.find((id) => cluster.isRunning(id))!);
  }
}

async function newestOf({ log, highWatermark }: Replica): Promise<Map<string, string | null>> {
  const newest = new Map<string, string | null>();
  const decoder = new TextDecoder();
  for (let at = log.logStartOffset; at < highWatermark;) {
    const batches = await log.readBatches(at, highWatermark, 1 << 20);
    if (batches.length === 0) break;
    for (const record of batches.flatMap((batch) => [...iterateRecords(batch)])) {
      const value = record.value === null ? null : decoder.decode(record.value);
      newest.set(decoder.decode(record.key ?? undefined), value);
    }
    at = endOffsetOf(batches.at(-1)!);
  }
  return newest;
}

/** Compacts, removing tombstones as soon as no replica needs them. */
async function compact(replica: Replica, clock: Clock): Promise<void> {
  const { log } = replica;
  await log.rewriter.closeOpen();
  const options = { memoryBytes: 1 << 20, deleteRetentionMs: 0, batchBytesMax: 1 << 20 };
  const hash = new SipHash(new Uint8Array(SIP_KEY_BYTES));
  const rate = new CompactionThrottle(Infinity, clock);
  const time = {
    latestDate: () => Math.floor(clock.now()),
    ageOf: (dateMs: number) => clock.now() - dateMs,
  };
  const modules = { clock, time, hash, rate, shouldContinue: () => true };
  expect(await new CompactionPass(replica, options, modules).run(log.rewriter.closed)).toBe(true);
}
