/** Throttles a client that has exceeded its quota. */
import {
  THROTTLE_MS_MAX,
  type ClientQuotas,
  type QuotaClient,
} from '../broker/access-control/quotas/client-quotas.ts';
import type { Principal } from '../model/principal.ts';
import type { ByteRate } from '../model/quota-error.ts';
import type { QuotaLimit } from '../model/quotas.ts';
import type { Clock, Timer } from '../platform/clock.ts';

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

type Used = Partial<Readonly<Record<QuotaLimit, number>>>;

export class QuotaThrottle {
  private readonly modules: QuotaThrottleModules;
  private readonly client: ThrottledClient;
  /** For each admitted byte rate, the end of the first throttle time. Until then the connection is new. */
  private readonly newUntilMs = new Map<QuotaLimit, number>();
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
  use(clientId: string, used: Used): number {
    return Math.min(this.charge(clientId, used), REPORTED_MS_MAX);
  }

  /**
   * Call this before the connection reads or writes. The first time, it waits for the debt that
   * other new connections have left, because a client could otherwise exceed its quota by
   * reconnecting. Returns false if it has started such a wait.
   *
   * It does not wait for the whole debt. A few busy connections can keep that above the client's
   * request timeout, so the client would reconnect forever.
   */
  admit(clientId: string, limit: ByteRate): boolean {
    const { quotas } = this.modules;
    if (quotas === undefined || !this.hasQuotas || this.newUntilMs.has(limit)) return true;
    this.newUntilMs.set(limit, Infinity);
    const { name: user, grants } = this.client.principal();
    const client = { user, clientId, grants };
    const waitMs = quotas.useAsNew(client, limit, 0);
    this.extendWait(quotas, client, waitMs);
    return waitMs === 0;
  }

  /**
   * Returns the maximum size of one response under the client's quota `limit`, so that a single
   * response does not throttle the client for longer than `THROTTLE_MS_MAX`.
   */
  atOnce(clientId: string, limit: QuotaLimit): number {
    const { quotas } = this.modules;
    const { name: user, grants } = this.client.principal();
    if (quotas === undefined || !this.hasQuotas) return Infinity;
    return (quotas.perSecond({ user, clientId, grants }, limit) * THROTTLE_MS_MAX) / 1000;
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    this.timer = undefined;
  }

  private charge(clientId: string, used: Used): number {
    const { quotas } = this.modules;
    const { name: user, grants } = this.client.principal();
    if (quotas === undefined || !this.hasQuotas) return 0;
    const client = { user, clientId, grants };
    let waitMs = 0;
    for (const [limit, amount] of Object.entries(used) as [QuotaLimit, number][]) {
      const method = limit === 'request_percentage' ? 'useCapped' : 'use';
      const throttleMs = quotas[method](client, limit, amount);
      waitMs = Math.max(waitMs, throttleMs);
      const nowMs = this.modules.clock.monotonic();
      const newUntilMs = this.newUntilMs.get(limit) ?? nowMs;
      if (nowMs >= newUntilMs) continue;
      // If new connections could use the whole rate, the debt that older ones wait for would never
      // be paid. So their usage counts twice, unless the next one's wait would approach its timeout.
      const nextWaitMs = quotas.useAsNew(client, limit, amount);
      if (throttleMs > THROTTLE_MS_MAX && nextWaitMs < THROTTLE_MS_MAX / 2) {
        quotas.useAsNew(client, limit, amount);
      }
      if (throttleMs > 0) this.newUntilMs.set(limit, Math.min(newUntilMs, nowMs + throttleMs));
    }
    this.extendWait(quotas, client, waitMs);
    return waitMs;
  }

  private extendWait(quotas: ClientQuotas, client: QuotaClient, waitMs: number): void {
    const untilMs = this.modules.clock.monotonic() + waitMs;
    if (waitMs <= 0 || untilMs <= this.untilMs || this.isStopped) return;
    this.untilMs = untilMs;
    this.wait(quotas, client, waitMs);
  }

  /** Waits in steps, so that raising or removing the quota ends a long wait. */
  private wait(quotas: ClientQuotas, client: QuotaClient, waitMs: number): void {
    const { clock } = this.modules;
    this.timer?.cancel();
    this.timer = clock.setTimer(Math.min(waitMs, THROTTLE_MS_MAX), () => {
      const leftMs = waitMs > THROTTLE_MS_MAX ? this.untilMs - clock.monotonic() : 0;
      const isOver = (limit: QuotaLimit): boolean => quotas.throttleMs(client, limit) > 0;
      if (leftMs > 0 && (isOver('producer_byte_rate') || isOver('consumer_byte_rate'))) {
        return this.wait(quotas, client, leftMs);
      }
      this.timer = undefined;
      this.untilMs = 0;
      this.client.proceed();
    });
  }
}
