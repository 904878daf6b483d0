/**
 * Routes Kafka clients that connect over a WebSocket (docs/reference/websocket-protocol.md). The
 * URL names the broker that the client wants. If that is another broker, the connection is relayed
 * to it.
 *
 * While that broker is down, this broker responds in its place, with not-leader errors that name
 * the current leaders. This redirects the client faster than closing the connection would. If that
 * broker may be running behind a broken link, the client is refused, so that it tries its next URL.
 */
import type { FrameBudget } from '../memory/frame-budget.ts';
import type { NodeId } from '../../model/ids.ts';
import type { Authentication } from '../../model/sasl-authentication-interfaces.ts';
import { UNNAMED_LISTENER } from '../../model/advertised-listeners.ts';
import type { Clock } from '../../platform/clock.ts';
import type { AcceptTunnel, TunnelClient } from '../../host/peers/tunnels.ts';
import type { PassedClient } from '../../host/peers/handshake-frame-codec.ts';
import type { Tunnel } from '../../host/peers/tunnel.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import { REJECT_ALL_LOGINS } from '../access/reject-all-logins.ts';
import type { SessionConnection } from '../session-connection-type.ts';
import { rejectConnection } from '../access/reject-connection.ts';
import { byName } from './advertised-brokers.ts';
import { ByteStream } from './byte-stream.ts';
import { UNREACHABLE_BROKERS } from './client-redirect.ts';
import { Relay } from './relay.ts';
import type { KafkaSession } from './session.ts';
import type { KafkaSessions } from './kafka-sessions.ts';

/** What this module needs to know about the other brokers. */
export interface OtherBrokers {
  isKnown(broker: NodeId): boolean;
  /** True if this broker is connected to `broker`, or is `broker` itself. */
  isConnected(broker: NodeId): boolean;
  readonly tunnels: {
    open(broker: NodeId, client: PassedClient): { tunnel: Tunnel; opened: Promise<void> };
    onTunnel(accept: AcceptTunnel): void;
  };
}

export interface WebSocketClientsModules {
  readonly self: NodeId;
  readonly sessions: KafkaSessions;
  readonly others: OtherBrokers;
  readonly clock: Clock;
  /**
   * The memory budget for request frames. It is shared with the Kafka clients that connect over
   * TCP.
   */
  readonly frameBudget: FrameBudget;
  /**
   * Authenticates the clients that connected to a listener that requires a login. That listener may
   * be on this broker, or on another broker that relays the connection.
   */
  readonly authentication?: Authentication;
}

/** The operations that the WebSocket gateway calls on a connected client. */
export interface WebSocketClient extends TunnelClient {
  stop(): void;
}

/**
 * The time limit for receiving one frame. It stops a client from sending a frame very slowly, one
 * byte at a time.
 */
const FRAME_MS_MAX = 30_000;
/**
 * How often a placeholder session, which serves a client whose target broker is unreachable, checks
 * whether that broker is back.
 */
const PLACEHOLDER_CHECK_MS = 250;
/** Represents a connection that has already been closed. */
const CLOSED_CLIENT: WebSocketClient = { drain: () => undefined, stop: () => undefined };

export class KafkaWebSocketClients {
  private readonly modules: WebSocketClientsModules;

  constructor(modules: WebSocketClientsModules) {
    this.modules = modules;
    modules.others.tunnels.onTunnel((tunnel) => {
      let client = CLOSED_CLIENT;
      modules.sessions.guardOf(tunnel).run(() => {
        client = asWebSocketClient(this.serve(tunnel, tunnel.remote.login));
      });
      return client;
    });
  }

  /** Why a client that wants this broker should use another URL. Undefined if it need not. */
  refusalOf(wanted: number): string | undefined {
    const { others, sessions } = this.modules;
    const broker = wanted as NodeId;
    if (!others.isKnown(broker) || others.isConnected(broker)) return undefined;
    const { connectivity } = sessions;
    if (!connectivity.isPartial() || !connectivity.mayBeRunning(broker)) return undefined;
    return `This broker cannot reach broker ${broker}; connect through another one.`;
  }

  /**
   * Accepts a client connection. `wanted` is the id of the client's target broker, or undefined if
   * any broker will do. `login` is undefined if the listener does not require authentication.
   */
  accept(
    connection: SessionConnection,
    wanted: number | undefined,
    login?: PassedClient['login'],
  ): WebSocketClient {
    const { self, others, sessions } = this.modules;
    const broker = (wanted ?? self) as NodeId;
    const isRelayed = broker !== self && others.isConnected(broker);
    if (!isRelayed && sessions.rejectWhileStarting(connection)) return CLOSED_CLIENT;
    if (broker === self) return asWebSocketClient(this.serve(connection, login));
    if (!others.isKnown(broker)) {
      rejectConnection(connection, `There is no broker ${broker} in this cluster.`, CLOSE.policy);
      return CLOSED_CLIENT;
    }
    return isRelayed
      ? this.relayToBroker(connection, broker, login)
      : this.placeholder(connection, broker, login);
  }

  private serve(
    messages: SessionConnection,
    login: PassedClient['login'],
    ended?: () => void,
  ): KafkaSession {
    const { sessions, clock, frameBudget, authentication = REJECT_ALL_LOGINS } = this.modules;
    const { frameBytesMax } = sessions.limits;
    const limits = { frameBytesMax, frameMsMax: FRAME_MS_MAX, frameBudget };
    const stream = new ByteStream(messages, clock, limits, sessions.guardOf(messages));
    const route =
      login === undefined ? { listener: UNNAMED_LISTENER.http } : { ...login, authentication };
    return sessions.accept(stream, { nodeOf: byName, ...route }, ended);
  }

  /**
   * Relays the client's connection to the target broker. This broker does not handle the SASL
   * login. It forwards the login requests like any other bytes, and the target broker authenticates
   * the client.
   */
  private relayToBroker(
    connection: SessionConnection,
    broker: NodeId,
    login: PassedClient['login'],
  ): WebSocketClient {
    const { others, clock, sessions } = this.modules;
    const { remote, certifiedName } = connection;
    const client = {
      ...remote,
      ...(certifiedName === undefined ? {} : { certifiedName }),
      ...(login === undefined ? {} : { login }),
    };
    const { tunnel, opened } = others.tunnels.open(broker, client);
    const { limits, memory } = sessions;
    return new Relay(connection, tunnel, {
      clock,
      opened,
      limits,
      memory,
      guard: sessions.guardOf(connection),
    });
  }

  private placeholder(
    connection: SessionConnection,
    broker: NodeId,
    login: PassedClient['login'],
  ): WebSocketClient {
    const { others, sessions } = this.modules;
    const clock = sessions.guardOf(connection).clock(this.modules.clock);
    const check = (): void => {
      if (others.isConnected(broker)) session.drain(`broker ${broker} can be reached again`);
      else if (this.refusalOf(broker) !== undefined) session.drain(UNREACHABLE_BROKERS);
      else timer = clock.setTimer(PLACEHOLDER_CHECK_MS, check);
    };
    let timer = clock.setTimer(PLACEHOLDER_CHECK_MS, check);
    const session = this.serve(connection, login, () => timer.cancel());
    return asWebSocketClient(session);
  }
}

function asWebSocketClient(session: KafkaSession): WebSocketClient {
  const { guard } = session;
  return { drain: guard.wrap(() => session.drain()), stop: guard.wrap(() => session.stop()) };
}
