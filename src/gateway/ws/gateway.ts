/** Takes HTTP upgrades, and makes a session of each that it lets in. Everything is checked before `ws` sees a byte. */
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocketServer, type WebSocket } from 'ws';
import { SETTINGS } from '../../config/settings.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Principal } from '../../model/principal.ts';
import type { Timer } from '../../platform/clock.ts';
import { SUBPROTOCOL } from '../../protocol/client-frame.ts';
import { BROKER_PARAMETER, KAFKA_SUBPROTOCOL } from '../../protocol/kafka/web-socket.ts';
import type { Way } from '../addresses.ts';
import { AddressLimits, type AddressLimitsOptions } from '../address-limits.ts';
import { mayConnect } from '../origin.ts';
import { challengesOf, principalOf, type LoginPolicy } from '../request-login.ts';
import type { RefusalLog } from '../refusal-log.ts';
import { Allowance, SUBSCRIPTIONS_OF_ALL_MAX } from './limits.ts';
import { CLOSE } from '../close-codes.ts';
import { refuseUpgrade } from './refuse.ts';
import { Session, type SessionModules } from './session.ts';
import { FanOut, SLICE_PUSHES } from './fan-out.ts';
import { SharedViews, type ViewSource } from '../shared-views.ts';
import { PendingLogins, pendingLoginsWithin } from '../pending-logins.ts';
import { ServerConnection } from './server-connection.ts';
import type { WsConnection } from './ws-connection.ts';

export interface GatewayLimits extends AddressLimitsOptions {
  readonly connectionsMax: number;
  /** Connections that have not logged in where they must. */
  readonly pendingLoginsMax: number;
  readonly pingMs: number;
  readonly pingsPerIntervalMax: number;
  readonly closeMsMax: number;
  /** How long requests in flight may take before a planned stop. */
  readonly drainMs: number;
  readonly subscriptionsOfAllMax: number;
}

/** What has a setting has its default here, as in SESSION_LIMITS. */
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
};

/** What happens to a client when the broker stops. */
interface ClientSession {
  /** Answers what is in flight, and ends. */
  drain(withinMs: number): void;
  stop(): void;
  /** The broker lives, though the client may not see it: a large message of its own is still coming in, or is not read. */
  coming?(): void;
}

/** Takes the clients of the subprotocol `kafka`. */
export interface KafkaOverWebSocket {
  /** `broker`: for whom it is; undefined when any will do. `login`: undefined if the listener wants none. */
  accept(
    connection: WsConnection,
    broker: number | undefined,
    login: { readonly listener: string; readonly isEncrypted: boolean } | undefined,
  ): ClientSession;
}

interface Client {
  readonly guest: ClientSession;
  readonly socket: WebSocket;
  readonly connection: WsConnection;
  /** Called when the connection no longer counts for its address. */
  readonly left: () => void;
  unansweredPings: number;
  /** What the connection had written and received at the last beat. */
  before: Seen;
  /** What it has read for certain, since it has answered the ping behind that. */
  readBytes: number;
  pingsReceived: number;
}

type Seen = Pick<WsConnection, 'writes' | 'receivedBytes'>;

/** A hint for clients behind a proxy. */
export const PREFIX_HINT = 'If a proxy keeps a path prefix, set http.path.prefix.';

/** A ping that is not answered by the second next is a peer that is gone. */
const UNANSWERED_PINGS_MAX = 2;
/** Before it comes to a ping, a reader has to read what was sent before: on the slowest lines so many bytes in a ms ... */
const READ_RATE_MIN = 8;
/** ... and at most for so long. */
const READ_MS_MAX = 300_000;
/** The size from which a message is more than a pong or the like. */
const PART_BYTES_MIN = 1024;

/** The rules for who may connect, and how this client connects. */
export type Entrance = LoginPolicy &
  Way & {
    /** The user that the client's certificate names. */
    readonly certifiedName?: string | undefined;
  };

type Refusal = readonly [status: number, sentence: string];

/** Somebody who comes in. */
type Visitor = Entrance & { readonly principal: Principal | undefined };

export type GatewayModules = Omit<
  SessionModules,
  'fanOut' | 'views' | 'allowance' | 'pendingLogins'
> & {
  /** What clients can watch. */
  readonly viewSource: ViewSource;
  readonly refusals: RefusalLog;
  readonly kafka?: KafkaOverWebSocket;
};

export class WebSocketGateway {
  private readonly modules: SessionModules;
  private readonly refusals: RefusalLog;
  private readonly kafka: KafkaOverWebSocket | undefined;
  /** The subprotocols that this door accepts. */
  private readonly protocols: readonly string[];
  private readonly allowance: Allowance;
  private readonly limits: GatewayLimits;
  private readonly server: WebSocketServer;
  private readonly clients = new Set<Client>();
  private readonly addresses: AddressLimits;
  private heartbeat: Timer;
  private isClosing = false;

  constructor(modules: GatewayModules, limits: GatewayLimits) {
    this.refusals = modules.refusals;
    this.kafka = modules.kafka;
    this.protocols = modules.kafka ? [SUBPROTOCOL, KAFKA_SUBPROTOCOL] : [SUBPROTOCOL];
    this.allowance = new Allowance(limits.subscriptionsOfAllMax);
    this.modules = {
      ...modules,
      fanOut: new FanOut(modules.broker, modules.clock),
      views: new SharedViews(modules.viewSource, modules.clock),
      allowance: this.allowance,
      pendingLogins: new PendingLogins(limits.pendingLoginsMax),
    };
    this.limits = limits;
    this.addresses = new AddressLimits(limits, modules.clock);
    const options = {
      noServer: true,
      clientTracking: false,
      perMessageDeflate: false,
      maxPayload: modules.limits.frameBytesMax,
      maxFragments: 1024,
      maxBufferedChunks: 16_384,
      closeTimeout: limits.closeMsMax,
      // Whoever sends too many is told so. These are as many as may come at once, at the end of an interval.
      maxPendingAutoPongs: 2 * limits.pingsPerIntervalMax,
      handleProtocols: (offered: Set<string>) => this.chosenOf(offered) ?? false,
    };
    this.server = new WebSocketServer(options);
    this.heartbeat = this.scheduleHeartbeat();
  }

  get connections(): number {
    return this.clients.size;
  }

  get subscriptions(): number {
    return this.allowance.taken;
  }

  upgrade(request: IncomingMessage, stream: Duplex, head: Buffer, entrance: Entrance): void {
    // ws adds its own listener later; until then an error here would end the process.
    stream.on('error', () => stream.destroy());
    const refusal = this.refusalOf(request, entrance);
    if (refusal !== undefined) return this.refuse(request, stream, refusal, entrance);
    const accept = (principal?: Principal): void =>
      this.server.handleUpgrade(request, stream, head, (socket) =>
        this.open(socket, request, stream, { ...entrance, principal }),
      );
    // Kafka's clients log in by their own protocol.
    const isKafka =
      this.chosenOf(offersOf(request.headers['sec-websocket-protocol'])) !== SUBPROTOCOL;
    if (entrance.authentication === undefined || isKafka) return accept();
    const deadline = this.modules.clock.setTimer(this.modules.limits.helloMsMax, () =>
      stream.destroy(),
    );
    principalOf(request, entrance)
      .then((principal) => {
        // Much may have changed meanwhile.
        const late = this.refusalOf(request, entrance);
        if (late === undefined) accept(principal);
        else this.refuse(request, stream, late, entrance);
      })
      .catch((error: unknown) => this.refuse(request, stream, this.loginRefusalOf(error), entrance))
      .finally(() => deadline.cancel());
  }

  /**
   * Accepts no new clients, tells the connected ones, and ends each connection when its requests are answered. Resolves
   * when every connection is gone, which takes at most `drainMs` and then `closeMsMax`.
   */
  async drain(): Promise<void> {
    this.isClosing = true;
    this.heartbeat.cancel();
    const gone = [...this.clients].map(
      ({ socket }) => new Promise<void>((resolve) => socket.once('close', () => resolve())),
    );
    const { drainMs } = this.limits;
    for (const { guest } of this.clients) guest.drain(drainMs);
    const deadline = this.modules.clock.setTimer(drainMs, () => {
      for (const { guest } of this.clients) guest.stop();
    });
    await Promise.all(gone);
    deadline.cancel();
  }

  private refusalOf(request: IncomingMessage, entrance: Entrance): Refusal | undefined {
    const { headers, socket } = request;
    const protocol = this.chosenOf(offersOf(headers['sec-websocket-protocol']));
    const query = queryOf(request.url ?? '');
    if (query === undefined || (protocol === SUBPROTOCOL && request.url !== '/')) {
      return [404, `WebSocket clients connect to the path /. ${PREFIX_HINT}`];
    }
    if (protocol === undefined) {
      return [400, `The WebSocket subprotocol must be ${this.protocols.join(' or ')}.`];
    }
    const broker = query.get(BROKER_PARAMETER) ?? '0';
    if (!/^\d{1,10}$/.test(broker)) return [400, `"${broker}" is not a node id.`];
    if (!mayConnect(entrance, headers.origin, headers.host)) {
      return [403, `This broker does not allow web pages of ${headers.origin} to connect.`];
    }
    if (this.isClosing) return [503, 'The broker is stopping.'];
    if (this.clients.size >= this.limits.connectionsMax) {
      return [503, `This broker has ${this.clients.size} connections, the maximum.`];
    }
    const tooMany = this.addresses.refusalOf(socket.remoteAddress ?? '');
    return tooMany === undefined ? undefined : [429, tooMany];
  }

  private loginRefusalOf(error: unknown): Refusal {
    if (error instanceof BrokerError) return [error.retriable ? 503 : 401, error.message];
    this.modules.logger.error('login-failed', { error });
    return [500, 'The broker could not check this login.'];
  }

  private refuse(
    request: IncomingMessage,
    stream: Duplex,
    [status, reason]: Refusal,
    entrance: Entrance,
  ): void {
    this.tell(request, status, reason);
    refuseUpgrade(stream, status, reason, status === 401 ? challengesOf(request, entrance) : []);
  }

  private tell({ headers, socket }: IncomingMessage, status: number, reason: string): void {
    if (this.isClosing) return;
    const isForeign = status === 403;
    this.refusals.tell(`${status} ${isForeign ? headers.origin : ''}`, {
      remote: socket.remoteAddress,
      reason,
      ...(isForeign ? { next: `if you trust ${headers.origin}, add it to allowed.origins` } : {}),
    });
  }

  private open(
    socket: WebSocket,
    request: IncomingMessage,
    stream: Duplex,
    visitor: Visitor,
  ): void {
    const { remoteAddress = '', remotePort = 0 } = request.socket;
    const remote = { host: remoteAddress, port: remotePort };
    const connection = new ServerConnection(socket, stream, remote, visitor.certifiedName);
    const client: Client = {
      guest: this.guestOn(connection, visitor, {
        protocol: socket.protocol,
        url: request.url ?? '/',
      }),
      socket,
      connection,
      left: this.addresses.enter(remoteAddress),
      unansweredPings: 0,
      before: seenOf(connection),
      readBytes: connection.givenBytes,
      pingsReceived: 0,
    };
    this.clients.add(client);
    socket.on('pong', (data) => {
      client.unansweredPings = 0;
      client.readBytes = Number(data) || client.readBytes;
    });
    socket.on('ping', () => {
      client.pingsReceived += 1;
      if (client.pingsReceived > this.limits.pingsPerIntervalMax) {
        connection.close('too many pings', CLOSE.policy);
      }
    });
    socket.once('close', () => this.forget(client));
  }

  /** The first that is spoken here, as the client prefers. */
  private chosenOf(offered: Iterable<string>): string | undefined {
    return Array.from(offered).find((name) => this.protocols.includes(name));
  }

  private guestOn(
    connection: WsConnection,
    visitor: Visitor,
    { protocol, url }: { readonly protocol: string; readonly url: string },
  ): ClientSession {
    const { kafka } = this;
    if (kafka === undefined || protocol !== KAFKA_SUBPROTOCOL) {
      const { listener, pathPrefix, authentication, isEncrypted, principal } = visitor;
      const way = { listener, pathPrefix };
      return new Session(
        { ...this.modules, way, authentication, isEncrypted, principal },
        connection,
      );
    }
    const broker = queryOf(url)?.get(BROKER_PARAMETER) ?? undefined;
    const { listener, isEncrypted, authentication } = visitor;
    return kafka.accept(
      connection,
      broker === undefined ? undefined : Number(broker),
      authentication && { listener, isEncrypted },
    );
  }

  private forget(client: Client): void {
    this.clients.delete(client);
    client.left();
  }

  private scheduleHeartbeat(): Timer {
    return this.modules.clock.setTimer(this.limits.pingMs, () =>
      this.beatFrom([...this.clients], 0),
    );
  }

  /** In slices, like pushes: pinging thousands of clients at once would hold up Raft and the producers. */
  private beatFrom(clients: readonly Client[], first: number): void {
    const next = first + SLICE_PUSHES;
    for (const client of clients.slice(first, next))
      if (this.clients.has(client)) this.beat(client);
    this.heartbeat =
      next < clients.length
        ? this.modules.clock.setTimer(0, () => this.beatFrom(clients, next))
        : this.scheduleHeartbeat();
  }

  private beat(client: Client): void {
    const { guest, socket, connection, before } = client;
    const seen = seenOf(connection);
    client.before = seen;
    client.pingsReceived = 0;
    const receivedBytes = seen.receivedBytes - before.receivedBytes;
    // While nothing is read, no pong can be seen, and the outbox watches over a client that reads nothing.
    const hasMoved = seen.writes > before.writes || receivedBytes > 0;
    if (connection.isPaused || hasMoved) client.unansweredPings = 0;
    if (client.unansweredPings >= this.patienceWith(client)) return connection.giveUp();
    client.unansweredPings += 1;
    if (socket.readyState === socket.OPEN) socket.ping(String(connection.givenBytes));
    const partBytes = Math.min(receivedBytes, seen.receivedBytes - connection.wholeBytes);
    const isPart = partBytes >= PART_BYTES_MIN;
    if (connection.isPaused || isPart) guest.coming?.();
  }

  /** How many pings it may leave unanswered. */
  private patienceWith({ connection, readBytes }: Client): number {
    const readingMs = (connection.givenBytes - readBytes) / READ_RATE_MIN;
    return UNANSWERED_PINGS_MAX + Math.floor(Math.min(readingMs, READ_MS_MAX) / this.limits.pingMs);
  }
}

function seenOf({ writes, receivedBytes }: WsConnection): Seen {
  return { writes, receivedBytes };
}

function offersOf(header: string | undefined): Iterable<string> {
  return (header ?? '').split(',').map((name) => name.trim());
}

/** Undefined if the path is not the one of this door. */
function queryOf(url: string): URLSearchParams | undefined {
  const [path, query = ''] = url.split('?', 2);
  return path === '/' ? new URLSearchParams(query) : undefined;
}
