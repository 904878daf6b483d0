import type { Duration } from '../../model/duration.ts';
import type { Bytes, GivenNumber } from './bytes.ts';
import type { Abortable, Logger, RetryOptions } from './config.ts';
import type {
  ClientEventsOf,
  ClientPayloadsOf,
  ClientStatus,
  InstrumentationEvent,
  RemoveInstrumentationEventListener,
} from './events.ts';
import type { GroupDescription } from './group.ts';
import type { Offsets, TopicOffsets } from './producer.ts';

export interface ConsumerConfig {
  /** Without it, the consumer reads all partitions, or those of `assign()`, and commits nothing. */
  groupId?: string;
  /**
   * `'consumer'`: the brokers assign, and a rebalance stops only the partitions that move. With `partitionAssigners`, and where brokers or the group cannot have it, the consumer uses `'classic'`.
   * @default 'classic'
   */
  groupProtocol?: 'consumer' | 'classic';
  /**
   * Makes a static member, which keeps its partitions if it returns within `sessionTimeout`. With the classic protocol, a second member with the same id ends the first one with `FENCED_INSTANCE_ID`.
   */
  groupInstanceId?: string;
  /**
   * Ms after which the group gives the partitions of a silent member to others.
   * @default 30000
   */
  sessionTimeout?: number;
  /**
   * Ms between heartbeats. They have their own timer, so a long handler does not end the session.
   * @default 3000
   */
  heartbeatInterval?: number;
  /**
   * Ms that a rebalance waits for the handlers of a member.
   * @default 60000
   */
  rebalanceTimeout?: number;
  /**
   * How the group shares its partitions, as in kafkajs.
   * @default [PartitionAssigners.roundRobin]
   */
  partitionAssigners?: PartitionAssigner[];
  /**
   * Ms until the consumer looks for new partitions, and for new topics that match a pattern.
   * @default 300000
   */
  metadataMaxAge?: number;
  /**
   * Bytes that the consumer fetches ahead, apart from one batch per partition.
   * @default 10485760
   */
  maxBytes?: number;
  /**
   * The same for one partition.
   * @default 1048576
   */
  maxBytesPerPartition?: number;
  /**
   * Where to continue when unread records are gone: `'reset'` as `fromBeginning` says, `'continue'` at the next record that exists, `'fail'` not at all. Each emits `consumer.gap`.
   * @default 'reset'
   */
  gapPolicy?: GapPolicy;
  /** Replaces fields of the connection's `retry`. `restartOnFailure` decides whether the consumer restarts after a crash. */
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
  /** No effect: the broker pushes records. */
  minBytes?: number;
  /** No effect: the broker pushes records. */
  maxWaitTimeInMs?: number;
  /** No effect: the broker pushes records. */
  maxInFlightRequests?: number | null;
  /** No effect. */
  rackId?: string;
}

export type GapPolicy = 'reset' | 'continue' | 'fail';

/** What an assigner may ask of the cluster: as much of kafkajs's Cluster as an assignment needs. */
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

/** Headers as they are read: bytes, and an array where a key came more than once. */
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

/** Functions, not methods: handlers take them apart. */
export interface EachMessagePayload {
  topic: string;
  partition: number;
  message: KafkaMessage;
  heartbeat: () => Promise<void>;
  /** Returns what resumes the partition. */
  pause: () => () => void;
}

/** Ours. */
export interface AttemptPayload extends EachMessagePayload {
  /** 1, and one more for each time that `retryLater` brings the record again. */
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

/** Ours: what happens to a record whose handler fails. */
export interface RetryLater {
  /**
   * The pause before each further try, in ms or as text: `['1s', '5s', '30s']` are four tries in all. Meanwhile the record
   * waits in a topic of the group, such as `kitchen.retry.5s`, and later records of its key go on.
   */
  delays: Duration[];
  /**
   * The topic for records that fail once more, or with an error that has `retriable: false`. `flotilla parked` lists them and
   * puts them back. Default: the group's name and `.parked`.
   */
  parkIn?: string;
}

export interface ConsumerRunConfig {
  /** Handles one record at a time. */
  eachMessage?: (payload: AttemptPayload) => Promise<void>;
  /** Handles one batch at a time. */
  eachBatch?: EachBatchHandler;
  /**
   * When `eachBatch` returns, its whole batch counts as handled.
   * @default true
   */
  eachBatchAutoResolve?: boolean;
  /**
   * How many records `eachMessage` handles at the same time. Those of one key stay in order.
   */
  concurrency?: number;
  /** Tries failed records again later, then parks them: `{ delays: ['1s', '5s', '30s'] }`. */
  retryLater?: RetryLater;
  /**
   * Partitions that are handled at the same time.
   * @default 1
   */
  partitionsConsumedConcurrently?: number;
  /**
   * Commit after each batch, and within it as the next two options say.
   * @default true
   */
  autoCommit?: boolean;
  /**
   * Ms between commits within a batch. No default with a threshold.
   * @default 1000
   */
  autoCommitInterval?: number | null;
  /** Records between commits within a batch. */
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
  /** Ours. */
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
     * 'gap': retention removed the records of [from, to). 'truncated': what was read from `from` on is not in the log any
     * more. 'out-of-range': the log ends before `from`. The last two mean that it is another log: the topic was made again.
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

/** Ours: a batch of `consumer.stream()`. */
export interface StreamBatch extends Batch {
  /** Commits up to the end of this batch. Without a group it does nothing. */
  commit(): Promise<void>;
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

  /** Ours: the partitions to read, without a group. `offset` may be '-1' (latest) or '-2' (earliest). */
  assign(partitions: TopicPartitionOffset[]): void;
  /**
   * Ours: instead of `run`. Batches come as fast as they are taken. To ask for the next one resolves the one before; one
   * that the loop leaves with `break` or an error is not resolved, unless it was committed.
   */
  stream(options?: StreamOptions): AsyncIterableIterator<StreamBatch>;
  status(): AsyncIterableIterator<ClientStatus>;
  [Symbol.asyncDispose](): Promise<void>;
}
