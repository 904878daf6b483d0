/**
 * The WebSocket gateway of a simulated broker. It runs the real session code, but over the
 * simulated network instead of sockets.
 */
import type { BrokerApi } from '../api/broker-api.ts';
import { SETTINGS } from '../config/settings.ts';
import { Allowance, SESSION_LIMITS, SUBSCRIPTIONS_OF_ALL_MAX } from '../gateway/ws/limits.ts';
import { ByteBudget } from '../gateway/memory/byte-budget.ts';
import { createSessionMeter } from '../gateway/ws/session-metrics.ts';
import { Session, type SessionModules } from '../gateway/ws/session.ts';
import { FanOut } from '../gateway/reading/fan-out.ts';
import { PendingLogins } from '../gateway/access/pending-logins.ts';
import type { Clock } from '../platform/clock.ts';
import type { Logger } from '../platform/logger.ts';
import type { Address, Network } from '../platform/network.ts';
import { noMeter } from './observers.ts';

export interface SessionGatewayModules {
  readonly broker: BrokerApi;
  readonly metadataCaughtUp?: () => Promise<void>;
  readonly quotas?: SessionModules['quotas'];
  readonly clock: Clock;
  readonly logger: Logger;
  readonly network: Network;
}

export interface SessionGateway {
  readonly modules: SessionModules;
  /**
   * Stops accepting connections, and notifies clients that the broker will stop within `withinMs`.
   */
  drain(withinMs: number): Promise<void>;
}

export async function openSessionGateway(
  { broker, metadataCaughtUp, quotas, clock, logger, network }: SessionGatewayModules,
  address: Address,
): Promise<SessionGateway> {
  const modules: SessionModules = {
    broker,
    metadataCaughtUp,
    quotas,
    clock,
    logger,
    meter: createSessionMeter(noMeter),
    limits: SESSION_LIMITS,
    budget: new ByteBudget(SETTINGS['inflight.max.bytes'].default),
    fanOut: new FanOut(broker, clock),
    allowance: new Allowance(SUBSCRIPTIONS_OF_ALL_MAX),
    // This gateway does not authenticate clients.
    pendingLogins: new PendingLogins(0),
    serverVersion: 'simulated',
  };
  const sessions = new Set<Session>();
  const listener = await network.listen(address, (connection) => {
    const session = new Session(modules, connection);
    const { lifetime } = session;
    if (lifetime.aborted) return;
    sessions.add(session);
    lifetime.addEventListener('abort', () => sessions.delete(session), { once: true });
  });
  return {
    modules,
    drain: async (withinMs) => {
      await listener.close();
      for (const session of sessions) session.drain(withinMs);
    },
  };
}
