/**
 * Runs the coordinator work that no request triggers: handling timeouts, deleted topics and
 * disconnected clients.
 *
 * The log rejects appends while the disk is full or leadership is being transferred. A failed
 * append would shut the coordinator down, so the work is postponed until the log is writable again.
 * The coordinator's clock is paused in the meantime, so that members whose requests are being
 * rejected do not expire.
 */
import type { Outcome } from './state/coordinator-result.ts';
import { steadyWallClock } from '../../partition/steady-wall-clock.ts';
import type { Clock, Timer } from '../../platform/clock.ts';

type Decision = (nowMs: number) => Outcome;

interface CoordinatorTasksModules {
  readonly clock: Clock;
  readonly canWrite: () => boolean;
  readonly decide: (decision: Decision) => void;
  readonly tick: Decision;
  /** Returns the coordinator's earliest deadline, at which `tick` must run to handle timeouts. */
  readonly nextDeadlineMs: () => number;
}

/**
 * Node fires a timer immediately if its delay is too large, so the delay is capped. An unnecessary
 * tick is harmless.
 */
const TIMER_MS_MAX = 3_600_000;
const RETRY_MS = 100;

export class CoordinatorTasks {
  private readonly modules: CoordinatorTasksModules;
  /**
   * The coordinator's source of timestamps. It advances with the monotonic clock, so that a change
   * of the wall clock neither ends nor extends sessions.
   */
  private readonly dates: { now(): number };
  /**
   * Work that is waiting for the log to become writable: cleaning up after a deleted topic (keyed
   * by topic name), or dropping the pending request of a disconnected client (keyed by the number
   * that identifies the request).
   */
  private readonly postponed = new Map<string | number, Decision>();
  private pausedMs = 0;
  private pausedSinceMs: number | undefined;
  private timer: { readonly dueMs: number; readonly timer: Timer } | undefined;
  private isClosed = false;

  constructor(modules: CoordinatorTasksModules) {
    this.modules = modules;
    this.dates = steadyWallClock(modules.clock);
  }

  /**
   * The coordinator's current time, in epoch milliseconds. It ignores changes to the system clock,
   * and does not advance while the log is rejecting appends.
   */
  nowMs(): number {
    return (this.pausedSinceMs ?? this.dates.now()) - this.pausedMs;
  }

  submit(key: string | number, decision: Decision): void {
    if (this.isClosed) return;
    this.postponed.set(key, decision);
    if (!this.runPostponed()) this.setTimer();
  }

  /**
   * Runs the postponed work. Call this before each request, because the request may depend on that
   * work. Returns false if the log is not writable right now.
   */
  runPostponed(): boolean {
    for (const [key, decision] of this.postponed) {
      if (!this.checkWritable()) return false;
      this.postponed.delete(key);
      this.modules.decide(decision);
    }
    return this.checkWritable();
  }

  /**
   * Makes sure that the timer fires by the coordinator's earliest deadline. Call this after each
   * request or timeout, because the deadlines might have changed. A timer that is already set for
   * an earlier time is left as it is, because firing early does no harm.
   */
  setTimer(): void {
    const dueMs = this.postponed.size > 0 ? 0 : this.modules.nextDeadlineMs();
    if (this.timer !== undefined && this.timer.dueMs <= dueMs) return;
    this.timer?.timer.cancel();
    this.scheduleTick(Math.min(Math.max(dueMs - this.nowMs(), 1), TIMER_MS_MAX), dueMs);
  }

  close(): void {
    this.isClosed = true;
    this.timer?.timer.cancel();
    this.postponed.clear();
  }

  private scheduleTick(delayMs: number, dueMs: number): void {
    // This check matters when the timer below reschedules itself: the postponed work that it has
    // just run might have shut down the coordinator.
    if (this.isClosed) return;
    const timer = this.modules.clock.setTimer(delayMs, () => {
      this.timer = undefined;
      // If the log is still not writable, retry after `RETRY_MS`. The deadline of -Infinity keeps
      // `setTimer` from replacing this retry timer, because no other deadline can be earlier.
      if (this.runPostponed()) this.modules.decide(this.modules.tick);
      else this.scheduleTick(RETRY_MS, Number.NEGATIVE_INFINITY);
    });
    this.timer = { dueMs, timer };
  }

  private checkWritable(): boolean {
    const canWrite = this.modules.canWrite();
    if (!canWrite) this.pausedSinceMs ??= this.dates.now();
    else if (this.pausedSinceMs !== undefined) {
      this.pausedMs += this.dates.now() - this.pausedSinceMs;
      this.pausedSinceMs = undefined;
    }
    return canWrite;
  }
}
