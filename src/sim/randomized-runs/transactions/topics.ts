/**
 * The topics that the transactions of a simulation run write to, and the broker settings for such a
 * run.
 */
import { partitionKey, type TopicPartition } from '../../../model/topic-partition.ts';
import type { SimRandom } from '../../sim-random.ts';
import { compactedConfigs } from '../compacted-topic-workload.ts';
import { BALANCES, OUTPUTS, type SwarmPlan } from '../plan.ts';
import type { SwarmWorld } from '../shared-simulation-state.ts';

/**
 * The transactional ids that the simulated producers use. Each one is also the id of a consumer
 * group.
 */
export const TRANSACTIONAL_IDS = ['pay', 'ship'];
/** The partition for which the transactions commit consumer group offsets. */
export const INPUT = { topic: OUTPUTS, partition: 0 };
export const OUTPUT_PARTITIONS = [0, 1].map((partition) => ({ topic: OUTPUTS, partition }));
export const BALANCES_PARTITION = { topic: BALANCES, partition: 0 };

export function writtenPartitions({ hasCompaction }: SwarmPlan): readonly TopicPartition[] {
  return hasCompaction ? [...OUTPUT_PARTITIONS, BALANCES_PARTITION] : OUTPUT_PARTITIONS;
}

/** Uses small segments, so that the coordinators' logs are replaced by snapshots during a run. */
export function transactionSettings(random: SimRandom): Readonly<Record<string, number>> {
  return {
    'transaction.state.log.num.partitions': random.chance(0.25) ? 2 : 1,
    'transaction.state.log.segment.bytes': random.integer(1024, 8000),
    'offsets.topic.num.partitions': 1,
    'offsets.topic.segment.bytes': random.integer(1024, 8000),
  };
}

export async function createTransactionTopics(world: SwarmWorld): Promise<void> {
  const { plan, fleet, checks, simulation } = world;
  const { segmentBytes, retentionBytes = -1 } = plan;
  await fleet.broker(1).createTopic({
    name: OUTPUTS,
    partitionCount: OUTPUT_PARTITIONS.length,
    replicationFactor: 3,
    configs: {
      'segment.bytes': String(segmentBytes),
      'retention.ms': '-1',
      'retention.bytes': String(retentionBytes),
    },
  });
  if (!plan.hasCompaction) return;
  const { topicId } = await fleet.broker(1).createTopic({
    name: BALANCES,
    partitionCount: 1,
    replicationFactor: 3,
    configs: compactedConfigs(simulation.random('swarm/balances')),
  });
  checks.raft.logMatching.compacted.add(partitionKey({ topicId, partition: 0 }));
}
