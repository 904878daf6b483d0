/**
 * The shared context that a Kafka object passes to the producers, consumers and admins that it
 * creates.
 */
import { withAwakeClock } from './awake-clock.ts';
import type { LearnedBrokers } from './cluster/broker-list.ts';
import { ClientCluster } from './cluster/client-cluster.ts';
import type { ClusterOptions } from './cluster/main-connection.ts';
import { CombinedStatus } from './cluster/combined-status.ts';
import { Logins, ProducerLogin } from './login/logins.ts';
import { TokenOwner } from './login/token-owner.ts';
import { logLevel } from './kafkajs-enums.ts';
import { KafkaJSNonRetriableError, KafkaJSNotImplemented } from './errors.ts';
import { clientEvents, EventEmitter } from './instrumentation-events.ts';
import { Lifecycle } from './lifecycle.ts';
import type { LocalMembers } from './local-members.ts';
import { createLogger } from './logger.ts';
import { optionalDuration, warnOfNaN } from './parse-numbers.ts';
import { REQUEST_TIMEOUT_MS } from './connection/open-connection.ts';
import type { ClientPlatform } from './platform-interface.ts';
import { retryOptions, type RetrySettings } from './retry.ts';
import type { BrokersFunction, KafkaConfig, Logger, RetryOptions } from './types/config.ts';
import type { ClientPayloadsOf } from './types/instrumentation-events.ts';
import type { LoginOptions } from './types/authentication-options.ts';
import { OptionChecker } from '../model/option-checker.ts';
import type { Duration } from '../model/duration.ts';
import { KAFKA } from './options/client.ts';

export interface ClientContext {
  readonly platform: ClientPlatform;
  readonly logger: Logger;
  readonly checker: OptionChecker;
  readonly clientId: string;
  readonly brokers: readonly string[] | BrokersFunction;
  readonly learned: LearnedBrokers;
  readonly keepsToListed: boolean;
  /** When an admin client last deleted topics or added partitions, on the monotonic clock. */
  readonly topicsChanged: { atMs: number };
  readonly isSecure: boolean;
  readonly login: LoginOptions;
  readonly logins: Logins;
  /** Set for a read or a table. Each other client gets its own when it is created. */
  readonly tokenOwner?: TokenOwner;
  readonly readersStatus: CombinedStatus;
  readonly connectionTimeoutMs: number;
  /** How long each attempt of an admin request waits for a connection. */
  readonly adminWaitMs: number;
  readonly requestTimeoutMs: number;
  readonly probeIntervalMs: number;
  readonly retry: RetrySettings;
  /**
   * The consumer group members that were created from this `Kafka` instance. Transactions use them
   * to detect rebalances.
   */
  readonly members: LocalMembers;
  readonly lifecycle: Lifecycle;
}

export interface ClientParts<Namespace extends string, Payloads extends object> {
  readonly cluster: ClientCluster;
  readonly emitter: EventEmitter<Payloads & ClientPayloadsOf<Namespace>>;
  readonly logger: Logger;
}

export interface ClientKind<Namespace extends string> {
  readonly namespace: Namespace;
  /** Event types besides those that all clients have. */
  readonly eventTypes?: readonly string[];
  /** The application's config for this client. */
  readonly config: { readonly retry?: RetryOptions; readonly metadataMaxAge?: Duration };
}

/** Opening a connection with TLS takes four round trips. */
const CONNECTION_TIMEOUT_MS = 3000;
const ADMIN_WAIT_MS = 1000;
const PROBE_INTERVAL_MS = 2000;
export const METADATA_MAX_AGE_MS = 300_000;

/** Creates a client's own Cluster, event emitter and logger, and wires them together. */
export function createParts<Namespace extends string, Payloads extends object = object>(
  context: ClientContext,
  kind: ClientKind<Namespace>,
): ClientParts<Namespace, Payloads> {
  const { namespace, eventTypes = [], config } = kind;
  // A consumer's session expires on the brokers, whether or not the client sleeps. So do a worker's
  // locks, but a request that timed out in a blocked event loop would close their connection.
  const mayWait =
    namespace === 'producer' || namespace === 'admin' || namespace === 'shareConsumer';
  const platform = mayWait ? withAwakeClock(context.platform) : context.platform;
  const logger = context.logger.namespace(namespace[0]!.toUpperCase() + namespace.slice(1));
  warnOfNaN(logger, config, config.retry);
  const names = clientEvents<string>(namespace);
  const types = [...Object.values(names), ...eventTypes];
  const emitter = new EventEmitter<Record<string, unknown>>({
    types,
    clock: platform.clock,
    logger,
  });
  const isConsumer = namespace === 'consumer' || namespace === 'shareConsumer';
  const networkTypes = [names.REQUEST, names.REQUEST_TIMEOUT, names.REQUEST_QUEUE_SIZE];
  const options: ClusterOptions = {
    ...context,
    platform,
    logger,
    metadataMaxAgeMs: optionalDuration(config, 'metadataMaxAge', METADATA_MAX_AGE_MS),
    retry: retryOptions(context.retry, config.retry),
    // Admin requests fail fast because a person is waiting for them. Producers and consumers keep
    // waiting for a connection.
    ...(namespace === 'admin' ? { connectionWaitMsMax: context.adminWaitMs } : {}),
    hasControlConnection: isConsumer && !platform.embedded,
    // All senders share one producer, whose user follows `reauthenticate`.
    tokenOwner:
      namespace === 'producer' ? new TokenOwner() : (context.tokenOwner ?? newTokenOwner(context)),
    producerLogin: namespace === 'producer' ? new ProducerLogin(context.logins) : undefined,
    combinedStatus: namespace === 'reader' ? context.readersStatus : undefined,
    listeners: {
      isObserved: () => networkTypes.some((type) => emitter.hasListeners(type)),
      request: (payload) => emitter.emit(names.REQUEST, payload),
      requestTimeout: (payload) => emitter.emit(names.REQUEST_TIMEOUT, payload),
      queueSize: (payload) => emitter.emit(names.REQUEST_QUEUE_SIZE, payload),
    },
  };
  return {
    cluster: new ClientCluster(options, context.lifecycle),
    logger,
    emitter: emitter as unknown as ClientParts<Namespace, Payloads>['emitter'],
  };
}

/** Binds calls of `getToken` to the current asynchronous context. */
export function newTokenOwner({ platform }: ClientContext): TokenOwner {
  return new TokenOwner(platform.captureContext?.());
}

/** Throws if the config is invalid. */
export function contextOf(config: KafkaConfig, defaults: ClientPlatform): ClientContext {
  checkConfig(config);
  const keepsToListed = config.connectToLeaders === false;
  const platform = {
    ...defaults,
    ...(keepsToListed && { LeaderRoutes: undefined, BrokerSpread: undefined }),
    clock: config.clock ?? defaults.clock,
    // Another clock may be a simulation's, whose turns are not those of the event loop.
    atEndOfTurn: config.clock ? undefined : defaults.atEndOfTurn,
    backgroundClock: config.clock ? undefined : defaults.backgroundClock,
    canSleep: !config.clock && defaults.canSleep === true,
    random: config.random ?? defaults.random,
    createSocket: config.createSocket ?? defaults.createSocket,
  };
  const { clock } = platform;
  const logCreator = config.logCreator ?? platform.logCreator;
  const logger = createLogger({ level: config.logLevel ?? logLevel.WARN, logCreator, clock });
  const checker = new OptionChecker(KafkaJSNonRetriableError, (message) => logger.warn(message));
  checker.check(KAFKA, config);
  warnOfNaN(logger, config, config.retry);
  // Otherwise only the first login would find an invalid value.
  optionalDuration(config, 'authenticationTimeout', undefined);
  optionalDuration(config, 'reauthenticationThreshold', undefined);
  return {
    platform,
    logger,
    checker,
    clientId: config.clientId ?? 'flotilla-client',
    brokers: config.brokers,
    learned: {},
    keepsToListed,
    topicsChanged: { atMs: -Infinity },
    isSecure: config.ssl === true,
    login: config,
    logins: new Logins(),
    readersStatus: new CombinedStatus(),
    connectionTimeoutMs: optionalDuration(config, 'connectionTimeout', CONNECTION_TIMEOUT_MS),
    adminWaitMs: optionalDuration(config, 'connectionTimeout', ADMIN_WAIT_MS),
    requestTimeoutMs: optionalDuration(config, 'requestTimeout', REQUEST_TIMEOUT_MS),
    probeIntervalMs: optionalDuration(config, 'probeIntervalMs', PROBE_INTERVAL_MS, 100),
    retry: retryOptions(config.retry),
    members: {
      running: new Set(),
      histories: new Set(),
      hasTransactions: false,
    },
    lifecycle: new Lifecycle(clock, 'The Kafka object'),
  };
}

function checkConfig(config: KafkaConfig): void {
  // The checks below treat an option that is `null` or `undefined` as unset.
  const { brokers, ssl, socketFactory }: KafkaConfig & { socketFactory?: unknown } = config;
  if (!brokers || (Array.isArray(brokers) && brokers.length === 0)) {
    throw new KafkaJSNonRetriableError(
      "No brokers are configured; set brokers: ['ws://127.0.0.1:8081'].",
    );
  }
  if (ssl && typeof ssl !== 'boolean') {
    throw new KafkaJSNotImplemented(
      'ssl can only be true (for wss://); for your own certificates, set createSocket.',
    );
  }
  if (socketFactory) {
    throw new KafkaJSNotImplemented(
      'socketFactory creates TCP sockets, which this client does not use; for your own WebSockets, set createSocket.',
    );
  }
}
