/**
 * Exponential backoff per key. Each pause is twice as long as the previous one, but the backoff
 * starts over if the previous pause ended long ago.
 */
import { Backoff } from '../../platform/timers.ts';

interface Pause {
  readonly backoff: Backoff;
  readonly lengthMs: number;
  readonly endsMs: number;
}

const BACKOFF = { initialMs: 10_000, maxMs: 10 * 60_000 };

export class BackoffByKey<Key> {
  private readonly pauses = new Map<Key, Pause>();

  start(key: Key, nowMs: number): void {
    this.forgetOld(nowMs);
    const backoff = this.pauses.get(key)?.backoff ?? new Backoff(BACKOFF);
    const lengthMs = backoff.next();
    this.pauses.set(key, { backoff, lengthMs, endsMs: nowMs + lengthMs });
  }

  has(key: Key, nowMs: number): boolean {
    const pause = this.pauses.get(key);
    return pause !== undefined && nowMs < pause.endsMs;
  }

  /**
   * Resets the backoff of keys whose last pause ended long enough ago. The required time equals the
   * length of that pause: for example, a key is reset 10 s after the end of a 10 s pause.
   */
  private forgetOld(nowMs: number): void {
    for (const [key, { lengthMs, endsMs }] of this.pauses) {
      if (nowMs >= endsMs + lengthMs) this.pauses.delete(key);
    }
  }
}
