/** Tracks when each local replica became leader, and why the previous leader lost leadership. */
import type { LeaderTerm } from '../../../api/views/raft-group.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { PartitionKey } from '../../../model/topic-partition.ts';
import type { Clock } from '../../../platform/clock.ts';
import type { Effect } from '../../../raft/effects.ts';
import {
  closedConnections,
  handedOver,
  lostContact,
  steppedDown,
} from './leader-change-reasons.ts';

export class LeaderChangeTracker {
  private readonly clock: Clock;
  /**
   * For each partition that this broker does not lead, the reason why its last leader lost
   * leadership.
   */
  private readonly reasons = new Map<PartitionKey, string>();
  private readonly leaderTerms = new Map<PartitionKey, LeaderTerm>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Returns the partition's current leader term, or undefined if the local replica is not the
   * leader.
   */
  of(key: PartitionKey): LeaderTerm | undefined {
    return this.leaderTerms.get(key);
  }

  forget(key: PartitionKey): void {
    this.reasons.delete(key);
    this.leaderTerms.delete(key);
  }

  roleChanged(
    key: PartitionKey,
    self: NodeId,
    change: Extract<Effect, { kind: 'role-changed' }>,
  ): void {
    const { role, leader } = change;
    if (role === 'leader') {
      const reason = this.reasons.get(key);
      const sinceMs = Math.floor(this.clock.now());
      this.leaderTerms.set(key, reason === undefined ? { sinceMs } : { sinceMs, reason });
      return;
    }
    this.leaderTerms.delete(key);
    // Once a new leader is known, forget why the previous one lost leadership. That reason is
    // needed only if this broker becomes the next leader.
    if (leader !== undefined) this.reasons.delete(key);
    const reason = reasonOf(self, change);
    if (reason !== undefined) this.reasons.set(key, reason);
  }
}

function reasonOf(
  self: NodeId,
  { reason, former }: Extract<Effect, { kind: 'role-changed' }>,
): string | undefined {
  if (former === undefined) return steppedDown(self, reason);
  if (reason === 'transfer') return handedOver(former.nodeId, self);
  return former.connection === 'closed'
    ? closedConnections(former.nodeId)
    : lostContact(self, former.nodeId);
}
