/**
 * Makes one round of connection attempts for a `Cluster`, including the login. Every connection is
 * opened here, and only a listed address may lead to another cluster than the client's.
 */
import { listenForAbort } from '../../base/abort-signal-listeners.ts';
import { messageOf } from '../../base/error-message.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Clock } from '../../platform/clock.ts';
import { startPauseTolerantTimer } from '../../platform/pause-tolerant-timer.ts';
import { withTimeout } from '../../platform/timers.ts';
import { BacklogDetector } from '../connection/backlog-detector.ts';
import {
  type FlotillaConnection,
  hasLogin,
  NEXT_BROKER_MS,
  openAnyConnection,
  type OpenConnection,
  openConnection,
} from '../connection/open-connection.ts';
import { toKafkaJSError } from '../error-mapping.ts';
import { KafkaJSConnectionError } from '../errors.ts';
import { Authenticator, type LoginListener, type LoginSettings } from '../login/authenticator.ts';
import { isLoginRejected } from '../login/is-authentication-error.ts';
import type { Logins, ProducerLogin } from '../login/logins.ts';
import { TokenOwner } from '../login/token-owner.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import { unlessAborted } from '../retry.ts';
import { transactionCodec } from '../transaction-protocol-codec.ts';
import type { LoginOptions } from '../types/authentication-options.ts';
import type { BrokersFunction, Logger } from '../types/config.ts';
import type { BrokerList } from './broker-list.ts';
import { openInCluster } from './open-in-cluster.ts';
import { reasonOf } from '../../model/problem.ts';

export interface DialOptions {
  readonly platform: ClientPlatform;
  readonly logger: Logger;
  readonly clientId: string;
  readonly login: LoginOptions;
  readonly logins?: Logins;
  /** Shared by all connections of one client. */
  readonly tokenOwner?: TokenOwner | undefined;
  /** Shared by all connections of one producer. */
  readonly producerLogin?: ProducerLogin | undefined;
  readonly connectionTimeoutMs: number;
  readonly requestTimeoutMs: number;
}

interface Round {
  /** Addresses that a client tries beside a connection that works. They must lead to its cluster. */
  readonly urls?: string[];
  /** True if a listed one of `urls` may lead to another cluster after all. */
  readonly mayMove?: boolean;
  /** Set for a probe, which may be repeated often. It avoids a call of `getToken` if it can. */
  readonly reusesToken?: boolean;
}

interface DialHost {
  readonly brokers: Pick<BrokerList, 'discovery' | 'isListed' | 'isFallback'>;
  /** The addresses in the order to try them. */
  readonly urls: () => Promise<string[]>;
  /** True for a broker that the client has left, while it is leaving one that is cut off. */
  readonly isLastResort: (url: string) => boolean;
  /** The current main connection, or the last one. */
  readonly last: () => FlotillaConnection | undefined;
  readonly listeners: Iterable<{ readonly login?: LoginListener }>;
}

/**
 * A hint that is appended to the error when a connection to port 9092 fails. Users who migrate from
 * kafkajs often configure that port by mistake, and browsers do not report why a connection failed.
 */
const KAFKA_PORT_HINT =
  ' Port 9092 is for Kafka clients; use http.port of the broker, such as 8081.';
/**
 * The maximum timeout for one round of connection attempts. Some links are slow, so the timeout
 * doubles each time that a round times out, until it reaches this value.
 */
const ROUND_MS_MAX = 8000;
/**
 * The only address gets a second attempt in parallel after this long. It may be a load balancer that
 * has passed the first one to a frozen broker.
 */
const SAME_BROKER_MS = 1000;
/**
 * How long the other brokers have to respond before the client falls back on one that it has
 * left. A broker that is cut off is idle, so it would otherwise respond first.
 */
const ISOLATED_BROKER_MS = 3000;
/** The time for two attempts, each of which needs TCP, TLS, the upgrade and the handshake. */
const RECHECK_ROUND_TRIPS = 10;

export class Dialer {
  private readonly options: DialOptions;
  private readonly host: DialHost;
  private readonly owner: TokenOwner;
  private roundMs: number;

  constructor(options: DialOptions, host: DialHost) {
    this.options = options;
    this.host = host;
    this.owner = options.tokenOwner ?? new TokenOwner();
    this.roundMs = options.connectionTimeoutMs;
  }

  /** Connects to any broker, or to one of `round.urls`. */
  async open(signal: AbortSignal, round: Round = {}): Promise<FlotillaConnection> {
    const { logins, producerLogin } = this.options;
    for (;;) {
      const version = logins?.version;
      let connection: FlotillaConnection | undefined;
      try {
        connection = await this.openOnce(signal, round);
        const { login, hello } = connection;
        if (hello.user === undefined) return connection;
        if (version === logins?.version) {
          producerLogin?.check(login?.token, hello.user);
          producerLogin?.loggedIn(login?.token, hello.user);
          logins?.add(connection, producerLogin);
          return connection;
        }
      } catch (error) {
        void connection?.close();
        if (version === logins?.version || signal.aborted)
          throw isLoginRejected(error) ? toKafkaJSError(error) : error;
      }
      // `reauthenticate` was called meanwhile, so this attempt may have had the previous login.
      void connection?.close();
    }
  }

  private async openOnce(
    signal: AbortSignal,
    { urls: only, mayMove = !only, reusesToken }: Round,
  ): Promise<FlotillaConnection> {
    const { platform, clientId, requestTimeoutMs } = this.options;
    // Getting the broker list and getting the credentials can both call application code, which may
    // be slow. Stop waiting for that code as soon as the signal aborts.
    const urls = only ?? (await unlessAborted(this.host.urls(), signal));
    const login = hasLogin(this.options.login)
      ? await unlessAborted(this.prepareLogin(signal, reusesToken), signal)
      : undefined;
    const round = new AbortController();
    const giveUp = (): void => round.abort();
    if (signal.aborted) giveUp();
    const unlisten = listenForAbort(signal, giveUp);
    const clock = platform.clock.withoutJumps ?? platform.clock;
    const { roundMs } = this;
    const timeOut = (reason: string): void =>
      round.abort(new BrokerError('NETWORK_EXCEPTION', reason));
    const { attempts, delaysMs, lastStartMs } = this.schedule(urls, only === undefined);
    // Extend the timeout to give the last broker its full time.
    let timer = startPauseTolerantTimer(clock, roundMs + lastStartMs, () => {
      if (!only) this.roundMs = Math.max(this.roundMs, Math.min(roundMs * 2, ROUND_MS_MAX));
      timeOut(`no response within ${roundMs} ms (connectionTimeout).`);
    });
    const loginStarted = (): void => {
      timer.cancel();
      const loginMs = Math.max(roundMs, ROUND_MS_MAX);
      const reason = `the login did not finish within ${loginMs} ms.`;
      timer = startPauseTolerantTimer(clock, loginMs, () => timeOut(reason));
    };
    let rejection: unknown;
    const open: OpenConnection = async (url, options) => {
      const { brokers } = this.host;
      const isListed = brokers.isListed(url);
      const mayChangeCluster = isListed && mayMove;
      if (mayChangeCluster || !brokers.discovery)
        return openConnection(platform.createSocket, url, options);
      try {
        return await openInCluster(
          brokers.discovery.clusterId,
          platform.createSocket,
          url,
          options,
        );
      } catch (error) {
        if (isListed || !isLoginRejected(error)) throw error;
        // Another cluster may have rejected the login, so the round goes on. At a fallback, that is
        // too likely for the rejection to fail the client's requests.
        if (!brokers.isFallback(url)) rejection = error;
        throw new BrokerError('NETWORK_EXCEPTION', messageOf(error));
      }
    };
    try {
      const connection = await openAnyConnection(open, attempts, {
        clientName: clientId,
        requestTimeoutMs,
        clock,
        signal: round.signal,
        login,
        loginStarted,
        delaysMs,
        transactionCodec,
      });
      connection.useBacklogDetector(new BacklogDetector(clock, connection));
      return connection;
    } catch (error) {
      if (isLoginRejected(error)) rejection = error;
      if (rejection) {
        this.owner.reusable = undefined;
        throw toKafkaJSError(rejection);
      }
      const { message, failures } = error as BrokerError;
      const isKafkaPort = urls.some((url) => url.endsWith(':9092'));
      // The message of a connection that was closed at once has its own hint.
      const hint =
        isKafkaPort && !failures?.some((one) => reasonOf(one) === 'hung-up') ? KAFKA_PORT_HINT : '';
      throw new KafkaJSConnectionError(message + hint, { broker: urls.join(','), cause: error });
    } finally {
      timer.cancel();
      unlisten();
    }
  }

  /** Each delay is how long the earlier attempts have before this one starts in parallel. */
  private schedule(urls: readonly string[], mayRepeat: boolean) {
    const { brokers, isLastResort } = this.host;
    const { roundMs } = this;
    const listedMs = Math.min(roundMs, ROUND_MS_MAX, this.recheckMs());
    const usualCount = urls.filter((url) => !brokers.isFallback(url)).length;
    const delaysMs = urls.map((url, at): number => {
      if (at === 0) return 0;
      if (at === usualCount) return listedMs;
      return isLastResort(url) ? ISOLATED_BROKER_MS : NEXT_BROKER_MS;
    });
    const lastStartMs = delaysMs.reduce((sum, ms) => sum + ms, 0);
    if (!mayRepeat || usualCount !== 1 || roundMs <= SAME_BROKER_MS)
      return { attempts: urls, delaysMs, lastStartMs };
    const repeatMs = Math.min(SAME_BROKER_MS, (delaysMs[1] ?? Infinity) / 2);
    delaysMs.splice(1, 0, repeatMs);
    if (delaysMs.length > 2) delaysMs[2]! -= repeatMs;
    return { attempts: [urls[0]!, ...urls], delaysMs, lastStartMs };
  }

  /**
   * A client whose broker is silent, or that was on a fallback, has already waited for a listed
   * address. The listed ones then get only this long before the first fallback.
   */
  private recheckMs(): number {
    const last = this.host.last();
    if (!last || !(last.isSilent() || this.host.brokers.isFallback(last.url))) return Infinity;
    return Math.max(2 * NEXT_BROKER_MS, RECHECK_ROUND_TRIPS * last.handshakeMs);
  }

  private async prepareLogin(signal: AbortSignal, reusesToken = false): Promise<Authenticator> {
    const { login, logins, producerLogin, platform, logger } = this.options;
    const loginFailed = (error: Error): void =>
      logger.warn('Cannot reauthenticate; retrying until the login expires', {
        error: String(error),
      });
    const listener: LoginListener = {
      received: (token, client) => {
        producerLogin?.check(token);
        for (const one of this.host.listeners) one.login?.received(token, client);
      },
      renewed: (client, error) => {
        if (!error) producerLogin?.loggedIn(client.login?.token);
        for (const one of this.host.listeners) one.login?.renewed(client, error);
      },
    };
    try {
      const { owner } = this;
      const ask: LoginSettings['ask'] =
        logins && ((request, until) => logins.ask(request, owner, until));
      const settings = { ...login, clock: platform.clock, ask, loginFailed, listener };
      const known = reusesToken ? owner.reusableIn(logins?.version) : undefined;
      return await Authenticator.prepare(settings, known, signal);
    } catch (error) {
      throw toKafkaJSError(error);
    }
  }
}

/**
 * Wraps the application's `brokers` function in a timeout, because it might call a service that
 * never responds. The timer is canceled when the client disconnects.
 */
export function resolveBrokersWithTimeout(
  brokers: readonly string[] | BrokersFunction,
  clock: Clock,
  lifetime: () => AbortSignal | undefined,
): readonly string[] | BrokersFunction {
  if (typeof brokers !== 'function') return brokers;
  return () => {
    const requested = unlessAborted(Promise.resolve(brokers()), lifetime());
    return withTimeout(clock, ROUND_MS_MAX, requested, () => {
      throw new Error(`no response within ${ROUND_MS_MAX / 1000} s`);
    });
  };
}
