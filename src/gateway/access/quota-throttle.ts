/** Throttles a client that has exceeded its quota. */
import {
  THROTTLE_MS_MAX,
  type ClientQuotas,
  type QuotaClient,
} from '../../broker/access-control/quotas/client-quotas.ts';
import type { Principal } from '../../model/principal.ts';
import type { QuotaLimit } from '../../model/quotas.ts';
import type { Clock, Timer } from '../../platform/clock.ts';

export interface QuotaThrottleModules {
  readonly clock: Clock;
  /** The client quotas to enforce, or undefined if there are none. */
  readonly quotas?: ClientQuotas | undefined;
}

export interface ThrottledClient {
  readonly principal: () => Principal;
  /** Called when the throttle time has passed. */
  readonly proceed: () => void;
}

/** Kafka's `throttle_time_ms` is an int32. */
const REPORTED_MS_MAX = 2 ** 31 - 1;

export class QuotaThrottle {
  private readonly modules: QuotaThrottleModules;
  private readonly client: ThrottledClient;
  /** When this Kafka connection may read although its quota is in debt. */
  private turnMs = Infinity;
  private hasProduced = false;
  private timer: Timer | undefined;
  private untilMs = 0;
  private isStopped = false;

  constructor(modules: QuotaThrottleModules, client: ThrottledClient) {
    this.modules = modules;
    this.client = client;
  }

  get hasQuotas(): boolean {
    return this.modules.quotas?.areSet === true || this.client.principal().grants !== undefined;
  }

  get isWaiting(): boolean {
    return this.timer !== undefined;
  }

  /**
   * Records usage and returns the throttle time in milliseconds, or 0 if the client is within its
   * quota. The caller must not serve the client while `isWaiting` is true.
   */
  use(clientId: string, limit: QuotaLimit, amount: number): number {
    const method = limit === 'request_percentage' ? 'useCapped' : 'use';
    return this.extendWait(
      clientId,
      this.quotas?.[method](this.named(clientId), limit, amount) ?? 0,
    );
  }

  /** Makes a new subscription wait for the debt, so that reconnecting gains its client nothing. */
  subscribed(clientId: string): void {
    if (!this.isWaiting) this.extendWait(clientId, this.debtMs(clientId, 'consumer_byte_rate'));
  }

  /**
   * Like `use`, for a Produce request. Nothing can hold back a connection's first one, so it is not
   * charged to a quota that is far behind. The debt would otherwise grow without a bound, and with
   * it the waits of the connections that stay.
   */
  produced(clientId: string, bytes: number): number {
    const debtMs = this.hasProduced ? 0 : this.debtMs(clientId, 'producer_byte_rate');
    this.hasProduced = true;
    if (debtMs > THROTTLE_MS_MAX) return this.extendWait(clientId, debtMs);
    return this.use(clientId, 'producer_byte_rate', bytes);
  }

  /**
   * Call this with 0 before a Kafka fetch, which gets no records unless the result is 0, and with
   * the size of its response afterward. A connection that has waited for the debt that it found
   * gets one fetch. Otherwise whoever asks most often would get the whole quota.
   */
  fetched(clientId: string, bytes: number): number {
    const nowMs = this.modules.clock.monotonic();
    this.quotas?.use(this.named(clientId), 'consumer_byte_rate', bytes);
    const waitMs = Math.min(this.debtMs(clientId, 'consumer_byte_rate'), this.turnMs - nowMs);
    this.turnMs = waitMs > 0 ? nowMs + waitMs : Infinity;
    return this.extendWait(clientId, Math.min(Math.ceil(waitMs), THROTTLE_MS_MAX));
  }

  /** The bytes that the client may read in `ms`. By default, that is the limit of one fetch. */
  readBytes(clientId: string, ms = THROTTLE_MS_MAX): number {
    const perSecond = this.quotas?.perSecond(this.named(clientId), 'consumer_byte_rate');
    return Math.ceil(((perSecond ?? Infinity) * ms) / 1000);
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    this.timer = undefined;
  }

  private get quotas(): ClientQuotas | undefined {
    return this.hasQuotas ? this.modules.quotas : undefined;
  }

  private named(clientId: string): QuotaClient {
    const { name: user, grants } = this.client.principal();
    return { user, clientId, grants };
  }

  private debtMs(clientId: string, limit: QuotaLimit): number {
    return this.quotas?.throttleMs(this.named(clientId), limit) ?? 0;
  }

  private extendWait(clientId: string, waitMs: number): number {
    if (waitMs <= 0) return 0;
    const untilMs = this.modules.clock.monotonic() + waitMs;
    if (untilMs > this.untilMs && !this.isStopped) {
      this.untilMs = untilMs;
      this.wait(clientId, waitMs);
    }
    return Math.min(waitMs, REPORTED_MS_MAX);
  }

  /** Waits in steps, so that raising or removing the quota ends a long wait. */
  private wait(clientId: string, waitMs: number): void {
    const { clock } = this.modules;
    this.timer?.cancel();
    this.timer = clock.setTimer(Math.min(waitMs, THROTTLE_MS_MAX), () => {
      const leftMs = waitMs > THROTTLE_MS_MAX ? this.untilMs - clock.monotonic() : 0;
      const isOver = (limit: QuotaLimit): boolean => this.debtMs(clientId, limit) > 0;
      if (leftMs > 0 && (isOver('producer_byte_rate') || isOver('consumer_byte_rate'))) {
        return this.wait(clientId, leftMs);
      }
      this.timer = undefined;
      this.untilMs = 0;
      this.client.proceed();
    });
  }
}
