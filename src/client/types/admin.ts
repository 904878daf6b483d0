import type { Duration } from '../../model/duration.ts';
import type {
  AclOperationTypes,
  AclPermissionTypes,
  AclResourceTypes,
  ConfigResourceTypes,
  ConfigSource,
  ResourcePatternTypes,
} from '../kafkajs-enums.ts';
import type { KafkaJSProtocolError } from '../errors.ts';
import type { Abortable, Logger, RetryOptions } from './config.ts';
import type { TopicPartitions } from './consumer.ts';
import type {
  ClientEventsOf,
  ClientPayloadsOf,
  ClientStatus,
  InstrumentationEvent,
  RemoveInstrumentationEventListener,
} from './instrumentation-events.ts';
import type { GivenNumber } from './bytes.ts';
import type { PartitionMetadata, PartitionOffset } from './producer.ts';
import type { GroupDescription } from './group-description.ts';
import type {
  DeadLetterGroup,
  ListedDeadLetter,
  RetriedDeadLetters,
  ShareGroupDescription,
  SharePartitionOffsets,
} from './share.ts';

export interface AdminConfig {
  retry?: RetryOptions;
}

export interface ReplicaAssignment {
  partition: number;
  replicas: number[];
}

export interface IResourceConfigEntry {
  name: string;
  value: string;
}

export interface ITopicConfig {
  topic: string;
  /** The default is -1, which selects the broker's default partition count. */
  numPartitions?: number;
  /** The default is -1, which selects the broker's default replication factor. */
  replicationFactor?: number;
  replicaAssignment?: ReplicaAssignment[];
  configEntries?: IResourceConfigEntry[];
}

export interface ITopicPartitionConfig {
  topic: string;
  /** The new total number of partitions. */
  count: number;
  assignments?: number[][];
}

export interface ITopicMetadata {
  name: string;
  partitions: PartitionMetadata[];
}

export interface PartitionReassignment {
  topic: string;
  partitionAssignment: ReplicaAssignment[];
}

export interface OngoingPartitionReassignment {
  partitionIndex: number;
  replicas: number[];
  addingReplicas?: number[];
  removingReplicas?: number[];
}

export interface ListPartitionReassignmentsResponse {
  topics: { topic: string; partitions: OngoingPartitionReassignment[] }[];
}

export interface ResourceConfigQuery {
  type: ConfigResourceTypes | typeof ConfigResourceTypes.GROUP;
  name: string;
  configNames?: string[];
}

export interface ConfigSynonyms {
  configName: string;
  configValue: string;
  configSource: ConfigSource;
}

export interface ConfigEntries extends ConfigSynonyms {
  isDefault: boolean;
  isSensitive: boolean;
  readOnly: boolean;
  configSynonyms: ConfigSynonyms[];
}

export interface DescribeConfigResponse {
  resources: {
    configEntries: ConfigEntries[];
    errorCode: number;
    errorMessage: string;
    resourceName: string;
    resourceType: ConfigResourceTypes;
  }[];
  throttleTime: number;
}

export interface AlterConfigsResponse {
  resources: {
    errorCode: number;
    errorMessage: string | null;
    resourceName: string;
    resourceType: ConfigResourceTypes;
  }[];
  throttleTime: number;
}

export interface IResourceConfig {
  type: ConfigResourceTypes | typeof ConfigResourceTypes.GROUP;
  name: string;
  /** Only these configs change. A null value resets one to its default. */
  configEntries: { name: string; value: string | null }[];
}

export type SeekEntry = PartitionOffset;
export type GivenOffset = { partition: number; offset: GivenNumber };

export interface FetchOffsetsPartition extends PartitionOffset {
  metadata: string | null;
}

export interface GroupOverview {
  groupId: string;
  protocolType: string;
}

export interface GroupDescriptions {
  groups: GroupDescription[];
}

export interface DeleteGroupsResult {
  groupId: string;
  errorCode?: number;
  error?: KafkaJSProtocolError;
}

export interface Acl {
  principal: string;
  host: string;
  operation: AclOperationTypes;
  permissionType: AclPermissionTypes;
}

export interface AclResource {
  resourceType: AclResourceTypes;
  resourceName: string;
  resourcePatternType: ResourcePatternTypes;
}

export type AclEntry = Acl & AclResource;

export interface AclFilter {
  resourceType: AclResourceTypes;
  resourceName?: string;
  resourcePatternType: ResourcePatternTypes;
  principal?: string;
  host?: string;
  operation: AclOperationTypes;
  permissionType: AclPermissionTypes;
}

export interface DescribeAclResponse {
  throttleTime: number;
  errorCode: number;
  errorMessage?: string;
  resources: (AclResource & { acls: Acl[] })[];
}

export interface DeleteAclResponse {
  throttleTime: number;
  filterResponses: {
    errorCode: number;
    errorMessage?: string;
    matchingAcls: (AclEntry & { errorCode: number; errorMessage?: string })[];
  }[];
}

export type AdminEvents = ClientEventsOf<'admin'>;
type AdminPayloads = ClientPayloadsOf<'admin'>;

export interface Admin {
  connect(options?: Abortable): Promise<void>;
  disconnect(): Promise<void>;
  listTopics(): Promise<string[]>;
  /** Resolves with false if one of the topics already exists. */
  createTopics(options: {
    validateOnly?: boolean;
    /** Default true: resolves when every partition has a leader. */
    waitForLeaders?: boolean;
    timeout?: Duration;
    topics: ITopicConfig[];
  }): Promise<boolean>;
  deleteTopics(options: { topics: string[]; timeout?: Duration }): Promise<void>;
  createPartitions(options: {
    validateOnly?: boolean;
    timeout?: Duration;
    topicPartitions: ITopicPartitionConfig[];
  }): Promise<boolean>;
  fetchTopicMetadata(options?: { topics: string[] }): Promise<{ topics: ITopicMetadata[] }>;
  fetchOffsets(options: {
    groupId: string;
    topics?: string[];
    resolveOffsets?: boolean;
  }): Promise<{ topic: string; partitions: FetchOffsetsPartition[] }[]>;
  fetchTopicOffsets(topic: string): Promise<(SeekEntry & { high: string; low: string })[]>;
  /**
   * Returns the offset of each partition at `timestamp`. If the timestamp is -1 or omitted, returns
   * the end offsets. If it is -2, returns the start offsets.
   */
  fetchTopicOffsetsByTimestamp(topic: string, timestamp?: number): Promise<SeekEntry[]>;
  describeCluster(): Promise<{
    brokers: { nodeId: number; host: string; port: number }[];
    controller: number | null;
    clusterId: string;
  }>;
  setOffsets(options: { groupId: string; topic: string; partitions: GivenOffset[] }): Promise<void>;
  resetOffsets(options: { groupId: string; topic: string; earliest?: boolean }): Promise<void>;
  describeConfigs(configs: {
    resources: ResourceConfigQuery[];
    includeSynonyms?: boolean;
  }): Promise<DescribeConfigResponse>;
  alterConfigs(configs: {
    validateOnly?: boolean;
    resources: IResourceConfig[];
  }): Promise<AlterConfigsResponse>;
  listGroups(): Promise<{ groups: GroupOverview[] }>;
  deleteGroups(groupIds: string[]): Promise<DeleteGroupsResult[]>;
  describeGroups(groupIds: string[]): Promise<GroupDescriptions>;
  describeAcls(options: AclFilter): Promise<DescribeAclResponse>;
  deleteAcls(options: { filters: AclFilter[] }): Promise<DeleteAclResponse>;
  createAcls(options: { acl: AclEntry[] }): Promise<boolean>;
  deleteTopicRecords(options: { topic: string; partitions: SeekEntry[] }): Promise<void>;
  alterPartitionReassignments(request: {
    topics: PartitionReassignment[];
    timeout?: Duration;
  }): Promise<void>;
  listPartitionReassignments(request: {
    topics?: TopicPartitions[];
    timeout?: Duration;
  }): Promise<ListPartitionReassignmentsResponse>;
  logger(): Logger;
  on<Type extends keyof AdminPayloads>(
    eventName: Type,
    listener: (event: InstrumentationEvent<AdminPayloads[Type]>) => void,
  ): RemoveInstrumentationEventListener<Type>;
  readonly events: AdminEvents;

  /**
   * Describes a share group, or rejects with GROUP_ID_NOT_FOUND if it does not exist. This method
   * and the following ones are Flotilla extensions to the kafkajs API.
   */
  describeShareGroup(groupId: string): Promise<ShareGroupDescription>;
  /**
   * Returns the group's progress in each partition. `withRecords` also asks the leaders which
   * member holds which records.
   */
  fetchShareGroupOffsets(options: {
    groupId: string;
    withRecords?: boolean;
  }): Promise<{ topic: string; partitions: SharePartitionOffsets[] }[]>;
  /**
   * Sets the start offsets of these partitions and clears their delivery attempt counts. The group
   * must have no members. `resetShareGroupOffsets` and `deleteShareGroupOffsets` have the same
   * requirement.
   */
  setShareGroupOffsets(options: {
    groupId: string;
    topic: string;
    partitions: GivenOffset[];
  }): Promise<void>;
  resetShareGroupOffsets(options: {
    groupId: string;
    topic: string;
    earliest?: boolean;
  }): Promise<void>;
  deleteShareGroupOffsets(options: { groupId: string; topics: string[] }): Promise<void>;
  /** Lists the dead letters of a consumer group or a queue that are not retried or deleted yet. */
  listDeadLetters(
    options: DeadLetterGroup & { withRecords?: boolean },
  ): Promise<ListedDeadLetter[]>;
  /**
   * Delivers dead letters to their group again. `ids` selects them, such as `orders/0/17`. The
   * default is all of them.
   *
   * A consumer group's records go to its retry topic. If the group has members and none of them
   * reads that topic, this throws.
   *
   * A queue receives the original records again. `appendToSource` appends them to their topic
   * instead, where all other groups receive them too. If an original is deleted or not readable,
   * only that is possible, and `trustCopies` must allow the copy in the dead letter to be used.
   */
  retryDeadLetters(
    options: DeadLetterGroup & { ids?: string[]; trustCopies?: boolean; appendToSource?: boolean },
  ): Promise<RetriedDeadLetters>;
  /** Removes dead letters from the list without retrying them. Ids that are not listed are ignored. */
  deleteDeadLetters(options: DeadLetterGroup & { ids: string[] }): Promise<{ deleted: string[] }>;
  status(): AsyncIterableIterator<ClientStatus>;
  [Symbol.asyncDispose](): Promise<void>;
}
