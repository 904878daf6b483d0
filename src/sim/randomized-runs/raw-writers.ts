/**
 * Writers that call brokers directly, without a client. Each batch is sent once, with acks 0, 1 or
 * all.
 */
import type { Acks } from '../../api/broker-api.ts';
import type { Broker } from '../../broker/broker.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import type { SimRandom } from '../sim-random.ts';
import { equalValue, rawValue } from './unique-record-values.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from './shared-simulation-state.ts';
import { hasOwnLoad, TOPIC, type SwarmPlan } from './plan.ts';

const PRODUCE_TIMEOUT_MS = 2000;
const ANSWER_MS_MAX = 9000;
/**
 * The probabilities that a batch is sent with acks=1 and with acks=0. The cluster is allowed to
 * lose such a batch, unless a consumer has already read it.
 */
const ACKS_1_CHANCE = 0.1;
const ACKS_0_CHANCE = 0.03;
/**
 * The factor by which the pause between two writes is multiplied if the run also has consumer
 * groups, a share group or a fault scenario. The longer pause leaves more CPU time for those
 * workloads.
 */
const BACKGROUND_PACE = 8;

export async function writeRaw(world: SwarmWorld, writer: number): Promise<void> {
  const random = world.simulation.random(`swarm/writer-${writer}`);
  for (let n = 0; !world.isOver; n += 1) {
    const broker = world.fleet.pick(random);
    if (broker === undefined) {
      await pause(world, 50);
      continue;
    }
    const values = drawValues(world.plan, [writer, n], random);
    const sent = send(world, broker, values, random).catch((error: unknown) =>
      noteBroken(world, error),
    );
    await within(world, sent, ANSWER_MS_MAX);
    const pace = Math.max(world.pace, hasOwnLoad(world.plan) ? BACKGROUND_PACE : 1);
    await pause(world, pace * random.integer(5, 35));
  }
}

function drawValues(
  { valueBytes }: SwarmPlan,
  [writer, n]: readonly [number, number],
  random: SimRandom,
): string[] {
  if (valueBytes !== undefined) return [equalValue(writer, n, valueBytes)];
  const count = random.integer(1, 3);
  return Array.from({ length: count }, (_, at) => rawValue(writer, n, at, random));
}

async function send(
  world: SwarmWorld,
  broker: Broker,
  values: readonly string[],
  random: SimRandom,
): Promise<void> {
  const partition = random.integer(0, world.plan.partitions - 1);
  await produce(world, broker, { partition, values, acks: drawAcks(random) });
}

/** Produces one batch. Returns false if the write was rejected or its outcome is unknown. */
async function produce(
  world: SwarmWorld,
  broker: Broker,
  { partition, values, acks }: { partition: number; values: readonly string[]; acks: Acks },
): Promise<boolean> {
  const history = world.histories[partition]!;
  const endWhenSent = history.acknowledgedEnd;
  history.sending(values);
  try {
    const { baseOffset } = await broker.produce({
      topic: TOPIC,
      partition,
      acks,
      records: batchOf(values),
      timeoutMs: PRODUCE_TIMEOUT_MS,
    });
    if (acks === -1) history.acknowledged(baseOffset, values, endWhenSent);
    return true;
  } catch (error) {
    checkRefusal(error, 'produce');
    return false;
  }
}

/** Writes one record with acks=all, to test whether a partition accepts writes. */
export function writeOnce(
  world: SwarmWorld,
  broker: Broker,
  { partition, writer }: { partition: number; writer: number },
): Promise<boolean> {
  const random = world.simulation.random(`swarm/writer-${writer}`);
  const values = [rawValue(writer, world.simulation.now, partition, random)];
  return produce(world, broker, { partition, values, acks: -1 });
}

function drawAcks(random: SimRandom): Acks {
  if (random.chance(ACKS_1_CHANCE)) return 1;
  return random.chance(ACKS_0_CHANCE) ? 0 : -1;
}

export function batchOf(values: readonly string[]): Uint8Array {
  const builder = new BatchBuilder();
  const encoder = new TextEncoder();
  for (const value of values) {
    builder.append({
      key: null,
      value: encoder.encode(value),
      timestampMs: 1000,
    });
  }
  return builder.finish();
}
