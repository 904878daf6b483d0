/**
 * The data for the diagram of one Raft group at one moment. The same diagram shows live brokers on
 * the partition page and simulated servers in the Raft tutorial.
 *
 * Log positions are boundaries between entries: 0 is before the first entry, and `end` is after the
 * last. So a commit position of 3 means that entries 0, 1 and 2 are committed, and a nextIndex of 3
 * means that entry 3 is sent next.
 */
export interface RaftPicture {
  /** One to nine servers. The diagram draws them around a circle in this order. */
  readonly servers: readonly ServerPicture[];
  readonly messages: readonly MessagePicture[];
  /** Pairs of servers that cannot reach each other. */
  readonly cuts?: readonly (readonly [number, number])[] | undefined;
}

export type PictureRole =
  | 'follower'
  | 'pre-candidate'
  | 'candidate'
  | 'leader'
  | 'learner'
  | 'stopped'
  /** There is no recent information about the server. */
  | 'unknown';

export interface ServerPicture {
  readonly id: number;
  /** The name drawn on the server, at most six characters. */
  readonly name: string;
  readonly role: PictureRole;
  readonly term?: number | undefined;
  /** The id of the server that this server voted for in its current term. */
  readonly vote?: number | undefined;
  /** A short note below the server's role, such as "old + new" during a membership change. */
  readonly note?: string | undefined;
  /** The votes that the server has received. Set only while it is campaigning for leadership. */
  readonly votes?: VotesPicture | undefined;
  /** The elapsed fraction of the server's election timeout, from 0 to 1. */
  readonly timer?: number | undefined;
  readonly log?: LogPicture | undefined;
  /** The replication progress of each follower. Set only on a leader. */
  readonly followers?: readonly FollowerPicture[] | undefined;
}

export interface VotesPicture {
  /** The servers that granted their vote, the candidate included. */
  readonly granted: readonly number[];
  /** The number of votes needed to win. */
  readonly needed: number;
}

export interface LogPicture {
  /** The start of the log. Earlier entries were deleted by retention. */
  readonly start: number;
  readonly commit?: number | undefined;
  readonly end: number;
  /** The terms in the log, oldest first, each with its start position. */
  readonly epochs: readonly EpochPicture[];
  /**
   * All entries from `start` to `end`, one per position. If absent, the diagram draws the range of
   * each term (`epochs`) instead of individual entries.
   */
  readonly entries?: readonly EntryPicture[] | undefined;
}

export interface EpochPicture {
  readonly term: number;
  readonly start: number;
}

export interface EntryPicture {
  readonly term: number;
  /** The label drawn on the entry, at most four characters. */
  readonly label: string;
}

/** What a leader knows of the log of a follower. */
export interface FollowerPicture {
  readonly id: number;
  /** matchIndex: the logs are known to match up to this position. */
  readonly match: number;
  /** nextIndex: the position from which the leader sends next. */
  readonly next: number;
}

export interface MessagePicture {
  readonly id: number;
  /**
   * The RPC name from the Raft paper, such as `AppendEntries` or `RequestVote`. A reply has the
   * kind of its request.
   */
  readonly kind: string;
  readonly from: number;
  readonly to: number;
  readonly term: number;
  /** The fraction of the distance traveled, from 0 to 1. */
  readonly share: number;
  /** The label drawn on the message, at most two characters. */
  readonly label: string;
  /** A description of the contents, for the tooltip and for screen readers. */
  readonly text?: string | undefined;
  readonly isReply?: boolean | undefined;
  readonly isLost?: boolean | undefined;
}
