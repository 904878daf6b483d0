/**
 * Where a fetch begins among its partitions. Each begins elsewhere, so that a busy partition starves no other. But the large
 * batches of many partitions do not fit into memory together, and each fetch of a few records would read and decompress one
 * again. So all fetches of a group stay with such a batch for a moment.
 */
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';

const STAY_MS = 100;

export class Turns {
  private readonly clock: Clock;
  /** By group id. */
  private readonly stays = new Map<string, TopicPartition>();

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** A number that counts round through `wanted`. */
  first(groupId: string, wanted: readonly TopicPartition[], holder: { turn: number }): number {
    const stay = this.stays.get(groupId);
    const isMeant = ({ topic, partition }: TopicPartition): boolean =>
      partition === stay?.partition && topic === stay.topic;
    const at = stay === undefined ? -1 : wanted.findIndex(isMeant);
    return at === -1 ? (holder.turn += 1) : at;
  }

  /** A stay is never prolonged. */
  stay(groupId: string, tp: TopicPartition): void {
    if (this.stays.has(groupId)) return;
    this.stays.set(groupId, tp);
    this.clock.setTimer(STAY_MS, () => this.stays.delete(groupId));
  }
}
