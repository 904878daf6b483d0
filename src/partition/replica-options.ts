/**
 * What a replica needs: its options, the parts of the broker that it uses, and its observers. `Self` is the replica.
 */
import type { NodeId, Term } from '../model/ids.ts';
import type { HardState, ReplicaId } from '../model/log-entry.ts';
import type { Position } from '../model/position.ts';
import type { PartitionId } from '../model/topic-partition.ts';
import type { Clock } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';
import type { Effect } from '../raft/effects.ts';
import type { Message } from '../raft/messages.ts';
import type { RaftOptions } from '../raft/options.ts';
import type { HardStateStore } from '../storage/hard-state.ts';
import type { Log } from '../storage/log.ts';
import type { Backlog } from './backlog.ts';
import type { GatherElsewhere } from './replica-repair.ts';
import type { Producers } from './producers.ts';
import type { StateMachine } from './state-machine.ts';
import type { Turn } from './turn.ts';
import type { CommitPhases } from './uncommitted.ts';

export const NEVER_VOTED: HardState = { currentTerm: 0 as Term, votedFor: undefined };

export interface ReplicaOptions {
  readonly id: PartitionId;
  /** For people: the topic and partition in logs. */
  readonly name: string;
  readonly self: ReplicaId;
  readonly raft: Required<Omit<RaftOptions, 'self' | 'trace'>>;
  /** A follower that was not caught up for longer is not in sync (replica.lag.time.max.ms, in ticks). */
  readonly lagTicksMax: number;
  /** Bytes appended and not yet committed, or not yet synced here, above which a leader refuses more. */
  readonly uncommittedBytesMax: number;
  readonly waitersMax: number;
  readonly snapshotEveryBytes: number;
}

export interface ReplicaModules<Self> {
  readonly log: Log;
  readonly backlog?: Backlog;
  readonly turn: Turn;
  readonly hardState: HardStateStore;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly send: (to: NodeId, message: Message) => void;
  readonly sendBeat: (to: NodeId, term: Term, commitIndex: Position) => void;
  /** Leader, term or in-sync set as known here may have changed. */
  readonly leadershipChanged: (replica: Self) => void;
  readonly gatherElsewhere: GatherElsewhere;
  /** The log takes nothing any more. Another one can be opened on its files. */
  readonly logFailed: () => void;
  readonly observer: ReplicaObserver;
  readonly watcher?: ReplicaWatcher<Self>;
  readonly stateMachine?: StateMachine;
  /** The position up to which the state machine has applied entries for an earlier replica. */
  readonly applied?: Position | undefined;
  /** The producers of a log that clients write to, from `Producers.load`. */
  readonly producers?: Producers;
}

/** Numbers for the meter; shared by all replicas of a broker. */
export interface ReplicaObserver {
  elected(reason: string): void;
  committedAfter(phases: CommitPhases): void;
  /** On the leader. */
  appended(bytes: number, records: number): void;
}

/**
 * Sees a replica at work and changes nothing: for the broker's history, and for those who check what must hold between
 * replicas (sim/checkers).
 */
export interface ReplicaWatcher<Self> {
  /** Recovered, and nothing has happened to it yet. */
  opened(replica: Self): void;
  /** Called with the effects of the core, in order, before they are carried out. */
  drained(replica: Self, effects: readonly Effect[]): void;
  /** A message for its core has arrived. */
  received?(replica: Self, from: NodeId, message: Message): void;
  /** Its `faultReason` says why. */
  failed?(replica: Self): void;
  /** The partition was deleted, or goes on without this replica. */
  removed?(replica: Self): void;
}
