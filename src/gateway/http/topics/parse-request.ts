/** Parses the query strings and bodies of the topics API. Invalid input throws an HttpError. */
import type { IncomingHttpHeaders } from 'node:http';
import { parseOffsets, parseSince, type Position } from '../../../model/position.ts';
import type { RecordHeader } from '../../../record/record-cursor.ts';
import { isBase64, NoRecord, parseJsonRecord, type JsonRecord } from '../../json-record.ts';
import { HttpError, invalidRequest } from '../response-builders.ts';

/**
 * The maximum number of JSON lines in one request, which limits how long parsing can block the
 * broker.
 */
const RECORDS_MAX = 10_000;
const NEWLINE = 10;
const BYTE_ORDER_MARK = Buffer.from('\uFEFF');
/** Request headers that are never stored. A page could otherwise read its HttpOnly login cookie. */
const CREDENTIALS = /^(?:(?:proxy-)?authorization|cookie)$/;
const REASON_LENGTH_MAX = 300;
const JSON_LINES_TYPE = /^application\/(?:x-ndjson|ndjson|jsonl)\s*(?:;|$)/i;

const KEY_FILTERS = ['key', 'keyPrefix', 'keyBase64'];

export const READ_PARAMETERS = ['since', 'until', ...KEY_FILTERS, 'partition', 'gapPolicy'];
export const WRITE_PARAMETERS = ['key', 'partition', 'headers'];

export type Since = Extract<Position, { kind: 'end' | 'time' | 'offsets' }>;

export interface ReadOptions {
  readonly since: Since;
  /** True if the response ends after the records that existed when the request began. */
  readonly isBounded: boolean;
  /** The default is `fail`, except that a read without an end may start at any time. */
  readonly gapPolicy: 'continue' | 'fail' | undefined;
  readonly partition: number | undefined;
  readonly keyPrefix: Uint8Array | undefined;
  /** True if a record's key must equal `keyPrefix`, instead of only starting with it. */
  readonly isExactKey: boolean;
}

/** `lastEventId` comes from a reconnecting EventSource, and takes precedence over `since`. */
export function parseReadOptions(
  query: URLSearchParams,
  lastEventId: string | undefined,
  nowMs: number,
): ReadOptions {
  checkParameters(query, READ_PARAMETERS);
  if ((query.get('until') ?? 'now') !== 'now') {
    throw invalidRequest('"until" must be "now". Omit it to wait for new records.');
  }
  const [filter, other] = KEY_FILTERS.filter((name) => query.has(name));
  if (other) {
    throw invalidRequest(`"${filter}" and "${other}" cannot be combined; use one of them.`);
  }
  if (!isBase64(query.get('keyBase64') ?? '')) {
    throw invalidRequest('"keyBase64" must be Base64, with each + written as %2B.');
  }
  const gapPolicy = query.get('gapPolicy') ?? undefined;
  if (gapPolicy !== undefined && gapPolicy !== 'continue' && gapPolicy !== 'fail') {
    throw invalidRequest('"gapPolicy" must be continue or fail.');
  }
  const partition = partitionOf(query);
  const since = lastEventId
    ? resumeAfter(lastEventId)
    : sinceOf(query.get('since') ?? 'beginning', partition, nowMs);
  const encoding = filter === 'keyBase64' ? 'base64' : 'utf8';
  return {
    since,
    isBounded: query.has('until'),
    gapPolicy,
    partition,
    keyPrefix: filter === undefined ? undefined : ownBytes(query.get(filter)!, encoding),
    isExactKey: filter === 'key' || filter === 'keyBase64',
  };
}

function sinceOf(text: string, partition: number | undefined, nowMs: number): Since {
  const since = parseSince(text, nowMs);
  if (since === undefined || since.kind === 'last') {
    throw invalidRequest(
      '"since" must be beginning, now, a duration such as 24h, a time, or offsets such as 0:17,1:4.',
    );
  }
  if (since.kind === 'offset') {
    throw invalidRequest(
      `An offset in "since" needs its partition, as in since=${partition ?? 0}:${text}.`,
    );
  }
  return since.kind === 'start' ? { kind: 'offsets', offsets: new Map() } : since;
}

function resumeAfter(lastEventId: string): Since {
  const offsets = parseOffsets(lastEventId);
  if (offsets !== undefined) return { kind: 'offsets', offsets };
  throw invalidRequest('Last-Event-ID must be the id of an earlier event, such as 0:17,1:4.');
}

export interface WriteOptions {
  readonly isJsonLines: boolean;
  readonly key: Uint8Array | null;
  readonly headers: readonly RecordHeader[];
  readonly partition: number | undefined;
}

export function parseWriteOptions(
  query: URLSearchParams,
  headers: IncomingHttpHeaders,
): WriteOptions {
  checkParameters(query, WRITE_PARAMETERS);
  const isJsonLines = JSON_LINES_TYPE.test(headers['content-type'] ?? '');
  const key = query.get('key');
  // Copying these into every record could make the batch far larger than the request.
  const shared = ['key', 'headers'].find((name) => query.has(name));
  if (isJsonLines && shared !== undefined) {
    throw invalidRequest(
      `"${shared}" cannot be used with JSON lines; put the ${shared} in each line.`,
    );
  }
  return {
    isJsonLines,
    key: key === null ? null : ownBytes(key),
    headers: copyHeaders(query.get('headers'), headers),
    partition: partitionOf(query),
  };
}

/** Options last as long as a connection. A slice of Node's pool would keep 64 KiB alive. */
function ownBytes(text: string, encoding?: BufferEncoding): Uint8Array {
  return new Uint8Array(Buffer.from(text, encoding));
}

/** Turns the listed request headers into record headers, and skips those that are absent. */
function copyHeaders(list: string | null, headers: IncomingHttpHeaders): RecordHeader[] {
  const names = new Set(list?.toLowerCase().split(','));
  return [...names].flatMap((key) => {
    if (!/^[\w.-]+$/.test(key)) {
      throw invalidRequest('"headers" must list request headers, as in content-type,x-event.');
    }
    if (CREDENTIALS.test(key)) throw invalidRequest(`The header ${key} cannot be stored.`);
    // Node reads headers as Latin-1.
    return Object.hasOwn(headers, key)
      ? [{ key, value: ownBytes(String(headers[key]), 'latin1') }]
      : [];
  });
}

/** Returns one record for each JSON line, or a single record whose value is the whole body. */
export function parseRecords(body: Buffer, options: WriteOptions, nowMs: number): JsonRecord[] {
  const { isJsonLines, key, headers, partition } = options;
  if (!isJsonLines)
    return [{ record: { key, value: body, headers, timestampMs: nowMs }, partition }];
  const lines = parseJsonLines(body, nowMs);
  return partition === undefined ? lines : lines.map(({ record }) => ({ record, partition }));
}

function parseJsonLines(body: Buffer, nowMs: number): JsonRecord[] {
  const records: JsonRecord[] = [];
  const hasMark = BYTE_ORDER_MARK.equals(body.subarray(0, BYTE_ORDER_MARK.length));
  for (
    let start = hasMark ? BYTE_ORDER_MARK.length : 0, number = 1;
    start < body.length;
    number += 1
  ) {
    if (number > RECORDS_MAX) {
      const reason = `A request can have at most ${RECORDS_MAX} lines.`;
      throw new HttpError(413, 'MESSAGE_TOO_LARGE', reason);
    }
    const newline = body.indexOf(NEWLINE, start);
    const line = body.subarray(start, newline === -1 ? body.length : newline);
    start += line.length + 1;
    if (line.some((byte) => byte > 0x20)) records.push(parseLine(line, number, nowMs));
  }
  if (records.length === 0) throw invalidRequest('The request body contains no records.');
  return records;
}

function parseLine(line: Buffer, number: number, nowMs: number): JsonRecord {
  try {
    return parseJsonRecord(line, nowMs);
  } catch (error) {
    if (!(error instanceof NoRecord)) throw error;
    const message = `Line ${number} is not a record: ${error.reason.slice(0, REASON_LENGTH_MAX)}.`;
    throw new HttpError(400, 'INVALID_RECORD', `${message} Nothing was written.`);
  }
}

function partitionOf(query: URLSearchParams): number | undefined {
  const text = query.get('partition');
  if (text === null) return undefined;
  if (/^\d{1,9}$/.test(text)) return Number(text);
  throw invalidRequest('"partition" must be a non-negative integer.');
}

/**
 * Rejects unknown query parameters. If they were ignored, a misspelled filter would return the
 * wrong records, and a misspelled `key` would write records without the intended key.
 */
export function checkParameters(query: URLSearchParams, known: readonly string[]): void {
  for (const [name, value] of query) {
    if (!known.includes(name)) {
      throw invalidRequest(`"${name}" is not a query parameter here; use ${known.join(', ')}.`);
    }
    if (query.getAll(name).length > 1) throw invalidRequest(`"${name}" can be given only once.`);
    // URLSearchParams replaces invalid UTF-8 with U+FFFD, which would turn different record keys
    // into the same key.
    if (value.includes('\uFFFD')) throw invalidRequest(`"${name}" is not percent-encoded UTF-8.`);
  }
}
