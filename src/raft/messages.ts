/**
 * The messages between two members of a Raft group. Their field names come from the Raft paper.
 *
 * Where the paper uses a log index, these messages use a position, which is the boundary between
 * two entries. For example, the position between entries A and B can mean both "A is the previous
 * entry" (prevLogIndex) and "B is the next entry to send" (nextIndex).
 */
import type { NodeId, Offset, Term } from '../model/ids.ts';
import type { DeletedRecords, LogBase, LogEntry } from '../model/log-entry.ts';
import { isAtOrBefore, type Position } from '../model/log-position.ts';

export type Message =
  | RequestVoteRequest
  | RequestVoteResponse
  | AppendEntriesRequest
  | AppendEntriesResponse
  | InstallSnapshotRequest
  | TimeoutNowRequest;

/**
 * The Raft paper's RequestVote (sections 5.2 and 5.4.1). In a pre-vote (dissertation 9.6), `term`
 * is the term in which the sender would campaign.
 */
export interface RequestVoteRequest {
  readonly kind: 'request-vote';
  readonly isPreVote: boolean;
  readonly term: Term;
  readonly lastLogIndex: Position;
  readonly lastLogTerm: Term;
  /**
   * Set after TimeoutNow, so that voters respond even though they still hear from the leader
   * (dissertation 3.10).
   */
  readonly isLeadershipTransfer: boolean;
}

export interface RequestVoteResponse {
  readonly kind: 'request-vote-response';
  readonly isPreVote: boolean;
  /** For a granted pre-vote, the requested term; otherwise the voter's currentTerm. */
  readonly term: Term;
  readonly voteGranted: boolean;
}

export interface AppendEntriesRequest {
  readonly kind: 'append-entries';
  readonly term: Term;
  readonly prevLogIndex: Position;
  readonly prevLogTerm: Term;
  /** Consecutive entries that follow prevLogIndex. Empty in a heartbeat. */
  readonly entries: readonly LogEntry[];
  readonly leaderCommit: Position;
  /**
   * The number of the leader's current ReadIndex round (dissertation 6.4), or 0 if the request is
   * not part of a round. The follower echoes the number, so that the leader can tell when a
   * majority has confirmed that round.
   */
  readonly readContext: number;
  /**
   * The records before this offset were deleted by a DeleteRecords request. The replica fills in
   * this field, and the Raft core ignores it.
   */
  readonly deletedBefore?: Offset;
}

export interface AppendEntriesResponse {
  readonly kind: 'append-entries-response';
  readonly term: Term;
  readonly readContext: number;
  /** The disk of the follower is full (disk-backpressure.ts). */
  readonly lacksRoom?: true;
  readonly result:
    | { readonly kind: 'success'; readonly matchIndex: Position }
    /**
     * The follower rejected the request. `prevLogIndex` and `prevLogTerm` are copied from that
     * request. `hint` tells the leader where to retry: it is the highest position, up to
     * `prevLogIndex`, at which the two logs might still match.
     */
    | {
        readonly kind: 'rejected';
        readonly prevLogIndex: Position;
        readonly prevLogTerm: Term;
        readonly hint: { readonly position: Position; readonly term: Term };
      };
}

/**
 * The Raft paper's InstallSnapshot. The leader sends it when a follower needs entries that the
 * leader no longer has, because a snapshot replaced them or retention deleted them. The follower
 * resets its log to start at `base`.
 *
 * `state` holds the result of the missing entries: either a state machine's snapshot or a
 * partition's producer state.
 */
export interface InstallSnapshotRequest {
  readonly kind: 'install-snapshot';
  readonly term: Term;
  readonly base: LogBase;
  readonly logStartOffset: number;
  readonly deleted?: DeletedRecords | undefined;
  /** The snapshot data, which is opaque to the Raft core. */
  readonly state: Uint8Array;
}

/**
 * Tells the receiver to start an election immediately, for a leadership transfer (Raft
 * dissertation, section 3.10).
 */
export interface TimeoutNowRequest {
  readonly kind: 'timeout-now';
  readonly term: Term;
}

export interface Envelope {
  readonly to: NodeId;
  readonly message: Message;
}

/**
 * True if the message should be sent ahead of entries that are still waiting to be sent to the same
 * server. Those entries start at `waitingFrom`, if there are any. An empty AppendEntries beyond that
 * point checks whether they have arrived, so it must stay behind them.
 */
export function mayOvertake(message: Message, waitingFrom: Position | undefined): boolean {
  if (message.kind !== 'append-entries') return message.kind !== 'install-snapshot';
  if (message.entries.length > 0) return false;
  return waitingFrom === undefined || isAtOrBefore(message.prevLogIndex, waitingFrom);
}

/**
 * Returns a copy of the AppendEntries request with `entries` added. The fields are copied one by
 * one, because this runs for every batch and an object spread would cost microseconds each time.
 */
export function withEntries(
  request: Omit<AppendEntriesRequest, 'entries' | 'deletedBefore'>,
  entries: readonly LogEntry[],
): AppendEntriesRequest {
  const { kind, term, prevLogIndex, prevLogTerm, leaderCommit, readContext } = request;
  return { kind, term, prevLogIndex, prevLogTerm, entries, leaderCommit, readContext };
}
