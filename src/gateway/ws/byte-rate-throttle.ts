/**
 * Applies one byte rate quota to one connection, as in KIP-219. A request is executed and answered
 * at once, and the client is told how long to wait before its next one.
 *
 * The session cannot stop reading as a Kafka listener does, because heartbeats and acknowledgements
 * share the connection. So it rejects the requests of a client that does not wait. A connection that
 * has waited always gets its turn, however much the other connections of its quota have used.
 */
import {
  THROTTLE_MS_MAX,
  type ClientQuotas,
  type QuotaClient,
} from '../../broker/access-control/quotas/client-quotas.ts';
import { quotaExceeded, type ByteRate } from '../../model/quota-error.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';

export interface ThrottledSession {
  readonly quotas: ClientQuotas;
  readonly clock: Clock;
  readonly client: () => QuotaClient;
  /** False if the client has not asked for throttle notices. */
  readonly takesNotices: () => boolean;
  readonly notify: (notice: flotilla.v1.Throttle.$Properties) => void;
}

/** Up to this throttle time, nothing is rejected. */
const TOLERATED_MS = 5000;
/** The size of a turn, in seconds of the quota. Clients keep one second in flight. */
const TURN_S = 2;
/** `wait_ms` is a uint32, and clients pass it to a timer. */
const NOTICE_MS_MAX = 2 ** 31 - 1;

export class ByteRateThrottle {
  private readonly limit: ByteRate;
  private readonly session: ThrottledSession;
  /** When the client may send again. Undefined until the connection is first throttled. */
  private dueMs: number | undefined;
  private turnBytes = Infinity;
  private notifiedRate = Infinity;
  private timer: Timer | undefined;
  private readonly delayed: (() => void)[] = [];
  private isStopped = false;

  constructor(limit: ByteRate, session: ThrottledSession) {
    this.limit = limit;
    this.session = session;
  }

  get isDelaying(): boolean {
    return this.delayed.length > 0;
  }

  /** Returns the response if the request must not be executed. */
  check(): Promise<never> | undefined {
    if (this.perSecond === Infinity) return undefined;
    const { quotas, client, takesNotices } = this.session;
    const throttleMs = quotas.throttleMs(client(), this.limit);
    if (throttleMs <= TOLERATED_MS) this.turnBytes = 0;
    else if (this.dueMs === undefined) this.throttle(throttleMs);
    else if (this.leftMs === 0) this.turnBytes = 0;
    if (this.turnBytes < TURN_S * this.perSecond) return undefined;
    return new Promise((_, reject) => {
      const send = (): void => reject(quotaExceeded(this.limit, this.leftMs));
      // Older clients resend a rejected request at once, so only the delay slows them down.
      if (takesNotices() || this.isStopped || this.leftMs === 0) send();
      else this.delayed.push(send);
    });
  }

  charge(bytes: number): void {
    const { perSecond } = this;
    if (perSecond === Infinity && this.notifiedRate === Infinity) return;
    const { quotas, client } = this.session;
    this.turnBytes += bytes;
    const throttleMs = quotas.use(client(), this.limit, bytes);
    if (throttleMs > 0 || perSecond !== this.notifiedRate) this.throttle(throttleMs);
  }

  /** For a write that has certainly written nothing. */
  refund(bytes: number): void {
    if (this.perSecond === Infinity) return;
    const { quotas, client } = this.session;
    this.turnBytes = Math.max(this.turnBytes - bytes, 0);
    quotas.use(client(), this.limit, -bytes);
    if (this.leftMs > 0) this.recheck();
  }

  /** Sends the delayed rejections, and delays no more. */
  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
    for (const send of this.delayed.splice(0)) send();
  }

  private get perSecond(): number {
    const { quotas, client } = this.session;
    const own = client();
    return quotas.areSet || own.grants !== undefined ? quotas.perSecond(own, this.limit) : Infinity;
  }

  private get leftMs(): number {
    const leftMs = Math.ceil((this.dueMs ?? 0) - this.session.clock.monotonic());
    return Math.min(Math.max(leftMs, 0), NOTICE_MS_MAX);
  }

  private throttle(throttleMs: number): void {
    const { clock, takesNotices, notify } = this.session;
    this.dueMs = clock.monotonic() + throttleMs;
    this.notifiedRate = this.perSecond;
    const waitMs = Math.min(throttleMs, NOTICE_MS_MAX);
    const bytesPerSecond = this.notifiedRate === Infinity ? 0 : this.notifiedRate;
    if (takesNotices())
      notify({ isRead: this.limit === 'consumer_byte_rate', waitMs, bytesPerSecond });
    this.recheckLater();
  }

  private recheckLater(): void {
    this.timer?.cancel();
    if (this.leftMs === 0) for (const send of this.delayed.splice(0)) send();
    if (this.leftMs === 0 || this.isStopped) return;
    this.timer = this.session.clock.setTimer(Math.min(this.leftMs, THROTTLE_MS_MAX), () => {
      for (const send of this.delayed.splice(0)) send();
      this.recheck();
    });
  }

  /** Shortens the wait if the quota was raised or removed, or usage was refunded. */
  private recheck(): void {
    const { quotas, client } = this.session;
    const throttleMs = quotas.throttleMs(client(), this.limit);
    if (throttleMs < this.leftMs - 1) this.throttle(throttleMs);
    else this.recheckLater();
  }
}
