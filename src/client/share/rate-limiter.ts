/**
 * Enforces a share group's rate limit across all of its workers. Before a worker starts a job, it
 * must get a permit from the group coordinator.
 */
import type { Timer } from '../../platform/clock.ts';
import { RATE_MAX, RATE_PERIOD_MS_MAX, type RateLimit } from '../../api/share/rate-window.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import { type MemberContext, pauseMs } from './context.ts';
import type { ShareMembership } from './share-membership.ts';

export class RateLimiter {
  /** True from a refusal until the limit may allow another job. */
  isThrottled = false;
  private readonly context: MemberContext;
  private readonly limit: RateLimit;
  private readonly membership: ShareMembership;
  /** Called when permits become available, so that the worker can start its waiting jobs. */
  private readonly proceed: () => void;
  private permits = 0;
  private failures = 0;
  private isWaiting = false;
  private isStopped = false;
  private timer: Timer | undefined;

  constructor(
    context: MemberContext,
    limit: RateLimit,
    { membership, proceed }: { membership: ShareMembership; proceed: () => void },
  ) {
    if (limit.max > RATE_MAX || limit.perMs > RATE_PERIOD_MS_MAX) {
      throw new KafkaJSNonRetriableError(
        `rateLimit allows at most ${RATE_MAX} jobs, in at most 24 hours.`,
      );
    }
    this.context = context;
    this.limit = limit;
    this.membership = membership;
    this.proceed = proceed;
  }

  /** Returns true if one job may start now. Otherwise, requests permits for `wanted` jobs. */
  take(wanted: number): boolean {
    if (this.permits > 0) {
      this.permits -= 1;
      return true;
    }
    if (!this.isWaiting) void this.ask(wanted);
    return false;
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  private async ask(count: number): Promise<void> {
    const { clock } = this.context.platform;
    this.isWaiting = true;
    let permits;
    try {
      permits = await this.membership.requestPermits({ ...this.limit, count });
      this.failures = 0;
    } catch {
      this.failures += 1;
      permits = { granted: 0, waitMs: pauseMs(this.failures) };
    }
    if (this.isStopped) return;
    this.permits = permits.granted;
    this.isThrottled = permits.granted < count;
    this.proceed();
    // Discard unused permits. If one were kept, its job would start in a later rate limit period
    // than the one in which the coordinator counted it.
    this.permits = 0;
    this.timer = clock.setTimer(permits.waitMs, () => {
      this.isWaiting = false;
      this.isThrottled = false;
      this.proceed();
    });
  }
}
