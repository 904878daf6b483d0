/**
 * Deletes here what the leader has deleted on request. Each AppendEntries names it (raft/messages.ts), because a copy that is
 * made anew gets the whole segment in which the leader's log starts. A replica may hear of a deletion before it has the
 * records; then it waits until they are committed here.
 */
import type { Offset } from '../model/ids.ts';
import type { Position } from '../model/position.ts';

export interface ReplicatedDeletionModules {
  readonly logStart: () => Offset;
  /** Rejects when the disk is full, for example. */
  readonly deleteBefore: (before: Offset, commitIndex: Position) => Promise<void>;
}

export class ReplicatedDeletion {
  private readonly modules: ReplicatedDeletionModules;
  private before: Offset | undefined;
  private isUnderWay = false;

  constructor(modules: ReplicatedDeletionModules) {
    this.modules = modules;
  }

  told(before: Offset): void {
    if (before > Math.max(this.modules.logStart(), this.before ?? 0)) this.before = before;
  }

  /** Call this when it may have become possible. */
  deleteIfCommitted(commitIndex: Position): void {
    const { before } = this;
    if (before === undefined || commitIndex.nextOffset < before || this.isUnderWay) return;
    this.isUnderWay = true;
    void this.modules
      .deleteBefore(before, commitIndex)
      // A log that fails says so itself. After anything else, the next message or commit tries again.
      .catch(() => undefined)
      .finally(() => {
        this.isUnderWay = false;
        if (this.modules.logStart() >= (this.before ?? 0)) this.before = undefined;
      });
  }
}
