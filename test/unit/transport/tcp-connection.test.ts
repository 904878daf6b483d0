// Goal: a paused connection loses no frame when its peer closes, as a producer with acks=0 does.
// Method: a real socket that is read through 'data' events, like a TLS socket.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { frameHeader } from '../../../src/base/frame-assembler.ts';
import { TcpConnection } from '../../../src/transport/tcp-connection.ts';

const OPTIONS = { frameBytesMax: 1024, highMarkBytes: 1024, lowMarkBytes: 512 };

it('delivers the frames that arrived before the peer closed, and then reports the close', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const frames = [1, 2, 3].flatMap((byte) => [frameHeader(1), Uint8Array.of(byte)]);
  connect((server.address() as AddressInfo).port, '127.0.0.1').end(Buffer.concat(frames));
  const [socket] = (await once(server, 'connection')) as [Socket];
  const connection = new TcpConnection(socket, OPTIONS);
  const received: number[] = [];
  const closed = new Promise<string>((resolve) =>
    connection.handle({
      frame: (frame) => {
        received.push(frame[0]!);
        if (received.length === 1) connection.pause();
        else connection.send([frame]);
      },
      closed: resolve,
    }),
  );
  await once(socket, 'close');
  connection.resume();
  expect(await closed).toBe('the peer closed the connection');
  expect(received).toEqual([1, 2, 3]);
});
