/**
 * The gateway's side of JSON over a bare WebSocket. The sessions are in json-socket/, which runs the
 * client inside the broker, and is loaded when the first such socket opens.
 */
import type { IncomingMessage } from 'node:http';
import type { Random } from '../../platform/random.ts';
import type { RejectionLog } from '../rejection-log.ts';
import type { SessionConnection } from '../session-connection-type.ts';
import type { SessionModules } from './session.ts';
import type { ClientSession, ListenerContext } from './client-session.ts';
import { WsConnection } from './ws-connection.ts';
import type { LocalBroker } from '../../cluster/local-broker.ts';

export const JSON_SUBPROTOCOL = 'json';
/** A browser cannot set headers, so it offers its token as a subprotocol, which is never echoed. */
export const TOKEN_PREFIX = 'bearer.';

export interface JsonSocketModules extends SessionModules {
  readonly broker: SessionModules['broker'] & Partial<Pick<LocalBroker, 'connectivity'>>;
  readonly rejections: RejectionLog;
  readonly streamsTopic: string | undefined;
  /** Set in the simulator. */
  readonly simulated?: { readonly random: Random; readonly later: (work: () => void) => unknown };
}

export interface JsonUpgrade {
  readonly request: IncomingMessage;
  readonly listener: ListenerContext;
  /** Sends each chunk as one message. */
  readonly connection: SessionConnection;
  /** The subprotocols that the client has offered. */
  readonly offers: readonly string[];
  /** Sends the response to the upgrade request. Until then, the client's socket is not open. */
  readonly respond: () => void;
}

export type AcceptJsonSocket = (upgrade: JsonUpgrade) => ClientSession;
export type LoadJsonSockets = (modules: JsonSocketModules) => Promise<AcceptJsonSocket>;

/** Sends each chunk as a text message, and accepts both text and binary ones. */
export class TextConnection extends WsConnection {
  protected override readonly takesText = true;

  protected override write(chunks: readonly Uint8Array[]): number {
    for (const chunk of chunks) this.socket.send(chunk, { binary: false }, this.written);
    return chunks.length;
  }
}
