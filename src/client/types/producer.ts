import type { Duration } from '../../model/duration.ts';
import type { ProduceTrace } from '../../model/produce-trace.ts';
import type { CompressionTypes } from '../constants.ts';
import type { Bytes, BytesLike, GivenNumber } from './bytes.ts';
import type { Abortable, Logger, RetryOptions } from './config.ts';
import type {
  ClientEventsOf,
  ClientPayloadsOf,
  ClientStatus,
  InstrumentationEvent,
  RemoveInstrumentationEventListener,
} from './events.ts';

export type { ProduceTrace };

interface HeadersOf<Value> {
  [key: string]: Value | Value[] | undefined;
}

interface MessageOf<Value, Time> {
  key?: Value | null;
  value: Value | null;
  partition?: number;
  headers?: HeadersOf<Value>;
  /** Milliseconds since 1970. Default: now. */
  timestamp?: Time;
}

export type IHeaders = HeadersOf<BytesLike>;
export type Message = MessageOf<BytesLike, GivenNumber | Date>;

export interface PartitionMetadata {
  partitionErrorCode: number;
  partitionId: number;
  /** -1: nobody leads at the moment. */
  leader: number;
  replicas: number[];
  isr: number[];
  offlineReplicas?: number[];
}

export interface PartitionerArgs {
  topic: string;
  partitionMetadata: PartitionMetadata[];
  /** Bytes are Buffers in Node, whatever the application gave. */
  message: MessageOf<Bytes | string, string>;
}

export type ICustomPartitioner = () => (args: PartitionerArgs) => number;
export type DefaultPartitioner = ICustomPartitioner;
export type LegacyPartitioner = ICustomPartitioner;

export interface ProducerConfig {
  /**
   * The default places keys as Java's client does. `LegacyPartitioner` suits topics written by kafkajs 1.
   * @default Partitioners.DefaultPartitioner
   */
  createPartitioner?: ICustomPartitioner;
  /**
   * Replaces fields of the connection's `retry`. Unless `retries` is set here, an idempotent producer retries until `deliveryTimeoutMs`, at least once a second.
   */
  retry?: RetryOptions;
  /**
   * Ms until the producer looks for new partitions.
   * @default 300000
   */
  metadataMaxAge?: number;
  /**
   * Create unknown topics, if the broker has `auto.create.topics.enable`.
   * @default true
   */
  allowAutoTopicCreation?: boolean;
  /**
   * Write each record once, even if the client sends it again.
   * @default true
   */
  idempotent?: boolean;
  /** Allows `transaction()`. Use the same id after a restart, and another one for each producer that runs beside this one. */
  transactionalId?: string;
  /**
   * Ms from the first write of a transaction until the brokers abort it.
   * @default 60000
   */
  transactionTimeout?: number;
  /**
   * Batches in flight per partition, 1 to 5.
   * @default 5
   */
  maxInFlightRequests?: number | null;
  /**
   * Ms that a record waits for others. Even with 0, records form a batch while others are in flight.
   * @default 0
   */
  lingerMs?: number;
  /**
   * The size at which a batch is closed. A larger record has a batch of its own.
   * @default 1048576
   */
  batchBytes?: number;
  /**
   * Bytes queued and in flight together. Beyond this, `send` waits.
   * @default 33554432
   */
  bufferBytesMax?: number;
  /**
   * Ms that `send` waits for room in the buffer before it fails with `FlotillaBufferFull`.
   * @default 60000
   */
  bufferWaitMsMax?: number;
  /**
   * Ms from `send` to the last try.
   * @default 120000
   */
  deliveryTimeoutMs?: number;
}

export interface ProducerRecord extends Abortable {
  topic: string;
  messages: Message[];
  /**
   * When `send` resolves. -1: a majority has synced the records. 1: the leader has appended them. 0: they are sent.
   * @default -1
   */
  acks?: number;
  /**
   * Ms that the broker may wait for the replicas.
   * @default 30000
   */
  timeout?: number;
  /**
   * One of `CompressionTypes`.
   * @default CompressionTypes.None
   */
  compression?: CompressionTypes;
  /**
   * Adds a `trace` to each receipt: where the time went.
   * @default false
   */
  trace?: boolean;
}

export interface TopicMessages {
  topic: string;
  messages: Message[];
}

export interface ProducerBatch extends Abortable {
  acks?: number;
  timeout?: number;
  compression?: CompressionTypes;
  /** Ours, as in `send`. */
  trace?: boolean;
  topicMessages?: TopicMessages[];
}

/** One for each partition that was written to. Without `baseOffset`, the broker knows only that it has the records already. */
export interface RecordMetadata {
  topicName: string;
  partition: number;
  errorCode: number;
  offset?: string;
  timestamp?: string;
  baseOffset?: string;
  logAppendTime?: string;
  logStartOffset?: string;
  /** Ours, with `trace: true`: of the first batch for this partition. */
  trace?: ProduceTrace;
}

export interface PartitionOffset {
  partition: number;
  offset: string;
}

export interface TopicOffsets {
  topic: string;
  partitions: PartitionOffset[];
}

export interface Offsets {
  topics: TopicOffsets[];
}

export interface Sender {
  send(this: void, record: ProducerRecord): Promise<RecordMetadata[]>;
  sendBatch(this: void, batch: ProducerBatch): Promise<RecordMetadata[]>;
}

export type ProducerEvents = ClientEventsOf<'producer'>;
type ProducerPayloads = ClientPayloadsOf<'producer'>;

export interface ScheduledMessage extends Omit<Message, 'timestamp'> {
  /** Unique within the topic; scheduling it again replaces the pending record. The default is a random id. */
  id?: string;
}

export type ScheduleRecord = { topic: string; messages: ScheduledMessage[] } & (
  | { delay: Duration; at?: undefined }
  /** A date, or milliseconds since 1970. A time in the past is due at once. */
  | { at: Date | number; delay?: undefined }
);

export interface Producer extends Sender {
  connect(options?: Abortable): Promise<void>;
  /** Sends what is still queued first, and aborts an open transaction. */
  disconnect(): Promise<void>;
  isIdempotent(): boolean;
  readonly events: ProducerEvents;
  on<Type extends keyof ProducerPayloads>(
    eventName: Type,
    listener: (event: InstrumentationEvent<ProducerPayloads[Type]>) => void,
  ): RemoveInstrumentationEventListener<Type>;
  /** Begins a transaction. A producer has one at a time. */
  transaction(): Promise<Transaction>;
  /** Ours: commits when `work` returns, and aborts when it throws. Waits for earlier calls of this form. */
  transaction<Result>(
    work: (transaction: Transaction) => Result | Promise<Result>,
  ): Promise<Result>;
  logger(): Logger;

  /** Ours: the brokers append the messages to the topic when they are due. Resolves with their ids once they are stored. */
  schedule(record: ScheduleRecord): Promise<{ ids: string[] }>;
  /** Ours: resolves with the ids that were still pending. */
  cancelScheduled(request: { topic: string; ids: string[] }): Promise<{ cancelled: string[] }>;
  /** Ours: when everything that was sent before has its answer, good or bad. Cuts lingering short. */
  flush(): Promise<void>;
  /** Ours: when there is room in the buffer. */
  readonly ready: Promise<void>;
  status(): AsyncIterableIterator<ClientStatus>;
  [Symbol.asyncDispose](): Promise<void>;
}

export interface Transaction extends Sender {
  /** The group's offsets move when the transaction commits. Each names the next record to read. */
  sendOffsets(this: void, offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  /** Waits for sends under way, and refuses if one failed. Only `FlotillaOutcomeUnknown` leaves the outcome open. */
  commit(this: void): Promise<void>;
  /** Resolves only if the transaction has not committed and never will. */
  abort(this: void): Promise<void>;
  /** Whether the transaction still waits for `commit` or `abort`. */
  isActive(this: void): boolean;
}
