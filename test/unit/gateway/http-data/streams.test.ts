// Goal: the Durable Streams HTTP endpoints enforce Flotilla's permissions and limits, and behave as
// the TanStack AI adapter expects. Protocol conformance is tested separately, in the `streams`
// suite.
// Method: HTTP requests to an in-process cluster.
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { partitionForKey } from '../../../../src/record/murmur2.ts';
import { startCluster, type TestCluster } from '../../../../src/testing/index.ts';
import { eventually } from '../../../support/eventually.ts';
import {
  addAcls,
  eventsOf,
  failureOf,
  httpUrlOf,
  rawRequest,
  startListener,
} from '../../../support/http-data.ts';

const TEXT = { 'Content-Type': 'text/plain' };
const HOUR_MS = 3_600_000;

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({ config: { 'log.retention.ms': 604_800_000 } });
  await addAcls(cluster, 'allow User:app read topic streams', 'allow User:app write topic streams');
  await create('first');
});
afterAll(() => cluster[Symbol.asyncDispose]());

const bearer = (token: string) => ({ Authorization: `Bearer ${token}` });
const producer = (seq: number) => ({
  'Producer-Id': 'worker',
  'Producer-Epoch': '0',
  'Producer-Seq': String(seq),
});
const offsetOf = ({ headers }: Response) => headers.get('stream-next-offset')!;

function streamUrl(name: string, base = httpUrlOf(cluster)): string {
  return `${base}/v1/stream/${name}`;
}

async function create(name: string, body = '', headers = {}): Promise<Response> {
  const request = { method: 'PUT', body, headers: { ...TEXT, ...headers } };
  const response = await fetch(streamUrl(name), request);
  expect(response.status).toBe(201);
  return response;
}

function append(url: string, body: string | Uint8Array, headers = {}): Promise<Response> {
  return fetch(url, { method: 'POST', body, headers: { ...TEXT, ...headers } });
}

describe('the HTTP streams API', () => {
  it('returns an https Location if a proxy reports that the client used https', async () => {
    const { headers } = await create('behind-proxy', '', { 'X-Forwarded-Proto': 'https, http' });
    expect(headers.get('location')).toBe(streamUrl('behind-proxy').replace('http:', 'https:'));
  });

  it('executes an append with If-Match only if no other client has appended since', async () => {
    const url = streamUrl('conditional');
    const start = offsetOf(await create('conditional'));
    const winner = await append(url, 'a', { 'If-Match': `"${start}"` });
    const loser = await append(url, 'b', { 'If-Match': `"${start}"` });
    expect([winner.status, offsetOf(loser)]).toEqual([204, offsetOf(winner)]);
    expect(await failureOf(loser)).toBe('412 OFFSET_MISMATCH');
    await append(url, 'c', { 'If-Match': loser.headers.get('etag')! });
    expect(await (await fetch(url)).text()).toBe('ac');
  });

  it('rejects an append with an empty If-Match value, and a PUT or DELETE with If-Match, instead of ignoring the header', async () => {
    const url = streamUrl('guarded');
    await create('guarded', 'a');
    for (const broker of [1, 2, 3]) {
      const empty = append(streamUrl('guarded', httpUrlOf(cluster, broker)), 'b', {
        'If-Match': '""',
      });
      expect(await failureOf(empty)).toBe('412 OFFSET_MISMATCH');
    }
    for (const method of ['DELETE', 'PUT']) {
      const request = fetch(url, { method, headers: { ...TEXT, 'If-Match': '"outdated"' } });
      expect((await request).status).toBe(400);
    }
    expect(await (await fetch(url)).text()).toBe('a');
  });

  it("accepts a GET's ETag in If-Match, also after a proxy has weakened it", async () => {
    const url = streamUrl('tagged');
    await create('tagged', 'a');
    for (const prefix of ['', 'W/']) {
      const headers = { 'If-Match': prefix + (await fetch(url)).headers.get('etag')! };
      expect((await append(url, 'b', headers)).status).toBe(204);
      expect(await failureOf(append(url, 'x', headers))).toBe('412 OFFSET_MISMATCH');
    }
  });

  it('executes a PUT with If-None-Match: * only if the stream does not exist', async () => {
    const url = streamUrl('once');
    const headers = { ...TEXT, 'If-None-Match': '*' };
    await create('once', 'a', headers);
    for (const more of [{}, { 'Stream-TTL': '60' }]) {
      const request = fetch(url, { method: 'PUT', body: 'b', headers: { ...headers, ...more } });
      expect(await failureOf(request)).toBe('412 STREAM_ALREADY_EXISTS');
    }
    expect(await failureOf(append(url, 'b', headers))).toBe('400 INVALID_REQUEST');
    expect(await failureOf(fetch(url, { method: 'DELETE', headers }))).toBe('400 INVALID_REQUEST');
    expect(await (await fetch(url)).text()).toBe('a');
  });

  it.each([
    ['text/plain', ['5 \xe2', '\x82', '\xac each'], '5 € each'],
    ['text/plain', ['a\r', '\n', '\nb\r', '\nc'], 'a\n\nb\nc'],
    ['text/plain; charset=iso-8859-1', ['caf\xe9\r', '\n\x80 \xe9'], 'café\n€ é'],
  ])(
    'sends %s with the appends %j to an SSE client that keeps reconnecting',
    async (type, parts, sent) => {
      const name = `split-${parts.length}`;
      const headers = { 'Content-Type': type };
      let [offset, text] = [offsetOf(await create(name, '', headers)), ''];
      for (const part of parts) {
        await append(streamUrl(name), Buffer.from(part, 'latin1'), headers);
        const response = await fetch(`${streamUrl(name)}?offset=${offset}&live=sse`);
        for await (const { event, data } of eventsOf(response)) {
          if (event === 'data') text += data;
          else offset = (JSON.parse(data) as { streamNextOffset: string }).streamNextOffset;
          if (event === 'control') break;
        }
      }
      expect(text).toBe(sent);
    },
  );

  it.each(['utf-16le', 'shift_jis', 'nonsense'])('rejects SSE for the charset %s', async (name) => {
    await create(name, 'a', { 'Content-Type': `text/plain; charset=${name}` });
    const response = await fetch(`${streamUrl(name)}?offset=-1&live=sse`);
    expect(response.status).toBe(400);
    expect(await response.text()).toContain('long-poll');
  });

  it('returns the original offset for a duplicate append to a stream whose name is URL-encoded', async () => {
    const url = `${httpUrlOf(cluster)}/streams/runs%2F7`;
    expect((await fetch(url, { method: 'PUT', headers: TEXT })).status).toBe(201);
    const first = await append(url, 'a', producer(0));
    const duplicate = await append(url, 'a', producer(0));
    expect([first.status, duplicate.status]).toEqual([200, 204]);
    expect(offsetOf(duplicate)).toMatch(/^\d+_\d+$/);
    expect(offsetOf(duplicate)).toBe(offsetOf(first));
    expect(await (await fetch(streamUrl('runs/7'))).text()).toBe('a');
  });

  it('follows each SSE data event with a control event, and sends only SSE comments when idle', async () => {
    await using listener = await startListener(cluster, {});
    const url = streamUrl('events', listener.url);
    await create('events', ' one\rtwo');
    using raw = await rawRequest(
      url,
      'GET /v1/stream/events?offset=now&live=sse HTTP/1.1\r\nHost: localhost\r\n\r\n',
    );
    await eventually(() => expect(raw.received()).toContain('event: control'));
    await listener.clock.advance(15_000);
    await eventually(() => expect(raw.received()).toMatch(/\r\n:\n\n\r\n$/));

    const events = eventsOf(await fetch(`${url}?offset=-1&live=sse`));
    const euro = Buffer.from('€');
    await append(url, euro.subarray(0, 1));
    await append(url, euro.subarray(1), { 'Stream-Closed': 'true' });
    let [names, text] = ['', ''];
    for await (const { event, data } of events) {
      names += `${event} `;
      if (event === 'data') text += data;
    }
    expect([names, text]).toEqual([expect.stringMatching(/^((data )?control )+$/), ' one\ntwo€']);
  });

  it('accepts a read that starts one offset beyond the end of the stream, and later returns newly appended data', async () => {
    const offset = offsetOf(await create('document', 'snapshot'));
    const url = `${streamUrl('document')}?offset=${offset.slice(0, -1)}${Number(offset.at(-1)) + 1}`;
    expect((await fetch(url)).status).toBe(200);
    await append(streamUrl('document'), 'update');
    expect(await (await fetch(url)).text()).toBe('update');
  });

  it('lets a plain EventSource resume with Last-Event-ID', async () => {
    const headers = { 'Last-Event-ID': offsetOf(await create('resumed', 'seen')) };
    const last = await append(streamUrl('resumed'), 'new', { 'Stream-Closed': 'true' });
    const events = eventsOf(await fetch(`${streamUrl('resumed')}?offset=-1&live=sse`, { headers }));
    expect((await events.next()).value).toEqual({ event: 'data', id: offsetOf(last), data: 'new' });
    await events.return(undefined);
  });

  it('makes a resuming EventSource try again while its stream is unavailable', async () => {
    await using own = await startCluster();
    const url = streamUrl('progress', httpUrlOf(own));
    const headers = { 'Last-Event-ID': offsetOf(await fetch(url, { method: 'PUT' })) };
    await Promise.all([own.kill(2), own.kill(3)]);
    const live = `${url}?offset=-1&live=sse`;
    let isAnswered = false;
    const responses = Promise.all([fetch(live), fetch(live, { headers })]).finally(
      () => (isAnswered = true),
    );
    await eventually(async () => {
      await own.advance(2000);
      expect(isAnswered).toBe(true);
    });
    const [first, resumed] = await responses;
    expect([first.status, resumed.status]).toEqual([503, 200]);
    expect(resumed.headers.get('content-type')).toMatch(/^text\/event-stream/);
    expect(await resumed.text()).toMatch(/^: .*STREAM_UNAVAILABLE.*\n\n$/);
  });

  it.each([
    ['PUT', 'bad%ff', {}, '400 INVALID_REQUEST'],
    ['PUT', 'a//b', {}, '400 INVALID_REQUEST'],
    ['PUT', '__ds/subscriptions/a', {}, '400 INVALID_REQUEST'],
    ['PUT', 'fork', { 'Stream-Forked-From': '/v1/stream/first' }, '400 INVALID_REQUEST'],
    ['PUT', 'late', { 'Stream-Expires-At': 'tomorrow' }, '400 INVALID_REQUEST'],
    ['PUT', 'late', { 'Stream-Expires-At': '2020-02-30T08:00:00Z' }, '400 INVALID_REQUEST'],
    ['PUT', 'late', { 'Stream-Expires-At': '9999-12-31T23:00:00-02:00' }, '400 INVALID_REQUEST'],
    ['PUT', 'long', { 'Stream-TTL': '2592000' }, '400 EXPIRY_EXCEEDS_RETENTION'],
    ['GET', 'first?offset=-1&live=websocket', {}, '400 INVALID_REQUEST'],
    ['GET', 'missing?offset=-1&live=sse', {}, '404 STREAM_NOT_FOUND'],
    ['PATCH', 'first', {}, '405 METHOD_NOT_ALLOWED'],
  ])(
    'rejects a %s request for %s with headers %j, and responds with %s',
    async (method, name, headers, failure) => {
      expect(await failureOf(fetch(streamUrl(name), { method, headers }))).toBe(failure);
    },
  );

  it('reports an expiry before the year 0 as a time that RFC 3339 can express', async () => {
    const early = { 'Stream-Expires-At': '0000-01-01T00:00:00+02:00' };
    const { headers } = await create('early', '', early);
    expect(headers.get('stream-expires-at')).toBe('1970-01-01T00:00:00.000Z');
  });

  it('lists streams page by page', async () => {
    await create('list/a', '', { 'Stream-Closed': 'true' });
    await create('list/b');
    const list = async (query: string) =>
      (await fetch(`${httpUrlOf(cluster)}/v1/streams?prefix=list/&${query}`)).json();
    expect(await list('limit=1')).toMatchObject({
      streams: [{ name: 'list/a', contentType: 'text/plain', closed: true }],
      next: 'list/a',
    });
    expect(await list('after=list/a')).toEqual({
      streams: [expect.objectContaining({ name: 'list/b', createdAt: expect.any(String) })],
      total: 2,
    });
    expect(await list('limit=many')).toMatchObject({ error: { name: 'INVALID_REQUEST' } });
  });
});

describe('access to an HTTP stream', () => {
  const METHODS = ['GET', 'HEAD', 'PUT', 'POST', 'DELETE'];

  it('is denied to a user without permissions, whether or not the stream exists', async () => {
    await using listener = await startListener(cluster, {
      tokens: { unprivileged: { user: 'unprivileged' } },
    });
    const headers = bearer('unprivileged');
    for (const method of METHODS) {
      for (const url of [streamUrl('first', listener.url), streamUrl('missing', listener.url)]) {
        expect((await fetch(url, { method })).status).toBe(401);
        expect((await fetch(url, { method, headers })).status).toBe(403);
      }
    }
    const list = await fetch(`${listener.url}/v1/streams`, { headers });
    expect(await list.json()).toEqual({ streams: [], total: 0 });
  });

  it('is limited to the one stream and the operations that a token names', async () => {
    await create('chat/42', 'mine');
    await create('chat/421', 'secret');
    const grants = [{ operations: ['read'], topic: 'streams', key: 'chat/42' }];
    await using listener = await startListener(cluster, { tokens: { t: { user: 'app', grants } } });
    const headers = bearer('t');
    const statuses = (name: string) =>
      Promise.all(
        METHODS.map(async (method) => {
          const response = await fetch(streamUrl(name, listener.url), { method, headers });
          return response.status;
        }),
      );
    expect(await statuses('chat/42')).toEqual([200, 200, 403, 403, 403]);
    expect(await statuses('chat/421')).toEqual([403, 403, 403, 403, 403]);
    const list = await fetch(`${listener.url}/v1/streams`, { headers });
    expect(await list.json()).toMatchObject({ streams: [{ name: 'chat/42' }], total: 1 });
  });

  it('ends in the middle of an SSE response when the token expires', async () => {
    const tokens = { short: { user: 'app', lifetimeMs: HOUR_MS } };
    await using listener = await startListener(cluster, { tokens });
    const url = `${streamUrl('first', listener.url)}?offset=now&live=sse`;
    const events = eventsOf(await fetch(url, { headers: bearer('short') }));
    await events.next();
    await listener.clock.advance(HOUR_MS);
    expect((await events.next()).done).toBe(true);
  });

  it('is revoked by a new deny ACL, which ends an open SSE response', async () => {
    await create('revoked');
    await addAcls(cluster, 'allow User:leaver read topic streams');
    await using listener = await startListener(cluster, { tokens: { t: { user: 'leaver' } } });
    const url = `${streamUrl('revoked', listener.url)}?offset=now&live=sse`;
    const events = eventsOf(await fetch(url, { headers: bearer('t') }));
    await events.next();
    await addAcls(cluster, 'deny User:leaver read topic streams');
    await append(streamUrl('revoked'), 'secret');
    expect((await events.next()).done).toBe(true);
  });

  it("is denied to pages from other origins, and a browser cannot run a stream's content as a page or a script", async () => {
    await create('page', '<script>alert(1)</script>', { 'Content-Type': 'text/html' });
    const url = streamUrl('page');
    const foreign = append(url, 'x', { Origin: 'https://other.example.org' });
    expect(await failureOf(foreign)).toBe('403 FORBIDDEN_ORIGIN');
    expect(Object.fromEntries((await fetch(url)).headers)).toMatchObject({
      'content-type': 'text/html',
      'content-security-policy': expect.stringMatching(/^sandbox; default-src 'none'/),
      'x-content-type-options': 'nosniff',
      'cross-origin-resource-policy': 'same-origin',
      'cache-control': expect.stringContaining('private'),
    });
    const script = fetch(url, { headers: { 'Sec-Fetch-Dest': 'script' } });
    expect(await failureOf(script)).toBe('403 FORBIDDEN_DESTINATION');
  });
});

describe('the limits of the HTTP streams API', () => {
  it('delay the appends and reads of a client that exceeds its quota', async () => {
    await create('throttled');
    const grants = [{ operations: ['read', 'write'], topic: 'streams', bytesPerSecond: 1000 }];
    await using listener = await startListener(cluster, { tokens: { t: { user: 'app', grants } } });
    const url = streamUrl('throttled', listener.url);
    // The quota allows a burst of 1000 bytes, so 1300 bytes take at least 300 ms.
    const startedMs = performance.now();
    expect((await append(url, 'x'.repeat(1300), bearer('t'))).status).toBe(204);
    const writtenMs = performance.now();
    expect(await (await fetch(url, { headers: bearer('t') })).text()).toHaveLength(1300);
    expect(writtenMs - startedMs).toBeGreaterThan(250);
    expect(performance.now() - writtenMs).toBeGreaterThan(250);
  });

  it('reject an append that is larger than max.message.bytes, without parsing it', async () => {
    const json = { 'Content-Type': 'application/json' };
    const request = append(streamUrl('first'), 'x'.repeat(2 << 20), json);
    expect(await failureOf(request)).toBe('413 MESSAGE_TOO_LARGE');
  });

  it('disconnect an SSE client that has stopped reading', async () => {
    // Make the response too large for the socket buffers. SSE encodes each of these line breaks as
    // six bytes.
    await create('backlog');
    for (let i = 0; i < 8; i += 1) await append(streamUrl('backlog'), '\n'.repeat(500_000));
    const limits = { connectionsMax: 1, stallMsMax: HOUR_MS };
    await using listener = await startListener(cluster, { limits });
    using slow = await rawRequest(
      listener.url,
      'GET /v1/stream/backlog?offset=-1&live=sse HTTP/1.1\r\nHost: localhost\r\n\r\n',
    );
    await once(slow.socket, 'data');
    slow.socket.pause();
    const other = `${streamUrl('list/a', listener.url)}?offset=now&live=long-poll`;
    expect(await failureOf(fetch(other))).toBe('503 TOO_MANY_CONNECTIONS');
    await eventually(async () => {
      await listener.clock.advance(HOUR_MS);
      expect((await fetch(other)).status).not.toBe(503);
    });
    await once(slow.socket.resume(), 'close');
    expect(slow.received()).not.toContain('upToDate');
  });
});

describe('when a broker stops', () => {
  it('each open SSE response ends with a control event that gives the client the next stream cursor', async () => {
    const listener = await startListener(cluster, {});
    const url = `${streamUrl('first', listener.url)}?offset=now&live=sse&cursor=99999999`;
    const events = eventsOf(await fetch(url));
    await listener.gateway.close();
    const received = [];
    for await (const { event, data } of events) received.push([event, JSON.parse(data)]);
    expect(received).toMatchObject([['control', { streamCursor: '100000000' }]]);
  });

  it('a producer and an SSE reader that are connected to another broker see no error', async () => {
    await create('failover');
    const leader = await cluster.leaderOf('streams', partitionForKey(Buffer.from('failover'), 12));
    const url = streamUrl('failover', httpUrlOf(cluster, (leader % 3) + 1));
    const events = eventsOf(await fetch(`${url}?offset=-1&live=sse`));
    expect((await append(url, 'before ', producer(0))).ok).toBe(true);
    await cluster.kill(leader);
    expect((await append(url, 'after', { ...producer(1), 'Stream-Closed': 'true' })).ok).toBe(true);
    let text = '';
    for await (const { event, data } of events) if (event === 'data') text += data;
    expect(text).toBe('before after');
  });
});
