// Goal: a client can write to and read from any topic over plain HTTP, through any broker.
// Method: send HTTP requests to an in-process cluster.
import { once } from 'node:events';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Kafka } from '../../../../src/client/index.ts';
import { CompressionTypes } from '../../../../src/client/kafkajs-enums.ts';
import { partitionForKey } from '../../../../src/record/murmur2.ts';
import { startCluster, type TestCluster } from '../../../../src/testing/index.ts';
import {
  eventsOf,
  failureOf,
  httpUrlOf,
  nodeOf,
  rawRequest,
  startListener,
  type RawClient,
} from '../../../support/http-data.ts';

const JSON_LINES = { 'Content-Type': 'application/x-ndjson' };
const SSE = { Accept: 'text/event-stream' };

let cluster: TestCluster;

beforeAll(async () => {
  cluster = await startCluster({
    topics: {
      keyed: 3,
      events: 2,
      large: 1,
      payments: 1,
      growing: 1,
      failover: 1,
      empty: 1,
      piped: 1,
      split: 1,
      hooks: 2,
      marked: 1,
    },
  });
});
afterAll(() => cluster[Symbol.asyncDispose]());

function recordsUrl(topic: string, query = '', broker = 1): string {
  return `${httpUrlOf(cluster, broker)}/v1/topics/${topic}/records?${query}`;
}

async function write(url: string, body: string | Uint8Array, headers = {}): Promise<unknown> {
  const response = await fetch(url, { method: 'POST', body, headers });
  expect(response.status).toBe(200);
  return response.json();
}

async function read(topic: string, query = '', broker = 1): Promise<Record<string, unknown>[]> {
  const response = await fetch(recordsUrl(topic, `until=now&${query}`, broker));
  const lines = (await response.text()).split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line) as Record<string, unknown>);
}

async function valuesOf(topic: string, query = ''): Promise<unknown[]> {
  return (await read(topic, query)).map(({ value }) => value);
}

const valueIn = (event?: { data: string }) => (JSON.parse(event!.data) as { value: string }).value;

describe('a POST that offers an upgrade to HTTP/2, as Java and curl do', () => {
  const headersOf = (topic: string, framing: string): string =>
    `POST /v1/topics/${topic}/records HTTP/1.1\r\nHost: localhost\r\n` +
    'Connection: Upgrade, HTTP2-Settings\r\nUpgrade: h2c\r\nHTTP2-Settings: AAEAAEAA\r\n' +
    `Content-Type: text/plain\r\n${framing}\r\n\r\n`;
  const acknowledged = (client: RawClient): number =>
    client.received().split('HTTP/1.1 200').length - 1;

  it('is stored, and so are the requests that are pipelined behind it', async () => {
    const requests = [
      `${headersOf('piped', 'Content-Length: 3')}tea`,
      `${headersOf('piped', 'Transfer-Encoding: chunked')}4\r\nmilk\r\n0\r\n\r\n`,
      `${headersOf('piped', 'Content-Length: 5')}sugar`,
    ];
    using client = await rawRequest(httpUrlOf(cluster), requests.join(''));
    await expect.poll(() => acknowledged(client)).toBe(3);
    expect(await valuesOf('piped')).toEqual(['tea', 'milk', 'sugar']);
  });

  it('is stored if its body arrives after its headers, many times on one connection', async () => {
    const values = Array.from({ length: 12 }, (_, i) => 'x'.repeat(i % 3 === 0 ? 300_000 : i));
    using client = await rawRequest(httpUrlOf(cluster), '');
    for (const [i, value] of values.entries()) {
      const framing = `Content-Length: ${value.length}\r\nExpect: 100-continue`;
      client.socket.write(headersOf('split', framing));
      await once(client.socket, 'data');
      client.socket.write(value);
      await expect.poll(() => acknowledged(client)).toBe(i + 1);
    }
    expect(await valuesOf('split')).toEqual(values);
  });
});

it('a POST creates a missing topic, and the topic can be written and read through a broker that is not its leader', async () => {
  const form = { 'Content-Type': 'application/x-www-form-urlencoded' };
  expect(await write(recordsUrl('orders', 'key=ann'), 'tea', form)).toEqual({
    topic: 'orders',
    offsets: [{ partition: 0, offset: 0 }],
  });
  const follower = ((await cluster.leaderOf('orders', 0)) % 3) + 1;
  await write(recordsUrl('orders', '', follower), new Uint8Array([0xff]));
  expect(await read('orders', '', follower)).toMatchObject([
    { topic: 'orders', partition: 0, offset: 0, key: 'ann', value: 'tea', headers: [] },
    { offset: 1, key: null, valueBase64: '/w==' },
  ]);
});

it('a GET of the topic of scheduled records is refused before the response starts', async () => {
  const kafka = new Kafka({ brokers: [...cluster.urls] });
  await kafka.topic('marked').schedule({ id: 'later', value: {} }, { delay: '24h' });
  await kafka.close();
  const request = fetch(recordsUrl('__flotilla_scheduled', 'until=now'));
  expect(await failureOf(request)).toBe('403 TOPIC_AUTHORIZATION_FAILED');
});

it('a POST to the records of a nonexistent topic with the reserved name "streams" returns 404 instead of creating the topic', async () => {
  const request = fetch(recordsUrl('streams'), { method: 'POST', body: 'tea' });
  expect(await failureOf(request)).toBe('404 UNKNOWN_TOPIC_OR_PARTITION');
});

it.each([
  ['a misspelled parameter', 'kye=ann', {}],
  ['a key that is not UTF-8', 'key=%FF', {}],
  ['a key for JSON lines', 'key=ann', JSON_LINES],
  ['headers for JSON lines', 'headers=x-event', JSON_LINES],
  ['a header with credentials', 'headers=x-event,Cookie', {}],
  ['an empty header name', 'headers=a,,b', {}],
])(
  'a POST with an invalid query (here %s) is rejected and does not create the topic',
  async (_, query, headers) => {
    const request = { method: 'POST', body: '{"value":"a"}', headers };
    expect(await failureOf(fetch(recordsUrl('absent', query), request))).toBe(
      '400 INVALID_REQUEST',
    );
    expect((await fetch(recordsUrl('absent', 'until=now'))).status).toBe(404);
  },
);

it('each record in a JSON Lines body is written to the partition that its key maps to, and reads can be filtered by key, key prefix and time', async () => {
  const keys = ['ann', 'anna', 'bob', 'ann'];
  const body = keys.map((key, index) => JSON.stringify({ key, value: `v${index}` })).join('\r\n\n');
  const { offsets } = (await write(recordsUrl('keyed'), body, JSON_LINES)) as {
    offsets: { partition: number; offset: number }[];
  };
  for (const [index, { partition, offset }] of offsets.entries()) {
    expect(partition).toBe(partitionForKey(Buffer.from(keys[index]!), 3));
    const [first] = await valuesOf('keyed', `partition=${partition}&since=${partition}:${offset}`);
    expect(first).toBe(`v${index}`);
  }
  expect(await valuesOf('keyed', 'key=ann')).toEqual(['v0', 'v3']);
  expect(new Set(await valuesOf('keyed', 'keyPrefix=ann'))).toEqual(new Set(['v0', 'v1', 'v3']));
  expect(await valuesOf('keyed', 'since=1h')).toHaveLength(4);
  expect(await valuesOf('keyed', 'since=2999-01-01')).toEqual([]);
  expect(await valuesOf('keyed', 'since=now')).toEqual([]);
});

it('a read returns all records of a large compressed batch in order, even if they span several response chunks', async () => {
  const values = Array.from({ length: 3000 }, (_, index) => String(index).padEnd(200));
  const producer = cluster.kafka().producer();
  await producer.connect();
  const messages = values.map((value) => ({ value }));
  await producer.send({ topic: 'large', compression: CompressionTypes.GZIP, messages });
  await producer.disconnect();
  expect(await valuesOf('large')).toEqual(values);
});

it('a read omits aborted records, and completes even if the log ends with a transaction marker', async () => {
  const producer = cluster.kafka().producer({ transactionalId: 'payments' });
  await producer.connect();
  for (const outcome of ['abort', 'commit', 'abort'] as const) {
    const transaction = await producer.transaction();
    await transaction.send({ topic: 'payments', messages: [{ value: outcome }] });
    await transaction[outcome]();
  }
  await producer.disconnect();
  expect(await valuesOf('payments')).toEqual(['commit']);
});

it('a Server-Sent Events read resumes from Last-Event-ID, even if the previous connection closed before it received any records', async () => {
  const url = recordsUrl('events', 'since=now');
  const first = eventsOf(await fetch(url, { headers: SSE }));
  const { value: start } = await first.next();
  await first.return(undefined);
  await write(recordsUrl('events', 'partition=1'), 'one');
  await write(recordsUrl('events', 'partition=1'), 'two');

  const second = eventsOf(await fetch(url, { headers: { ...SSE, 'Last-Event-ID': start!.id! } }));
  await second.next();
  const { value: one } = await second.next();
  await second.return(undefined);
  expect([valueIn(one), one!.id]).toEqual(['one', '0:0,1:1']);

  const bounded = recordsUrl('events', 'until=now');
  const rest = [];
  const response = await fetch(bounded, { headers: { ...SSE, 'Last-Event-ID': one!.id! } });
  for await (const event of eventsOf(response)) rest.push(event);
  expect([valueIn(rest[1]), rest[2]!.event]).toEqual(['two', 'end']);
  const again = await fetch(bounded, { headers: { ...SSE, 'Last-Event-ID': rest[2]!.id! } });
  expect(again.status).toBe(204);
});

it('a live read includes partitions that are added later, and ends with an error event when the topic is deleted', async () => {
  const { broker } = nodeOf(cluster);
  await using listener = await startListener(cluster, {});
  const url = `${listener.url}/v1/topics/growing/records`;
  const events = eventsOf(await fetch(url, { headers: SSE }));
  await events.next();
  await broker.addPartitions('growing', 2);
  await write(recordsUrl('growing', 'partition=1'), 'new');
  await listener.clock.advance(5000);
  expect(valueIn((await events.next()).value)).toBe('new');
  await broker.deleteTopic('growing');
  const { value: last } = await events.next();
  expect([last!.event, last!.data]).toEqual(['error', expect.stringContaining('UNKNOWN_TOPIC')]);
  expect((await events.next()).done).toBe(true);
});

it.each([
  ['missing', 'until=now', '404 UNKNOWN_TOPIC_OR_PARTITION'],
  ['empty', 'partition=1', '404 UNKNOWN_TOPIC_OR_PARTITION'],
  ['empty', 'since=0:5', '400 OFFSET_OUT_OF_RANGE'],
  ['empty', 'since=14:30&until=now', '404 UNKNOWN_TOPIC_OR_PARTITION'],
  ['empty', 'since=yesterday', '400 INVALID_REQUEST'],
  ['empty', 'until=later', '400 INVALID_REQUEST'],
  ['empty', 'kye=ann', '400 INVALID_REQUEST'],
  ['empty', 'key=a&key=b', '400 INVALID_REQUEST'],
  ['empty', 'key=a&keyPrefix=b', '400 INVALID_REQUEST'],
])('a read of topic "%s" with the query ?%s fails with %s', async (topic, query, failure) => {
  expect(await failureOf(fetch(recordsUrl(topic, query)))).toBe(failure);
});

it.each([
  ['a line that is not JSON', '{"value":"a"}\n{', '400 INVALID_RECORD'],
  [
    'deep nesting',
    `{"value":"","partition":${'['.repeat(99_999)}${']'.repeat(99_999)}}`,
    '400 INVALID_RECORD',
  ],
  [
    'an unknown partition',
    '{"value":"a"}\n{"value":"b","partition":7}',
    '404 UNKNOWN_TOPIC_OR_PARTITION',
  ],
  ['a huge timestamp', '{"value":"a","timestampMs":9000000000000000}', '400 INVALID_RECORD'],
  ['a header without a key', '{"value":"a","headers":[{}]}', '400 INVALID_RECORD'],
  ['no records', '\n', '400 INVALID_REQUEST'],
  ['too many lines', '{"value":""}\n'.repeat(10_001), '413 MESSAGE_TOO_LARGE'],
  ['more than max.message.bytes', 'x'.repeat(2 << 20), '413 MESSAGE_TOO_LARGE'],
])(
  'a POST with an invalid body writes no records (here the body has %s)',
  async (_, body, failure) => {
    const request = fetch(recordsUrl('empty'), { method: 'POST', body, headers: JSON_LINES });
    expect(await failureOf(request)).toBe(failure);
    expect(await valuesOf('empty')).toEqual([]);
  },
);

it('a POST stores the request headers that it lists, and its key is form-encoded', async () => {
  const query = 'partition=1&key=a+b%2Bc&headers=X-Event,content-type,x-event,x-absent,constructor';
  await write(recordsUrl('hooks', query), '{}', {
    'X-Event': 'push',
    'Content-Type': 'a/b',
    'X-Other': '1',
  });
  const headers = [
    { key: 'x-event', value: 'push' },
    { key: 'content-type', value: 'a/b' },
  ];
  expect(await read('hooks')).toMatchObject([{ key: 'a b+c', headers }]);
});

it('JSON lines may start with a byte order mark, and a time zone with a plus sign', async () => {
  const timestampMs = Date.now();
  await write(recordsUrl('marked'), `\uFEFF{"value":"a","timestampMs":${timestampMs}}`, JSON_LINES);
  const inParis = (ms: number) => new Date(ms + 3_600_000).toISOString().replace('Z', '+01:00');
  expect(await valuesOf('marked', `since=${inParis(timestampMs)}`)).toEqual(['a']);
  expect(await valuesOf('marked', `since=${inParis(timestampMs + 1)}`)).toEqual([]);
});

it.each([
  ['a bare offset', 'GET ?partition=0&since=5 HTTP/1.1', '', /^HTTP.1.1 400.*since=0:5/s],
  ['a raw non-ASCII URL', 'POST ?key=José HTTP/1.1', '', /^HTTP.1.1 400.*Percent-encode/s],
  ['an export over HTTP/1.0', 'GET ?until=now HTTP/1.0', '', /^HTTP.1.1 505.*proxy_http_version/s],
  [
    'a gzip transfer coding',
    'POST  HTTP/1.1\r\nTransfer-Encoding: gzip, chunked',
    '1\r\nx\r\n0\r\n\r\n',
    /^HTTP.1.1 501.*Transfer-Encoding/s,
  ],
  [
    'a number as the value',
    'POST  HTTP/1.1\r\nContent-Type: application/jsonl\r\nContent-Length: 12',
    '{"value":55}',
    /^HTTP.1.1 400.*must be a string/s,
  ],
])('a request with %s gets an error that names the cause', async (_, head, body, expected) => {
  const text = `${head.replace(' ', ' /v1/topics/empty/records')}\r\nHost: localhost\r\n\r\n${body}`;
  using client = await rawRequest(httpUrlOf(cluster), text);
  await expect.poll(() => client.received()).toMatch(expected);
  expect(await valuesOf('empty')).toEqual([]);
});

it.each([
  ['', '0:0,1:0'],
  ['partition=1', '1:0'],
])(
  'SSE with the query "%s" opens with an event that has data and the id %s, and forbids compression',
  async (query, id) => {
    const response = await fetch(recordsUrl('events', query), { headers: SSE });
    expect(response.headers.get('cache-control')).toContain('no-transform');
    const events = eventsOf(response);
    expect((await events.next()).value).toEqual({ event: 'start', id, data: '{}' });
    await events.return(undefined);
  },
);

it('keeps an SSE response open through a failover, and waits for the new leader', async () => {
  const leader = await cluster.leaderOf('failover', 0);
  const url = recordsUrl('failover', '', (leader % 3) + 1);
  const events = eventsOf(await fetch(url, { headers: SSE }));
  await events.next();
  await write(url, 'before');
  expect(valueIn((await events.next()).value)).toBe('before');
  await cluster.kill(leader);
  // The broker might forward the write to the dead leader before it notices the failure. It then
  // responds with 504 (outcome unknown), so retry once.
  let response = await fetch(url, { method: 'POST', body: 'after' });
  if (response.status === 504) response = await fetch(url, { method: 'POST', body: 'after' });
  expect(response.status).toBe(200);
  expect(valueIn((await events.next()).value)).toBe('after');
  await events.return(undefined);
});
