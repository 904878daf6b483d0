/**
 * Tracks how far each replica of a partition has compacted its log. Replicas compact independently,
 * so a tombstone must be kept until every replica has removed the older values of its key.
 * Otherwise a replica that still has an old value could become leader, and the deleted key would
 * reappear.
 */
import type { CleanEverywhere, CompactionStatus } from '../model/compaction-status.ts';
import { offset, type Offset } from '../model/ids.ts';
import type { Rewriter } from '../storage/log.ts';
import type { OpenInBase } from './transactions/needed-markers.ts';

export class CompactionProgress {
  /** Below this offset, the replica's files have at most one record per key. */
  cleanEnd: Offset = offset(0);
  /**
   * How many times `cleanEnd`, the offset up to which the log is compacted, has been moved
   * backward. A running compaction pass stops if this count changes.
   */
  resets = 0;
  /**
   * The offset up to which every replica of the partition has been compacted. Tombstones and
   * transaction markers below it may be removed.
   */
  cleanEverywhere: CleanEverywhere = { offset: offset(0) };
  /**
   * Each replica stores a snapshot of its producer state at its log start. This list holds the
   * transactions that are still open in any of those snapshots.
   *
   * Compaction must keep their commit or abort markers, even below `cleanEverywhere`. Otherwise a
   * replica that loads such a snapshot would never see the transaction end.
   */
  openInBases: readonly OpenInBase[] = [];
  /** Computes `status`. The scheduler sets it when the replica opens. */
  describe: () => CompactionStatus | undefined = () => undefined;
  /**
   * While true, no compaction pass starts. It is set while the whole log is being uploaded to the
   * archive.
   */
  isPaused = false;
  /** Compaction leaves the records from this offset on alone (features/archive/compaction-hold.ts). */
  heldFrom = Infinity;

  /** Undefined for a topic that is not compacted. */
  get status(): CompactionStatus | undefined {
    return this.describe();
  }

  /** Called when the log has been reset. */
  startOver(): void {
    this.resets += 1;
    this.cleanEnd = offset(0);
  }

  /**
   * Lowers `cleanEnd`, the offset up to which the log is compacted, to `from`. Resolves when the
   * new value is durable.
   *
   * Call this before a repair requests entries from another replica. That replica may still have
   * values that this replica has compacted away, so the repaired range no longer counts as
   * compacted.
   */
  async setBack(
    rewriter: Pick<Rewriter, 'compacted' | 'setCompacted'>,
    from: Offset,
  ): Promise<void> {
    this.resets += 1;
    if (from < this.cleanEnd) this.cleanEnd = from;
    const { compacted } = rewriter;
    if (compacted.lastPassMs === 0) return;
    const passedTo = offset(Math.min(compacted.passedTo, from));
    const cleanEnd = offset(Math.min(compacted.cleanEnd, from));
    // Write even if nothing changed: an earlier attempt may have failed or may not be durable yet.
    await rewriter.setCompacted({ ...compacted, passedTo, cleanEnd });
  }
}
