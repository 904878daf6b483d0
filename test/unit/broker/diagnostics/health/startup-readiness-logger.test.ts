// Goal: after startup, a broker logs why it is not ready yet, and logs once when it becomes ready.
// Method: a simulated clock, and a fake readiness check whose result the test controls.
import { expect, it } from 'vitest';
import { startReadinessLog } from '../../../../../src/broker/diagnostics/health/startup-readiness-logger.ts';
import type { Logger } from '../../../../../src/platform/logger.ts';
import { simulatedWorld } from '../../../../support/worlds.ts';

function starting(reasons: { now: readonly string[] }) {
  const { simulation, clock } = simulatedWorld();
  const lines: [string, unknown][] = [];
  const line = (event: string, fields: unknown): void => void lines.push([event, fields]);
  const logger = { info: line, warn: line } as unknown as Logger;
  const readiness = () => reasons.now;
  const end = startReadinessLog({ clock, logger, readiness, sentence: 'Broker 3 is ready: here.' });
  return { simulation, lines, end };
}

it('logs once that the broker is ready', async () => {
  const reasons = { now: ['The metadata partition has no leader.'] };
  const { simulation, lines } = starting(reasons);
  await simulation.runFor(2000);
  expect(lines).toEqual([]);
  reasons.now = [];
  await simulation.runFor(60_000);
  expect(lines).toEqual([['broker-ready', { message: 'Broker 3 is ready: here.', afterMs: 2100 }]]);
});

it('a broker that is not ready logs the reasons at increasing intervals, until readiness logging is stopped', async () => {
  const reasons = { now: ['The metadata partition has no leader.'] };
  const { simulation, lines, end } = starting(reasons);
  await simulation.runFor(100_000);
  expect(lines).toEqual([
    ['broker-not-ready', { reasons: reasons.now }],
    ['broker-not-ready', { reasons: reasons.now }],
    ['broker-not-ready', { reasons: reasons.now }],
  ]);
  end();
  reasons.now = [];
  await simulation.runFor(100_000);
  expect(lines).toHaveLength(3);
});
