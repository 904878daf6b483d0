import type { Duration } from '../../model/duration.ts';
import type { Bytes, GivenNumber } from './bytes.ts';
import type { Abortable, Logger, RetryOptions } from './config.ts';
import type {
  ClientEventsOf,
  ClientPayloadsOf,
  ClientStatus,
  InstrumentationEvent,
  RemoveInstrumentationEventListener,
} from './instrumentation-events.ts';
import type { GroupDescription } from './group-description.ts';
import type { Offsets, TopicOffsets } from './producer.ts';

export interface ConsumerConfig {
  /**
   * The consumer group to join. Without one, the consumer reads all partitions, or those passed to
   * `assign()`, and commits nothing.
   */
  groupId?: string;
  /**
   * The group protocol. With `'consumer'` (KIP-848), the brokers assign the partitions, and a
   * rebalance pauses only the partitions that move. The consumer falls back to `'classic'` if
   * `partitionAssigners` is set, or if the brokers or the group do not support KIP-848.
   * @default 'classic'
   */
  groupProtocol?: 'consumer' | 'classic';
  /**
   * Makes the consumer a static member, which keeps its partitions if it returns within
   * `sessionTimeout`. With the classic protocol, a second member with the same id fences the first
   * one with `FENCED_INSTANCE_ID`.
   */
  groupInstanceId?: string;
  /**
   * How many ms a member may be silent before the group reassigns its partitions.
   * @default 30000
   */
  sessionTimeout?: Duration;
  /**
   * The time between heartbeats, in ms. They have their own timer, so a slow handler does not end
   * the session.
   * @default 3000
   */
  heartbeatInterval?: Duration;
  /**
   * How many ms a rebalance waits for a member's handlers.
   * @default 60000
   */
  rebalanceTimeout?: Duration;
  /**
   * How the group distributes its partitions, as in kafkajs.
   * @default [PartitionAssigners.roundRobin]
   */
  partitionAssigners?: PartitionAssigner[];
  /**
   * How often, in ms, the consumer checks for new topics that match a pattern. It finds added
   * partitions within seconds.
   * @default 300000
   */
  metadataMaxAge?: Duration;
  /**
   * How many bytes the consumer prefetches. Each partition may exceed its share by one batch.
   * @default 10485760
   */
  maxBytes?: number;
  /**
   * How many bytes the consumer prefetches per partition. It also limits a handler's batch.
   * @default 1048576
   */
  maxBytesPerPartition?: number;
  /**
   * What to do when unread records have been deleted: `'continue'` goes on at the oldest record,
   * `'reset'` follows `fromBeginning`, and `'fail'` stops with an error. All three emit
   * `consumer.gap`.
   * @default 'continue'
   */
  gapPolicy?: GapPolicy;
  /**
   * Overrides individual fields of the client's `retry` options. `restartOnFailure` decides whether
   * the consumer restarts after a crash.
   */
  retry?: RetryOptions;
  /**
   * Create unknown topics, if the broker has `auto.create.topics.enable`.
   * @default true
   */
  allowAutoTopicCreation?: boolean;
  /**
   * Also read the records of open and aborted transactions.
   * @default false
   */
  readUncommitted?: boolean;
  /** Has no effect, because the broker pushes records to the consumer. */
  minBytes?: number;
  /** Has no effect on records, which the broker pushes. An idle consumer emits fetch events this often. */
  maxWaitTimeInMs?: Duration;
  /** Has no effect, because the broker pushes records to the consumer. */
  maxInFlightRequests?: number | null;
  /** Accepted for compatibility with kafkajs, but has no effect. */
  rackId?: string;
}

export type GapPolicy = 'reset' | 'continue' | 'fail';

/** The part of kafkajs's Cluster that an assigner needs. */
export interface AssignerCluster {
  findTopicPartitionMetadata(topic: string): { partitionId: number; leader: number }[];
}

export type PartitionAssigner = (config: {
  cluster: AssignerCluster;
  groupId: string;
  logger: Logger;
}) => Assigner;

export interface Assignment {
  [topic: string]: number[];
}

export interface GroupMember {
  memberId: string;
  memberMetadata: Bytes;
}

export interface GroupMemberAssignment {
  memberId: string;
  memberAssignment: Bytes;
}

/** A protocol that a member offers: the name of an assigner and the member's subscription for it. */
export interface AssignerProtocolState {
  name: string;
  metadata: Bytes;
}

export interface Assigner {
  name: string;
  version: number;
  assign(group: { members: GroupMember[]; topics: string[] }): Promise<GroupMemberAssignment[]>;
  protocol(subscription: { topics: string[] }): AssignerProtocolState;
}

export interface ISerializer<T> {
  encode(value: T): Bytes;
  decode(bytes: Bytes): T | null;
}

export interface MemberMetadata {
  version: number;
  topics: string[];
  userData: Bytes;
}

export interface MemberAssignment {
  version: number;
  assignment: Assignment;
  userData: Bytes;
}

/** Headers as they are read. Values are bytes, or an array if the key occurs more than once. */
export interface MessageHeaders {
  [key: string]: Bytes | Bytes[] | undefined;
}

export interface KafkaMessage {
  key: Bytes | null;
  value: Bytes | null;
  timestamp: string;
  attributes: number;
  offset: string;
  headers: MessageHeaders;
}

export interface TopicPartitions {
  topic: string;
  partitions: number[];
}

export interface TopicPartitionNumber {
  topic: string;
  partition: number;
}

export interface TopicPartitionOffset extends TopicPartitionNumber {
  offset: GivenNumber;
}

export interface TopicPartitionOffsetAndMetadata extends TopicPartitionOffset {
  metadata?: string | null;
}

export interface Batch {
  topic: string;
  partition: number;
  highWatermark: string;
  messages: KafkaMessage[];
  isEmpty(): boolean;
  firstOffset(): string | null;
  lastOffset(): string;
  offsetLag(): string;
  offsetLagLow(): string;
}

/** The callbacks are plain functions and not methods, so handlers can destructure the payload. */
export interface EachMessagePayload {
  topic: string;
  partition: number;
  message: KafkaMessage;
  heartbeat: () => Promise<void>;
  /** Pauses the partition, and returns a function that resumes it. */
  pause: () => () => void;
}

/** Flotilla extension: the `eachMessage` payload with the number of the delivery attempt. */
export interface AttemptPayload extends EachMessagePayload {
  /**
   * The number of this delivery attempt. It starts at 1, and increases each time `retryLater`
   * redelivers the record.
   */
  attempt: number;
}

export interface EachBatchPayload {
  batch: Batch;
  resolveOffset: (offset: string) => void;
  heartbeat: () => Promise<void>;
  pause: () => () => void;
  commitOffsetsIfNecessary: (offsets?: Offsets) => Promise<void>;
  uncommittedOffsets: () => Offsets;
  isRunning: () => boolean;
  isStale: () => boolean;
}

export type EachBatchHandler = (payload: EachBatchPayload) => Promise<void>;
export type EachMessageHandler = (payload: EachMessagePayload) => Promise<void>;

/** Flotilla extension: how to retry a record whose handler fails. */
export interface RetryLater {
  /**
   * The delay before each retry, in ms or as a string: `['1s', '5s', '30s']` means four attempts in
   * total. Between attempts, the record waits in a retry topic of the group, such as
   * `kitchen.retry.5s`, while later records with the same key are processed.
   */
  delays: Duration[];
  /**
   * The topic for records that fail their last attempt, or fail with an error that has `retriable:
   * false`. `flotilla group dead-letters` lists and retries these records. The default is the group
   * id followed by `.parked`.
   */
  parkIn?: string;
}

export interface ConsumerRunConfig {
  /** Handles one record at a time. */
  eachMessage?: (payload: AttemptPayload) => unknown;
  /** Handles one batch at a time. */
  eachBatch?: (payload: EachBatchPayload) => unknown;
  /**
   * When `eachBatch` returns, its whole batch counts as handled.
   * @default true
   */
  eachBatchAutoResolve?: boolean;
  /**
   * How many records `eachMessage` handles concurrently. Records with the same key stay in order.
   */
  concurrency?: number;
  /**
   * Retries failed records after the given delays, and makes them dead letters if they still fail:
   * `{ delays: ['1s', '5s', '30s'] }`.
   */
  retryLater?: RetryLater;
  /**
   * How many partitions are handled concurrently.
   * @default 1
   */
  partitionsConsumedConcurrently?: number;
  /**
   * Commit after each batch, and within a batch according to `autoCommitInterval` and
   * `autoCommitThreshold`. If neither is set, commits are at least 100 ms apart. To commit
   * within a batch, `eachBatch` must call `commitOffsetsIfNecessary`.
   * @default true
   */
  autoCommit?: boolean;
  /**
   * The time between commits within a batch, in ms. The default applies only if
   * `autoCommitThreshold` is not set.
   * @default 1000
   */
  autoCommitInterval?: Duration | null;
  /** The number of records between commits within a batch. */
  autoCommitThreshold?: number | null;
}

export interface ConsumerSubscribeTopic {
  topic: string | RegExp;
  fromBeginning?: boolean;
}

export interface ConsumerSubscribeTopics {
  topics: (string | RegExp)[];
  fromBeginning?: boolean;
}

export interface ConsumerEvents extends ClientEventsOf<'consumer'> {
  HEARTBEAT: 'consumer.heartbeat';
  COMMIT_OFFSETS: 'consumer.commit_offsets';
  GROUP_JOIN: 'consumer.group_join';
  FETCH_START: 'consumer.fetch_start';
  FETCH: 'consumer.fetch';
  START_BATCH_PROCESS: 'consumer.start_batch_process';
  END_BATCH_PROCESS: 'consumer.end_batch_process';
  STOP: 'consumer.stop';
  CRASH: 'consumer.crash';
  REBALANCING: 'consumer.rebalancing';
  RECEIVED_UNSUBSCRIBED_TOPICS: 'consumer.received_unsubscribed_topics';
  /**
   * Flotilla extension: emitted when records that the consumer expected are no longer in the log.
   */
  GAP: 'consumer.gap';
}

interface GroupFacts {
  groupId: string;
  memberId: string;
  groupGenerationId: number;
}

interface BatchProcessFacts {
  topic: string;
  partition: number;
  highWatermark: string;
  offsetLag: string;
  offsetLagLow: string;
  batchSize: number;
  firstOffset: string;
  lastOffset: string;
}

export interface ConsumerPayloads extends ClientPayloadsOf<'consumer'> {
  'consumer.heartbeat': GroupFacts;
  'consumer.commit_offsets': GroupFacts & { topics: TopicOffsets[] };
  'consumer.group_join': {
    duration: number;
    groupId: string;
    isLeader: boolean;
    leaderId: string;
    groupProtocol: string;
    memberId: string;
    memberAssignment: Assignment;
  };
  'consumer.fetch_start': { nodeId: number };
  'consumer.fetch': { numberOfBatches: number; duration: number; nodeId: number };
  'consumer.start_batch_process': BatchProcessFacts;
  'consumer.end_batch_process': BatchProcessFacts & { duration: number };
  'consumer.stop': null;
  'consumer.crash': { error: Error; groupId: string; restart: boolean };
  'consumer.rebalancing': { groupId: string; memberId: string };
  'consumer.received_unsubscribed_topics': {
    groupId: string;
    generationId: number;
    memberId: string;
    assignedTopics: string[];
    topicsSubscribed: string[];
    topicsNotSubscribed: string[];
  };
  'consumer.gap': {
    topic: string;
    partition: number;
    /**
     * Why the consumer cannot continue at offset `from`.
     *
     * 'gap': retention deleted the records in [from, to).
     *
     * 'truncated': the log was truncated at `from`, which removed records that the consumer had
     * already read.
     *
     * 'out-of-range': the log ends before `from`.
     *
     * Deleting and re-creating a topic can cause 'truncated' or 'out-of-range'.
     */
    kind: 'gap' | 'truncated' | 'out-of-range';
    from: string;
    to: string | null;
  };
}

export type ConsumerListener<Type extends keyof ConsumerPayloads> = (
  event: InstrumentationEvent<ConsumerPayloads[Type]>,
) => void;

export interface StreamOptions
  extends
    Abortable,
    Omit<
      ConsumerRunConfig,
      'eachBatch' | 'eachMessage' | 'eachBatchAutoResolve' | 'concurrency' | 'retryLater'
    > {}

/** Flotilla extension: a batch from `consumer.stream()`. */
export interface StreamBatch extends Batch {
  /** Commits up to the end of this batch. Without a group it does nothing. */
  commit(): Promise<void>;
  /**
   * True if the loop should skip the rest of this batch, because its partition may belong to
   * another member or a seek is pending. The batch then does not count as processed.
   */
  isStale(): boolean;
}

export interface Consumer {
  connect(options?: Abortable): Promise<void>;
  disconnect(): Promise<void>;
  subscribe(subscription: ConsumerSubscribeTopics | ConsumerSubscribeTopic): Promise<void>;
  stop(): Promise<void>;
  run(config?: ConsumerRunConfig): Promise<void>;
  commitOffsets(topicPartitions: TopicPartitionOffsetAndMetadata[]): Promise<void>;
  seek(topicPartitionOffset: TopicPartitionOffset): void;
  describeGroup(): Promise<GroupDescription>;
  pause(topics: { topic: string; partitions?: number[] }[]): void;
  paused(): TopicPartitions[];
  resume(topics: { topic: string; partitions?: number[] }[]): void;
  on<Type extends keyof ConsumerPayloads>(
    eventName: Type,
    listener: ConsumerListener<Type>,
  ): RemoveInstrumentationEventListener<Type>;
  logger(): Logger;
  readonly events: ConsumerEvents;

  /**
   * Flotilla extension: sets the partitions to read, without a group. `offset` may be '-1' (latest)
   * or '-2' (earliest).
   */
  assign(partitions: TopicPartitionOffset[]): void;
  /**
   * Flotilla extension: an alternative to `run` that delivers batches to a `for await` loop, at the
   * pace of that loop. A batch counts as processed when the loop requests the next one. If the loop
   * exits with `break` or an error, the current batch counts as processed only if it was committed.
   */
  stream(options?: StreamOptions): AsyncIterableIterator<StreamBatch>;
  /**
   * Flotilla extension: resolves when the consumer is disconnected, and rejects if it crashes and
   * does not restart. Await it, so that a crash ends the program with an error.
   */
  readonly closed: Promise<void>;
  status(): AsyncIterableIterator<ClientStatus>;
  [Symbol.asyncDispose](): Promise<void>;
}
