/** The dependencies of a session under test, including a fake broker. */
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { Allowance, SESSION_LIMITS, type SessionLimits } from '../../../src/gateway/ws/limits.ts';
import { ByteBudget } from '../../../src/gateway/memory/byte-budget.ts';
import type { SessionModules } from '../../../src/gateway/ws/session.ts';
import { createSessionMeter } from '../../../src/gateway/ws/session-metrics.ts';
import { FanOut } from '../../../src/gateway/reading/fan-out.ts';
import { PendingLogins } from '../../../src/gateway/access/pending-logins.ts';
import type { Clock } from '../../../src/platform/clock.ts';
import type { Logger } from '../../../src/platform/logger.ts';
import { silentMeter } from './broker.ts';

export function sessionModules(
  broker: BrokerApi,
  clock: Clock,
  logger: Logger,
  limits: Partial<SessionLimits> & { readonly budgetBytes?: number } = {},
): SessionModules {
  const { budgetBytes = 1e9, ...others } = limits;
  return {
    broker,
    clock,
    logger,
    meter: createSessionMeter(silentMeter),
    limits: { ...SESSION_LIMITS, ...others },
    budget: new ByteBudget(budgetBytes),
    fanOut: new FanOut(broker, clock),
    allowance: new Allowance(1_000_000),
    pendingLogins: new PendingLogins(1_000_000),
    serverVersion: '1.2.3',
  };
}
