/**
 * An HTTP client that sends its requests to one broker. If a request fails, the client retries it
 * on the next broker in the list. So every request must be safe to retry.
 */
import { listenForAbort } from '../base/abort-signal-listeners.ts';
import { backoffMs, sleep } from '../platform/timers.ts';
import type { Clock } from '../platform/clock.ts';
import { ResumableStreamError, type CreateResumableStreamContextOptions } from './types.ts';
import { toMs } from '../model/duration.ts';

const DEV_BROKERS = '127.0.0.1:8081,127.0.0.1:8082,127.0.0.1:8083';
/**
 * The request timeout is short, so that a stream's writer fails over from a hung broker before the
 * stream's readers stop waiting for more data. It doubles after each timeout, because a quota can
 * delay a response for longer.
 */
const REQUEST_TIMEOUT_MS = 5000;
const WAIT_MS_MAX = 30_000;
const BACKOFF = { initialMs: 25, maxMs: 1000 };

export const timers: Pick<Clock, 'setTimer'> = {
  setTimer(delayMs, fire) {
    const timer = setTimeout(fire, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

export interface BrokerRequest {
  readonly method: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
  /** How long the broker may hold the request, in addition to the usual timeout. */
  readonly waitMs?: number;
  readonly signal?: AbortSignal | undefined;
}

export interface BrokerResponse {
  readonly status: number;
  readonly headers: Headers;
  readonly body: string;
}

export class FailoverClient {
  private readonly urls: readonly string[];
  private readonly getToken: () => string | undefined | Promise<string>;
  private readonly retryTimeoutMs: number;
  private current: number;

  constructor({ brokers, getToken, retryTimeoutMs }: CreateResumableStreamContextOptions) {
    const env = typeof process === 'undefined' ? {} : process.env;
    const urls = brokers ?? (env['FLOTILLA_BROKERS'] || DEV_BROKERS).split(',');
    this.urls = urls.filter((url) => url.trim() !== '').map(toHttpUrl);
    if (this.urls.length === 0) throw new TypeError('The list of brokers is empty.');
    this.getToken = getToken ?? (() => env['FLOTILLA_TOKEN']);
    this.retryTimeoutMs = toMs(retryTimeoutMs ?? 30_000);
    this.current = Math.floor(Math.random() * this.urls.length);
  }

  async send(path: string, request: BrokerRequest): Promise<BrokerResponse> {
    let deadline = Date.now() + this.retryTimeoutMs;
    let timeoutMs = REQUEST_TIMEOUT_MS;
    const failures = new Map<string, string>();
    for (let retries = 0; ; retries += 1) {
      const index = this.current;
      let step = 'getToken';
      try {
        const headers = await this.headersFor(request);
        step = this.urls[index]!;
        const response = await sendOnce(`${step}${path}`, { headers, timeoutMs }, request);
        if (response.status !== 429) return response;
        // The broker is healthy, so wait for the quota without counting that as an outage.
        await sleep(timers, Math.min(retryAfterMs(response), WAIT_MS_MAX), request.signal);
        deadline = Date.now() + this.retryTimeoutMs;
        continue;
      } catch (error) {
        request.signal?.throwIfAborted();
        if (isTimeout(error)) timeoutMs = Math.min(2 * timeoutMs, WAIT_MS_MAX);
        this.current = (index + 1) % this.urls.length;
        failures.set(step, `${step}: ${describe(error)}`);
      }
      if (Date.now() >= deadline) {
        const reasons = [...failures.values()].join('; ');
        const message = `No broker served the request within ${this.retryTimeoutMs} ms (${reasons}).`;
        throw new ResumableStreamError('UNAVAILABLE', message);
      }
      await sleep(timers, backoffMs(retries, BACKOFF), request.signal);
    }
  }

  private async headersFor(request: BrokerRequest): Promise<Headers> {
    const token = await this.getToken();
    // Ask for a 429 instead of a long wait for the quota, which would look like a hung broker.
    const headers = new Headers({
      ...request.headers,
      prefer: `wait=${REQUEST_TIMEOUT_MS / 1000}`,
    });
    try {
      if (token) headers.set('authorization', `Bearer ${token}`);
    } catch {
      // The original message quotes the token.
      throw new TypeError('the token is not a valid header value');
    }
    return headers;
  }
}

/**
 * Sends the request to one broker. Throws on a network error, a timeout, or status 408, 5xx, or
 * 429 without `Retry-After`, so that the caller tries the next broker.
 */
async function sendOnce(
  url: string,
  { headers, timeoutMs }: { headers: Headers; timeoutMs: number },
  request: BrokerRequest,
): Promise<BrokerResponse> {
  const { method, body = null, waitMs = 0, signal } = request;
  signal?.throwIfAborted();
  const attempt = new AbortController();
  const timer = timers.setTimer(timeoutMs + waitMs, () => attempt.abort());
  const unlisten = listenForAbort(signal, () => attempt.abort());
  try {
    // Set `cache: 'no-store'`, because Next.js replaces `fetch` with a version that may cache
    // responses.
    const init = { method, headers, body, signal: attempt.signal, cache: 'no-store' } as const;
    const response = await fetch(url, init);
    const { status } = response;
    const text = await response.text();
    const isRefused = status === 429 && !(retryAfterMs(response) > 0);
    if (status >= 500 || status === 408 || isRefused) throw new Error(`${status} ${text}`);
    return { status, headers: response.headers, body: text };
  } finally {
    timer.cancel();
    unlisten();
  }
}

function retryAfterMs({ headers }: Pick<BrokerResponse, 'headers'>): number {
  return 1000 * Number(headers.get('retry-after'));
}

function isTimeout(error: unknown): boolean {
  return (error as Error | undefined)?.name === 'AbortError';
}

function describe(error: unknown): string {
  if (isTimeout(error)) return 'the request timed out';
  const { message = String(error), cause } = (error ?? {}) as Partial<Error>;
  return cause instanceof Error ? cause.message : message.trim();
}

/**
 * Converts a broker address to an HTTP URL. A WebSocket URL is accepted too, because a broker
 * serves both protocols on the same port.
 */
function toHttpUrl(address: string): string {
  const url = (address.includes('://') ? address.trim() : `http://${address.trim()}`).replace(
    /^ws/,
    'http',
  );
  if (/^https?:/.test(url) && URL.canParse(url)) return url.replace(/\/$/, '');
  throw new TypeError(`The broker "${address}" does not look like http://HOST:PORT.`);
}
