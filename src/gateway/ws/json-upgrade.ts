/**
 * The gateway's side of JSON over a bare WebSocket. The sessions are in json-socket/, which runs the
 * client inside the broker, and is loaded when the first such socket opens.
 */
import type { IncomingMessage } from 'node:http';
import { joinChunks } from '../../base/bytes.ts';
import type { Random } from '../../platform/random.ts';
import type { RejectionLog } from '../access/rejection-log.ts';
import type { SessionConnection } from '../session-connection-type.ts';
import type { SessionModules } from './session.ts';
import type { ClientSession, ListenerContext } from './client-session.ts';
import { WsConnection } from '../../websocket/ws-connection.ts';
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
  /** A frame consists of whole lines, each of which is sent as one message. */
  readonly connection: SessionConnection;
  /** The subprotocols that the client has offered. */
  readonly offers: readonly string[];
  /** Sends the response to the upgrade request. Until then, the client's socket is not open. */
  readonly respond: () => void;
}

export type AcceptJsonSocket = (upgrade: JsonUpgrade) => ClientSession;
export type LoadJsonSockets = (modules: JsonSocketModules) => Promise<AcceptJsonSocket>;

const NEWLINE = 0x0a;
/** The kept start of a line counts toward no limit, so a longer one is sent as a fragment. */
const START_BYTES_MAX = 32 * 1024;

/** Sends each line as a text message, and accepts both text and binary ones. */
export class TextConnection extends WsConnection {
  protected override readonly takesText = true;
  /** The start of a line that a part has cut. Simple clients expect a small message in one piece. */
  private start: Uint8Array | undefined;

  sendPart(part: Uint8Array): void {
    this.send([part]);
    this.uncork();
  }

  protected override write([chunk]: readonly Uint8Array[]): number {
    let text = this.start ? Buffer.concat([this.start, chunk!]) : chunk!;
    const messages: Uint8Array[] = [];
    for (let end; (end = Buffer.prototype.indexOf.call(text, NEWLINE) as number) >= 0;) {
      messages.push(text.subarray(0, end));
      text = text.subarray(end + 1);
    }
    const isLong = text.length >= Math.min(chunk!.length, START_BYTES_MAX);
    if (isLong) messages.push(text);
    const last = messages.pop();
    // The socket is corked, so the messages are written together and count as one write.
    for (const message of messages) this.socket.send(message, { binary: false });
    if (last) this.socket.send(last, { binary: false, fin: !isLong }, this.written);
    // A view would keep the whole part in memory.
    this.start = isLong || text.length === 0 ? undefined : joinChunks([text]);
    return last ? 1 : 0;
  }
}
