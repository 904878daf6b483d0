import type { Duration } from '../../model/duration.ts';
import type { Logger, RetryOptions } from './config.ts';
import type { KafkaMessage, TopicPartitions } from './consumer.ts';
import type { ClientStatus, InstrumentationEvent } from './events.ts';

export interface ShareConsumerConfig {
  /** The name of the queue's workers. It cannot be that of a consumer group. */
  groupId: string;
  /**
   * How many records the worker handles at the same time.
   * @default 10
   */
  concurrency?: number;
  /**
   * How many more records it may hold while its handler is quick. `0`: it fetches only what it can start at once.
   * @default 100
   */
  fetchAhead?: number;
  /**
   * Ms for one attempt. Then the record's `signal` is aborted, and the attempt has failed.
   * @default 300000
   */
  handlerTimeout?: number;
  /** How often a record is tried before it becomes a dead letter. The worker sets it for the whole group; without it, the group's setting stays (5 at first). */
  attempts?: number;
  /** `{ max: 14, per: '1s' }`: all workers of the group together start at most so many records in any such period. Give them all the same limit. */
  rateLimit?: { max: number; per: Duration };
  /** `(attempt, error) => ms` until a failed record comes again, at most 24 hours. Without it: 1 s, 2 s, 4 s and so on, up to a minute. */
  retryDelay?: (attempt: number, error: Error) => number;
  /** Where records go that are rejected or out of attempts. Without it: the group's topic, or else `dlq.` and the group id. `false` sets nothing up. */
  deadLetterTopic?: string | false;
  /**
   * Create unknown topics, if the broker has `auto.create.topics.enable`.
   * @default true
   */
  allowAutoTopicCreation?: boolean;
  /** Replaces fields of the connection's `retry`, for the start. Later the worker waits through every outage. */
  retry?: RetryOptions;
}

/**
 * The first of `ack`, `retry`, `postpone`, `reject` and the end of the handler counts. Each resolves with true when the brokers have
 * stored it, and with false if the lock was lost: then the record may come again.
 */
export interface SharedMessage extends KafkaMessage {
  readonly topic: string;
  readonly partition: number;
  /** 1 for the first. */
  readonly attempt: number;
  /** Aborted when the worker knows that it has lost the record: by `handlerTimeout`, by `stop`, or because no broker renews its lock. */
  readonly signal: AbortSignal;
  /** The record is done. */
  readonly ack: () => Promise<boolean>;
  /** This attempt has failed. `afterMs` is at most 24 hours; without it, `retryDelay` decides. */
  readonly retry: (options?: { afterMs?: number; reason?: string }) => Promise<boolean>;
  /** The record comes again after `delay`, at most 24 hours. This is no failure, so it keeps the attempt. */
  readonly postpone: (delay: Duration) => Promise<boolean>;
  /** Gives the handler at least this long from now on, whatever `handlerTimeout` is. Resolves with false if the lock is lost. */
  readonly extend: (time: Duration) => Promise<boolean>;
  /** No attempt will succeed: the record goes to the dead letters. */
  readonly reject: (reason?: string) => Promise<boolean>;
}

export interface ShareConsumer {
  /** Connects. `fromBeginning` (default: true) applies to topics that the group has never read. */
  subscribe(to: { topics: string[]; fromBeginning?: boolean }): Promise<void>;
  /**
   * Resolves when the worker has started. A handler that returns acknowledges its record. One that throws retries it, or
   * rejects it if the error has `retriable: false` and is not one of this client's.
   */
  run(handler: (message: SharedMessage) => unknown): Promise<void>;
  /** Instead of `run`. The loop calls `ack`, `retry` or `reject` for each record. Leaving the loop stops the worker. */
  messages(options?: { signal?: AbortSignal }): AsyncIterableIterator<SharedMessage>;
  /** Fetches nothing more, waits for records at work for at most `graceMs`, gives the rest back, and disconnects. */
  stop(options?: { graceMs?: number }): Promise<void>;
  /** The same as `stop()`, under the name that consumers have. */
  disconnect(): Promise<void>;
  /** Starts no more records until `resume`. Running ones go on, and the others go back to the queue. */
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
  /** An attempt of this worker has failed: its handler threw or timed out, or called `retry` or `reject`. */
  failed: { message: SharedMessage; error: Error; isRejected: boolean };
}

export interface RetriedDeadLetters {
  /** The ids of the letters, such as `orders/0/17`. */
  retried: string[];
  /**
   * They stay in the list. `foreign`: the group does not read that topic. `mismatched`: the letter differs from its original.
   * `unverified`: the original is gone; see `trustCopies`. `lacking`: it is gone, and the letter has no copy.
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
  /** The first record that is not finished. Null: nobody has fetched from the partition yet. */
  startOffset: string | null;
  /** No record from here on was delivered. */
  nextOffset: string | null;
  /** How many delivered records are not finished. */
  unfinished: number;
  /** Those, and the offsets from `nextOffset` on. Null if the leader did not answer. */
  lag: number | null;
  /** Only `withRecords`: the first hundred ranges of unfinished records. */
  records: UnfinishedShareRecords[];
  /** Only `withRecords`: what holds the partition up, as a sentence. */
  obstacle: string | null;
}

export interface UnfinishedShareRecords {
  firstOffset: string;
  /** Inclusive. */
  lastOffset: string;
  /** `delayed` waits for its next attempt, and `archiving` for its dead letter. */
  state: 'available' | 'acquired' | 'delayed' | 'archiving';
  /** Includes the one under way. */
  attempts: number;
  /** Who has acquired them. */
  memberId: string | null;
  /** Until the lock or the delay ends. */
  leftMs: number | null;
  /** Why the last attempt failed. */
  reason: string | null;
}
