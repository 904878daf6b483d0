/** Adapts the standard WebSocket of browsers, Deno and Bun to a platform Connection. */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Connection, ConnectionHandlers } from '../../platform/network.ts';
import { SUBPROTOCOL } from '../../protocol/client-frame.ts';

/** The part of the standard WebSocket that is used here. */
export interface StandardWebSocket {
  binaryType: string;
  readonly bufferedAmount: number;
  send(data: Uint8Array<ArrayBuffer>): void;
  close(code?: number, reason?: string): void;
  addEventListener(type: 'open', listener: () => void): void;
  /** Browsers do not include an error message in this event. */
  addEventListener(type: 'error', listener: (event: { readonly message?: string }) => void): void;
  addEventListener(type: 'message', listener: (event: { readonly data: unknown }) => void): void;
  addEventListener(
    type: 'close',
    listener: (event: { readonly code: number; readonly reason: string }) => void,
  ): void;
}

export type StandardWebSocketClass = new (url: string, protocol: string) => StandardWebSocket;

const CLOSE_REASON_CHARACTERS_MAX = 40;

export function openStandardWebSocket(
  WebSocketClass: StandardWebSocketClass,
  url: string,
  signal?: AbortSignal,
): Promise<Connection> {
  return new Promise((resolve, reject) => {
    const fail = (what: string): void =>
      reject(new BrokerError('NETWORK_EXCEPTION', `Cannot connect to ${url}: ${what}.`));
    if (signal?.aborted) return fail('given up');
    let socket: StandardWebSocket;
    try {
      socket = new WebSocketClass(url, SUBPROTOCOL);
    } catch (error) {
      return fail((error as Error).message);
    }
    socket.binaryType = 'arraybuffer';
    const giveUp = (): void => {
      fail('given up');
      socket.close();
    };
    const unlisten = listenForAbort(signal, giveUp);
    let hasFailed = false;
    socket.addEventListener('error', ({ message }) => {
      hasFailed = true;
      // Runtimes other than browsers name the cause.
      if (message && !('location' in globalThis))
        return (unlisten(), fail(message.replace(/^Uncaught \w*Error: |\.$/g, '')));
      void likelyCause(url, signal).then((cause) => {
        unlisten();
        fail(cause);
      });
    });
    socket.addEventListener('close', ({ code }) => {
      if (hasFailed) return;
      unlisten();
      fail(`closed with code ${code}`);
    });
    socket.addEventListener('open', () => {
      unlisten();
      resolve(new BrowserConnection(socket, url));
    });
  });
}

interface Page {
  readonly location?: { readonly host: string; readonly origin: string };
  readonly fetch?: (
    url: string,
    options: { method: string; mode: string; signal: AbortSignal | undefined },
  ) => Promise<unknown>;
}

/**
 * Returns the likely cause of a failed connection, and never rejects. Browsers hide the real cause,
 * so that pages cannot scan the local network. This function therefore checks whether a web server
 * responds at the broker's address. If one does, the broker has probably rejected the page's
 * origin, which is the most common cause during development.
 */
async function likelyCause(url: string, signal: AbortSignal | undefined): Promise<string> {
  const { location, fetch } = globalThis as Page;
  // Compare with `location.host` instead of parsing `location.origin`. For a local file the origin
  // is the string `null`, which is not a URL.
  if (!fetch || location?.origin === undefined || new URL(url).host === location.host) {
    return 'the browser does not say why';
  }
  const query = { method: 'HEAD', mode: 'no-cors', signal };
  return fetch(url.replace(/^ws/, 'http'), query).then(
    () =>
      `a server responds but rejects this page; its setting allowed.origins probably lacks ${location.origin}, and its log says why`,
    () => 'no web server responds there',
  );
}

class BrowserConnection implements Connection {
  readonly remote: { host: string; port: number };
  readonly showsOnlyFrames = true;
  private readonly socket: StandardWebSocket;
  private sentBytes = 0;
  /**
   * The state at the last call of `hasMoved`: how many bytes had left the send buffer in total, and
   * whether the buffer was empty.
   */
  private seen = { leftBytes: 0, isEmpty: true };

  constructor(socket: StandardWebSocket, url: string) {
    this.socket = socket;
    const { hostname, port } = new URL(url);
    this.remote = { host: hostname, port: Number(port) };
  }

  get bufferedBytes(): number {
    try {
      return this.socket.bufferedAmount;
    } catch (cause) {
      // Every request reads this before it is sent.
      if (!String(cause).includes('on behalf of a different request')) throw cause;
      throw new BrokerError(
        'INVALID_REQUEST',
        'In Cloudflare Workers, a connection belongs to the request that opened it; create a Kafka object in each request, and close it there.',
      );
    }
  }

  /**
   * True if bytes have left the send buffer since the last call, which shows that the peer is
   * reading.
   *
   * Returns false if the buffer was empty at the last call. In that case, new bytes are sent
   * immediately whether or not the peer is reading.
   */
  hasMoved(): boolean {
    const { bufferedBytes, seen } = this;
    const leftBytes = this.sentBytes - bufferedBytes;
    this.seen = { leftBytes, isEmpty: bufferedBytes === 0 };
    return !seen.isEmpty && leftBytes > seen.leftBytes;
  }

  handle(handlers: ConnectionHandlers): void {
    this.socket.addEventListener('message', ({ data }) => {
      if (data instanceof ArrayBuffer) handlers.frame(new Uint8Array(data));
    });
    this.socket.addEventListener('close', ({ code, reason }) =>
      handlers.closed(`${reason || 'the connection was closed'} (${code})`),
    );
  }

  /**
   * Joins the chunks, because a browser can only send a message in one piece. Always returns true,
   * because browsers have no drain event and the client already limits its requests in flight.
   */
  send(chunks: readonly Uint8Array[]): boolean {
    const message = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
    let at = 0;
    for (const chunk of chunks) {
      message.set(chunk, at);
      at += chunk.length;
    }
    this.sentBytes += message.length;
    this.socket.send(message);
    return true;
  }

  /** Browsers cannot pause a WebSocket. Fetch limits bound the incoming data instead. */
  pause(): void {}

  resume(): void {}

  close(reason: string): void {
    // Browsers only allow the close codes 1000 and 3000 to 4999.
    this.socket.close(1000, reason.slice(0, CLOSE_REASON_CHARACTERS_MAX));
  }
}
