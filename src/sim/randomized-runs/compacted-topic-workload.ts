/**
 * A workload on a compacted topic, whose keys are written and deleted repeatedly. The producer is
 * idempotent, and retries each batch until it is acknowledged, even if compaction has removed the
 * records of an earlier attempt.
 */
import type { Broker } from '../../broker/broker.ts';
import { BrokerError } from '../../model/errors.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import type { WatchedPartition } from '../checkers/synced-disks.ts';
import type { SimRandom } from '../sim-random.ts';
import { ShortLivedKeys, type TableRecord } from './short-lived-keys.ts';
import { TABLE } from './plan.ts';
import { createTableWith } from './compaction-workload.ts';
import { checkRefusal, pause, within, type SwarmWorld } from './shared-simulation-state.ts';

const KEYS = 12;
const DELETION_CHANCE = 0.3;
const PRODUCE_TIMEOUT_MS = 2000;
const ANSWER_MS_MAX = 3000;
const VALUE_BYTES_MAX = 150;
/**
 * The minimum and maximum segment size for the `bad-blocks` scenario, which corrupts disk blocks. A
 * segment must be large enough to span several blocks, but small enough to fill up during a short
 * run.
 */
const LARGE_SEGMENT_BYTES = [10_000, 24_000] as const;
const LARGE_VALUE_BYTES_MAX = 1600;
/**
 * In the `bad-blocks` scenario, this producer's pauses are multiplied by this factor rather than by
 * `world.pace`, which slows down the other clients. The producer must keep filling segments, so
 * that there are closed segments to corrupt.
 */
const BAD_BLOCKS_PACE = 2;

/**
 * Random broker settings for compaction. The dedupe buffer is often deliberately too small to hold
 * all keys.
 */
export function compactionSettings(random: SimRandom): Readonly<Record<string, number>> {
  return {
    'log.cleaner.backoff.ms': random.integer(50, 1000),
    'log.cleaner.dedupe.buffer.size': 24 * random.integer(2, 30),
  };
}

export function createCompacted(world: SwarmWorld): Promise<WatchedPartition> {
  const random = world.simulation.random('swarm/compacted');
  const configs = compactedConfigs(random);
  if (world.plan.scenario !== 'bad-blocks') return createTableWith(world, configs);
  const segmentBytes = random.integer(...LARGE_SEGMENT_BYTES);
  return createTableWith(world, { ...configs, 'segment.bytes': String(segmentBytes) });
}

export function compactedConfigs(random: SimRandom): Readonly<Record<string, string>> {
  return {
    'cleanup.policy': random.chance(0.2) ? 'compact,delete' : 'compact',
    'retention.ms': '-1',
    'segment.bytes': String(random.integer(1024, 5000)),
    'min.cleanable.dirty.ratio': String(random.integer(0, 50) / 100),
    'min.compaction.lag.ms': random.chance(0.3) ? String(random.integer(1, 2000)) : '0',
    'max.compaction.lag.ms': String(random.integer(2000, 10_000)),
    'delete.retention.ms': String(random.integer(0, 3000)),
  };
}

export async function writeCompacted(world: SwarmWorld, table: WatchedPartition): Promise<void> {
  const random = world.simulation.random('swarm/table-writer');
  const producerId = await takeProducerId(world, random);
  if (producerId === undefined) return;
  const passing = new ShortLivedKeys(random);
  const hasBadBlocks = world.plan.scenario === 'bad-blocks';
  const valueBytesMax = hasBadBlocks ? LARGE_VALUE_BYTES_MAX : VALUE_BYTES_MAX;
  let baseSequence = 0;
  for (let n = 0; !world.isOver; n += 1) {
    const records = [...drawRecords(random, n, valueBytesMax), ...passing.next()];
    const builder = new BatchBuilder({ producer: { id: producerId, epoch: 0, baseSequence } });
    const encoder = new TextEncoder();
    for (const { key, value } of records) {
      world.checks.lastValues.sending(key, value);
      builder.append({
        key: encoder.encode(key),
        value: value === null ? null : encoder.encode(value),
        timestampMs: Math.floor(world.simulation.now),
      });
    }
    const batch = builder.finish();
    const baseOffset = await sendUntilWritten(world, random, batch);
    if (baseOffset === undefined) return;
    for (const [at, record] of records.entries()) {
      world.checks.lastValues.told(table, world.fleet.ids, { ...record, offset: baseOffset + at });
    }
    baseSequence += records.length;
    const pace = hasBadBlocks && !world.isRepairing ? BAD_BLOCKS_PACE : world.pace;
    await pause(world, pace * random.integer(5, 60));
  }
}

function drawRecords(random: SimRandom, n: number, valueBytesMax: number): TableRecord[] {
  return Array.from({ length: random.integer(1, 3) }, (_, at) => ({
    key: `k${random.integer(10, 9 + KEYS)}`,
    value: random.chance(DELETION_CHANCE)
      ? null
      : `t-${n}-${at}-`.padEnd(random.integer(10, valueBytesMax), 'x'),
  }));
}

/**
 * Sends a batch and retries until it is acknowledged. Returns its base offset, or undefined if the
 * simulation run ends first.
 */
async function sendUntilWritten(
  world: SwarmWorld,
  random: SimRandom,
  batch: Uint8Array,
): Promise<number | undefined> {
  while (!world.isOver) {
    const broker = world.fleet.pick(random);
    const sent = broker && within(world, send(broker, batch.slice()), ANSWER_MS_MAX);
    const baseOffset = await sent;
    if (baseOffset !== undefined) return baseOffset;
    await pause(world, random.integer(5, 200));
  }
  return undefined;
}

async function send(broker: Broker, records: Uint8Array): Promise<number | undefined> {
  try {
    const { baseOffset } = await broker.produce({
      topic: TABLE,
      partition: 0,
      acks: -1,
      timeoutMs: PRODUCE_TIMEOUT_MS,
      records,
    });
    return baseOffset;
  } catch (error) {
    checkRefusal(error, 'produce with a sequence');
    return undefined;
  }
}

async function takeProducerId(world: SwarmWorld, random: SimRandom): Promise<number | undefined> {
  while (!world.isOver) {
    const asked = world.fleet.pick(random)?.initProducerId();
    const answer = asked?.catch((error: unknown) => {
      if (!(error instanceof BrokerError)) throw error;
    });
    const identity = await (answer && within(world, answer, ANSWER_MS_MAX));
    if (identity !== undefined) return identity.producerId;
    await pause(world, 100);
  }
  return undefined;
}
