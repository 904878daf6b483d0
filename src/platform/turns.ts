/**
 * Node accepts one connection per listener in each turn of the event loop. If every turn has 10 ms
 * of work, that is 100 connections a second, and the rest time out in the kernel's queue.
 */
import type { Clock } from './clock.ts';

/**
 * If turns take this long without the waiting work, other load limits the accept rate. Skipping more
 * of them would only starve that work, and make its clients connect again. One such turn may be a
 * garbage collection.
 */
const LONG_TURN_MS = 20;
const LONG_TURNS_MAX = 2;

/** Decides when work that has used up its part of a turn continues. */
export class Turns {
  private readonly clock: Clock;
  private accepted: number | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /** Waits for the next turn, and for up to `skipsMax` more while each accepts a connection. */
  async next(skipsMax: number): Promise<void> {
    const { clock } = this;
    this.accepted ??= clock.acceptedConnections?.();
    for (let skips = 0, long = 0; skips <= skipsMax && long < LONG_TURNS_MAX; skips += 1) {
      const startedMs = clock.monotonic();
      await clock.nextTurn?.();
      const before = this.accepted;
      this.accepted = clock.acceptedConnections?.();
      if (this.accepted === before) return;
      long = clock.monotonic() - startedMs > LONG_TURN_MS ? long + 1 : 0;
    }
  }
}
