import type { Logger, RetryOptions } from './config.ts';
import type { KafkaMessage, TopicPartitions } from './consumer.ts';
import type { ClientStatus } from './events.ts';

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
  /** `(attempt, error) => ms` until a failed record comes again, at most 15 minutes. Without it: 1 s, 2 s, 4 s and so on, up to a minute. */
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
 * The first of `ack`, `retry`, `reject` and the end of the handler counts. Each resolves with true when the brokers have
 * stored it, and with false if the lock was lost: then the record may come again.
 */
export interface SharedMessage extends KafkaMessage {
  readonly topic: string;
  readonly partition: number;
  /** 1 for the first. */
  readonly attempt: number;
  /** Aborted when the worker knows that it has lost the record: by `handlerTimeout`, with the connection, or by `stop`. */
  readonly signal: AbortSignal;
  /** The record is done. */
  readonly ack: () => Promise<boolean>;
  /** This attempt has failed. `afterMs` is at most 15 minutes; without it, `retryDelay` decides. */
  readonly retry: (options?: { afterMs?: number; reason?: string }) => Promise<boolean>;
  /** No attempt will succeed: the record goes to the dead letters. */
  readonly reject: (reason?: string) => Promise<boolean>;
}

export interface ShareConsumer {
  /** Connects. `fromBeginning` (default: true) applies to topics that the group has never read. */
  subscribe(to: { topics: string[]; fromBeginning?: boolean }): Promise<void>;
  /**
   * Resolves when the worker has started. A handler that returns acknowledges its record. One that throws retries it, or
   * rejects it if the error has `retriable: false`.
   */
  run(handler: (message: SharedMessage) => unknown): Promise<void>;
  /** Instead of `run`. The loop calls `ack`, `retry` or `reject` for each record. Leaving the loop stops the worker. */
  messages(options?: { signal?: AbortSignal }): AsyncIterableIterator<SharedMessage>;
  /** Fetches nothing more, waits for records at work for at most `graceMs`, gives the rest back, and disconnects. */
  stop(options?: { graceMs?: number }): Promise<void>;
  logger(): Logger;
  status(): AsyncIterableIterator<ClientStatus>;
  [Symbol.asyncDispose](): Promise<void>;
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
