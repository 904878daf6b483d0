/**
 * The interfaces through which a transactional producer tracks the group consumers in the same
 * client (the same `Kafka` object).
 */
import type { MemberIdentity } from '../api/group/requests.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { Committer } from './consumer/offset-committer.ts';
import type { Positions } from './consumer/processed-and-committed-offsets.ts';

export interface LocalMembers {
  readonly running: Set<LocalMember>;
  /**
   * One map per open transaction. The map lists every group session that this client's consumers
   * have had since the transaction began.
   *
   * Suppose that a rebalance revokes a partition while the transaction is processing records from
   * it. The transaction detects this from the earlier session in its map.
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
   * True if the consumer finishes records in any order, so that no single offset describes its
   * progress.
   */
  readonly isByRecord: boolean;
  reads(topic: string): boolean;
  /**
   * The handlers that are running on the partition, including those started in earlier group
   * generations.
   */
  handlersOf(tp: TopicPartition): Iterable<Promise<void>>;
  /** True if a handler of an earlier generation is still running on the partition. */
  hasZombie(tp: TopicPartition): boolean;
}

/**
 * One period of a consumer's membership in its group. With the classic protocol, it lasts for one
 * generation. With the new consumer protocol, it lasts from the join until the member leaves or is
 * fenced.
 */
export interface MemberSession {
  readonly identity: MemberIdentity;
  readonly positions: Pick<Positions, 'lend' | 'takeBack'>;
  readonly committer: Pick<Committer, 'settled' | 'soon'>;
  /**
   * True if a revocation affects only the revoked partitions. This requires that no handler was
   * still running on them, and that the member had committed every record that it processed from
   * them. An open transaction can then still send offsets for the member's other partitions.
   *
   * This field is set only on the copy of the session that is made at each revocation. In that
   * copy, `owns` returns true only for the revoked partitions.
   */
  readonly isPartialRevocation?: boolean;
  owns(tp: TopicPartition): boolean;
  /**
   * Called when the coordinator rejects an offset commit from this group generation. If the error
   * means that the generation has ended, the member rejoins the group.
   *
   * The promise resolves once the member has updated its state. So if a message handler then
   * rethrows the error, the member already knows that the generation has ended.
   */
  rejected(error: unknown): Promise<void> | void;
}

/**
 * Returns the message handlers that are still running for this partition, in any of this client's
 * consumers in the group.
 *
 * After a rebalance, the partition's new owner must wait for these handlers to finish. While an old
 * handler is running, a transaction cannot tell whether a `sendOffsets` call comes from that
 * handler or from the new owner. So it would reject the new owner's calls too.
 */
export function handlersInGroup(
  { running, hasTransactions }: LocalMembers,
  groupId: string | undefined,
  tp: TopicPartition,
): Promise<void>[] {
  if (!hasTransactions) return [];
  return [...running].flatMap((one) => (one.groupId === groupId ? [...one.handlersOf(tp)] : []));
}
