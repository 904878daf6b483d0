import type { Bytes } from './bytes.ts';
import type { Duration } from '../../model/duration.ts';
import type { Logger, RetryOptions } from './config.ts';
import type { KafkaMessage, TopicPartitions } from './consumer.ts';
import type { ClientStatus, InstrumentationEvent } from './instrumentation-events.ts';

export interface ShareConsumerConfig {
  /**
   * The id of the share group that the queue's workers join. It must not be the id of a consumer
   * group.
   */
  groupId: string;
  /**
   * How many records the worker handles at the same time.
   * @default 10
   */
  concurrency?: number;
  /**
   * The maximum number of records that the worker prefetches in addition to those that it is
   * handling. The worker prefetches only while its handler finishes quickly. `0` turns prefetching
   * off.
   * @default 100
   */
  fetchAhead?: number;
  /**
   * The timeout for one attempt, in ms or as a duration. When it expires, the record's `signal` is aborted and the
   * attempt fails.
   * @default 300000
   */
  handlerTimeout?: Duration;
  /**
   * How many times a record is attempted before it becomes a dead letter. The worker sets this for
   * the whole group. If omitted, the group keeps its setting (5 at first).
   */
  attempts?: number;
  /**
   * Limits how fast the whole group processes records. For example, with `{ max: 14, per: '1s' }`,
   * all workers together start at most 14 records in any one second. Give all workers the same
   * limit.
   */
  rateLimit?: { max: number; per: Duration };
  /**
   * Returns the delay before a failed record is redelivered. The maximum is 24 hours. By
   * default, the delay starts at 1 second and doubles with each attempt, up to a minute.
   */
  retryDelay?: (attempt: number, error: Error) => Duration;
  /**
   * The topic for records that are rejected or out of attempts. Defaults to the dead-letter topic
   * that the group already has, or else to `dlq.` followed by the group id. The worker creates the
   * topic if it is missing, and sets it in the group's configs.
   *
   * With `false`, the worker does neither. The brokers still use a dead-letter topic that the group
   * already has. If the group has none, they drop the failed records.
   */
  deadLetterTopic?: string | false;
  /**
   * Create unknown topics, if the broker has `auto.create.topics.enable`.
   * @default true
   */
  allowAutoTopicCreation?: boolean;
  /**
   * Overrides fields of the client's `retry` options while the worker starts. Once it is running,
   * the worker keeps retrying through every outage.
   */
  retry?: RetryOptions;
}

/**
 * A record delivered by a share group. Its outcome is decided by whichever happens first: a call to
 * `ack`, `retry`, `postpone` or `reject`, or the end of the handler. Each of these methods resolves
 * with true when the brokers have stored the outcome, or with false if the record's lock was lost,
 * in which case the record may be redelivered.
 */
export interface SharedMessage extends KafkaMessage {
  /**
   * The topic, partition and offset that the job was first written to, such as `mails/0/17`. It is
   * the same in every attempt, also after the retry of a dead letter. A restore or a recreated topic
   * gives it to another job.
   */
  readonly id: string;
  /**
   * `id` and the job's first timestamp, such as `mails/0/17/1798761600000`. It is the same in every
   * attempt and retry, and also differs between jobs after a restore or a recreated topic.
   */
  readonly idempotencyKey: string;
  readonly topic: string;
  readonly partition: number;
  /** The number of this delivery attempt, starting at 1. */
  readonly attempt: number;
  /**
   * An abort signal that fires when the consumer knows that it no longer holds the record. That
   * happens if `handlerTimeout` expires, if the grace period of `stop` ends, or if no broker renews
   * the record's lock.
   */
  readonly signal: AbortSignal;
  /** Marks the record as successfully processed. */
  readonly ack: () => Promise<boolean>;
  /**
   * Marks this attempt as failed, so that the record is redelivered after the delay (at most 24
   * hours). Without one, `retryDelay` determines it.
   */
  readonly retry: (options?: Duration | JobRetryOptions) => Promise<boolean>;
  /**
   * Redelivers the record after `delay`, at most 24 hours. This is not a failure, so it does not
   * use up an attempt.
   */
  readonly postpone: (delay: Duration) => Promise<boolean>;
  /**
   * Gives the handler at least this much time from now, regardless of `handlerTimeout`. Await it
   * before you block the event loop. Resolves with false if the lock is lost.
   */
  readonly extend: (time: Duration) => Promise<boolean>;
  /** Marks the record as permanently failed, which makes it a dead letter. */
  readonly reject: (reason?: string) => Promise<boolean>;
}

export interface ShareConsumer {
  /**
   * Connects and subscribes to the topics. `fromBeginning` (default: true) applies to topics that
   * the group has never read.
   */
  subscribe(to: { topics: string[]; fromBeginning?: boolean }): Promise<void>;
  /**
   * Starts the worker, and resolves once it is running. If the handler returns, its record is
   * acknowledged. If the handler throws, the record is retried. To reject the record instead, throw
   * an error with `retriable: false`. That flag is ignored on errors that come from this client.
   */
  run(handler: (message: SharedMessage) => unknown): Promise<void>;
  /**
   * An alternative to `run`. The loop must call `ack`, `retry` or `reject` for each record. Leaving
   * the loop stops the worker.
   */
  messages(options?: { signal?: AbortSignal }): AsyncIterableIterator<SharedMessage>;
  /**
   * Stops fetching, waits up to `graceMs` for running handlers, releases the remaining records, and
   * disconnects.
   */
  stop(options?: { graceMs?: Duration }): Promise<void>;
  /** An alias of `stop()`, for consistency with consumers. */
  disconnect(): Promise<void>;
  /**
   * Resolves when the worker has stopped, and rejects if it could not start. A running worker does
   * not crash: it retries until it is stopped.
   */
  readonly closed: Promise<void>;
  /**
   * Stops passing records to the handler until `resume` is called. Running handlers continue, and
   * the other fetched records go back to the queue.
   */
  pause(): void;
  resume(): void;
  /** Returns a function that removes the listener. */
  on(
    eventName: 'failed',
    listener: (event: InstrumentationEvent<ShareConsumerPayloads['failed']>) => unknown,
  ): () => void;
  logger(): Logger;
  status(): AsyncIterableIterator<ClientStatus>;
  [Symbol.asyncDispose](): Promise<void>;
}

export interface ShareConsumerPayloads {
  /**
   * Emitted when this worker fails to process a record: the handler threw, timed out, or called
   * `retry` or `reject`.
   */
  failed: { message: SharedMessage; error: Error; isRejected: boolean };
}

export interface DeadLetterGroup {
  groupId: string;
  /** Default: a queue's current dead-letter topic, or else the group id followed by `.parked`. */
  deadLetterTopic?: string;
}

export interface ListedDeadLetter {
  /**
   * The topic, partition and offset of the record that failed, such as `orders/0/17`. If an older
   * dead letter has the same, because the topic was recreated, `@` and a hash follow.
   */
  id: string;
  topic: string;
  partition: number;
  offset: string;
  /** When the record became a dead letter, in ms since the Unix epoch. */
  failedAt: number;
  attempts: number;
  reason: string;
  /** Set with the option `withRecords`, unless the record no longer exists. */
  record?: { key: Bytes | null; value: Bytes | null };
}

export interface RetriedDeadLetters {
  /** The ids of the retried dead letters, such as `orders/0/17`. */
  retried: string[];
  /**
   * The dead letters that were not retried, each with a reason:
   *
   * - `foreign`: the record would go to a topic that the group does not read, or that the caller may not describe.
   * - `mismatched`: the dead letter differs from the original record.
   * - `unverified`: the original record is gone. The dead letter's copy needs both `appendToSource`
   * and `trustCopies`.
   * - `lacking`: the original record is gone, and the dead letter has no copy.
   */
  skipped: { id: string; reason: 'foreign' | 'mismatched' | 'unverified' | 'lacking' }[];
}

export interface ShareGroupDescription {
  groupId: string;
  state: 'Empty' | 'Stable';
  groupEpoch: number;
  members: {
    memberId: string;
    memberEpoch: number;
    clientId: string;
    clientHost: string;
    topics: string[];
    assignment: TopicPartitions[];
  }[];
}

export interface SharePartitionOffsets {
  partition: number;
  /** The first unfinished record. Null if no member has fetched from the partition yet. */
  startOffset: string | null;
  /** The offset at which undelivered records begin: no record at or after it has been delivered. */
  nextOffset: string | null;
  /** How many delivered records are not finished. */
  unfinished: number;
  /** How many of them were retried or postponed, and are not due yet. */
  delayed: number;
  /**
   * The records that are running or could run now: `unfinished` without `delayed`, plus the offsets
   * from `nextOffset` to the end of the log. Null if the leader did not respond.
   */
  lag: number | null;
  /**
   * The unfinished records, grouped into offset ranges. Only the first 100 ranges are listed, and
   * only if the `withRecords` option is set.
   */
  records: UnfinishedShareRecords[];
  /**
   * A message that explains why the partition is blocked. Filled in only if the `withRecords`
   * option is set.
   */
  obstacle: string | null;
}

export interface UnfinishedShareRecords {
  firstOffset: string;
  /** The last offset of the range (inclusive). */
  lastOffset: string;
  /**
   * `delayed` means that the records are waiting for their next delivery attempt. `archiving` means
   * that they are waiting to be written to the dead-letter topic.
   */
  state: 'available' | 'acquired' | 'delayed' | 'archiving';
  /** The number of delivery attempts, including the one in progress. */
  attempts: number;
  /** The member that has acquired the records. */
  memberId: string | null;
  /**
   * The time until the lock on an `acquired` record expires, or until a `delayed` record is due for
   * its next attempt.
   */
  leftMs: number | null;
  /** Why the last attempt failed. */
  reason: string | null;
}

export interface JobRetryOptions {
  delay?: Duration;
  reason?: string;
}
