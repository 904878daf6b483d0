/**
 * An HTTP client that sends its requests to one broker. If a request fails, the client retries it
 * on the next broker in the list. So every request must be safe to retry.
 */
import { listenForAbort } from '../base/abort-signal-listeners.ts';
import { backoffMs, sleep } from '../platform/sleep-timeout-backoff.ts';
import type { Clock } from '../platform/clock.ts';
import { ResumableStreamError, type CreateResumableStreamContextOptions } from './types.ts';

const DEV_BROKERS = '127.0.0.1:8081,127.0.0.1:8082,127.0.0.1:8083';
/**
 * The request timeout is short, so that a stream's writer fails over from a hung broker before the
 * stream's readers stop waiting for more data.
 */
const REQUEST_TIMEOUT_MS = 5000;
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
  /** If true, an earlier attempt may have taken effect. */
  readonly wasRetried: boolean;
}

export class Brokers {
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
    this.retryTimeoutMs = retryTimeoutMs ?? 30_000;
    this.current = Math.floor(Math.random() * this.urls.length);
  }

  async send(path: string, request: BrokerRequest): Promise<BrokerResponse> {
    const deadline = Date.now() + this.retryTimeoutMs;
    const failures = new Map<number, string>();
    for (let retries = 0; ; retries += 1) {
      const index = this.current;
      const token = await this.getToken();
      const headers = new Headers(request.headers);
      if (token) headers.set('authorization', `Bearer ${token}`);
      try {
        const response = await sendOnce(`${this.urls[index]}${path}`, headers, request);
        return { ...response, wasRetried: retries > 0 };
      } catch (error) {
        request.signal?.throwIfAborted();
        this.current = (index + 1) % this.urls.length;
        failures.set(index, `${this.urls[index]}: ${describe(error as Error)}`);
      }
      if (Date.now() >= deadline) {
        const reasons = [...failures.values()].join('; ');
        const message = `No broker served the request within ${this.retryTimeoutMs} ms (${reasons}).`;
        throw new ResumableStreamError('UNAVAILABLE', message);
      }
      await sleep(timers, backoffMs(retries, BACKOFF), request.signal);
    }
  }
}

/**
 * Sends the request to one broker. Throws on a network error, a timeout, or status 408, 429 or 5xx,
 * so that the caller retries the request.
 */
async function sendOnce(url: string, headers: Headers, request: BrokerRequest) {
  const { method, body = null, waitMs = 0, signal } = request;
  signal?.throwIfAborted();
  const attempt = new AbortController();
  const timer = timers.setTimer(REQUEST_TIMEOUT_MS + waitMs, () => attempt.abort());
  const unlisten = listenForAbort(signal, () => attempt.abort());
  try {
    // Set `cache: 'no-store'`, because Next.js replaces `fetch` with a version that may cache
    // responses.
    const init = { method, headers, body, signal: attempt.signal, cache: 'no-store' } as const;
    const response = await fetch(url, init);
    const { status } = response;
    const text = await response.text();
    if (status >= 500 || status === 429 || status === 408) throw new Error(`${status} ${text}`);
    return { status, headers: response.headers, body: text };
  } finally {
    timer.cancel();
    unlisten();
  }
}

function describe({ name, message, cause }: Error): string {
  if (name === 'AbortError') return 'the request timed out';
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
