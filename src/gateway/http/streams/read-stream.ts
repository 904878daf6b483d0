/** Handles GET on a durable stream: a catch-up read, a long poll, or Server-Sent Events. */
import type { IncomingMessage } from 'node:http';
import {
  StreamError,
  type StreamPage,
  type StreamReader,
  type StreamService,
} from '../../../features/streams/durable-streams-interface.ts';
import { charsetOf, isText } from '../../../features/streams/text.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { AuthenticatedRequest } from '../request-handling/authenticated-request.ts';
import { EVENT_STREAM, namedEvent } from '../request-handling/server-sent-events.ts';
import {
  invalidRequest,
  noContent,
  type HttpHeaders,
  type HttpResponse,
} from '../response-builders.ts';
import { openBudgeted, readBudgeted } from './budgeted-reader.ts';
import { parseReadQuery } from './stream-headers.ts';

const PAGE_BYTES = 1024 * 1024;
/**
 * The read size for Server-Sent Events. It is smaller than `PAGE_BYTES`, because encoding the
 * events can multiply the size, and a slow client keeps the result of one read in memory.
 */
const EVENT_PAGE_BYTES = 256 * 1024;
/** The length of a long poll. An idle SSE reader's permissions are checked this often too. */
const WAIT_MS = 10_000;
const CURSOR_EPOCH_MS = Date.UTC(2024, 9, 9);
const CURSOR_INTERVAL_MS = 20_000;
const JSON_TYPE = /^application\/json\s*(?:;|$)/i;
/** The charsets that can be decoded from any page on, without knowing the earlier pages. */
const SSE_CHARSET = /^(?:utf-8|iso-8859-.*|windows-.*|koi8-.|ibm866|macintosh|x-mac-cyrillic)$/;

type Decode = (bytes: Buffer) => string;

/** The stream that a request addresses. */
export interface StreamTarget {
  readonly streams: StreamService;
  readonly name: string;
  readonly path: string;
  /** Throws if the client no longer has the permission that the request needs. */
  readonly authorize: () => void;
}

export async function readStream(
  call: AuthenticatedRequest,
  { streams, name, authorize }: StreamTarget,
): Promise<HttpResponse | undefined> {
  const { from, live, cursor } = parseReadQuery(call.query);
  if (live !== undefined) call.becomeReader();
  // An EventSource gives up after a 429, so its events are only delayed.
  if (live !== 'sse') call.quota.check('consumer_byte_rate');
  const bytesMax = call.quota.readBytes(live === 'sse' ? EVENT_PAGE_BYTES : PAGE_BYTES);
  if (live === undefined) {
    const read = (granted: number) => streams.read({ name, from, bytesMax: granted });
    const page = await readBudgeted(call, bytesMax, read);
    return pageResponse(call, page, headersOf(page), from !== 'now');
  }
  // The Last-Event-ID header takes precedence over the offset in the URL, because an EventSource
  // reuses its original URL when it reconnects.
  const lastEventId = live === 'sse' ? call.headers['last-event-id']?.toString() : undefined;
  // A broker shutdown aborts the signal too, so a waiting long poll gets an empty 204 response.
  const reader = await openBudgeted(call, { from: lastEventId || from, bytesMax }, (start) =>
    streams.openReader({ name, from: start, bytesMax }),
  );
  if (live === 'sse') return sendEvents(call, reader, cursor, authorize);
  const page = await reader.next(WAIT_MS);
  authorize();
  const headers = { ...headersOf(page), 'Stream-Cursor': nextCursor(call, cursor) };
  return page.isEmpty ? noContent(headers) : pageResponse(call, page, headers, from !== 'now');
}

/**
 * An EventSource gives up after any error status, but reconnects when a stream ends. So while the
 * broker is unavailable, one that resumes gets a stream that has only the error, as a comment. The
 * connection is closed, so that a load balancer can choose another broker.
 */
export function keepEventSource(request: IncomingMessage, reply: HttpResponse): HttpResponse {
  const { method, headers, url = '' } = request;
  const isResuming =
    method === 'GET' && 'last-event-id' in headers && /[?&]live=sse(?:&|$)/.test(url);
  if (!isResuming || (reply.status !== 503 && reply.status !== 504)) return reply;
  const body = `: ${String(reply.body).trimEnd()}\n\n`;
  return { status: 200, type: EVENT_STREAM, body, headers: { Connection: 'close' } };
}

function headersOf({ next, isUpToDate, isClosed }: StreamPage): HttpHeaders {
  return {
    'Stream-Next-Offset': next,
    ...(isUpToDate ? { 'Stream-Up-To-Date': 'true' } : {}),
    ...(isClosed ? { 'Stream-Closed': 'true' } : {}),
  };
}

/** This must not be async, or it would keep the page in memory while it waits for the quota. */
function pageResponse(
  call: AuthenticatedRequest,
  { contentType: type, body, start, next, isUpToDate, isClosed }: StreamPage,
  pageHeaders: HttpHeaders,
  isCacheable: boolean,
): Promise<HttpResponse> | HttpResponse {
  // The ETag must change whenever the Stream-Closed or Stream-Up-To-Date header changes. Otherwise,
  // a cache would get a 304 and could keep serving a header that is no longer true.
  const tag = `"${start}:${next}${isClosed ? ':closed' : isUpToDate ? ':end' : ''}"`;
  const caching = isCacheable ? { ETag: tag, 'Cache-Control': 'private, no-cache' } : {};
  const headers = { ...pageHeaders, ...caching };
  if (isCacheable && call.headers['if-none-match']?.includes(tag) === true) {
    return { status: 304, type: '', body: '', headers };
  }
  const parked = call.stream.sendQueue.park([body]);
  const response = { status: 200, type, body: '', parked, headers };
  return call.quota.throttlePage(parked.bytes).then(() => response);
}

/**
 * Returns the cursor for the client's next live read. The cursor changes the URL, so that an HTTP
 * cache cannot serve an old response. Its value is the number of the current time interval, or
 * `previous + 1` if that is greater.
 */
function nextCursor({ clock }: AuthenticatedRequest, previous: number): string {
  const interval = Math.floor((clock.now() - CURSOR_EPOCH_MS) / CURSOR_INTERVAL_MS);
  return String(Math.max(interval, previous + 1));
}

async function sendEvents(
  call: AuthenticatedRequest,
  reader: Omit<StreamReader, 'close'>,
  cursor: number,
  authorize: () => void,
): Promise<undefined> {
  const decode = decoderFor(reader.contentType);
  let hasStarted = false;
  const last = { isUpToDate: false, isClosed: false };
  // Neither this function nor a callback of it may wait, or `page` would stay in memory for as long
  // as the client takes to read the data.
  const send = (page: StreamPage): Promise<unknown> | undefined => {
    authorize();
    if (!hasStarted) {
      call.startResponse(EVENT_STREAM, decode ? {} : { 'Stream-SSE-Data-Encoding': 'base64' });
      hasStarted = true;
    }
    if (page.isEmpty && last.isUpToDate && !page.isClosed) return undefined;
    last.isUpToDate = page.isUpToDate;
    last.isClosed = page.isClosed;
    const events = call.quota.timed(() => eventsOf(page, decode, nextCursor(call, cursor)));
    return call.send(events, authorize);
  };
  try {
    await reader.next(0).then(send);
    while (!last.isClosed && !call.signal.aborted) await reader.next(WAIT_MS).then(send);
  } catch (error) {
    // Once the response has started, just end it, because the protocol has no error event. The
    // client reconnects and then gets the error as an HTTP status.
    if (!hasStarted || !(error instanceof StreamError || error instanceof BrokerError)) throw error;
  }
  return undefined;
}

/** Returns undefined for binary data. */
function decoderFor(contentType: string): Decode | undefined {
  if (!isText(contentType) && !JSON_TYPE.test(contentType)) return undefined;
  const charset = (isText(contentType) && charsetOf(contentType)) || 'utf-8';
  if (charset === 'utf-8') return (bytes) => bytes.toString();
  try {
    if (SSE_CHARSET.test(charset)) {
      const decoder = new TextDecoder(charset);
      return (bytes) => decoder.decode(bytes);
    }
  } catch {
    // Node does not know the charset.
  }
  throw invalidRequest(`SSE cannot carry the charset ${charset}; use live=long-poll.`);
}

/**
 * Formats a page of stream data as Server-Sent Events: a `data` event with the content, and a
 * `control` event with the next offset to read. Both are returned in one string, so a shutdown
 * cannot deliver the data without its offset. An empty page gets only the `control` event.
 */
function eventsOf(page: StreamPage, decode: Decode | undefined, cursor: string): string {
  const { body, next, isEmpty, isUpToDate, isClosed } = page;
  const state = JSON.stringify({
    streamNextOffset: next,
    streamCursor: isClosed ? undefined : cursor,
    upToDate: isUpToDate || undefined,
    streamClosed: isClosed || undefined,
  });
  const control = namedEvent('control', state);
  // The client has already seen a line break for the first half of a CRLF.
  const skip = page.followsCarriageReturn && body[0] === 0x0a ? 1 : 0;
  if (isEmpty || body.length === skip) return `id: ${next}\n${control}`;
  const bytes = Buffer.from(body.buffer, body.byteOffset + skip, body.length - skip);
  const data = decode?.(bytes) ?? bytes.toString('base64');
  return `id: ${next}\n${namedEvent('data', data)}${control}`;
}
