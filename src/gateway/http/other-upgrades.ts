/**
 * Handles a request for a non-WebSocket upgrade as an ordinary HTTP request. For example, Java's
 * HttpClient and `curl --http2` ask for an upgrade to HTTP/2 in every plaintext request.
 *
 * A server is allowed to ignore an upgrade (RFC 9110, 7.8), but Node makes that hard:
 *
 * - By default, it passes the request and its socket to the upgrade handler. This module then
 *   replays the headers without the offer. That works only while the body is still in the socket,
 *   and Node 26 consumes the body.
 * - Newer versions can decline the offer with `shouldUpgradeCallback`, so that option is used for
 *   requests with a body. But Node then drops whatever followed the request in the same read.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

/** The headers that make up the upgrade offer. */
const OF_THE_OFFER: ReadonlySet<string> = new Set(['upgrade', 'http2-settings']);

export function isWebSocketUpgrade({ headers }: IncomingMessage): boolean {
  const offered = (headers.upgrade ?? '').toLowerCase().split(',');
  return offered.some((protocol) => protocol.trim() === 'websocket');
}

/** The server option of that name. Older versions of Node ignore it, and always upgrade. */
export function shouldUpgradeCallback(request: IncomingMessage): boolean {
  const { 'content-length': length = '0', 'transfer-encoding': encoding } = request.headers;
  if (isWebSocketUpgrade(request) || (Number(length) === 0 && encoding === undefined)) return true;
  declined.add(request);
  return false;
}

/** The requests that Node serves itself, because their offer was declined. */
const declined = new WeakSet<IncomingMessage>();

export class OtherUpgrades {
  private readonly server: Server;
  private readonly isEncrypted: boolean;
  /** The latest response on each connection, while it is being written. */
  private readonly responses = new WeakMap<Duplex, ServerResponse>();

  constructor(server: Server, isEncrypted: boolean) {
    this.server = server;
    this.isEncrypted = isEncrypted;
    server.on('request', (request, response) => {
      const { socket } = request;
      // Node checks `upgrade` after each read. If it is true once the body is complete, Node passes
      // the following bytes to the upgrade handler instead of dropping a pipelined request.
      if (declined.has(request))
        Object.defineProperty(request, 'upgrade', { get: () => request.complete });
      this.responses.set(socket, response);
      response.once('close', () => {
        if (this.responses.get(socket) === response) this.responses.delete(socket);
      });
    });
  }

  /** `head` holds the bytes that Node has read but not parsed. */
  respondWithoutUpgrade(request: IncomingMessage, stream: Duplex, head: Uint8Array): void {
    const giveBack = (): void => {
      if (!stream.writable) return;
      stream.off('error', ignore);
      const replayed = declined.has(request) ? [] : [headersWithoutOffer(request)];
      stream.unshift(Buffer.concat([...replayed, head]));
      this.server.emit(this.isEncrypted ? 'secureConnection' : 'connection', stream);
    };
    // Wait until the previous response on this connection is complete. If the connection were
    // handed back to the server earlier, Node would queue the new response behind the old one and
    // never write it.
    const before = this.responses.get(stream);
    if (before === undefined) return giveBack();
    // Ignore socket errors while waiting. The socket has no other error listener until it is handed
    // back to the server.
    stream.on('error', ignore);
    before.once('close', giveBack);
  }
}

const ignore = (): void => undefined;

function headersWithoutOffer({ method, url, httpVersion, rawHeaders }: IncomingMessage): Buffer {
  const lines = [`${method} ${url} HTTP/${httpVersion}`];
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]!;
    const value = rawHeaders[i + 1]!;
    if (OF_THE_OFFER.has(name.toLowerCase())) continue;
    if (name.toLowerCase() !== 'connection') lines.push(`${name}: ${value}`);
    else if (/\bclose\b/i.test(value)) lines.push('Connection: close');
  }
  // Node reads headers as Latin-1.
  return Buffer.from(`${lines.join('\r\n')}\r\n\r\n`, 'latin1');
}
