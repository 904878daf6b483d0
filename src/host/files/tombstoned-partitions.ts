/**
 * Remembers the partitions of deleted topics. A broker that restarts replays the metadata from an older state, so for a
 * moment it wants partitions that were deleted since. Without their votes, these could elect a second leader in an old
 * term. So the hard state of a deleted partition stays, with a term above all others, and the partition is not opened
 * again. The entry goes when no metadata on this broker's disk mentions the partition any more.
 */
import { TERM_MAX, term } from '../../model/ids.ts';
import type { HardState } from '../../model/log-entry.ts';
import type { PartitionKey } from '../../model/topic-partition.ts';
import type { HardStateStore } from '../../storage/hard-state.ts';

const TOMBSTONES: HardState = { currentTerm: term(TERM_MAX), votedFor: undefined };

export class TombstonedPartitions {
  private readonly hardState: HardStateStore;
  /**
   * The end of the metadata log when the partition was deleted: at or after the record that did so. Has only the deletions
   * since this broker started.
   */
  private readonly deletedAt = new Map<PartitionKey, number>();

  constructor(hardState: HardStateStore) {
    this.hardState = hardState;
  }

  has(key: PartitionKey): boolean {
    return this.hardState.read(key)?.currentTerm === TOMBSTONES.currentTerm;
  }

  async addTombstones(key: PartitionKey): Promise<void> {
    if (this.hardState.read(key) !== undefined) await this.hardState.write(key, TOMBSTONES);
  }

  /** Until then, the entry shows that the files are those of a replica (leftovers.ts). */
  filesGone(key: PartitionKey, metadataEnd: number): void {
    this.deletedAt.set(key, metadataEnd);
  }

  /** `metadataStart` is the end of the oldest metadata from which this broker can start. */
  async forgetBelow(metadataStart: number): Promise<void> {
    const covered = [...this.deletedAt].filter(([, end]) => end <= metadataStart);
    for (const [key] of covered) this.deletedAt.delete(key);
    await Promise.all(covered.map(([key]) => this.hardState.forget(key)));
  }
}
