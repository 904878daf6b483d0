// Goal: the memory suite fails a case whose limit causes elections, but not one on a busy machine.
// Method: hand-written counts of the intervals with elections.
import { expect, test } from 'vitest';
import { hasTooManyElections } from '../../suites/memory/elections.ts';

test.each([
  ['two intervals need no second run', 2, undefined, false],
  ['three intervals need a second run', 3, undefined, true],
  ['a quiet second run confirms them', 3, 0, true],
  ['a second run with about as many excuses them', 8, 3, false],
  ['one with clearly fewer does not', 9, 3, true],
])('%s', (_, limited, unlimited, isTooMany) => {
  expect(hasTooManyElections(limited, unlimited)).toBe(isTooMany);
});
