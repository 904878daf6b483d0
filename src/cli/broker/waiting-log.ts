/** Logs why an empty broker cannot found or join a cluster yet. */
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import { Backoff } from '../../platform/timers.ts';

/** Most reasons pass by themselves while a cluster starts, and their advice would then be wrong. */
const LASTING_MS = 5000;
/** After this long, reasons that keep changing are logged too. */
const QUIET_MS_MAX = 30_000;
const WARNINGS = { initialMs: 10_000, maxMs: 60_000 };

export class WaitingLog {
  private readonly clock: Clock;
  private readonly logger: Logger;
  private readonly warnings = new Backoff(WARNINGS);
  /** When each of the current reasons first appeared. */
  private sinceMs = new Map<string, number>();
  private warnAtMs: number;

  constructor(clock: Clock, logger: Logger) {
    this.clock = clock;
    this.logger = logger;
    this.warnAtMs = clock.monotonic();
  }

  /** Call this after each failed attempt. */
  update(latest: readonly string[]): void {
    const nowMs = this.clock.monotonic();
    this.sinceMs = new Map(latest.map((reason) => [reason, this.sinceMs.get(reason) ?? nowMs]));
    if (nowMs < this.warnAtMs) return;
    const isOverdue = nowMs - this.warnAtMs >= QUIET_MS_MAX;
    const reasons = latest.filter(
      (one) => isOverdue || nowMs - this.sinceMs.get(one)! >= LASTING_MS,
    );
    if (reasons.length === 0) return;
    this.logger.warn('waiting-for-cluster', { reasons });
    this.warnAtMs = nowMs + this.warnings.next();
  }
}
