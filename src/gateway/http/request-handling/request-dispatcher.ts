/**
 * Runs the requests of the HTTP APIs for topics and streams (the data APIs). It applies the same
 * origin checks, logins and connection limit as the WebSocket gateway, turns errors into responses,
 * and drains at shutdown.
 */
import type { IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import type { Socket } from 'node:net';
import { Condition } from '../../../platform/timers.ts';
import type { Logger } from '../../../platform/logger.ts';
import type { Counter, Meter } from '../../../platform/metrics.ts';
import type { RejectionLog } from '../../access/rejection-log.ts';
import { challengesOf } from '../../access/authenticate-http-request.ts';
import { authenticate, checkHost } from '../identify-client.ts';
import { errorResponse, HttpError, noContent, type HttpResponse } from '../response-builders.ts';
import { browserHeaders, checkBrowserRequest, preflightHeaders } from './browser-policy.ts';
import type { DataRoute } from './route-handler-types.ts';
import {
  AuthenticatedRequest,
  pathOf,
  type AuthenticatedRequestModules,
  type HttpExchange,
} from './authenticated-request.ts';
import { ResponseStream } from './response-stream.ts';
import { namedEvent } from './server-sent-events.ts';
import { refusalIn } from '../../../broker/access-control/authorizer-types.ts';
import { awaitPermissions } from '../topics/topic-lookup.ts';

export interface RequestDispatcherModules extends Omit<
  AuthenticatedRequestModules,
  'admitReader' | 'waitForQuota'
> {
  readonly routes: readonly DataRoute[];
  readonly limits: AuthenticatedRequestModules['limits'] & {
    readonly connectionsMax: number;
    readonly drainMs: number;
  };
  /**
   * The number of open WebSockets. They count toward the same `connectionsMax` as long-lived HTTP
   * reads.
   */
  readonly webSockets: () => number;
  readonly rejections: RejectionLog;
  readonly logger: Logger;
  readonly meter: Meter;
}

/** The number of pipelined requests that may wait on one connection. */
const PIPELINED_MAX = 32;

export const STOPPING = new HttpError(
  503,
  'BROKER_STOPPING',
  'The broker is stopping; try another one.',
);

export class RequestDispatcher {
  private readonly modules: RequestDispatcherModules & AuthenticatedRequestModules;
  private readonly requests: Counter;
  private readonly activeReaders = new Set<AuthenticatedRequest>();
  private readonly pipelined = new WeakMap<Socket, number>();
  private readonly completed: Condition;
  private readonly shutdown: Condition;
  private inFlight = 0;
  private isStopping = false;

  constructor(modules: RequestDispatcherModules) {
    const { meter, clock } = modules;
    this.modules = {
      ...modules,
      admitReader: (call) => this.admitReader(call),
      // Stop throttling at shutdown. The throttle time can exceed the drain timeout, and a
      // committed write must still get its response.
      waitForQuota: (timeoutMs, signal) =>
        this.shutdown.wait({ until: () => this.isStopping, timeoutMs, signal }),
    };
    this.shutdown = new Condition(clock);
    this.completed = new Condition(clock);
    this.requests = meter.counter(
      'flotilla_http_requests_total',
      'HTTP requests that read or write topics and durable streams, by API and status code.',
      ['api', 'status'],
    );
    // Prometheus cannot see the first server error unless its series exists.
    for (const api of ['topics', 'streams']) {
      for (const status of ['500', '503', '504']) this.requests.add(0, { api, status });
    }
    meter.gauge(
      'flotilla_http_readers',
      'HTTP clients that are following a topic or a durable stream.',
      [],
      () => [{ labels: {}, value: this.readers }],
    );
  }

  get readers(): number {
    return this.activeReaders.size;
  }

  /**
   * If the request's path belongs to a data API, handles the request and returns true. Otherwise
   * returns false.
   */
  accept(exchange: HttpExchange): boolean {
    const path = pathOf(exchange.request);
    for (const route of this.modules.routes) {
      if (!route.path.test(path)) continue;
      this.inTurn(exchange, () => void this.serve(route, exchange).catch(exchange.guard.fail));
      return true;
    }
    return false;
  }

  /**
   * Ends all long-lived HTTP reads, and waits at most `drainMs` for the other requests to finish.
   */
  async drain(): Promise<void> {
    this.isStopping = true;
    for (const call of this.activeReaders) call.abort(STOPPING);
    this.shutdown.notifyAll();
    const timeoutMs = this.modules.limits.drainMs;
    await this.completed.wait({ until: () => this.inFlight === 0, timeoutMs });
  }

  /**
   * Runs the pipelined requests of a connection one at a time. The limit on connections then also
   * limits the requests in flight.
   *
   * Node assigns `response.socket` only after the previous response on the connection has ended, so
   * a request waits for that assignment.
   */
  private inTurn({ request: { socket }, response }: HttpExchange, run: () => void): void {
    if (response.socket !== null) return run();
    const waiting = (this.pipelined.get(socket) ?? 0) + 1;
    if (waiting > PIPELINED_MAX) return void socket.destroy();
    this.pipelined.set(socket, waiting);
    response.once('socket', () => {
      this.pipelined.set(socket, this.pipelined.get(socket)! - 1);
      queueMicrotask(run);
    });
  }

  /**
   * Checks and authenticates one request, runs its handler, and sends the response. Errors are
   * reported to the client, so this rejects only if that fails too.
   */
  private async serve(route: DataRoute, exchange: HttpExchange): Promise<void> {
    const { request, response, listener } = exchange;
    const { rejections, logger } = this.modules;
    this.inFlight += 1;
    response.on('close', () => {
      this.inFlight -= 1;
      this.completed.notifyAll();
    });
    let call: AuthenticatedRequest | undefined;
    try {
      checkBrowserRequest(request, listener, rejections);
      checkHost(request, listener, rejections);
      const handler = route.methods.get(request.method ?? '');
      if (handler === undefined) return this.respond(exchange, otherMethod(route, request));
      if (this.isStopping) throw STOPPING;
      call = new AuthenticatedRequest(
        this.modules,
        exchange,
        await authenticate(request, listener),
      );
      if (refusalIn(() => call!.access.checkCurrent?.())) await awaitPermissions(call);
      const reply = await handler(call);
      if (reply === undefined) call.stream.whenSent(() => response.end());
      else this.respond(exchange, reply, call);
    } catch (error) {
      const reply = errorResponse(error, logger);
      if (!response.headersSent)
        this.respond(exchange, route.onError?.(request, reply, error) ?? reply);
      else if (call) endWithError(exchange, call, error === STOPPING, reply);
    } finally {
      call?.finish();
      this.requests.add(1, { api: route.api, status: String(response.statusCode) });
      this.closeIfUnread(exchange);
    }
  }

  private respond(exchange: HttpExchange, reply: HttpResponse, call?: AuthenticatedRequest): void {
    const { status, type, body, parked, headers } = reply;
    const { request, response, listener } = exchange;
    // One object for `writeHead` costs much less than a `setHeader` call for each header.
    const all: OutgoingHttpHeaders = Object.assign({}, browserHeaders(request.headers, listener));
    if (status === 401) all['WWW-Authenticate'] = challengesOf(request, listener);
    if (status === 503) all['Retry-After'] = '1';
    if (this.isStopping) all['Connection'] = 'close';
    if (type !== '') all['Content-Type'] = type;
    const hasBody = status !== 204 && status !== 304 && request.method !== 'HEAD';
    if (hasBody) all['Content-Length'] = parked?.bytes ?? Buffer.byteLength(body);
    response.writeHead(status, Object.assign(all, headers));
    if (!hasBody || parked === undefined) return void response.end(hasBody ? body : undefined);
    call!.stream.sendQueue.send(parked);
    call!.stream.whenSent(() => response.end());
  }

  /** Disconnects a client that does not read the end of its response. */
  private closeIfUnread({ response }: HttpExchange): void {
    if (response.destroyed || response.writableFinished) return;
    const { clock, responses: memory, limits } = this.modules;
    new ResponseStream(response, { clock, memory }, limits).sendQueue.awaitCapacity();
  }

  private admitReader(call: AuthenticatedRequest): () => void {
    const { limits, webSockets, rejections } = this.modules;
    if (this.isStopping) throw STOPPING;
    const connections = this.readers + webSockets();
    if (connections >= limits.connectionsMax) {
      const reason = `This broker has ${connections} connections, the maximum.`;
      rejections.tell('http readers', { remote: undefined, reason, next: 'raise connections.max' });
      throw new HttpError(503, 'TOO_MANY_CONNECTIONS', reason, { Connection: 'close' });
    }
    this.activeReaders.add(call);
    return () => this.activeReaders.delete(call);
  }
}

/** Responds to a preflight request, and throws for any other method that has no handler. */
function otherMethod({ methods }: DataRoute, { method, headers }: IncomingMessage): HttpResponse {
  const allowed = [...methods.keys(), 'OPTIONS'].join(', ');
  if (method === 'OPTIONS') return noContent(preflightHeaders(allowed, headers));
  const reason = `This path supports only ${allowed}.`;
  throw new HttpError(405, 'METHOD_NOT_ALLOWED', reason, { Allow: allowed });
}

/** Reports an error in a response whose status has already been sent. */
function endWithError(
  { response }: HttpExchange,
  { isEventStream, stream }: AuthenticatedRequest,
  isShutdown: boolean,
  { body }: HttpResponse,
): void {
  if (response.destroyed) return;
  stream.whenSent(() => {
    // SSE clients reconnect by themselves, so a shutdown is not an error for them.
    if (isEventStream) response.end(isShutdown ? '' : namedEvent('error', String(body).trimEnd()));
    // Close the connection without the terminating chunk of the chunked encoding, so that the client
    // cannot mistake the response for a complete one.
    else response.write(body, () => response.socket?.destroySoon());
  });
}
