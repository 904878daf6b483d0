/**
 * Converts a Kafka request, as Flotilla decodes it, to the arguments that the request encoders of
 * @platformatic/kafka take.
 */
import type { ApiName } from '../../../../src/protocol/kafka/api-registry.ts';

/** Loosely typed on purpose, because the other library defines the argument types. */
type Loose = any;

const acl = (v: Loose): Loose => ({
  ...v,
  resourceType: v.resourceTypeFilter ?? v.resourceType,
  resourceName: v.resourceNameFilter ?? v.resourceName,
  resourcePatternType: v.patternTypeFilter ?? v.resourcePatternType,
  principal: v.principalFilter ?? v.principal,
  host: v.hostFilter ?? v.host,
});

/**
 * Fetch version 12 identifies topics by name, and later versions identify them by id. The library's
 * encoder reads `topicId` in both cases, so for version 12 that field must hold the name.
 */
const fetchTopics = (v: Loose, version: number): Loose =>
  version > 12 ? v.topics : v.topics.map((t: Loose) => ({ ...t, topicId: t.topic }));

export const PLATFORMATIC_ARGUMENTS: {
  readonly [Name in ApiName]?: (value: Loose, version: number) => readonly unknown[];
} = {
  Produce: (v) => [
    v.acks,
    v.timeoutMs,
    v.topicData.flatMap((t: Loose) =>
      t.partitionData.map((p: Loose) => ({
        topic: t.name,
        partition: p.index,
        key: Buffer.from('k'),
        value: Buffer.from('v'),
        timestamp: 1n,
      })),
    ),
    { transactionalId: v.transactionalId },
  ],
  Fetch: (v, version) => [
    v.maxWaitMs,
    v.minBytes,
    v.maxBytes,
    v.isolationLevel,
    v.sessionId,
    v.sessionEpoch,
    fetchTopics(v, version),
    [],
    v.rackId,
  ],
  ListOffsets: (v) => [v.replicaId, v.isolationLevel, v.topics],
  Metadata: (v) => [
    v.topics.map((t: Loose) => t.name),
    v.allowAutoTopicCreation,
    v.includeTopicAuthorizedOperations,
  ],
  OffsetCommit: (v) => [
    v.groupId,
    v.generationIdOrMemberEpoch,
    v.memberId,
    v.groupInstanceId,
    v.topics,
  ],
  OffsetFetch: (v, version) => [version >= 8 ? v.groups : [v], v.requireStable],
  FindCoordinator: (v, version) => [v.keyType, version >= 4 ? v.coordinatorKeys : [v.key]],
  JoinGroup: (v) => [
    v.groupId,
    v.sessionTimeoutMs,
    v.rebalanceTimeoutMs,
    v.memberId,
    v.groupInstanceId,
    v.protocolType,
    v.protocols,
    v.reason,
  ],
  Heartbeat: (v) => [v.groupId, v.generationId, v.memberId, v.groupInstanceId],
  LeaveGroup: (v, version) => [v.groupId, version >= 3 ? v.members : [v]],
  SyncGroup: (v) => [
    v.groupId,
    v.generationId,
    v.memberId,
    v.groupInstanceId,
    v.protocolType,
    v.protocolName,
    v.assignments,
  ],
  DescribeGroups: (v) => [v.groups, v.includeAuthorizedOperations],
  ListGroups: (v) => [v.statesFilter, ['consumer']],
  SaslHandshake: (v) => [v.mechanism],
  SaslAuthenticate: (v) => [v.authBytes],
  ApiVersions: (v) => [v.clientSoftwareName, v.clientSoftwareVersion],
  CreateTopics: (v) => [v.topics, v.timeoutMs, v.validateOnly],
  DeleteTopics: (v, version) => [
    version >= 6 ? v.topics : v.topicNames.map((name: string) => ({ name })),
    v.timeoutMs,
  ],
  DeleteRecords: (v) => [v.topics, v.timeoutMs],
  InitProducerId: (v) => [v.transactionalId, v.transactionTimeoutMs, v.producerId, v.producerEpoch],
  OffsetForLeaderEpoch: (v) => [
    v.replicaId,
    v.topics.map((t: Loose) => ({
      name: t.topic,
      partitions: t.partitions.map((p: Loose) => ({ ...p, partitionIndex: p.partition })),
    })),
  ],
  AddPartitionsToTxn: (v, version) => [
    version >= 4
      ? v.transactions
      : [
          {
            transactionalId: v.v3AndBelowTransactionalId,
            producerId: v.v3AndBelowProducerId,
            producerEpoch: v.v3AndBelowProducerEpoch,
            topics: v.v3AndBelowTopics,
          },
        ],
  ],
  AddOffsetsToTxn: (v) => [v.transactionalId, v.producerId, v.producerEpoch, v.groupId],
  EndTxn: (v) => [v.transactionalId, v.producerId, v.producerEpoch, v.committed],
  TxnOffsetCommit: (v) => [
    ...[v.transactionalId, v.groupId, v.producerId, v.producerEpoch],
    ...[v.generationId, v.memberId, v.groupInstanceId, v.topics],
  ],
  ConsumerGroupHeartbeat: (v) => [
    ...[v.groupId, v.memberId, v.memberEpoch, v.instanceId, v.rackId, v.rebalanceTimeoutMs],
    ...[v.subscribedTopicNames, v.subscribedTopicRegex],
    ...[v.serverAssignor, v.topicPartitions],
  ],
  ConsumerGroupDescribe: (v) => [v.groupIds, v.includeAuthorizedOperations],
  DescribeTransactions: (v) => [v.transactionalIds],
  ListTransactions: (v) => [v.stateFilters, v.producerIdFilters, v.durationFilter],
  DescribeAcls: (v) => [acl(v)],
  CreateAcls: (v) => [v.creations.map(acl)],
  DeleteAcls: (v) => [v.filters.map(acl)],
  DescribeConfigs: (v) => [v.resources, v.includeSynonyms, v.includeDocumentation],
  AlterConfigs: (v) => [v.resources, v.validateOnly],
  DescribeLogDirs: (v) => [v.topics.map((t: Loose) => ({ ...t, name: t.topic }))],
  CreatePartitions: (v) => [v.topics, v.timeoutMs, v.validateOnly],
  DeleteGroups: (v) => [v.groupsNames],
  IncrementalAlterConfigs: (v) => [v.resources, v.validateOnly],
  AlterPartitionReassignments: (v) => [v.timeoutMs, v.allowReplicationFactorChange, v.topics],
  ListPartitionReassignments: (v) => [v.timeoutMs, v.topics],
  OffsetDelete: (v) => [v.groupId, v.topics],
  UnregisterBroker: (v) => [v.brokerId],
  DescribeQuorum: (v) => [v.topics],
  DescribeCluster: (v) => [v.includeClusterAuthorizedOperations, v.endpointType],
  DescribeProducers: (v) => [v.topics],
  DescribeTopicPartitions: (v) => [v.topics, v.responsePartitionLimit, v.cursor],
  DescribeClientQuotas: (v) => [v.components, v.strict],
  AlterClientQuotas: (v) => [
    v.entries.map((e: Loose) => ({ ...e, entities: e.entity })),
    v.validateOnly,
  ],
  DescribeUserScramCredentials: (v) => [v.users],
  AlterUserScramCredentials: (v) => [v.deletions, v.upsertions],
};
