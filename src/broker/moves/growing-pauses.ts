/**
 * Exponential backoff per key. Each pause is twice as long as the previous one, unless that one
 * ended long ago.
 */
interface Pause {
  readonly lengthMs: number;
  readonly endsMs: number;
}

const FIRST_MS = 10_000;
const LONGEST_MS = 10 * 60_000;

export class GrowingPauses<Key> {
  private readonly pauses = new Map<Key, Pause>();

  start(key: Key, nowMs: number): void {
    this.forgetOld(nowMs);
    const last = this.pauses.get(key);
    const lengthMs = last === undefined ? FIRST_MS : Math.min(2 * last.lengthMs, LONGEST_MS);
    this.pauses.set(key, { lengthMs, endsMs: nowMs + lengthMs });
  }

  has(key: Key, nowMs: number): boolean {
    const pause = this.pauses.get(key);
    return pause !== undefined && nowMs < pause.endsMs;
  }

  /** Forgets a pause once its own length has elapsed again since it ended. */
  private forgetOld(nowMs: number): void {
    for (const [key, { lengthMs, endsMs }] of this.pauses) {
      if (nowMs >= endsMs + lengthMs) this.pauses.delete(key);
    }
  }
}
