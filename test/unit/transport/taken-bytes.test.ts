// Goal: a connection's count of sent bytes advances while a client slowly reads one large response,
// over both TCP and TLS.
// Method: real sockets, and a client that reads part of one write and then stops.
import { connect, createServer, type Server, type Socket } from 'node:net';
import { connect as connectTls, createServer as createTlsServer } from 'node:tls';
import { afterEach, expect, it } from 'vitest';
import type { WebSocket } from 'ws';
import { WsConnection } from '../../../src/websocket/ws-connection.ts';
import { TcpConnection } from '../../../src/transport/tcp-connection.ts';
import { TestAuthority } from '../../support/certificates.ts';
import { eventually } from '../../support/eventually.ts';

const MIB = 1024 * 1024;
const OPTIONS = { frameBytesMax: 64 * MIB, highMarkBytes: 8 * MIB, lowMarkBytes: 4 * MIB };

const ends: (() => unknown)[] = [];
afterEach(() => {
  for (const end of ends.splice(0).reverse()) end();
});

async function portOf(server: Server): Promise<number> {
  ends.push(() => server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return (server.address() as { port: number }).port;
}

async function tcp(serve: (socket: Socket) => void): Promise<Socket> {
  return connect(await portOf(createServer(serve)), '127.0.0.1');
}

async function tls(serve: (socket: Socket) => void): Promise<Socket> {
  const authority = new TestAuthority();
  ends.push(() => authority[Symbol.dispose]());
  const { certificate: cert, key } = authority.issue('broker');
  const port = await portOf(createTlsServer({ cert, key }, serve));
  return connectTls({ port, host: '127.0.0.1', ca: authority.ca.certificate });
}

it.each([
  ['TCP', tcp],
  ['TLS', tls],
])(
  "over %s, a connection's count of sent bytes includes the part of a large write that has been sent so far",
  async (_, open) => {
    let served: Socket | undefined;
    const client = await open((socket) => {
      served = socket.on('error', () => undefined);
      new TcpConnection(socket, OPTIONS).send([new Uint8Array(48 * MIB)]);
    });
    ends.push(
      () => client.destroy(),
      () => served?.destroy(),
    );
    let readBytes = 0;
    client.on('data', ({ length }) => {
      readBytes += length;
      if (readBytes >= 16 * MIB) client.pause();
    });
    await eventually(() => expect(readBytes).toBeGreaterThanOrEqual(16 * MIB));
    const remote = { host: '', port: 0 };
    const { takenBytes } = new WsConnection({} as WebSocket, served!, remote);
    expect(takenBytes).toBeGreaterThanOrEqual(16 * MIB);
    expect(new TcpConnection(served!, OPTIONS).takenBytes).toBe(takenBytes);
  },
);
