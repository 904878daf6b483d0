/**
 * A connection to any one broker of a cluster, which reconnects when needed.
 *
 * `use` runs one operation and never retries it. If the broker may be cut off (api/broker-choice.ts),
 * the next call goes to another one. For operations that are safe to repeat, call `retrying`.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { systemClock } from '../../client/system-clock.ts';
import type { BrokerError } from '../../model/errors.ts';
import { retry, withTimeout } from '../../platform/timers.ts';
import { CliError } from '../cli-error.ts';
import type { ClusterAt } from './connect-to-cluster.ts';
import { isLoginRejected } from './connection-factory.ts';
import { tlsFaultIn } from './tls.ts';
import { ISOLATION_ERRORS, reachesController } from '../../api/broker-choice.ts';

/** The part of a connection that this file needs. */
export interface Connection extends BrokerApi {
  readonly url: string;
  readonly hello?: { readonly clusterId: string };
  /** One second of the producer quota, or Infinity. */
  readonly writes?: { readonly windowBytes: number };
  readonly closed: Promise<string>;
  close(): Promise<void>;
}

export type Connect<C extends Connection = Connection> = (
  urls: readonly string[],
  clusterAt?: ClusterAt,
) => Promise<C>;

/** No broker accepted the connection. Nothing was sent, so any operation may be retried. */
export class NoBrokerReachable extends CliError {
  /** `cause` is the connection error. */
  constructor(urls: readonly string[], cause?: unknown) {
    const { sentence, next } = tlsFaultIn(cause) ??
      waitingIn(cause) ??
      rejectionIn(cause) ?? {
        sentence: `No broker is responding at ${urls.join(', ')}`,
        next: 'start a cluster with: npx flotilla dev, or name its brokers with --broker ws://HOST:PORT,...',
      };
    super(sentence, next);
    this.cause = cause;
  }
}

/** Finds a broker that has no data yet. It serves only its probes (gateway/http/waiting-server.ts). */
export function waitingIn(cause: unknown): { sentence: string; next: string } | undefined {
  const pattern = /Cannot connect to (\S+): answered 503: \{"ready":false/;
  const url = cause instanceof Error ? pattern.exec(cause.message)?.[1] : undefined;
  if (url === undefined) return undefined;
  return {
    sentence: `The broker at ${url} has no data yet, and is waiting to join its cluster`,
    next: 'name a broker that has its data with --broker; the log of this one says what it waits for',
  };
}

/**
 * Finds a server that rejected the WebSocket handshake. A proxy's 5xx means that the broker is down,
 * and its HTML error page is omitted.
 */
function rejectionIn(cause: unknown): { sentence: string; next: string } | undefined {
  const failures = cause instanceof Error ? cause.message.split(/ (?=Cannot connect to )/) : [];
  const failure = failures.find((text) => /: answered [2-4]\d\d: /.test(text));
  if (failure === undefined) return undefined;
  return {
    sentence: failure.replace(/: <[^]*/, '.'),
    next: 'check the URL, and that any proxy forwards the Upgrade and Connection headers',
  };
}

/** Runs one call on whichever broker is connected. */
export type UseBroker = <T>(call: (broker: BrokerApi) => Promise<T>) => Promise<T>;

interface Link<C extends Connection = Connection> {
  readonly opening: Promise<C>;
  /** Undefined until it is open. */
  url?: string;
  callsInFlight: number;
  isLeft: boolean;
}

const SILENCE_MS_MAX = 5000;
/** The other brokers get several times what the first one took to respond, within these bounds. */
const SEARCH_MS_MIN = 1000;
const SEARCH_MS_MAX = 2000;
const SEARCH_FACTOR = 4;
/** If no broker reaches a controller, a search for each retry would only slow the command down. */
const SEARCH_PAUSE_MS = 3000;

export class ClusterClient<C extends Connection = Connection> {
  readonly urls: readonly string[];
  private readonly connectAny: Connect<C>;
  private link: Link<C> | undefined;
  /** The URLs in the order in which they are tried. */
  private order: readonly string[];
  private searchAtMs = 0;
  /** The cluster that an address of the user led to last. */
  private clusterId: string | undefined;

  constructor(urls: readonly string[], connect: Connect<C>) {
    this.urls = urls;
    this.order = urls;
    this.connectAny = connect;
  }

  /** Adds brokers for when those that the user named fail. */
  addFallbacks(urls: Iterable<string>): void {
    this.order = [...new Set([...this.order, ...urls])];
  }

  /**
   * Opens a connection to the first of `urls` that responds. It skips an advertised address that
   * leads to another cluster, as `localhost` may at the near end of a tunnel.
   */
  async connect(urls: readonly string[]): Promise<C> {
    const isNamed = (url: string): boolean => this.urls.includes(url);
    const connection = await this.connectAny(urls, (url) =>
      isNamed(url) ? undefined : this.clusterId,
    );
    if (isNamed(connection.url)) this.clusterId = connection.hello?.clusterId;
    return connection;
  }

  /**
   * Runs `call` on the connected broker, and connects first if necessary. Rejects with the error
   * from `call`, or with NoBrokerReachable if no connection can be opened. In that case, the next
   * `use` tries to connect again.
   */
  async use<T>(call: (broker: C) => Promise<T>): Promise<T> {
    const link = (this.link ??= this.open());
    link.callsInFlight += 1;
    try {
      return await call(await link.opening);
    } catch (error) {
      if (isBrokerError(error) && ISOLATION_ERRORS.includes(error.errorName)) this.leave(link);
      throw error;
    } finally {
      link.callsInFlight -= 1;
      closeIfUnused(link);
    }
  }

  /** Like `use`, for a read that repeats. It also leaves a broker that has become silent or cut off. */
  async poll<T>(read: (broker: C) => Promise<T>): Promise<T> {
    const { link } = this;
    if (link !== undefined && this.urls.length > 1 && performance.now() >= this.searchAtMs) {
      await this.useUnlessSilent(async (broker) => {
        if (!reachesController(await broker.describeCluster())) this.leave(link);
      });
    }
    return await this.useUnlessSilent(read);
  }

  async close(): Promise<void> {
    const open = await this.link?.opening.catch(() => undefined);
    await open?.close();
  }

  private useUnlessSilent<T>(read: (broker: C) => Promise<T>): Promise<T> {
    const link = (this.link ??= this.open());
    return this.use((broker) =>
      withTimeout(systemClock, SILENCE_MS_MAX, read(broker), () => {
        this.leave(link);
        throw new NoBrokerReachable([broker.url]);
      }),
    );
  }

  private open(): Link<C> {
    const link: Link<C> = { opening: this.connectToBest(), callsInFlight: 0, isLeft: false };
    const forget = () => {
      if (this.link === link) this.link = undefined;
    };
    link.opening
      .then(({ url, closed }) => {
        link.url = url;
        return closed;
      })
      .then(forget, forget);
    return link;
  }

  /** Keeps the first broker that responds, unless it is cut off and another one is not. */
  private async connectToBest(): Promise<C> {
    const startedMs = performance.now();
    const first = await this.connect(this.order).catch((error: unknown) => {
      if (error instanceof CliError || isLoginRejected(error)) throw error;
      throw new NoBrokerReachable(this.urls, error);
    });
    if (this.order.length < 2 || startedMs < this.searchAtMs) return first;
    const scaledMs = SEARCH_FACTOR * (performance.now() - startedMs);
    const waitMs = Math.min(Math.max(SEARCH_MS_MIN, scaledMs), SEARCH_MS_MAX);
    if (await firstInCluster([Promise.resolve(first)], waitMs)) return first;
    const others = this.order.filter((url) => url !== first.url).map((url) => this.connect([url]));
    const best = (await firstInCluster(others, waitMs)) ?? first;
    if (best === first) this.searchAtMs = performance.now() + SEARCH_PAUSE_MS;
    for (const opening of [Promise.resolve(first), ...others])
      opening.then((one) => (one === best ? undefined : one.close())).catch(() => undefined);
    return best;
  }

  /**
   * Makes the next call go to another broker. Calls in flight on the current connection can still
   * complete.
   */
  private leave(link: Link<C>): void {
    const { order } = this;
    if (this.link !== link || order.length < 2) return;
    this.link = undefined;
    const next = order.indexOf(link.url ?? order[0]!) + 1;
    this.order = [...order.slice(next), ...order.slice(0, next)];
    link.isLeft = true;
  }
}

/** The first of these brokers to say that it reaches the controller. */
function firstInCluster<C extends Connection>(
  openings: readonly Promise<C>[],
  waitMs: number,
): Promise<C | undefined> {
  const checks = openings.map(async (opening) => {
    const connection = await opening;
    if (reachesController(await connection.describeCluster())) return connection;
    throw new Error('The broker does not reach the controller.');
  });
  return withTimeout(systemClock, waitMs, Promise.any(checks), () => undefined).catch(
    () => undefined,
  );
}

function closeIfUnused(link: Link): void {
  if (!link.isLeft || link.callsInFlight > 0) return;
  link.opening.then((connection) => connection.close()).catch(() => undefined);
}

const BACKOFF = { initialMs: 20, maxMs: 500 };

export interface RetryOptions {
  readonly giveUpAfterMs: number;
  /** Returns true if the attempt may be retried after this error. */
  readonly mayRepeat: (error: unknown) => boolean;
  readonly signal?: AbortSignal;
}

/**
 * Retries `attempt` with jittered backoff until it succeeds. Throws the last error when the time is
 * up.
 */
export function retrying<T>(attempt: () => Promise<T>, options: RetryOptions): Promise<T> {
  const { giveUpAfterMs, mayRepeat, signal } = options;
  const deadlineMs = performance.now() + giveUpAfterMs;
  return retry(systemClock, attempt, {
    backoff: BACKOFF,
    mayRetry: (error) => performance.now() <= deadlineMs && mayRepeat(error) && !signal?.aborted,
    signal,
    jitter: () => 0.5 + Math.random() / 2,
  });
}

/**
 * How long a command keeps retrying its first request while no broker is reachable. Other retriable
 * errors, such as those during an election, are retried for `START_MS_MAX`.
 */
const START_CONNECT_MS_MAX = 1_000;
const START_MS_MAX = 5_000;
/**
 * How long to keep retrying after UNKNOWN_TOPIC_OR_PARTITION. If the topic was just created through
 * another broker, the connected broker does not learn about it until the next heartbeat.
 */
const METADATA_WAIT_MS_MAX = 300;

type MayRepeat = RetryOptions['mayRepeat'];

/**
 * Retry options for a command's first request. The retries end early if no broker is listening or
 * the topic or partition is unknown, so that the user sees the error quickly.
 */
export function retryingAtStart(mayRepeat: MayRepeat): RetryOptions {
  const startedAt = performance.now();
  const mayRepeatKnown = unlessUnknownFor(METADATA_WAIT_MS_MAX, mayRepeat);
  return {
    giveUpAfterMs: START_MS_MAX,
    mayRepeat: (error) => {
      const isRefused = error instanceof NoBrokerReachable;
      return isRefused
        ? performance.now() - startedAt < START_CONNECT_MS_MAX
        : mayRepeatKnown(error);
    },
  };
}

/**
 * Wraps the retry predicate `mayRepeat` so that it stops retrying once a topic or partition has
 * been unknown for `ms`.
 */
export function unlessUnknownFor(ms: number, mayRepeat: MayRepeat): MayRepeat {
  let unknownSinceMs: number | undefined;
  return (error) => {
    const isUnknown = isBrokerError(error) && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION';
    unknownSinceMs = isUnknown ? (unknownSinceMs ?? performance.now()) : undefined;
    const isOld = unknownSinceMs !== undefined && performance.now() - unknownSinceMs > ms;
    return !isOld && mayRepeat(error);
  };
}

/** For reads: retry after any transient error. */
export function mayReadAgain(error: unknown): boolean {
  return error instanceof NoBrokerReachable || (isBrokerError(error) && error.retriable);
}

/** For writes: retry only if the write definitely did not happen. */
export function mayWriteAgain(error: unknown): boolean {
  return (
    error instanceof NoBrokerReachable || (isBrokerError(error) && outcomeOf(error) === 'not-done')
  );
}

/**
 * Checks the error's name, because `instanceof` would require importing `BrokerError` here, and the
 * CLI loads the broker's modules only on demand.
 */
export function isBrokerError(error: unknown): error is BrokerError {
  return error instanceof Error && error.name === 'BrokerError';
}

export type RequestOutcome = 'unknown' | 'not-done' | 'refused';

/** Classifies the outcome of a failed write. `refused` means that a retry would be rejected too. */
export function outcomeOf(error: unknown): RequestOutcome {
  if (error instanceof NoBrokerReachable) return 'not-done';
  if (!isBrokerError(error) || error.written === 'maybe') return 'unknown';
  return error.retriable ? 'not-done' : 'refused';
}

/** Returns undefined if the user may not make the request. */
export function unlessRefused<T>(response: Promise<T>): Promise<T | undefined> {
  return response.catch((error: unknown) => {
    if (isBrokerError(error) && !error.retriable) return undefined;
    throw error;
  });
}
