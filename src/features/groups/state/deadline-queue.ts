/**
 * A priority queue of groups, ordered by their next deadline. A coordinator can have thousands of
 * groups, and some deadline expires every few milliseconds, so scanning all groups each time would
 * be too slow.
 */
import { TimeQueue } from '../../../base/time-queue.ts';

/**
 * The minimum number of stale entries that must accumulate before the queue is rebuilt without
 * them.
 */
const STALE_MIN = 1000;

export class DeadlineQueue {
  private queue = new TimeQueue<string>();
  /**
   * The time of each group's current queue entry, by group id. Any other queue entries of that
   * group are stale.
   */
  private readonly alarms = new Map<string, number>();

  /** Call this whenever the group may have an earlier deadline. */
  set({ id, wakeAtMs }: { readonly id: string; readonly wakeAtMs: number }): void {
    if (wakeAtMs >= (this.alarms.get(id) ?? Number.POSITIVE_INFINITY)) return;
    this.alarms.set(id, wakeAtMs);
    this.queue.push(wakeAtMs, id);
    if (this.queue.size > 2 * this.alarms.size + STALE_MIN) this.rebuild();
  }

  clear(id: string): void {
    this.alarms.delete(id);
  }

  /**
   * When the coordinator should next check for expired deadlines. This time can be earlier than
   * necessary, but never later than any group's deadline.
   */
  get nextMs(): number {
    return this.first()?.at ?? Number.POSITIVE_INFINITY;
  }

  /**
   * Removes one expired entry from the queue and returns its group id, or undefined if no entry has
   * expired. The caller must check whether that group actually has work to do.
   */
  take(nowMs: number): string | undefined {
    const first = this.first();
    if (first === undefined || first.at > nowMs) return undefined;
    this.queue.pop();
    this.alarms.delete(first.item);
    return first.item;
  }

  private first(): TimeQueue<string>['next'] {
    for (;;) {
      const { next } = this.queue;
      if (next === undefined || this.alarms.get(next.item) === next.at) return next;
      this.queue.pop();
    }
  }

  private rebuild(): void {
    this.queue = new TimeQueue();
    for (const [id, atMs] of this.alarms) this.queue.push(atMs, id);
  }
}
