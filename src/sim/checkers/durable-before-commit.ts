/**
 * Checks that an entry is fsynced on a majority of the voters by the time the leader commits it
 * (Kafka's MajorityReachedHW invariant). The check runs whenever a leader's commit index advances.
 * It inspects the simulated disks, and does not trust what the replicas report.
 *
 * A replica with corrupted files is assumed to have the entry, because it might have synced the
 * entry before the corruption.
 *
 * Partitions that can be deleted are not checked, because their replicas disappear at different
 * times.
 */
import type { Configuration } from '../../model/log-entry.ts';
import { showPosition, type Position } from '../../model/log-position.ts';
import { isQuorum } from '../../raft/quorum.ts';
import { Checker, type Tally } from './checker-base-class.ts';
import type { SyncedDisks, WatchedPartition } from './synced-disks.ts';

export class DurableBeforeCommit extends Checker {
  private readonly disks: SyncedDisks;

  constructor(tally: Tally, disks: SyncedDisks) {
    super(tally);
    this.disks = disks;
  }

  committed(
    partition: WatchedPartition,
    by: { readonly configuration: Configuration },
    at: { readonly position: Position; readonly term: number },
  ): void {
    const holders: number[] = [];
    const isDurable = isQuorum(by.configuration, ({ nodeId }) => {
      const holds =
        this.disks.isCorrupted(nodeId, partition) ||
        this.disks.logOf(nodeId, partition).holds(at.position, at.term);
      if (holds) holders.push(nodeId);
      return holds;
    });
    this.countCheck(holders.length);
    if (isDurable) return;
    this.broken(
      `${partition.topic}/${partition.id.partition} is committed at ${showPosition(at.position)}^${at.term}, ` +
        `which only [${holders.join(', ')}] have synced`,
    );
  }
}
