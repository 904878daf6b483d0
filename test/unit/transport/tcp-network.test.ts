// Goal: cover behavior that only real sockets have. Method: raw sockets at one end, TcpNetwork at
// the other.
import { spawn } from 'node:child_process';
import { createConnection, createServer, type AddressInfo, type Socket } from 'node:net';
import { once } from 'node:events';
import { afterEach, describe, expect, it } from 'vitest';
import { frameHeader } from '../../../src/base/frame-assembler.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import { FrameBudget } from '../../../src/gateway/memory/frame-budget.ts';
import { NodeClock } from '../../../src/nodejs/node-clock.ts';
import type { Address, Listener } from '../../../src/platform/network.ts';
import { TcpNetwork, type TcpNetworkOptions } from '../../../src/transport/tcp-network.ts';
import { RecordingEndpoint } from '../../contract/network.cases.ts';
import { sleep, until } from '../../support/worlds.ts';

const clock = new NodeClock();
const cleanups: (() => void)[] = [];

afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

interface Setting {
  readonly recorders: RecordingEndpoint[];
  readonly listener: Listener;
  readonly connect: () => Promise<Socket>;
}

async function listening(options: Partial<TcpNetworkOptions> = {}): Promise<Setting> {
  const recorders: RecordingEndpoint[] = [];
  const network = new TcpNetwork(options);
  const listener = await network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
    recorders.push(new RecordingEndpoint(connection));
  });
  cleanups.push(() => {
    void listener.close();
    for (const recorder of recorders) recorder.connection.close('the case is over');
  });
  const connect = async (): Promise<Socket> => {
    const socket = createConnection({ ...listener.address, noDelay: true });
    socket.on('error', () => {});
    cleanups.push(() => socket.destroy());
    await once(socket, 'connect');
    return socket;
  };
  return { recorders, listener, connect };
}

/**
 * Starts a process that listens on a port, and then suspends the process. Once its short accept
 * queue is full, the kernel drops every further SYN, so connection attempts hang.
 */
async function listenAndStop(): Promise<number> {
  const script = `const server = require('node:net').createServer().listen(
    { host: '127.0.0.1', port: 0, backlog: 1 }, () => console.log(server.address().port))`;
  const child = spawn(process.execPath, ['-e', script], { stdio: ['ignore', 'pipe', 'inherit'] });
  cleanups.push(() => child.kill('SIGKILL'));
  const [line] = (await once(child.stdout, 'data')) as [Buffer];
  const port = Number(line.toString());
  child.kill('SIGSTOP');
  for (let i = 0; i < 4; i += 1) {
    const socket = createConnection({ host: '127.0.0.1', port }).on('error', () => {});
    cleanups.push(() => socket.destroy());
    await sleep(clock, 20);
  }
  return port;
}

/** Starts a plain Node TCP server on a free port, and passes each accepted socket to `take`. */
async function relisten(_: Address, take: (socket: Socket) => void): Promise<Address> {
  const server = createServer((socket) => take(socket)).listen(0, '127.0.0.1');
  cleanups.push(() => server.close());
  await once(server, 'listening');
  return { host: '127.0.0.1', port: (server.address() as AddressInfo).port };
}

function frame(body: string): Buffer {
  const header = Buffer.alloc(4);
  header.writeUInt32BE(body.length);
  return Buffer.concat([header, Buffer.from(body)]);
}

describe('TcpNetwork', () => {
  it.each([
    ['a length over the limit', Buffer.from([0x7f, 0xff, 0xff, 0xff])],
    ['HTTP', Buffer.from('GET / HTTP/1.1\r\n\r\n')],
    ['a TLS ClientHello', Buffer.from([0x16, 0x03, 0x01, 0x02, 0x00, 0x01])],
  ])(
    'closes a connection that sends %s, reports the invalid frame length, and delivers no frame',
    async (_, bytes) => {
      const { recorders, connect } = await listening();
      const socket = await connect();
      socket.write(bytes);
      await once(socket, 'close');
      expect(recorders[0]!.frames).toEqual([]);
      expect(recorders[0]!.closings[0]).toMatch(
        /^a frame of \d+ bytes was announced, at most 67108864/,
      );
    },
  );

  it('reports that the peer is alive when only part of a frame has arrived', async () => {
    const { recorders, connect } = await listening();
    const socket = await connect();
    await until(clock, () => recorders.length === 1);
    let signs = 0;
    const frames: number[] = [];
    recorders[0]!.connection.handle({
      frame: (frame) => frames.push(frame.length),
      closed: () => undefined,
      alive: () => (signs += 1),
    });
    socket.write(frameHeader(1_000_000));
    for (let n = 1; n <= 4; n += 1) {
      const before = signs;
      socket.write(new Uint8Array(250_000));
      await until(clock, () => signs > before);
      if (n < 4) expect(frames).toEqual([]);
    }
    await until(clock, () => frames.length === 1);
  });

  it('delivers the valid frames that precede an invalid length', async () => {
    const { recorders, connect } = await listening({ frameBytesMax: 10 });
    const socket = await connect();
    socket.write(Buffer.concat([frame('good'), frame('more than ten')]));
    await until(clock, () => recorders[0]?.closings.length === 1);
    expect(recorders[0]!.texts).toEqual(['good']);
  });

  it('does not allocate memory up front for the frame size that a length prefix announces', async () => {
    const { recorders, connect } = await listening();
    const before = process.memoryUsage();
    for (let i = 0; i < 20; i += 1) (await connect()).write(Buffer.from([3, 0xff, 0xff, 0xff, 1]));
    await until(clock, () => recorders.length === 20);
    await sleep(clock, 20);
    const after = process.memoryUsage();
    expect(after.arrayBuffers - before.arrayBuffers).toBeLessThan(20 << 20);
  });

  it('reassembles frames that arrive byte by byte', async () => {
    const { recorders, connect } = await listening();
    const socket = await connect();
    for (const byte of Buffer.concat([frame('slow'), frame('and steady')])) {
      socket.write(Uint8Array.of(byte));
      await new Promise((resolve) => setImmediate(resolve));
    }
    await until(clock, () => recorders[0]?.frames.length === 2);
    expect(recorders[0]!.texts).toEqual(['slow', 'and steady']);
  });

  it.each([
    ['a socket that TcpNetwork has accepted', (to: Address) => Promise.resolve(to)],
    ['a socket that another server has accepted', relisten],
  ])(
    'reassembles large and small frames while the receiver repeatedly pauses and resumes reading (on %s)',
    async (_, place) => {
      const accepted: RecordingEndpoint[] = [];
      const network = new TcpNetwork();
      const own = await network.listen({ host: '127.0.0.1', port: 0 }, (connection) => {
        accepted.push(new RecordingEndpoint(connection));
      });
      const address = await place(own.address, (socket) =>
        accepted.push(new RecordingEndpoint(network.connectionOn(socket))),
      );
      const connection = await new TcpNetwork().connect(address);
      const near = new RecordingEndpoint(connection);
      await until(clock, () => accepted.length === 1);
      const far = accepted[0]!;
      cleanups.push(() => {
        void own.close();
        near.connection.close('the case is over');
        far.connection.close('the case is over');
      });
      const bodies = [10, 3_000_000, 0, 70_000, 200_000, 1, 900_000, 131_072].map((size, i) =>
        Buffer.alloc(size, `${i} of eight `),
      );
      for (const [recorder, other] of [
        [near, far],
        [far, near],
      ] as const) {
        for (const body of bodies) other.connection.send([body.subarray(0, 5), body.subarray(5)]);
        for (let i = 0; i < 20 && recorder.frames.length < bodies.length; i += 1) {
          recorder.connection.pause();
          await sleep(clock, 1);
          recorder.connection.resume();
          await sleep(clock, 1);
        }
        await until(clock, () => recorder.frames.length === bodies.length);
        expect(recorder.frames.every((frame, i) => bodies[i]!.equals(frame))).toBe(true);
      }
      expect([near.closings, far.closings]).toEqual([[], []]);
    },
  );

  it('closes a connection whose large frame makes no progress', async () => {
    const { recorders, connect } = await listening({ frameMsMax: 300 });
    const socket = await connect();
    socket.write(Buffer.concat([Uint8Array.of(0, 0x10, 0, 0), Buffer.alloc(100_000)]));
    await until(clock, () => recorders[0]?.closings.length === 1);
    expect(recorders[0]!.closings).toEqual([
      expect.stringMatching(
        /^a frame was not complete within 300 ms: 1000\d\d of 1048576 bytes arrived$/,
      ),
    ]);
  });

  it('reads the large frames of many connections one at a time when their shared memory budget is low', async () => {
    const MIB = 1 << 20;
    const options = {
      frameMsMax: 60_000,
      frameBudget: new FrameBudget(4 * MIB, { clock: systemClock }),
    };
    const { recorders, connect } = await listening(options);
    const sockets = await Promise.all(Array.from({ length: 6 }, connect));
    await until(clock, () => recorders.length === 6);
    const body = Buffer.alloc(8 * MIB, 'large ');
    for (const socket of sockets) socket.write(Buffer.concat([frameHeader(body.length), body]));
    await until(clock, () => recorders.every(({ frames }) => frames.length === 1));
    expect(recorders.every(({ frames }) => body.equals(frames[0]!))).toBe(true);
  });

  it('tells that a frame of any size is incomplete', async () => {
    const MIB = 1 << 20;
    const options = {
      frameMsMax: 60_000,
      frameBudget: new FrameBudget(4 * MIB, { clock: systemClock }),
    };
    const { recorders, connect } = await listening(options);
    const socket = await connect();
    socket.write(Buffer.concat([frame('small'), frame('cut short').subarray(0, 7)]));
    await until(clock, () => recorders[0]?.frames.length === 1);
    const { connection, frames } = recorders[0]!;
    expect(connection.isReceivingFrame).toBe(true);
    socket.write(frame('cut short').subarray(7));
    await until(clock, () => frames.length === 2);
    expect(connection.isReceivingFrame).toBe(false);
    socket.write(Buffer.concat([frameHeader(8 * MIB), Buffer.alloc(6 * MIB)]));
    await until(clock, () => connection.isReceivingFrame === true);
    socket.write(Buffer.alloc(2 * MIB));
    await until(clock, () => frames.length === 3);
    expect(connection.isReceivingFrame).toBe(false);
  });

  it('reports that the peer closed in the middle of a frame, and drops the partial frame', async () => {
    const { recorders, connect } = await listening();
    const socket = await connect();
    socket.end(frame('cut short').subarray(0, 7));
    await until(clock, () => recorders[0]?.closings.length === 1);
    expect(recorders[0]!.frames).toEqual([]);
    expect(recorders[0]!.closings).toEqual(['the peer closed the connection']);
  });

  it('reports that the peer reset the connection', async () => {
    const { recorders, connect } = await listening();
    const socket = await connect();
    await until(clock, () => recorders.length === 1);
    socket.resetAndDestroy();
    await until(clock, () => recorders[0]!.closings.length === 1);
    expect(recorders[0]!.closings).toEqual(['the peer reset the connection']);
  });

  it('rejects connections beyond connectionsMax', async () => {
    const { recorders, connect } = await listening({ connectionsMax: 2 });
    await connect();
    await connect();
    const third = await connect();
    await once(third, 'close');
    expect(recorders.length).toBe(2);
    recorders[0]!.connection.close('room for another');
    // Keep retrying, because the server rejects new connections until the close above has
    // completed.
    while (recorders.length < 3) {
      await connect();
      await sleep(clock, 5);
    }
  });

  it('closes a connection whose sender ignores backpressure', async () => {
    const { recorders, connect } = await listening({
      frameBytesMax: 1 << 20,
      highMarkBytes: 1 << 20,
    });
    const socket = await connect();
    socket.pause();
    await until(clock, () => recorders.length === 1);
    const recorder = recorders[0]!;
    const chunk = new Uint8Array(1 << 20);
    for (let i = 0; i < 20 && recorder.closings.length === 0; i += 1) {
      recorder.connection.send([chunk]);
      await sleep(clock, 1);
    }
    expect(recorder.closings).toEqual(['the peer is reading too slowly']);
  });

  it('closes a connection whose frame does not complete in time, but not an idle one', async () => {
    const { recorders, connect } = await listening({ frameMsMax: 50 });
    const [slow, silent] = [await connect(), await connect()];
    await until(clock, () => recorders.length === 2);
    silent.write(Uint8Array.of(0, 0, 0, 1, 7));
    slow.write(Uint8Array.of(0, 0, 0, 2));
    slow.write(Uint8Array.of(1));
    await until(clock, () => recorders.some(({ closings }) => closings.length > 0));
    const ended = recorders.find(({ closings }) => closings.length > 0)!;
    expect(ended.closings).toEqual(['a frame was not complete within 50 ms: 1 of 2 bytes arrived']);
    const other = recorders.find((recorder) => recorder !== ended)!;
    expect([other.frames.length, other.closings]).toEqual([1, []]);
  });

  it('can send larger frames than it accepts', async () => {
    const { recorders, connect } = await listening({ frameBytesMax: 10, sentFrameBytesMax: 11 });
    await connect();
    await until(clock, () => recorders.length === 1);
    expect(recorders[0]!.connection.send([new Uint8Array(11)])).toBe(true);
  });

  it("refuses to send a frame that exceeds the peer's limit", async () => {
    const { recorders, connect } = await listening({ frameBytesMax: 10 });
    await connect();
    await until(clock, () => recorders.length === 1);
    expect(() => recorders[0]!.connection.send([new Uint8Array(11)])).toThrow('size limit');
  });

  // Other kernels have a longer accept queue, or reset the connection if it is full.
  it.runIf(process.platform === 'linux')(
    'times out a connection attempt that gets no response',
    async () => {
      const port = await listenAndStop();
      const network = new TcpNetwork({ connectTimeoutMs: 200 });
      const connecting = network.connect({ host: '127.0.0.1', port });
      await expect(connecting).rejects.toMatchObject({ kind: 'unreachable' });
      await expect(connecting).rejects.toThrow('no answer within 200 ms');
    },
  );

  it('reports "unreachable" for an invalid host name, and includes the address in a listen error', async () => {
    const network = new TcpNetwork();
    await expect(network.connect({ host: 'no..host', port: 1 })).rejects.toMatchObject({
      kind: 'unreachable',
    });
    await expect(network.listen({ host: '192.0.2.1', port: 0 }, () => {})).rejects.toThrow(
      '192.0.2.1:0',
    );
  });
});
