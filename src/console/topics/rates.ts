/** Computes rates from occasional samples of counters. */
interface Reading {
  readonly atMs: number;
  readonly value: number;
}

/**
 * The window over which a rate is averaged: long enough to smooth out noise, and short enough to
 * stay responsive.
 */
const OVER_MS = 10_000;
const KNOWN_AFTER_MS = 2000;

export class Rates {
  private readonly readings = new Map<string, Reading[]>();

  /**
   * Adds a sample of the named counter. A null `value` means that the counter's value is currently
   * unknown.
   */
  add(name: string, value: number | null, atMs: number): void {
    const before = this.readings.get(name) ?? [];
    const last = before.at(-1);
    // Discard the old samples if the counter is unknown or has decreased. It decreases when a topic
    // is recreated, because the count then starts again at 0.
    const isNew = value === null || (last !== undefined && value < last.value);
    const kept = isNew ? [] : before;
    if (value !== null) kept.push({ atMs, value });
    // Drop the samples that are older than the averaging window, except the newest of them. The
    // rate is measured from that sample.
    while (kept.length > 2 && kept[1]!.atMs <= atMs - OVER_MS) kept.shift();
    this.readings.set(name, kept);
  }

  /**
   * Returns the rate of the named counter in records per second, or undefined if it is not known
   * yet.
   */
  of(name: string, nowMs: number): number | undefined {
    const readings = this.readings.get(name) ?? [];
    const [first, last] = [readings[0], readings.at(-1)];
    if (first === undefined || last === undefined) return undefined;
    const overMs = Math.min(nowMs - first.atMs, OVER_MS);
    if (overMs < KNOWN_AFTER_MS) return undefined;
    const before = readings.findLast(({ atMs }) => atMs <= nowMs - OVER_MS) ?? first;
    return ((last.value - before.value) * 1000) / overMs;
  }
}
