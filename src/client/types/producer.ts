import type { Instant } from '../../model/time.ts';
import type { Duration } from '../../model/duration.ts';
import type { ProduceTrace } from '../../model/produce-latency-trace.ts';
import type { CompressionTypes } from '../kafkajs-enums.ts';
import type { Bytes, BytesLike, GivenNumber } from './bytes.ts';
import type { Abortable, Logger, RetryOptions } from './config.ts';
import type {
  ClientEventsOf,
  ClientPayloadsOf,
  ClientStatus,
  InstrumentationEvent,
  RemoveInstrumentationEventListener,
} from './instrumentation-events.ts';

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
export type Message = MessageOf<BytesLike, GivenNumber | Instant>;

export interface PartitionMetadata {
  partitionErrorCode: number;
  partitionId: number;
  /** The leader's broker id, or -1 if the partition currently has no leader. */
  leader: number;
  replicas: number[];
  isr: number[];
  offlineReplicas?: number[];
}

export interface PartitionerArgs {
  topic: string;
  partitionMetadata: PartitionMetadata[];
  /**
   * The message to partition. In Node, its binary fields are Buffers, regardless of the type that
   * the application passed.
   */
  message: MessageOf<Bytes | string, string>;
}

export type ICustomPartitioner = () => (args: PartitionerArgs) => number;
export type DefaultPartitioner = ICustomPartitioner;
export type LegacyPartitioner = ICustomPartitioner;

export interface ProducerConfig {
  /**
   * The default hashes keys with murmur2, as the Java client does. Use `LegacyPartitioner` for
   * topics written by kafkajs 1.
   * @default Partitioners.DefaultPartitioner
   */
  createPartitioner?: ICustomPartitioner;
  /**
   * Overrides individual fields of the client's `retry` option for this producer. Unless `retries`
   * is set here, an idempotent producer retries until `deliveryTimeoutMs` has passed, and at least
   * once a second while it is connected.
   */
  retry?: RetryOptions;
  /**
   * How often, in ms, the producer checks for new partitions.
   * @default 300000
   */
  metadataMaxAge?: Duration;
  /**
   * Create unknown topics, if the broker has `auto.create.topics.enable`.
   * @default true
   */
  allowAutoTopicCreation?: boolean;
  /**
   * Write each record once, even if the client sends it again. Off by default if the producer's
   * `retry.retries` is 0.
   * @default true
   */
  idempotent?: boolean;
  /**
   * Enables `transaction()`. Each running producer needs its own id.
   */
  transactionalId?: string;
  /**
   * The time in ms after which the brokers abort an unfinished transaction, counted from the
   * transaction's first write.
   * @default 60000
   */
  transactionTimeout?: Duration;
  /**
   * Batches in flight per partition, 1 to 5.
   * @default 5
   */
  maxInFlightRequests?: number | null;
  /**
   * How many ms a record waits for others to fill its batch. Even with 0, records are batched while
   * earlier ones are in flight, and small batches may wait up to 10 ms for other partitions.
   * @default 0
   */
  lingerMs?: Duration;
  /**
   * The size at which a batch is closed. A larger record gets its own batch.
   * @default 1048576
   */
  batchBytes?: number;
  /**
   * The memory for queued and in-flight sends, including 0.5 to 3.5 kB for each call. Beyond it,
   * `send` waits. Once the waiting sends take as much again, and the brokers are down or too slow
   * for `bufferWaitMsMax`, new ones fail at once with `FlotillaBufferFull`.
   * @default 33554432
   */
  bufferBytesMax?: number;
  /**
   * How many ms `send` waits for buffer space before it fails with `FlotillaBufferFull`.
   * @default 60000
   */
  bufferWaitMsMax?: Duration;
  /**
   * How long a `send` may take, in ms, including the waits for metadata, buffer space, a connection
   * and retries.
   * @default 120000
   */
  deliveryTimeoutMs?: Duration;
}

export interface ProducerRecord extends Abortable {
  topic: string;
  messages: Message[];
  /**
   * Determines when `send` resolves: with -1 or `'all'` when a majority has synced the records, with 1 when
   * the leader has appended them, and with 0 when they have been sent.
   * @default -1
   */
  acks?: number | 'all';
  /**
   * How many ms the broker may wait for the replicas. The default grows by a second for every
   * 125 kB that the producer has buffered, up to 90 s or three quarters of `deliveryTimeoutMs`.
   * @default 30000
   */
  timeout?: Duration;
  /**
   * One of `CompressionTypes`.
   * @default CompressionTypes.None
   */
  compression?: CompressionTypes;
  /**
   * If true, each `RecordMetadata` that `send` returns has a `trace`, which shows how long each
   * step of the write took.
   * @default false
   */
  trace?: boolean;
}

export interface TopicMessages {
  topic: string;
  messages: Message[];
}

export interface ProducerBatch extends Abortable {
  acks?: number | 'all';
  timeout?: Duration;
  compression?: CompressionTypes;
  /** Flotilla extension: the same as the `trace` option of `send`. */
  trace?: boolean;
  topicMessages?: TopicMessages[];
}

/**
 * One entry per partition that was written to. `baseOffset` is missing if the broker already had
 * the records and no longer knows their offset.
 */
export interface RecordMetadata {
  topicName: string;
  partition: number;
  errorCode: number;
  offset?: string;
  timestamp?: string;
  baseOffset?: string;
  logAppendTime?: string;
  logStartOffset?: string;
  /**
   * Flotilla extension, set with `trace: true`: the trace of the first batch for this partition.
   */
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
  /**
   * The message's id, unique within the topic. Scheduling the same id again replaces the pending
   * message. The default is a random id.
   */
  id?: string;
}

export type ScheduleRecord = { topic: string; messages: ScheduledMessage[] } & (
  | { delay: Duration; at?: undefined }
  /** A date, milliseconds since 1970, or an ISO time with a zone. A past time is due immediately. */
  | { at: Instant | number | string; delay?: undefined }
);

export interface Producer extends Sender {
  connect(options?: Abortable): Promise<void>;
  /** Sends the queued records and aborts any open transaction before it disconnects. */
  disconnect(): Promise<void>;
  isIdempotent(): boolean;
  readonly events: ProducerEvents;
  on<Type extends keyof ProducerPayloads>(
    eventName: Type,
    listener: (event: InstrumentationEvent<ProducerPayloads[Type]>) => void,
  ): RemoveInstrumentationEventListener<Type>;
  /** Begins a transaction. A producer has one at a time. */
  transaction(): Promise<Transaction>;
  /**
   * Flotilla extension: runs `work` in a transaction, which commits when `work` returns and aborts
   * when it throws. If earlier `transaction(work)` calls are still running, it waits for them
   * first.
   */
  transaction<Result>(
    work: (transaction: Transaction) => Result | Promise<Result>,
  ): Promise<Result>;
  logger(): Logger;

  /**
   * Flotilla extension: schedules messages to be appended to the topic at a later time. Resolves
   * with the message ids as soon as the brokers have stored the messages for later delivery.
   * If some may have been stored although the call fails, the error has the `ids` of all of them.
   */
  schedule(record: ScheduleRecord): Promise<{ ids: string[] }>;
  /**
   * Flotilla extension: cancels scheduled messages, and resolves with the ids that were still
   * pending.
   */
  cancelScheduled(request: { topic: string; ids: string[] }): Promise<{ cancelled: string[] }>;
  /**
   * Flotilla extension: sends lingering records immediately, and resolves when all earlier sends
   * have succeeded or failed.
   */
  flush(): Promise<void>;
  /** Flotilla extension: resolves when there is space in the buffer. */
  readonly ready: Promise<void>;
  status(): AsyncIterableIterator<ClientStatus>;
  [Symbol.asyncDispose](): Promise<void>;
}

export interface Transaction extends Sender {
  /**
   * The group's offsets are updated when the transaction commits. Each offset is that of the next
   * record to read.
   */
  sendOffsets(this: void, offsets: Offsets & { consumerGroupId: string }): Promise<void>;
  /**
   * Commits the transaction. It first waits for sends in flight, and rejects if one of them failed.
   * The transaction's outcome is unknown only if the error is `FlotillaOutcomeUnknown`.
   */
  commit(this: void): Promise<void>;
  /**
   * Aborts the transaction. Resolves only if it is certain that the transaction has not committed
   * and never will.
   */
  abort(this: void): Promise<void>;
  /** Whether the transaction still waits for `commit` or `abort`. */
  isActive(this: void): boolean;
}
