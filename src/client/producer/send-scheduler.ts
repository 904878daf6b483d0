/**
 * Decides when a producer's partitions send. They do so at the end of the turn, so that a batch
 * includes the sends that this turn's responses have woken.
 *
 * Many callers that each await one record spread over all partitions, so a response wakes only a few
 * of them for each. The shared batches of one turn therefore form a wave, and the next shared batches
 * wait until all of it is answered. That wait lasts at most one round trip, and a partition that is
 * still in flight afterward is not part of the next wave.
 */
import type { Timer } from '../../platform/clock.ts';
import type { ClientPlatform } from '../platform-interface.ts';

export interface ScheduledQueue {
  sendReadyBatches(): void;
}

const HOLD_MS_MAX = 10;

export class SendScheduler {
  private readonly platform: ClientPlatform;
  private due = new Set<ScheduledQueue>();
  /** The unanswered batches of the latest wave. */
  private readonly wave = new Set<object>();
  /** True while the batches that are sent join the wave. */
  private isForming = false;
  private readonly held = new Set<ScheduledQueue>();
  private holdTimer: Timer | undefined;

  constructor(platform: ClientPlatform) {
    this.platform = platform;
  }

  request(queue: ScheduledQueue): void {
    const { due, platform } = this;
    if (due.size === 0) {
      if (platform.atEndOfTurn) platform.atEndOfTurn(this.run);
      else void Promise.resolve().then(this.run);
    }
    due.add(queue);
  }

  /** True if the queue must wait for the wave. It is then called again. */
  holds(queue: ScheduledQueue, roundTripMs: number): boolean {
    if (this.isForming || this.wave.size === 0) return false;
    this.held.add(queue);
    const holdMs = Math.min(Math.ceil(roundTripMs) + 1, HOLD_MS_MAX);
    this.holdTimer ??= this.platform.clock.setTimer(holdMs, () => this.release());
    return true;
  }

  sentShared(batch: object): void {
    if (this.isForming) this.wave.add(batch);
  }

  answered(batch: object): void {
    if (this.wave.delete(batch) && this.wave.size === 0) this.release();
  }

  /** Ends the wave. */
  release(): void {
    this.holdTimer?.cancel();
    this.holdTimer = undefined;
    this.wave.clear();
    for (const queue of this.held) this.request(queue);
    this.held.clear();
  }

  private readonly run = (): void => {
    const { due, platform } = this;
    this.due = new Set();
    this.isForming = this.wave.size === 0;
    try {
      for (const queue of due) queue.sendReadyBatches();
    } catch (error) {
      if (!platform.onBug) throw error;
      platform.onBug(error);
    } finally {
      this.isForming = false;
    }
  };
}
