/** Connecting, on whatever sockets: connection.ts and browser.ts say which. */
import type { BrokerApi, ShareApi } from '../../broker/api.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Connection } from '../../platform/network.ts';
import { BrokerClient } from './broker-client.ts';
import type { ServerHello } from './hello.ts';
import { isLoginRefused } from '../login/is-refused.ts';
import type { Login, LoginSettings } from '../login/login.ts';
import type { AskShare } from '../share/ask.ts';
import type { SubscribeOptions, Subscription } from './subscription.ts';
import type { TransactionCodec } from '../transaction-codec.ts';
import type { Watch, WatchOptions } from '../views.ts';
import type { LoginOptions } from '../types/login.ts';
import { onAbort } from '../on-abort.ts';

/** Resolves with an open connection; rejects with a BrokerError NETWORK_EXCEPTION. */
export type CreateSocket = (url: string, signal: AbortSignal | undefined) => Promise<Connection>;

export interface ConnectOptions extends LoginOptions {
  readonly createSocket?: CreateSocket;
  /** Shows in the broker's log. */
  readonly clientName?: string;
  /** How long an answer may take beyond what the request itself allows. */
  readonly requestTimeoutMs?: number;
  /** After so long without a sign of life the broker is asked for one; without an answer the connection counts as gone. */
  readonly silenceMsMax?: number;
  /** Gives up connecting; an open connection is ended by `close`. */
  readonly signal?: AbortSignal;
  readonly clock?: Clock;
  /** Every build but `core` brings it along. */
  readonly transactionCodec?: TransactionCodec;
  /** `connect` of `flotilla/client` brings it along. */
  readonly askShare?: AskShare;
}

/** Here nothing has a clock of its own: connection.ts and browser.ts bring the system's. */
export type TimedConnectOptions = ConnectOptions & {
  readonly clock: Clock;
  /** Undefined: to be prepared. */
  readonly login?: Login | undefined;
};

export interface FlotillaConnection extends BrokerApi, ShareApi {
  readonly hello: ServerHello;
  /** The URL of the broker, as given to `connect`. */
  readonly url: string;
  /** Resolves with the reason when the connection has ended, on either side. */
  readonly closed: Promise<string>;
  /** Takes a ClusterRequest of cluster.proto, and gives the ClusterResponse. */
  administer(request: Uint8Array): Promise<Uint8Array>;
  /** Takes a ShareRequest of share.proto that may wait so long, and gives the ShareResponse. */
  shareBytes(request: Uint8Array, waitMs: number): Promise<Uint8Array>;
  /** The records of one partition as they are committed, pushed as long as there is credit. */
  subscribe(request: SubscribeOptions): Subscription;
  /** A JSON view of HTTP, such as `/v1/topics`, whenever it changes. Throws if the connection has ended. */
  watch(options: WatchOptions): Watch;
  /**
   * Called once, when the broker says that it stops within so many ms; at once if it has said so already. What is in flight
   * is answered if that is done in time; what comes next belongs on another broker. Gives a function that takes the listener away.
   */
  onDraining(listener: (withinMs: number) => void): () => void;
  /** Requests in flight fail with NETWORK_EXCEPTION. */
  close(): Promise<void>;
}

const CLIENT_VERSION = '0.1.0';
export const REQUEST_TIMEOUT_MS = 30_000;
/** Longer than the broker's ping interval, so that a quiet connection in Node is never asked. */
const SILENCE_MS_MAX = 20_000;
/** How long one broker may be silent before the next is tried beside it. */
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
    requestTimeoutMs,
    silenceMsMax,
    transactionCodec: options.transactionCodec,
    askShare: options.askShare,
  });
  const abandon = (): void => void client.close();
  const unlisten = onAbort(signal, abandon);
  try {
    const greet = login ? login.greet(client, CLIENT_VERSION) : client.greet(CLIENT_VERSION);
    const hello = client.begin(await greet);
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

/** Programs that do not log in need not load the code. */
export async function prepareLogin(options: LoginSettings): Promise<Login> {
  const { Login } = await import('../login/login.ts');
  return Login.prepare(options);
}

/**
 * The first broker that answers: they are tried in order, the next one as soon as one fails or is silent for a
 * moment. When one has answered, the others are given up.
 */
export async function openAnyConnection(
  createSocket: CreateSocket,
  urls: readonly string[],
  options: TimedConnectOptions,
): Promise<FlotillaConnection> {
  const { clock, signal } = options;
  const login = options.login ?? (hasLogin(options) ? await prepareLogin(options) : undefined);
  const race = new AbortController();
  const giveUp = (): void => race.abort();
  const unlisten = onAbort(signal, giveUp);
  if (signal?.aborted) giveUp();
  const connection = await new Promise<FlotillaConnection>((resolve, reject) => {
    const failures: string[] = [];
    let started = 0;
    let isDone = false;

    const fail = (url: string, error: unknown): void => {
      if (isLoginRefused(error)) return refuse(error);
      const what = error instanceof Error ? error.message : String(error);
      failures.push(what.includes(url) ? what : `${url}: ${what}`);
      if (failures.length === urls.length) rejectAll();
      else tryNext();
    };
    const succeed = (connection: FlotillaConnection): void => {
      if (isDone) return void connection.close();
      isDone = true;
      resolve(connection);
    };
    const refuse = (error: BrokerError): void => {
      isDone = true;
      reject(error);
    };
    const rejectAll = (): void =>
      reject(
        new BrokerError('NETWORK_EXCEPTION', `No broker answers. ${failures.join(' ')}`.trim()),
      );
    const tryNext = (): void => {
      const url = urls[started];
      if (isDone || url === undefined) return;
      started += 1;
      const timer = clock.setTimer(NEXT_BROKER_MS, tryNext);
      openConnection(createSocket, url, { ...options, login, signal: race.signal })
        .then(succeed, (error: unknown) => fail(url, error))
        .finally(() => timer.cancel());
    };
    if (urls.length === 0) rejectAll();
    tryNext();
  }).finally(() => {
    race.abort();
    unlisten();
  });
  return connection;
}

/** `host:port` and http URLs are what people have at hand. */
function webSocketUrl(url: string): string {
  if (/^wss?:\/\//i.test(url)) return url;
  if (/^https?:\/\//i.test(url)) return url.replace(/^http/i, 'ws');
  return `ws://${url}`;
}
