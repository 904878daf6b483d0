/**
 * The interfaces through which a transactional producer tracks the group consumers in the same
 * client (the same `Kafka` object).
 */
import type { MemberIdentity } from '../api/group/requests.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { OffsetCommitter } from './consumer/offset-committer.ts';
import type { Positions } from './consumer/positions.ts';

export interface LocalMembers {
  readonly running: Set<LocalMember>;
  /**
   * One map for each open transaction. It holds every group session that this client's consumers
   * have had since the transaction began.
   *
   * `sendOffsets` uses the map to detect a rebalance. If a session that has ended owned the
   * partition, then the partition was revoked during the transaction, and the transaction must
   * abort.
   */
  readonly histories: Set<Map<MemberSession, LocalMember>>;
  /** Whether the Kafka object has created a transactional producer. */
  hasTransactions: boolean;
}

export interface LocalMember {
  readonly groupId: string;
  /**
   * The consumer's current session in the group. Undefined from the end of one session until the
   * consumer has rejoined.
   */
  readonly session: MemberSession | undefined;
  /**
   * True if the consumer can finish processing a partition's records out of order. In that case, a
   * single offset cannot describe its progress.
   */
  readonly isByRecord: boolean;
  /** True once the consumer is being stopped, other than by a crash. */
  readonly isStopRequested: boolean;
  reads(topic: string): boolean;
  /**
   * The handlers that are running on the partition, including those started in earlier group
   * generations.
   */
  handlersOf(tp: TopicPartition): Iterable<Promise<void>>;
  /** True if a handler of an earlier generation is still running on the partition. */
  hasZombie(tp: TopicPartition): boolean;
  /** Crashes the consumer, which restarts if the error is retriable. */
  fail(error: Error): void;
}

/**
 * One period of a consumer's membership in its group. With the classic protocol, it lasts for one
 * generation. With the new consumer protocol, it lasts from the join until the member leaves or is
 * fenced.
 */
export interface MemberSession {
  readonly identity: MemberIdentity;
  readonly positions: Pick<Positions, 'lend' | 'takeBack'>;
  readonly committer: Pick<OffsetCommitter, 'settled' | 'soon'>;
  /**
   * True if open transactions can still send offsets for the member's other partitions after a
   * revocation. This is safe if the revoked partitions had no running handlers and no uncommitted
   * progress.
   *
   * Each revocation makes a copy of the session, whose `owns` returns true only for the revoked
   * partitions. This field is set only on those copies.
   */
  readonly isPartialRevocation?: boolean;
  owns(tp: TopicPartition): boolean;
  /**
   * Called when the coordinator rejects an offset commit. If the error means that the member's
   * generation has ended, the member rejoins the group.
   *
   * The promise resolves after the member has updated its state. That matters if a message handler
   * rethrows the commit error, because the member then already knows that the generation has ended.
   */
  rejected(error: unknown): Promise<void> | void;
}

/**
 * Returns the message handlers that are still running for this partition, across this client's
 * consumers in the group. After a rebalance, the partition's new owner must wait for them to
 * finish.
 *
 * Otherwise, an old handler and the new owner could both call `sendOffsets`. A transaction cannot
 * tell the two apart, so it would have to reject both.
 */
export function handlersInGroup(
  { running, hasTransactions }: LocalMembers,
  groupId: string | undefined,
  tp: TopicPartition,
): Promise<void>[] {
  if (!hasTransactions) return [];
  return [...running].flatMap((one) => (one.groupId === groupId ? [...one.handlersOf(tp)] : []));
}
