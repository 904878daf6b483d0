/**
 * One authenticated HTTP request to the topics API or the streams API. The request handler uses
 * this object to check permissions and quotas, to read the body, and to stream a response with
 * backpressure.
 */
import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { WriteOrigin } from '../../../api/broker-api.ts';
import type { Principal } from '../../../model/principal.ts';
import type { Timer } from '../../../platform/clock.ts';
import type { ConnectionGuard } from '../../../platform/connection-guard.ts';
import type { ResponseMemory } from '../../memory/response-memory.ts';
import type { ListenerContext } from '../../ws/client-session.ts';
import type { HttpHeaders } from '../response-builders.ts';
import { browserHeaders, CACHE_CONTROL } from './browser-policy.ts';
import { ENDED, type BodyReader } from './body-reader.ts';
import { ClientCall, type ClientCallModules } from './client-call.ts';
import { ResponseStream } from './response-stream.ts';
import { EVENT_STREAM, KEEP_ALIVE_COMMENT } from './server-sent-events.ts';

export interface AuthenticatedRequestModules extends ClientCallModules {
  readonly bodies: BodyReader;
  readonly responses: ResponseMemory;
  readonly limits: { readonly stallMsMax: number; readonly pingMs: number };
  /**
   * Counts a long-lived read request against `connections.max`, or throws if that limit is reached.
   * Returns a function that releases the slot.
   */
  readonly admitReader: (call: AuthenticatedRequest) => () => void;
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

const origins = new WeakMap<object, WriteOrigin>();

export class AuthenticatedRequest extends ClientCall {
  readonly headers: IncomingHttpHeaders;
  /** True once the handler has started a Server-Sent Events response. */
  isEventStream = false;
  private readonly modules: AuthenticatedRequestModules;
  private readonly exchange: HttpExchange;
  private output: ResponseStream | undefined;
  private keepAlive: Timer | undefined;
  private bodyBytes = 0;

  constructor(modules: AuthenticatedRequestModules, exchange: HttpExchange, principal: Principal) {
    super(modules, exchange, principal);
    const { request, response, guard } = exchange;
    this.modules = modules;
    this.exchange = exchange;
    this.headers = request.headers;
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

  /** Identifies the request's connection to the broker, where waiting connections take turns. */
  get origin(): WriteOrigin {
    const { socket } = this.exchange.request;
    if (!origins.has(socket)) {
      const closed = new AbortController();
      if (socket.destroyed) closed.abort();
      else socket.once('close', () => closed.abort());
      origins.set(socket, { waitingWrites: 0, closed: closed.signal });
    }
    return origins.get(socket)!;
  }

  /** False for HTTP/1.0, where a streamed response ends when the connection closes, for any reason. */
  get supportsChunks(): boolean {
    return this.exchange.request.httpVersion === '1.1';
  }

  get query(): URLSearchParams {
    return new URLSearchParams(/\?.*/s.exec(this.exchange.request.url ?? '')?.[0]);
  }

  /** Called once, when the request's handler has returned. */
  override finish(): void {
    super.finish();
    this.keepAlive?.cancel();
    this.releaseBody();
  }

  /**
   * Reads the request body and passes it to `write`. The body's size counts against the limit on
   * in-flight bytes and against the client's produce quota. `queueMsMax` replaces the usual limit
   * on the wait for that quota, except for a chunked body, which could wait only in shared memory.
   */
  async withBody<T>(
    bytesMax: number,
    write: (body: Buffer) => Promise<T>,
    queueMsMax?: number,
  ): Promise<T> {
    const { quota } = this;
    const { bodies } = this.modules;
    const { request, response } = this.exchange;
    const isChunked = 'transfer-encoding' in this.headers;
    const queuedMs = quota.check('producer_byte_rate', isChunked ? undefined : queueMsMax);
    // The URL counts too, because a client can pass the record's key as a query parameter.
    quota.charge('producer_byte_rate', request.url!.length);
    // Charge the body before it arrives, so that parallel requests queue behind it. Wait before
    // reading it, so that a throttled client holds none of the memory that all clients share.
    let unreadBytes = bodies.declaredBytes(request, bytesMax);
    quota.charge('producer_byte_rate', unreadBytes);
    try {
      await quota.waitForTurn('producer_byte_rate', queuedMs);
      // Do not store the body in a variable, so that it can be garbage collected while the response
      // is throttled.
      return await bodies.receive(response, bytesMax).then((body) => {
        this.bodyBytes = body.length;
        if (body.length > unreadBytes) {
          // A chunked body has no declared size, so it joins the queue only now.
          quota.check('producer_byte_rate');
          quota.charge('producer_byte_rate', body.length);
        }
        unreadBytes = 0;
        return quota.timed(() => write(body));
      });
    } finally {
      this.releaseBody();
      await quota.throttle('producer_byte_rate', -unreadBytes);
    }
  }

  /** Marks the request as a long-lived read. Throws if the broker has too many connections. */
  becomeReader(): void {
    this.cleanups.push(this.modules.admitReader(this));
    this.endWithLogin();
  }

  get memory(): ResponseMemory {
    return this.modules.responses;
  }

  /** Every body that has records goes through this. */
  get stream(): ResponseStream {
    const { exchange, modules } = this;
    return (this.output ??= new ResponseStream(exchange.response, this, modules.limits));
  }

  /** Sends the headers of a streamed 200 response. */
  startResponse(type: string, headers: HttpHeaders = {}): void {
    const { request, response, listener } = this.exchange;
    this.signal.throwIfAborted();
    // X-Accel-Buffering stops nginx from holding records back, and no-transform does the same for
    // proxies that compress.
    response.writeHead(200, {
      ...browserHeaders(request.headers, listener),
      'Content-Type': type,
      'Cache-Control': `${CACHE_CONTROL}, no-transform`,
      'X-Accel-Buffering': 'no',
      ...headers,
    });
    response.flushHeaders();
    this.isEventStream = type === EVENT_STREAM;
    if (this.isEventStream) this.keepAliveWith(KEEP_ALIVE_COMMENT);
    else request.socket.setKeepAlive(true, this.modules.limits.pingMs);
  }

  /**
   * Writes part of a streamed response, and resolves when the caller can write the next part. A
   * client that stops reading is disconnected.
   */
  send(text: string, authorize: () => void): Promise<unknown> {
    const { stream, signal } = this;
    return this.sendTo(stream.sendQueue, text, authorize).then(() => stream.untilRoom(signal));
  }

  /** Writes `filler` at intervals, because proxies close a response that stays silent. */
  keepAliveWith(filler: string): void {
    const { sendQueue } = this.stream;
    this.keepAlive = this.clock.setTimer(this.modules.limits.pingMs, () => {
      if (sendQueue.unsentBytes === 0) sendQueue.send([Buffer.from(filler)]);
      this.keepAliveWith(filler);
    });
  }

  /** Releases the request body from the in-flight byte limit. */
  private releaseBody(): void {
    this.modules.bodies.release(this.bodyBytes);
    this.bodyBytes = 0;
  }
}
