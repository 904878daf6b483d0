// Goal: WebSocket message boundaries do not affect the Kafka session. Method: a fake connection.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { frameHeader } from '../../../../src/base/frame-assembler.ts';
import { FrameBudget } from '../../../../src/gateway/memory/frame-budget.ts';
import { ByteStream } from '../../../../src/gateway/kafka/byte-stream.ts';
import { MESSAGE_BYTES_MAX } from '../../../../src/protocol/kafka/web-socket-constants.ts';
import { ConnectionGuard } from '../../../../src/platform/connection-guard.ts';
import { ManualClock, RecordingConnection, settle } from '../recording-connection.ts';

class World {
  readonly connection = new RecordingConnection();
  readonly clock = new ManualClock();
  readonly stream = new ByteStream(
    this.connection,
    this.clock,
    {
      frameBytesMax: 100_000,
      frameMsMax: 1000,
      frameBudget: new FrameBudget(1e6, { clock: new ManualClock() }),
    },
    new ConnectionGuard(undefined, 'client', () => expect.fail('the stream threw')),
  );
  readonly frames: Uint8Array[] = [];
  readonly closes: string[] = [];

  constructor() {
    this.stream.handle({
      frame: (frame) => this.frames.push(frame),
      closed: (reason) => this.closes.push(reason),
    });
  }
}

const framed = (body: Uint8Array): Buffer => Buffer.concat([frameHeader(body.length), body]);

test('Kafka frames are delivered whole, no matter how they are split across WebSocket messages', async () => {
  await fc.assert(
    fc.property(
      fc.array(fc.uint8Array({ maxLength: 20 }), { maxLength: 8 }),
      fc.array(fc.nat({ max: 15 }), { minLength: 1, maxLength: 30 }),
      (bodies, sizes) => {
        const world = new World();
        let rest: Uint8Array = Buffer.concat(bodies.map(framed));
        for (let at = 0; rest.length > 0; at += 1) {
          const size = at < sizes.length ? sizes[at]! : rest.length;
          world.connection.deliver(rest.subarray(0, size));
          rest = rest.subarray(size);
        }
        expect(world.frames.map((frame) => [...frame])).toEqual(bodies.map((body) => [...body]));
      },
    ),
  );
});

test('sent frames get their size prefix and are split into messages within the size limit', () => {
  const world = new World();
  const chunks = [1, 3 * MESSAGE_BYTES_MAX, 0, 70].map((size, at) => Buffer.alloc(size, at + 1));
  world.stream.send(chunks);
  const { sent } = world.connection;
  expect(sent.map(({ length }) => length)).toEqual([...Array(3).fill(MESSAGE_BYTES_MAX), 75]);
  expect(Buffer.concat(sent).equals(framed(Buffer.concat(chunks)))).toBe(true);
});

test('the rest of a frame, which a closing session sends as one part, is split too', () => {
  const world = new World();
  world.stream.sendPart(Buffer.alloc(MESSAGE_BYTES_MAX + 1), 10, MESSAGE_BYTES_MAX + 11);
  expect(world.connection.sent.map(({ length }) => length)).toEqual([MESSAGE_BYTES_MAX, 1]);
});

test('sending a frame as three WebSocket messages reports backpressure if only the second message hits it', () => {
  const world = new World();
  const answers = [true, false, true];
  world.connection.send = () => answers.shift()!;
  expect(world.stream.send([Buffer.alloc(2 * MESSAGE_BYTES_MAX)])).toBe(false);
});

test('Kafka over WebSocket reports how many bytes of a large response a slow client has read', () => {
  const world = new World();
  world.stream.send([Buffer.alloc(3 * MESSAGE_BYTES_MAX)]);
  world.connection.takenBytes = 70_000;
  expect(world.stream.takenBytes).toBe(70_000);
});

test('no frame is delivered while the stream is paused, even a frame that has already arrived', async () => {
  const world = new World();
  world.stream.handle({
    frame: (frame) => {
      world.frames.push(frame);
      world.stream.pause();
    },
    closed: () => undefined,
  });
  world.connection.deliver(Buffer.concat([framed(Buffer.of(1)), framed(Buffer.of(2))]));
  expect([world.frames.length, world.connection.isPaused]).toEqual([1, true]);
  world.stream.resume();
  expect(world.frames).toHaveLength(1);
  await settle();
  expect([world.frames.length, world.connection.isPaused]).toEqual([2, true]);
  world.stream.resume();
  await settle();
  expect(world.connection.isPaused).toBe(false);
});

test('a frame over the size limit closes the WebSocket with code 1009, and nothing after it is read', () => {
  const world = new World();
  world.connection.deliver(Buffer.concat([frameHeader(100_001), framed(Buffer.of(1))]));
  expect(world.connection.closes).toEqual([
    { code: 1009, reason: 'a frame of 100001 bytes was announced, at most 100000 are allowed' },
  ]);
  expect(world.frames).toEqual([]);
});

test('a frame that stays incomplete closes the connection, and one that completes in time does not', () => {
  const world = new World();
  world.connection.deliver(frameHeader(2));
  world.clock.pass(900);
  world.connection.deliver(Buffer.of(1, 2));
  world.clock.pass(5000);
  expect([world.frames.length, world.clock.pendingTimers]).toEqual([1, 0]);
  world.connection.deliver(Buffer.of(0));
  world.clock.pass(600);
  world.connection.deliver(Buffer.of(0));
  world.clock.pass(600);
  expect(world.connection.closes).toEqual([
    { code: 1008, reason: 'a frame was not complete within 1000 ms: 2 of unknown bytes arrived' },
  ]);
});

test('if the client closes while the stream is paused, its frames are delivered before the close', async () => {
  const { connection, stream } = new World();
  const events: unknown[] = [];
  stream.handle({
    frame: (frame) => {
      events.push(frame[0]);
      stream.pause();
    },
    closed: (reason) => events.push(reason),
  });
  connection.deliver(Buffer.concat([framed(Buffer.of(1)), framed(Buffer.of(2))]));
  connection.close('done');
  for (let resumes = 0; resumes < 3; resumes += 1) {
    stream.resume();
    await settle();
  }
  expect(events).toEqual([1, 2, 'done']);
});

test('a stream that discards its input reads on, and stays open whatever arrives', async () => {
  const { clock, connection, frames, stream } = new World();
  connection.deliver(frameHeader(5));
  stream.pause();
  stream.discardInput();
  await settle();
  connection.deliver(Buffer.concat([Buffer.alloc(5), frameHeader(200_000)]));
  clock.pass(2000);
  expect([frames, connection.closes, connection.isPaused]).toEqual([[], [], false]);
});

test('discarding the input reports a close that arrived during a pause', async () => {
  const { closes, connection, stream } = new World();
  stream.pause();
  connection.close('the client has left');
  await settle();
  expect(closes).toEqual([]);
  stream.discardInput();
  await settle();
  expect(closes).toEqual(['the client has left']);
});

test('a stream tells that a small frame is incomplete', () => {
  const { connection, stream } = new World();
  connection.deliver(frameHeader(5));
  expect(stream.isReceivingFrame).toBe(true);
  connection.deliver(Buffer.alloc(5));
  expect(stream.isReceivingFrame).toBe(false);
});
