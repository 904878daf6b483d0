/**
 * Detects a broker that disappears without closing the connection, for example after a cable is
 * pulled or a machine freezes. After a period of silence, the client sends a small request. If
 * still nothing arrives, it treats the connection as dead. WebSocket pings cannot be used, because
 * browser code can neither send nor observe them.
 *
 * Any incoming data counts as activity, including part of a message. Some clients cannot observe
 * partial messages, so the broker sends them the size of a large message in advance.
 */
import type { Clock, Timer } from '../../platform/clock.ts';

export interface LivenessOptions {
  /** How long the broker may be silent before the client probes it. */
  readonly silenceMs: number;
  /**
   * How long the client waits for a response to its probe request before it treats the connection
   * as dead.
   */
  readonly answerMs: number;
  readonly probe: () => void;
  readonly giveUp: (silentMs: number) => void;
  /** True if part of a message was sent or received since the last call. */
  readonly hasMoved: () => boolean;
}

/**
 * The slowest connection speed that the client allows for, in bytes per ms. This is 64 kbit/s, the
 * speed of a phone that has used up its data plan.
 */
const RATE_MIN = 8;

/** Returns the time to allow for transferring `bytes`, assuming the slowest link. */
export function transferMs(bytes: number): number {
  return bytes / RATE_MIN;
}

export class Liveness {
  private readonly clock: Clock;
  private readonly options: LivenessOptions;
  /**
   * When the broker was last known to be alive. This is set to a future time while a large message,
   * whose size the broker announced in advance, is in transit.
   */
  private lastAliveMs: number;
  private timer: Timer;

  constructor(clock: Clock, options: LivenessOptions) {
    this.clock = clock;
    this.options = options;
    this.lastAliveMs = clock.monotonic();
    this.timer = this.listen(options.silenceMs);
  }

  markAlive(): void {
    this.lastAliveMs = this.clock.monotonic();
  }

  /**
   * Extends the deadline, because the broker has announced that it is about to send a large message
   * of this size.
   */
  expect(bytes: number): void {
    this.lastAliveMs = this.clock.monotonic() + transferMs(bytes);
  }

  stop(): void {
    this.timer.cancel();
  }

  private listen(ms: number): Timer {
    return this.clock.setTimer(ms, () => this.check());
  }

  private check(): void {
    const { silenceMs, answerMs, probe, giveUp } = this.options;
    this.poll();
    const leftMs = this.lastAliveMs + silenceMs - this.clock.monotonic();
    if (leftMs > 0) {
      this.timer = this.listen(leftMs);
      return;
    }
    // Always probe the broker before closing the connection. The client's machine may have been
    // asleep, so receiving nothing does not prove that the broker is down.
    const lastAliveMs = this.lastAliveMs;
    this.timer = this.clock.setTimer(answerMs, () => {
      this.poll();
      if (this.lastAliveMs === lastAliveMs) giveUp(silenceMs + answerMs);
      else this.check();
    });
    probe();
  }

  private poll(): void {
    if (this.options.hasMoved())
      this.lastAliveMs = Math.max(this.lastAliveMs, this.clock.monotonic());
  }
}
