/**
 * A connection to any one broker of a cluster, which reconnects when needed.
 *
 * `use` runs one operation and never retries it. If the broker does not know the leader, the next
 * call goes to another broker. For operations that are safe to repeat, call `retrying`.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { systemClock } from '../../client/system-clock.ts';
import type { BrokerError } from '../../model/errors.ts';
import { retry } from '../../platform/timers.ts';
import { CliError } from '../cli-error.ts';
import { ConnectionFactory, isLoginRejected } from './connection-factory.ts';
import { tlsFaultIn } from './tls.ts';

/** The part of a connection that this file needs. */
export interface Connection extends BrokerApi {
  readonly closed: Promise<string>;
  close(): Promise<void>;
}

export type Connect = (urls: readonly string[]) => Promise<Connection>;

/** No broker accepted the connection. Nothing was sent, so any operation may be retried. */
export class NoBrokerReachable extends CliError {
  /** `cause` is the connection error. */
  constructor(urls: readonly string[], cause?: unknown) {
    const { sentence, next } = tlsFaultIn(cause) ??
      rejectionIn(cause) ?? {
        sentence: `No broker is responding at ${urls.join(', ')}`,
        next: 'start a cluster with: npx flotilla dev, or name its brokers with --broker ws://HOST:PORT,...',
      };
    super(sentence, next);
    this.cause = cause;
  }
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

interface Link {
  readonly opening: Promise<Connection>;
  callsInFlight: number;
  isLeft: boolean;
}

export class ClusterClient {
  readonly urls: readonly string[];
  private readonly connect: Connect;
  private link: Link | undefined;
  /** Index of the URL that is tried first. */
  private first = 0;

  constructor(urls: readonly string[], connect: Connect = new ConnectionFactory().connect) {
    this.urls = urls;
    this.connect = connect;
  }

  /**
   * Runs `call` on the connected broker, and connects first if necessary. Rejects with the error
   * from `call`, or with NoBrokerReachable if no connection can be opened. In that case, the next
   * `use` tries to connect again.
   */
  async use<T>(call: (broker: BrokerApi) => Promise<T>): Promise<T> {
    const link = (this.link ??= this.open());
    link.callsInFlight += 1;
    try {
      return await call(await link.opening);
    } catch (error) {
      if (knowsNoLeader(error)) this.leave(link);
      throw error;
    } finally {
      link.callsInFlight -= 1;
      closeIfUnused(link);
    }
  }

  async close(): Promise<void> {
    const open = await this.link?.opening.catch(() => undefined);
    await open?.close();
  }

  private open(): Link {
    const link: Link = { opening: this.connectFromFirst(), callsInFlight: 0, isLeft: false };
    const forget = () => {
      if (this.link === link) this.link = undefined;
    };
    link.opening.then((connection) => connection.closed).then(forget, forget);
    return link;
  }

  private async connectFromFirst(): Promise<Connection> {
    const { urls, first } = this;
    try {
      return await this.connect([...urls.slice(first), ...urls.slice(0, first)]);
    } catch (error) {
      if (error instanceof CliError || isLoginRejected(error)) throw error;
      throw new NoBrokerReachable(urls, error);
    }
  }

  /**
   * Makes the next call go to another broker. Calls in flight on the current connection can still
   * complete.
   */
  private leave(link: Link): void {
    if (this.link !== link || this.urls.length < 2) return;
    this.link = undefined;
    this.first = (this.first + 1) % this.urls.length;
    link.isLeft = true;
  }
}

/**
 * True if the error says that the broker knows no leader or controller. The client should then try
 * another broker: a broker that is cut off from the network or has lost its data keeps returning
 * such errors, even though the other brokers know the leader.
 */
function knowsNoLeader(error: unknown): boolean {
  return isBrokerError(error) && NO_LEADER.has(error.errorName);
}

const NO_LEADER: ReadonlySet<string> = new Set(['LEADER_NOT_AVAILABLE', 'NOT_CONTROLLER']);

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
