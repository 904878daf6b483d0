/**
 * Looks up a partition's leader in the leadership table, and waits briefly if an election is in
 * progress.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { partitionKey, type PartitionId, type PartitionKey } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import type { LeadershipTable } from '../../host/leadership-table.ts';

const WAITING_MAX = 10_000;

export class LeaderLookup {
  private readonly table: LeadershipTable;
  private readonly clock: Clock;
  private readonly blockedReasonOf: (id: PartitionKey) => string | undefined;
  private readonly waiting = new Map<PartitionKey, Set<(leader: NodeId) => void>>();
  private waitingCount = 0;

  /**
   * `blockedReasonOf` returns the reason why this broker's replica of a partition has failed, if it
   * has. The reason is added to the LEADER_NOT_AVAILABLE error.
   */
  constructor(
    table: LeadershipTable,
    clock: Clock,
    blockedReasonOf: (id: PartitionKey) => string | undefined = () => undefined,
  ) {
    this.table = table;
    this.clock = clock;
    this.blockedReasonOf = blockedReasonOf;
    table.onChange((row) => {
      if (row.leader === undefined) return;
      for (const found of this.waiting.get(partitionKey(row.id)) ?? []) found(row.leader);
    });
  }

  known(id: PartitionId): NodeId | undefined {
    return this.table.get(partitionKey(id))?.leader;
  }

  /**
   * Resolves with the partition's leader, waiting up to `waitMs` if none is known. Waiting requests
   * resume in arrival order, so the writes of a connection stay in order.
   */
  find(id: PartitionId, waitMs: number, name: string): Promise<NodeId> {
    const known = this.known(id);
    if (known !== undefined) return Promise.resolve(known);
    if (this.waitingCount >= WAITING_MAX) {
      return Promise.reject(
        new BrokerError(
          'THROTTLING_QUOTA_EXCEEDED',
          'Too many requests are waiting for a leader; try again later.',
        ),
      );
    }
    const key = partitionKey(id);
    const waiting = this.waiting.getOrInsertComputed(key, () => new Set());
    this.waitingCount += 1;
    return new Promise((resolve, reject) => {
      const done = (leader: NodeId | undefined): void => {
        timer.cancel();
        waiting.delete(found);
        if (waiting.size === 0) this.waiting.delete(key);
        this.waitingCount -= 1;
        if (leader !== undefined) resolve(leader);
        else reject(this.noLeader(key, name));
      };
      const found = (leader: NodeId): void => done(leader);
      const timer = this.clock.setTimer(waitMs, () => done(undefined));
      waiting.add(found);
    });
  }

  private noLeader(id: PartitionKey, name: string): BrokerError {
    const blocker = this.blockedReasonOf(id);
    const advice = blocker === undefined ? '; try again in a second' : `: ${blocker}`;
    return new BrokerError('LEADER_NOT_AVAILABLE', `${name} has no leader at the moment${advice}.`);
  }
}
