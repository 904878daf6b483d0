/** The state of a replica, as reported by the broker that hosts it. */
import type { NodeId, Offset, Term } from './ids.ts';

export interface ReplicaState {
  readonly role: 'follower' | 'pre-candidate' | 'candidate' | 'leader' | 'failed';
  readonly term: Term;
  readonly votedFor: NodeId | undefined;
  readonly leader: NodeId | undefined;
  readonly logStartOffset: Offset;
  /**
   * The next three fields are log positions, written as `[nextOffset, ordinal]`. Raft's own entries
   * take up no offset, so `ordinal` counts how many of them follow the last batch.
   */
  readonly logEnd: readonly [number, number];
  readonly syncedEnd: readonly [number, number];
  readonly commitIndex: readonly [number, number];
  readonly highWatermark: Offset;
  /** Why the replica failed. Set only if its role is 'failed'. */
  readonly fault?: string;
  /** The replication progress of each follower. Set only on the leader. */
  readonly followers?: readonly FollowerProgress[];
}

export interface FollowerProgress {
  readonly nodeId: NodeId;
  readonly progress: 'probe' | 'replicate' | 'catch-up';
  readonly match: readonly [number, number];
  readonly next: readonly [number, number];
  readonly inFlightBytes: number;
  /** Number of offsets between the leader's log end and the match position of this replica. */
  readonly lag: number;
  readonly lastContactMs: number | undefined;
  readonly isInSync: boolean;
  /**
   * The time since the follower was last caught up with the leader. Undefined if that has not
   * happened in this term.
   */
  readonly lastCaughtUpMs?: number;
  /** True if the replica receives the log but does not vote. */
  readonly isLearner?: boolean;
  /** For a learner, the bytes of entries that it has received from this leader and synced. */
  readonly copiedBytes?: number;
}
