/**
 * A workload on a keyed topic that each replica compacts on its own schedule. Compaction removes
 * either individual records or whole batches, which leaves offset gaps. As a result, joins,
 * catch-up, truncation and leader changes are all tested with replicas whose logs have different
 * gaps.
 */
import type { Broker } from '../../broker/broker.ts';
import { isBefore, ORIGIN, type Position } from '../../model/log-position.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import type { Replica } from '../../partition/replica.ts';
import { DiskFault } from '../../platform/disk.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import { keepRecords } from '../../record/key-filter.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { LogDamage, type BatchFilter, type Log } from '../../storage/log.ts';
import { keyedRecordsOf, type KeyedRecord } from '../checkers/last-values.ts';
import type { WatchedPartition } from '../checkers/synced-disks.ts';
import type { SimRandom } from '../sim-random.ts';
import { toleratedProblemsOf } from './tolerated-problems.ts';
import { TABLE } from './plan.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from './shared-simulation-state.ts';

const KEYS = 12;
const SEGMENT_BYTES = 1500;
const READ_BYTES = 4000;
const PRODUCE_TIMEOUT_MS = 2000;
const ANSWER_MS_MAX = 9000;
const AGREED_MS_MAX = 5000;

export function createTable(world: SwarmWorld): Promise<WatchedPartition> {
  return createTableWith(world, { 'segment.bytes': String(SEGMENT_BYTES), 'retention.ms': '-1' });
}

export async function createTableWith(
  { fleet, checks }: SwarmWorld,
  configs: Readonly<Record<string, string>>,
): Promise<WatchedPartition> {
  const request = { name: TABLE, partitionCount: 1, replicationFactor: 3, configs };
  const { topicId } = await fleet.broker(1).createTopic(request);
  const id = { topicId, partition: 0 };
  const partition = { key: partitionKey(id), id, topic: TABLE };
  checks.raft.logMatching.compacted.add(partition.key);
  return partition;
}

export async function writeTable(world: SwarmWorld, table: WatchedPartition): Promise<void> {
  const random = world.simulation.random('swarm/table-writer');
  for (let n = 0; !world.isOver; n += 1) {
    const broker = world.fleet.pick(random);
    if (broker !== undefined) {
      const sent = send(world, broker, { table, random, n });
      await within(
        world,
        sent.catch((error: unknown) => noteBroken(world, error)),
        ANSWER_MS_MAX,
      );
    }
    await pause(world, world.pace * random.integer(5, 60));
  }
}

async function send(
  { checks, fleet }: SwarmWorld,
  broker: Broker,
  { table, random, n }: { table: WatchedPartition; random: SimRandom; n: number },
): Promise<void> {
  const encoder = new TextEncoder();
  const builder = new BatchBuilder();
  const records = Array.from({ length: random.integer(1, 3) }, (_, at) => {
    const key = `k${random.integer(10, 9 + KEYS)}`;
    const value = `t-${n}-${at}-`.padEnd(random.integer(10, 150), 'x');
    checks.lastValues.sending(key, value);
    builder.append({ key: encoder.encode(key), value: encoder.encode(value), timestampMs: 1000 });
    return { key, value };
  });
  try {
    const { baseOffset } = await broker.produce({
      topic: TABLE,
      partition: 0,
      acks: -1,
      timeoutMs: PRODUCE_TIMEOUT_MS,
      records: builder.finish(),
    });
    for (const [at, record] of records.entries()) {
      checks.lastValues.told(table, fleet.ids, { ...record, offset: baseOffset + at });
    }
  } catch (error) {
    checkRefusal(error, 'produce with keys');
  }
}

/**
 * Compacts one randomly chosen replica at a time, so that compaction progresses differently on each
 * replica.
 */
export async function compactTables(world: SwarmWorld, table: WatchedPartition): Promise<void> {
  const random = world.simulation.random('swarm/compaction');
  const busy = new WeakSet<Log>();
  while (!world.isOver) {
    await pause(world, random.integer(50, 500));
    const { up } = world.fleet;
    if (up.length === 0) continue;
    const replica = world.fleet.replica(
      up[random.integer(0, up.length - 1)]!,
      partitionKey(table.id),
    );
    if (replica === undefined || busy.has(replica.log)) continue;
    busy.add(replica.log);
    const compacting = compact(replica, random).then(
      () => busy.delete(replica.log),
      (error: unknown) => {
        busy.delete(replica.log);
        if (!(error instanceof DiskFault) && !(error instanceof LogDamage))
          noteBroken(world, error);
      },
    );
    await within(world, compacting, 1000);
  }
}

async function compact({ log, raft }: Replica, random: SimRandom): Promise<void> {
  const committed = raft.commitIndex;
  const newest = new Map<string, number>();
  for (const { key, offset } of await readAll(log, committed)) newest.set(key, offset);
  let from = ORIGIN;
  for (let stretches = random.integer(1, 4); stretches > 0; stretches -= 1) {
    const range = log.rewriter.next(from, committed);
    if (range === undefined) return;
    const end = random.chance(0.7)
      ? await log.rewriter.rewrite(range, withoutOld(newest, random))
      : log.rewriter.closed.find(({ to }) => isBefore(range.from, to))?.to;
    if (end === undefined) return;
    from = end;
  }
}

/** Removes some old values, but never the last value of a key. */
function withoutOld(newest: ReadonlyMap<string, number>, random: SimRandom): BatchFilter {
  const encoder = new TextEncoder();
  return (batch) => {
    if (random.chance(0.2)) return batch;
    const last = keyedRecordsOf([batch]).filter(({ key, offset }) => newest.get(key)! <= offset);
    if (last.length === 0 && random.chance(0.8)) return undefined;
    return keepRecords(
      batch,
      last.map(({ key }) => ({ bytes: encoder.encode(key), isExact: false })),
    );
  };
}

/** Reads all records from the log start offset up to the given position. */
async function readAll(log: Log, { nextOffset: end }: Position): Promise<KeyedRecord[]> {
  const records: KeyedRecord[] = [];
  for (let at = log.logStartOffset; at < end;) {
    const batches = await log.readBatches(at, end, READ_BYTES);
    if (batches.length === 0) break;
    records.push(...keyedRecordsOf(batches));
    at = endOffsetOf(batches.at(-1)!);
  }
  return records;
}

export async function checkTables(world: SwarmWorld, table: WatchedPartition): Promise<void> {
  world.checks.lastValues.compare(await readReplicas(world, table));
}

/**
 * Waits until all replicas have the same high watermark, then reads them. Returns a map from each
 * broker id to the records in that broker's replica.
 */
export async function readReplicas(
  world: SwarmWorld,
  table: WatchedPartition,
): Promise<Map<number, readonly KeyedRecord[]>> {
  const { fleet, checks, simulation } = world;
  const startedMs = simulation.now;
  for (;;) {
    const replicas = fleet.up.flatMap((id) => {
      const replica = fleet.replica(id, partitionKey(table.id));
      if (replica === undefined || toleratedProblemsOf(world).hasFailed(id, table.topic, 0))
        return [];
      return [{ id, replica }];
    });
    const ends = new Set(replicas.map(({ replica }) => replica.highWatermark));
    const problem =
      ends.size > 1 ? `replicas of ${table.topic} end at ${[...ends].join(', ')}` : undefined;
    const waitedMs = simulation.now - startedMs;
    checks.liveness.waited('of one length', waitedMs, { ms: AGREED_MS_MAX, problem });
    if (problem === undefined) {
      const read = new Map<number, readonly KeyedRecord[]>();
      for (const { id, replica } of replicas) {
        read.set(id, await readAll(replica.log, replica.commitIndex));
      }
      return read;
    }
    await pause(world, 50);
  }
}
