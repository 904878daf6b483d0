/**
 * Handles WebSocket upgrades and creates a session for each accepted connection. All checks run
 * before the `ws` library sees any data.
 */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer, type WebSocket } from 'ws';
import { SETTINGS } from '../../config/settings.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Principal } from '../../model/principal.ts';
import { socketGuard, type ConnectionGuard } from '../../platform/connection-guard.ts';
import type { Counter } from '../../platform/metrics.ts';
import { SUBPROTOCOL } from '../../protocol/client-frame.ts';
import { BROKER_PARAMETER, KAFKA_SUBPROTOCOL } from '../../protocol/kafka/web-socket-constants.ts';
import { AddressLimits, type AddressLimitsOptions } from '../access/address-limits.ts';
import { mayConnect } from '../access/allowed-origins.ts';
import { challengesOf, principalOf } from '../access/authenticate-http-request.ts';
import type { RejectionLog } from '../access/rejection-log.ts';
import type { ResponseMemory } from '../memory/response-memory.ts';
import { StartPacer } from '../reading/start-pacer.ts';
import { Allowance, SUBSCRIPTIONS_OF_ALL_MAX } from './limits.ts';
import { Session, type SessionModules } from './session.ts';
import { FanOut } from '../reading/fan-out.ts';
import { SharedViews, type ViewSource } from '../views/shared-views.ts';
import { withStreamViews } from '../views/stream-views.ts';
import type { StreamService } from '../../features/streams/durable-streams-interface.ts';
import { PendingLogins, pendingLoginsWithin } from '../access/pending-logins.ts';
import {
  type AcceptJsonSocket,
  JSON_SUBPROTOCOL,
  type JsonSocketModules,
  type LoadJsonSockets,
  TextConnection,
} from './json-upgrade.ts';
import type { ClientSession, ListenerContext } from './client-session.ts';
import { type PingedClient, PingMonitor } from './ping-monitor.ts';
import { ServerConnection } from './server-connection.ts';
import type { WsConnection } from '../../websocket/ws-connection.ts';
import { STATUS_CODES } from '../http/node-http.ts';

export interface GatewayLimits extends AddressLimitsOptions {
  readonly connectionsMax: number;
  /** The maximum number of connections that have yet to log in. */
  readonly pendingLoginsMax: number;
  readonly pingMs: number;
  readonly pingsPerIntervalMax: number;
  readonly closeMsMax: number;
  /** How long a graceful shutdown waits for requests in flight. */
  readonly drainMs: number;
  readonly subscriptionsOfAllMax: number;
  readonly keyCacheBytesMax: number;
}

/**
 * The default limits. If a limit is configurable, its value here is the default of its broker
 * setting.
 */
export const GATEWAY_LIMITS: GatewayLimits = {
  connectionsMax: SETTINGS['connections.max'].default,
  connectionsPerAddressMax: SETTINGS['max.connections.per.ip'].default,
  newConnectionsPerAddressMax: SETTINGS['max.connection.creation.rate.per.ip'].default,
  pendingLoginsMax: pendingLoginsWithin(SETTINGS['connections.max'].default),
  pingMs: SETTINGS['websocket.ping.interval.ms'].default,
  pingsPerIntervalMax: 150,
  closeMsMax: 1000,
  drainMs: SETTINGS['websocket.drain.ms'].default,
  subscriptionsOfAllMax: SUBSCRIPTIONS_OF_ALL_MAX,
  keyCacheBytesMax: SETTINGS['key.cache.max.bytes'].default,
};

/** Accepts clients of the `kafka` subprotocol. */
export interface KafkaOverWebSocket {
  /** Why a client that wants this broker should use another URL. Undefined if it need not. */
  refusalOf(broker: number): string | undefined;
  /**
   * Starts a Kafka session on the connection. `broker` is the id of the broker that the client
   * asked for, or undefined if any broker will do. `login` is set only if the listener requires
   * authentication.
   */
  accept(
    connection: WsConnection,
    broker: number | undefined,
    login: { readonly listener: string; readonly isEncrypted: boolean } | undefined,
  ): ClientSession;
}

/**
 * Added to the 404 response for an unknown path, because a common cause is a reverse proxy that
 * does not strip its path prefix.
 */
export const PREFIX_HINT = 'If a proxy keeps a path prefix, set http.path.prefix.';

const JSON_HINT = `For JSON, connect to /v1/topics/TOPIC/records, with the subprotocol ${JSON_SUBPROTOCOL} or none.`;

/** A client that leaves a ping unanswered for this many intervals is considered dead. */
const PING_INTERVALS_MAX = 2;
/** JSON sockets have as long to answer, but are pinged more often, so a dead one is found sooner. */
const JSON_PINGS_PER_INTERVAL = 3;
/** A smaller read from the socket could be a pong instead of part of a message. */
const PART_BYTES_MIN = 256;

type Rejection = readonly [status: number, sentence: string];

/** The context of an accepted connection, including its user if known. */
type AcceptedClient = ListenerContext & {
  readonly principal: Principal | undefined;
  readonly guard: ConnectionGuard;
  readonly acceptJson?: AcceptJsonSocket;
};

export type GatewayModules = Omit<
  SessionModules,
  'fanOut' | 'views' | 'allowance' | 'pendingLogins'
> & {
  /**
   * If the broker has no `streamService`, clients cannot watch durable streams over the WebSocket.
   */
  readonly broker: SessionModules['broker'] & { readonly streamService?: StreamService };
  /** Provides the JSON responses of the HTTP API, so that clients can watch them for changes. */
  readonly viewSource: ViewSource;
  readonly rejections: RejectionLog;
  readonly responses: ResponseMemory;
  readonly searchedRecords?: Counter;
  readonly kafka?: KafkaOverWebSocket;
  readonly loadJsonSockets?: LoadJsonSockets | undefined;
  /** The topic of durable streams, which a JSON socket never creates. */
  readonly streamsTopic?: string | undefined;
  /** The number of long-lived HTTP reads, which count against `connectionsMax` too. */
  readonly httpReaders?: () => number;
};

export class WebSocketGateway {
  /**
   * `fanOut` runs the fetches of all subscriptions, and `allowance` limits the number of
   * subscriptions. Both are shared with the clients that read topics over HTTP.
   */
  readonly fanOut: FanOut;
  readonly allowance: Allowance;
  private readonly httpReaders: () => number;
  private readonly modules: JsonSocketModules;
  private readonly loadJsonSockets: LoadJsonSockets | undefined;
  private jsonSockets: Promise<AcceptJsonSocket> | undefined;
  private readonly rejections: RejectionLog;
  private readonly kafka: KafkaOverWebSocket | undefined;
  /** The subprotocols that this gateway accepts. */
  private readonly protocols: readonly string[];
  private readonly limits: GatewayLimits;
  private readonly server: WebSocketServer;
  private readonly clients = new Set<PingedClient>();
  private readonly addresses: AddressLimits;
  private readonly pings: PingMonitor;
  private readonly jsonPings: PingMonitor;
  /** Has its own queue, so that a handshake does not wait behind the starts of other readers. */
  private readonly upgrades: StartPacer;
  private isClosing = false;

  constructor(modules: GatewayModules, limits: GatewayLimits) {
    this.rejections = modules.rejections;
    this.kafka = modules.kafka;
    this.loadJsonSockets = modules.loadJsonSockets;
    this.protocols = [
      SUBPROTOCOL,
      ...(modules.kafka ? [KAFKA_SUBPROTOCOL] : []),
      ...(modules.loadJsonSockets ? [JSON_SUBPROTOCOL] : []),
    ];
    this.allowance = new Allowance(limits.subscriptionsOfAllMax);
    this.fanOut = new FanOut(
      modules.broker,
      modules.clock,
      {
        bytesMax: limits.keyCacheBytesMax,
        searched: modules.searchedRecords,
      },
      modules.responses,
    );
    this.httpReaders = modules.httpReaders ?? (() => 0);
    this.modules = {
      ...modules,
      streamsTopic: modules.streamsTopic,
      fanOut: this.fanOut,
      views: new SharedViews(
        withStreamViews(modules.viewSource, modules.broker.streamService),
        modules.clock,
      ),
      allowance: this.allowance,
      pendingLogins: new PendingLogins(limits.pendingLoginsMax),
    };
    this.limits = limits;
    // Upgrades skip no turns, or connections could be accepted faster than they are served.
    this.upgrades = new StartPacer(modules.clock, { bytes: 0 }, 0);
    this.addresses = new AddressLimits(limits, modules.clock);
    const options = {
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      maxPayload: modules.limits.frameBytesMax,
      maxFragments: 1024,
      maxBufferedChunks: 16_384,
      closeTimeout: limits.closeMsMax,
      // Allow twice the gateway's own limit on pings per interval (ping-monitor.ts). The gateway's limit
      // must trigger first, so that the client is told why it is disconnected.
      //
      // The factor is two because a client can use up its limit at the end of one interval, and
      // again at the start of the next.
      maxPendingAutoPongs: 2 * limits.pingsPerIntervalMax,
      handleProtocols: (offered: Set<string>) => this.chosenOf(offered) ?? false,
    };
    this.server = new WebSocketServer(options);
    const monitor = (pingsPerInterval: number): PingMonitor =>
      new PingMonitor(modules.clock, {
        ...limits,
        pingMs: limits.pingMs / pingsPerInterval,
        unansweredPingsMax: PING_INTERVALS_MAX * pingsPerInterval,
      });
    this.pings = monitor(1);
    this.jsonPings = monitor(JSON_PINGS_PER_INTERVAL);
  }

  get connections(): number {
    return this.clients.size;
  }

  get subscriptions(): number {
    return this.allowance.taken;
  }

  upgrade(
    request: IncomingMessage,
    stream: Duplex,
    head: Buffer,
    listenerContext: ListenerContext,
  ): void {
    // The `ws` library adds its own error listener later. Until then, an unhandled socket error
    // would crash the process.
    stream.on('error', () => stream.destroy());
    const guard = socketGuard(request.socket, this.modules.logger);
    const start = (): void => this.startUpgrade(request, stream, head, listenerContext, guard);
    if (this.upgrades.admit()) start();
    else this.upgrades.wait(guard.wrap(start));
  }

  private startUpgrade(
    request: IncomingMessage,
    stream: Duplex,
    head: Buffer,
    listenerContext: ListenerContext,
    guard: ConnectionGuard,
  ): void {
    if (this.wantsJson(request)) {
      return void this.upgradeToJson(request, stream, head, listenerContext, guard).catch(
        guard.fail,
      );
    }
    const rejection = this.rejectionOf(request, listenerContext);
    if (rejection !== undefined) return this.reject(request, stream, rejection, listenerContext);
    const accept = guard.wrap((principal?: Principal): void =>
      this.server.handleUpgrade(request, stream, head, (socket) =>
        this.open(socket, request, stream, { ...listenerContext, principal, guard }),
      ),
    );
    // Kafka clients authenticate within their own protocol.
    const isKafka =
      this.chosenOf(offersOf(request.headers['sec-websocket-protocol'])) !== SUBPROTOCOL;
    if (listenerContext.authentication === undefined || isKafka) return accept();
    const deadline = this.modules.clock.setTimer(this.modules.limits.helloMsMax, () =>
      stream.destroy(),
    );
    principalOf(request, listenerContext)
      .then((principal) => {
        // Check again whether to reject the connection, because the broker may have started to shut
        // down or reached a connection limit during the login.
        const late = this.rejectionOf(request, listenerContext);
        if (late === undefined) accept(principal);
        else this.reject(request, stream, late, listenerContext);
      })
      .catch((error: unknown) =>
        this.reject(request, stream, this.loginRejectionOf(error), listenerContext),
      )
      .catch(guard.fail)
      .finally(() => deadline.cancel());
  }

  /**
   * Stops accepting clients, notifies the connected ones, and closes each connection once its
   * requests are answered. Resolves when all connections are closed, which takes at most `drainMs`
   * plus `closeMsMax`.
   */
  async drain(): Promise<void> {
    this.isClosing = true;
    this.pings.stop();
    this.fanOut.filters.cache.stop();
    this.jsonPings.stop();
    const gone = [...this.clients].map(
      ({ socket }) => new Promise<void>((resolve) => socket.once('close', () => resolve())),
    );
    const { drainMs, closeMsMax } = this.limits;
    for (const { session, guard } of this.clients) guard.run(() => session.drain(drainMs));
    const { clock } = this.modules;
    let deadline = clock.setTimer(drainMs, () => {
      for (const { session, guard } of this.clients) guard.run(() => session.stop());
      // A connection that first sends its responses from the spill file would close later.
      deadline = clock.setTimer(closeMsMax, () => {
        for (const { connection } of this.clients) connection.giveUp();
      });
    });
    await Promise.all(gone);
    deadline.cancel();
  }

  /** A client without a subprotocol gets JSON on any path, so that it can read its mistake. */
  private wantsJson({ headers }: IncomingMessage): boolean {
    const offers = headers['sec-websocket-protocol'];
    if (offers === undefined) return this.loadJsonSockets !== undefined;
    return this.chosenOf(offersOf(offers)) === JSON_SUBPROTOCOL;
  }

  /** The socket checks its path, origin and login itself. */
  private async upgradeToJson(
    request: IncomingMessage,
    stream: Duplex,
    head: Buffer,
    listenerContext: ListenerContext,
    guard: ConnectionGuard,
  ): Promise<void> {
    const acceptJson = await (this.jsonSockets ??= this.loadJsonSockets!(this.modules));
    const rejection = this.overloadOf(request);
    if (rejection !== undefined) return this.reject(request, stream, rejection, listenerContext);
    const accepted = { ...listenerContext, principal: undefined, guard, acceptJson };
    // The response stays in the stream's buffer until the socket calls `respond`.
    stream.cork();
    this.server.handleUpgrade(request, stream, head, (socket) =>
      this.open(socket, request, stream, accepted),
    );
  }

  private rejectionOf(
    request: IncomingMessage,
    listenerContext: ListenerContext,
  ): Rejection | undefined {
    const { headers } = request;
    const protocol = this.chosenOf(offersOf(headers['sec-websocket-protocol']));
    const query = queryOf(request.url ?? '');
    if (query === undefined || (protocol === SUBPROTOCOL && request.url !== '/')) {
      return [404, `Binary WebSocket clients connect to the path /. ${JSON_HINT} ${PREFIX_HINT}`];
    }
    if (protocol === undefined) {
      return [
        400,
        `The WebSocket subprotocol must be ${this.protocols.join(' or ')}. ${JSON_HINT}`,
      ];
    }
    const broker = query.get(BROKER_PARAMETER) ?? '0';
    if (!/^\d{1,10}$/.test(broker)) return [400, `"${broker}" is not a node id.`];
    if (!mayConnect(listenerContext, headers.origin, headers.host)) {
      return [403, `This broker does not allow web pages of ${headers.origin} to connect.`];
    }
    const unreachable = query.has(BROKER_PARAMETER)
      ? this.kafka?.refusalOf(Number(broker))
      : undefined;
    if (unreachable !== undefined && !this.isClosing) return [503, unreachable];
    return this.overloadOf(request);
  }

  private overloadOf({ socket }: IncomingMessage): Rejection | undefined {
    if (this.isClosing) return [503, 'The broker is stopping.'];
    const connections = this.clients.size + this.httpReaders();
    if (connections >= this.limits.connectionsMax) {
      return [503, `This broker has ${connections} connections, the maximum.`];
    }
    const tooMany = this.addresses.refusalOf(socket.remoteAddress ?? '');
    return tooMany === undefined ? undefined : [429, tooMany];
  }

  private loginRejectionOf(error: unknown): Rejection {
    if (error instanceof BrokerError) return [error.retriable ? 503 : 401, error.message];
    this.modules.logger.error('login-failed', { error });
    return [500, 'The broker could not check this login.'];
  }

  private reject(
    request: IncomingMessage,
    stream: Duplex,
    [status, reason]: Rejection,
    listenerContext: ListenerContext,
  ): void {
    this.notify(request, status, reason);
    rejectUpgrade(
      stream,
      status,
      reason,
      status === 401 ? challengesOf(request, listenerContext) : [],
    );
  }

  private notify({ headers, socket }: IncomingMessage, status: number, reason: string): void {
    if (this.isClosing) return;
    const isForeign = status === 403;
    this.rejections.tell(`${status} ${isForeign ? headers.origin : ''}`, {
      remote: socket.remoteAddress,
      reason,
      ...(isForeign ? { next: `if you trust ${headers.origin}, add it to allowed.origins` } : {}),
    });
  }

  private open(
    socket: WebSocket,
    request: IncomingMessage,
    stream: Duplex,
    acceptedClient: AcceptedClient,
  ): void {
    const { remoteAddress = '', remotePort = 0 } = request.socket;
    const remote = { host: remoteAddress, port: remotePort };
    const { acceptJson, certifiedName } = acceptedClient;
    const Kind = acceptJson ? TextConnection : ServerConnection;
    const connection = new Kind(socket, stream, remote, certifiedName);
    const offers = offersOf(request.headers['sec-websocket-protocol']);
    let isCorked = true;
    const respond = (): void => {
      if (isCorked) stream.uncork();
      isCorked = false;
    };
    const session = acceptJson
      ? acceptJson({ request, listener: acceptedClient, connection, offers, respond })
      : this.sessionOn(connection, acceptedClient, {
          protocol: socket.protocol,
          url: request.url ?? '/',
        });
    const client = { session, socket, connection, guard: acceptedClient.guard };
    const left = this.addresses.enter(remoteAddress);
    this.clients.add(client);
    (acceptJson ? this.jsonPings : this.pings).add(client);
    stream.on('data', ({ length }: Buffer) => {
      const isPartial = connection.receivedBytes > connection.wholeBytes;
      if (isPartial && length >= PART_BYTES_MIN) session.busy?.();
    });
    socket.once('close', () => {
      this.clients.delete(client);
      left();
    });
  }

  /** The first supported subprotocol in the client's order of preference. */
  private chosenOf(offered: Iterable<string>): string | undefined {
    return Array.from(offered).find((name) => this.protocols.includes(name));
  }

  private sessionOn(
    connection: WsConnection,
    acceptedClient: AcceptedClient,
    { protocol, url }: { readonly protocol: string; readonly url: string },
  ): ClientSession {
    const { kafka } = this;
    if (kafka === undefined || protocol !== KAFKA_SUBPROTOCOL) {
      const { listener, pathPrefix, authentication, isEncrypted, principal } = acceptedClient;
      const clientRoute = { listener, pathPrefix };
      return new Session(
        { ...this.modules, clientRoute, authentication, isEncrypted, principal },
        connection,
      );
    }
    const broker = queryOf(url)?.get(BROKER_PARAMETER) ?? undefined;
    const { listener, isEncrypted, authentication } = acceptedClient;
    return kafka.accept(
      connection,
      broker === undefined ? undefined : Number(broker),
      authentication && { listener, isEncrypted },
    );
  }
}

function offersOf(header: string | undefined): string[] {
  return (header ?? '').split(',').map((name) => name.trim());
}

/** Returns undefined if the path is not the WebSocket endpoint. */
function queryOf(url: string): URLSearchParams | undefined {
  const [path, query = ''] = url.split('?', 2);
  return path === '/' ? new URLSearchParams(query) : undefined;
}

/** Rejects a WebSocket upgrade with a one-sentence HTTP response, and closes the connection. */
function rejectUpgrade(
  stream: Duplex,
  status: number,
  sentence: string,
  challenges: readonly string[] = [],
): void {
  const body = `${sentence}\n`;
  stream.end(
    [
      `HTTP/1.1 ${status} ${STATUS_CODES[status]}`,
      'Connection: close',
      ...challenges.map((challenge) => `WWW-Authenticate: ${challenge}`),
      'Content-Type: text/plain; charset=utf-8',
      `Content-Length: ${Buffer.byteLength(body)}`,
      '',
      body,
    ].join('\r\n'),
  );
  // Destroy the socket as soon as the response is written, so that a client that never reads the
  // response cannot keep the connection open.
  stream.once('finish', () => stream.destroy());
}
