// Goal: the broker reads the whole body of an HTTP request. Method: a request whose chunks the test
// pushes itself.
import { IncomingMessage, ServerResponse } from 'node:http';
import { Socket } from 'node:net';
import { expect, it } from 'vitest';
import { BodyReader } from '../../../src/gateway/http/request-handling/body-reader.ts';
import type { HttpError } from '../../../src/gateway/http/response-builders.ts';
import { listenerMemory } from '../../../src/gateway/memory/listener-memory.ts';
import { ManualClock, settle } from './recording-connection.ts';

it('reads all chunks of a body that arrived early, for example during the login', async () => {
  const request = new IncomingMessage(new Socket());
  request.headers = { 'content-length': '9' };
  for (const chunk of ['green ', 'tea']) request.push(Buffer.from(chunk));
  const limits = { frameBytesMax: 100, bodyMsMax: 1000 };
  const clock = new ManualClock();
  const bodies = new BodyReader(listenerMemory(clock), clock, limits);
  expect(String(await bodies.receive(new ServerResponse(request), 100))).toBe('green tea');
});

it('lets uploads wait for each other when they exceed the budget together', async () => {
  const clock = new ManualClock();
  const memory = listenerMemory(clock, { requests: 100 });
  const bodies = new BodyReader(memory, clock, { frameBytesMax: 1000, bodyMsMax: 1000 });
  const uploads = Array.from({ length: 5 }, async () => {
    const request = new IncomingMessage(new Socket());
    request.headers = { 'content-length': '200' };
    request.complete = true;
    const received = bodies.receive(new ServerResponse(request), 1000);
    for (let chunk = 0; chunk < 10; chunk += 1) {
      request.push(Buffer.alloc(20));
      await settle();
    }
    request.push(null);
    const { length } = await received;
    await settle();
    expect(memory.requests.usedBytes).toBe(200);
    bodies.release(length);
    return length;
  });
  expect(await Promise.all(uploads)).toEqual([200, 200, 200, 200, 200]);
});

function upload(bodies: BodyReader, declaredBytes: number) {
  const request = new IncomingMessage(new Socket());
  request.headers = { 'content-length': String(declaredBytes) };
  request.complete = true;
  const outcome = bodies.receive(new ServerResponse(request), declaredBytes).then(
    ({ length }) => length,
    ({ response }: HttpError) => response,
  );
  const send = (bytes: number | null): Promise<void> => {
    request.push(bytes && Buffer.alloc(bytes));
    return settle();
  };
  return { outcome, send };
}

it('answers a stalled upload with a retriable error once another waits for its memory', async () => {
  const clock = new ManualClock();
  const limits = { frameBytesMax: 1000, bodyMsMax: 30_000 };
  const bodies = new BodyReader(listenerMemory(clock, { requests: 200 }), clock, limits);
  const [stalled, next] = [upload(bodies, 200), upload(bodies, 100)];
  await stalled.send(150);
  for (const bytes of [60, 40, null]) await next.send(bytes);
  for (let tick = 0; tick < 50; tick += 1) clock.pass(100);
  expect(await stalled.outcome).toMatchObject({ status: 503, headers: { Connection: 'close' } });
  expect(await next.outcome).toBe(100);
});

it('lets a thin upload outlast the time limit as long as it keeps sending', async () => {
  const clock = new ManualClock();
  const limits = { frameBytesMax: 1e7, bodyMsMax: 30_000 };
  const { outcome, send } = upload(new BodyReader(listenerMemory(clock), clock, limits), 900_000);
  for (let part = 0; part < 3; part += 1) {
    await send(300_000);
    clock.pass(30_000);
  }
  await send(null);
  expect(await outcome).toBe(900_000);
});

it('a session with tiny requests is not paused by a write that exceeds the budget', () => {
  const { requests } = listenerMemory(new ManualClock(), { requests: 16 << 20 });
  requests.take(100 << 20);
  expect(requests.isExhaustedFor(200, 100)).toBe(false);
  expect(requests.isExhaustedFor(0, 1 << 20)).toBe(true);
  expect(requests.isExhaustedFor(5000, 100)).toBe(true);
});
