/**
 * Remembers the partitions of deleted topics, so that they are never opened again.
 *
 * A restarting broker replays the metadata from an older state, so it briefly tries to open
 * partitions that have since been deleted. If those replicas had forgotten their votes, they could
 * elect a second leader in an old term.
 *
 * To prevent this, a deleted partition keeps its Raft hard state, with the highest possible term as
 * a tombstone. The tombstone is removed once no metadata on this broker's disk mentions the
 * partition.
 */
import { TERM_MAX, term, type Uuid } from '../../model/ids.ts';
import type { HardState } from '../../model/log-entry.ts';
import type { PartitionKey } from '../../model/topic-partition.ts';
import type { HardStateStore } from '../../storage/hard-state.ts';

const TOMBSTONES: HardState = { currentTerm: term(TERM_MAX), votedFor: undefined };

export class TombstonedPartitions {
  private readonly hardState: HardStateStore;
  /**
   * For each deleted partition, the end offset of the metadata log at the time of the deletion.
   * That offset is at or after the deletion record.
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

  /**
   * Records that the partition's files have been deleted, so that `forgetBelow` can remove its
   * tombstone later.
   *
   * Call this only after the deletion has finished. Suppose that some files were left behind and
   * the tombstone was removed. The broker could then no longer tell that those files are safe to
   * delete (stray-partitions.ts).
   */
  filesGone(key: PartitionKey, metadataEnd: number): void {
    this.deletedAt.set(key, metadataEnd);
  }

  /**
   * Does the same for the tombstones of earlier starts. `mentionEnd` is an offset from which the
   * metadata log no longer mentions the topic.
   */
  storedFilesGone(
    isGone: (key: PartitionKey) => boolean,
    mentionEnd: (topicId: Uuid) => number,
  ): void {
    for (const key of this.hardState.keys()) {
      if (this.has(key) && !this.deletedAt.has(key) && isGone(key))
        this.filesGone(key, mentionEnd(key.slice(0, key.indexOf(':')) as Uuid));
    }
  }

  /**
   * Drops the tombstones of partitions deleted at or before `metadataStart`, the oldest offset from
   * which this broker can replay the metadata.
   */
  async forgetBelow(metadataStart: number): Promise<void> {
    const covered = [...this.deletedAt].filter(([, end]) => end <= metadataStart);
    for (const [key] of covered) this.deletedAt.delete(key);
    await Promise.all(covered.map(([key]) => this.hardState.forget(key)));
  }
}
