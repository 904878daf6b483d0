/**
 * One authenticated HTTP request to the topics API or the streams API. The request handler uses
 * this object to check permissions and quotas, to read the body, and to stream a response with
 * backpressure.
 */
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { BrokerApi } from '../../../api/broker-api.ts';
import type { Access, Authorizer } from '../../../broker/access-control/authorizer-types.ts';
import { guardedApi } from '../../../broker/access-control/authorize.ts';
import type { ClientQuotas } from '../../../broker/access-control/quotas/client-quotas.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { Principal } from '../../../model/principal.ts';
import type { QuotaLimit } from '../../../model/quotas.ts';
import { abortable } from '../../../platform/sleep-timeout-backoff.ts';
import type { Clock, Timer } from '../../../platform/clock.ts';
import type { ConnectionGuard } from '../../../platform/connection-guard.ts';
import { SessionAccess } from '../../session-authorization.ts';
import type { ListenerContext } from '../../ws/upgrade-handler.ts';
import type { HttpHeaders } from '../response-builders.ts';
import { browserHeaders } from './cors-and-security-headers.ts';
import { ENDED, type RequestBodies } from './request-body-reader.ts';
import { EVENT_STREAM, KEEP_ALIVE_COMMENT } from './server-sent-events.ts';

export interface DataCallModules {
  /**
   * Direct access to the broker API. Calls through this object are not checked against the client's
   * permissions.
   */
  readonly broker: BrokerApi;
  readonly authorizer?: Authorizer | undefined;
  readonly quotas?: ClientQuotas | undefined;
  readonly clock: Clock;
  readonly bodies: RequestBodies;
  readonly limits: { readonly stallMsMax: number; readonly pingMs: number };
  /**
   * Counts a long-lived read request against `connections.max`, or throws if that limit is reached.
   * Returns a function that releases the slot.
   */
  readonly admitReader: (call: DataCall) => () => void;
  /**
   * Waits for the throttle time `waitMs` to pass. Resolves early if the broker shuts down or
   * `signal` is aborted.
   */
  readonly waitForQuota: (waitMs: number, signal: AbortSignal) => Promise<unknown>;
}

export interface HttpExchange {
  readonly request: IncomingMessage;
  readonly response: ServerResponse;
  readonly listener: ListenerContext;
  readonly guard: ConnectionGuard;
}

/** Returns the request's URL without its query string. */
export function pathOf({ url = '' }: IncomingMessage): string {
  const queryAt = url.indexOf('?');
  return queryAt === -1 ? url : url.slice(0, queryAt);
}

/** HTTP requests have no client id, so quotas use this fixed one. */
const CLIENT_ID = 'http';

export class DataCall {
  readonly headers: IncomingHttpHeaders;
  readonly listener: ListenerContext;
  readonly clock: Clock;
  readonly access: Access;
  /** True once the handler has started a Server-Sent Events response. */
  isEventStream = false;
  private readonly modules: DataCallModules;
  private readonly exchange: HttpExchange;
  private readonly principal: Principal;
  private readonly session: SessionAccess<BrokerApi>;
  /**
   * The controller behind `signal`. It is created on first use, because an AbortSignal is expensive
   * and most writes need none.
   */
  private lifetime: AbortController | undefined;
  private abortReason: unknown;
  private readonly cleanups: (() => void)[] = [];
  private keepAlive: Timer | undefined;
  private bodyBytes = 0;
  /**
   * The time that the broker's event loop has spent on this request since the client's quota was
   * last charged.
   */
  private threadMs = 0;

  constructor(modules: DataCallModules, exchange: HttpExchange, principal: Principal) {
    const { request, response, listener, guard } = exchange;
    this.modules = modules;
    this.exchange = exchange;
    this.principal = principal;
    this.headers = request.headers;
    this.listener = listener;
    this.clock = guard.clock(modules.clock);
    this.session = new SessionAccess(modules, principal, guardedApi);
    this.access = this.session.rights;
    if (response.destroyed) this.abort(ENDED);
    else
      response.on(
        'close',
        guard.wrap(() => this.abort(ENDED)),
      );
  }

  get path(): string {
    return pathOf(this.exchange.request);
  }

  get query(): URLSearchParams {
    return new URLSearchParams(/\?.*/s.exec(this.exchange.request.url ?? '')?.[0]);
  }

  /** The broker API, wrapped so that every call checks this client's permissions. */
  get broker(): BrokerApi {
    return this.session.broker;
  }

  /**
   * Aborted when the client disconnects. For a long-lived read, it is also aborted at shutdown and
   * when the client's login ends.
   */
  get signal(): AbortSignal {
    this.lifetime ??= new AbortController();
    if (this.abortReason !== undefined) this.lifetime.abort(this.abortReason);
    return this.lifetime.signal;
  }

  abort(reason: unknown): void {
    this.abortReason ??= reason;
    this.lifetime?.abort(reason);
  }

  /** Releases everything that the request holds. Called once, when its handler has returned. */
  finish(): void {
    this.abort(ENDED);
    this.keepAlive?.cancel();
    this.releaseBody();
    for (const cleanup of this.cleanups) cleanup();
  }

  /**
   * Reads the request body and passes it to `write`. The body's size counts against the limit on
   * in-flight bytes and against the client's produce quota.
   */
  async withBody<T>(bytesMax: number, write: (body: Buffer) => Promise<T>): Promise<T> {
    // Throttle before reading the body, as well as before responding. Otherwise a client could
    // exceed its quota by sending more requests while the earlier responses are being delayed.
    await this.throttle('producer_byte_rate', 1);
    const { request, response } = this.exchange;
    try {
      // Do not store the body in a variable, so that it can be garbage collected while the response
      // is throttled.
      return await this.modules.bodies.receive(response, bytesMax).then((body) => {
        this.bodyBytes = body.length;
        return this.timed(() => write(body));
      });
    } finally {
      // Charge the body to the produce quota, even if the request was rejected. Charge the URL too,
      // because a client can pass the record's key as a query parameter.
      await this.throttle('producer_byte_rate', this.releaseBody() + request.url!.length);
    }
  }

  /** Runs `work`, and counts the time that it blocks the thread against `request_percentage`. */
  timed<T>(work: () => T): T {
    const startedMs = this.clock.monotonic();
    try {
      return work();
    } finally {
      this.threadMs += this.clock.monotonic() - startedMs;
    }
  }

  /**
   * Charges `amount` to the client's `limit` quota, and charges the time that this request has
   * blocked the thread to `request_percentage`. Then waits while the client is over either quota.
   */
  async throttle(limit: QuotaLimit, amount: number): Promise<void> {
    const { quotas } = this.modules;
    const { name: user, grants } = this.principal;
    const { threadMs } = this;
    this.threadMs = 0;
    if (quotas === undefined || (!quotas.areSet && grants === undefined)) return;
    const client = { user, clientId: CLIENT_ID, grants };
    const waitMs = Math.max(
      quotas.use(client, limit, amount),
      quotas.use(client, 'request_percentage', threadMs),
    );
    if (waitMs === 0) return;
    await this.modules.waitForQuota(waitMs, this.signal);
    this.signal.throwIfAborted();
  }

  /**
   * Limits the size of one read so that the client's quota can be enforced. The broker delays a
   * client in proportion to the bytes read, but that delay is capped. Without this limit, very
   * large reads would let the client exceed its quota.
   */
  readBytesWithinQuota(bytesMax: number): number {
    const { name: user, grants } = this.principal;
    const client = { user, clientId: CLIENT_ID, grants };
    const allowed = this.modules.quotas?.atOnce(client, 'consumer_byte_rate') ?? bytesMax;
    return Math.ceil(Math.min(bytesMax, allowed));
  }

  /** Marks the request as a long-lived read. Throws if the broker has too many connections. */
  becomeReader(): void {
    const { clock, principal, listener, cleanups } = this;
    cleanups.push(this.modules.admitReader(this));
    const logOut = (reason: string) => (): void =>
      this.abort(new BrokerError('SASL_AUTHENTICATION_FAILED', reason));
    const unwatch = listener.authentication?.onUserGone?.(
      principal,
      logOut('The user was removed.'),
    );
    if (unwatch !== undefined) cleanups.push(unwatch);
    if (principal.expiresAtMs === undefined) return;
    const leftMs = Math.max(0, principal.expiresAtMs - clock.now());
    const expiry = clock.setTimer(leftMs, logOut('The login has expired.'));
    cleanups.push(() => expiry.cancel());
  }

  /** Sends the headers of a streamed 200 response. */
  startResponse(type: string, headers: HttpHeaders = {}): void {
    const { request, response, listener } = this.exchange;
    this.signal.throwIfAborted();
    // X-Accel-Buffering stops nginx from holding records back.
    response.writeHead(200, {
      ...browserHeaders(request.headers, listener),
      'Content-Type': type,
      'X-Accel-Buffering': 'no',
      ...headers,
    });
    response.flushHeaders();
    this.isEventStream = type === EVENT_STREAM;
    if (this.isEventStream) this.scheduleKeepAlive();
    else request.socket.setKeepAlive(true, this.modules.limits.pingMs);
  }

  /**
   * Writes part of a streamed response, and resolves when the caller can write the next part. If
   * the client reads too slowly to drain the socket's buffer within `stallMsMax`, it is
   * disconnected.
   */
  async send(text: string): Promise<void> {
    const { response } = this.exchange;
    this.signal.throwIfAborted();
    // Encode the text here. If it were passed as a string, Node would keep both the string and its
    // encoded copy in memory until it is sent.
    const bytes = Buffer.from(text);
    const isCongested = !response.write(bytes);
    await Promise.all([
      this.throttle('consumer_byte_rate', bytes.length),
      isCongested && this.drained(),
    ]);
  }

  private drained(): Promise<void> {
    const { response } = this.exchange;
    return abortable((resolve) => {
      const timer = this.clock.setTimer(this.modules.limits.stallMsMax, () => response.destroy());
      response.once('drain', () => {
        timer.cancel();
        resolve();
      });
      return () => timer.cancel();
    }, this.signal);
  }

  private scheduleKeepAlive(): void {
    const { response } = this.exchange;
    this.keepAlive = this.clock.setTimer(this.modules.limits.pingMs, () => {
      if (response.writableLength === 0) response.write(KEEP_ALIVE_COMMENT);
      this.scheduleKeepAlive();
    });
  }

  /** Releases the request body from the in-flight byte limit, and returns its size. */
  private releaseBody(): number {
    const { bodyBytes } = this;
    this.bodyBytes = 0;
    this.modules.bodies.release(bodyBytes);
    return bodyBytes;
  }
}
