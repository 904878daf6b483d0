/** The listeners for HTTP and WebSocket, with the limits that they share. */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo, Socket } from 'node:net';
import type { Server as TlsServer, TlsOptions } from 'node:tls';
import type { BrokerApi } from '../../api/broker-api.ts';
import {
  accessOf,
  ALLOW_ALL,
  type Authorizer,
} from '../../broker/access-control/authorizer-types.ts';
import { audited } from '../../broker/access-control/login-audit-logging.ts';
import { guardedApi } from '../../broker/access-control/authorize.ts';
import type { Authentication } from '../../model/sasl-authentication-interfaces.ts';
import type { ClientQuotas } from '../../broker/access-control/quotas/client-quotas.ts';
import type { StreamService } from '../../features/streams/durable-streams-interface.ts';
import type { LimitMonitor } from '../../cluster/limit-monitor.ts';
import { SETTINGS } from '../../config/settings.ts';
import { UNNAMED_LISTENER } from '../../model/advertised-listeners.ts';
import {
  authenticates,
  isEncrypted,
  type SecurityProtocol,
} from '../../model/security-protocol.ts';
import type { Clock } from '../../platform/clock.ts';
import { guardServer, socketGuard } from '../../platform/connection-guard.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Meter } from '../../platform/metrics.ts';
import { NetworkFault, type Address } from '../../platform/network.ts';
import type { Schema, SchemaQuery } from '../../schema/registry-schema-types.ts';
import { REJECT_ALL_LOGINS } from '../access/reject-all-logins.ts';
import { RejectionLog } from '../access/rejection-log.ts';
import {
  GATEWAY_LIMITS,
  PREFIX_HINT,
  WebSocketGateway,
  type GatewayLimits,
  type GatewayModules,
  type KafkaOverWebSocket,
} from '../ws/web-socket-gateway.ts';
import type { ListenerContext } from '../ws/client-session.ts';
import type { LoadJsonSockets } from '../ws/json-upgrade.ts';
import { SESSION_LIMITS, type SessionLimits } from '../ws/limits.ts';
import { listenerMemory, type ListenerMemory } from '../memory/listener-memory.ts';
import { createSessionMeter } from '../ws/session-metrics.ts';
import { AddressLimits } from '../access/address-limits.ts';
import { AddressLimiter } from './address-limiter.ts';
import { handleLogin, LOGIN_PATH } from './login-route.ts';
import { challengesOf } from '../access/authenticate-http-request.ts';
import { RequestDispatcher } from './request-handling/request-dispatcher.ts';
import type { DataRoute } from './request-handling/route-handler-types.ts';
import { LONG_QUEUE_MS_MAX } from './request-handling/request-quota.ts';
import { BodyReader, type BodyLimits } from './request-handling/body-reader.ts';
import { authenticate, checkHost, principalWithoutLogin } from './identify-client.ts';
import { errorResponse, httpError, type HttpResponse } from './response-builders.ts';
import { isWebSocketUpgrade, OtherUpgrades, shouldUpgradeCallback } from './other-upgrades.ts';
import { findRoute, isPublic } from './monitoring-routes.ts';
import { streamRoutes } from './streams/durable-streams-routes.ts';
import { topicRoutes } from './topics/topic-records-route.ts';
import { viewsOf } from './views.ts';
import { trackSockets } from './open-sockets.ts';
import { createServer, STATUS_CODES } from './node-http.ts';

export interface HttpListener extends Address {
  /**
   * The listener's name. Clients of this listener are given the addresses of the other brokers'
   * listeners with the same name.
   */
  readonly name?: string;
  /** Defaults to PLAINTEXT. */
  readonly protocol?: SecurityProtocol;
  /** Undefined for a listener without TLS. */
  readonly tls?: HttpTls | undefined;
}

/** The TLS configuration of an HTTPS and `wss:` listener. */
export interface HttpTls {
  readonly options: TlsOptions;
  /**
   * Makes the server check client certificates, and use its own new certificate after a renewal.
   * Called before the server accepts connections.
   */
  guard(server: TlsServer): void;
  /** The user that the client's certificate names. */
  userOf(socket: Socket): string | undefined;
}

export interface HttpGatewayOptions {
  /** The listeners to open. A listener with port 0 gets any free port. */
  readonly listeners: readonly HttpListener[];
  /** The broker without permission checks. */
  readonly broker: BrokerApi;
  /** If undefined, every client may do everything. */
  readonly authorizer?: Authorizer;
  /** If undefined, clients are not throttled. */
  readonly quotas?: ClientQuotas;
  readonly limitMonitor?: LimitMonitor;
  /** If undefined, durable streams are not served. */
  readonly streams?: StreamService;
  /**
   * Waits until this broker's metadata is up to date. If undefined, a topic that this broker does
   * not know yet is immediately reported as missing.
   */
  readonly metadataCaughtUp?: () => Promise<void>;
  /** Checks logins on the listeners whose security protocol requires them. */
  readonly authentication?: Authentication;
  /**
   * Serves the Kafka protocol over WebSocket. Undefined if the gateway does not offer that
   * WebSocket subprotocol.
   */
  readonly kafka?: KafkaOverWebSocket;
  /** If undefined, JSON over WebSocket is not served. */
  readonly loadJsonSockets?: LoadJsonSockets;
  /**
   * Returns the reasons why this broker is not ready, one sentence each. The list is empty if the
   * broker is ready.
   */
  readonly readiness: () => readonly string[];
  /**
   * The check behind `/readyz/broker`. Like `readiness`, it returns the reasons why this broker is
   * not ready. But once the broker has caught up, problems elsewhere in the cluster do not count.
   * Defaults to `readiness`.
   */
  readonly brokerReadiness?: () => Promise<readonly string[]>;
  readonly metricsText: () => Promise<string>;
  /** Queries the schema registry. Undefined if none is configured. */
  readonly schemas?: (query: SchemaQuery) => Promise<Schema>;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly meter: Meter;
  readonly limits?: Partial<HttpGatewayLimits>;
  /** Shared with the other listeners. Default: budgets of its own, with the largest sizes. */
  readonly memory?: ListenerMemory;
  /** The origins of other web pages that may connect. See gateway/access/allowed-origins.ts. */
  readonly allowedOrigins?: readonly string[];
  /** The host names that this broker advertises to clients. */
  readonly advertisedHosts?: readonly string[];
  /**
   * A URL path prefix such as `/flotilla`, for use behind a reverse proxy that does not strip it.
   * The gateway accepts every path with or without the prefix.
   */
  readonly pathPrefix?: string;
  readonly serverVersion?: string;
  /** Whether the console may make changes. */
  readonly consoleWrites?: boolean;
  readonly listen?: ListenForHttp;
}

/**
 * A function that is called in place of `server.listen`, so that a test cluster can pass its own
 * sockets to the HTTP server. It resolves with the address that clients connect to.
 */
export type ListenForHttp = (server: Server) => Promise<Address>;

export interface HttpGatewayLimits extends SessionLimits, GatewayLimits, BodyLimits {
  readonly keepAliveMs: number;
}

export interface HttpGateway {
  /** The address of the first listener. */
  readonly address: Address;
  /** The addresses of all listeners, in the order in which the options list them. */
  readonly addresses: readonly Address[];
  /**
   * Notifies the clients of the shutdown, and waits up to `drainMs` for the requests in flight to
   * finish.
   */
  close(): Promise<void>;
}

const HEADER_BYTES_MAX = 16 * 1024;
const HEADERS_MS_MAX = 10_000;
const BODY_MS_MAX = 30_000;
/**
 * The time limit for receiving a whole request. It leaves a throttled client enough time to send
 * its body. Responses have no time limit.
 */
const REQUEST_MS_MAX = HEADERS_MS_MAX + LONG_QUEUE_MS_MAX + BODY_MS_MAX;
/**
 * Connections allowed in addition to the limit for WebSockets and HTTP readers, so that /livez still
 * responds when that limit is reached.
 */
const PLAIN_CONNECTIONS_MAX = 256;

/**
 * Opens the HTTP listeners and starts serving requests. Rejects with a NetworkFault if a listener
 * cannot be opened.
 */
export async function startHttpGateway(options: HttpGatewayOptions): Promise<HttpGateway> {
  const limits: HttpGatewayLimits = {
    ...SESSION_LIMITS,
    ...GATEWAY_LIMITS,
    bodyMsMax: BODY_MS_MAX,
    keepAliveMs: SETTINGS['http.keep.alive.timeout.ms'].default,
    ...options.limits,
  };
  const rejections = new RejectionLog(options);
  const opened = await openListeners(options, limits);
  const memory = options.memory ?? listenerMemory(options.clock);
  const { requests: budget, responses } = memory;
  const gateway = createGateway(options, limits, {
    rejections,
    budget,
    responses,
    httpReaders: (): number => data.readers,
  });
  const { fanOut, allowance } = gateway;
  options.limitMonitor?.watch('subscriptions', limits.subscriptionsOfAllMax, () => allowance.taken);
  options.meter.gauge(
    'flotilla_key_cache_bytes',
    'The memory of the cache that lets readers with a key filter skip batches. `key.cache.max.bytes` limits it.',
    [],
    () => [{ labels: {}, value: fanOut.filters.cache.bytes }],
  );
  const data = new RequestDispatcher({
    ...options,
    routes: dataRoutes({ ...options, fanOut, allowance }),
    responses,
    bodies: new BodyReader(memory, options.clock, limits),
    limits,
    webSockets: () => gateway.connections,
    rejections: rejections,
  });
  const addresses = new AddressLimiter(new AddressLimits(limits, options.clock), rejections);
  for (const { server, policy, tls } of opened) {
    const usual: ListenerContext = { ...policy, pathPrefix: '', certifiedName: undefined };
    const listenerContextOf = (request: IncomingMessage): ListenerContext => {
      const pathPrefix = takePrefixOff(request, options.pathPrefix);
      const certifiedName = tls?.userOf(request.socket);
      if (pathPrefix === '' && certifiedName === undefined) return usual;
      return { ...usual, pathPrefix, certifiedName };
    };
    addresses.guard(server, tls !== undefined);
    handleBadRequests(server, rejections);
    // An accept can fail, for example if the process is out of file descriptors. That connection is
    // lost, but the broker keeps running.
    server.on('error', (error) => options.logger.warn('http-accept-failed', { error }));
    const otherUpgrades = new OtherUpgrades(server, tls !== undefined);
    server.on('upgrade', (request, stream, head) => {
      if (!isWebSocketUpgrade(request)) {
        otherUpgrades.respondWithoutUpgrade(request, stream, head);
        return;
      }
      addresses.leave(request.socket);
      gateway.upgrade(request, stream, head, listenerContextOf(request));
    });
    // Without this listener, Node would send `100 Continue` before the request has been checked,
    // and the client would start to upload its body.
    server.on('checkContinue', (request, response) => server.emit('request', request, response));
    server.on('request', (request, response) => {
      const guard = socketGuard(request.socket, options.logger);
      // A response emits an error if it is written to after its end.
      response.on('error', guard.fail);
      const listenerContext = listenerContextOf(request);
      if (data.accept({ request, response, listener: listenerContext, guard })) return;
      handleRequest({ ...options, rejections }, listenerContext, request)
        .then((reply) => {
          if (reply.status === 401)
            response.setHeader('WWW-Authenticate', challengesOf(request, listenerContext));
          write(request, response, reply);
        })
        .catch(guard.fail);
    });
  }
  return {
    address: opened[0]!.address,
    addresses: opened.map(({ address }) => address),
    close: async () => {
      const closed = opened.map(({ server }) => closedOf(server));
      await Promise.all([gateway.drain(), data.drain()]);
      for (const { destroySockets } of opened) destroySockets();
      await Promise.all(closed);
    },
  };
}

/** The routes that read and write records and streams. */
export function dataRoutes(
  modules: HttpGatewayOptions & Pick<WebSocketGateway, 'fanOut' | 'allowance'>,
): DataRoute[] {
  const { streams } = modules;
  return [
    ...topicRoutes({ ...modules, streamsTopic: streams?.topic }),
    ...(streams ? streamRoutes(streams) : []),
  ];
}

interface OpenListener {
  readonly server: Server;
  readonly address: Address;
  readonly policy: Omit<ListenerContext, 'pathPrefix'>;
  readonly tls: HttpTls | undefined;
  readonly destroySockets: () => void;
}

/** Opens all listeners. If one fails, closes those already opened. */
async function openListeners(
  options: HttpGatewayOptions,
  limits: HttpGatewayLimits,
): Promise<readonly OpenListener[]> {
  const opened: OpenListener[] = [];
  try {
    for (const listener of options.listeners) {
      const server = serverFor(listener);
      guardServer(server, options.logger);
      const destroySockets = trackSockets(server);
      server.headersTimeout = HEADERS_MS_MAX;
      server.requestTimeout = REQUEST_MS_MAX;
      server.keepAliveTimeout = limits.keepAliveMs;
      server.maxConnections = limits.connectionsMax + PLAIN_CONNECTIONS_MAX;
      const address = await (options.listen?.(server) ?? listen(server, listener));
      const { host, name = UNNAMED_LISTENER.http, protocol = 'PLAINTEXT', tls } = listener;
      const policy = {
        listener: name,
        host,
        allowedOrigins: options.allowedOrigins ?? [],
        advertisedHosts: options.advertisedHosts ?? [],
        isOpen: !authenticates(protocol) && !isEncrypted(protocol),
        authentication: authenticates(protocol)
          ? audited(options.authentication ?? REJECT_ALL_LOGINS, options.authorizer?.audit)
          : undefined,
        isEncrypted: isEncrypted(protocol),
      };
      opened.push({ server, address, policy, tls, destroySockets });
    }
    return opened;
  } catch (error) {
    for (const { destroySockets } of opened) destroySockets();
    await Promise.all(opened.map(({ server }) => closedOf(server)));
    throw error;
  }
}

function serverFor({ tls }: HttpListener): Server {
  const options = {
    maxHeaderSize: HEADER_BYTES_MAX,
    // How often Node checks the header and request timeouts. The default is 30 s.
    connectionsCheckingInterval: 2000,
    shouldUpgradeCallback,
  };
  if (tls === undefined) return createServer(options);
  const server = createTlsServer({ ...options, ...tls.options });
  tls.guard(server);
  return server;
}

/**
 * Strips the prefix from the request URL, so that the rest of the broker never sees it. Returns the
 * stripped prefix.
 */
export function takePrefixOff(request: IncomingMessage, prefix = ''): string {
  // Clients send absolute URLs to proxies, and servers must accept them too (RFC 9112, 3.2.2).
  const url = (request.url ?? '').replace(/^https?:\/\/[^/?]*/i, '') || '/';
  request.url = url;
  const rest = url.slice(prefix.length);
  if (prefix === '' || !url.startsWith(prefix) || !/^(?:[/?]|$)/.test(rest)) return '';
  request.url = rest.startsWith('/') ? rest : `/${rest}`;
  return prefix;
}

function closedOf(server: Server): Promise<void> {
  return new Promise((resolve) => server.close(() => resolve()));
}

function createGateway(
  options: HttpGatewayOptions,
  limits: HttpGatewayLimits,
  shared: Pick<GatewayModules, 'rejections' | 'budget' | 'responses' | 'httpReaders'>,
): WebSocketGateway {
  const { broker, authorizer, quotas, kafka, clock, logger, meter, serverVersion = '' } = options;
  const { consoleWrites = false } = options;
  const modules = {
    broker,
    metadataCaughtUp: options.metadataCaughtUp,
    authorizer,
    quotas,
    ...(kafka === undefined ? {} : { kafka }),
    clock,
    logger,
    meter: createSessionMeter(meter),
    searchedRecords: meter.counter(
      'flotilla_key_search_records_total',
      'Records that readers with a key filter had to search, because the key cache lacked them. If it grows with every page load, raise `key.cache.max.bytes`.',
    ),
    limits,
    ...shared,
    serverVersion,
    consoleWrites,
    viewSource: viewsOf(options),
    streamsTopic: options.streams?.topic,
    loadJsonSockets: options.loadJsonSockets,
  };
  const gateway = new WebSocketGateway(modules, limits);
  meter.gauge('flotilla_websocket_connections', 'Open WebSocket connections.', [], () => [
    { labels: {}, value: gateway.connections },
  ]);
  meter.gauge(
    'flotilla_websocket_subscriptions',
    'Active subscriptions of WebSocket clients.',
    [],
    () => [{ labels: {}, value: gateway.subscriptions }],
  );
  return gateway;
}

export function listen(server: Server, { host, port }: Address): Promise<Address> {
  return new Promise((resolve, reject) => {
    server.once('error', (error: NodeJS.ErrnoException) => reject(asFault(error, host, port)));
    server.listen({ host, port }, () => {
      const bound = server.address() as AddressInfo;
      resolve({ host: bound.address, port: bound.port });
    });
  });
}

function asFault(error: NodeJS.ErrnoException, host: string, port: number): NetworkFault {
  const at = `${host}:${port}`;
  if (error.code === 'EADDRINUSE') {
    return new NetworkFault(
      'address-in-use',
      `Another program is already listening on ${at}; set another http.port.`,
    );
  }
  if (error.code === 'EACCES') {
    return new NetworkFault('not-permitted', `This user has no permission to listen on ${at}.`);
  }
  return new NetworkFault('unreachable', `Cannot listen on ${at}: ${error.message}.`);
}

type Requested = HttpGatewayOptions & { readonly rejections: RejectionLog };

async function handleRequest(
  options: Requested,
  listenerContext: ListenerContext,
  request: IncomingMessage,
): Promise<HttpResponse> {
  const [path = ''] = (request.url ?? '').split('?');
  try {
    if (path === LOGIN_PATH)
      return await handleLogin(request, listenerContext, options.clock.now());
    return await handleHttpRequest(options, listenerContext, { request, path });
  } catch (error) {
    return errorResponse(error, options.logger, path);
  }
}

async function handleHttpRequest(
  options: Requested,
  listenerContext: ListenerContext,
  { request, path }: { readonly request: IncomingMessage; readonly path: string },
): Promise<HttpResponse> {
  if ('sec-websocket-key' in request.headers) {
    const body = 'A proxy removed the Upgrade or Connection header of this WebSocket handshake.\n';
    return { status: 400, type: 'text/plain; charset=utf-8', body };
  }
  const route = findRoute(path);
  if (route === undefined)
    return httpError(404, 'NOT_FOUND', `There is nothing at this path. ${PREFIX_HINT}`);
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    return httpError(405, 'METHOD_NOT_ALLOWED', 'Only GET and HEAD are supported here.');
  }
  checkHost(request, listenerContext, options.rejections);
  const isUnauthenticated = isPublic(path) && listenerContext.authentication !== undefined;
  const principal = isPublic(path)
    ? principalWithoutLogin(request, listenerContext)
    : await authenticate(request, listenerContext);
  const access = accessOf(options.authorizer ?? ALLOW_ALL, () => principal);
  const broker = guardedApi(options.broker, access);
  // The reasons why the broker is not ready can contain topic names, so only authorized clients see
  // them.
  const maySeeReasons = !isUnauthenticated && access.allows('describe', { kind: 'cluster' });
  const visible = (reasons: readonly string[]) => (maySeeReasons ? reasons : hideReasons(reasons));
  const probes = {
    readiness: () => visible(options.readiness()),
    brokerReadiness: async () => visible(await (options.brokerReadiness ?? options.readiness)()),
  };
  const query = (request.url ?? '').slice(path.length + 1);
  const acceptsGzip = takesGzip(String(request.headers['accept-encoding']));
  return route({
    ...options,
    ...probes,
    broker,
    access,
    clientRoute: listenerContext,
    query,
    acceptsGzip,
  });
}

/** `gzip;q=0` means that the client does not accept gzip. */
function takesGzip(acceptEncoding: string): boolean {
  const coding = /\bgzip\b\s*(?:;\s*q=([\d.]+))?/i.exec(acceptEncoding);
  return coding !== null && Number(coding[1] ?? 1) > 0;
}

function hideReasons(reasons: readonly string[]): readonly string[] {
  return reasons.length === 0 ? [] : ['The log of this broker says why.'];
}

function write(request: IncomingMessage, response: ServerResponse, reply: HttpResponse): void {
  if (reply.status === 405) response.setHeader('Allow', 'GET, HEAD');
  response.writeHead(reply.status, {
    'Content-Type': reply.type,
    'Content-Length': Buffer.byteLength(reply.body),
    'Cache-Control': 'no-store',
    'X-Content-Type-Options': 'nosniff',
    'Content-Security-Policy': "default-src 'none'; frame-ancestors 'none'",
    ...reply.headers,
  });
  response.end(request.method === 'HEAD' ? undefined : reply.body);
}

/** An error from Node's HTTP parser. */
interface BadRequest extends Error {
  readonly code?: string;
  readonly rawPacket?: Uint8Array;
}

const TLS_HANDSHAKE = 0x16;
const STATUS: Readonly<Record<string, number>> = {
  HPE_HEADER_OVERFLOW: 431,
  HPE_CHUNK_EXTENSIONS_OVERFLOW: 413,
  ERR_HTTP_REQUEST_TIMEOUT: 408,
};
const URL_HINT = ' Percent-encode spaces and non-ASCII characters in the URL.';

/**
 * Responds to malformed HTTP with Node's status code and the cause, and logs clients that send a TLS
 * handshake to a plaintext listener.
 */
function handleBadRequests(server: Server, rejections: RejectionLog): void {
  server.on('clientError', ({ code = '', message, rawPacket }: BadRequest, stream) => {
    // A failed socket or TLS handshake cannot carry a response.
    if (!code.startsWith('HPE_') && STATUS[code] === undefined) return void stream.destroy();
    const socket = stream as Socket & { readonly _httpMessage?: ServerResponse };
    if (rawPacket?.[0] === TLS_HANDSHAKE) {
      rejections.tell('TLS', {
        remote: socket.remoteAddress,
        reason: 'A TLS client (https or wss) connected to a plaintext listener.',
        next: 'use http or ws there, or give the listener SSL in listener.security.protocol.map',
      });
    }
    // Send the error response only if no other response has started on this socket. Otherwise the
    // client would read the error as part of that other response.
    if (socket.writable && socket._httpMessage?.headersSent !== true) {
      const reason = `${message}.${code === 'HPE_INVALID_URL' ? URL_HINT : ''}`;
      const { status, type, body } = httpError(STATUS[code] ?? 400, 'INVALID_REQUEST', reason);
      const head = `HTTP/1.1 ${status} ${STATUS_CODES[status]}\r\nConnection: close\r\nContent-Type: ${type}`;
      socket.write(`${head}\r\nContent-Length: ${Buffer.byteLength(body)}\r\n\r\n${String(body)}`);
    }
    socket.destroySoon();
  });
}
