/**
 * Drives the Raft ticks of a broker's replicas. While all replicas are quiesced (idle), nothing
 * happens between heartbeats, so a single timer covers all ticks up to the next heartbeat. An idle
 * broker therefore wakes the CPU only for its heartbeats.
 */
import type { Clock, Timer } from '../platform/clock.ts';

export interface TickerOptions {
  readonly tickMs: number;
  readonly heartbeatTicks: number;
}

export interface TickerModules {
  readonly clock: Clock;
  readonly tick: (isHeartbeatDue: boolean) => void;
  /** True if some replica is not idle, and therefore needs to be called on every tick. */
  readonly isBusy: () => boolean;
}

/** A heartbeat is sent out of turn once this many heartbeat intervals have passed without one. */
const LATE_FACTOR = 1.5;

export class Ticker {
  private readonly options: TickerOptions;
  private readonly modules: TickerModules;
  private counted = 0;
  /** The number of ticks that the current timer covers. */
  private ahead = 1;
  /** The time at which the most recently counted tick began. */
  private sinceMs = 0;
  private heartbeatAtMs = 0;
  private timer: Timer | undefined;

  constructor(options: TickerOptions, modules: TickerModules) {
    this.options = options;
    this.modules = modules;
  }

  /**
   * The number of ticks so far. While the broker is idle, the timer does not fire on every tick, so
   * the ticks since it last fired are calculated from the clock.
   */
  get ticks(): number {
    return this.counted + this.passed();
  }

  start(): void {
    this.sinceMs = this.modules.clock.monotonic();
    this.heartbeatAtMs = this.sinceMs;
    this.wait(1);
  }

  stop(): void {
    this.timer?.cancel();
    this.timer = undefined;
  }

  /** Makes the timer fire on every tick again, instead of only for heartbeats. */
  wake(): void {
    if (this.ahead === 1 || this.timer === undefined) return;
    const passed = this.passed();
    this.counted += passed;
    this.sinceMs += passed * this.options.tickMs;
    this.timer.cancel();
    this.wait(1);
  }

  private passed(): number {
    if (this.ahead === 1) return 0;
    const ms = this.modules.clock.monotonic() - this.sinceMs;
    return Math.min(this.ahead - 1, Math.floor(ms / this.options.tickMs));
  }

  private wait(ticks: number): void {
    const { clock } = this.modules;
    this.ahead = ticks;
    const dueMs = this.sinceMs + ticks * this.options.tickMs;
    this.timer = clock.setTimer(Math.max(0, dueMs - clock.monotonic()), () => this.fire());
  }

  /**
   * Advances the tick count by the number of ticks that the timer was set for, even if the timer
   * fires late. If the delay counted too, a paused process or a busy event loop could make election
   * timeouts expire.
   *
   * Heartbeats do follow the clock, because the other brokers' timeouts keep running. If each turn
   * of the event loop takes 200 ms, every fifth tick would otherwise be a whole second apart.
   */
  private fire(): void {
    const { heartbeatTicks, tickMs } = this.options;
    this.counted += this.ahead;
    this.sinceMs = this.modules.clock.monotonic();
    const sinceHeartbeat = this.counted % heartbeatTicks;
    this.wait(this.modules.isBusy() ? 1 : heartbeatTicks - sinceHeartbeat);
    const isLate = this.sinceMs - this.heartbeatAtMs >= LATE_FACTOR * heartbeatTicks * tickMs;
    const isHeartbeatDue = sinceHeartbeat === 0 || isLate;
    if (isHeartbeatDue) this.heartbeatAtMs = this.sinceMs;
    this.modules.tick(isHeartbeatDue);
  }
}
