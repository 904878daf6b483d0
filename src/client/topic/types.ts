/** The public types of `kafka.topic()`. */
import type { Duration } from '../../model/duration.ts';
import type { Bytes, BytesLike } from '../types/bytes.ts';
import type { Abortable } from '../types/config.ts';
import type { ConsumerConfig, MessageHeaders } from '../types/consumer.ts';
import type { Message, ProducerConfig, ProducerRecord, RecordMetadata } from '../types/producer.ts';
import type { ShareConsumer, ShareConsumerConfig, SharedMessage } from '../types/share.ts';
import type { ReadOptions, Table, TableOptions } from '../types/topic-reader.ts';

/** The part of the Standard Schema interface, version 1, that the client uses. */
export interface StandardSchema<Input = unknown, Value = Input> {
  readonly '~standard': {
    readonly version: 1;
    readonly validate: (value: unknown) => SchemaResult<Value> | Promise<SchemaResult<Value>>;
    readonly types?: { readonly input: Input; readonly output: Value } | undefined;
  };
}

export type SchemaResult<Value> =
  | { readonly value: Value; readonly issues?: undefined }
  | { readonly issues: readonly SchemaIssue[] };

export interface SchemaIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

/** Converts values to bytes and back. It never sees a tombstone. */
export interface TopicCodec<Input = unknown> {
  readonly encode: (value: Input) => BytesLike | Promise<BytesLike>;
  /**
   * Returns the value or a promise of it. A throw means that the bytes are invalid, and a rejected
   * promise is a temporary failure, unless the error's `retriable` says otherwise.
   */
  readonly decode: (bytes: Bytes) => unknown;
}

export interface TopicOptions<Input = unknown, Value = Input> {
  /** Validates each value that is sent or read. `send` takes its input; readers get its output. */
  schema?: StandardSchema<Input, Value> | undefined;
  /** Replaces JSON. */
  codec?: TopicCodec<Input> | undefined;
  /** Allows tombstones, which have the value `null` when they are sent and when they are read. */
  tombstones?: boolean;
  /** The options of the producer behind `send` and `schedule`. */
  producer?: Omit<ProducerConfig, 'transactionalId' | 'transactionTimeout'>;
}

export interface TopicMessage<Input> extends Omit<Message, 'value'> {
  value: Input;
}

export interface ScheduledTopicMessage<Input> extends Omit<TopicMessage<Input>, 'timestamp'> {
  /** Scheduling the same id again replaces the pending message. The default is a random id. */
  id?: string;
}

export type TopicSendOptions = Pick<ProducerRecord, 'acks' | 'timeout' | 'compression' | 'signal'>;

export type TopicScheduleOptions =
  | { delay: Duration; at?: undefined }
  | { at: Date | number | string; delay?: undefined };

export interface Receipt {
  readonly partition: number;
  /** Undefined with `acks: 0`, or if the broker already had the record and has lost its offset. */
  readonly offset: string | undefined;
}

export interface TopicRecord<Value> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: string;
  /** The key as UTF-8 text. */
  readonly key: string | null;
  readonly value: Value;
  readonly headers: MessageHeaders;
  readonly timestamp: string;
}

export type TopicLoop<Value> = AsyncIterableIterator<TopicRecord<Value>> & AsyncDisposable;

export interface ConsumeOptions extends Abortable, ConsumerConfig {
  /** The consumer group to join. */
  groupId: string;
  /**
   * Start at the oldest record if the group has no committed offset.
   * @default false
   */
  fromBeginning?: boolean;
  /**
   * Write an invalid record to the group's dead letters instead of throwing.
   * @default false
   */
  deadLetters?: boolean;
}

export interface TopicWorkerOptions extends ShareConsumerConfig {
  /**
   * Start at the oldest job if the group has never read the topic.
   * @default true
   */
  fromBeginning?: boolean;
}

export type TopicJob<Value> = TopicRecord<Value> &
  Pick<SharedMessage, 'attempt' | 'signal' | 'ack' | 'retry' | 'postpone' | 'extend' | 'reject'>;

export interface TopicWorker<Value> extends Omit<ShareConsumer, 'subscribe' | 'run' | 'messages'> {
  /**
   * Connects, and resolves once the worker is running. A job is complete when the handler returns,
   * and is retried if it throws. An invalid job is rejected.
   */
  run(handler: (job: TopicJob<Value>) => unknown): Promise<void>;
}

/** A topic whose readers get a `Value`, and whose writers pass an `Input`. */
export interface Topic<Value, Input = Value> extends AsyncDisposable {
  readonly name: string;
  /** Validates the messages, connects if necessary, and resolves with one receipt per partition. */
  send(
    messages: readonly TopicMessage<Input>[],
    options?: TopicSendOptions,
  ): Promise<RecordMetadata[]>;
  /** Validates the message, connects if necessary, and resolves once the record is written. */
  send(message: TopicMessage<Input>, options?: TopicSendOptions): Promise<Receipt>;
  // The compiler reports the last overload's error, which for this one names the wrong field.
  send(
    messages: TopicMessage<Input> | readonly TopicMessage<Input>[],
    options?: TopicSendOptions,
  ): Promise<Receipt | RecordMetadata[]>;
  /** Like `send`, but the brokers append the records later. */
  schedule(
    messages: ScheduledTopicMessage<Input> | readonly ScheduledTopicMessage<Input>[],
    options: TopicScheduleOptions,
  ): Promise<{ ids: string[] }>;
  /** Resolves with the ids that were still pending. */
  cancelScheduled(ids: string[]): Promise<{ cancelled: string[] }>;
  /**
   * Consumes as a member of a group. A record counts as handled when the loop asks for the next
   * one. Leaving the loop commits the handled records, so the current one is delivered again.
   * Aborting `signal` ends the loop after the current record.
   */
  consume(options: ConsumeOptions): TopicLoop<Value>;
  /** Reads without a group, like `kafka.read()`. */
  read(options?: ReadOptions): TopicLoop<Value>;
  /** The latest value of each key, like `kafka.table()`. */
  table(options?: TableOptions): Table<NonNullable<Value>>;
  /** Creates a queue worker, like `kafka.shareConsumer()`. */
  worker(options: TopicWorkerOptions): TopicWorker<Value>;
  /** Ends this object's loops, tables and workers, waits for its sends, and disconnects. */
  close(): Promise<void>;
}
