/**
 * The long polls that are waiting for a partition's high watermark to pass an offset. Their number
 * is limited.
 */
import type { QueueLength } from '../base/queue-length.ts';
import { BrokerError } from '../model/errors.ts';
import type { Offset } from '../model/ids.ts';
import type { Clock, Timer } from '../platform/clock.ts';

export interface Waiter {
  readonly after: Offset;
  /**
   * Normally a waiter is woken only by the high watermark or by a leader change. If this is true,
   * two more events wake it: the log start offset advances, or a download from tiered storage
   * finishes.
   */
  readonly isReader: boolean;
  /**
   * Called once, as soon as the high watermark passes `after` or the leadership changes. If
   * `isReader` is true, it is also called when the log start offset advances or a download from
   * tiered storage finishes.
   */
  wake(): void;
}

/**
 * The maximum number of long polls that are woken in one turn of the event loop. Each one
 * encodes and sends a response, so thousands at once would delay Raft messages for long enough to
 * cause an election.
 */
export const WAKES_PER_TURN = 256;

export class DelayedFetches {
  private readonly waiting = new Set<Waiter>();
  private readonly clock: Clock;
  private readonly waitersMax: number;
  /**
   * The timer that wakes the remaining long polls in a later turn of the event loop. It is set when
   * too many are ready to be woken in one turn.
   */
  private nextTurn: Timer | undefined;

  constructor(clock: Clock, waitersMax: number) {
    this.clock = clock;
    this.waitersMax = waitersMax;
  }

  get size(): number {
    return this.waiting.size;
  }

  get isFull(): boolean {
    return this.waiting.size >= this.waitersMax;
  }

  get queueLength(): QueueLength {
    return { name: 'readers', length: this.waiting.size, lengthMax: this.waitersMax };
  }

  /**
   * Resolves when the high watermark passes `after`, when leadership changes, or when `waitMs` has
   * elapsed.
   */
  wait(after: Offset, waitMs: number, { isReader = false } = {}): Promise<void> {
    return new Promise((resolve, reject) => {
      const waiter = {
        after,
        isReader,
        wake: () => {
          timer.cancel();
          resolve();
        },
      };
      if (!this.enter(waiter)) return reject(this.tooMany());
      const timer: Timer = this.clock.setTimer(waitMs, () => {
        this.leave(waiter);
        resolve();
      });
    });
  }

  /**
   * Registers a waiter, or returns false if there are already too many. The caller passes its own
   * reusable object, which saves an allocation per partition each time a fetch waits.
   */
  enter(waiter: Waiter): boolean {
    if (this.isFull) return false;
    this.waiting.add(waiter);
    return true;
  }

  leave(waiter: Waiter): void {
    this.waiting.delete(waiter);
  }

  private tooMany(): BrokerError {
    return new BrokerError(
      'THROTTLING_QUOTA_EXCEEDED',
      `${this.waitersMax} readers are already waiting on this partition; try again later.`,
    );
  }

  /**
   * Wakes each long poll whose offset is below the new high watermark, starting with the oldest
   * poll.
   */
  advanced(highWatermark: Offset): void {
    this.nextTurn?.cancel();
    this.nextTurn = undefined;
    let woken = 0;
    for (const waiter of this.waiting) {
      if (waiter.after >= highWatermark) continue;
      if (woken === WAKES_PER_TURN) {
        this.nextTurn = this.clock.setTimer(0, () => this.advanced(highWatermark));
        return;
      }
      woken += 1;
      this.wake(waiter);
    }
  }

  wakeReaders(): void {
    for (const waiter of this.waiting) if (waiter.isReader) this.wake(waiter);
  }

  wakeAll(): void {
    for (const waiter of this.waiting) this.wake(waiter);
  }

  private wake(waiter: Waiter): void {
    this.waiting.delete(waiter);
    waiter.wake();
  }
}
