// Goal: flotilla/resumable-stream slows down under a quota, instead of failing.
// Method: fake timers, and a `fetch` or an `append` that responds as late as a throttling broker.
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import type { Append } from '../../../src/resumable-stream/remote-stream.ts';
import { FailoverClient, timers } from '../../../src/resumable-stream/failover-client.ts';
import { writeStream } from '../../../src/resumable-stream/writer.ts';
import { sleep } from '../../../src/platform/timers.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => {
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

async function statusFrom(respond: (url: string, init: RequestInit) => Promise<Response>) {
  vi.stubGlobal('fetch', respond);
  const brokers = new FailoverClient({ waitUntil: null, brokers: ['127.0.0.1:1', '127.0.0.1:2'] });
  const sent = brokers.send('/', { method: 'GET' }).then(({ status }) => status, String);
  await vi.runAllTimersAsync();
  return sent;
}

it('a response that is always delayed by 15 seconds arrives', async () => {
  const status = statusFrom(async (_, { signal }) => {
    await sleep(timers, 15_000, signal!);
    return new Response();
  });
  expect(await status).toBe(200);
});

it('a throttled request waits for Retry-After on the same broker, beyond retryTimeoutMs', async () => {
  const urls: string[] = [];
  const startMs = Date.now();
  const status = await statusFrom(async (url) => {
    const throttled = { status: 429, headers: { 'retry-after': '20' } };
    return new Response('', urls.push(url) <= 3 ? throttled : {});
  });
  expect([status, Date.now() - startMs, new Set(urls).size]).toEqual([200, 60_000, 1]);
});

it('a request asks for a 429 instead of a delay that would look like an outage', async () => {
  const status = statusFrom(async (_, { headers, signal }) => {
    if (new Headers(headers).get('prefer') !== 'wait=5') await sleep(timers, 200_000, signal!);
    return new Response();
  });
  expect(await status).toBe(200);
});

it.each([1000, 10_000])(
  'a writer with a quota of %i bytes per second is never silent for half of its timeout',
  async (bytesPerSecond) => {
    const text = 'a'.repeat(150_000);
    let [written, slowestMs] = ['', 0];
    const append: Append = async (batch) => {
      const delayMs = (1000 * JSON.stringify(batch).length) / bytesPerSecond;
      slowestMs = Math.max(slowestMs, delayMs);
      written += batch.filter((message) => typeof message === 'string').join('');
      await sleep(timers, delayMs);
    };
    const ended = writeStream(append, ReadableStream.from([text]).getReader(), 10_000);
    await vi.runAllTimersAsync();
    await ended;
    expect(written === text).toBe(true);
    expect(slowestMs).toBeLessThan(5000);
  },
);
