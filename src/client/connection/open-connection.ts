/**
 * Opens connections on any socket implementation. node-connection.ts and browser.ts supply the
 * implementation.
 */
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import { messageOf } from '../../base/error-message.ts';
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Connection } from '../../platform/network.ts';
import { startPauseTolerantTimer } from '../../platform/pause-tolerant-timer.ts';
import { BrokerClient } from './broker-client.ts';
import type { SilenceListener } from './dead-connection-detector.ts';
import type { ServerHello } from './handshake-response.ts';
import { isLoginRejected } from '../login/is-authentication-error.ts';
import type { Authenticator, LoginSettings } from '../login/authenticator.ts';
import type { AskShare } from '../share/send-request.ts';
import type { SubscribeOptions, Subscription } from './partition-subscription.ts';
import type { TransactionCodec } from '../transaction-protocol-codec.ts';
import type { Watch, WatchOptions } from '../views.ts';
import type { LoginOptions } from '../types/authentication-options.ts';
import { CLIENT_VERSION } from '../version.ts';
import { toMs, type Duration } from '../../model/duration.ts';

/** Resolves with an open connection; rejects with a BrokerError NETWORK_EXCEPTION. */
export type CreateSocket = (url: string, signal: AbortSignal | undefined) => Promise<Connection>;

export interface ConnectOptions extends LoginOptions {
  readonly createSocket?: CreateSocket;
  /** The name under which this client appears in the broker's log. */
  readonly clientName?: string;
  /**
   * How long to wait for a response. If the request has its own timeout or long-poll wait, that
   * time is added.
   */
  readonly requestTimeoutMs?: Duration;
  /**
   * If nothing arrives from the broker for this long, the client sends a probe. If the broker does
   * not respond to the probe, the connection is considered lost.
   */
  readonly silenceMsMax?: Duration;
  /** Aborts the connection attempt. To end an open connection, call `close`. */
  readonly signal?: AbortSignal;
  readonly clock?: Clock;
  /**
   * Encodes transaction requests and decodes their responses. Every build of the client supplies
   * it, except for the minimal `core` build.
   */
  readonly transactionCodec?: TransactionCodec;
  /** Sends share group requests. The `connect` function of `flotilla/client` supplies it. */
  readonly askShare?: AskShare;
}

/**
 * Connection options in which the clock is required. This module has no default clock, so
 * node-connection.ts and browser.ts pass the system clock.
 */
export type TimedConnectOptions = ConnectOptions & {
  readonly clock: Clock;
  /**
   * The object that performs the login. If undefined, it is created from the credentials in these
   * options.
   */
  readonly login?: Authenticator | undefined;
  /** Called when a broker has responded to the hello request, and the login is still to come. */
  readonly loginStarted?: () => void;
  /** For each address, how long the earlier ones have before it is tried in parallel. */
  readonly delaysMs?: readonly number[];
};

export type OpenConnection = (
  url: string,
  options: TimedConnectOptions,
) => Promise<FlotillaConnection>;

export interface FlotillaConnection extends BrokerApi, ShareApi {
  readonly hello: ServerHello;
  /** The URL of the broker, as given to `connect`. */
  readonly url: string;
  /** Resolves with the reason when the connection has ended, on either side. */
  readonly closed: Promise<string>;
  /** The round-trip time of the hello request. */
  readonly handshakeMs: number;
  /** @internal */
  readonly bufferedBytes: number;
  /** @internal A callback on `closed` would stay in memory as long as the connection. */
  readonly isClosed: boolean;
  /** @internal */
  readonly login?: BrokerClient['login'];
  /** @internal */
  readonly writes: BrokerClient['writes'];
  /** @internal */
  readonly fetches: BrokerClient['fetches'];
  /** @internal */
  uncork?(): void;
  /** @internal */
  readonly backlog?: BrokerClient['backlog'];
  /** @internal */
  readonly useBacklogDetector: BrokerClient['useBacklogDetector'];
  /** Sends a ClusterRequest of cluster.proto and returns the ClusterResponse. */
  administer(request: Uint8Array): Promise<Uint8Array>;
  /**
   * Sends an encoded ShareRequest (share.proto) and returns the encoded ShareResponse. `waitMs` is
   * how long the broker may hold the request before it responds.
   */
  shareBytes(request: Uint8Array, waitMs: number): Promise<Uint8Array>;
  /**
   * Streams the records of one partition as they are committed, as long as the subscription has
   * flow-control credit left.
   */
  subscribe(request: SubscribeOptions): Subscription;
  /**
   * Delivers a JSON view of the HTTP API, such as `/v1/topics`, whenever it changes. Throws if the
   * connection has ended.
   */
  watch(options: WatchOptions): Watch;
  /**
   * Calls the listener once when the broker announces that it will stop within `withinMs`, or
   * immediately if it already has. Requests in flight still get a response if they finish in time;
   * new requests should go to another broker. Returns a function that removes the listener.
   */
  onDraining(listener: (withinMs: number) => void): () => void;
  /**
   * Probes the broker sooner, and reports when it does not respond. The connection stays open. It
   * has at most one such listener.
   */
  onSilence(listener: SilenceListener): void;
  /** True while the broker leaves a probe unanswered. */
  isSilent(): boolean;
  /** Requests in flight fail with NETWORK_EXCEPTION. */
  close(): Promise<void>;
}

export const REQUEST_TIMEOUT_MS = 30_000;
/**
 * The default time without incoming data after which the client probes the broker. It is longer
 * than the broker's ping interval, so a client in Node, which sees the pings, never probes an idle
 * connection. `onSilence` shortens it while something is awaited.
 */
const SILENCE_MS_MAX = 20_000;
/** How long to wait for one broker before trying the next one in parallel. */
export const NEXT_BROKER_MS = 250;

export async function openConnection(
  createSocket: CreateSocket,
  url: string,
  options: TimedConnectOptions,
): Promise<FlotillaConnection> {
  const { clientName = 'flotilla-client', requestTimeoutMs = REQUEST_TIMEOUT_MS } = options;
  const { silenceMsMax = SILENCE_MS_MAX, signal, clock } = options;
  const login = options.login ?? (hasLogin(options) ? await prepareLogin(options) : undefined);
  const connection = await createSocket(webSocketUrl(url), signal);
  const client = new BrokerClient(connection, clock, {
    clientName,
    requestTimeoutMs: toMs(requestTimeoutMs),
    silenceMsMax: toMs(silenceMsMax),
    transactionCodec: options.transactionCodec,
    askShare: options.askShare,
  });
  const abandon = (): void => void client.close();
  const unlisten = listenForAbort(signal, abandon);
  try {
    const sendHello = login
      ? login.sendHello(client, CLIENT_VERSION, options.loginStarted)
      : client.sendHello(CLIENT_VERSION);
    const hello = client.begin(await sendHello);
    return Object.assign(client, { hello, url });
  } catch (error) {
    void client.close();
    throw error;
  } finally {
    unlisten();
  }
}

export function hasLogin({ sasl, getToken }: LoginOptions): boolean {
  return Boolean(sasl || getToken);
}

/** Imports the login code on demand, because the `core` build has no room for it. */
async function prepareLogin(options: LoginSettings): Promise<Authenticator> {
  const { Authenticator } = await import('../login/authenticator.ts');
  return Authenticator.prepare(options);
}

/**
 * Connects to the first broker that responds. Brokers are tried in order, and the next attempt
 * starts as soon as one fails or is briefly silent. Once one responds, the others are aborted, so
 * that the client logs in only once. They get another chance if that login breaks off. An address
 * that is listed twice is tried again only while it is silent.
 *
 * If `signal` is aborted with a BrokerError, that is reported as the cause.
 */
export async function openAnyConnection(
  open: OpenConnection,
  urls: readonly string[],
  options: TimedConnectOptions,
): Promise<FlotillaConnection> {
  const { clock, signal, delaysMs } = options;
  const login = options.login ?? (hasLogin(options) ? await prepareLogin(options) : undefined);
  let untried = [...urls];
  const failures = new Map<string, unknown>();
  const attempts = new Map<AbortController, string>();
  let next: Timer | undefined;
  const waitMs = (): number => delaysMs?.[urls.length - untried.length] ?? NEXT_BROKER_MS;
  const abortOthers = (kept?: AbortController): void => {
    next?.cancel();
    for (const [attempt, url] of attempts) {
      if (attempt === kept) continue;
      attempts.delete(attempt);
      untried.push(url);
      attempt.abort();
    }
  };
  const unlisten = listenForAbort(signal, () => attempts.forEach((_, attempt) => attempt.abort()));
  return new Promise<FlotillaConnection>((resolve, reject) => {
    const fail = (url: string, error: unknown): void => {
      if (isLoginRejected(error)) return reject(error);
      const what = messageOf(signal?.reason instanceof BrokerError ? signal.reason : error);
      failures.set(what.includes(url) ? what : `${url}: ${what}`, error);
      untried = untried.filter((other) => other !== url);
      if (attempts.size === 0 || waitMs() === NEXT_BROKER_MS) tryNext();
    };
    const tryNext = (): void => {
      next?.cancel();
      const url = signal?.aborted ? undefined : untried.shift();
      if (url === undefined) {
        const message = `No broker is reachable. ${[...failures.keys()].join(' ')}`.trim();
        const error = new BrokerError('NETWORK_EXCEPTION', message);
        error.failures = [...failures.values()];
        if (attempts.size === 0) reject(error);
        return;
      }
      const attempt = new AbortController();
      attempts.set(attempt, url);
      // A client that is short of CPU time must not mistake its own delay for a silent broker.
      next = startPauseTolerantTimer(clock, waitMs(), tryNext);
      const loginStarted = (): void => {
        if (!attempts.has(attempt)) return;
        abortOthers(attempt);
        options.loginStarted?.();
      };
      const own = { ...options, login, loginStarted, signal: attempt.signal };
      open(url, own).then(
        (connection) => {
          if (!attempts.delete(attempt)) return void connection.close();
          abortOthers();
          resolve(connection);
        },
        (error: unknown) => attempts.delete(attempt) && fail(url, error),
      );
    };
    tryNext();
  }).finally(() => {
    abortOthers();
    unlisten();
  });
}

/** In a web page, resolves a path such as `/flotilla` against the page's origin. */
export function absoluteUrl(url: string): string {
  const { location } = globalThis as { location?: { origin: string } };
  return location && /^\/(?!\/)/.test(url) ? location.origin + url : url;
}

/**
 * Converts a broker address to a WebSocket URL. It accepts `host:port` and HTTP URLs too, because
 * users often have those at hand.
 */
function webSocketUrl(url: string): string {
  url = absoluteUrl(url);
  if (/^wss?:\/\//i.test(url)) return url;
  if (/^https?:\/\//i.test(url)) return url.replace(/^http/i, 'ws');
  return `ws://${url}`;
}
