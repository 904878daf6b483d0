/**
 * Manages a client's connection to the cluster. The client has one main connection, to a
 * randomly chosen broker. Any broker accepts any request, so if that connection is lost or goes
 * silent, the client connects to another broker. Busy partitions may get a direct connection to
 * their leader as well (leader-routes.ts), and the main connection may move to a better broker
 * (broker-mover.ts).
 *
 *   closed -- connect --> connecting --> connected -- lost or draining --> connecting ... ; disconnect --> closed
 *
 * A broker that is shutting down (draining) notifies the client. The client then connects to
 * another broker, but keeps the old connection open for the outstanding responses.
 */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import type { Uuid } from '../../model/ids.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { sleep, withTimeout } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { type Deferred, deferred } from '../deferred.ts';
import { KafkaJSError, KafkaJSSASLAuthenticationError } from '../errors.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import {
  INITIAL_RETRY_MS,
  isRetriable,
  retry,
  RETRIES,
  unlessAborted,
  type RetrySettings,
} from '../retry.ts';
import type { Abortable, BrokersFunction } from '../types/config.ts';
import type { ClientStatus } from '../types/instrumentation-events.ts';
import type { LoginListener } from '../login/authenticator.ts';
import { SessionEnded } from '../login/sasl-exchange.ts';
import type { CombinedStatus } from './combined-status.ts';
import { BrokerList, type Discovery, type LearnedBrokers } from './broker-list.ts';
import { BrokerMover } from './broker-mover.ts';
import { Dialer, resolveBrokersWithTimeout, type DialOptions } from './dialer.ts';
import { InFlightCounter } from './in-flight-counter.ts';
import { type RequestListeners } from './request-observer.ts';
import type { LeaderRoutes } from './leader-routes.ts';
import { SilentBrokerFailover } from './silent-broker-failover.ts';
import { StatusFeed } from './status-feed.ts';
import { openSuccessor } from './isolated-broker-failover.ts';
import { IsolatedBrokerDetector } from './isolated-broker-detector.ts';

export interface ClusterOptions extends DialOptions {
  readonly brokers: readonly string[] | BrokersFunction;
  readonly learned?: LearnedBrokers;
  /** Set for a second connection, which starts at the broker of the first. */
  readonly first?: Discovery | undefined;
  /** True if the client uses an unlisted address only while no listed one can be reached. */
  readonly keepsToListed?: boolean;
  readonly isSecure: boolean;
  /** Set if the connection counts in `kafka.status()`. */
  readonly combinedStatus?: CombinedStatus | undefined;
  readonly probeIntervalMs: number;
  readonly metadataMaxAgeMs: number;
  /**
   * How long each attempt to send a request waits for a connection. If undefined, it waits until
   * the client has connected or has failed to reach any broker.
   */
  readonly connectionWaitMsMax?: number;
  /** True if small requests may get their own connection. See control-connection.ts. */
  readonly hasControlConnection?: boolean;
  readonly retry: RetrySettings;
  readonly listeners: RequestListeners;
}

interface ConnectionListener {
  readonly connected: (connection: FlotillaConnection) => void;
  /** Called when the brokers no longer accept this client's login. */
  readonly refused: (error: Error) => void;
  /** Called when the result of `connectionFor` has changed for one partition. */
  readonly rerouted?: (tp: TopicPartition) => void;
  readonly login?: LoginListener;
}

/**
 * The maximum backoff between rounds of connection attempts. Each delay is chosen at random below
 * an upper bound, and that bound doubles until it reaches this value.
 */
const RECONNECT_MS_MAX = 20_000;
/**
 * Replaces that maximum if `connectionWaitMsMax` is set. With the default options, such a request
 * fails after about 10 s at the earliest. It must see a round before then, or it would fail
 * although the brokers are back.
 */
const LIMITED_WAIT_RECONNECT_MS_MAX = 8000;
/**
 * A connection that lasts at least this long counts as stable. After several shorter ones in a row,
 * the client backs off instead of reconnecting in a tight loop.
 */
const STEADY_MS = 1000;
/**
 * A broker that is shutting down tells the client its deadline. The client waits this much longer
 * before it closes the connection itself.
 */
const DRAIN_GRACE_MS = 1000;
/**
 * After the client switches to another broker, the old one has this long to respond to the requests
 * in flight.
 */
const LEAVE_GRACE_MS = 1000;
/** How long `disconnect` waits for the closing handshake, which a frozen broker never completes. */
const CLOSE_MS_MAX = 500;

export class MainConnection {
  readonly options: ClusterOptions;
  /** Undefined in a browser. */
  routes: LeaderRoutes | undefined;
  protected readonly brokers: BrokerList;
  private readonly dialer: Dialer;
  private readonly mover: BrokerMover;
  private readonly failover: SilentBrokerFailover;
  readonly statusFeed = new StatusFeed();
  private readonly listeners = new Set<ConnectionListener>();
  protected current: FlotillaConnection | undefined;
  /** Like `current`, but stays set after the connection has ended. */
  private last: FlotillaConnection | undefined;
  /** Settles when the current round of connection attempts ends. */
  private next: Deferred<FlotillaConnection> = deferred();
  /**
   * The abort controller for everything that runs between `connect` and `disconnect`. `disconnect`
   * aborts it. Undefined while the client is closed.
   */
  protected lifetime: AbortController | undefined;
  /**
   * Prevents two reconnect loops from running for the same `connect` call. While a loop runs, this
   * field holds the `lifetime` that the loop belongs to.
   *
   * A boolean would not work. Suppose that the application calls `disconnect` and then `connect`.
   * The old loop might still be waiting for a socket to close, and a boolean would keep the new
   * loop from starting.
   */
  private connectingFor: AbortController | undefined;
  /**
   * True after a login was rejected. The client then reconnects only when the application makes a
   * request.
   */
  private isRejected = false;
  /** The connection that the client is leaving because its broker seems to be cut off. */
  private isolated: FlotillaConnection | undefined;
  /** How many consecutive connections ended within `STEADY_MS`. */
  private shortLivedConnections = 0;
  /** When `current` was established. */
  private connectedMs = -Infinity;
  /** `Logins.version` when `current` was established. */
  private loginVersion: number | undefined;
  private readonly backoffClock: Clock;
  protected readonly brokerHealth = new IsolatedBrokerDetector();
  readonly inFlight = new InFlightCounter();

  constructor(options: ClusterOptions) {
    this.options = options;
    const { platform } = options;
    this.backoffClock = options.logins?.backoffClock(platform.clock) ?? platform.clock;
    const brokers = resolveBrokersWithTimeout(
      options.brokers,
      platform.clock,
      () => this.lifetime?.signal,
    );
    const { isSecure, learned: shared, keepsToListed, first } = options;
    const { random } = platform;
    this.brokers = new BrokerList(brokers, { isSecure, random, shared, keepsToListed, first });
    this.dialer = new Dialer(options, {
      brokers: this.brokers,
      urls: async () => {
        const urls = await this.brokers.urls(platform.clock.monotonic());
        this.mover.dialing(urls[0]);
        return urls;
      },
      isLastResort: (url) => this.isolated !== undefined && this.brokers.isAvoided(url),
      last: () => this.last,
      listeners: this.listeners,
    });
    this.mover = new BrokerMover({
      platform,
      logger: options.logger,
      brokers: this.brokers,
      dialer: this.dialer,
      spreads: first === undefined,
      switchTo: (main, next) => this.switchTo(main, next),
    });
    this.failover = new SilentBrokerFailover(platform.clock);
  }

  /** Resolves when a broker responds. Rejects when the configured retries are used up. */
  async connect({ signal }: Abortable = {}): Promise<void> {
    if (this.lifetime) return void (await this.connection(signal));
    const lifetime = new AbortController();
    this.lifetime = lifetime;
    const giveUp = (): void => lifetime.abort(signal?.reason);
    const unlisten = listenForAbort(signal, giveUp);
    try {
      if (signal?.aborted) giveUp();
      const { platform, retry: options } = this.options;
      const attempt = (retryCount: number) => this.firstOpen(lifetime.signal, retryCount);
      const backoff = { clock: this.backoffClock, random: platform.random };
      const connection = await retry(backoff, options, attempt, lifetime.signal);
      // Close the new connection if the application called `disconnect` in the meantime. Do not use
      // `this.lifetime` for this check, because it might already belong to a later `connect` call.
      if (lifetime.signal.aborted) void connection.close();
      lifetime.signal.throwIfAborted();
      this.routes = this.createRoutes(lifetime.signal);
      this.adopt(connection);
    } catch (error) {
      if (this.lifetime === lifetime) {
        this.lifetime = undefined;
        this.settleRound((round) => round.reject(error));
      }
      throw error;
    } finally {
      unlisten();
    }
  }

  /**
   * Closes the connection and fails all requests in flight. The client can call `connect` again
   * later.
   */
  async disconnect(): Promise<void> {
    const { current, lifetime } = this;
    // A first connection that failed has a status too.
    this.options.combinedStatus?.update(this, { kind: 'closed' });
    if (!lifetime) return;
    this.lifetime = undefined;
    this.current = undefined;
    const error = new KafkaJSError('The client is disconnected; call connect() first.', {
      retriable: false,
    });
    lifetime.abort(error);
    this.settleRound((round) => round.reject(error));
    const { clock } = this.options.platform;
    const closed = Promise.all([current?.close(), this.routes?.close()]);
    if (current) await withTimeout(clock, CLOSE_MS_MAX, closed, () => undefined);
    this.report({ kind: 'closed' });
  }

  /** The cluster of the current or last connection. */
  get clusterId(): Uuid | undefined {
    return this.brokers.discovery?.clusterId;
  }

  isConnected(): boolean {
    return this.current !== undefined;
  }

  /** True between `connect` and `disconnect`, even while the connection itself is down. */
  isOpen(): boolean {
    return this.lifetime !== undefined;
  }

  /**
   * Returns the current connection without waiting, or undefined if the client is not connected.
   * Use this for requests that must be sent in order.
   */
  currentConnection(): FlotillaConnection | undefined {
    return this.current;
  }

  /** Like `currentConnection`, but prefers a direct connection to the partition's leader. */
  connectionFor(tp: TopicPartition): FlotillaConnection | undefined {
    return this.routes?.get(tp) ?? this.current;
  }

  /**
   * Returns the current connection. If the client is reconnecting, waits for the new connection,
   * and rejects if this round of attempts reaches no broker.
   */
  async connection(signal?: AbortSignal): Promise<FlotillaConnection> {
    if (this.current) return this.current;
    if (!this.lifetime) {
      throw new KafkaJSError('The client is disconnected; call connect() first.', {
        retriable: false,
      });
    }
    const { promise } = this.next;
    if (this.isRejected) void this.reconnect();
    return unlessAborted(promise, signal);
  }

  /**
   * Calls the listener for each new connection, and immediately for the current one. Returns a
   * function that removes the listener.
   */
  onConnection(listener: ConnectionListener): () => void {
    this.listeners.add(listener);
    if (this.current) listener.connected(this.current);
    return () => void this.listeners.delete(listener);
  }

  status(): AsyncIterableIterator<ClientStatus> {
    return this.statusFeed.read();
  }

  /**
   * Switches away from a broker that seems to be cut off from the others. Requests in flight may
   * still get their responses.
   */
  protected leaveIsolatedBroker(connection: FlotillaConnection, error: Error): void {
    const { clock } = this.options.platform;
    this.brokerHealth.left(clock.monotonic());
    this.options.logger.warn('Requests to the broker keep failing; trying another broker', {
      broker: connection.url,
      error: error.message,
    });
    // A Produce request blocks later writes to its partition, so it must be retried elsewhere soon.
    // If no other broker has responded yet, this connection might never become idle.
    const mayWait = () => connection !== this.current && !this.inFlight.hasProduces(connection);
    this.retire(connection, LEAVE_GRACE_MS, mayWait);
    this.retire(connection, this.options.requestTimeoutMs);
    this.mover.exclude(connection.url, connection.hello.nodeId);
    this.isolated = connection;
    this.brokers.left(connection.url, clock.monotonic());
    void this.reconnect();
  }

  /**
   * Closes a connection that the client is leaving after `graceMs`, or at `disconnect`. If `mayWait`
   * is true after that time, the requests in flight get their responses first.
   */
  private retire(connection: FlotillaConnection, graceMs: number, mayWait?: () => boolean): void {
    const close = (): void => void connection.close();
    const unlisten = listenForAbort(this.lifetime?.signal, close);
    const grace = this.options.platform.clock.setTimer(graceMs, () =>
      mayWait?.() ? this.inFlight.whenIdle(connection, close) : close(),
    );
    void connection.closed.then(() => {
      unlisten();
      grace.cancel();
    });
  }

  /**
   * Logs each connection failure, so that the user sees a wrong address without waiting for all
   * retries to fail.
   */
  private async firstOpen(signal: AbortSignal, retryCount: number): Promise<FlotillaConnection> {
    try {
      return await this.dialer.open(signal);
    } catch (error) {
      const { logger, retry: options } = this.options;
      this.brokers.widen();
      if (!signal.aborted)
        this.options.combinedStatus?.update(this, {
          kind: 'reconnecting',
          attempt: retryCount + 1,
        });
      if (!signal.aborted && isRetriable(error) && retryCount < (options.retries ?? RETRIES)) {
        const attempt = retryCount + 1;
        logger.warn('No broker is reachable; retrying', { attempt, error: String(error) });
      }
      throw error;
    }
  }

  private openNext(signal: AbortSignal): Promise<FlotillaConnection> {
    const { isolated, dialer, brokers, options } = this;
    if (!isolated) return dialer.open(signal);
    return openSuccessor({ dialer, brokers, clock: options.platform.clock, signal }, isolated);
  }

  private createRoutes(signal: AbortSignal): LeaderRoutes | undefined {
    const { platform, logger } = this.options;
    return (
      platform.LeaderRoutes &&
      new platform.LeaderRoutes({
        clock: platform.clock,
        logger,
        // A client on a fallback cannot see from its address that it is behind a proxy.
        main: () =>
          this.current && this.brokers.isFallback(this.current.url) ? undefined : this.current,
        open: (url) => this.dialer.open(signal, { urls: [url] }),
        rerouted: (tp) => this.listeners.forEach(({ rerouted }) => rerouted?.(tp)),
      })
    );
  }

  /** Only a listed address can lead to a new cluster. Nothing may go to the old one afterward. */
  private enterCluster(
    { url, hello: { clusterId } }: FlotillaConnection,
    signal: AbortSignal,
  ): void {
    const previousClusterId = this.clusterId;
    this.brokers.connected(clusterId);
    if (previousClusterId === undefined || previousClusterId === clusterId) return;
    // A second connection is used only while it is in the cluster of the first.
    if (!this.options.first)
      this.options.logger.warn(
        'The address leads to another cluster now; continuing with that one',
        {
          broker: url,
          clusterId,
          previousClusterId,
        },
      );
    void this.routes?.close();
    this.routes = this.createRoutes(signal);
  }

  private adopt(connection: FlotillaConnection): void {
    if (!this.lifetime) return void connection.close();
    const { signal } = this.lifetime;
    this.enterCluster(connection, signal);
    this.last = this.current = connection;
    this.isolated = undefined;
    this.connectedMs = this.options.platform.clock.monotonic();
    this.loginVersion = this.options.logins?.version;
    this.brokerHealth.moved();
    this.options.logger.debug('Connected', { broker: connection.url });
    void connection.closed
      .then((why) => this.lost(connection, why))
      .catch(this.options.platform.onBug);
    connection.onDraining((withinMs) => this.leave(connection, withinMs));
    if (!this.options.platform.embedded) {
      connection.onSilence({
        probeMs: this.options.probeIntervalMs,
        silent: () => void this.leaveSilentBroker(connection, signal),
      });
    }
    this.mover.check(connection);
    this.brokers.follow(connection, this.options.platform.clock, (cluster) =>
      this.mover.check(connection, cluster),
    );
    this.report({ kind: 'connected', broker: connection.url });
    this.settleRound((round) => round.resolve(connection));
    for (const { connected } of [...this.listeners]) connected(connection);
  }

  /** Leaves a healthy broker, which may answer every request in flight. */
  private switchTo(connection: FlotillaConnection, preferred: FlotillaConnection): void {
    if (!this.isSettledOn(connection)) return void preferred.close();
    this.retire(connection, LEAVE_GRACE_MS, () => true);
    this.adopt(preferred);
    const silent = (): void => void connection.close();
    connection.onSilence({ probeMs: this.options.probeIntervalMs, silent });
  }

  /** True if `connection` is in use, and the client is not already replacing it. */
  private isSettledOn(connection: FlotillaConnection): boolean {
    return this.current === connection && this.connectingFor !== this.lifetime;
  }

  private leaveSilentBroker(connection: FlotillaConnection, signal: AbortSignal): Promise<void> {
    const { logger } = this.options;
    const { url: broker } = connection;
    return this.failover.run({
      signal,
      isNeeded: () => this.isSettledOn(connection) && connection.isSilent(),
      open: () => {
        this.brokers.lost(broker);
        return this.dialer.open(signal);
      },
      adopt: (other) => {
        logger.warn('The broker does not respond; switching to another connection', { broker });
        this.report({ kind: 'disconnected', reason: 'the broker does not respond' });
        void connection.close();
        this.adopt(other);
      },
    });
  }

  private lost(connection: FlotillaConnection, reason: string): void {
    if (this.current !== connection) return;
    this.current = undefined;
    this.options.logger.info('Connection lost', { broker: connection.url, reason });
    this.report({ kind: 'disconnected', reason });
    this.brokers.lost(connection.url);
    void this.reconnect();
  }

  /**
   * The broker announced its shutdown. Connect to another one immediately, and let requests in
   * flight complete.
   */
  private leave(connection: FlotillaConnection, withinMs: number): void {
    if (this.current !== connection) return;
    this.brokerHealth.leaving();
    this.report({ kind: 'draining', broker: connection.url, withinMs });
    const { clock } = this.options.platform;
    this.retire(connection, withinMs + DRAIN_GRACE_MS);
    // Avoid the broker only until it has stopped. Otherwise a rolling restart would collect all
    // clients on the broker that restarts last.
    this.brokers.left(connection.url, clock.monotonic(), withinMs + DRAIN_GRACE_MS);
    void this.reconnect();
  }

  /** Reconnects until a broker responds or `disconnect` is called. */
  private async reconnect(): Promise<void> {
    const { lifetime } = this;
    if (!lifetime || this.connectingFor === lifetime) return;
    this.connectingFor = lifetime;
    this.isRejected = false;
    const { platform, retry: options, logger, connectionWaitMsMax } = this.options;
    const { initialRetryTime = INITIAL_RETRY_MS, maxRetryTime = Infinity } = options;
    const limitMs =
      connectionWaitMsMax === undefined ? RECONNECT_MS_MAX : LIMITED_WAIT_RECONNECT_MS_MAX;
    const isSteady = platform.clock.monotonic() - this.connectedMs >= STEADY_MS;
    const hasNewLogin = this.loginVersion !== this.options.logins?.version;
    this.shortLivedConnections = isSteady || hasNewLogin ? 0 : this.shortLivedConnections + 1;
    let waitMsMax =
      this.shortLivedConnections > 1 ? initialRetryTime * 2 ** this.shortLivedConnections : 0;
    for (let attempt = 1; ; attempt += 1) {
      if (waitMsMax > 0) {
        waitMsMax = Math.min(waitMsMax, limitMs, maxRetryTime);
        const waitMs = platform.random.integer(0, Math.ceil(waitMsMax));
        await sleep(this.backoffClock, waitMs, lifetime.signal).catch(() => undefined);
      }
      if (lifetime.signal.aborted) break;
      waitMsMax = Math.max(waitMsMax * 2, initialRetryTime);
      this.report({ kind: 'reconnecting', attempt });
      try {
        const connection = await this.openNext(lifetime.signal);
        if (lifetime.signal.aborted) return void connection.close();
        this.connectingFor = undefined;
        return this.adopt(connection);
      } catch (error) {
        if (lifetime.signal.aborted) break;
        const isRejected = error instanceof KafkaJSSASLAuthenticationError;
        // Give up on a rejected login only after the retries are used up: the application may
        // supply a valid token next time, and a new user may not have reached every broker yet.
        if (
          isRejected &&
          (error.cause instanceof SessionEnded || attempt > (options.retries ?? RETRIES))
        ) {
          this.isRejected = true;
          this.settleRound((round) => round.reject(error));
          for (const { refused } of [...this.listeners]) refused(error);
          break;
        }
        const problem = isRejected ? 'The login was rejected' : 'No broker is reachable';
        logger.warn(`${problem}; retrying`, { attempt, error: String(error) });
        if (!isRejected) this.settleRound((round) => round.reject(error));
      }
    }
    if (this.connectingFor === lifetime) this.connectingFor = undefined;
  }

  private report(status: ClientStatus): void {
    this.statusFeed.push(status);
    if (this.lifetime) this.options.combinedStatus?.update(this, status);
  }

  private settleRound(settle: (round: Deferred<FlotillaConnection>) => void): void {
    const round = this.next;
    this.next = deferred();
    settle(round);
  }
}
