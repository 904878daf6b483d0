// Goal: the simulator's share group checkers report incorrect behavior and accept correct behavior.
// Method: pass them handwritten sequences of deliveries and responses.
import { expect, test } from 'vitest';
import { ShareCheckers } from '../../../../src/sim/checkers/shares/share-group-checkers.ts';
import { CoverageCounts } from '../../../../src/sim/checkers/coverage-counts.ts';

const ATTEMPTS_MAX = 4;

function checked() {
  const checkers = new ShareCheckers(new CoverageCounts(), true);
  const deliver = (attempt: number, atMs: number, term = 2): void => {
    const times = { asked: { atMs, term }, answered: { atMs: atMs + 1, term: 2 } };
    checkers.delivered({ name: 'job', value: 'v', attempt, ...times }, ATTEMPTS_MAX);
  };
  return { checkers, deliver, story: checkers.storyOf('job') };
}

test('the checker reports the redelivery of an acknowledged record, unless the fetch predates the acknowledgement or went to an old leader', () => {
  const { deliver, story } = checked();
  story.finished = { atMs: 10, term: 2 };
  deliver(1, 9);
  deliver(1, 20, 1);
  expect(() => deliver(1, 20)).toThrow(/^FinishedStaysFinished/);
});

test("the delivery count checker allows a record's count to repeat, but fails if it decreases or exceeds the limit", () => {
  const { deliver } = checked();
  deliver(2, 10);
  deliver(2, 20);
  expect(() => deliver(1, 30)).toThrow(/^AttemptsNeverFall: .* after it had reached 2/);
  expect(() => deliver(5, 30)).toThrow(/^AttemptsNeverFall: .* 5 of 4/);
});

test('the share group checker fails if a finished record was neither accepted nor written to the dead-letter topic', () => {
  const { checkers, story } = checked();
  const end =
    (...letters: { value: string; attempts: number }[]) =>
    () =>
      checkers.noJobLost.ended('job', 'v', story, letters, ATTEMPTS_MAX);
  expect(end()).toThrow(/^NoJobLost: .* nobody accepted it/);
  expect(end({ value: 'other', attempts: 4 })).toThrow(/^NoJobLost: .* handed on as other/);
  expect(end({ value: 'v', attempts: 3 })).toThrow(/^NoJobLost: .* had attempts left/);
  end({ value: 'v', attempts: 4 })();
  story.mayBeAccepted = true;
  end()();
});

test("the start offset checker fails if a share partition's start offset decreases or stalls for too long", () => {
  const { startOffsetMoves } = checked().checkers;
  startOffsetMoves.saw('p', 5);
  expect(() => startOffsetMoves.saw('p', 4)).toThrow(/^StartOffsetMoves: .* fell/);
  startOffsetMoves.waited(1000, 'behind');
  expect(() => startOffsetMoves.waited(60_000, 'behind')).toThrow(/^StartOffsetMoves: .* behind/);
});
