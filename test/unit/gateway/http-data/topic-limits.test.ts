// Goal: logins, permissions, quotas, origin checks and resource limits apply to topics over HTTP.
// Method: each test starts its own listener on a real broker, with a clock that it can advance.
import { once } from 'node:events';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { listenerMemory } from '../../../../src/gateway/memory/listener-memory.ts';
import { WebSocket } from 'ws';
import type { ClientQuotas } from '../../../../src/broker/access-control/quotas/client-quotas.ts';
import { WaitingWrites, type Steps } from '../../../../src/cluster/replicas/waiting-writes.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { NodeClock } from '../../../../src/nodejs/node-clock.ts';
import { startCluster, type TestCluster } from '../../../../src/testing/index.ts';
import { eventually } from '../../../support/eventually.ts';
import {
  addAcls,
  eventsOf,
  failureOf,
  httpUrlOf,
  nodeOf,
  rawRequest,
  startListener,
} from '../../../support/http-data.ts';
import { authenticationOf } from '../../../support/known-clients.ts';
import { brokerWith } from '../broker.ts';

const PATH = '/v1/topics/orders/records';
const SSE = { Accept: 'text/event-stream' };
const HOUR_MS = 3_600_000;

let cluster: TestCluster;
const logLines: string[] = [];

beforeAll(async () => {
  cluster = await startCluster({
    brokers: 1,
    topics: { orders: 1, keyed: 2, backlog: 1, paused: 1, throttled: 1, wide: 8 },
    log: (line) => logLines.push(line),
  });
  await addAcls(cluster, 'allow User:shop read topic *', 'allow User:shop write topic *');
});
afterAll(() => cluster[Symbol.asyncDispose]());

const bearer = (token: string) => ({ Authorization: `Bearer ${token}` });

function post(url: string, body: string, headers = {}): Promise<Response> {
  return fetch(url, { method: 'POST', body, headers });
}

function uploadHead(bytes: number): string {
  return `POST ${PATH} HTTP/1.1\r\nHost: localhost\r\nContent-Length: ${bytes}\r\n\r\n`;
}

/** Quotas that record what a producer is charged, and throttle it once it exceeds `freeBytes`. */
function producerQuota(freeBytes: number): { quotas: ClientQuotas; chargedBytes: () => number } {
  let chargedBytes = 0;
  const quotas: Pick<ClientQuotas, 'areSet' | 'use' | 'throttleMs'> = {
    areSet: true,
    throttleMs: () => 0,
    use: (_client, limit, amount) => {
      if (limit === 'producer_byte_rate') chargedBytes += amount;
      return chargedBytes > freeBytes ? HOUR_MS : 0;
    },
  };
  return { quotas: quotas as ClientQuotas, chargedBytes: () => chargedBytes };
}

it('a client without a login gets 401, and a client without permissions gets 403 and appears in the audit log', async () => {
  await using listener = await startListener(cluster, {
    tokens: { unprivileged: { user: 'unprivileged' } },
  });
  for (const method of ['GET', 'POST']) {
    const anonymous = await fetch(listener.url + PATH, { method });
    expect(anonymous.headers.get('www-authenticate')).toBe('Bearer');
    expect(await failureOf(anonymous)).toBe('401 SASL_AUTHENTICATION_FAILED');
    for (const path of [PATH, '/v1/topics/missing/records']) {
      const request = fetch(listener.url + path, { method, headers: bearer('unprivileged') });
      expect(await failureOf(request)).toBe('403 TOPIC_AUTHORIZATION_FAILED');
    }
  }
  expect(logLines.join('\n')).toMatch(/access-refused.*User:unprivileged/);
});

it("a produce request writes nothing if the client's token does not allow one of its record keys", async () => {
  const grants = [{ operations: ['read', 'write'], topic: 'keyed', key: 'ann' }];
  await using listener = await startListener(cluster, {
    tokens: { ann: { user: 'shop', grants } },
  });
  const url = `${listener.url}/v1/topics/keyed/records`;
  await post(`${httpUrlOf(cluster)}/v1/topics/keyed/records?key=anna`, 'secret');
  const mixed = '{"key":"ann","value":"a","partition":0}\n{"key":"bob","value":"b","partition":1}';
  const headers = { ...bearer('ann'), 'Content-Type': 'application/x-ndjson' };
  expect(await failureOf(post(url, mixed, headers))).toBe('403 TOPIC_AUTHORIZATION_FAILED');
  expect((await post(`${url}?key=ann`, 'tea', bearer('ann'))).status).toBe(200);
  expect(await (await fetch(`${url}?until=now`, { headers })).json()).toMatchObject({
    value: 'tea',
  });
});

it("ends a Server-Sent Events response when the client's token expires", async () => {
  const tokens = { short: { user: 'shop', lifetimeMs: HOUR_MS } };
  await using listener = await startListener(cluster, { tokens });
  const headers = { ...SSE, ...bearer('short') };
  const events = eventsOf(await fetch(`${listener.url}${PATH}?since=now`, { headers }));
  await events.next();
  await listener.clock.advance(HOUR_MS);
  expect((await events.next()).value!.data).toContain('The login has expired.');
  expect((await events.next()).done).toBe(true);
});

it('a Server-Sent Events stream is closed when its authenticated user is deleted', async () => {
  const tokens = { shop: { user: 'shop' } };
  const watchers = new Set<() => void>();
  const onUserGone = (_: unknown, gone: () => void) => {
    watchers.add(gone);
    return () => void watchers.delete(gone);
  };
  const authentication = { ...authenticationOf({ tokens }, new NodeClock()), onUserGone };
  await using listener = await startListener(cluster, { tokens, authentication });
  const headers = { ...SSE, ...bearer('shop') };
  const events = eventsOf(await fetch(`${listener.url}${PATH}?since=now`, { headers }));
  await events.next();
  for (const gone of watchers) gone();
  expect((await events.next()).value!.data).toContain('The user was removed.');
  expect([(await events.next()).done, watchers.size]).toEqual([true, 0]);
});

it('an HTTP connection stays usable after the listener has rejected an oversized request body', async () => {
  await using listener = await startListener(cluster, { limits: { frameBytesMax: 10 } });
  const oversized = uploadHead(300_000) + 'x'.repeat(300_000);
  using client = await rawRequest(listener.url, `${oversized}${uploadHead(3)}tea`);
  await eventually(() => expect(client.received()).toMatch(/^HTTP\/1.1 413.*"offsets"/s));
});

it('rejects requests from origins that are not allowed, and sends CORS headers to allowed origins', async () => {
  const allowedOrigin = 'https://app.example.org';
  await using listener = await startListener(cluster, { allowedOrigins: [allowedOrigin] });
  const url = listener.url + PATH;
  for (const method of ['GET', 'POST', 'OPTIONS']) {
    const response = await fetch(url, { method, headers: { Origin: 'https://other.example.org' } });
    expect(response.headers.has('access-control-allow-origin')).toBe(false);
    if (method !== 'OPTIONS') expect(await failureOf(response)).toBe('403 FORBIDDEN_ORIGIN');
  }
  const { headers } = await fetch(url, { method: 'OPTIONS', headers: { Origin: allowedOrigin } });
  expect(headers.get('access-control-allow-origin')).toBe(allowedOrigin);
  expect(headers.get('access-control-allow-credentials')).toBe('true');
  expect(headers.get('access-control-allow-headers')).toContain('Last-Event-ID');
  using rebound = await rawRequest(url, `GET ${PATH} HTTP/1.1\r\nHost: other.example.org\r\n\r\n`);
  await eventually(() => expect(rebound.received()).toContain('FORBIDDEN_HOST'));
});

it('the HTTP API delays the writes and reads of a client that exceeds its quota', async () => {
  const grants = [{ operations: ['read', 'write'], topic: 'throttled', bytesPerSecond: 1000 }];
  await using listener = await startListener(cluster, {
    tokens: { slow: { user: 'shop', grants } },
  });
  const url = `${listener.url}/v1/topics/throttled/records`;
  // The quota is 1000 bytes per second, and the first 1000 bytes pass without delay. So 1300 bytes
  // take at least 300 ms.
  const startedMs = performance.now();
  expect((await post(url, 'x'.repeat(1300), bearer('slow'))).status).toBe(200);
  const writtenMs = performance.now();
  await (await fetch(`${url}?until=now`, { headers: bearer('slow') })).text();
  expect(writtenMs - startedMs).toBeGreaterThan(250);
  expect(performance.now() - writtenMs).toBeGreaterThan(250);
});

it.each([
  ['a rejected body', '', 'x'.repeat(5000), 400],
  ['a key in the URL', `?key=${'k'.repeat(5000)}`, '', 200],
])(
  'the producer quota is charged for all bytes of a request, including %s',
  async (_, query, body, status) => {
    const { quotas, chargedBytes } = producerQuota(Infinity);
    await using listener = await startListener(cluster, { quotas });
    const headers = body === '' ? {} : { 'Content-Type': 'application/x-ndjson' };
    expect((await post(listener.url + PATH + query, body, headers)).status).toBe(status);
    expect(chargedBytes()).toBeGreaterThanOrEqual(5000);
  },
);

it("a throttled client's committed write is acknowledged when the gateway shuts down", async () => {
  const { quotas, chargedBytes } = producerQuota(1000);
  const listener = await startListener(cluster, { quotas, limits: { drainMs: HOUR_MS / 2 } });
  const response = post(listener.url + PATH, 'x'.repeat(2000));
  await eventually(() => expect(chargedBytes()).toBeGreaterThan(1000));
  const closed = listener.gateway.close();
  expect((await response).status).toBe(200);
  await closed;
});

it('an oversized upload with Expect: 100-continue gets HTTP 413 instead of 100 Continue', async () => {
  await using listener = await startListener(cluster, {});
  const head = uploadHead(2 << 20).replace('Host', 'Expect: 100-continue\r\nHost');
  using client = await rawRequest(listener.url, head);
  await eventually(() => expect(client.received()).toContain('MESSAGE_TOO_LARGE'));
  expect(client.received()).toMatch(/^HTTP\/1.1 413/);
});

it('an HTTP read looks up its topic only once, however many partitions the topic has', async () => {
  const { broker } = nodeOf(cluster);
  const describeTopics = vi.fn((names?: readonly string[]) => broker.describeTopics(names));
  await using listener = await startListener(cluster, {
    broker: brokerWith({ describeTopics, listOffsets: (request) => broker.listOffsets(request) }),
  });
  expect((await fetch(`${listener.url}/v1/topics/wide/records?until=now`)).status).toBe(200);
  expect(describeTopics).toHaveBeenCalledOnce();
});

it.each(['GET', 'POST'])(
  'a %s request for a topic that is missing from stale metadata succeeds after a metadata refresh',
  async (method) => {
    const { broker } = nodeOf(cluster);
    const unknown = new BrokerError('UNKNOWN_TOPIC_OR_PARTITION');
    let isStale = true;
    await using listener = await startListener(cluster, {
      metadataCaughtUp: async () => void (isStale = false),
      broker: brokerWith({
        describeTopics: (names) => broker.describeTopics(isStale ? ['missing'] : names),
        describeTopicConfig: (name) => broker.describeTopicConfig(name),
        createTopic: () => Promise.reject(unknown),
        listOffsets: (request) => broker.listOffsets(request),
        produce: (request) => broker.produce(request),
      }),
    });
    const query = method === 'GET' ? '?since=now&until=now' : '';
    expect((await fetch(listener.url + PATH + query, { method })).status).toBe(200);
  },
);

it('rejects an oversized chunked body and a compressed body', async () => {
  await using listener = await startListener(cluster, { limits: { frameBytesMax: 10 } });
  const head = `POST ${PATH} HTTP/1.1\r\nHost: localhost\r\nTransfer-Encoding: chunked\r\n\r\n`;
  using client = await rawRequest(listener.url, `${head}6\r\nabcdef\r\n6\r\nabcdef\r\n`);
  await eventually(() => expect(client.received()).toMatch(/^HTTP\/1.1 413.*exceeds 10 bytes/s));
  const compressed = post(listener.url + PATH, 'x', { 'Content-Encoding': 'gzip' });
  expect(await failureOf(compressed)).toBe('415 UNSUPPORTED_MEDIA_TYPE');
});

it('incomplete request bodies wait beyond half of the in-flight byte limit, and eventually time out', async () => {
  const memory = listenerMemory(new NodeClock(), { requests: 2000 });
  await using listener = await startListener(cluster, { memory, limits: { bodyMsMax: HOUR_MS } });
  const url = listener.url + PATH;
  using first = await rawRequest(url, uploadHead(1000) + 'x'.repeat(900));
  using second = await rawRequest(url, uploadHead(1000) + 'x'.repeat(900));
  const received = () => first.received() + second.received();
  // A stalled upload does not block a body that arrives in one piece.
  expect((await post(url, 'x'.repeat(200))).status).toBe(200);
  await listener.clock.advance(HOUR_MS);
  await eventually(() => expect(received()).toMatch(/HTTP\/1.1 408.*BODY_TIMED_OUT/s));
  await eventually(() => expect(received()).toMatch(/HTTP\/1.1 503.*BROKER_BUSY/s));
  // Check that finished requests no longer count toward the in-flight byte limit. If they still
  // counted, these requests would block.
  for (let i = 0; i < 3; i += 1) expect((await post(url, 'x'.repeat(1000))).status).toBe(200);
});

it('a streaming HTTP read counts toward the same connection limit as a WebSocket', async () => {
  await using listener = await startListener(cluster, { limits: { connectionsMax: 1 } });
  const url = `${listener.url}${PATH}?since=now`;
  const reader = await fetch(url);
  expect(await failureOf(fetch(url))).toBe('503 TOO_MANY_CONNECTIONS');
  const socket = new WebSocket(listener.url.replace('http:', 'ws:'), 'flotilla.v1');
  expect(String((await once(socket, 'error'))[0])).toContain('503');
  expect((await fetch(`${listener.url}/livez`)).status).toBe(200);
  await reader.body!.cancel();
  await eventually(async () => expect((await fetch(`${url}&until=now`)).status).toBe(200));
});

it('stops fetching for a client that does not read, and then disconnects it', async () => {
  const path = '/v1/topics/backlog/records';
  // JSON needs six bytes for each of these characters, so the response exceeds the socket buffers.
  for (let i = 0; i < 8; i += 1) await post(httpUrlOf(cluster) + path, '\u0001'.repeat(500_000));
  const limits = { connectionsMax: 1, stallMsMax: HOUR_MS };
  await using listener = await startListener(cluster, { limits });
  using slow = await rawRequest(listener.url, `GET ${path} HTTP/1.1\r\nHost: localhost\r\n\r\n`);
  await once(slow.socket, 'data');
  slow.socket.pause();
  const other = `${listener.url}${PATH}?since=now&until=now`;
  expect((await fetch(other)).status).toBe(503);
  await eventually(async () => {
    await listener.clock.advance(HOUR_MS);
    expect((await fetch(other)).status).toBe(200);
  });
  await once(slow.socket.resume(), 'close');
  expect(slow.received()).not.toContain('"offset":7');
});

it('the HTTP API responds to pipelined requests in order', async () => {
  await using listener = await startListener(cluster, {});
  const read = `GET ${PATH}?until=now&key=piped HTTP/1.1\r\nHost: localhost\r\n\r\n`;
  const write = `${uploadHead(3).replace(PATH, `${PATH}?key=piped`)}tea`;
  using client = await rawRequest(listener.url, write + read);
  await eventually(() => expect(client.received()).toMatch(/"offsets".*"value":"tea"/s));
});

it('the HTTP API responds with 504, and does not retry, when the outcome of a write is unknown', async () => {
  const { broker } = nodeOf(cluster);
  const errors = ['NOT_LEADER_OR_FOLLOWER', 'NETWORK_EXCEPTION', 'INVALID_RECORD'] as const;
  let attempts = 0;
  await using listener = await startListener(cluster, {
    broker: brokerWith({
      describeTopics: (names) => broker.describeTopics(names),
      describeTopicConfig: (name) => broker.describeTopicConfig(name),
      produce: () => Promise.reject(new BrokerError(errors[attempts++]!)),
    }),
  });
  const response = await post(listener.url + PATH, 'tea');
  expect([response.status, attempts]).toEqual([504, 2]);
  expect(await response.json()).toMatchObject({
    error: { name: 'NETWORK_EXCEPTION', written: 'maybe' },
    offsets: [{ partition: 0, offset: null }],
  });
});

it('an HTTP write that waits for a busy broker is dropped when its client disconnects', async () => {
  const { broker } = nodeOf(cluster);
  const waiting = new WaitingWrites(new NodeClock());
  const outcomes: string[] = [];
  function* waitForever(): Steps<Promise<never>> {
    outcomes.push('waiting');
    for (;;) yield 'disk';
  }
  await using listener = await startListener(cluster, {
    broker: brokerWith({
      describeTopics: (names) => broker.describeTopics(names),
      describeTopicConfig: (name) => broker.describeTopicConfig(name),
      produce: (request) =>
        waiting.run(request, HOUR_MS, waitForever(), () => outcomes.push('dropped')),
    }),
  });
  using client = await rawRequest(listener.url, `${uploadHead(3)}tea`);
  await eventually(() => expect(outcomes).toEqual(['waiting']));
  client.socket.destroy();
  await eventually(() => expect(outcomes).toEqual(['waiting', 'dropped']));
});

it('at shutdown, the HTTP listener completes a write in progress, closes an SSE stream cleanly, and ends a JSON Lines stream with a BROKER_STOPPING error', async () => {
  const listener = await startListener(cluster, { limits: { drainMs: HOUR_MS } });
  const url = `${listener.url}${PATH}?since=now`;
  const events = eventsOf(await fetch(url, { headers: SSE }));
  await events.next();
  using lines = await rawRequest(url, `GET ${PATH}?since=now HTTP/1.1\r\nHost: localhost\r\n\r\n`);
  await once(lines.socket, 'data');
  const head = uploadHead(3).replace('Host', 'Expect: 100-continue\r\nHost');
  using upload = await rawRequest(url, head);
  await once(upload.socket, 'data');
  const closed = listener.gateway.close();
  expect((await events.next()).done).toBe(true);
  upload.socket.write('tea');
  await closed;
  await eventually(() => expect(upload.received()).toContain('"offsets"'));
  await eventually(() => expect(lines.received()).toMatch(/BROKER_STOPPING.*\}\n\r\n$/s));
});

it('an idle reader of JSON lines gets spaces, which leave its next line valid', async () => {
  await using listener = await startListener(cluster, { limits: { pingMs: HOUR_MS } });
  const response = await fetch(`${listener.url}${PATH}?since=now`);
  const reader = response.body!.pipeThrough(new TextDecoderStream()).getReader();
  await listener.clock.advance(HOUR_MS);
  expect((await reader.read()).value).toBe(' ');
  await post(listener.url + PATH, 'tea');
  expect(JSON.parse(` ${(await reader.read()).value}`)).toMatchObject({ value: 'tea' });
  await reader.cancel();
});

it('an export survives if socket buffers hide its progress for longer than the slow reader timeout', async () => {
  const path = '/v1/topics/paused/records';
  for (let i = 0; i < 8; i += 1) await post(httpUrlOf(cluster) + path, '\u0001'.repeat(500_000));
  await using listener = await startListener(cluster, { limits: { stallMsMax: HOUR_MS } });
  const setTimer = vi.spyOn(listener.clock, 'setTimer');
  const response = await fetch(`${listener.url}${path}?until=now`);
  await eventually(() => expect(setTimer.mock.calls.some(([ms]) => ms >= HOUR_MS)).toBe(true));
  await listener.clock.advance(3 * HOUR_MS);
  expect(await response.text()).toContain('"offset":7');
});

it.each([PATH, '/v1/stream/a', '/v1/login'])(
  'an allowed origin may send tracing headers to %s',
  async (path) => {
    const origin = 'https://app.example.org';
    await using listener = await startListener(cluster, { allowedOrigins: [origin] });
    const headers = { Origin: origin, 'Access-Control-Request-Headers': 'baggage,traceparent' };
    const response = await fetch(listener.url + path, { method: 'OPTIONS', headers });
    expect(response.headers.get('access-control-allow-origin')).toBe(origin);
    expect(response.headers.get('access-control-allow-headers')).toContain('baggage,traceparent');
  },
);
