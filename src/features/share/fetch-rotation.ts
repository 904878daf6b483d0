/**
 * Chooses the partition at which a share fetch starts. The starting partition rotates, so that a
 * busy partition cannot starve the others.
 *
 * The rotation pauses briefly at a partition whose large batch has been only partly delivered, so
 * that the next fetches can take the rest from memory. If the rotation moved on, the batches of
 * other partitions could evict that batch, and every small fetch would have to read and decompress
 * it again.
 */
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';

const STICKY_MS = 100;
const GOLDEN_RATIO = (Math.sqrt(5) - 1) / 2;

/**
 * Spreads consecutive turns evenly over `count` choices, without a period. A worker at its rate limit
 * returns, say, every third fetch. With `turn % count`, that could always be the same partition's.
 */
export function choiceFor(turn: number, count: number): number {
  return Math.floor(((turn * GOLDEN_RATIO) % 1) * count);
}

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

  /** Returns the index in `wanted` of the partition at which the fetch starts. */
  first(groupId: string, wanted: readonly TopicPartition[], holder: { turn: number }): number {
    const stay = this.stickyPartitions.get(groupId);
    const isMeant = ({ topic, partition }: TopicPartition): boolean =>
      partition === stay?.partition && topic === stay.topic;
    const at = stay === undefined ? -1 : wanted.findIndex(isMeant);
    return at === -1 ? choiceFor((holder.turn += 1), wanted.length) : at;
  }

  /**
   * Makes all of the group's fetches start at this partition for the next STICKY_MS, instead of
   * rotating through the partitions. Does nothing if an earlier call for this group is still in
   * effect.
   */
  stay(groupId: string, tp: TopicPartition): void {
    if (this.stickyPartitions.has(groupId)) return;
    this.stickyPartitions.set(groupId, tp);
    this.clock.setTimer(STICKY_MS, () => this.stickyPartitions.delete(groupId));
  }
}
