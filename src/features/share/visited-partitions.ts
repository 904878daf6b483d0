/**
 * Remembers the share partitions that one worker's fetches have visited, so that the next fetches
 * can skip those with nothing to deliver. Otherwise, each job of a wide topic would cost a lookup
 * of every partition's metadata, replica and config.
 */
import type { SharedPartition } from '../../api/share/requests.ts';
import { areSamePartitions } from './leader-requests.ts';
import type { SharePartition } from './share-partition.ts';

/** A visit also keeps a partition open, and notices what retention has removed. */
const REVISIT_MS = 5000;

export class VisitedPartitions {
  private wanted: readonly SharedPartition[] = [];
  /** By index in `wanted`. */
  private visited: (SharePartition | undefined)[] = [];
  private untilMs = 0;

  /**
   * Returns the visited partitions by their index in `wanted`. The caller adds the ones that it
   * visits.
   */
  of(wanted: readonly SharedPartition[], nowMs: number): (SharePartition | undefined)[] {
    if (nowMs >= this.untilMs || !areSamePartitions(wanted, this.wanted)) {
      this.wanted = wanted;
      this.visited = wanted.map(() => undefined);
      this.untilMs = nowMs + REVISIT_MS;
    }
    return this.visited;
  }
}
