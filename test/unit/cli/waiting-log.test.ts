// Goal: an empty broker logs why it waits, but gives no advice about a state that passes by itself.
// Method: attempts twice a second on a manual clock.
import { expect, it } from 'vitest';
import { WaitingLog } from '../../../src/cli/broker/waiting-log.ts';
import { recordingLogger } from '../../support/recording-logger.ts';
import { ManualClock } from '../gateway/recording-connection.ts';

function logged(seconds: number, reasonsAt: (second: number) => string[]): unknown[] {
  const [clock, { logger, events }] = [new ManualClock(), recordingLogger()];
  const log = new WaitingLog(clock, logger);
  for (; clock.now() < 1000 * seconds; clock.pass(500)) log.update(reasonsAt(clock.now() / 1000));
  return events.map(({ reasons }) => reasons);
}

it('logs only the reasons that have lasted', () => {
  expect(logged(8, (second) => [second < 4 ? 'starting' : 'add it to seeds'])).toEqual([]);
  expect(logged(8, (second) => ['down', ...(second < 4 ? [] : ['closed'])])).toEqual([['down']]);
});

it('logs reasons that keep changing in the end', () => {
  expect(logged(40, (second) => [`at ${second}`])).toEqual([['at 30']]);
});
