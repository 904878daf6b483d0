import { BrokerError } from '../model/errors.ts';
import { isOwnTopic, topicNameFault } from '../model/topic-partition.ts';
import type { CreatedTopic } from '../model/topic-admin-types.ts';
import { checkCleanup } from './cleanup-policy.ts';
import type { MetadataContext, MetadataDecision } from './controller-handler-types.ts';
import type { MetadataImage } from './metadata-image.ts';
import type { Topic } from './entities.ts';
import { targetOf } from './apply-reassignment-records.ts';
import {
  checkBrokerCapacity,
  checkBrokerMemory,
  checkTopicPartitions,
} from './partition-limits.ts';
import { placeManually } from './manual-replica-assignment.ts';
import {
  candidatesFor,
  defaultReplicationFactor,
  placementWarnings,
} from './placement-candidates.ts';
import { placeReplicas, type PartitionReplicas } from './replica-placement.ts';
import type { MetadataRequestOf } from './controller-requests.ts';
import { STREAMS_CONFIG } from './durable-stream-topics.ts';
import { checkTopicConfigs, topicConfigOf } from './topic-configs.ts';
import { checkTiering } from './tiered-storage-config.ts';
import { growthRecords } from './pending-replicas.ts';

export function createTopic(
  image: MetadataImage,
  request: MetadataRequestOf<'create-topic'>,
  context: MetadataContext,
): MetadataDecision {
  checkName(request.name, request.isInternal === true);
  const existing = image.topic(request.name);
  if (existing !== undefined) return answerExisting(existing, request);
  if (request.isInternal !== true) checkNameCollisions(request.name, image);

  const partitions = replicasOf(image, request, context);
  const replicationFactor = partitions[0]!.length;
  const configs = configsOf(request, context);
  checkCleanup(new Map(), configs, context.config);
  checkTiering({ image, before: new Map() }, configs, context.config);
  checkBrokerCapacity(image, partitions, context);
  if (request.isInternal !== true) checkBrokerMemory(image, partitions, context);
  const { topicId, name } = request;
  const wanted = request.placed ? replicationFactor : wantedFactor(image, request, context);
  const growth = growthRecords(topicId, replicationFactor, wanted);
  const lineage = image.hadTopic(name) ? { producersBefore: image.nextProducerId } : {};
  const topic: Topic = { topicId, name, partitions, configs, ...lineage };
  return {
    response: {
      kind: 'topic-created',
      topic: {
        name,
        topicId,
        partitionCount: partitions.length,
        replicationFactor,
        warnings: [
          ...placementWarnings(image, partitions),
          ...shortageWarnings(request, context, wanted),
          ...growth.map(
            () =>
              `The topic has replication factor ${replicationFactor} until the lost brokers are replaced, and then gets ${wanted}.`,
          ),
          ...warningsOf(topic, context, replicationFactor),
        ],
      },
    },
    records: request.validateOnly === true ? [] : [{ kind: 'topic-created', topic }, ...growth],
  };
}

function configsOf(
  request: MetadataRequestOf<'create-topic'>,
  { config }: MetadataContext,
): Map<string, string> {
  const requested = new Map(Object.entries(request.configs ?? {}));
  const role = request.isInternal === true ? requested.get(STREAMS_CONFIG) : undefined;
  if (role === undefined) return checkTopicConfigs(requested, config);
  requested.delete(STREAMS_CONFIG);
  return checkTopicConfigs(requested, config).set(STREAMS_CONFIG, role);
}

function replicasOf(
  image: MetadataImage,
  request: MetadataRequestOf<'create-topic'>,
  context: MetadataContext,
): PartitionReplicas[] {
  const { placed, partitionCount = context.config.numPartitions } = request;
  checkTopicPartitions(placed?.length ?? partitionCount, context);
  if (placed !== undefined) {
    if (request.partitionCount !== undefined || request.replicationFactor !== undefined) {
      throw new BrokerError(
        'INVALID_REQUEST',
        'Specify either the replicas of each partition or the number of partitions and replicas, not both.',
      );
    }
    return placeManually(image, placed);
  }
  const replicationFactor = wantedFactor(image, request, context);
  checkRegistered(replicationFactor, image, context);
  checkReplicationFactor(replicationFactor, image.brokers.length);
  return placeReplicas({
    ...candidatesFor(replicationFactor, image, context),
    topic: [],
    partitionCount,
  });
}

function wantedFactor(
  image: MetadataImage,
  { replicationFactor }: MetadataRequestOf<'create-topic'>,
  { config }: MetadataContext,
): number {
  return replicationFactor ?? defaultReplicationFactor(image, config);
}

function checkName(name: string, isInternal: boolean): void {
  const fault = topicNameFault(name);
  if (fault !== undefined) {
    throw new BrokerError('INVALID_TOPIC_EXCEPTION', `The topic name ${fault}.`);
  }
  if (isOwnTopic(name) && !isInternal) {
    throw new BrokerError(
      'INVALID_TOPIC_EXCEPTION',
      `The topic name ${name} is reserved for the broker.`,
    );
  }
}

/**
 * Rejects a name that differs from an existing topic's only in `.` versus `_`, as Kafka does.
 * Colliding topics that earlier releases created are left alone.
 */
function checkNameCollisions(name: string, image: MetadataImage): void {
  const namesake = image.collidingTopicOf(name);
  if (namesake === undefined) return;
  throw new BrokerError(
    'INVALID_TOPIC_EXCEPTION',
    `The topic name ${name} is too similar to ${namesake}: metrics cannot tell "." from "_".`,
  );
}

/**
 * Handles a request to create a topic that already exists. If the topic ids match, the request is a
 * retry after a lost response and succeeds. Otherwise it is rejected.
 */
function answerExisting(
  existing: Topic,
  request: MetadataRequestOf<'create-topic'>,
): MetadataDecision {
  if (existing.topicId !== request.topicId) {
    throw new BrokerError('TOPIC_ALREADY_EXISTS', `The topic ${existing.name} already exists.`);
  }
  const topic: CreatedTopic = {
    name: existing.name,
    topicId: existing.topicId,
    partitionCount: existing.partitions.length,
    replicationFactor: targetOf(existing, 0).length,
    warnings: [],
  };
  return { response: { kind: 'topic-created', topic }, records: [] };
}

/**
 * Throws a retriable error if too few brokers have registered for this replication factor, but
 * enough are about to. This happens just after a cluster starts, when some members of the metadata
 * quorum have not registered yet.
 */
function checkRegistered(
  replicationFactor: number,
  image: MetadataImage,
  { metadataMembers }: MetadataContext,
): void {
  const registered = image.brokers.length;
  const expected = [...metadataMembers].filter((id) => image.broker(id) === undefined).length;
  if (replicationFactor <= registered || replicationFactor > registered + expected) return;
  throw new BrokerError(
    'LEADER_NOT_AVAILABLE',
    `A topic with ${replicationFactor} replicas has to wait: only ${registered} of ${registered + expected} brokers have registered.`,
  );
}

function checkReplicationFactor(replicationFactor: number, brokerCount: number): void {
  if (!Number.isInteger(replicationFactor) || replicationFactor < 1) {
    throw new BrokerError(
      'INVALID_REPLICATION_FACTOR',
      `The replication factor is ${replicationFactor}; it must be at least 1.`,
    );
  }
  if (replicationFactor > brokerCount) {
    const brokers = brokerCount === 1 ? 'is 1 broker' : `are ${brokerCount} brokers`;
    throw new BrokerError(
      'INVALID_REPLICATION_FACTOR',
      `The replication factor is ${replicationFactor}, but there ${brokers}; each replica needs its own broker.`,
    );
  }
}

/**
 * Warns if the request did not specify a replication factor, and the topic gets fewer replicas than
 * default.replication.factor.
 */
function shortageWarnings(
  { placed, replicationFactor }: MetadataRequestOf<'create-topic'>,
  { config }: MetadataContext,
  given: number,
): readonly string[] {
  const wanted = config.defaultReplicationFactor;
  if (placed !== undefined || replicationFactor !== undefined || given >= wanted) return [];
  return [
    `The topic has replication factor ${given} and not ${wanted} (default.replication.factor), because brokers were removed.`,
  ];
}

function warningsOf(
  topic: Topic,
  context: MetadataContext,
  replicationFactor: number,
): readonly string[] {
  const warnings: string[] = [];
  if (replicationFactor === 2) {
    warnings.push(
      'With replication factor 2, a majority needs both replicas: when one is down, nothing can be written or read, and a lost disk needs "flotilla cluster recover".',
    );
  }
  const { minInsyncReplicas } = topicConfigOf(topic.configs, context.config);
  if (minInsyncReplicas > replicationFactor) {
    warnings.push(
      `min.insync.replicas is ${minInsyncReplicas}, but there are only ${replicationFactor} replicas: writes with acks=all will be rejected.`,
    );
  }
  const codec = topic.configs.get('compression.type') ?? 'producer';
  if (codec !== 'producer') {
    warnings.push(
      `compression.type=${codec} has no effect: batches keep the compression of their producer; set it there.`,
    );
  }
  return warnings;
}
