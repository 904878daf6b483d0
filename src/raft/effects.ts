/**
 * The actions (effects) that the Raft core asks its host to perform. The host collects them with
 * `drain` and starts them in order, but need not wait for one before it starts the next. That is
 * safe because the core holds back each message until the host has reported that the state it
 * depends on is durable ('hard-state-persisted', 'persisted').
 */
import type { NodeId, Term } from '../model/ids.ts';
import type { DeletedRecords, HardState, LogBase, LogEntry } from '../model/log-entry.ts';
import type { Position } from '../model/log-position.ts';
import type { AppendEntriesRequest, Message } from './messages.ts';

export type Effect =
  /**
   * Sync the hard state (term and vote), then pass a 'hard-state-persisted' input to the Raft core.
   * A later hard state replaces an earlier one.
   */
  | { readonly kind: 'persist-hard-state'; readonly hardState: HardState }
  /** Drop everything after `to`. Truncations and appends are executed in order. */
  | { readonly kind: 'truncate'; readonly to: Position }
  /**
   * Write the entries at the end of the log and sync them, then pass a 'persisted' input to the
   * Raft core. One such input may cover several appends.
   */
  | { readonly kind: 'append'; readonly entries: readonly LogEntry[] }
  /**
   * Record on disk that the log is being reset, delete the log, and start an empty one at `base`.
   * Then pass a 'log-reset' input to the Raft core.
   */
  | {
      readonly kind: 'reset-log';
      readonly base: LogBase;
      readonly logStartOffset: number;
      readonly deleted?: DeletedRecords | undefined;
      readonly state: Uint8Array;
    }
  | { readonly kind: 'send'; readonly to: NodeId; readonly message: Message }
  /**
   * Read the entries `(request.prevLogIndex, upTo]` from the log, add them to the request and send
   * it, unless the term has changed by then.
   */
  | {
      readonly kind: 'send-entries';
      readonly to: NodeId;
      readonly request: Omit<AppendEntriesRequest, 'entries'>;
      readonly upTo: Position;
      readonly bytes: number;
    }
  /**
   * Send the heartbeat of an idle Raft group, batched with those of other groups. The response goes
   * to `idleHeartbeatAcked` (idle-heartbeat.ts).
   */
  | {
      readonly kind: 'send-beat';
      readonly to: NodeId;
      readonly term: Term;
      readonly commitIndex: Position;
    }
  /**
   * Send InstallSnapshot with the start position of this server's log and the state at that
   * position.
   */
  | { readonly kind: 'send-snapshot'; readonly to: NodeId; readonly term: Term }
  | { readonly kind: 'commit-moved'; readonly commitIndex: Position }
  | {
      readonly kind: 'role-changed';
      readonly role: RoleName;
      readonly term: Term;
      readonly leader: NodeId | undefined;
      /**
       * Why the role changed, as one of a fixed set of words: 'election-timeout', 'majority',
       * 'higher-term', 'quorum-lost', 'disk-stalled', 'transfer', 'removed', ...
       */
      readonly reason: string;
      /** The leader that this server followed until it started the campaign. */
      readonly former?: FormerLeader;
    }
  /** The leader may serve these reads as soon as everything up to `readIndex` is applied. */
  | {
      readonly kind: 'read-confirmed';
      readonly ids: readonly number[];
      readonly readIndex: Position;
    }
  | { readonly kind: 'read-refused'; readonly ids: readonly number[] }
  | {
      readonly kind: 'transfer-ended';
      readonly to: NodeId;
      readonly outcome: 'done' | 'timed-out' | 'refused';
    };

export interface FormerLeader {
  readonly nodeId: NodeId;
  /**
   * The state of the connection to the former leader. A process that exits closes its connections,
   * while one that hangs or has lost its network leaves them open.
   */
  readonly connection: 'open' | 'closed';
}

export type RoleName = 'follower' | 'pre-candidate' | 'candidate' | 'leader';
