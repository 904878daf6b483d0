// Goal: a connection loses no frame while it is paused or waits for its turn to read.
// Method: a real socket that is read through 'data' events, like a TLS socket.
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { expect, it, onTestFinished, vi } from 'vitest';
import { frameHeader } from '../../../src/base/frame-assembler.ts';
import { ReadTurns } from '../../../src/base/read-turns.ts';
import { TcpConnection } from '../../../src/transport/tcp-connection.ts';

const OPTIONS = { frameBytesMax: 1024, highMarkBytes: 1024, lowMarkBytes: 512 };

const frameOf = (byte: number): Buffer => Buffer.concat([frameHeader(1), Uint8Array.of(byte)]);

async function socketPair(): Promise<{ peer: Socket; socket: Socket }> {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const peer = connect((server.address() as AddressInfo).port, '127.0.0.1');
  onTestFinished(() => void peer.destroy());
  const [socket] = (await once(server, 'connection')) as [Socket];
  return { peer, socket };
}

it('delivers the frames that arrived before the peer closed, and then reports the close', async () => {
  const { peer, socket } = await socketPair();
  peer.end(Buffer.concat([1, 2, 3].map(frameOf)));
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

it.each(['turn', 'session'])(
  'reads on only when its turn has come and its session allows it, the %s first',
  async (first) => {
    const { peer, socket } = await socketPair();
    const readTurns = new ReadTurns(() => undefined);
    const mustWait = vi.spyOn(readTurns, 'mustWaitAfter').mockReturnValueOnce(true);
    const connection = new TcpConnection(socket, { ...OPTIONS, readTurns });
    const received: number[] = [];
    connection.handle({ frame: (frame) => void received.push(frame[0]!), closed: () => undefined });
    peer.write(frameOf(1));
    await expect.poll(() => received).toEqual([1]);
    expect(socket.isPaused()).toBe(true);

    peer.write(frameOf(2));
    connection.pause();
    const steps = [mustWait.mock.calls[0]![1], () => connection.resume()];
    if (first === 'session') steps.reverse();
    steps[0]!();
    await Promise.resolve();
    expect(socket.isPaused()).toBe(true);
    steps[1]!();
    await expect.poll(() => received).toEqual([1, 2]);
  },
);

it('still sends after an oversized frame, if it discards its input', async () => {
  const { peer, socket } = await socketPair();
  const connection = new TcpConnection(socket, OPTIONS);
  const frame = vi.fn<() => void>();
  connection.handle({ frame, closed: () => undefined });
  connection.pause();
  const input = Buffer.concat([frameOf(1), frameHeader(2048), Buffer.alloc(1_000_000)]);
  peer.write(input);
  connection.discardInput();
  await expect.poll(() => socket.bytesRead).toBe(input.length);
  connection.send([Uint8Array.of(7)]);
  expect((await once(peer, 'data'))[0]).toEqual(frameOf(7));
  expect(frame).not.toHaveBeenCalled();
});

it('reports a close that arrived during a pause, once it discards its input', async () => {
  const { peer, socket } = await socketPair();
  peer.end(Buffer.concat([1, 2].map(frameOf)));
  const connection = new TcpConnection(socket, OPTIONS);
  const closed = vi.fn<(reason: string) => void>();
  connection.handle({ frame: () => connection.pause(), closed });
  await once(socket, 'close');
  connection.discardInput();
  await new Promise(setImmediate);
  expect(closed).toHaveBeenCalledWith('the peer closed the connection');
});
