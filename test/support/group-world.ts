/** A simulated cluster with a topic and an active coordinator for one group. */
import { partitionForKey } from '../../src/cluster/coordinator/state-topic.ts';
import { GROUPS_TOPIC } from '../../src/model/topic-partition.ts';
import type { Replica } from '../../src/partition/replica.ts';
import { committedOffset, persistently } from './group-member.ts';
import { pause, type World } from './sim-broker.ts';

export const TOPIC = 'orders';
export const GROUP = 'billing';

/** Creates the topic and waits for GROUP's coordinator to become active. */
export async function withCoordinator({ simulation, cluster }: World): Promise<number> {
  const replicationFactor = Math.min(3, cluster.ids.length);
  await cluster.broker(1).createTopic({ name: TOPIC, partitionCount: 4, replicationFactor });
  const found = await cluster.broker(1).findCoordinator(GROUP);
  await persistently(
    () => committedOffset(cluster.broker(1), GROUP, TOPIC),
    (ms) => pause(simulation, ms),
  );
  await pause(simulation, 500);
  return found.nodeId;
}

/** Returns another group id that has the same coordinator. */
export function siblingOf(groupId: string): string {
  for (let number = 1; ; number += 1) {
    const name = `${groupId}-${number}`;
    if (partitionForKey(name, 6) === partitionForKey(groupId, 6)) return name;
  }
}

export function identityOf({ memberId, generationId }: { memberId: string; generationId: number }) {
  return { memberId, generationId };
}

export function groupsReplica({ cluster }: World, id: number): Replica {
  const { partition } = groupsPartition();
  const { replicas } = cluster.node(id);
  for (const replica of replicas.allReplicas()) {
    if (replica.options.name === `${GROUPS_TOPIC}/${partition}`) return replica;
  }
  throw new Error('no broker has a replica of the partition');
}

export function groupsPartition(): { topic: string; partition: number } {
  return { topic: GROUPS_TOPIC, partition: partitionForKey(GROUP, 6) };
}
