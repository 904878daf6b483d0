// Goal: the WebSocket listener accepts, rejects and disconnects the right clients, with clear
// messages. Method: a real port, `ws` and raw TCP sockets as clients, and shortened timeouts.
import { connect as connectTcp, type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { WebSocket, type ClientOptions } from 'ws';
import type { BrokerApi, ProduceReceipt } from '../../../src/api/broker-api.ts';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { systemClock } from '../../../src/client/system-clock.ts';
import {
  startHttpGateway,
  type HttpGateway,
  type HttpGatewayLimits,
} from '../../../src/gateway/http/server.ts';
import { splitBatches } from '../../../src/client/connection/split-batches.ts';
import {
  decodeServerFrame,
  encodeRequest,
  type Request,
  type ServerFrame,
} from '../../../src/protocol/client-frame.ts';
import {
  batchOf,
  brokerWith,
  CLUSTER_ID,
  fetchResult,
  RECEIPT,
  recordingLogger,
  silentMeter,
} from './broker.ts';
import { LogBroker, offsetsOf } from './log-broker.ts';
import { LONGER_THAN_TEST_MS } from '../../support/time-limits.ts';

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

interface StartOptions {
  readonly methods?: Partial<BrokerApi>;
  readonly limits?: Partial<HttpGatewayLimits>;
  readonly allowedOrigins?: readonly string[];
}

async function start({ methods, limits, allowedOrigins }: StartOptions = {}): Promise<HttpGateway> {
  const gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    broker: brokerWith(methods),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock: systemClock,
    logger: recordingLogger(),
    meter: silentMeter,
    limits: limits ?? {},
    allowedOrigins: allowedOrigins ?? [],
  });
  ends.push(() => gateway.close());
  return gateway;
}

interface Attempt {
  readonly path?: string;
  readonly protocols?: string[];
  readonly options?: ClientOptions;
}

/** Resolves with 'open', or with the status and message of the rejection. */
function attempt(
  gateway: HttpGateway,
  { path = '/', protocols = ['flotilla.v1'], options }: Attempt = {},
): Promise<string> {
  const socket = new WebSocket(`ws://127.0.0.1:${gateway.address.port}${path}`, protocols, options);
  ends.push(() => socket.terminate());
  return new Promise((resolve) => {
    socket.on('open', () => resolve(`open ${socket.protocol}`));
    socket.on('error', (error) => resolve(`error ${error.message}`));
    socket.on('unexpected-response', (_request, response) => {
      let body = '';
      response.on('data', (chunk) => (body += chunk));
      response.on('end', () => resolve(`${response.statusCode} ${body.trim()}`));
    });
  });
}

async function open(gateway: HttpGateway, options: ClientOptions = {}): Promise<WebSocket> {
  const socket = new WebSocket(`ws://127.0.0.1:${gateway.address.port}/`, 'flotilla.v1', options);
  ends.push(() => socket.terminate());
  socket.on('error', () => {});
  await new Promise((resolve) => socket.once('open', resolve));
  return socket;
}

function send(socket: WebSocket, correlationId: number, request: Request): void {
  socket.send(Buffer.concat(encodeRequest(correlationId, request)));
}

const HELLO = { hello: { protocolVersionMin: 1, protocolVersionMax: 1 } };

async function openWithHandshake(gateway: HttpGateway): Promise<WebSocket> {
  const socket = await open(gateway);
  send(socket, 1, HELLO);
  await new Promise((resolve) => socket.once('message', resolve));
  return socket;
}

function closing(socket: WebSocket): Promise<[code: number, reason: string]> {
  return new Promise((resolve) => {
    socket.once('close', (code, reason) => resolve([code, reason.toString()]));
  });
}

/** Checks that the gateway still serves other clients. */
async function expectServes(gateway: HttpGateway): Promise<void> {
  const client = await connect(`ws://127.0.0.1:${gateway.address.port}`);
  expect((await client.describeCluster()).clusterId).toBe(CLUSTER_ID);
  await client.close();
}

describe('a WebSocket upgrade', () => {
  it('chooses flotilla.v1 among the subprotocols that are offered', async () => {
    const gateway = await start();
    expect(await attempt(gateway)).toBe('open flotilla.v1');
    expect(await attempt(gateway, { protocols: ['other', 'flotilla.v1'] })).toBe(
      'open flotilla.v1',
    );
  });

  it('that does not offer the flotilla.v1 subprotocol is rejected with a message that names that subprotocol', async () => {
    const gateway = await start();
    for (const protocols of [[], ['flotilla.v2'], ['Flotilla.v1'], ['flotilla.v1x']]) {
      expect(await attempt(gateway, { protocols })).toContain(
        '400 The WebSocket subprotocol must be flotilla.v1. For JSON, connect to /v1/topics/',
      );
    }
  });

  it('at another path is rejected', async () => {
    const gateway = await start();
    for (const path of ['/v1', '/../../etc/passwd', '/?token=x']) {
      expect(await attempt(gateway, { path })).toMatch(/^404 /);
    }
  });

  it("from a web page is accepted only if the page's origin is the broker itself or is on the allow-list", async () => {
    const gateway = await start({ allowedOrigins: ['https://console.example.com'] });
    const { port } = gateway.address;
    const from = (origin: string, host?: string): Promise<string> =>
      attempt(gateway, { options: { origin, ...(host ? { headers: { Host: host } } : {}) } });
    expect(await from(`http://127.0.0.1:${port}`)).toMatch(/^open/);
    expect(await from(`http://localhost:${port}`, `localhost:${port}`)).toMatch(/^open/);
    expect(await from('https://console.example.com')).toMatch(/^open/);
    for (const origin of [
      'http://evil.example',
      'null',
      'http://127.0.0.1:1',
      'https://console.example.com.evil',
    ]) {
      expect(await from(origin)).toMatch(/^403 This broker does not allow web pages of /);
    }
    // In a DNS rebinding attack, the attacker's domain resolves to the broker's address. The Origin
    // header then matches the Host header, but the request must still be rejected.
    expect(await from(`http://evil.example:${port}`, `evil.example:${port}`)).toMatch(/^403 /);
  });

  it('from a localhost page on any port is accepted if the allowed origins include http://localhost:*', async () => {
    const gateway = await start({ allowedOrigins: ['http://localhost:*'] });
    const from = (origin: string): Promise<string> => attempt(gateway, { options: { origin } });
    for (const origin of ['http://localhost:5173', 'http://localhost']) {
      expect(await from(origin)).toMatch(/^open/);
    }
    for (const origin of [
      'https://localhost:5173',
      'http://localhost.evil.example:5173',
      'http://localhost:5173.evil.example',
      'http://evil.example:5173',
      'http://localhost:*',
    ]) {
      expect(await from(origin)).toMatch(/^403 /);
    }
  });

  it('over the connection limits is rejected, and succeeds after another client disconnects', async () => {
    const gateway = await start({ limits: { connectionsMax: 2 } });
    const first = await open(gateway);
    await open(gateway);
    expect(await attempt(gateway)).toMatch(/^503 /);
    first.close();
    await closing(first);
    await expect.poll(() => attempt(gateway)).toMatch(/^open/);
    const perAddress = await start({ limits: { connectionsPerAddressMax: 1 } });
    await open(perAddress);
    expect(await attempt(perAddress)).toMatch(/^429 /);
  });
});

describe('a connection', () => {
  it('that sends a text frame is closed with 1003 and a reason', async () => {
    const gateway = await start();
    const socket = await openWithHandshake(gateway);
    socket.send('{"produce":{}}');
    expect(await closing(socket)).toEqual([1003, expect.stringContaining('for JSON')]);
    await expectServes(gateway);
  });

  it('that sends an oversized message is closed with 1009', async () => {
    const gateway = await start();
    const socket = await openWithHandshake(gateway);
    socket.send(Buffer.alloc(8 * 1024 * 1024 + 1));
    expect((await closing(socket))[0]).toBe(1009);
    await expectServes(gateway);
  });

  it('that sends garbage is closed with 1002', async () => {
    const gateway = await start();
    const socket = await openWithHandshake(gateway);
    socket.send(Buffer.from('garbage'));
    expect((await closing(socket))[0]).toBe(1002);
    await expectServes(gateway);
  });

  it('that sends nothing is closed with WebSocket close code 1008 (policy violation)', async () => {
    const gateway = await start({ limits: { helloMsMax: 50 } });
    expect(await closing(await open(gateway))).toEqual([1008, 'no hello within 50 ms']);
  });

  it('that splits a message into thousands of fragments is closed', async () => {
    const gateway = await start();
    const socket = await openWithHandshake(gateway);
    const closed = closing(socket);
    for (let i = 0; i < 2000; i += 1) socket.send(Buffer.of(0), { fin: false });
    expect((await closed)[0]).not.toBe(1000);
    await expectServes(gateway);
  });

  it('that violates the WebSocket protocol is closed without affecting others', async () => {
    const gateway = await start();
    const frames = {
      'not masked': [0x82, 0x01, 0x00],
      'reserved bits': [0xf2, 0x80, 0, 0, 0, 0],
      'reserved opcode': [0x83, 0x80, 0, 0, 0, 0],
      'fragmented ping': [0x09, 0x80, 0, 0, 0, 0],
      'close with a bad code': [0x88, 0x82, 0, 0, 0, 0, 0x03, 0xec],
      'a length of 2^63': [0x82, 0xff, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0],
    };
    for (const frame of Object.values(frames)) {
      const socket = await openRaw(gateway);
      const ended = new Promise((resolve) => socket.once('close', resolve));
      socket.write(Buffer.from(frame));
      await ended;
    }
    await expectServes(gateway);
  });

  it('that floods the broker with pings is closed with 1008, even if they arrive all at once', async () => {
    const gateway = await start();
    const steady = await openWithHandshake(gateway);
    const closed = closing(steady);
    for (let i = 0; i < 200 && steady.readyState === WebSocket.OPEN; i += 1) {
      steady.ping();
      if (i % 10 === 0) await new Promise((resolve) => setImmediate(resolve));
    }
    expect(await closed).toEqual([1008, 'too many pings']);

    const burst = await openWithHandshake(gateway);
    const ended = closing(burst);
    for (let i = 0; i < 500; i += 1) burst.ping();
    expect(await ended).toEqual([1008, 'too many pings']);
    await expectServes(gateway);
  });

  it('is closed after two unanswered pings, and stays open if it answers them', async () => {
    const gateway = await start({ limits: { pingMs: 100 } });
    const silent = await openRaw(gateway);
    const alive = await openWithHandshake(gateway);
    const started = performance.now();
    await new Promise((resolve) => silent.once('close', resolve));
    expect(performance.now() - started).toBeGreaterThan(150);
    expect(alive.readyState).toBe(WebSocket.OPEN);
  });

  it('is paused and eventually closed if the client never reads its responses', async () => {
    let fetches = 0;
    const gateway = await start({
      methods: {
        fetch: () => {
          fetches += 1;
          return Promise.resolve(fetchResult([batchOf(1024 * 1024)]));
        },
      },
      limits: { stallMsMax: 300, closeMsMax: 100 },
    });
    const socket = await openWithHandshake(gateway);
    const closed = closing(socket);
    socket.pause();
    for (let id = 10; id < 110; id += 1) {
      send(socket, id, { fetch: { topic: 'demo', bytesMax: 1024 * 1024 } });
      if (id % 10 === 0) await new Promise((resolve) => setTimeout(resolve, 5));
    }
    await new Promise((resolve) => setTimeout(resolve, 1000));
    expect(fetches).toBeLessThan(100);
    await expectServes(gateway);
    socket.resume();
    expect([1006, 1013]).toContain((await closed)[0]);
  });

  it('gets every response in full when it reads slowly', async () => {
    const gateway = await start({
      methods: { fetch: () => Promise.resolve(fetchResult([batchOf(1024 * 1024, 5)])) },
    });
    const socket = await openWithHandshake(gateway);
    let received = 0;
    socket.on('message', (data: Buffer) => {
      received += 1;
      expect(data.length).toBeGreaterThan(1024 * 1024);
      socket.pause();
      setTimeout(() => socket.resume(), 5);
    });
    for (let id = 10; id < 60; id += 1) {
      send(socket, id, { fetch: { topic: 'demo', bytesMax: 1024 * 1024 } });
    }
    await expect.poll(() => received).toBe(50);
  });
});

describe('closing the listener', () => {
  // The drain timeout is ten minutes, so this test would time out if `close` waited for the dead
  // client.
  it('notifies the clients, closes with 1001, and does not wait for dead clients', async () => {
    const gateway = await start({ limits: { closeMsMax: 200, drainMs: LONGER_THAN_TEST_MS } });
    const responsive = await openWithHandshake(gateway);
    await openRaw(gateway);
    const closed = closing(responsive);
    const notice = nextFrame(responsive);
    await gateway.close();
    expect(await notice).toMatchObject({
      correlationId: 0,
      draining: { withinMs: LONGER_THAN_TEST_MS },
    });
    expect(await closed).toEqual([1001, 'the broker is stopping']);
  });

  it('is immediate if only subscriptions and long polls are pending', async () => {
    const gateway = await start({
      methods: { fetch: () => new Promise(() => {}) },
      limits: { drainMs: LONGER_THAN_TEST_MS },
    });
    const socket = await openWithHandshake(gateway);
    send(socket, 2, {
      fetch: { topic: 'demo', bytesMin: 1, bytesMax: 1000, waitMsMax: LONGER_THAN_TEST_MS },
    });
    await expectServes(gateway);
    await gateway.close();
  });

  it('waits for requests in flight and accepts no new clients meanwhile', async () => {
    let answer = (): void => {};
    const produced = new Promise<ProduceReceipt>((resolve) => (answer = () => resolve(RECEIPT)));
    const gateway = await start({
      methods: { produce: () => produced },
      limits: { drainMs: LONGER_THAN_TEST_MS },
    });
    const socket = await openWithHandshake(gateway);
    const closed = closing(socket);
    const records = batchOf(100);
    send(socket, 2, { produce: { topic: 'demo', timeoutMs: 60_000, records } });
    await expectServes(gateway);
    const notice = nextFrame(socket);
    const closingGateway = gateway.close();
    expect(await notice).toMatchObject({ draining: { withinMs: LONGER_THAN_TEST_MS } });
    expect(await attempt(gateway)).toMatch(/^error/);
    const receipt = nextFrame(socket);
    answer();
    expect(await receipt).toMatchObject({ correlationId: 2, produce: { baseOffset: 7 } });
    expect((await closed)[0]).toBe(1001);
    await closingGateway;
  });

  it('waits for requests in flight no longer than the drain timeout', async () => {
    const gateway = await start({
      methods: { produce: () => new Promise(() => {}) },
      limits: { drainMs: 300 },
    });
    const socket = await openWithHandshake(gateway);
    const closed = closing(socket);
    send(socket, 2, { produce: { topic: 'demo', timeoutMs: 60_000, records: batchOf(100) } });
    await expectServes(gateway);
    const started = performance.now();
    await gateway.close();
    expect(performance.now() - started).toBeGreaterThan(250);
    expect((await closed)[0]).toBe(1001);
  });
});

describe('a subscriber', () => {
  const WANTED = { topic: 'demo', earliest: {}, creditBytes: 2 ** 30, creditRecords: 2 ** 30 };

  async function openSubscribed(limits: Partial<HttpGatewayLimits> = {}) {
    const log = new LogBroker(systemClock);
    log.appendCopies(100, 200_000);
    const gateway = await start({ methods: log.api, limits });
    const socket = await openWithHandshake(gateway);
    const closed = closing(socket);
    send(socket, 5, { subscribe: WANTED });
    return { log, gateway, socket, closed };
  }

  it('that does not read its socket is sent only a bounded amount of data, and is then disconnected', async () => {
    const { log, gateway, socket, closed } = await openSubscribed({
      stallMsMax: 100,
      closeMsMax: 100,
    });
    socket.pause();
    await new Promise((resolve) => setTimeout(resolve, 200));
    const { length } = log.fetched;
    // The limit is generous because the kernel's socket buffers hold more data than the broker's
    // own send buffer.
    expect(length).toBeLessThan(90);
    await expectServes(gateway);
    // Give the broker time to detect the stalled client. For the first 400 ms, the kernel's socket
    // buffers still accept some data, so the client appears to be reading.
    await new Promise((resolve) => setTimeout(resolve, 1200));
    expect(log.fetched.length).toBeLessThan(90);
    socket.resume();
    expect([1006, 1013]).toContain((await closed)[0]);
    await expectServes(gateway);
  });

  it('that reads slowly receives every record in order', async () => {
    const { socket } = await openSubscribed({ stallMsMax: 2000 });
    const offsets: number[] = [];
    socket.on('message', (data: Buffer) => {
      const { subscribedRecords } = decodeServerFrame(data);
      offsets.push(...offsetsOf(splitBatches(subscribedRecords?.records ?? new Uint8Array())));
      socket.pause();
      setTimeout(() => socket.resume(), 2);
    });
    await expect.poll(() => offsets.length).toBe(100);
    expect(offsets).toEqual(Array.from({ length: 100 }, (_, at) => at));
  });
});

function nextFrame(socket: WebSocket): Promise<ServerFrame> {
  return new Promise((resolve) => {
    socket.once('message', (data: Buffer) => resolve(decodeServerFrame(data)));
  });
}

/**
 * Opens a plain TCP socket and completes the WebSocket handshake. After that, the socket sends only
 * the bytes that the test writes to it.
 */
async function openRaw(gateway: HttpGateway): Promise<Socket> {
  const socket = connectTcp(gateway.address.port, '127.0.0.1');
  ends.push(() => socket.destroy());
  socket.on('error', () => {});
  socket.write(
    [
      'GET / HTTP/1.1',
      'Host: 127.0.0.1',
      'Connection: Upgrade',
      'Upgrade: websocket',
      'Sec-WebSocket-Version: 13',
      'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==',
      'Sec-WebSocket-Protocol: flotilla.v1',
      '',
      '',
    ].join('\r\n'),
  );
  await new Promise((resolve) => socket.once('data', resolve));
  socket.resume();
  return socket;
}
