// Goal: the chaos proxies inject exactly the faults that they claim to. Method: a real server that
// records what it receives, real clients, and a link between them.
import { connect, createServer, type AddressInfo, type Socket } from 'node:net';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { encodeHello } from '../../../../src/host/peers/handshake-frame-codec.ts';
import { newId } from '../../../../src/cli/generate-kafka-uuid.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';
import { SimRandom } from '../../../../src/sim/sim-random.ts';
import { Link } from '../../../suites/chaos/link.ts';
import { joinByHandshake, Proxy } from '../../../suites/chaos/network.ts';
import { HOST } from '../../../support/free-ports.ts';
import { eventually } from '../../../support/eventually.ts';

class Listener {
  readonly sockets: Socket[] = [];
  readonly texts: string[] = [];
  readonly ends: number[] = [];
  readonly server = createServer((socket) => {
    const at = this.sockets.push(socket) - 1;
    this.texts[at] = '';
    socket.on('data', (bytes) => (this.texts[at] += String(bytes)));
    socket.on('error', () => undefined);
    socket.on('close', () => this.ends.push(at));
  });
}

let listener: Listener;
let link: Link;
let proxy: Proxy;
const dialers: Socket[] = [];

beforeEach(async () => {
  listener = new Listener();
  await new Promise<void>((resolve) => listener.server.listen(0, HOST, resolve));
  link = new Link('1-2', new SimRandom(1, 'link'));
  const { port } = listener.server.address() as AddressInfo;
  proxy = await Proxy.start({ host: HOST, port: 0 }, { host: HOST, port }, (from, to) =>
    link.join(from, to, new Uint8Array()),
  );
});
afterEach(async () => {
  for (const dialer of dialers.splice(0)) dialer.destroy();
  await proxy.close();
  for (const socket of listener.sockets) socket.destroy();
  await new Promise((resolve) => listener.server.close(resolve));
});

function dial(port = proxy.port): { socket: Socket; heard: () => string; isClosed: () => boolean } {
  const socket = connect({ host: HOST, port });
  dialers.push(socket);
  let heard = '';
  let isClosed = false;
  socket.on('data', (bytes) => (heard += String(bytes)));
  socket.on('error', () => undefined);
  socket.on('close', () => (isClosed = true));
  return { socket, heard: () => heard, isClosed: () => isClosed };
}

/**
 * Sends three bytes to the listener, one at a time, bypassing the proxy. By the time they arrive,
 * any bytes sent earlier through the proxy should have arrived too, unless the link is holding them
 * back.
 */
async function otherTraffic(): Promise<void> {
  const { port } = listener.server.address() as AddressInfo;
  const direct = dial(port);
  const index = listener.sockets.length;
  for (let round = 0; round < 3; round += 1) {
    direct.socket.write('x');
    await eventually(() => expect(listener.texts[index]).toBe('x'.repeat(round + 1)));
  }
}

const arrives = async (text: string, at = 0): Promise<void> =>
  eventually(() => expect(listener.texts[at]).toBe(text));

describe('a proxied network link', () => {
  it('forwards bytes in both directions, and forwards the end of a connection', async () => {
    const one = dial();
    one.socket.write('a');
    await arrives('a');
    listener.sockets[0]!.write('b');
    await eventually(() => expect(one.heard()).toBe('b'));
    one.socket.end();
    await eventually(() => expect(listener.ends).toEqual([0]));
    await eventually(() => expect(one.isClosed()).toBe(true));
    expect(link.connections).toBe(0);
  });

  it('can delay bytes', async () => {
    const one = dial();
    one.socket.write('a');
    await arrives('a');
    link.delay(150, 150);
    const sentAtMs = performance.now();
    one.socket.write('b');
    await arrives('ab');
    // Allow 149 ms instead of 150, because timers have a resolution of 1 ms and can fire slightly
    // early.
    expect(performance.now() - sentAtMs).toBeGreaterThanOrEqual(149);
  });

  it('reorders bytes across connections, but never within one', async () => {
    const one = dial();
    const other = dial();
    one.socket.write('a');
    await arrives('a');
    other.socket.write('a');
    await arrives('a', 1);
    link.delay(600_000, 600_000);
    one.socket.write('b');
    await otherTraffic();
    link.delay(0, 0);
    one.socket.write('c');
    other.socket.write('b');
    await arrives('ab', 1);
    await otherTraffic();
    expect(listener.texts[0]).toBe('a');
  });

  it('can be blocked in one direction, and delivers the delayed bytes when it is unblocked', async () => {
    const one = dial();
    one.socket.write('a');
    await arrives('a');
    link.hold('there');
    one.socket.write('b');
    listener.sockets[0]!.write('c');
    await eventually(() => expect(one.heard()).toBe('c'));
    await otherTraffic();
    expect(listener.texts[0]).toBe('a');
    link.heal();
    await arrives('ab');
  });

  it('that is paused delivers no data from new connections until it is resumed', async () => {
    link.hold('there', 'back');
    const one = dial();
    one.socket.write('a');
    await eventually(() => expect(link.connections).toBe(1));
    await otherTraffic();
    expect(listener.texts.filter((text) => text.includes('a'))).toEqual([]);
    link.heal();
    await arrives('a');
  });

  it('loses bytes in flight when it is cut, and closes both ends', async () => {
    const one = dial();
    one.socket.write('a');
    await arrives('a');
    link.hold('there');
    one.socket.write('b');
    await otherTraffic();
    link.cut();
    await eventually(() => expect(one.isClosed()).toBe(true));
    await eventually(() => expect(listener.ends).toContain(0));
    expect(listener.texts[0]).toBe('a');
  });

  it('can deliver delayed bytes to the server after the client has already been disconnected', async () => {
    const one = dial();
    one.socket.write('a');
    await arrives('a');
    link.hold('there');
    one.socket.write('late');
    await otherTraffic();
    link.tear();
    await eventually(() => expect(one.isClosed()).toBe(true));
    expect(listener.ends).toEqual([]);
    link.heal();
    await arrives('alate');
    await eventually(() => expect(listener.ends).toContain(0));
  });

  it('closes the client connection if nothing listens on the target port', async () => {
    const nobody = createServer();
    await new Promise<void>((resolve) => nobody.listen(0, HOST, resolve));
    const { port } = nobody.address() as AddressInfo;
    await new Promise((resolve) => nobody.close(resolve));
    const join = vi.fn();
    await using disposable = {
      proxy: await Proxy.start({ host: HOST, port: 0 }, { host: HOST, port }, join),
      async [Symbol.asyncDispose]() {
        await this.proxy.close();
      },
    };
    const one = dial(disposable.proxy.port);
    await eventually(() => expect(one.isClosed()).toBe(true));
  });
});

describe('the proxy of a broker', () => {
  const hello = (node: number): Buffer => {
    const frame = encodeHello({
      kind: 'hello',
      hello: {
        nodeId: nodeId(node),
        clusterId: uuid(newId()),
        directoryId: uuid(newId()),
        formatId: uuid(newId()),
      },
    });
    const size = Buffer.alloc(4);
    size.writeUInt32BE(frame.length);
    return Buffer.concat([size, frame]);
  };

  async function greeted(bytes: Buffer): Promise<number[]> {
    const asked: number[] = [];
    const { port } = listener.server.address() as AddressInfo;
    const peers = await Proxy.start({ host: HOST, port: 0 }, { host: HOST, port }, (from, to) =>
      joinByHandshake(from, to, (dialer) => {
        asked.push(dialer);
        return dialer === 1 ? link : undefined;
      }),
    );
    const one = dial(peers.port);
    for (const byte of bytes) one.socket.write(Buffer.from([byte]));
    await eventually(() => expect(asked.length + Number(one.isClosed())).toBeGreaterThan(0));
    if (asked[0] === 1) await arrives(String(bytes), listener.texts.length - 1);
    else await eventually(() => expect(one.isClosed()).toBe(true));
    await peers.close();
    return asked;
  }

  it('identifies the connecting broker from its handshake, and forwards the handshake unchanged', async () => {
    expect(await greeted(hello(1))).toEqual([1]);
    expect(link.connections).toBe(1);
  });

  it('closes a connection that does not start with the handshake of a known broker', async () => {
    expect(await greeted(hello(7))).toEqual([7]);
    expect(await greeted(Buffer.from('GET / HTTP/1.1\r\n'))).toEqual([]);
    expect(link.connections).toBe(0);
  });
});
