/** Fuzzes the requests of the HTTP APIs for topics and durable streams. */
import { namedEvent } from '../../../../src/gateway/http/request-handling/server-sent-events.ts';
import { HttpError } from '../../../../src/gateway/http/response-builders.ts';
import {
  parseAppendHeaders,
  parseCreateHeaders,
  parseReadQuery,
  parseStreamName,
} from '../../../../src/gateway/http/streams/stream-headers.ts';
import {
  parseReadOptions,
  parseRecords,
  parseWriteOptions,
} from '../../../../src/gateway/http/topics/parse-request.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { iterateRecords } from '../../../../src/record/iterate-records.ts';
import { Finding } from '../finding.ts';
import { requireSame } from '../oracle.ts';
import { seedOf, type Seed } from '../seed.ts';
import { accepted, type Target } from '../target.ts';

const NOW_MS = 1_800_000_000_000;

function textSeeds(...texts: readonly string[]): Seed[] {
  return texts.map((text) => seedOf(Buffer.from(text)));
}

function linesOf(input: Uint8Array): string[] {
  return Buffer.from(input).toString().split('\n');
}

function requireCounts(numbers: readonly (number | undefined)[]): void {
  const invalid = numbers.find((n) => n !== undefined && !(Number.isSafeInteger(n) && n >= 0));
  if (invalid !== undefined) throw new Finding('differential', `${invalid} was accepted`);
}

export const httpRecords: Target = {
  name: 'http-records',
  what: 'parseRecords of JSON lines; the batch that is built from them has the same timestamps',
  refusals: [HttpError],
  weight: 4,
  seeds: () =>
    textSeeds(
      '{"key":"ann","value":"tea"}\r\n\n{"value":null,"partition":2,"timestampMs":-1}',
      '{"value":"a","timestampMs":4503599627370494}\n{"value":"b","timestampMs":1}',
      '{"keyBase64":"/w==","valueBase64":"AAEC","headers":[{"key":"a","value":null}]}\n',
      '{"value":[1],"key":"\\"]","value":{"id":12345678901234567890,"value":["}"]}}',
      '{"topic":"orders","offset":7,"value":"\\u00e9","headers":{"source":"web"}}',
    ),
  run: (input) => {
    const options = parseWriteOptions(new URLSearchParams(), {
      'content-type': 'application/jsonl',
    });
    const lines = parseRecords(Buffer.from(input), options, NOW_MS);
    const builder = new BatchBuilder();
    for (const { record } of lines) builder.append(record);
    requireSame(
      [...iterateRecords(builder.finish())].map(({ timestampMs }) => timestampMs),
      // Adding zero turns -0 into 0.
      lines.map(({ record }) => record.timestampMs + 0),
      'the timestamps',
    );
    return accepted(`${Math.min(lines.length, 4)} records`);
  },
};

/** The first line is the query string, and the second is Last-Event-ID. */
export const httpReadQuery: Target = {
  name: 'http-read-query',
  what: 'parseReadOptions: every offset, partition and time is a non-negative integer',
  refusals: [HttpError],
  weight: 3,
  seeds: () =>
    textSeeds(
      'since=24h&until=now&key=ann',
      'since=0:17,1:4&keyPrefix=a%2F&partition=1',
      'since=2026-01-31T08:00:00Z',
      'since=2026-01-31T08:00:00+01:00',
      'since=now\n0:5,2:999999999999999',
    ),
  run: (input) => {
    const [query, lastEventId] = linesOf(input);
    const { since, partition } = parseReadOptions(new URLSearchParams(query), lastEventId, NOW_MS);
    requireCounts([partition, since.kind === 'time' ? since.timestampMs : undefined]);
    if (since.kind === 'offsets') requireCounts([...since.offsets].flat());
    return accepted(since.kind);
  },
};

/**
 * The first line of the fuzz input is the stream name, the second is the query string, and the rest
 * are headers.
 */
export const streamRequest: Target = {
  name: 'stream-request',
  what: 'the name, query and headers of a Durable Streams request',
  refusals: [HttpError],
  weight: 4,
  seeds: () =>
    textSeeds(
      'chat%2F42\noffset=-1&live=sse&cursor=17\ncontent-type:text/plain\nstream-ttl:3600',
      'a/b\n\nstream-expires-at:2030-01-31T08:00:00.5+01:00\nstream-closed:true',
      'a\noffset=now\nproducer-id:p\nproducer-epoch:0\nproducer-seq:12\nif-match:"1_2"',
    ),
  run: (input) => {
    const [name = '', query, ...lines] = linesOf(input);
    const headers = Object.fromEntries(
      lines.map((line) => [line.split(':', 1)[0]!, line.slice(line.indexOf(':') + 1)]),
    );
    parseStreamName(name);
    const { live, cursor } = parseReadQuery(new URLSearchParams(query));
    const { ttlSeconds, expiresAtMs } = parseCreateHeaders(headers);
    const { producer } = parseAppendHeaders(headers);
    const expiry = Math.abs(expiresAtMs ?? 0);
    requireCounts([cursor + 1, ttlSeconds, expiry, producer?.epoch, producer?.seq]);
    return accepted(`${live} ${ttlSeconds === undefined} ${producer === undefined}`);
  },
};

export const httpEvent: Target = {
  name: 'http-event',
  what: 'namedEvent: a client decodes exactly one event, with the same text apart from line endings',
  refusals: [],
  weight: 1,
  seeds: () => textSeeds(' a\r\n\r\nevent: control\rdata: {}\n\nid: 7'),
  run: (input) => {
    const text = Buffer.from(input).toString();
    const [first, ...lines] = namedEvent('data', text).split(/\r\n|\r|\n/);
    const data = lines.slice(0, -2);
    if (first !== 'event: data' || data.some((line) => !line.startsWith('data:'))) {
      throw new Finding('differential', 'part of the text is outside the data lines of its event');
    }
    const decoded = data.map((line) => line.replace(/^data: ?/, '')).join('\n');
    requireSame(decoded, text.replaceAll(/\r\n?/g, '\n'), 'the text');
    return accepted(`${Math.min(data.length, 4)} lines`);
  },
};
