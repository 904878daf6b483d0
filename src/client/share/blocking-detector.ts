/**
 * Notices that handlers block the event loop. Such jobs must run one at a time: together they would
 * share one thread, and use up each other's `handlerTimeout` and locks.
 *
 *   unknown --first job--> probing --> free <--> blocking
 *
 * A handler may await something before it computes, so the first job starts a little before the
 * others. The worker is free again once a job has left the loop alone for a tenth of the last block.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import type { ShareContext } from './context.ts';

const BLOCKING_MS = 500;
const QUIET_MS_MAX = 5000;

export class BlockingDetector {
  state: 'unknown' | 'probing' | 'free' | 'blocking' = 'unknown';
  /** How many blocks there have been. */
  blocks = 0;
  /** When jobs last had to run one at a time, on the monotonic clock. */
  blockedAtMs = -Infinity;
  private readonly clock: Clock;
  private readonly changed: () => void;
  private quietMs = BLOCKING_MS / 10;
  /** Set while a job is being watched. */
  private watch: { readonly dueMs: number; readonly timer: Timer } | undefined;
  private running = 0;
  private hasCallBlocked = false;
  /**
   * Anything in the process can make a timer late. That counts only from this length on, at which
   * one block for each concurrent job would take half of their time.
   */
  private readonly harmfulMs: number;

  constructor({ platform, handlerTimeout, concurrency }: ShareContext, changed: () => void) {
    this.clock = platform.clock;
    this.harmfulMs = handlerTimeout / concurrency / 2;
    this.changed = changed;
  }

  jobStarts(): void {
    this.running += 1;
    if (this.state === 'unknown') this.state = 'probing';
    if (this.state !== 'free') this.startWatch();
  }

  jobEnded(tookMs: number): void {
    this.running -= 1;
    if (this.watch === undefined || this.running > 0) return;
    const wasBlocked = this.stalled(this.clock.monotonic() - this.watch.dueMs);
    if (!wasBlocked && (tookMs < BLOCKING_MS || this.state === 'probing')) this.state = 'free';
    this.endWatch();
  }

  /** Reports how long the handler ran before its first `await`. Returns true if that is a block. */
  called(ms: number): boolean {
    this.hasCallBlocked = ms >= BLOCKING_MS;
    return this.stalled(ms);
  }

  /** Reports how late a timer has fired. Returns true if jobs now run one at a time. */
  stalled(ms: number): boolean {
    if (ms < BLOCKING_MS) return false;
    this.blocks += 1;
    if (!this.hasCallBlocked && ms < this.harmfulMs) return false;
    this.state = 'blocking';
    this.blockedAtMs = this.clock.monotonic();
    this.quietMs = Math.min(ms / 10, QUIET_MS_MAX);
    if (this.running > 0) this.startWatch();
    return true;
  }

  private startWatch(): void {
    this.endWatch();
    const dueMs = this.clock.monotonic() + this.quietMs;
    const timer = this.clock.setTimer(this.quietMs, () => {
      this.watch = undefined;
      if (!this.stalled(this.clock.monotonic() - dueMs)) this.state = 'free';
      this.changed();
    });
    this.watch = { dueMs, timer };
  }

  private endWatch(): void {
    this.watch?.timer.cancel();
    this.watch = undefined;
  }
}
