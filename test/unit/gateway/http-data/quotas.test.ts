// Goal: an HTTP client stays within its quota, however many requests it sends in parallel.
// Method: a real broker, and a listener whose quotas and timers run on a manual clock. A slow
// machine only lowers the measured rate.
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { ClientQuotas } from '../../../../src/broker/access-control/quotas/client-quotas.ts';
import { changeOfQuotas } from '../../../../src/broker/access-control/quotas/quota-entries.ts';
import type { StreamService } from '../../../../src/features/streams/durable-streams-interface.ts';
import { startCluster, type TestCluster } from '../../../../src/testing/index.ts';
import { eventually } from '../../../support/eventually.ts';
import {
  addAcls,
  failureOf,
  httpUrlOf,
  nodeOf,
  rawRequest,
  startListener,
} from '../../../support/http-data.ts';
import { newVersion } from '../../../support/new-version.ts';
import { ManualClock } from '../recording-connection.ts';

const RATE = 10_000;
const CLIENTS = 50;
const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const STEP_MS = 500;
const BODY = 'x'.repeat(5000);
const TEXT = { 'Content-Type': 'text/plain' };
const SSE = { Accept: 'text/event-stream' };
const SINK = '/v1/topics/sink/records';
const SOURCE = '/v1/topics/source/records';

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { sink: 1, source: 1, large: 1 } });
  const url = httpUrlOf(cluster);
  for (const name of ['sink', 'source']) {
    await fetch(`${url}/v1/stream/${name}`, { method: 'PUT', headers: TEXT });
  }
  for (let i = 0; i < 40; i += 1) {
    for (const path of [SOURCE, '/v1/stream/source']) {
      await fetch(url + path, { method: 'POST', headers: TEXT, body: BODY });
    }
  }
  await addAcls(cluster, 'allow User:shop all topic *');
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function limitedClient() {
  const clock = new ManualClock();
  const source = { entriesVersion: newVersion(), entries: () => new Map<string, Uint8Array>() };
  const quotas = new ClientQuotas(() => source, clock);
  const grants = [{ operations: ['read', 'write'], bytesPerSecond: RATE }];
  const listener = await startListener(cluster, {
    clock,
    quotas,
    tokens: { limited: { user: 'shop', grants }, other: { user: 'shop' } },
    limits: { bodyMsMax: HOUR_MS, stallMsMax: HOUR_MS },
  });
  const ended = new AbortController();
  const account = { user: 'shop', clientId: 'http', grants };
  return {
    clock,
    url: listener.url,
    signal: ended.signal,
    gateway: listener.gateway,
    owe: (seconds: number) => quotas.use(account, 'producer_byte_rate', seconds * RATE),
    writeThrottleMs: () => quotas.throttleMs(account, 'producer_byte_rate'),
    request: (path: string, init: RequestInit = {}) =>
      fetch(listener.url + path, {
        ...init,
        headers: { ...TEXT, Authorization: 'Bearer limited', ...(init.headers as object) },
        signal: AbortSignal.any([ended.signal]),
      }),
    /** Advances the clock until `work` settles. */
    async until<T>(work: Promise<T>): Promise<T> {
      const pending = Symbol('pending');
      while ((await Promise.race([work, sleep(5, pending)])) === pending) clock.pass(STEP_MS);
      return work;
    },
    async [Symbol.asyncDispose]() {
      ended.abort();
      await this.until(listener.gateway.close());
    },
  };
}

const post = (body: string): RequestInit => ({ method: 'POST', body });
const postChunked = (body: string): RequestInit => ({
  method: 'POST',
  body: new Blob([body]).stream(),
  duplex: 'half',
});

let producers = 0;
const produce = (body: string, seq = 0, id = `p${(producers += 1)}`) => ({
  ...post(body),
  headers: { 'Producer-Id': id, 'Producer-Epoch': '0', 'Producer-Seq': String(seq) },
});

it.each<[string, string, () => RequestInit]>([
  ['topic writes', SINK, () => post(BODY)],
  ['chunked topic writes', SINK, () => postChunked(BODY)],
  ['topic exports', `${SOURCE}?until=now`, () => ({})],
  ['topic SSE readers', SOURCE, () => ({ headers: SSE })],
  ['stream appends', '/v1/stream/sink', () => post(BODY)],
  ['idempotent appends', '/v1/stream/sink', () => produce(BODY)],
  [
    'chunked idempotent appends',
    '/v1/stream/sink',
    () => ({ ...produce(''), ...postChunked(BODY) }),
  ],
  ['stream reads', '/v1/stream/source', () => ({})],
  ['stream long polls', '/v1/stream/source?offset=-1&live=long-poll', () => ({})],
  ['stream SSE readers', '/v1/stream/source?offset=-1&live=sse', () => ({})],
])('50 parallel %s average at most 1.2 times the quota over a minute', async (_, path, initOf) => {
  await using client = await limitedClient();
  const { clock, signal } = client;
  let bytes = 0;
  const failures: unknown[] = [];
  const run = async (): Promise<void> => {
    while (!signal.aborted) {
      const init = initOf();
      const response = await client.request(path, init);
      if (response.status === 429) {
        await response.text();
        // Retry sooner than Retry-After asks, which must gain the client nothing.
        await new Promise<void>((resolve) => clock.setTimer(4000, resolve));
        continue;
      }
      expect(response.ok).toBe(true);
      if (init.method === 'POST') bytes += BODY.length;
      for await (const chunk of response.body ?? []) {
        if (init.method !== 'POST') bytes += (chunk as Uint8Array).length;
      }
    }
  };
  for (let i = 0; i < CLIENTS; i += 1) run().catch((error: unknown) => failures.push(error));
  while (clock.monotonic() < MINUTE_MS) {
    await sleep(5);
    clock.pass(STEP_MS);
  }
  // Keep going until the client has received a minute's quota, which shows that it makes progress.
  for (;;) {
    expect(failures).toEqual([]);
    expect(bytes).toBeLessThanOrEqual((1.2 * RATE * clock.monotonic()) / 1000);
    if (bytes >= 60 * RATE) break;
    await sleep(5);
    clock.pass(STEP_MS);
  }
});

it('after a large write, the next one gets 429 until Retry-After has passed, and is not stored', async () => {
  await using client = await limitedClient();
  const path = '/v1/topics/large/records';
  expect((await client.until(client.request(path, post('x'.repeat(1e6))))).status).toBe(200);
  const rejected = await client.request(path, post('early'));
  const retryAfterS = Number(rejected.headers.get('retry-after'));
  expect(await failureOf(rejected)).toBe('429 THROTTLING_QUOTA_EXCEEDED');
  expect(retryAfterS + client.clock.monotonic() / 1000).toBeGreaterThanOrEqual(99);
  const other = { Authorization: 'Bearer other' };
  expect((await client.request(path, { ...post('other'), headers: other })).status).toBe(200);
  client.clock.pass(retryAfterS * 1000);
  const accepted = await client.until(client.request(path, post('later')));
  expect(await accepted.json()).toMatchObject({ offsets: [{ offset: 2 }] });
});

it('a body that is rejected for its size, or never arrives, is not charged', async () => {
  await using client = await limitedClient();
  const head = (bytes: number): string =>
    `POST ${SINK} HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer limited\r\nContent-Length: ${bytes}\r\n\r\n`;
  using oversized = await rawRequest(client.url, head(1e9));
  await eventually(() => expect(oversized.received()).toMatch(/^HTTP\/1.1 413/));
  expect(client.writeThrottleMs()).toBe(0);
  using abandoned = await rawRequest(client.url, head(1e6));
  await eventually(() => expect(client.writeThrottleMs()).toBeGreaterThan(MINUTE_MS));
  abandoned.socket.destroy();
  await eventually(() => expect(client.writeThrottleMs()).toBe(0));
});

it('an SSE reader is delayed instead of rejected, because an EventSource gives up after a 429', async () => {
  await using client = await limitedClient();
  const body = 'x'.repeat(1e6);
  await client.request('/v1/stream/large', {
    method: 'PUT',
    body,
    headers: { Authorization: 'Bearer other' },
  });
  await client.until(client.request('/v1/stream/large').then((response) => response.text()));
  for (const path of [`${SOURCE}?until=now`, '/v1/stream/source']) {
    expect(await failureOf(client.request(path))).toBe('429 THROTTLING_QUOTA_EXCEEDED');
  }
  for (const path of [SOURCE, '/v1/stream/source?offset=-1&live=sse']) {
    expect((await client.request(path, { headers: SSE })).status).toBe(200);
  }
});

it('an idempotent producer is delayed instead of rejected, because it drops a batch after a 429', async () => {
  await using client = await limitedClient();
  const path = '/v1/stream/editor';
  await client.request(path, { method: 'PUT' });
  await client.until(client.request(path, produce('x'.repeat(1e6), 0, 'editor')));
  // The Yjs provider begins with such a PUT, and does not retry it either.
  const opened = client.request(path, { method: 'PUT' });
  const { status } = await client.until(client.request(path, produce('edit', 1, 'editor')));
  expect([status, (await client.until(opened)).status]).toEqual([200, 200]);
  expect(client.clock.monotonic()).toBeGreaterThanOrEqual(99_000);
  const stored = await client.request(path, { headers: { Authorization: 'Bearer other' } });
  expect((await stored.text()).slice(1e6)).toBe('edit');
});

it('an idempotent producer gets 429 if it would wait longer than it prefers, or than four minutes', async () => {
  await using client = await limitedClient();
  const path = '/v1/stream/sink';
  client.owe(30);
  const { headers, ...init } = produce('edit');
  const impatient = { ...init, headers: { ...headers, Prefer: 'wait=5' } };
  expect(await failureOf(client.request(path, impatient))).toBe('429 THROTTLING_QUOTA_EXCEEDED');
  client.owe(220);
  expect(await failureOf(client.request(path, produce('edit')))).toBe(
    '429 THROTTLING_QUOTA_EXCEEDED',
  );
});

it('a delayed append is executed soon after the debt is gone, and at once at shutdown', async () => {
  await using client = await limitedClient();
  const delayed = async () => {
    client.owe(200);
    const beforeMs = client.writeThrottleMs();
    const response = client.request('/v1/stream/sink', produce(BODY));
    await eventually(() => expect(client.writeThrottleMs()).toBeGreaterThan(beforeMs));
    return { response };
  };
  const first = await delayed();
  client.owe(-300);
  client.clock.pass(10_000);
  expect((await first.response).status).toBe(200);
  const second = await delayed();
  void client.gateway.close();
  expect((await second.response).status).toBe(200);
});

it('a listing is not charged for the time that it waits for a partition leader', async () => {
  const clock = new ManualClock();
  const entries = new Map<string, Uint8Array>();
  const source = { entriesVersion: newVersion(), entries: () => entries };
  const { set } = changeOfQuotas(source, [{ clientId: 'http', limits: { request_percentage: 5 } }]);
  for (const { key, value } of set) entries.set(key, value);
  const quotas = new ClientQuotas(() => source, clock);
  const real = nodeOf(cluster).streams;
  const streams = Object.create(real) as StreamService;
  streams.list = (request) => {
    clock.pass(5000);
    return real.list(request);
  };
  await using listener = await startListener(cluster, { clock, quotas, streams });
  const client = { user: 'ANONYMOUS', clientId: 'http' };
  let isListed = false;
  const listed = fetch(`${listener.url}/v1/streams`).finally(() => (isListed = true));
  const throttleMs = () => quotas.throttleMs(client, 'request_percentage');
  await eventually(() => expect(isListed || throttleMs() > 0).toBe(true));
  expect([clock.monotonic(), throttleMs()]).toEqual([5000, 0]);
  expect(await (await listed).text()).toContain('"sink"');
});
