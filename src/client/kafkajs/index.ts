/**
 * `flotilla/kafkajs` for Node. It uses the `ws` package unless another WebSocket class is given.
 */
import type { IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import { WebSocket } from 'ws';
import { KAFKA_SUBPROTOCOL } from '../../protocol/kafka/web-socket-constants.ts';
import type { StandardWebSocket, StandardWebSocketClass } from '../browser/browser-socket.ts';
import { CLOSE_MS_MAX, HANDSHAKE_MS_MAX, readRejection } from '../node/web-socket.ts';
import { createSocketFactory, type SocketRequest } from './websocket-socket-factory.ts';

export interface SocketFactoryOptions {
  /** Used instead of the WebSocket class of `ws`. */
  readonly WebSocket?: StandardWebSocketClass;
}

/**
 * Returns a kafkajs socket factory that connects over WebSocket. If there are several URLs, it
 * skips those that do not respond. The sockets implement the part of `net.Socket` that kafkajs
 * uses.
 *
 *   new Kafka({ brokers: ['flotilla:9092'], socketFactory: socketFactory('ws://localhost:8081') })
 */
export function socketFactory(
  urls: string | readonly string[],
  { WebSocket: Given }: SocketFactoryOptions = {},
): (request: SocketRequest) => Socket {
  const open = (url: string, ssl: object | undefined): StandardWebSocket =>
    Given === undefined ? openSocket(url, ssl) : new Given(url, KAFKA_SUBPROTOCOL);
  const factory = createSocketFactory(urls, { open, toBuffer });
  return (request) => factory(request) as unknown as Socket;
}

function openSocket(url: string, ssl: object | undefined): StandardWebSocket {
  const options = {
    ...ssl,
    perMessageDeflate: false,
    handshakeTimeout: HANDSHAKE_MS_MAX,
    closeTimeout: CLOSE_MS_MAX,
    // Use an all-zero WebSocket mask, which costs no CPU time. A random mask is not needed here,
    // because its only purpose is to protect proxies from scripts that run in a browser.
    generateMask: (mask: Buffer) => mask.fill(0),
  };
  const socket = new WebSocket(url, KAFKA_SUBPROTOCOL, options);
  // If the broker rejects the WebSocket upgrade, include the broker's explanation in the error. By
  // default, `ws` reports only the status code.
  socket.once('unexpected-response', (_request, response: IncomingMessage) => {
    void readRejection(response).then((sentence) => {
      socket.emit('error', new Error(`answered ${response.statusCode}: ${sentence}`));
      socket.terminate();
    });
  });
  return socket;
}

function toBuffer(data: unknown): Buffer | undefined {
  if (data instanceof ArrayBuffer) return Buffer.from(data);
  return data instanceof Uint8Array
    ? Buffer.from(data.buffer, data.byteOffset, data.length)
    : undefined;
}
