/**
 * Limits the total time that a stopping consumer waits for the brokers: for commits in flight, the
 * final commit, and leaving the group. Time in the application's handlers does not count.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { unlessAborted } from '../retry.ts';

/**
 * With the grace periods of the remaining steps, this adds up to less than 10 s. Orchestrators such
 * as Kubernetes give a process 30 s to shut down.
 */
const BUDGET_MS = 8000;
/** Each later step still gets one short attempt, because the brokers may have recovered. */
const GRACE_MS = 300;

export class ShutdownDeadline {
  /** Aborted when the application's grace period for running handlers is over. */
  readonly grace = new AbortController();
  private readonly clock: Clock;
  /** The calls in flight. They have a timer once the consumer is stopping. */
  private readonly calls = new Map<AbortController, Timer | undefined>();
  private isStarted = false;
  private leftMs = BUDGET_MS;
  /** Defined while the budget is running down. */
  private untilMs: number | undefined;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  start(): void {
    if (this.isStarted) return;
    this.isStarted = true;
    for (const call of this.calls.keys()) this.arm(call);
  }

  /** Runs `work`, and rejects if the consumer is stopping and the time is up. */
  async run<T>(work: (signal: AbortSignal) => Promise<T>): Promise<T> {
    const call = new AbortController();
    this.calls.set(call, undefined);
    if (this.isStarted) this.arm(call);
    try {
      return await unlessAborted(work(call.signal), call.signal);
    } finally {
      this.calls.get(call)?.cancel();
      this.calls.delete(call);
      if (this.calls.size === 0 && this.untilMs !== undefined) {
        this.leftMs = this.untilMs - this.clock.monotonic();
        this.untilMs = undefined;
      }
    }
  }

  private arm(call: AbortController): void {
    const nowMs = this.clock.monotonic();
    this.untilMs ??= nowMs + this.leftMs;
    const delayMs = Math.max(this.untilMs - nowMs, GRACE_MS);
    this.calls.set(
      call,
      this.clock.setTimer(delayMs, () => abort(call)),
    );
  }
}

function abort(call: AbortController): void {
  call.abort(
    new KafkaJSNonRetriableError('The consumer is stopping, and no broker responded in time.'),
  );
}
