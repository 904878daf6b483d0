// Goal: the broker encodes WebSocket frames exactly as the `ws` library does. When it has many
// clients, it pings them in groups rather than all at once.
// Method: real `ws` sockets over in-memory streams.
import type { IncomingMessage } from 'node:http';
import { Duplex } from 'node:stream';
import { expect, test } from 'vitest';
import { WebSocketServer, type WebSocket } from 'ws';
import {
  GATEWAY_LIMITS,
  WebSocketGateway,
  type GatewayModules,
} from '../../../src/gateway/ws/web-socket-gateway.ts';
import type { ListenerContext } from '../../../src/gateway/ws/client-session.ts';
import { SLICE_PUSHES } from '../../../src/platform/delivery-queue.ts';
import { ServerConnection } from '../../../src/gateway/ws/server-connection.ts';
import { WsConnection } from '../../../src/websocket/ws-connection.ts';
import { SUBPROTOCOL } from '../../../src/protocol/client-frame.ts';
import { brokerWith, recordingLogger } from './broker.ts';
import { ManualClock, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const REQUEST = {
  method: 'GET',
  url: '/',
  socket: { remoteAddress: '127.0.0.1' },
  headers: {
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
    'sec-websocket-protocol': SUBPROTOCOL,
  },
} as unknown as IncomingMessage;

class RecordingStream extends Duplex {
  readonly chunks: Buffer[] = [];

  override _read(): void {}

  override _write(chunk: Buffer, _encoding: unknown, done: () => void): void {
    this.chunks.push(chunk);
    done();
  }
}

async function bytesSentBy(
  Connection: typeof WsConnection,
  messages: Uint8Array[][],
): Promise<string> {
  const stream = new RecordingStream();
  const socket = await new Promise<WebSocket>((resolve) =>
    new WebSocketServer({ noServer: true }).handleUpgrade(
      REQUEST,
      stream,
      Buffer.alloc(0),
      resolve,
    ),
  );
  const connection = new Connection(socket, stream, { host: '', port: 0 });
  for (const message of messages) connection.send(message);
  await settle();
  return Buffer.concat(stream.chunks).toString('hex');
}

test('the server sends small, large and repeated WebSocket messages with exactly the same bytes as the `ws` library', async () => {
  const messages = [1, 125, 126, 70_000, 127, 16_383, 16_384].flatMap((size) => {
    const message = [Uint8Array.of(1), new Uint8Array(size - 1).fill(size % 251)];
    return [message, message];
  });
  expect(await bytesSentBy(ServerConnection, messages)).toBe(
    await bytesSentBy(WsConnection, messages),
  );
});

test('pings to many clients are sent in groups, not all at once', () => {
  const clock = new ManualClock();
  const setTimer = clock.setTimer.bind(clock);
  // As in Node, a timer never fires in the event loop iteration that set it.
  clock.setTimer = (delayMs, fire) => setTimer(Math.max(delayMs, 1), fire);
  const modules = sessionModules(brokerWith({}), clock, recordingLogger(), { helloMsMax: 1e9 });
  const gateway = new WebSocketGateway(modules as unknown as GatewayModules, GATEWAY_LIMITS);
  const streams = Array.from({ length: SLICE_PUSHES + 1 }, () => new RecordingStream());
  for (const stream of streams)
    gateway.upgrade(REQUEST, stream, Buffer.alloc(0), {} as ListenerContext);
  const pingedAfter = (ms: number): number => {
    for (const { chunks } of streams) chunks.length = 0;
    clock.pass(ms);
    return streams.filter(({ chunks }) => chunks.length > 0).length;
  };
  const { pingMs } = GATEWAY_LIMITS;
  expect([pingMs, 1, 1, pingMs].map(pingedAfter)).toEqual([SLICE_PUSHES, 1, 0, SLICE_PUSHES]);
});
