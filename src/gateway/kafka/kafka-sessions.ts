/**
 * Manages all Kafka clients of a broker, over TCP or WebSocket: one session per connection, and the
 * state that the sessions share.
 */
import type { Authorizer } from '../../broker/access-control/authorizer-types.ts';
import type { ClientQuotas } from '../../broker/access-control/quotas/client-quotas.ts';
import type { Connectivity } from '../../cluster/leaders/connectivity.ts';
import type { LocalBroker } from '../../cluster/local-broker.ts';
import { MissingTopicLog } from '../../cluster/missing-topic-log.ts';
import type { Clock } from '../../platform/clock.ts';
import { ConnectionGuard, INTERNAL_ERROR } from '../../platform/connection-guard.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Meter } from '../../platform/metrics.ts';
import { AddressLimits } from '../access/address-limits.ts';
import { listenerMemory, type ListenerMemory } from '../memory/listener-memory.ts';
import { RejectionLog } from '../access/rejection-log.ts';
import type { SessionConnection } from '../session-connection-type.ts';
import { SharedFetches } from '../reading/shared-fetches.ts';
import { PendingLogins } from '../access/pending-logins.ts';
import { rejectConnection } from '../access/reject-connection.ts';
import { CLOSE } from '../../protocol/websocket-close-codes.ts';
import { FetchSessions } from './fetch-session-cache.ts';
import { LateRequests } from './late-requests.ts';
import { KAFKA_LIMITS, type KafkaLimits } from './limits.ts';
import { createKafkaMeter } from './listener-metrics.ts';
import { LocalReplicaReader } from '../../cluster/replicas/local-replica-reader.ts';
import { KafkaSession, type KafkaClientRoute, type KafkaSessionModules } from './session.ts';
import { ShareSessions } from './share-sessions.ts';
import { METADATA_TOPIC } from '../../model/topic-partition.ts';

export interface KafkaSessionsOptions {
  readonly autoCreatesTopics: boolean;
  readonly diskSpace?: KafkaSessionModules['diskSpace'];
  readonly limits?: Partial<KafkaLimits>;
  /** Shared with the other listeners. Default: budgets of its own, with the largest sizes. */
  readonly memory?: ListenerMemory;
  /** How long a graceful shutdown waits for requests in flight. */
  readonly drainMs: number;
}

export interface KafkaSessionsModules {
  readonly broker: LocalBroker;
  readonly authorizer?: Authorizer;
  readonly quotas?: ClientQuotas;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly meter: Meter;
}

const STARTING = 'this broker has not found its cluster yet';

export class KafkaSessions {
  private readonly sessions = new Set<KafkaSession>();
  private readonly modules: KafkaSessionModules;
  private readonly addresses: AddressLimits;
  private readonly drainMs: number;
  private readonly stopRedirecting: () => void;
  private isClosing = false;
  private emptied = (): void => undefined;

  constructor(options: KafkaSessionsOptions, modules: KafkaSessionsModules) {
    const { meter } = modules;
    const limits = { ...KAFKA_LIMITS, ...options.limits };
    const { requests, responses } = options.memory ?? listenerMemory(modules.clock);
    const fetchSessions = new FetchSessions(limits, modules.clock);
    const shareSessions = new ShareSessions(limits);
    this.drainMs = options.drainMs;
    this.addresses = new AddressLimits(limits, modules.clock);
    this.modules = {
      ...modules,
      meter: createKafkaMeter(meter),
      limits,
      pendingLogins: new PendingLogins(limits.pendingLoginsMax),
      missingTopics: new MissingTopicLog(modules),
      rejections: new RejectionLog(modules),
      fetches: new SharedFetches(
        new LocalReplicaReader(modules.broker, modules.clock),
        modules.clock,
      ),
      budget: requests,
      memory: responses,
      fetchSessions,
      shareSessions,
      lateRequests: new LateRequests(),
      autoCreatesTopics: options.autoCreatesTopics,
      diskSpace: options.diskSpace,
    };
    this.stopRedirecting = this.connectivity.whilePartial(() => {
      for (const session of [...this.sessions]) session.guard.run(() => session.redirect.check());
    });
    meter.gauge('flotilla_kafka_connections', 'Open Kafka client connections.', [], () => [
      { labels: {}, value: this.sessions.size },
    ]);
    meter.gauge(
      'flotilla_kafka_fetch_sessions',
      'Incremental fetch sessions of Kafka consumers.',
      [],
      () => [{ labels: {}, value: fetchSessions.size }],
    );
    meter.gauge(
      'flotilla_kafka_share_sessions',
      'Share consumers that fetch from this broker through the Kafka protocol.',
      [],
      () => [{ labels: {}, value: shareSessions.size }],
    );
  }

  get connectivity(): Connectivity {
    return this.modules.broker.connectivity();
  }

  get memory(): KafkaSessionModules['memory'] {
    return this.modules.memory;
  }

  get limits(): KafkaLimits {
    return this.modules.limits;
  }

  /** Returns a guard for code that handles the connection outside of a session. */
  guardOf(connection: SessionConnection): ConnectionGuard {
    return new ConnectionGuard(this.modules.logger, connection.remote.host, () =>
      connection.close(INTERNAL_ERROR, CLOSE.serverError),
    );
  }

  /**
   * Checks the connection limits for the client's address, and starts a session if they allow it.
   * If another listener has already counted this connection toward its limits, call `accept`
   * directly.
   */
  admit(connection: SessionConnection, route: KafkaClientRoute): void {
    if (this.rejectWhileStarting(connection)) return;
    const { host } = connection.remote;
    const rejection = this.addresses.refusalOf(host);
    if (rejection === undefined) {
      this.accept(connection, route, this.addresses.enter(host));
      return;
    }
    this.modules.rejections.tell(rejection, { remote: host, reason: rejection });
    rejectConnection(connection, rejection);
  }

  /** Like Kafka, a broker takes no clients until it has caught up, unless a partition needs it. */
  get isStarting(): boolean {
    const { broker } = this.modules;
    if (broker.metadataStatus() !== 'starting') return false;
    const { logs } = broker.own.describeLogs();
    return !logs.some(({ isLeader, topic }) => isLeader && topic !== METADATA_TOPIC);
  }

  /**
   * kafkajs tries its next seed only after a socket error, and gives up if the connection closes
   * during SASL.
   */
  rejectWhileStarting(connection: SessionConnection): boolean {
    if (!this.isStarting) return false;
    connection.closeWithReset?.(STARTING);
    rejectConnection(connection, STARTING, CLOSE.tryAgainLater);
    return true;
  }

  /** Starts a session for the connection. `ended` is called once, when it closes. */
  accept(
    connection: SessionConnection,
    route: KafkaClientRoute,
    ended: () => void = () => undefined,
  ): KafkaSession {
    const session: KafkaSession = new KafkaSession(this.modules, connection, {
      ...route,
      ended: () => {
        this.sessions.delete(session);
        ended();
        if (this.sessions.size === 0) this.emptied();
      },
    });
    this.sessions.add(session);
    if (this.isClosing) session.stop();
    return session;
  }

  /**
   * Stops accepting clients, and finishes the requests in flight for up to `drainMs`. Responses in
   * the spill file get another second.
   */
  async close(): Promise<void> {
    this.isClosing = true;
    this.stopRedirecting();
    if (this.sessions.size === 0) return;
    const empty = new Promise<void>((resolve) => (this.emptied = resolve));
    const deadline = this.modules.clock.setTimer(this.drainMs, () => {
      for (const session of [...this.sessions]) session.guard.run(() => session.stop());
    });
    for (const session of [...this.sessions]) session.guard.run(() => session.drain());
    await empty;
    deadline.cancel();
  }
}
