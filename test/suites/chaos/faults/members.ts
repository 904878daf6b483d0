/** Moves replicas between brokers under client load, while other faults interrupt the moves. */
import { movePartitions } from '../../../../src/broker/admin-operation-registry.ts';
import { showTopicPartition } from '../../../../src/model/topic-partition.ts';
import { DONE, shuffled, type Fault } from './fault.ts';

const REPLICAS = 3;
const MOVED_MAX = 4;

export const move: Fault = {
  needs: [],
  goesWithOthers: true,
  begin: async ({ world: { cluster, topics }, random }) => {
    const described = await cluster.ask((client) => client.describeTopics(topics));
    const all = described.flatMap(({ name: topic, partitions }) =>
      partitions.map((_, partition) => ({ topic, partition })),
    );
    const moves = shuffled(random, all)
      .slice(0, random.integer(1, MOVED_MAX))
      .map((tp) => ({ ...tp, replicas: shuffled(random, cluster.nodeIds).slice(0, REPLICAS) }));
    await cluster.ask((client) => client.ask(movePartitions, { moves, reason: 'chaos' }));
    const shown = moves.map((one) => `${showTopicPartition(one)} to ${one.replicas.join(', ')}`);
    return { text: `moves ${shown.join('; ')}`, end: DONE };
  },
};
