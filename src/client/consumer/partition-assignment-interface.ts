/**
 * The interface through which a consumer gets its partitions: either from a consumer group, or by
 * choosing them itself.
 */
import type { OffsetToCommit } from '../../api/group/requests.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { ConsumerConfig } from '../types/consumer.ts';
import type { Offsets } from '../types/producer.ts';
import type { RunConfig } from './each-batch-invoker.ts';
import type { ConsumerContext } from './consumer-context.ts';
import type { OwnedPartitions, PartitionStart } from './owned-partitions.ts';
import type { FeedStart } from './partition-fetcher.ts';
import type { SessionLease } from './session-lease.ts';
import type { ShutdownDeadline } from './shutdown-deadline.ts';
import type { SubscribedTopics, TopicsChange } from './subscribed-topics.ts';

/**
 * The member id of an earlier run that could not leave the group, by protocol. The next run joins
 * with it. With a new id, it would have to wait until the session of the old one expired.
 */
export type MemberIds = Partial<Record<'classic' | 'consumer', string | undefined>>;

/**
 * The functions that the consumer provides to its `Ownership`, the object that decides which
 * partitions the consumer reads.
 */
export interface OwnershipHost {
  readonly topics: SubscribedTopics;
  readonly lease: SessionLease;
  readonly deadline: ShutdownDeadline;
  readonly memberIds: MemberIds;
  /** The partitions passed to `assign`, or undefined if `assign` was not called. */
  readonly assigned: readonly PartitionStart[] | undefined;
  /** Removes and returns the pending seek of a partition. */
  takeSeek(tp: TopicPartition): FeedStart | undefined;
  /**
   * Discards all pending seeks. Called when the assignment is complete, at which point any seek
   * that is still pending is for a partition that this consumer was not assigned.
   */
  dropSeeks(): void;
  /** Starts consuming. `progressed` is called when there may be something to commit. */
  consume(partitions: readonly PartitionStart[], progressed: () => void): OwnedPartitions;
  /**
   * The calls of the application's handler that are still running for a partition. This includes
   * calls that started under an earlier assignment and that the consumer has stopped waiting for.
   */
  handlersOf(tp: TopicPartition): Iterable<Promise<void>>;
  /**
   * The running handlers of all partitions. If the application uses `stream()`, its loop counts as
   * a handler.
   */
  runningHandlers(): Promise<void>[];
  /**
   * Waits for the handlers from earlier assignments, if the stop must. Returns false if it has
   * given up on one.
   */
  zombiesEnded(): Promise<boolean>;
  failed(error: Error): void;
}

export interface Ownership {
  /** The object that fetches and processes the partitions that this consumer currently owns. */
  readonly consumption: OwnedPartitions | undefined;
  /** Undefined for partitions that the application has assigned itself. */
  readonly offsets:
    | undefined
    | {
        fetch(partitions: TopicPartition[], isWanted: () => boolean): Promise<PartitionStart[]>;
      };
  /** Resolves after the first assignment, or when it is clear that none will come. */
  start(): Promise<void>;
  /**
   * Waits for the handlers, commits, and releases the partitions. Never rejects. The group's
   * history shows `failure` as the reason for leaving.
   */
  stop(failure?: string): Promise<void>;
  /** True if a rebalance is in progress and might still assign this partition to the consumer. */
  awaits(tp: TopicPartition): boolean;
  topicsChanged(change: TopicsChange): void;
  commitIfDue(): Promise<void>;
  /**
   * Starts an automatic offset commit if one is due. Otherwise it returns undefined, so that the
   * caller does not have to await anything.
   */
  autoCommitIfDue(): Promise<void> | undefined;
  commit(offsets: readonly OffsetToCommit[]): Promise<void>;
  /** Commits all resolved offsets. */
  commitResolved(): Promise<void>;
  uncommittedOffsets(): Offsets;
}

export interface OwnershipOptions {
  readonly context: ConsumerContext;
  readonly config: ConsumerConfig;
  readonly run: RunConfig;
  readonly host: OwnershipHost;
}

export type CreateOwnership = (options: OwnershipOptions) => Ownership;
