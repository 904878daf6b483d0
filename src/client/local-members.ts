/** What a transaction knows of the consumers that run in a group, and come from the same Kafka object as its producer. */
import type { MemberIdentity } from '../group/requests.ts';
import type { TopicPartition } from '../model/topic-partition.ts';
import type { Committer } from './consumer/committer.ts';
import type { Positions } from './consumer/positions.ts';

export interface LocalMembers {
  readonly running: Set<LocalMember>;
  /** One for each open transaction. Every generation that begins is entered in all of them. */
  readonly histories: Set<Map<MemberTurn, LocalMember>>;
}

export interface LocalMember {
  readonly groupId: string;
  /** Undefined between two generations. */
  readonly turn: MemberTurn | undefined;
  /** Its records finish in any order, so no single offset says which ones are done. */
  readonly isByRecord: boolean;
  reads(topic: string): boolean;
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
  /** The group refused offsets of this generation. The member joins again if the error says that it is over. */
  refused(error: unknown): void;
}
