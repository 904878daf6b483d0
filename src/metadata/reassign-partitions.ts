import { BrokerError } from '../model/errors.ts';
import type { NodeId, Uuid } from '../model/ids.ts';
import { GROUPS_TOPIC, showTopicPartition } from '../model/topic-partition.ts';
import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import type { Topic } from './entities.ts';
import { unrecoveredBrokers } from './fenced-brokers.ts';
import type { MetadataImage } from './metadata-image.ts';
import { requireFormed } from './forming.ts';
import type { WantedMove } from './membership-requests.ts';
import { ratePart, targetOf, without } from './apply-reassignment-records.ts';
import type { TopicTargets } from './reassignment-codec.ts';
import { checkBrokerCapacity } from './partition-limits.ts';
import type { PartitionReplicas } from './replica-placement.ts';
import { assignmentError } from './manual-replica-assignment.ts';
import { DONE, type MetadataRequestOf } from './controller-requests.ts';

/**
 * The maximum number of moves per request. It keeps the request's metadata record below about 1 MB.
 */
export const MOVES_MAX = 20_000;
export const REASON_LENGTH_MAX = 200;

/** Starts all moves, or none if any is rejected. Moves that change nothing are omitted. */
export function movePartitions(
  image: MetadataImage,
  { moves, reason, rate, validateOnly }: MetadataRequestOf<'move-partitions'>,
  context: MetadataContext,
): MetadataDecision {
  requireFormed(image, 'Replicas can be moved');
  if (moves.length > MOVES_MAX) {
    throw new BrokerError(
      'POLICY_VIOLATION',
      `One request can move at most ${MOVES_MAX} partitions, not ${moves.length}; send several.`,
    );
  }
  if (reason.length > REASON_LENGTH_MAX) {
    throw new BrokerError(
      'INVALID_REQUEST',
      `The reason of a move can have at most ${REASON_LENGTH_MAX} characters.`,
    );
  }
  const seen = new Set<string>();
  const changed = new Map<Uuid, TopicTargets['partitions'][number][]>();
  const added: PartitionReplicas[] = [];
  for (const wanted of moves) {
    const name = showTopicPartition(wanted);
    const topic = topicOf(image, wanted);
    if (seen.has(name)) throw refuse(name, 'the request names it twice');
    seen.add(name);
    const { partition } = wanted;
    const target = newTarget(image, topic, wanted);
    const renewed = 'renew' in wanted ? [wanted.renew] : [];
    const move = topic.moved?.get(partition)?.move;
    const isSameRate = move === undefined || rate === undefined || rate === move.rate;
    if (renewed.length === 0 && isSameRate && isSameOrder(targetOf(topic, partition), target)) {
      continue;
    }
    const change = { partition, nodeIds: target.map(({ nodeId }) => nodeId), renewed };
    const others = changed.get(topic.topicId);
    if (others === undefined) changed.set(topic.topicId, [change]);
    else others.push(change);
    // A recovery needs the groups' offsets before it can give any other partition a leader.
    const isExempt = topic.name === GROUPS_TOPIC && unrecoveredBrokers(image).length > 0;
    if (!isExempt) added.push(without(target, topic.partitions[partition]!));
  }
  checkBrokerCapacity(image, added, context);
  if (validateOnly === true || changed.size === 0) return { response: DONE, records: [] };
  const topics: TopicTargets[] = Array.from(changed, ([topicId, partitions]) => {
    return { topicId, partitions };
  });
  return {
    response: DONE,
    records: [{ kind: 'moves-changed', reason, topics, ...ratePart(rate) }],
  };
}

/**
 * Returns the topic of the partition to move, or throws if there is no such partition. Internal
 * topics are included, because their replicas can be reassigned too.
 */
function topicOf(image: MetadataImage, wanted: WantedMove): Topic {
  const topic = image.topic(wanted.topic);
  if (topic?.partitions[wanted.partition] !== undefined) return topic;
  throw new BrokerError(
    'UNKNOWN_TOPIC_OR_PARTITION',
    `There is no partition ${showTopicPartition(wanted)} to reassign.`,
  );
}

function newTarget(image: MetadataImage, topic: Topic, wanted: WantedMove): PartitionReplicas {
  if ('cancel' in wanted) return origin(topic, wanted);
  if ('renew' in wanted) return renewedTarget(topic, wanted);
  return wantedTarget(image, topic, wanted);
}

/**
 * Validates a request to rebuild a replica that has lost its log, and returns the partition's
 * target replicas. Throws if the partition has only one replica, because the log must be copied
 * from another one.
 */
function renewedTarget(
  topic: Topic,
  wanted: Extract<WantedMove, { renew: unknown }>,
): PartitionReplicas {
  const target = targetOf(topic, wanted.partition);
  const name = showTopicPartition(wanted);
  if (!target.some(({ nodeId }) => nodeId === wanted.renew)) {
    throw refuse(name, `broker ${wanted.renew} has no replica to rebuild`);
  }
  if (topic.partitions[wanted.partition]!.length > 1) return target;
  throw refuse(
    name,
    `the replica of broker ${wanted.renew} is the only one, so it cannot be rebuilt`,
  );
}

function origin(topic: Topic, wanted: WantedMove): PartitionReplicas {
  const move = topic.moved?.get(wanted.partition)?.move;
  if (move !== undefined) return move.before;
  throw new BrokerError(
    'NO_REASSIGNMENT_IN_PROGRESS',
    `${showTopicPartition(wanted)} is not moving, so there is nothing to cancel.`,
  );
}

function wantedTarget(
  image: MetadataImage,
  topic: Topic,
  wanted: Extract<WantedMove, { replicas: unknown }>,
): PartitionReplicas {
  const { replicas } = wanted;
  const name = showTopicPartition(wanted);
  if (replicas.length === 0) throw refuse(name, 'it needs at least one replica');
  if (new Set(replicas).size < replicas.length) {
    throw refuse(name, `the replicas ${replicas.join(', ')} contain a broker twice`);
  }
  const present = topic.partitions[wanted.partition]!;
  return replicas.map((id) => {
    // An existing replica may stay where it is, even on a broker that accepts no new replicas.
    const replica = present.find(({ nodeId }) => nodeId === id);
    if (replica !== undefined) return replica;
    const fault = assignmentError(image, id);
    if (fault !== undefined) throw refuse(name, fault);
    const { nodeId, directoryId } = image.broker(id as NodeId)!;
    return { nodeId, directoryId };
  });
}

function isSameOrder(a: PartitionReplicas, b: PartitionReplicas): boolean {
  return a.length === b.length && a.every(({ nodeId }, i) => nodeId === b[i]!.nodeId);
}

function refuse(name: string, fault: string): BrokerError {
  return new BrokerError('INVALID_REPLICA_ASSIGNMENT', `${name} cannot move: ${fault}.`);
}
