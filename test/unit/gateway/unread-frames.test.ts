// Goal: if a client stops reading, its unsent responses use little more memory than the configured
// limit. This includes tiny responses, each of which can keep a whole block of Node's buffer pool
// alive.
// Method: run a real WebSocket over a stream whose writes are blocked. Allocate other buffers
// between responses, so that the responses land in different pool blocks.
import type { IncomingMessage } from 'node:http';
import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { WebSocketServer, type WebSocket } from 'ws';
import { ResponseMemory } from '../../../src/gateway/memory/response-memory.ts';
import { SendQueue } from '../../../src/gateway/memory/send-queue.ts';
import { SESSION_LIMITS } from '../../../src/gateway/ws/limits.ts';
import { ServerConnection } from '../../../src/gateway/ws/server-connection.ts';
import { encodeResponse } from '../../../src/protocol/client-frame.ts';
import { ManualClock } from './recording-connection.ts';
import { eventually } from '../../support/eventually.ts';

const MIB = 1024 * 1024;
const HEADERS = {
  upgrade: 'websocket',
  'sec-websocket-version': '13',
  'sec-websocket-key': 'AAAAAAAAAAAAAAAAAAAAAA==',
};

class Line extends Duplex {
  /**
   * The ArrayBuffers behind the chunks that are queued on this stream. A queued chunk keeps its
   * whole ArrayBuffer in memory.
   */
  readonly blocks = new Set<ArrayBufferLike>();
  private isOpen = false;
  private goOn: (() => void) | undefined;

  override write(chunk: unknown, ...rest: unknown[]): boolean {
    if (chunk instanceof Uint8Array) this.blocks.add(chunk.buffer);
    return super.write(chunk, ...(rest as []));
  }

  override _read(): void {}

  override _write(_chunk: unknown, _encoding: unknown, done: () => void): void {
    if (this.isOpen) done();
    else this.goOn = done;
  }

  open(): void {
    this.isOpen = true;
    this.goOn?.();
  }
}

async function connect() {
  const line = new Line();
  const request = { method: 'GET', headers: HEADERS } as unknown as IncomingMessage;
  const socket = await new Promise<WebSocket>((resolve) =>
    new WebSocketServer({ noServer: true }).handleUpgrade(request, line, Buffer.alloc(0), resolve),
  );
  const connection = new ServerConnection(socket, line, { host: '', port: 0 });
  const owner = { giveUp: () => expect.unreachable(), flowed: () => {} };
  const clock = new ManualClock();
  const memory = new ResponseMemory(clock);
  const outbox = new SendQueue(connection, { clock, memory }, SESSION_LIMITS, owner);
  connection.handle({ frame: () => {}, closed: () => {}, drained: () => outbox.drained() });
  const answer = (): void => void outbox.send(encodeResponse(1, { produce: { baseOffset: 7 } }));
  const answerWhile = async (mayProceed: () => boolean): Promise<void> => {
    for (let sent = 0; sent < 5000 && mayProceed(); sent += 1) {
      answer();
      for (let other = 0; other < 3; other += 1) Buffer.allocUnsafe(Buffer.poolSize * 0.375);
      await nextTurn();
    }
  };
  return { line, socket, outbox, answer, answerWhile };
}

test('a backlog of small responses triggers backpressure before it uses much memory', async () => {
  const { line, outbox, answerWhile } = await connect();
  await answerWhile(() => !outbox.isCongested);
  const keptBytes = [...line.blocks].reduce((sum, block) => sum + block.byteLength, 0);
  expect(keptBytes / MIB).toBeLessThan(17);
  line.open();
  await eventually(() => expect(outbox.hasCapacityWith(0)).toBe(true));
});

test('the gateway stops pushing records to a slow subscriber before the connection becomes congested', async () => {
  const { outbox, answerWhile } = await connect();
  await answerWhile(() => outbox.hasCapacityWith(0));
  expect([outbox.hasCapacityWith(0), outbox.isCongested]).toEqual([false, false]);
});

test('the gateway leaves send buffer space for responses, even if thousands of subscriptions push records in one turn of the event loop', async () => {
  const { outbox, answer } = await connect();
  for (let pushed = 0; pushed < 3000 && outbox.hasCapacityWith(0); pushed += 1) answer();
  await nextTurn();
  for (let sent = 0; sent < (4 * MIB) / Buffer.poolSize; sent += 1) answer();
  expect([outbox.hasCapacityWith(0), outbox.isCongested]).toEqual([false, false]);
  answer();
  expect(outbox.isCongested).toBe(true);
});

test('a ping that is still buffered does not count as unsent, because nothing reports its end', async () => {
  const { socket, outbox } = await connect();
  socket.ping();
  expect([socket.bufferedAmount > 0, outbox.unsentBytes]).toEqual([true, 0]);
});

test('3,000 responses in one turn of the event loop trigger no backpressure if the client is reading them', async () => {
  const { line, outbox, answer } = await connect();
  line.open();
  for (let turn = 0; turn < 2; turn += 1) {
    for (let sent = 0; sent < 3000; sent += 1) answer();
    expect(outbox.hasCapacityWith(0)).toBe(true);
    await nextTurn();
  }
});
