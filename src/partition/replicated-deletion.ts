/**
 * Applies the leader's DeleteRecords operations on a follower. Every AppendEntries request carries
 * the offset below which the leader has deleted records (raft/messages.ts). The follower deletes up
 * to that offset once it has received and committed those records.
 *
 * Even a new follower has to do this. It copies the leader's whole first segment, which can still
 * contain deleted records.
 */
import type { Offset } from '../model/ids.ts';
import type { Position } from '../model/log-position.ts';

export interface ReplicatedDeletionModules {
  readonly logStart: () => Offset;
  /** Deletes the records before the offset. It can reject, for example when the disk is full. */
  readonly deleteBefore: (before: Offset, commitIndex: Position) => Promise<void>;
}

export class ReplicatedDeletion {
  private readonly modules: ReplicatedDeletionModules;
  private before: Offset | undefined;
  private isInFlight = false;

  constructor(modules: ReplicatedDeletionModules) {
    this.modules = modules;
  }

  requested(before: Offset): void {
    if (before > Math.max(this.modules.logStart(), this.before ?? 0)) this.before = before;
  }

  /**
   * Starts the deletion that the leader requested, if this replica has committed all the records to
   * be deleted. Call this when the commit index advances, and when the leader requests a deletion.
   */
  deleteIfCommitted(commitIndex: Position): void {
    const { before } = this;
    if (before === undefined || commitIndex.nextOffset < before || this.isInFlight) return;
    this.isInFlight = true;
    void this.modules
      .deleteBefore(before, commitIndex)
      // Ignore errors. If the log itself has failed, it reports that separately. After any other
      // error, the next Raft message or commit retries the deletion.
      .catch(() => undefined)
      .finally(() => {
        this.isInFlight = false;
        if (this.modules.logStart() >= (this.before ?? 0)) this.before = undefined;
      });
  }
}
