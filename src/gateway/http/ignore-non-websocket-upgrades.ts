/**
 * Handles a request for a non-WebSocket upgrade as an ordinary HTTP request. For example, Java's
 * HttpClient and `curl --http2` ask for an upgrade to HTTP/2 in every plaintext request.
 *
 * A server is allowed to ignore an upgrade (RFC 9110, 7.8), but Node sends all upgrade requests to
 * the server's upgrade handler. So this module removes the upgrade headers and passes the request
 * back to the HTTP server.
 */
import type { IncomingMessage, Server, ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';

/** The headers that make up the upgrade offer. */
const OF_THE_OFFER: ReadonlySet<string> = new Set(['upgrade', 'http2-settings']);

export function isWebSocketUpgrade({ headers }: IncomingMessage): boolean {
  const offered = (headers.upgrade ?? '').toLowerCase().split(',');
  return offered.some((protocol) => protocol.trim() === 'websocket');
}

export class OtherUpgrades {
  private readonly server: Server;
  private readonly isEncrypted: boolean;
  /** The latest response on each connection, while it is being written. */
  private readonly responses = new WeakMap<Duplex, ServerResponse>();

  constructor(server: Server, isEncrypted: boolean) {
    this.server = server;
    this.isEncrypted = isEncrypted;
    server.on('request', ({ socket }, response) => {
      this.responses.set(socket, response);
      response.once('close', () => {
        if (this.responses.get(socket) === response) this.responses.delete(socket);
      });
    });
  }

  /** `head` holds the bytes that followed the headers. */
  respondWithoutUpgrade(request: IncomingMessage, stream: Duplex, head: Uint8Array): void {
    const giveBack = (): void => {
      if (stream.destroyed) return;
      stream.off('error', ignore);
      stream.unshift(Buffer.concat([headersWithoutOffer(request), head]));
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
