// Goal: the memory suite fails a case whose limit causes elections, but not one on a busy machine.
// Method: hand-written counts of intervals.
import { expect, test } from 'vitest';
import { hasTooManyElections } from '../../suites/memory/elections.ts';

const of = (withElections: number, all = 20) => ({ withElections, all });

test.each([
  ['two intervals need no second run', of(2), undefined, false],
  ['three intervals need a second run', of(3), undefined, true],
  ['a quiet second run confirms them', of(3), of(0), true],
  ['a second run with about as many excuses them', of(8), of(3), false],
  ['one with clearly fewer does not', of(9), of(3), true],
  ['nor does one that has as many only because it is longer', of(8), of(8, 200), true],
  ['a shorter one is not scaled up', of(9), of(3, 4), true],
])('%s', (_, limited, unlimited, isTooMany) => {
  expect(hasTooManyElections(limited, unlimited)).toBe(isTooMany);
});
