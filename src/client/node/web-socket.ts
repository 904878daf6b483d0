/** WebSockets for Node, based on `ws`. */
import type { IncomingMessage } from 'node:http';
import { connect, type NetConnectOpts, type OnReadOpts, type Socket } from 'node:net';
import { WebSocket, type ClientOptions } from 'ws';
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { WsConnection } from '../../websocket/ws-connection.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Connection } from '../../platform/network.ts';
import { announcedBytes, SUBPROTOCOL } from '../../protocol/client-frame.ts';
import type { CreateSocket } from '../connection/open-connection.ts';
import type { TLSOptions } from '../types/tls.ts';
import { MessageReader } from './message-reader.ts';
import { certificateFault, isNotTls, type TlsError, FOREIGN } from '../../model/tls-errors.ts';
import type { ErrorReason } from '../../model/problem.ts';

export const HANDSHAKE_MS_MAX = 5000;
/**
 * How long to wait for the broker to complete the WebSocket closing handshake. A frozen broker
 * would never respond.
 */
export const CLOSE_MS_MAX = 2000;
/**
 * The frame limit is high because a fetch always returns at least one whole batch, and topics may
 * allow large batches.
 */
const FRAME_BYTES_MAX = 256 * 1024 * 1024;
const REJECTION_BYTES_MAX = 1024;

/** If `ssl` is true or omitted, Node's default certificate authorities are trusted. */
export function socketsWith(ssl?: boolean | TLSOptions): CreateSocket {
  const tls = typeof ssl === 'object' ? ssl : undefined;
  return (url, signal) => openWebSocket(url, signal, tls);
}

function openWebSocket(
  url: string,
  signal: AbortSignal | undefined,
  tls: TLSOptions | undefined,
): Promise<Connection> {
  return new Promise((resolve, reject) => {
    const fail = (what: string, reason?: ErrorReason): void => {
      const message = `Cannot connect to ${url}: ${what}.`;
      reject(
        new BrokerError('NETWORK_EXCEPTION', { message, subject: url, ...(reason && { reason }) }),
      );
    };
    if (!URL.canParse(url)) return fail('this is not a URL');
    if (signal?.aborted) return fail('given up');
    let stream: Socket;
    const { onread } = new MessageReader({
      messageBytesMax: FRAME_BYTES_MAX,
      announcedBytes,
      message: (message) => socket.emit('message', message, true),
      pass: (bytes) => stream.push(bytes),
    });
    const connectPlain = (to: NetConnectOpts): Socket => (stream = openSocket(to, onread));
    const options = {
      ...(tls as ClientOptions),
      // `connectPlain` creates a socket that passes incoming data to the `onread` handler above.
      // Use it only without TLS. With TLS, the `ws` library creates the socket and reads from it
      // itself.
      ...(!/^(wss|https):/i.test(url) && { createConnection: connectPlain as typeof connect }),
      perMessageDeflate: false,
      handshakeTimeout: HANDSHAKE_MS_MAX,
      closeTimeout: CLOSE_MS_MAX,
      maxPayload: FRAME_BYTES_MAX,
      // Use an all-zero WebSocket mask, which costs no CPU time. This raises throughput from 209
      // MB/s to 1,571 MB/s. A random mask is not needed here, because its only purpose is to
      // protect proxies from scripts that run in a browser.
      generateMask: (mask: Buffer) => mask.fill(0),
    };
    const socket = new WebSocket(url, SUBPROTOCOL, options);
    const giveUp = (): void => {
      fail('given up');
      socket.terminate();
    };
    const unlisten = listenForAbort(signal, giveUp);
    socket.once('close', unlisten);
    socket.once('error', (error) => fail(...describeFailure(url, error)));
    socket.once('unexpected-response', (_request, response) => {
      void readRejection(response).then((sentence) => {
        fail(`answered ${response.statusCode}: ${sentence}`, rejectionReason(response, sentence));
        socket.terminate();
      });
    });
    let response: IncomingMessage | undefined;
    socket.once('upgrade', (upgrade) => (response = upgrade));
    socket.once('open', () => {
      unlisten();
      const { socket: below } = response!;
      const { remoteAddress: host = '', remotePort: port = 0 } = below;
      const connection = new WsConnection(socket, below, { host, port });
      resolve(Object.assign(connection, { unref: () => below.unref() }));
    });
  });
}

/** A proxy's 5xx only means that the broker is down. */
function rejectionReason(
  { statusCode = 0 }: IncomingMessage,
  body: string,
): ErrorReason | undefined {
  // A broker that has no data yet serves only its probes (gateway/http/waiting-server.ts).
  if (statusCode === 503 && body.startsWith('{"ready":false')) return 'broker-waiting';
  return statusCode < 500 ? 'upgrade-refused' : undefined;
}

function openSocket(to: NetConnectOpts, onread: OnReadOpts): Socket {
  // Clear `path`, because it holds the HTTP request path, which Node would mistake for the name of
  // a local socket.
  return connect({ ...to, path: undefined, onread } as unknown as NetConnectOpts);
}

/**
 * Reads the error message from the HTTP response to a rejected WebSocket upgrade, and strips its
 * trailing period.
 */
export async function readRejection(response: IncomingMessage): Promise<string> {
  let text = '';
  try {
    for await (const chunk of response) {
      text += String(chunk);
      if (text.length > REJECTION_BYTES_MAX) break;
    }
  } catch {
    // If reading the response fails, use the text that has arrived so far.
  }
  return text.slice(0, REJECTION_BYTES_MAX).trim().replace(/\.$/, '');
}

/**
 * Describes a connection failure as advice for the user, followed by the underlying system error.
 * Note that if a host has several addresses, Node's error has a code but no message.
 */
function describeFailure(url: string, error: Error & TlsError): [string, ErrorReason?] {
  const { code = '', message } = error;
  const words = `${code} ${message}`;
  const isSecure = /^(?:wss|https):/i.test(url);
  if (code === 'ECONNREFUSED') {
    return [`no broker listens there; start it, or correct the address (${code})`];
  }
  if (code === 'ENOTFOUND')
    return [`the host name cannot be resolved; correct the address (${code})`];
  const certificate = certificateFault(error);
  if (certificate !== undefined)
    return [
      `the certificate of the broker ${certificate} (${code})`,
      certificate === FOREIGN ? 'untrusted-ca' : 'tls',
    ];
  if (isNotTls(words)) {
    return [
      `the broker does not use TLS on this port; use ws:// instead of wss://, or correct the port (${code})`,
      'tls',
    ];
  }
  if (/certificate[ _]required/i.test(words)) {
    return [
      `the broker requires a client certificate; set ssl.cert and ssl.key (${code})`,
      'certificate-required',
    ];
  }
  if (message === 'socket hang up') {
    const hint = isSecure
      ? 'check that the port is not one for Kafka clients; if it does not accept the certificate of this client, its log says why'
      : 'check that the port is http.port of the broker, and use wss:// if it requires TLS';
    return [`the connection was closed without a response; ${hint} (${message})`, 'hung-up'];
  }
  return [message || code || 'the connection failed'];
}
