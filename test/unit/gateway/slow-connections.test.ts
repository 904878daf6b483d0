// Goal: the broker does not disconnect a client that is slow but still making progress.
// Method: raw sockets upload a large message slowly and do not respond to pings. For the other
// direction, a client reads from the broker's send queue a little at a time.
import { connect, type Socket } from 'node:net';
import { afterEach, describe, expect, it } from 'vitest';
import { systemClock } from '../../../src/client/system-clock.ts';
import { startHttpGateway, type HttpGateway } from '../../../src/gateway/http/server.ts';
import { ResponseMemory } from '../../../src/gateway/memory/response-memory.ts';
import { SendQueue } from '../../../src/gateway/memory/send-queue.ts';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import {
  decodeServerFrame,
  encodeRequest,
  encodeResponse,
} from '../../../src/protocol/client-frame.ts';
import { brokerWith, recordingLogger, silentMeter } from './broker.ts';
import { ManualClock, RecordingConnection } from './recording-connection.ts';
import { eventually } from '../../support/eventually.ts';

const PING_MS = 50;
const NOTICE_MS = 500;
const HELLO = { protocolVersionMin: 1, protocolVersionMax: 1, tellOnTheWay: true };
const UPGRADE = [
  'GET / HTTP/1.1',
  'Host: 127.0.0.1',
  'Connection: Upgrade',
  'Upgrade: websocket',
  'Sec-WebSocket-Version: 13',
  'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==',
  'Sec-WebSocket-Protocol: flotilla.v1',
];

const ends: (() => unknown)[] = [];
afterEach(async () => {
  for (const end of ends.splice(0).reverse()) await end();
});

async function openGateway(clock: Clock = systemClock, pingMs = PING_MS): Promise<HttpGateway> {
  const gateway = await startHttpGateway({
    listeners: [{ host: '127.0.0.1', port: 0 }],
    broker: brokerWith({}),
    readiness: () => [],
    metricsText: () => Promise.resolve(''),
    clock,
    logger: recordingLogger(),
    meter: silentMeter,
    limits: { pingMs, closeMsMax: 100 },
  });
  ends.push(() => gateway.close());
  return gateway;
}

async function upgraded(gateway: HttpGateway): Promise<Socket> {
  const socket = connect(gateway.address.port, '127.0.0.1');
  ends.push(() => socket.destroy());
  socket.on('error', () => {});
  socket.write(`${UPGRADE.join('\r\n')}\r\n\r\n`);
  await new Promise((resolve) => socket.once('data', resolve));
  return socket;
}

/**
 * Builds the header of a binary WebSocket frame whose masking key is all zeros. `first` is the
 * header's first byte, which holds the FIN flag and the opcode.
 */
function headerOf(length: number, first = 0x82): Buffer {
  const header = Buffer.from([first, 0xff, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(length, 6);
  return header;
}

it('a client that does not answer pings stays connected while it uploads a large message, and receives progress notices from the broker', async () => {
  const socket = await upgraded(await openGateway());
  const hello = Buffer.concat(encodeRequest(1, { hello: HELLO }));
  socket.write(Buffer.concat([headerOf(hello.length), hello]));
  const noticeSizes: number[] = [];
  socket.on('data', (bytes: Buffer) => {
    // The broker's small frames have a two-byte header.
    for (let at = 0; at < bytes.length; at += 2 + bytes[at + 1]!) {
      if (bytes[at] !== 0x82 || bytes[at + 1]! > 125) continue;
      const { onTheWay } = decodeServerFrame(bytes.subarray(at + 2, at + 2 + bytes[at + 1]!));
      if (onTheWay) noticeSizes.push(onTheWay.bytes ?? 0);
    }
  });
  let isClosed = false;
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
  void closed.then(() => (isClosed = true));
  socket.write(headerOf(4_000_000));
  for (let part = 0; part < 100; part += 1) {
    socket.write(Buffer.alloc(2000));
    await new Promise((resolve) => setTimeout(resolve, PING_MS / 5));
  }
  expect(isClosed).toBe(false);
  expect(noticeSizes.length).toBeGreaterThan(0);
  // Every progress notice must have size 0, which means that the broker is still receiving the
  // client's message.
  expect(new Set(noticeSizes)).toEqual(new Set([0]));
  // Once the client stops sending, the broker must close the connection.
  await closed;
});

it('the broker notifies the client that it is still receiving a large request, even right after a small request', async () => {
  const clock = new ManualClock();
  const socket = await upgraded(await openGateway(clock, 15_000));
  let received = Buffer.alloc(0);
  socket.on('data', (bytes: Buffer) => (received = Buffer.concat([received, bytes])));
  const next = async (expectedBytes: number[]): Promise<void> => {
    await eventually(() => expect(received.includes(Buffer.from(expectedBytes))).toBe(true));
    received = Buffer.alloc(0);
  };
  const hello = Buffer.concat(encodeRequest(1, { hello: HELLO }));
  socket.write(Buffer.concat([headerOf(hello.length), hello]));
  await next([0x82]);
  socket.write(Buffer.concat([headerOf(5000, 0x02), Buffer.alloc(5000)]));
  // Send a ping. Its pong proves that the broker has received the fragment.
  socket.write(Buffer.from([0x89, 0x80, 0, 0, 0, 0]));
  await next([0x8a, 0]);
  clock.pass(NOTICE_MS);
  const expectedBytes = Buffer.concat(encodeResponse(0, { onTheWay: {} }));
  await next([0x82, expectedBytes.length, ...expectedBytes]);
});

describe('a slow reader', () => {
  const { stallMsMax } = SESSION_LIMITS;

  function congested(): { clock: ManualClock; connection: RecordingConnection; ended: string[] } {
    const [clock, connection, ended] = [
      new ManualClock(),
      new RecordingConnection(),
      [] as string[],
    ];
    const owner = { giveUp: (why: string) => void ended.push(why), flowed: () => undefined };
    const memory = new ResponseMemory(clock);
    const outbox = new SendQueue(connection, { clock, memory }, SESSION_LIMITS, owner);
    connection.hasRoom = false;
    connection.bufferedBytes = 10_000_000;
    outbox.send([new Uint8Array(10_000_000)]);
    return { clock, connection, ended };
  }

  it('stays connected while it keeps reading, and is disconnected when it stops', () => {
    const { clock, connection, ended } = congested();
    for (let waited = 0; waited < 20; waited += 1) {
      connection.bufferedBytes -= 100_000;
      clock.pass(stallMsMax);
    }
    expect(ended).toEqual([]);
    clock.pass(stallMsMax);
    expect(ended).toEqual(['slow reader: too little data read for 30000 ms']);
  });

  it('is disconnected when it reads almost nothing', () => {
    const { clock, connection, ended } = congested();
    connection.bufferedBytes -= 1000;
    clock.pass(stallMsMax);
    expect(ended).toHaveLength(1);
  });
});
