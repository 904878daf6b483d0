/** What a transaction knows of the consumers that run in a group, and come from the same Kafka object as its producer. */
import type { MemberIdentity } from '../group/requests.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { Committer } from './consumer/committer.ts';
import type { Positions } from './consumer/positions.ts';

export interface LocalMembers {
  readonly running: Set<LocalMember>;
  /** One for each open transaction. Every generation that begins is entered in all of them. */
  readonly histories: Set<Map<MemberTurn, LocalMember>>;
  /** Whether the Kafka object has created a transactional producer. */
  hasTransactions: boolean;
}

export interface LocalMember {
  readonly groupId: string;
  /** Undefined between two generations. */
  readonly turn: MemberTurn | undefined;
  /** Its records finish in any order, so no single offset says which ones are done. */
  readonly isByRecord: boolean;
  reads(topic: string): boolean;
  /** The handlers that are running on the partition, whichever generation started them. */
  handlersOf(tp: TopicPartition): Iterable<Promise<void>>;
  /** Whether a handler of an earlier generation is still at work on the partition. */
  hasZombie(tp: TopicPartition): boolean;
}

/** One generation of a member. With the new consumer protocol, the time from a join until it leaves or is fenced. */
export interface MemberTurn {
  readonly identity: MemberIdentity;
  readonly positions: Pick<Positions, 'lend' | 'takeBack'>;
  readonly committer: Pick<Committer, 'settled' | 'soon'>;
  /** It stands for some partitions that were given back. Work on the member's other partitions is not affected. */
  readonly isPart?: boolean;
  owns(tp: TopicPartition): boolean;
  /**
   * The group rejected offsets of this generation. The member rejoins if the error says that the generation is over. Resolves when
   * the member knows, so that the error cannot leave a handler that still counts as current.
   */
  refused(error: unknown): Promise<void> | void;
}

/**
 * The handlers that consumers of the group are still running on the partition. A transaction cannot tell which handler calls
 * `sendOffsets`, so it rejects the offsets of the new owner too until they have ended.
 */
export function handlersInGroup(
  { running, hasTransactions }: LocalMembers,
  groupId: string | undefined,
  tp: TopicPartition,
): Promise<void>[] {
  if (!hasTransactions) return [];
  return [...running].flatMap((one) => (one.groupId === groupId ? [...one.handlersOf(tp)] : []));
}
