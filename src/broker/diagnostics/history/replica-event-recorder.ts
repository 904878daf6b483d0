/**
 * Records the events of local replicas in the history: role changes, membership changes, leadership
 * transfers and truncations.
 */
import type { HistoryEvent } from '../../../api/views/history.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { LogEntry } from '../../../model/log-entry.ts';
import type { PartitionKey } from '../../../model/topic-partition.ts';
import type { Replica } from '../../../partition/replica.ts';
import type { ReplicaWatcher } from '../../../partition/replica-options.ts';
import type { Clock } from '../../../platform/clock.ts';
import type { Effect } from '../../../raft/effects.ts';
import type { Message } from '../../../raft/messages.ts';
import type { EventFiles } from '../../../storage/event-files.ts';
import { encodeEvent } from './history-event-codec.ts';
import { LeaderChangeTracker } from './leader-change-tracker.ts';

export interface ReplicaEventRecorderModules {
  readonly clock: Clock;
  readonly files: Pick<EventFiles, 'add' | 'forget'>;
  /** The next watcher in the chain, which receives the same calls afterward. */
  readonly next?: ReplicaWatcher<Replica> | undefined;
}

type Details = Omit<HistoryEvent, 'atMs' | 'partition'>;

export class ReplicaEventRecorder implements ReplicaWatcher<Replica> {
  private readonly modules: ReplicaEventRecorderModules;
  /**
   * The last role change that was recorded for each partition, used to skip duplicates. A replica
   * that cannot reach a majority campaigns repeatedly, and those campaigns are recorded as one
   * event.
   */
  private readonly roles = new Map<PartitionKey, string>();
  readonly leaderTerms: LeaderChangeTracker;

  constructor(modules: ReplicaEventRecorderModules) {
    this.modules = modules;
    this.leaderTerms = new LeaderChangeTracker(modules.clock);
  }

  opened(replica: Replica): void {
    this.roles.delete(replica.key);
    this.leaderTerms.forget(replica.key);
    this.modules.next?.opened(replica);
  }

  drained(replica: Replica, effects: readonly Effect[]): void {
    for (const effect of effects) this.executed(replica, effect);
    this.modules.next?.drained(replica, effects);
  }

  received(replica: Replica, from: NodeId, message: Message): void {
    this.modules.next?.received?.(replica, from, message);
  }

  private executed(replica: Replica, effect: Effect): void {
    const { currentTerm: term } = replica.raft;
    switch (effect.kind) {
      case 'role-changed':
        return this.roleChanged(replica, effect);
      case 'append':
        return this.appended(replica, effect.entries);
      case 'truncate': {
        const startOffset = effect.to.nextOffset;
        // The truncation has not been applied yet, so this is still the old end of the log.
        const endOffset = replica.log.lastPosition.nextOffset;
        return this.add(replica, { kind: 'truncated', term, startOffset, endOffset });
      }
      case 'reset-log':
        return this.add(replica, {
          kind: 'log-replaced',
          term,
          startOffset: effect.logStartOffset,
        });
      case 'transfer-ended': {
        const { to, outcome } = effect;
        return this.add(replica, { kind: 'transfer-ended', term, to, outcome });
      }
      default:
    }
  }

  failed(replica: Replica): void {
    this.add(replica, { kind: 'replica-failed', reason: replica.faultReason ?? '' });
  }

  removed({ key }: Replica): void {
    this.roles.delete(key);
    this.leaderTerms.forget(key);
    this.modules.files.forget(key);
  }

  private roleChanged(replica: Replica, effect: Extract<Effect, { kind: 'role-changed' }>): void {
    const { role, term, leader, reason, former } = effect;
    const { currentTerm, votedFor } = replica.raft;
    const event = {
      kind: 'role-changed',
      term,
      role,
      reason,
      ...(leader === undefined ? {} : { leader }),
      // `votedFor` is the vote in the replica's current term. Omit it if the replica has already
      // moved on from this event's term.
      ...(votedFor === undefined || currentTerm !== term ? {} : { votedFor }),
      ...(former && { formerLeader: former.nodeId, connection: former.connection }),
    };
    this.leaderTerms.roleChanged(replica.key, replica.options.self.nodeId, effect);
    const text = JSON.stringify(event);
    if (this.roles.get(replica.key) === text) return;
    this.roles.set(replica.key, text);
    this.add(replica, event, replica.key);
  }

  private appended(replica: Replica, entries: readonly LogEntry[]): void {
    for (const entry of entries) {
      if (entry.kind !== 'configuration') continue;
      const { voters, learners } = entry.configuration;
      this.add(replica, {
        kind: 'members-changed',
        term: entry.term,
        voters: voters.map(({ nodeId }) => nodeId),
        learners: learners.map(({ nodeId }) => nodeId),
      });
    }
  }

  private add({ key }: Replica, details: Details, subject?: PartitionKey): void {
    const { clock, files } = this.modules;
    const atMs = Math.floor(clock.now());
    files.add(encodeEvent({ atMs, partition: key, ...details }), subject);
  }
}
