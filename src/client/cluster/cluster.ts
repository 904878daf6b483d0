/**
 * The brokers as one client sees them. It has one connection at a time, to the broker that answers first, and replaces
 * it when it is lost. Any broker accepts any request, so a lost broker costs a new connection and nothing else.
 *
 *   closed -- connect --> connecting --> connected -- lost or draining --> connecting ... ; disconnect --> closed
 *
 * A broker that drains is left for another one while its answers still come in.
 */
import type { TopicDescription } from '../../broker/api.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Clock } from '../../platform/clock.ts';
import type { ClientPlatform } from '../platform.ts';
import { type Deferred, deferred } from '../deferred.ts';
import { KafkaJSConnectionError, KafkaJSError, KafkaJSSASLAuthenticationError } from '../errors.ts';
import { toKafkaJSError } from '../error-mapping.ts';
import {
  type FlotillaConnection,
  hasLogin,
  NEXT_BROKER_MS,
  openAnyConnection,
  prepareLogin,
} from '../connection/open-connection.ts';
import { onAbort } from '../on-abort.ts';
import {
  INITIAL_RETRY_MS,
  isRetriable,
  retry,
  RETRIES,
  sleep,
  throwIfAborted,
  unlessAborted,
  within,
} from '../retry.ts';
import { transactionCodec } from '../transaction-codec.ts';
import type { Abortable, BrokersFunction, Logger, RetryOptions } from '../types/config.ts';
import type { ClientStatus } from '../types/events.ts';
import type { LoginOptions } from '../types/login.ts';
import { isLoginRefused } from '../login/is-refused.ts';
import { BrokerList } from './broker-list.ts';
import { InFlight } from './in-flight.ts';
import { type ApiName, RequestObserver, type RequestListeners } from './request-observer.ts';
import { StatusFeed } from './status-feed.ts';
import { TopicCache } from './topic-cache.ts';
import { BrokerHealth } from './broker-health.ts';

export interface ClusterOptions {
  readonly platform: ClientPlatform;
  readonly logger: Logger;
  readonly brokers: readonly string[] | BrokersFunction;
  readonly isSecure: boolean;
  readonly clientId: string;
  readonly login: LoginOptions;
  readonly connectionTimeoutMs: number;
  readonly requestTimeoutMs: number;
  readonly metadataMaxAgeMs: number;
  /** How long one try of a request waits for a connection. Undefined: until a round of connecting has ended. */
  readonly connectionWaitMsMax?: number;
  readonly retry: RetryOptions;
  readonly listeners: RequestListeners;
}

export interface RequestOptions extends Abortable {
  /** false means a single attempt. */
  readonly retry?: RetryOptions | false;
}

interface ConnectionListener {
  readonly connected: (connection: FlotillaConnection) => void;
  /** The brokers do not let this client in any more. */
  readonly refused: (error: Error) => void;
}

/** People who come from kafkajs often name this port. Browsers do not say why a connection failed. */
const KAFKA_PORT_HINT =
  ' Port 9092 is for Kafka clients; use http.port of the broker, such as 8081.';
/** A round of connecting that ran out of time gives the next one twice as much, up to this: some links are slow. */
const ROUND_MS_MAX = 8000;
/** A wait between two rounds of connecting is drawn from 0 up to a bound that doubles up to here. */
const RECONNECT_MS_MAX = 20_000;
/** When several connections in a row end sooner, the next ones wait: else a client connects as fast as it is thrown out. */
const STEADY_MS = 1000;
/** Time added to what a draining broker announced. */
const DRAIN_GRACE_MS = 1000;
/** How long a broker that the client leaves may still answer requests in flight. */
const LEAVE_GRACE_MS = 1000;

export class Cluster {
  readonly topics: TopicCache;
  readonly options: ClusterOptions;
  private readonly brokers: BrokerList;
  private readonly observer: RequestObserver;
  private readonly feed = new StatusFeed();
  private readonly listeners = new Set<ConnectionListener>();
  private current: FlotillaConnection | undefined;
  /** Settles when the current round of connecting has ended. */
  private next: Deferred<FlotillaConnection> = deferred();
  /** Aborted by `disconnect`; undefined while closed. */
  private life: AbortController | undefined;
  /** The life for which `reconnect` is under way. One that has ended may still wait for a socket to close. */
  private connectingFor: AbortController | undefined;
  /** Whether a login was refused: the client tries again only when the program asks. */
  private isRefused = false;
  private roundMs: number;
  /** How many connections in a row did. */
  private endedSoon = 0;
  /** Since when `current` is there. */
  private connectedMs = -Infinity;
  private readonly brokerHealth = new BrokerHealth();
  private readonly inFlight = new InFlight();

  constructor(options: ClusterOptions) {
    this.options = options;
    const { platform, clientId } = options;
    this.roundMs = options.connectionTimeoutMs;
    const brokers = answeredInTime(options.brokers, platform.clock, () => this.life?.signal);
    this.brokers = new BrokerList(brokers, { isSecure: options.isSecure });
    this.observer = new RequestObserver(platform.clock, clientId, options.listeners);
    this.topics = new TopicCache({
      clock: platform.clock,
      maxAgeMs: options.metadataMaxAgeMs,
      describe: (names) =>
        this.request('Metadata', async (broker) => informed(await broker.describeTopics(names))),
      createTopic: (name) =>
        this.request('CreateTopics', (broker) =>
          broker.createTopic({ name, isAutomatic: true }).then(() => undefined, notMade),
        ),
    });
  }

  /** Resolves when a broker has answered; with the retries of the options, then it gives up. */
  async connect({ signal }: Abortable = {}): Promise<void> {
    if (this.life) return void (await this.connection(signal));
    const life = new AbortController();
    this.life = life;
    const giveUp = (): void => life.abort(signal?.reason);
    const unlisten = onAbort(signal, giveUp);
    try {
      if (signal?.aborted) giveUp();
      const { platform, retry: options } = this.options;
      const attempt = (retryCount: number) => this.firstOpen(life.signal, retryCount);
      const connection = await retry(platform, options, attempt, life.signal);
      // Disconnected meanwhile, and perhaps connected again: that is another life.
      if (life.signal.aborted) void connection.close();
      throwIfAborted(life.signal);
      this.adopt(connection);
    } catch (error) {
      if (this.life === life) {
        this.life = undefined;
        this.settleRound((round) => round.reject(error));
      }
      throw error;
    } finally {
      unlisten();
    }
  }

  /** Requests in flight fail. `connect` works again afterwards. */
  async disconnect(): Promise<void> {
    const { current, life } = this;
    if (!life) return;
    this.life = undefined;
    this.current = undefined;
    const error = new KafkaJSError('The client is disconnected; call connect() first.', {
      retriable: false,
    });
    life.abort(error);
    this.settleRound((round) => round.reject(error));
    await current?.close();
    this.feed.push({ kind: 'closed' });
  }

  isConnected(): boolean {
    return this.current !== undefined;
  }

  /** `connect` was called and `disconnect` was not; the connection itself may come and go. */
  isOpen(): boolean {
    return this.life !== undefined;
  }

  /** The connection of now, for requests whose order matters; undefined between two connections. */
  currentConnection(): FlotillaConnection | undefined {
    return this.current;
  }

  /** Waits for the round of connecting that is on; rejects when no broker answers in it. */
  async connection(signal?: AbortSignal): Promise<FlotillaConnection> {
    if (this.current) return this.current;
    if (!this.life) {
      throw new KafkaJSError('The client is disconnected; call connect() first.', {
        retriable: false,
      });
    }
    const { promise } = this.next;
    if (this.isRefused) void this.reconnect();
    return unlessAborted(promise, signal);
  }

  /** Within `connectionWaitMsMax`, if there is such a limit. */
  private async connectionSoon(signal?: AbortSignal): Promise<FlotillaConnection> {
    const { platform, connectionWaitMsMax: msMax } = this.options;
    if (this.current || msMax === undefined) return this.connection(signal);
    const error = new KafkaJSConnectionError('No broker answers at the moment.');
    return within(platform.clock, msMax, this.connection(signal), error);
  }

  /** Called with each new connection, and at once with the one that is there. Returns what ends it. */
  onConnection(listener: ConnectionListener): () => void {
    this.listeners.add(listener);
    if (this.current) listener.connected(this.current);
    return () => void this.listeners.delete(listener);
  }

  status(): AsyncIterableIterator<ClientStatus> {
    return this.feed.read();
  }

  /** For requests that may be repeated and whose order does not matter. Throws kafkajs's errors. */
  request<T>(
    api: ApiName,
    call: (broker: FlotillaConnection) => Promise<T>,
    { retry: override, signal }: RequestOptions = {},
  ): Promise<T> {
    const { platform, retry: usual } = this.options;
    const options = override === false ? { retries: 0 } : { ...usual, ...override };
    const once = async (): Promise<T> =>
      this.send(api, await this.connectionSoon(signal), call, { signal });
    if (override === false) return once();
    // Between two tries a request would outlive the client, and keep its process alive.
    return retry(platform, options, once, signal ?? this.life?.signal);
  }

  /** One try on one connection. The request leaves before this returns. `about`: the partition that it is for. */
  async send<T>(
    api: ApiName,
    connection: FlotillaConnection,
    call: (broker: FlotillaConnection) => Promise<T>,
    { signal, about }: { readonly signal?: AbortSignal | undefined; readonly about?: string } = {},
  ): Promise<T> {
    const answer = this.observed(api, connection, call, about);
    return signal === undefined ? answer : unlessAborted(answer, signal);
  }

  private async observed<T>(
    api: ApiName,
    connection: FlotillaConnection,
    call: (broker: FlotillaConnection) => Promise<T>,
    about: string | undefined,
  ): Promise<T> {
    const { clock } = this.options.platform;
    const startedMs = clock.monotonic();
    try {
      const answer = await this.inFlight.during(api, connection, () =>
        this.observer.observe(api, connection.url, () => call(connection)),
      );
      if (connection === this.current) this.brokerHealth.succeeded(api, about);
      return answer;
    } catch (cause) {
      const error = toKafkaJSError(cause, connection.url);
      if (connection === this.current) {
        this.failed(connection, error, about === undefined ? { startedMs } : { startedMs, about });
      }
      throw error;
    }
  }

  /** A subscription heard from the leader of its partition. */
  pushed(about: string): void {
    this.brokerHealth.succeeded('Fetch', about);
  }

  /** Handles a refused subscription like a refused request. `startedMs`: since when its partition is not served. */
  refused(error: BrokerError, asked: { readonly startedMs: number; readonly about: string }): void {
    const { current } = this;
    if (current) this.failed(current, toKafkaJSError(error, current.url), asked);
  }

  private failed(
    connection: FlotillaConnection,
    error: Error,
    asked: { readonly startedMs: number; readonly about?: string },
  ): void {
    this.brokerHealth.failed(error, asked);
    if (this.brokerHealth.isLost(this.options.platform.clock.monotonic()))
      this.leaveAlone(connection);
  }

  /** The broker seems to be cut off from others. What is in flight there may still be answered. */
  private leaveAlone(connection: FlotillaConnection): void {
    const { clock } = this.options.platform;
    this.brokerHealth.left(clock.monotonic());
    this.options.logger.warn(
      'The broker has not reached a leader for a long time; trying another broker',
      {
        broker: connection.url,
      },
    );
    this.closeInTime(connection);
    this.brokers.left(connection.url, clock.monotonic());
    void this.reconnect();
  }

  /**
   * A request that waits there, as a JoinGroup does for others of its group, is not cut off. A write is: its partition's
   * next ones must not overtake it, and wait until it is repeated at the next broker.
   */
  private closeInTime(connection: FlotillaConnection): void {
    const { platform, requestTimeoutMs } = this.options;
    const close = (): void => void connection.close();
    const life = this.life?.signal;
    const unlisten = onAbort(life, close);
    const latest = platform.clock.setTimer(requestTimeoutMs, close);
    const grace = platform.clock.setTimer(LEAVE_GRACE_MS, () => {
      // Still the current one: no broker answers, and new requests would go on to it.
      if (connection === this.current || this.inFlight.hasProduces(connection)) close();
      else this.inFlight.whenIdle(connection, close);
    });
    void connection.closed.then(() => {
      unlisten();
      latest.cancel();
      grace.cancel();
    });
  }

  /** A wrong address shows at once and not only when the last retry is over. */
  private async firstOpen(signal: AbortSignal, retryCount: number): Promise<FlotillaConnection> {
    try {
      return await this.open(signal);
    } catch (error) {
      const { logger, retry: options } = this.options;
      if (!signal.aborted && isRetriable(error) && retryCount < (options.retries ?? RETRIES)) {
        const attempt = retryCount + 1;
        logger.warn('No broker answers; trying again', { attempt, error: String(error) });
      }
      throw error;
    }
  }

  private async open(signal: AbortSignal): Promise<FlotillaConnection> {
    const { platform, clientId, requestTimeoutMs } = this.options;
    // The application may take its time for both.
    const urls = await unlessAborted(this.brokers.urls(platform.clock.monotonic()), signal);
    const login = hasLogin(this.options.login)
      ? await unlessAborted(this.prepareLogin(), signal)
      : undefined;
    const round = new AbortController();
    const giveUp = (): void => round.abort();
    if (signal.aborted) giveUp();
    const unlisten = onAbort(signal, giveUp);
    // The last broker of the list is tried late when those before it are silent.
    const roundMsMax = this.roundMs + NEXT_BROKER_MS * (urls.length - 1);
    const timer = platform.clock.setTimer(roundMsMax, () => {
      this.roundMs = Math.max(this.roundMs, Math.min(this.roundMs * 2, ROUND_MS_MAX));
      giveUp();
    });
    try {
      return await openAnyConnection(platform.createSocket, urls, {
        clientName: clientId,
        requestTimeoutMs,
        clock: platform.clock,
        signal: round.signal,
        login,
        transactionCodec,
      });
    } catch (error) {
      if (isLoginRefused(error)) throw toKafkaJSError(error);
      const { message } = error as Error;
      const isKafkaPort = urls.some((url) => url.endsWith(':9092'));
      const hint = isKafkaPort && !message.includes('http.port') ? KAFKA_PORT_HINT : '';
      throw new KafkaJSConnectionError(message + hint, { broker: urls.join(','), cause: error });
    } finally {
      timer.cancel();
      unlisten();
    }
  }

  private async prepareLogin(): Promise<Awaited<ReturnType<typeof prepareLogin>>> {
    const { login, platform, logger } = this.options;
    const loginFailed = (error: Error): void =>
      logger.warn('Cannot log in again; trying again while the old login lasts', {
        error: String(error),
      });
    try {
      return await prepareLogin({ ...login, clock: platform.clock, loginFailed });
    } catch (error) {
      throw toKafkaJSError(error);
    }
  }

  private adopt(connection: FlotillaConnection): void {
    if (!this.life) return void connection.close();
    this.current = connection;
    this.connectedMs = this.options.platform.clock.monotonic();
    this.brokerHealth.moved();
    this.options.logger.debug('Connected', { broker: connection.url });
    void connection.closed.then((reason) => this.lost(connection, reason));
    connection.onDraining((withinMs) => this.leave(connection, withinMs));
    this.brokers.follow(connection, this.options.platform.clock);
    this.feed.push({ kind: 'connected', broker: connection.url });
    this.settleRound((round) => round.resolve(connection));
    for (const { connected } of [...this.listeners]) connected(connection);
  }

  private lost(connection: FlotillaConnection, reason: string): void {
    if (this.current !== connection) return;
    this.current = undefined;
    this.options.logger.info('Connection lost', { broker: connection.url, reason });
    this.feed.push({ kind: 'disconnected', reason });
    void this.reconnect();
  }

  /** The broker says that it stops: another one takes over at once, and what is in flight gets its answers. */
  private leave(connection: FlotillaConnection, withinMs: number): void {
    if (this.current !== connection) return;
    this.brokerHealth.leaving();
    this.feed.push({ kind: 'draining', broker: connection.url, withinMs });
    const { clock } = this.options.platform;
    const timer = clock.setTimer(withinMs + DRAIN_GRACE_MS, () => void connection.close());
    void connection.closed.then(() => timer.cancel());
    this.brokers.left(connection.url, clock.monotonic());
    void this.reconnect();
  }

  /** Reconnects until a broker answers, or `disconnect` is called. */
  private async reconnect(): Promise<void> {
    const { life } = this;
    if (!life || this.connectingFor === life) return;
    this.connectingFor = life;
    this.isRefused = false;
    const { platform, retry: options, logger } = this.options;
    const { initialRetryTime = INITIAL_RETRY_MS, maxRetryTime = Infinity } = options;
    const isSteady = platform.clock.monotonic() - this.connectedMs >= STEADY_MS;
    this.endedSoon = isSteady ? 0 : this.endedSoon + 1;
    let waitMsMax = this.endedSoon > 1 ? initialRetryTime * 2 ** this.endedSoon : 0;
    for (let attempt = 1; ; attempt += 1) {
      if (waitMsMax > 0) {
        waitMsMax = Math.min(waitMsMax, RECONNECT_MS_MAX, maxRetryTime);
        const waitMs = platform.random.integer(0, Math.ceil(waitMsMax));
        await sleep(platform.clock, waitMs, life.signal).catch(() => undefined);
      }
      if (life.signal.aborted) break;
      waitMsMax = Math.max(waitMsMax * 2, initialRetryTime);
      this.feed.push({ kind: 'reconnecting', attempt });
      try {
        const connection = await this.open(life.signal);
        if (life.signal.aborted) return void connection.close();
        this.connectingFor = undefined;
        return this.adopt(connection);
      } catch (error) {
        if (life.signal.aborted) break;
        const isRefused = error instanceof KafkaJSSASLAuthenticationError;
        // The application may bring a valid token next time, and a user that is new may not be known everywhere.
        if (isRefused && attempt > (options.retries ?? RETRIES)) {
          this.isRefused = true;
          this.settleRound((round) => round.reject(error));
          for (const { refused } of [...this.listeners]) refused(error);
          break;
        }
        logger.warn('No broker answers; trying again', { attempt, error: String(error) });
        if (!isRefused) this.settleRound((round) => round.reject(error));
      }
    }
    if (this.connectingFor === life) this.connectingFor = undefined;
  }

  private settleRound(settle: (round: Deferred<FlotillaConnection>) => void): void {
    const round = this.next;
    this.next = deferred();
    settle(round);
  }
}

/** The function may ask a service that never answers. Then no timer outlives the client. */
function answeredInTime(
  brokers: readonly string[] | BrokersFunction,
  clock: Clock,
  life: () => AbortSignal | undefined,
): readonly string[] | BrokersFunction {
  if (typeof brokers !== 'function') return brokers;
  const late = new Error(`no answer within ${ROUND_MS_MAX / 1000} s`);
  return () => {
    const asked = unlessAborted(Promise.resolve(brokers()), life());
    return within(clock, ROUND_MS_MAX, asked, late);
  };
}

/** The brokers may not make topics by themselves: to ask again would change nothing. */
function notMade(error: unknown): Error {
  if (error instanceof BrokerError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION') {
    return toKafkaJSError(error);
  }
  throw error;
}

/** A broker that cannot say whether there is a topic has not answered: after some more of that, another one is asked. */
function informed(topics: TopicDescription[]): TopicDescription[] {
  const unanswered = topics.find(({ error }) => error?.name === 'LEADER_NOT_AVAILABLE');
  if (unanswered === undefined) return topics;
  throw new BrokerError('LEADER_NOT_AVAILABLE', unanswered.error!.message);
}
