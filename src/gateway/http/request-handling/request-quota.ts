/**
 * Applies a client's quotas to one HTTP request.
 *
 * Delaying responses is not enough, because a client can send any number of requests in parallel.
 * So each request queues behind the usage of the earlier ones, and is rejected with 429 if that
 * queue is too long.
 */
import {
  THROTTLE_MS_MAX,
  type ClientQuotas,
  type QuotaClient,
} from '../../../broker/access-control/quotas/client-quotas.ts';
import type { Principal } from '../../../model/principal.ts';
import type { QuotaLimit } from '../../../model/quotas.ts';
import type { Clock } from '../../../platform/clock.ts';
import { HttpError } from '../response-builders.ts';

export interface QuotaModules {
  readonly quotas?: ClientQuotas | undefined;
  readonly clock: Pick<Clock, 'monotonic'>;
  /** Waits for `waitMs`. Resolves early if the broker shuts down or `signal` is aborted. */
  readonly waitForQuota: (waitMs: number, signal: AbortSignal) => Promise<unknown>;
}

/** HTTP requests have no client id, so quotas use this fixed one. */
export const CLIENT_ID = 'http';
/** The longest time that a request waits for the usage of earlier requests. */
const QUEUE_MS_MAX = 5000;
/** The same for a client that does not retry a 429. `fetch` gives up after five minutes. */
export const LONG_QUEUE_MS_MAX = 240_000;

export class RequestQuota {
  private readonly modules: QuotaModules;
  private readonly client: QuotaClient;
  private readonly request: { readonly signal: AbortSignal };
  /** The time that the request has blocked the event loop since it was last charged. */
  private threadMs = 0;
  /** When everything charged for this request is within the quota, on the monotonic clock. */
  private dueMs = 0;

  constructor(modules: QuotaModules, principal: Principal, request: RequestQuota['request']) {
    this.modules = modules;
    this.client = { user: principal.name, clientId: CLIENT_ID, grants: principal.grants };
    this.request = request;
  }

  /** Undefined if no quota can apply, which keeps the usual request cheap. */
  private get quotas(): ClientQuotas | undefined {
    const { quotas } = this.modules;
    return quotas?.areSet === true || this.client.grants !== undefined ? quotas : undefined;
  }

  /** Runs `work`, and counts the time that it blocks the thread against `request_percentage`. */
  timed<T>(work: () => T): T {
    const { clock } = this.modules;
    const startedMs = clock.monotonic();
    try {
      return work();
    } finally {
      this.threadMs += clock.monotonic() - startedMs;
    }
  }

  /** Limits a read to one second of the quota, so that parallel readers take short turns. */
  readBytes(bytesMax: number): number {
    const perSecond = this.quotas?.perSecond(this.client, 'consumer_byte_rate') ?? Infinity;
    return Math.ceil(Math.min(bytesMax, perSecond));
  }

  /** Returns how long the request must wait for earlier ones, or throws 429 if that is too long. */
  check(limit: QuotaLimit, queueMsMax = QUEUE_MS_MAX): number {
    const { quotas, client } = this;
    if (quotas === undefined) return 0;
    const ownMs = quotas.throttleMs(client, limit);
    const waitMs = Math.max(ownMs, quotas.throttleMs(client, 'request_percentage'));
    if (waitMs <= queueMsMax) return waitMs;
    const seconds = String(Math.ceil(waitMs / 1000));
    const name = waitMs === ownMs ? limit : 'request_percentage';
    const reason = `This client has exceeded its quota (${name}), so the request was not executed. Retry in ${seconds} seconds.`;
    throw new HttpError(429, 'THROTTLING_QUOTA_EXCEEDED', reason, { 'Retry-After': seconds });
  }

  /** Charges `amount` and the thread time so far. A negative amount is a refund. */
  charge(limit: QuotaLimit, amount: number): void {
    const { quotas, client, threadMs } = this;
    this.threadMs = 0;
    if (quotas === undefined) return;
    const waitMs = Math.max(
      quotas.use(client, limit, amount),
      quotas.use(client, 'request_percentage', threadMs),
    );
    if (amount < 0) this.dueMs = 0;
    if (waitMs > 0) this.dueMs = Math.max(this.dueMs, this.modules.clock.monotonic() + waitMs);
  }

  /**
   * Charges `amount` and delays the response, but not for so long that the client would time out.
   * The rest of the debt delays or rejects its next requests.
   */
  throttle(limit: QuotaLimit, amount: number): Promise<void> {
    this.charge(limit, amount);
    return this.wait(Math.min(this.leftMs, THROTTLE_MS_MAX));
  }

  /** Like `throttle`, for a response body. Parallel reads may have used up the quota meanwhile. */
  async throttlePage(bytes: number): Promise<void> {
    this.check('consumer_byte_rate');
    await this.throttle('consumer_byte_rate', bytes).catch(this.refundUnsent(bytes));
  }

  /**
   * Waits in full before part of a streamed response is sent. Calls `authorize` at intervals,
   * because the client can lose its permission during a long wait.
   */
  async throttleChunk(bytes: number, authorize: () => void): Promise<void> {
    this.charge('consumer_byte_rate', bytes);
    while (this.leftMs > 0) {
      await this.wait(Math.min(this.leftMs, THROTTLE_MS_MAX))
        .then(authorize)
        .catch(this.refundUnsent(bytes));
      if (this.isWithin('consumer_byte_rate')) this.dueMs = 0;
    }
  }

  /** Waits for the time that `check` has returned. */
  async waitForTurn(limit: QuotaLimit, waitMs: number): Promise<void> {
    // Count the steps instead of reading the clock, because they take no time at shutdown.
    for (let leftMs = waitMs; leftMs > 0; leftMs -= THROTTLE_MS_MAX) {
      await this.wait(Math.min(leftMs, THROTTLE_MS_MAX));
      if (this.isWithin(limit)) {
        this.dueMs = 0;
        return;
      }
    }
  }

  /** Long waits check this, because the quota may have been raised or removed. */
  private isWithin(limit: QuotaLimit): boolean {
    const { quotas, client } = this;
    return !quotas?.throttleMs(client, limit) && !quotas?.throttleMs(client, 'request_percentage');
  }

  private async wait(waitMs: number): Promise<void> {
    if (waitMs <= 0) return;
    const { signal } = this.request;
    await this.modules.waitForQuota(waitMs, signal);
    signal.throwIfAborted();
  }

  private get leftMs(): number {
    return this.dueMs === 0 ? 0 : Math.ceil(this.dueMs - this.modules.clock.monotonic());
  }

  /** Otherwise a client that times out and retries would pay again for data that it never got. */
  private refundUnsent(bytes: number): (error: unknown) => never {
    return (error) => {
      this.charge('consumer_byte_rate', -bytes);
      throw error;
    };
  }
}
