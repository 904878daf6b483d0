/**
 * A Kafka producer runs transactions while the network delays its requests and the transaction
 * coordinator moves between brokers.
 */
import { readForEver } from '../transactions/readers.ts';
import { moveLeaders } from '../transactions/workload.ts';
import { OUTPUT_PARTITIONS } from '../transactions/topics.ts';
import type { SwarmWorld } from '../shared-simulation-state.ts';
import { KafkaProducer } from './kafka-producer.ts';
import type { Scenario } from './fault-scenario-interface.ts';

export function createDelayedRequests(world: SwarmWorld): Scenario {
  return {
    // Only one of the two output partitions needs a consumer, because the checks at the end of the
    // run read every replica of both.
    start: () => [produce(world), readForEver(world, OUTPUT_PARTITIONS[0]!), moveLeaders(world)],
  };
}

/**
 * Runs one producer at a time until the fault injection ends. When a producer fails, starts a new
 * one, as an application would.
 */
async function produce(world: SwarmWorld): Promise<void> {
  const random = world.simulation.random('swarm/kafka-producer');
  while (!world.isRepairing) await new KafkaProducer(world, random).run();
}
