/**
 * Notices that handlers block the event loop. Such jobs must run one at a time: together they would
 * share one thread, and use up each other's `handlerTimeout` and locks.
 *
 *   unknown --first job--> probing --> free <--> blocking
 *
 * A handler may await something before it computes, so the first job starts a little before the
 * others. The worker is free again once a job has ended without a block, or has left the loop alone
 * for a tenth of the last one.
 *
 * Only a block before the handler's first `await` is known to be its own. Any other shows as a late
 * timer, which anything in the process can cause. A worker that is limited for that reason sometimes
 * pauses between two jobs, and is free if the loop blocks without them too.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { MemberContext } from './context.ts';

const BLOCKING_MS = 500;
const TICK_MS = 50;
const QUIET_MS_MAX = 5000;
const PAUSE_MS = 250;
/** Other code counts as blocking until the loop has been free for this long. */
const FOREIGN_AGE_MS_MAX = 60_000;
/** A handler that blocks and then waits changes the state with every job. */
const WARNING_INTERVAL_MS = 60_000;
const CALLS_MAX = 64;

interface BlockingCall {
  readonly memberId: string;
  readonly ms: number;
  readonly endMs: number;
}

/** The latest blocking calls of all workers in the process. */
const callsByClock = new WeakMap<Clock, readonly BlockingCall[]>();

export class BlockingDetector {
  state: 'unknown' | 'probing' | 'free' | 'blocking' = 'unknown';
  /** How many blocks there have been. */
  blocks = 0;
  /** When jobs last had to run one at a time, on the monotonic clock. */
  blockedAtMs = -Infinity;
  private readonly context: MemberContext;
  private readonly clock: Clock;
  private readonly changed: () => void;
  /** The length of the last block that limited the worker. */
  private blockMs = BLOCKING_MS;
  /** Set while a job or a pause is being watched. */
  private watch: { readonly dueMs: number; readonly timer: Timer } | undefined;
  private running = 0;
  private idleSinceMs = -Infinity;
  /** What has blocked since the last job started. */
  private cause: 'none' | 'call' | 'unknown' = 'none';
  /** How many jobs in a row had a block of unknown cause. */
  private suspectedJobs = 0;
  /** How long other code is known to block. */
  private foreignMs = 0;
  private stalledAtMs = -Infinity;
  private warnedAtMs = -Infinity;
  private hasWarned = false;

  constructor(context: MemberContext, changed: () => void) {
    this.context = context;
    this.clock = context.platform.clock;
    this.changed = changed;
  }

  /** True while no further job may be fetched or started. */
  get isWaiting(): boolean {
    return this.state === 'probing' || (this.watch !== undefined && this.running === 0);
  }

  jobStarts(): void {
    this.running += 1;
    this.cause = 'none';
    if (this.state === 'unknown') this.state = 'probing';
    if (this.state !== 'free') this.watchJob();
  }

  jobEnded(): void {
    if (this.watch && this.running === 1) this.stalled(this.clock.monotonic() - this.watch.dueMs);
    if ((this.running -= 1) === 0) this.idleSinceMs = this.clock.monotonic();
    if (this.watch === undefined || this.running > 0) return;
    this.endWatch();
    if (this.cause === 'none' || this.state === 'probing') return this.free();
    if (this.cause === 'call' || this.context.concurrency === 1) return;
    // The pauses become rarer, so that they cost a handler that does block almost nothing.
    if (Number.isInteger(Math.log2((this.suspectedJobs += 1)))) this.pause();
  }

  /** Reports how long the handler ran before its first `await`. Returns true if that is a block. */
  called(ms: number): boolean {
    if (ms < BLOCKING_MS) return false;
    const { clock, context } = this;
    const call = { memberId: context.memberId, ms, endMs: clock.monotonic() };
    callsByClock.set(clock, [...(callsByClock.get(clock) ?? []), call].slice(-CALLS_MAX));
    this.cause = 'call';
    this.blocks += 1;
    this.limit(ms);
    return true;
  }

  /** Reports how late a timer has fired. */
  stalled(lateMs: number): void {
    if (lateMs < BLOCKING_MS) return;
    this.blocks += 1;
    const nowMs = this.clock.monotonic();
    if (nowMs - lateMs - this.stalledAtMs > FOREIGN_AGE_MS_MAX) this.foreignMs = 0;
    this.stalledAtMs = nowMs;
    if (this.running === 0 && nowMs - this.idleSinceMs >= lateMs) return;
    const ms = this.withoutOtherWorkers(lateMs) - 2 * this.foreignMs;
    if (ms < BLOCKING_MS) return;
    if (this.cause === 'none') this.cause = 'unknown';
    // From this length on, one block for each concurrent job would take half of their time.
    const harmfulMs = this.context.handlerTimeout / this.context.concurrency / 2;
    if (this.cause === 'call' || ms >= harmfulMs) this.limit(ms);
  }

  endWatch(): void {
    this.watch?.timer.cancel();
    this.watch = undefined;
  }

  private withoutOtherWorkers(lateMs: number): number {
    const dueMs = this.clock.monotonic() - lateMs;
    return (callsByClock.get(this.clock) ?? [])
      .filter(({ memberId, endMs }) => memberId !== this.context.memberId && endMs > dueMs)
      .reduce((leftMs, { ms }) => leftMs - ms, lateMs);
  }

  private limit(blockMs: number): void {
    const { logger, groupId, concurrency } = this.context;
    const nowMs = this.clock.monotonic();
    this.state = 'blocking';
    this.blockedAtMs = nowMs;
    this.blockMs = blockMs;
    if (this.running > 0) this.watchJob();
    if (concurrency === 1 || this.hasWarned || nowMs - this.warnedAtMs < WARNING_INTERVAL_MS)
      return;
    this.hasWarned = true;
    this.warnedAtMs = nowMs;
    const who = this.cause === 'call' ? 'The handler' : 'The handler or other code';
    logger.warn(`${who} blocked the event loop; running one job at a time`, {
      groupId,
      blockedMs: Math.round(blockMs),
    });
  }

  private free(): void {
    const { logger, groupId, concurrency } = this.context;
    if (this.hasWarned) logger.warn('Running jobs concurrently again', { groupId, concurrency });
    this.state = 'free';
    this.hasWarned = false;
    this.suspectedJobs = 0;
  }

  /** The timers are short, because a block that ends before a timer is due goes unnoticed. */
  private watchJob(leftMs = Math.min(this.blockMs / 10, QUIET_MS_MAX)): void {
    this.startWatch(Math.min(leftMs, TICK_MS), (lateMs) => {
      this.stalled(lateMs);
      if (this.watch) return;
      if (leftMs > TICK_MS) this.watchJob(leftMs - TICK_MS);
      else this.free();
    });
  }

  private pause(): void {
    this.startWatch(PAUSE_MS, (lateMs) => {
      const ms = this.withoutOtherWorkers(lateMs);
      if (ms < BLOCKING_MS) return;
      const { context } = this;
      this.foreignMs = ms;
      this.stalledAtMs = this.clock.monotonic();
      // The handler may block as well, so the locks must outlast one block for each job.
      const allMs = context.concurrency * Math.min(this.blockMs, context.handlerTimeout);
      context.blockMsMax = Math.max(context.blockMsMax, 2 * allMs);
      this.free();
    });
  }

  private startWatch(delayMs: number, fired: (lateMs: number) => void): void {
    this.endWatch();
    const dueMs = this.clock.monotonic() + delayMs;
    const timer = this.clock.setTimer(delayMs, () => {
      this.watch = undefined;
      fired(this.clock.monotonic() - dueMs);
      this.changed();
    });
    this.watch = { dueMs, timer };
  }
}
