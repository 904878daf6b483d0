/** Throttles a client that has exceeded its quota. */
import type { ClientQuotas } from '../broker/access-control/quotas/client-quotas.ts';
import type { Principal } from '../model/principal.ts';
import type { QuotaLimit } from '../model/quotas.ts';
import type { Clock, Timer } from '../platform/clock.ts';

export interface ThrottleModules {
  readonly clock: Clock;
  /** The client quotas to enforce, or undefined if there are none. */
  readonly quotas?: ClientQuotas | undefined;
}

export interface ThrottledClient {
  readonly principal: () => Principal;
  /** Called when the throttle time has passed. */
  readonly proceed: () => void;
}

export type Used = Partial<Readonly<Record<QuotaLimit, number>>>;

export class Throttle {
  private readonly modules: ThrottleModules;
  private readonly client: ThrottledClient;
  private timer: Timer | undefined;
  private untilMs = 0;
  /**
   * The responses that are being delayed. Their number is bounded by the client's limit on
   * in-flight requests.
   */
  private readonly held = new Set<() => void>();
  private isStopped = false;
  private holdsNothing = false;

  constructor(modules: ThrottleModules, client: ThrottledClient) {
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
   * quota.
   */
  use(clientId: string, used: Used): number {
    const { clock, quotas } = this.modules;
    const { name: user, grants } = this.client.principal();
    if (quotas === undefined || !this.hasQuotas) return 0;
    const client = { user, clientId, grants };
    let waitMs = 0;
    for (const [limit, amount] of Object.entries(used) as [QuotaLimit, number][]) {
      waitMs = Math.max(waitMs, quotas.use(client, limit, amount));
    }
    const untilMs = clock.monotonic() + waitMs;
    if (waitMs > 0 && untilMs > this.untilMs && !this.isStopped) {
      this.timer?.cancel();
      this.untilMs = untilMs;
      this.timer = clock.setTimer(waitMs, () => {
        this.timer = undefined;
        this.client.proceed();
      });
    }
    return waitMs;
  }

  /**
   * Returns the maximum size of one response under the client's quota `limit`. For example, with a
   * quota of 1 MB/s and a maximum throttle time of 10 s, the result is 10 MB.
   */
  atOnce(clientId: string, limit: QuotaLimit): number {
    const { quotas } = this.modules;
    const { name: user, grants } = this.client.principal();
    if (quotas === undefined || !this.hasQuotas) return Infinity;
    return quotas.atOnce({ user, clientId, grants }, limit);
  }

  /** Delays the response, for protocols that cannot report a throttle time. */
  hold(clientId: string, used: Used, response: () => void): void {
    const waitMs = this.isStopped ? 0 : this.use(clientId, used);
    if (waitMs === 0 || this.holdsNothing) return response();
    const release = (): void => {
      this.held.delete(release);
      timer.cancel();
      response();
    };
    const timer = this.modules.clock.setTimer(waitMs, release);
    this.held.add(release);
  }

  /**
   * Sends all delayed responses and stops delaying new ones. Called when the connection is about to
   * close.
   */
  letGo(): void {
    this.holdsNothing = true;
    for (const release of [...this.held]) release();
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    this.timer = undefined;
    this.letGo();
  }
}
