/** The live state of the Raft group of one partition. */
import type { NodeId, Term } from '../../model/ids.ts';
import type { FollowerProgress, ReplicaState } from '../../model/replica-state.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';

export interface LeaderTerm {
  readonly sinceMs: number;
  /**
   * One sentence on why the leader changed. Undefined if this broker knows of no previous leader.
   */
  readonly reason?: string;
}

/** A summary of a Raft message for users and scripts, without its payload. */
export interface SeenMessage {
  /** The captured messages of each sender are numbered consecutively, starting at 1. */
  readonly sequence: number;
  readonly atMs: number;
  readonly from: NodeId;
  readonly to: NodeId;
  readonly kind:
    | 'request-vote'
    | 'request-vote-response'
    | 'append-entries'
    | 'append-entries-response'
    | 'install-snapshot'
    | 'timeout-now'
    | 'beat'
    | 'beat-answer';
  readonly term: Term;
  /** Set if there was no connection to send the message over. */
  readonly isLost?: true;
  readonly isPreVote?: boolean;
  /**
   * In a vote response, whether the vote was granted. In an AppendEntries response, whether the
   * follower's log matched.
   */
  readonly isGranted?: boolean;
  /**
   * Depending on the message, this is the position of the first entry sent, the end of the
   * candidate's log, or the end of what the follower has synced.
   *
   * A position is `[nextOffset, ordinal]`. Raft's own entries, such as configuration changes, have
   * no offset, so `ordinal` counts them. For example, `[10, 2]` is the position after offset 9 and
   * two such entries.
   */
  readonly position?: readonly [number, number];
  /** The term of the entry before `position`. */
  readonly positionTerm?: Term;
  readonly commitIndex?: readonly [number, number];
  readonly entries?: number;
  readonly bytes?: number;
}

/** The state of one server in a Raft group. It is sent as JSON, so unknown values are null. */
export interface RaftServerState extends Omit<
  ReplicaState,
  'votedFor' | 'leader' | 'followers' | 'fault'
> {
  readonly votedFor: NodeId | null;
  readonly leader: NodeId | null;
  /** True if the server is a voter, and false if it is a learner. */
  readonly isVoter: boolean;
  /**
   * The elapsed time and the timeout of the election timer. Null on the leader, which has no
   * election timer.
   */
  readonly electionTimer: { readonly elapsedMs: number; readonly timeoutMs: number } | null;
  /** The vote responses that a candidate has received so far, including its own vote. */
  readonly votes: readonly { readonly nodeId: NodeId; readonly isGranted: boolean }[];
  /** The terms in the server's log, oldest first, each with its start offset. */
  readonly epochs: readonly { readonly term: Term; readonly startOffset: number }[];
  readonly fault: string | null;
  /** The replication progress of each follower. Set only on the leader. */
  readonly followers?: readonly (Omit<FollowerProgress, 'lastContactMs'> & {
    readonly lastContactMs: number | null;
  })[];
  readonly office: LeaderTerm | null;
  /**
   * The messages that the server sent most recently, oldest first. They are only recorded while the
   * group is being watched, so the first response has none.
   */
  readonly messages: readonly SeenMessage[];
}

export type RaftServer =
  | ({ readonly nodeId: number; readonly isReachable: true } & Omit<RaftServerState, 'messages'>)
  | { readonly nodeId: number; readonly isReachable: false; readonly reason: string };

export interface RaftGroup extends TopicPartition {
  /**
   * The group's servers, in the order of the partition's replica list, so the first is the
   * preferred leader.
   */
  readonly servers: readonly RaftServer[];
  /** The most recent messages between these servers, oldest first. */
  readonly messages: readonly SeenMessage[];
}
