/**
 * Observes every replica of every broker (partition/replica-options.ts) and feeds the Raft
 * checkers. A simulation run has one observer. It creates a new watcher each time a broker starts,
 * so that it can ignore late events from a broker process that was killed.
 */
import type { Replica } from '../../partition/replica.ts';
import type { ReplicaWatcher } from '../../partition/replica-options.ts';
import type { Position } from '../../model/log-position.ts';
import type { Effect, RoleName } from '../../raft/effects.ts';
import type { RaftCheckers } from './raft-checkers.ts';
import { nameOf } from './synced-entry.ts';
import type { WatchedPartition } from './synced-disks.ts';

export interface RaftObserverOptions {
  readonly checkers: RaftCheckers;
  /**
   * Returns true if the topic might be deleted during the run. The logs of its replicas are then
   * not compared, because they can legitimately differ. Brokers delete their replicas at different
   * times. Also, a broker that replays old metadata can briefly recreate a deleted replica without
   * its stored vote.
   */
  readonly isDeletable: (topic: string) => boolean;
  readonly broken: (error: unknown) => void;
}

/** The last observed state of a replica. */
interface Seen {
  readonly partition: WatchedPartition;
  /** Identifies the partition and the broker. */
  readonly name: string;
  role: RoleName;
  term: number;
  last: Position;
}

export class RaftObserver {
  private readonly options: RaftObserverOptions;

  constructor(options: RaftObserverOptions) {
    this.options = options;
  }

  /**
   * Creates the watcher for one incarnation of a broker, which lasts from its start until it stops.
   */
  watcherOf(broker: number): ReplicaWatcher<Replica> {
    const seen = new Map<Replica, Seen>();
    const guarded = (look: () => void): void => {
      try {
        look();
      } catch (error) {
        this.options.broken(error);
      }
    };
    return {
      opened: (replica) => guarded(() => seen.set(replica, this.opened(broker, replica))),
      drained: (replica, effects) =>
        guarded(() =>
          this.drained(broker, seen.get(replica)!, {
            raft: replica.raft,
            effects,
          }),
        ),
    };
  }

  private opened(broker: number, replica: Replica): Seen {
    const { raft, key, options } = replica;
    const topic = options.name.slice(0, options.name.lastIndexOf('/'));
    const partition = { key, id: options.id, topic };
    const name = `${options.name} (${key}) of ${broker}, replica ${options.self.directoryId}`;
    const { checkers, isDeletable } = this.options;
    // Exempt the replica from the check that its Raft state never goes backward, because a broker
    // that replays old metadata may briefly reopen a deleted partition.
    if (isDeletable(topic)) checkers.monotonicState.excuse(name);
    checkers.monotonicState.opened(name, raft);
    return {
      partition,
      name,
      role: raft.role,
      term: raft.currentTerm,
      last: raft.lastPosition,
    };
  }

  private drained(
    broker: number,
    seen: Seen,
    { raft, effects }: { raft: Replica['raft']; effects: readonly Effect[] },
  ): void {
    const { checkers, isDeletable } = this.options;
    const { partition, name } = seen;
    const { role, currentTerm } = raft;
    if (seen.role === 'leader' && role === 'leader' && seen.term === currentTerm) {
      const now = { last: raft.lastPosition, term: currentTerm, effects };
      checkers.leaderAppendOnly.led(partition.key, seen.last, now);
    }
    checkers.monotonicState.changed(name, raft);
    for (const effect of effects) {
      if (effect.kind === 'reset-log') checkers.monotonicState.resetting(name);
      if (isDeletable(partition.topic)) continue;
      if (effect.kind === 'append') this.appended(partition, raft, { effect, effects });
      if (effect.kind === 'commit-moved') this.committed(broker, partition, raft);
      if (effect.kind === 'role-changed' && effect.role === 'leader') {
        checkers.electionSafety.elected(partition.key, effect.term, broker);
        if (role === 'leader' && effect.term === currentTerm) {
          checkers.leaderCompleteness.elected(partition.key, broker, raft);
        }
      }
    }
    checkers.coreInvariants.turned(name, raft);
    seen.role = role;
    seen.term = currentTerm;
    seen.last = raft.lastPosition;
  }

  private appended(
    partition: WatchedPartition,
    raft: Replica['raft'],
    drain: {
      effect: Extract<Effect, { kind: 'append' }>;
      effects: readonly Effect[];
    },
  ): void {
    const { effect, effects } = drain;
    // Skip entries that were truncated in the same turn of the event loop. They are no longer in
    // the log, so their terms cannot be looked up.
    const after = effects.slice(effects.indexOf(effect));
    if (after.some(({ kind }) => kind === 'truncate' || kind === 'reset-log')) return;
    let prevTerm: number | undefined = raft.termAt(effect.entries[0]!.prev);
    for (const entry of effect.entries) {
      if (prevTerm !== undefined) {
        this.options.checkers.logMatching.appended(partition.key, nameOf(entry, prevTerm));
      }
      prevTerm = entry.term;
    }
  }

  private committed(broker: number, partition: WatchedPartition, raft: Replica['raft']): void {
    const { checkers } = this.options;
    checkers.stateMachineSafety.committed(partition.key, broker, raft);
    if (raft.role !== 'leader') return;
    const position = raft.commitIndex;
    const at = { position, term: raft.termAt(position)! };
    checkers.durableBeforeCommit.committed(partition, raft, at);
  }
}
