/**
 * The clients of a simulation run with transactions. Producers fence each other by reusing the same
 * transactional ids, consumers read the records, and one task keeps transferring partition
 * leadership.
 */
import { nodeId } from '../../../model/ids.ts';
import { GROUPS_TOPIC, TRANSACTIONS_TOPIC } from '../../../model/topic-partition.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from '../shared-simulation-state.ts';
import { SwarmProducer } from './swarm-producer.ts';
import { readForEver, watchOffsets } from './readers.ts';
import { TRANSACTIONAL_IDS, writtenPartitions } from './topics.ts';

/**
 * The minimum and maximum time until a new producer takes over the transactional id from a producer
 * that is still running.
 */
const TAKEOVER_MS = [300, 10_000] as const;

export function transactionClients(world: SwarmWorld): Promise<void>[] {
  return [
    ...TRANSACTIONAL_IDS.map((id) => produceForEver(world, id)),
    ...writtenPartitions(world.plan).map((tp) => readForEver(world, tp)),
    watchOffsets(world),
    moveLeaders(world),
  ];
}

async function produceForEver(world: SwarmWorld, transactionalId: string): Promise<void> {
  const random = world.simulation.random(`swarm/transactions-${transactionalId}`);
  const started: Promise<void>[] = [];
  while (!world.isOver) {
    const running = new SwarmProducer(world, transactionalId, random)
      .run()
      .catch((error: unknown) => noteBroken(world, error));
    started.push(running);
    const hasEnded = await within(
      world,
      running.then(() => true),
      random.integer(...TAKEOVER_MS),
    );
    if (!hasEnded || world.isOver) continue;
    // Vary the pause, so that a transaction that the producer left open is sometimes ended by its
    // timeout, and sometimes by the next producer.
    await pause(world, random.integer(1, random.chance(0.3) ? 2000 : 100));
  }
  await Promise.all(started);
}

/**
 * Moves leaders often. A run has only a few faults, and the extra leader changes interrupt
 * transactions at many different steps.
 */
export async function moveLeaders(world: SwarmWorld): Promise<void> {
  const { fleet, plan, simulation } = world;
  const random = simulation.random('swarm/transaction-leaders');
  const partitions = [
    ...writtenPartitions(plan),
    ...[TRANSACTIONS_TOPIC, TRANSACTIONS_TOPIC, GROUPS_TOPIC].map((topic) => ({
      topic,
      partition: 0,
    })),
  ];
  while (!world.isRepairing) {
    const tp = partitions[random.integer(0, partitions.length - 1)]!;
    fleet
      .pick(random)
      ?.transferLeadership(tp, nodeId(random.integer(1, plan.brokers)))
      .catch((error: unknown) => checkRefusal(error, 'transfer'))
      .catch((error: unknown) => noteBroken(world, error));
    await pause(world, random.integer(50, 1000));
  }
}
