/** What the WebSocket gateway and the sessions of all its protocols know about each other. */
import type { ClientRoute } from '../advertised-broker-addresses.ts';
import type { LoginPolicy } from '../access/authenticate-http-request.ts';

/** The operations that the gateway calls on a client's session, mainly at shutdown. */
export interface ClientSession {
  /** True while the client may be too busy to answer pings, and the session has a timeout for that. */
  readonly hasOwnDeadline?: boolean;
  /** Finishes the requests in flight, and then closes the connection. */
  drain(withinMs: number): void;
  stop(): void;
  /** Called for each part of a large message from the client, except the last. */
  busy?(): void;
}

/**
 * Describes how a client connected: the listener with its login rules, and the URL path prefix if
 * the client came through a proxy.
 */
export type ListenerContext = LoginPolicy &
  ClientRoute & {
    /** The user that the client's certificate names. */
    readonly certifiedName?: string | undefined;
  };
