/**
 * Tracks the partitions whose leader has given way to a candidate that is still collecting its votes.
 * Kafka goes from one leader to the next in one step, and some clients never recover from a response
 * without a leader. So a description waits for the vote, which takes a round trip and two syncs.
 */
import type { LeadershipTable } from '../../host/leadership-table.ts';
import { partitionKey, type PartitionKey } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';

interface Handover {
  readonly next: Promise<void>;
  readonly end: () => void;
}

export class Handovers {
  private readonly pending = new Map<PartitionKey, Handover>();

  constructor(table: LeadershipTable, clock: Clock, waitMsMax: number) {
    table.onHandover((key) => {
      this.pending.get(key)?.end();
      const { promise: next, resolve } = Promise.withResolvers<void>();
      const end = (): void => {
        timer.cancel();
        this.pending.delete(key);
        resolve();
      };
      const timer = clock.setTimer(waitMsMax, end);
      this.pending.set(key, { next, end });
    });
    table.onChange((row) => {
      if (row.leader !== undefined) this.pending.get(partitionKey(row.id))?.end();
    });
  }

  get isEmpty(): boolean {
    return this.pending.size === 0;
  }

  /** Resolves when the partition has a leader, or the election has taken too long. */
  of(key: PartitionKey): Handover['next'] | undefined {
    return this.pending.get(key)?.next;
  }

  /** Waits for the handovers that are in progress now. */
  async ended(): Promise<void> {
    await Promise.all([...this.pending.values()].map(({ next }) => next));
  }

  stop(): void {
    for (const { end } of this.pending.values()) end();
  }
}
