/** Every event that the Raft core can receive. `raft.step(input)` is its only entry point. */
import type { NodeId, Offset, Term } from '../model/ids.ts';
import type { HardState, LogBase, Membership } from '../model/log-entry.ts';
import type { Position } from '../model/log-position.ts';
import type { Message } from './messages.ts';
import type { ForcedElection } from './state.ts';

export type Input =
  /**
   * One tick has passed. If the process was stalled, several missed ticks count as one. The host
   * decides when heartbeats are due (every `heartbeatTicks`), so that all Raft groups of a process
   * send them together and can share messages.
   */
  | { readonly kind: 'tick'; readonly isHeartbeatDue: boolean }
  | { readonly kind: 'received'; readonly from: NodeId; readonly message: Message }
  /**
   * Proposes a record batch for the log. This is allowed only while `canPropose()` returns 'yes'.
   * The caller has already written the base offset (`lastPosition.nextOffset`) and the current term
   * into `bytes`.
   */
  | { readonly kind: 'proposed'; readonly offsetCount: number; readonly bytes: Uint8Array }
  /**
   * Skips the offsets up to `to`, so that restored records can keep their original offsets. It is
   * allowed under the same conditions as 'proposed'.
   */
  | { readonly kind: 'gap-proposed'; readonly to: Offset }
  | { readonly kind: 'hard-state-persisted'; readonly hardState: HardState }
  /** The log is synced up to `position`. `term` is the term of the entry that ends there, not the current term. */
  | { readonly kind: 'persisted'; readonly position: Position; readonly term: Term }
  /** The disk has completed a sync for some other file. It is slow, perhaps, but not stalled. */
  | { readonly kind: 'disk-responded' }
  /** The disk became full, or has space again (disk-backpressure.ts). */
  | { readonly kind: 'room-changed'; readonly hasRoom: boolean }
  /** The `reset-log` effect has completed: the log is durably empty and starts at `base`. */
  | { readonly kind: 'log-reset'; readonly base: LogBase }
  /**
   * Retention dropped entries from the start of the log. They were committed and durable, and the
   * new log start (`base`) has been stored.
   */
  | { readonly kind: 'base-moved'; readonly base: LogBase }
  /**
   * Starts a Raft membership change. This is allowed only when `membershipBlocker()` returns
   * undefined. The remaining steps of the change follow automatically, even under another leader.
   */
  | { readonly kind: 'membership-proposed'; readonly membership: Membership }
  /**
   * Allows the leader to send another `bytes` bytes to the throttled learner `to`. Newly appended
   * entries do not count against this allowance. Throttling starts with the first 'copy-allowed'
   * event for the learner, and ends with an event whose `bytes` is undefined.
   */
  | { readonly kind: 'copy-allowed'; readonly to: NodeId; readonly bytes: number | undefined }
  | { readonly kind: 'transfer-requested'; readonly to: NodeId }
  /**
   * Starts a ReadIndex. The result is a `read-confirmed` or `read-refused` effect with the same id.
   */
  | { readonly kind: 'read-requested'; readonly id: number }
  /**
   * The connection to a broker closed. If that broker is the leader, this server starts an election
   * sooner than usual. The election still begins with a PreVote round.
   */
  | { readonly kind: 'peer-disconnected'; readonly peer: NodeId }
  /** The entries in flight to a broker may be lost, although it is still connected. */
  | { readonly kind: 'entries-lost'; readonly peer: NodeId }
  /** Bytes keep arriving from a broker, but its heartbeats are still on their way behind them. */
  | { readonly kind: 'peer-delayed'; readonly peer: NodeId }
  /** Lead in `term` without a majority. Allowed only when `canForceElection(term)` returns true. */
  | { readonly kind: 'election-forced'; readonly term: Term; readonly forced: ForcedElection }
  /** Start an election now, as the first replica of a new Raft group does. */
  | { readonly kind: 'campaign-requested' };
