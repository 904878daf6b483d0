/**
 * A rate limiter that lets at most `max` jobs start in any period of `perMs`. The coordinator keeps
 * one such limiter for each share group whose workers have a rate limit.
 */
export interface RateLimit {
  readonly max: number;
  readonly perMs: number;
}

export interface PermitsWanted extends RateLimit {
  readonly count: number;
}

export interface Permits {
  /** How many jobs may start now. */
  readonly granted: number;
  /** How long to wait before asking again, if fewer permits were granted than requested. */
  readonly waitMs: number;
}

/**
 * The highest allowed `max` of a rate limit. `RateWindow` stores an entry each time that it allows
 * jobs to start, so this also bounds its memory use.
 */
export const RATE_MAX = 100_000;
export const RATE_PERIOD_MS_MAX = 86_400_000;

export class RateWindow {
  /**
   * One entry for each time that jobs were allowed to start, with the number of jobs. The oldest
   * entry comes first, and the entries before index `first` have expired.
   */
  private grants: { readonly atMs: number; readonly count: number }[] = [];
  private first = 0;
  private used = 0;

  take({ count, max, perMs }: PermitsWanted, nowMs: number): Permits {
    this.forgetUpTo(nowMs - perMs);
    const granted = Math.max(0, Math.min(count, max - this.used));
    if (granted > 0) this.grants.push({ atMs: nowMs, count: granted });
    this.used += granted;
    if (granted === count) return { granted, waitMs: 0 };
    return { granted, waitMs: Math.ceil(this.grants[this.first]!.atMs + perMs - nowMs) };
  }

  private forgetUpTo(ms: number): void {
    while ((this.grants[this.first]?.atMs ?? Infinity) <= ms) {
      this.used -= this.grants[this.first]!.count;
      this.first += 1;
    }
    if (2 * this.first <= this.grants.length) return;
    this.grants = this.grants.slice(this.first);
    this.first = 0;
  }
}
