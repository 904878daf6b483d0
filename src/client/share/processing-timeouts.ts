/**
 * Tracks the deadline of each running job (a handler call for one record). Jobs that start together
 * share a timer.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { AcquiredRecord } from './acquired-record.ts';
import type { ShareSettings } from './context.ts';

interface Deadline {
  readonly atMs: number;
  readonly open: Set<AcquiredRecord>;
  readonly timer: Timer;
}

interface Job {
  readonly sinceMs: number;
  /** How many jobs had ended when this one started. */
  readonly endedBefore: number;
  discountedMs: number;
  deadline: Deadline;
}

export class ProcessingTimeouts {
  private readonly clock: Clock;
  private readonly expired: (delivery: AcquiredRecord, afterMs: number) => void;
  private readonly running = new Map<AcquiredRecord, Job>();
  private ended = 0;
  private latest: Deadline | undefined;

  /** `expired` must call `end`. */
  constructor(clock: Clock, expired: (delivery: AcquiredRecord, afterMs: number) => void) {
    this.clock = clock;
    this.expired = expired;
  }

  start(delivery: AcquiredRecord, timeoutMs: number): void {
    const sinceMs = this.clock.monotonic();
    const deadline = this.deadlineAt(sinceMs + timeoutMs);
    deadline.open.add(delivery);
    this.running.set(delivery, { sinceMs, deadline, endedBefore: this.ended, discountedMs: 0 });
  }

  /** Moves the job's deadline to at least `ms` from now. */
  extend(delivery: AcquiredRecord, ms: number): void {
    const job = this.running.get(delivery);
    const atMs = this.clock.monotonic() + ms;
    if (job === undefined || atMs <= job.deadline.atMs) return;
    this.leave(delivery, job.deadline);
    job.deadline = this.deadlineAt(atMs);
    job.deadline.open.add(delivery);
  }

  /**
   * Takes a block of the event loop off the running jobs' time, because another job may have caused
   * it. A job gains at most one timeout for each slot beside it, so one that never ends still fails.
   */
  discount(blockedMs: number, { handlerTimeout, concurrency }: ShareSettings): void {
    for (const [delivery, job] of this.running) {
      const others = Math.min(this.running.size + this.ended - job.endedBefore, concurrency) - 1;
      if (others === 0) continue;
      const ms = Math.min(blockedMs, others * handlerTimeout - job.discountedMs);
      job.discountedMs += ms;
      this.extend(delivery, job.deadline.atMs + ms - this.clock.monotonic());
    }
  }

  /** Returns how long the job ran, or undefined if it is not running. */
  end(delivery: AcquiredRecord): number | undefined {
    const job = this.running.get(delivery);
    if (job === undefined) return undefined;
    this.running.delete(delivery);
    this.ended += 1;
    this.leave(delivery, job.deadline);
    return this.clock.monotonic() - job.sinceMs;
  }

  private deadlineAt(wantedMs: number): Deadline {
    const atMs = Math.ceil(wantedMs);
    if (this.latest?.atMs === atMs && this.latest.open.size > 0) return this.latest;
    const open = new Set<AcquiredRecord>();
    const timer = this.clock.setTimer(atMs - this.clock.monotonic(), () => {
      for (const delivery of open) {
        const { sinceMs } = this.running.get(delivery)!;
        this.expired(delivery, Math.floor(this.clock.monotonic() - sinceMs));
      }
    });
    return (this.latest = { atMs, open, timer });
  }

  private leave(delivery: AcquiredRecord, { open, timer }: Deadline): void {
    open.delete(delivery);
    if (open.size === 0) timer.cancel();
  }
}
