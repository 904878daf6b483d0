/**
 * Detects a broker that stops responding without closing the connection, for example after a cable
 * is pulled or a process freezes. WebSocket pings cannot be used, because browser code can neither
 * send nor observe them.
 *
 *   listening --no frame for a while--> probing --no response--> silent --deadline--> closed
 *
 * Any incoming data returns the detector to `listening`. A silent connection stays open, because
 * the cause may be the client's own link. Its owner can try another broker in the meantime. After
 * the process has slept, a connection counts as silent almost at once: it may have been dropped.
 *
 * A broker that is alive but cannot respond yet sends `onTheWay` notices. It also announces the
 * size of each large message, for clients that cannot observe partial messages.
 */
import type { Clock, Timer } from '../../platform/clock.ts';

export interface DeadConnectionDetectorOptions {
  /** How long the broker may be silent before the client probes it, if nothing is awaited. */
  readonly silenceMs: number;
  /** How much longer the broker may stay silent before the client closes the connection. */
  readonly answerMs: number;
  /** Resolves when the probe has been answered or has failed. */
  readonly probe: () => Promise<unknown>;
  readonly giveUp: (silentMs: number) => void;
  /** True if part of a message was sent or received since the last call. */
  readonly hasMoved: () => boolean;
  /** True while a request or subscription waits for the broker. */
  readonly isAwaited: () => boolean;
}

export interface SilenceListener {
  /** Replaces `silenceMs` while a request or subscription waits for the broker. */
  readonly probeMs: number;
  /** Called once for each period in which the broker leaves a probe unanswered. */
  readonly silent: () => void;
}

/**
 * The slowest connection speed that the client allows for, in bytes per ms. This is 64 kbit/s, the
 * speed of a phone that has used up its data plan.
 */
const RATE_MIN = 8;
/** An announced message may arrive this many times more slowly than the previous one. */
const SLOWDOWN_MAX = 4;
/** The time for the response to a probe on a fast link, and the interval of later checks. */
const CHECK_MS = 1000;
/** A timer that fires this late shows that the process has slept. */
const SLEPT_MS_MIN = 10_000;
/**
 * The time for the response to a probe after a sleep. The timers of a hidden tab are late too, but
 * then so is this one, and the response arrives first.
 */
const WOKEN_MS = 20;

/** Returns the time to allow for transferring `bytes`, assuming the slowest link. */
export function transferMs(bytes: number): number {
  return bytes / RATE_MIN;
}

export class DeadConnectionDetector {
  private readonly clock: Clock;
  private readonly options: DeadConnectionDetectorOptions;
  private listener: SilenceListener | undefined;
  private state: 'listening' | 'probing' | 'silent' | 'stopped' = 'listening';
  /** When the last frame or ping arrived, or the last part of a frame while probing. */
  private aliveMs: number;
  private probedMs = 0;
  /** The time that the last probe took. It decays while other traffic makes probes unnecessary. */
  private roundTripMs = 0;
  /** The size of the announced message that is in transit, or 0. */
  private expectedBytes = 0;
  private msPerByte = transferMs(1);
  private timer: Timer | undefined;

  constructor(clock: Clock, options: DeadConnectionDetectorOptions) {
    this.clock = clock;
    this.options = options;
    this.aliveMs = clock.monotonic();
    this.listen();
  }

  watch(listener: SilenceListener): void {
    this.listener = listener;
    if (this.state === 'listening') this.listen();
  }

  isSilent(): boolean {
    if (this.state === 'silent') this.poll();
    return this.state === 'silent';
  }

  /** Called for each frame and ping. */
  markAlive(): void {
    const nowMs = this.clock.monotonic();
    if (this.expectedBytes > 0) {
      const msPerByte = (SLOWDOWN_MAX * (nowMs - this.aliveMs)) / this.expectedBytes;
      this.msPerByte = Math.min(msPerByte, transferMs(1));
      this.expectedBytes = 0;
    }
    this.aliveMs = nowMs;
    if (this.state === 'listening' || this.state === 'stopped') return;
    this.state = 'listening';
    this.listen();
  }

  /** Allows time for a large message that the broker has just announced. */
  expect(bytes: number): void {
    this.expectedBytes = bytes;
  }

  stop(): void {
    this.state = 'stopped';
    this.timer?.cancel();
  }

  private after(ms: number, fire: () => void): void {
    this.timer?.cancel();
    this.timer = this.clock.setTimer(ms, fire);
  }

  /** The time without a frame after which the client probes, while something is awaited. */
  private get probeMs(): number {
    return Math.min(this.listener?.probeMs ?? Infinity, this.options.silenceMs);
  }

  private msUntilProbe(): number {
    const { silenceMs, isAwaited } = this.options;
    const allowedMs =
      (isAwaited() ? this.probeMs : silenceMs) + this.expectedBytes * this.msPerByte;
    return this.aliveMs + allowedMs - this.clock.monotonic();
  }

  private listen(): void {
    const { aliveMs } = this;
    // The monotonic clock may stop during a sleep.
    const latestDateMs = this.clock.now() + this.probeMs + SLEPT_MS_MIN;
    // Wake up at least every `probeMs`, because a request may be sent in the meantime.
    this.after(Math.max(Math.min(this.msUntilProbe(), this.probeMs), 1), () => {
      if (this.clock.now() > latestDateMs) return this.probe(WOKEN_MS);
      if (this.msUntilProbe() <= 0) return this.probe();
      if (this.aliveMs !== aliveMs) this.roundTripMs /= 2;
      this.listen();
    });
  }

  private probe(waitMs = CHECK_MS + Math.min(2 * this.roundTripMs, 4 * CHECK_MS)): void {
    // Discard the progress so far. Only bytes that move after the probe prove anything.
    this.options.hasMoved();
    this.state = 'probing';
    const probedMs = (this.probedMs = this.clock.monotonic());
    this.after(waitMs, () => this.check(0));
    void this.options.probe().then(() => (this.roundTripMs = this.clock.monotonic() - probedMs));
  }

  /**
   * Counts checks instead of reading the clock. Receiving nothing while the client's event loop was
   * blocked, or its machine was asleep, says nothing about the broker.
   */
  private check(missed: number): void {
    const { silenceMs, answerMs, giveUp } = this.options;
    if (this.poll()) return this.after(CHECK_MS, () => this.check(0));
    const waitedMs = (missed + 1) * CHECK_MS;
    const silentMs = Math.min(this.probedMs - this.aliveMs, silenceMs) + waitedMs;
    const deadlineMs = silenceMs + answerMs;
    const extraMs = this.expectedBytes * (transferMs(1) - this.msPerByte);
    if (waitedMs >= answerMs && silentMs >= deadlineMs + extraMs) return giveUp(deadlineMs);
    this.after(CHECK_MS, () => this.check(missed + 1));
    this.becomeSilent();
  }

  private becomeSilent(): void {
    if (this.state === 'silent') return;
    this.state = 'silent';
    this.listener?.silent();
  }

  /** Returns true if part of a message has moved. The probe's response is then behind it. */
  private poll(): boolean {
    if (!this.options.hasMoved()) return false;
    this.state = 'probing';
    this.aliveMs = this.probedMs = this.clock.monotonic();
    return true;
  }
}
