/**
 * Notices a broker that is gone without a word: a cable, a frozen machine. A browser can neither send pings nor see those
 * of the broker, so the check is one of the application: after a while without any sign of life the broker is asked
 * something small; when even then nothing comes, it counts as gone. Anything that comes is a sign of life, and so is part of a
 * message. Where these cannot be seen, the broker says before a large message how long it is.
 */
import type { Clock, Timer } from '../../platform/clock.ts';

export interface LivenessOptions {
  /** The silence after which the client asks the broker for a sign of life. */
  readonly silenceMs: number;
  /** How long it then has. */
  readonly answerMs: number;
  readonly probe: () => void;
  readonly giveUp: (silentMs: number) => void;
  /** Whether part of a message was seen to come or go since the last call. */
  readonly hasMoved: () => boolean;
}

/** Bytes per ms of the slowest lines: phones that have used up their plan get 64 kbit/s. */
const RATE_MIN = 8;

/** How long so many bytes may take. */
export function transferMs(bytes: number): number {
  return bytes / RATE_MIN;
}

export class Liveness {
  private readonly clock: Clock;
  private readonly options: LivenessOptions;
  /** Later than now while a large message is on its way. */
  private heardAtMs: number;
  private timer: Timer;

  constructor(clock: Clock, options: LivenessOptions) {
    this.clock = clock;
    this.options = options;
    this.heardAtMs = clock.monotonic();
    this.timer = this.listen(options.silenceMs);
  }

  heard(): void {
    this.heardAtMs = this.clock.monotonic();
  }

  /** The next message has so many bytes. */
  expect(bytes: number): void {
    this.heardAtMs = this.clock.monotonic() + transferMs(bytes);
  }

  stop(): void {
    this.timer.cancel();
  }

  private listen(ms: number): Timer {
    return this.clock.setTimer(ms, () => this.check());
  }

  private check(): void {
    const { silenceMs, answerMs, probe, giveUp } = this.options;
    this.look();
    const leftMs = this.heardAtMs + silenceMs - this.clock.monotonic();
    if (leftMs > 0) {
      this.timer = this.listen(leftMs);
      return;
    }
    // Also after a sleep of this machine, which no silence proves anything about: first it is asked.
    const heardAtMs = this.heardAtMs;
    this.timer = this.clock.setTimer(answerMs, () => {
      this.look();
      if (this.heardAtMs === heardAtMs) giveUp(silenceMs + answerMs);
      else this.check();
    });
    probe();
  }

  private look(): void {
    if (this.options.hasMoved()) this.heardAtMs = Math.max(this.heardAtMs, this.clock.monotonic());
  }
}
