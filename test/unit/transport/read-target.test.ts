// Goal: on this version of Node, sockets read into the buffer that their reader provides. Without
// that support, everything still works, only more slowly. Method: real sockets.
import { once } from 'node:events';
import { createConnection, createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { ReadTarget, readingTo } from '../../../src/transport/read-target.ts';

const cleanups: (() => unknown)[] = [];

afterEach(() => {
  for (const cleanup of cleanups.splice(0)) cleanup();
});

async function pair(): Promise<{ readonly client: Socket; readonly accepted: Socket }> {
  const server = createServer({ pauseOnConnect: true }).listen(0, '127.0.0.1');
  cleanups.push(() => server.close());
  await once(server, 'listening');
  const connected = once(server, 'connection') as Promise<[Socket]>;
  const client = createConnection((server.address() as AddressInfo).port, '127.0.0.1');
  const [accepted] = await connected;
  cleanups.push(() => client.destroy());
  return { client, accepted };
}

describe("readingTo(), which makes a socket read into the caller's buffer,", () => {
  it('fills that buffer while it has space, and otherwise delivers the data in separate chunks', async () => {
    const { client, accepted } = await pair();
    const target = new ReadTarget();
    const socket = readingTo(target, accepted)!;
    const place = new Uint8Array(3);
    const pieces: Buffer[] = [];
    let used = 0;
    target.readBy({
      room: () => (pieces.length > 0 && used < place.length ? place.subarray(used) : undefined),
      filled: (count) => (used += count),
      received: (piece) => pieces.push(piece as Buffer),
    });
    expect(socket.isPaused()).toBe(true);
    client.write('first');
    socket.resume();
    while (pieces.length === 0) await new Promise((resolve) => setImmediate(resolve));
    client.end('second');
    await once(socket, 'end');
    expect(new TextDecoder().decode(place)).toBe('sec');
    expect(Buffer.concat(pieces).toString()).toBe('firstond');
  });

  it('returns a new socket whose destroy() also closes the original socket', async () => {
    const { client, accepted } = await pair();
    const socket = readingTo(new ReadTarget(), accepted)!;
    client.on('error', () => undefined);
    socket.destroy();
    await once(accepted, 'close');
    await once(client, 'close');
  });

  it("returns undefined and leaves the socket usable if Node's internal handle is unavailable", async () => {
    const { client, accepted } = await pair();
    const handle = Reflect.get(accepted, '_handle') as object;
    Reflect.set(accepted, '_handle', undefined);
    expect(readingTo(new ReadTarget(), accepted)).toBeUndefined();
    Reflect.set(accepted, '_handle', handle);
    accepted.resume();
    client.end('heard');
    expect(String(await once(accepted, 'data'))).toBe('heard');
  });
});
