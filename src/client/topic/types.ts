/** The public types of `kafka.topic()`. */
import type { Instant } from '../../model/time.ts';
import type { Duration } from '../../model/duration.ts';
import type { Bytes, BytesLike, GivenNumber } from '../types/bytes.ts';
import type { Abortable, CloseOptions } from '../types/config.ts';
import type { Consumer, ConsumerConfig, MessageHeaders, RetryLater } from '../types/consumer.ts';
import type {
  Message,
  ProducerConfig,
  ProducerRecord,
  RecordMetadata,
  Transaction,
} from '../types/producer.ts';
import type { ShareConsumer, ShareConsumerConfig, SharedMessage } from '../types/share.ts';
import type { ReadOptions, ReadStart, Table, TableOptions } from '../types/topic-reader.ts';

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

type Json = string | number | bigint | boolean | null | readonly Json[] | { [name: string]: Json };

/** What a reader gets from JSON for a `T`: a `Date` is a string, and methods are gone. */
export type JsonForm<T> = unknown extends T
  ? T
  : T extends Json
    ? T
    : T extends { toJSON(): infer Converted }
      ? Converted
      : T extends readonly unknown[]
        ? { [At in keyof T]: JsonForm<T[At]> }
        : T extends object
          ? { [Name in keyof T as DataName<Name, T[Name]>]: JsonForm<T[Name]> }
          : T;

type DataName<Name, Value> = unknown extends Value
  ? Name
  : Value extends (...args: never[]) => unknown
    ? never
    : Name;

/** The options of a topic that has neither a schema nor a codec. */
export interface JsonTopicOptions extends TopicOptions {
  schema?: undefined;
  codec?: undefined;
}

export interface TopicMessage<Input> extends Omit<Message, 'value'> {
  value: Input;
}

export interface ScheduledTopicMessage<Input> extends Omit<TopicMessage<Input>, 'timestamp'> {
  /** Scheduling the same id again replaces the pending message. The default is a random id. */
  id?: string;
}

export interface TopicSendOptions extends Pick<
  ProducerRecord,
  'acks' | 'timeout' | 'compression' | 'signal'
> {
  /** Writes the records as part of this transaction, through its producer. */
  transaction?: Transaction;
}

export type TopicScheduleOptions =
  | { delay: Duration; at?: undefined }
  | { at: Instant | number | string; delay?: undefined };

export interface Receipt {
  readonly partition: number;
  /** Undefined with `acks: 0`, or if the broker already had the record and has lost its offset. */
  readonly offset: string | undefined;
}

export interface TopicRecord<Value> {
  readonly topic: string;
  readonly partition: number;
  readonly offset: string;
  /** The key as text. One that is not UTF-8 is escaped, and can be passed back as it is. */
  readonly key: string | null;
  readonly value: Value;
  readonly headers: MessageHeaders;
  readonly timestamp: string;
}

export type TopicLoop<Value, Item = TopicRecord<Value>> = AsyncIterableIterator<Item> &
  AsyncDisposable;

export interface ConsumeOptions extends Abortable, ConsumerConfig {
  /** The consumer group to join. */
  groupId: string;
  /**
   * Start at the oldest record if the group has no committed offset.
   * @default true
   */
  fromBeginning?: boolean;
  /**
   * Write an invalid record to the group's dead letters instead of stopping. So is a record whose
   * handler still throws after `retry.retries` retries.
   * @default false
   */
  deadLetters?: boolean;
  /**
   * Returns the offset of the next record to handle, or `undefined` for the group's offset. It is
   * awaited each time the member gets a partition, and is retried like a handler if it throws.
   */
  startAt?: StartAt;
}

export type StartAt = (partition: {
  readonly topic: string;
  readonly partition: number;
}) => GivenNumber | null | undefined | PromiseLike<GivenNumber | null | undefined>;

export interface TopicConsumerOptions extends ConsumeOptions {
  /**
   * How many handler calls run at the same time. With one, each partition stays in order, and with
   * more, each key does. `runBatch` has one call for each partition at most.
   * @default 1
   */
  concurrency?: number;
  /**
   * Retries a failed record after these delays, and then makes it a dead letter. Later records with
   * its key do not wait for it.
   */
  retryLater?: RetryLater;
}

export interface ConsumedRecord<Value> extends TopicRecord<Value> {
  /**
   * Starts at 1, and increases with each retry. Retries in place are counted for the whole batch of
   * `runBatch`, and from 1 again after a restart or a rebalance.
   */
  readonly attempt: number;
  /**
   * Aborts when the result of this call is no longer wanted, because the record will be delivered
   * again or its topic was recreated. It is not enumerable, so a stored record does not include it.
   */
  readonly signal: AbortSignal;
}

export interface RunBatchOptions {
  /**
   * The most records in one call. The consumer does not wait for a batch to fill.
   * @default 500
   */
  maxRecords?: number;
}

export interface TopicConsumer<Value>
  extends Pick<Consumer, 'on' | 'logger' | 'status'>, AsyncDisposable {
  /**
   * Connects, joins the group, and resolves once the group has a start offset for this member's
   * partitions. A record is committed after the handler has returned, and is retried if it throws.
   */
  run(handler: (record: ConsumedRecord<Value>) => unknown): Promise<void>;
  /** Like `run`, but each call gets consecutive records of one partition. */
  runBatch(
    handler: (records: ConsumedRecord<Value>[]) => unknown,
    options?: RunBatchOptions,
  ): Promise<void>;
  /**
   * Waits up to `graceMs` for running handlers, commits, leaves the group and disconnects. Do not
   * await this in a handler, which it would wait for.
   */
  stop(options?: CloseOptions): Promise<void>;
  /** An alias of `stop()`. */
  disconnect(): Promise<void>;
  /**
   * Resolves when the consumer has stopped, and rejects if an error stopped it. Await it, so that a
   * failure ends the program with an error.
   */
  readonly closed: Promise<void>;
  /** Starts no handler until `resume` is called. The member keeps its partitions. */
  pause(): void;
  resume(): void;
}

export interface TopicWorkerOptions extends Abortable, ShareConsumerConfig {
  /**
   * Start at the oldest job if the group has never read the topic.
   * @default true
   */
  fromBeginning?: boolean;
}

export type TopicJob<Value> = TopicRecord<Value> &
  Pick<
    SharedMessage,
    | 'id'
    | 'idempotencyKey'
    | 'attempt'
    | 'signal'
    | 'ack'
    | 'retry'
    | 'postpone'
    | 'extend'
    | 'reject'
  >;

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
  /** Creates a member of a group, which passes records or batches to a handler. */
  consumer(options: TopicConsumerOptions): TopicConsumer<Value>;
  /**
   * Consumes in a loop, as a member of a group. A record counts as handled when the loop asks for the next
   * one. Leaving the loop commits the handled records, so the current one is delivered again.
   * Aborting `signal` ends the loop after the current record.
   */
  consume(options: ConsumeOptions): TopicLoop<Value, ConsumedRecord<Value>>;
  /** Reads without a group, like `kafka.read()`. */
  read(options?: ReadOptions): TopicLoop<Value> & ReadStart;
  /** The latest value of each key, like `kafka.table()`. */
  table(options?: TableOptions): Table<NonNullable<Value>>;
  /** Creates a queue worker, like `kafka.shareConsumer()`. */
  worker(options: TopicWorkerOptions): TopicWorker<Value>;
  /**
   * Like `kafka.close()`, for what this object has started. Without `graceMs`, it waits for all
   * handlers, but not for the body of a loop, which may call it.
   */
  close(options?: CloseOptions): Promise<void>;
}
