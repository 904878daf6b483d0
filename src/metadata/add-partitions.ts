import { BrokerError } from '../model/errors.ts';
import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import { existingTopic } from './topic-lookup.ts';
import type { MetadataImage } from './metadata-image.ts';
import { targetOf, targetsOf } from './apply-reassignment-records.ts';
import {
  checkBrokerCapacity,
  checkBrokerMemory,
  checkTopicPartitions,
} from './partition-limits.ts';
import { placeManually } from './manual-replica-assignment.ts';
import { candidatesFor } from './placement-candidates.ts';
import { placeReplicas } from './replica-placement.ts';
import { DONE, type MetadataRequestOf } from './controller-requests.ts';
import { rejectChangeOfStreams } from './durable-stream-topics.ts';
import { growthRecords } from './pending-replicas.ts';

/**
 * Adds partitions to a topic. The new partitions have the same replication factor as partition 0.
 * Once the partition count has changed, a record key may map to a different partition than before.
 */
export function addPartitions(
  image: MetadataImage,
  {
    name,
    topicId: expectedId,
    partitionCount,
    placed,
    validateOnly,
  }: MetadataRequestOf<'add-partitions'>,
  context: MetadataContext,
): MetadataDecision {
  const topic = existingTopic(image, name, expectedId);
  rejectChangeOfStreams(topic, 'number of partitions');
  const before = topic.partitions.length;
  if (partitionCount <= before) {
    throw new BrokerError(
      'INVALID_PARTITIONS',
      `The topic ${name} has ${before} partitions; the new total of ${partitionCount} must be higher.`,
    );
  }
  checkTopicPartitions(partitionCount, context);
  const added = partitionCount - before;
  const replicationFactor = targetOf(topic, 0).length;
  if (placed !== undefined && placed.length !== added) {
    throw new BrokerError(
      'INVALID_REPLICA_ASSIGNMENT',
      `${added} partitions are to be added, but ${placed.length} are placed.`,
    );
  }
  const partitions =
    placed === undefined
      ? placeReplicas({
          ...candidatesFor(replicationFactor, image, context),
          topic: targetsOf(topic),
          partitionCount: added,
        })
      : placeManually(image, placed, replicationFactor);
  checkBrokerCapacity(image, partitions, context);
  checkBrokerMemory(image, partitions, context);
  if (validateOnly === true) return { response: DONE, records: [] };
  const { topicId } = topic;
  return {
    response: DONE,
    records: [
      { kind: 'partitions-added', topicId, partitions },
      ...growthRecords(topicId, partitions[0]!.length, replicationFactor),
    ],
  };
}
