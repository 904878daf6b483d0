// Goal: a delayed auto-commit cannot lower a group's committed offset, but a commit after a seek
// can.
// Method: inspects the offset commits that `Positions` generates.
import { expect, test } from 'vitest';
import { Positions } from '../../../../src/client/consumer/positions.ts';

const TP = { topic: 't', partition: 0 };

function committedAt(offset: number | undefined) {
  const positions = new Positions();
  positions.add(TP, offset);
  const commitAt = (next: number) => {
    positions.resolve(TP, next);
    return positions.toCommit();
  };
  return { positions, commitAt };
}

test.each([
  [undefined, 0, true],
  [10, 11, true],
  [10, 9, undefined],
])(
  "when the committed offset goes from %s to %d, the commit's onlyForward flag is %s",
  (committed, offset, onlyForward) => {
    expect(committedAt(committed).commitAt(offset)).toEqual([
      { ...TP, offset, metadata: '', onlyForward },
    ]);
  },
);

test('after a seek, the committed offset is allowed to move backward until a commit sent after the seek succeeds', () => {
  const { positions, commitAt } = committedAt(10);
  const inFlight = commitAt(11);
  positions.mayRewind(TP);
  positions.committed(inFlight);
  const afterSeek = commitAt(12);
  expect(afterSeek).toEqual([{ ...TP, offset: 12, metadata: '' }]);
  positions.committed(afterSeek);
  expect(commitAt(13)).toMatchObject([{ onlyForward: true }]);
});
