// Goal: a time or a delay means what its author meant, or is rejected.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { delayMsOf } from '../../../src/model/duration.ts';
import { dueTimeMsOf } from '../../../src/model/time.ts';

const TIME_MS = Date.UTC(2030, 0, 2, 3, 4);

test.each([TIME_MS, new Date(TIME_MS), '2030-01-02T03:04Z', '2030-01-02T05:04:00.000+02:00'])(
  '%o is a time',
  (time) => expect(dueTimeMsOf(time)).toBe(TIME_MS),
);

test.each([TIME_MS / 1000, new Date(0), null, Number.NaN, '2030-01-02T03:04', '2030-02-30T03:04Z'])(
  '%o is not a time',
  (time) => expect(dueTimeMsOf(time)).toBeUndefined(),
);

test('a negative number of ms is no delay', () => {
  expect([-3, '90s', '-3s', Number.NaN].map(delayMsOf)).toEqual([0, 90_000, undefined, undefined]);
});

test('no value makes the parsers throw, or return an invalid number', async () => {
  await fc.assert(
    fc.property(fc.anything({ withDate: true, withNullPrototype: true }), (value) => {
      expect(dueTimeMsOf(value) ?? TIME_MS).toBeGreaterThanOrEqual(Date.UTC(2001, 0));
      expect(delayMsOf(value) ?? 0).toBeGreaterThanOrEqual(0);
    }),
    { numRuns: 2000 },
  );
});
