// A frozen broker must not block a client that disconnects. Method: a listener that completes the
// handshake and then stops reading.
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { WebSocketServer } from 'ws';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { encodeResponse, SUBPROTOCOL } from '../../../src/protocol/client-frame.ts';
import { CLUSTER_ID } from '../gateway/broker.ts';
import { streamOf } from '../../e2e/cluster/raw-sockets.ts';

it('a client closes its connection to a frozen broker within seconds', async () => {
  const options = { host: '127.0.0.1', port: 0, handleProtocols: () => SUBPROTOCOL };
  const server = new WebSocketServer(options);
  server.on('connection', (socket) => {
    socket.once('message', () => {
      socket.send(
        Buffer.concat(
          encodeResponse(1, { hello: { protocolVersion: 1, clusterId: CLUSTER_ID, nodeId: 1 } }),
        ),
      );
      streamOf(socket).pause();
    });
  });
  await new Promise<void>((resolve) => server.once('listening', () => resolve()));
  const { port } = server.address() as AddressInfo;
  const client = await connect(`ws://127.0.0.1:${port}`);
  vi.useFakeTimers({ toFake: ['setTimeout'] });
  onTestFinished(() => void vi.useRealTimers());
  const closed = client.close();
  // No timer fires after this, so a client that waits any longer never closes.
  await vi.advanceTimersByTimeAsync(10_000);
  await expect(closed).resolves.toBeUndefined();
  for (const socket of server.clients) socket.terminate();
  server.close();
});
