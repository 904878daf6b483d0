import { expect, it } from 'vitest';
import { withLocalTimes } from '../../../../src/console/groups/local-times.ts';

const NOW = Date.parse('2026-01-31T00:10:00Z');
const time = new Intl.DateTimeFormat('en-GB', { timeStyle: 'medium' });

it('withLocalTimes replaces the UTC times in a message with local times, and leaves the other text unchanged', () => {
  const before = time.format(Date.parse('2026-01-30T23:59:58Z'));
  const after = time.format(Date.parse('2026-01-31T00:10:04Z'));
  expect(
    withLocalTimes('Silent since 23:59:58Z, until 00:10:04Z; 12:30 is no such time.', NOW),
  ).toBe(`Silent since ${before}, until ${after}; 12:30 is no such time.`);
  expect(withLocalTimes('at 2026-01-02 03:04:05Z', NOW)).toMatch(/^at \d+ Jan 2026, \d\d:04:05$/);
});
