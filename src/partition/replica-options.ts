/**
 * The types for creating a replica: its options, its dependencies on the rest of the broker, and
 * its observers. Some callbacks receive the replica itself, and the type parameter `Self` is the
 * type of that argument.
 */
import type { NodeId, Term } from '../model/ids.ts';
import type { HardState, ReplicaId } from '../model/log-entry.ts';
import type { Position } from '../model/log-position.ts';
import type { PartitionId } from '../model/topic-partition.ts';
import type { Clock } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';
import type { EntrySenderModules } from './entry-sender.ts';
import type { Effect } from '../raft/effects.ts';
import type { Message } from '../raft/messages.ts';
import type { RaftOptions } from '../raft/options.ts';
import type { HardStateStore } from '../storage/hard-state.ts';
import type { Log } from '../storage/log.ts';
import type { UnsyncedBacklog } from './unsynced-backlog.ts';
import type { FetchFromOtherReplicas } from './replica-repair.ts';
import type { Producers } from './producers.ts';
import type { StateMachine } from './state-machine-driver.ts';
import type { EndOfTurnQueue } from './end-of-turn-queue.ts';
import type { CommitPhases } from './uncommitted-batches.ts';
import type { SetAsideModules } from './set-aside.ts';
import type { RemoteLog } from './remote-log.ts';

export const NEVER_VOTED: HardState = { currentTerm: 0 as Term, votedFor: undefined };

export interface ReplicaOptions {
  readonly id: PartitionId;
  /** The display name (topic and partition) used in log messages. */
  readonly name: string;
  readonly self: ReplicaId;
  readonly raft: Required<Omit<RaftOptions, 'self' | 'trace'>>;
  /**
   * A follower that has not been caught up for longer than this is out of sync
   * (replica.lag.time.max.ms, in ticks).
   */
  readonly lagTicksMax: number;
  /**
   * A leader rejects appends when more than this many bytes are uncommitted or not yet synced
   * locally.
   */
  readonly uncommittedBytesMax: number;
  readonly waitersMax: number;
  /** True if the ticks are frequent enough to limit the wait of `Append.mayWait`. */
  readonly defersWrites?: boolean;
  readonly snapshotEveryBytes: number;
}

export interface ReplicaModules<Self> {
  readonly log: Log;
  readonly backlog?: UnsyncedBacklog;
  readonly turn: EndOfTurnQueue;
  readonly hardState: HardStateStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly send: (to: NodeId, message: Message) => void;
  readonly entryBudgetOf?: EntrySenderModules['budgetOf'];
  readonly sendIdleHeartbeat: (to: NodeId, term: Term, commitIndex: Position) => void;
  /** Called when this replica's view of the leader, term or in-sync set may have changed. */
  readonly leadershipChanged: (replica: Self) => void;
  readonly inSyncOfTerm?: (term: number) => readonly NodeId[];
  readonly fetchFromOtherReplicas: FetchFromOtherReplicas;
  /**
   * Called when the log has failed and no longer accepts writes. The host then tries to recover by
   * closing the log and reopening it.
   */
  readonly logFailed: () => void;
  readonly setAside?: NonNullable<SetAsideModules['setAside']>;
  readonly remoteLogOf?: (replica: Self) => RemoteLog | undefined;
  readonly observer: ReplicaObserver;
  readonly watcher?: ReplicaWatcher<Self>;
  readonly stateMachine?: StateMachine;
  /**
   * Set when a replica is reopened with its existing state machine: the position up to which that
   * state machine has already applied entries.
   */
  readonly applied?: Position | undefined;
  /** The producer state, from `Producers.load`. Set for a log that clients write to. */
  readonly producers?: Producers;
}

/** Receives metrics. Shared by all replicas of a broker. */
export interface ReplicaObserver {
  elected(reason: string): void;
  committedAfter(phases: CommitPhases): void;
  /** Reports a batch that was appended to the named partition. Called only on the leader. */
  appended(batch: Uint8Array, records: number, partition: string): void;
}

/**
 * Observes a replica without changing it. Used by the broker's history and by the checkers of
 * cross-replica invariants (sim/checkers).
 */
export interface ReplicaWatcher<Self> {
  /** Called after recovery, before the replica handles any event. */
  opened(replica: Self): void;
  /** Called with the Raft core's effects, in order, before they are executed. */
  drained(replica: Self, effects: readonly Effect[]): void;
  /** Called when a Raft message arrives for the replica. */
  received?(replica: Self, from: NodeId, message: Message): void;
  /** Called when the replica has failed. Its `faultReason` has the cause. */
  failed?(replica: Self): void;
  /** Called when the partition was deleted or this replica was removed from it. */
  removed?(replica: Self): void;
}
