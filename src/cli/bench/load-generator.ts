/**
 * Drives one sender and records the latency of each batch, in one of two modes.
 *
 * Closed loop: `inFlight` batches are always in flight, and latency is measured from send to
 * response.
 *
 * Open loop (`batchesPerSecond`): batch i is due at start + i / rate, regardless of earlier
 * batches, and its latency is measured from that time. A stall therefore counts against every batch
 * that was due during it, which avoids coordinated omission. `inFlight` still applies as a limit.
 */
import { build, type Histogram } from 'hdr-histogram-js';
import type { Clock } from '../../platform/clock.ts';

/**
 * Sends one batch. It must call `done` exactly once, and is allowed to do so synchronously. If the
 * batch was not acknowledged, it passes the error to `done`.
 */
export type Send = (sequence: number, done: (error?: unknown) => void) => void;

export interface LoadOptions {
  readonly inFlight: number;
  /** The load ends when either `batches` or `durationMs` is reached. */
  readonly batches?: number;
  readonly durationMs?: number;
  readonly batchesPerSecond?: number;
  /** Stops the load early, but still waits for the batches in flight. */
  readonly signal?: AbortSignal;
}

export interface LoadResult {
  readonly batches: number;
  /** From the first send to the last response. */
  readonly elapsedMs: number;
  /** The latencies, in microseconds. */
  readonly latency: Histogram;
  /**
   * Open loop only: how late the client sent each batch, in microseconds. Included in the latency.
   */
  readonly lateness: Histogram | undefined;
  readonly failures: number;
  readonly firstFailure: unknown;
}

/**
 * The load stops after this many failures, because there is no point in measuring a broken cluster.
 */
const FAILURES_MAX = 100;

export function makeHistogram(): Histogram {
  return build({ highestTrackableValue: 600_000_000, numberOfSignificantValueDigits: 3 });
}

export function runLoad(options: LoadOptions, clock: Clock, send: Send): Promise<LoadResult> {
  return new Promise((resolve) => new Load(options, clock, send, resolve).sendMore());
}

class Load {
  private readonly options: LoadOptions;
  private readonly clock: Clock;
  private readonly send: Send;
  private readonly finished: (result: LoadResult) => void;
  private readonly startedAt: number;
  private readonly intervalMs: number | undefined;
  private readonly latency = makeHistogram();
  private readonly lateness: Histogram | undefined;
  private issued = 0;
  private answered = 0;
  private failures = 0;
  private firstFailure: unknown;
  private isWaiting = false;
  private isSending = false;

  constructor(
    options: LoadOptions,
    clock: Clock,
    send: Send,
    finished: (result: LoadResult) => void,
  ) {
    this.options = options;
    this.clock = clock;
    this.send = send;
    this.finished = finished;
    this.startedAt = clock.monotonic();
    const rate = options.batchesPerSecond;
    this.intervalMs = rate === undefined ? undefined : 1000 / rate;
    this.lateness = rate === undefined ? undefined : makeHistogram();
  }

  /**
   * Sends every batch that may be sent now. A reentrant call (a response from within `send`)
   * returns immediately and leaves the work to the outer call.
   */
  sendMore(): void {
    if (this.isSending) return;
    this.isSending = true;
    while (this.issued - this.answered < this.options.inFlight && this.hasMore()) {
      const now = this.clock.monotonic();
      const dueAt = this.dueAt(this.issued) ?? now;
      if (dueAt > now) {
        this.wakeAt(dueAt - now);
        break;
      }
      this.lateness?.recordValue(micros(now - dueAt));
      this.issue(dueAt);
    }
    this.isSending = false;
    if (this.answered === this.issued && !this.hasMore()) this.finish();
  }

  private issue(dueAt: number): void {
    const sequence = this.issued;
    this.issued += 1;
    this.send(sequence, (error) => {
      this.answered += 1;
      if (error === undefined) {
        this.latency.recordValue(micros(this.clock.monotonic() - dueAt));
      } else {
        this.failures += 1;
        this.firstFailure ??= error;
      }
      this.sendMore();
    });
  }

  private hasMore(): boolean {
    const { batches, durationMs, signal } = this.options;
    if (this.failures >= FAILURES_MAX || signal?.aborted === true) return false;
    if (batches !== undefined && this.issued >= batches) return false;
    if (durationMs === undefined) return true;
    // At a fixed rate (open loop), send every batch that was due before the end of the run, even if
    // it is sent late. Otherwise, a stall near the end of the run would be missing from the
    // measured latencies.
    const at = this.dueAt(this.issued) ?? this.clock.monotonic();
    return at - this.startedAt < durationMs;
  }

  private dueAt(sequence: number): number | undefined {
    return this.intervalMs === undefined ? undefined : this.startedAt + sequence * this.intervalMs;
  }

  private wakeAt(delayMs: number): void {
    if (this.isWaiting) return;
    this.isWaiting = true;
    this.clock.setTimer(delayMs, () => {
      this.isWaiting = false;
      this.sendMore();
    });
  }

  private finish(): void {
    this.finished({
      batches: this.answered - this.failures,
      elapsedMs: this.clock.monotonic() - this.startedAt,
      latency: this.latency,
      lateness: this.lateness,
      failures: this.failures,
      firstFailure: this.firstFailure,
    });
  }
}

function micros(ms: number): number {
  return Math.max(0, Math.round(ms * 1000));
}
