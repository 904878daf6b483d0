/**
 * Chooses the partition at which a share fetch starts. The starting partition rotates, so that a
 * busy partition cannot starve the others.
 *
 * The rotation pauses briefly at a partition that has a large batch in memory. The large batches of
 * many partitions do not fit into memory together, so without the pause, every small fetch would
 * have to read and decompress a batch again.
 */
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';

const STICKY_MS = 100;

export class FetchRotation {
  private readonly clock: Clock;
  /**
   * For each group whose rotation is paused, the partition at which its fetches start. The key is
   * the group id.
   */
  private readonly stickyPartitions = new Map<string, TopicPartition>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Returns the index in `wanted` of the partition at which the fetch starts. The result can be
   * past the end of the array, so the caller must use `result % wanted.length`.
   */
  first(groupId: string, wanted: readonly TopicPartition[], holder: { turn: number }): number {
    const stay = this.stickyPartitions.get(groupId);
    const isMeant = ({ topic, partition }: TopicPartition): boolean =>
      partition === stay?.partition && topic === stay.topic;
    const at = stay === undefined ? -1 : wanted.findIndex(isMeant);
    return at === -1 ? (holder.turn += 1) : at;
  }

  /**
   * Pauses the rotation, so that the group's fetches start at this partition for STICKY_MS. Does
   * nothing if the group's rotation is already paused.
   */
  stay(groupId: string, tp: TopicPartition): void {
    if (this.stickyPartitions.has(groupId)) return;
    this.stickyPartitions.set(groupId, tp);
    this.clock.setTimer(STICKY_MS, () => this.stickyPartitions.delete(groupId));
  }
}
