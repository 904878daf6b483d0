// Goal: batches that take long to check leave a shard time for its ticks, and keep their order. Method: a clock that each
// batch moves on, and turns that the test ends.
import { expect, test } from 'vitest';
import { ProduceTurns } from '../../../src/broker/shards/produce-turns.ts';

test('slow batches are spread over turns, and later ones wait behind them', async () => {
  let nowMs = 0;
  const ends: (() => void)[] = [];
  const turns = new ProduceTurns(
    { monotonic: () => nowMs },
    { atEndOfTurn: (task) => void ends.push(task) },
  );
  const checked: number[] = [];
  const produce = (batch: number): Promise<number> =>
    turns.run(async () => {
      nowMs += 3;
      checked.push(batch);
      return batch;
    });
  const receipts = [0, 1, 2, 3, 4].map(produce);
  expect(checked).toEqual([0, 1]);
  ends.shift()!();
  receipts.push(produce(5));
  expect(checked).toEqual([0, 1, 2, 3]);
  while (ends.length > 0) ends.shift()!();
  receipts.push(produce(6));
  expect(checked).toEqual([0, 1, 2, 3, 4, 5, 6]);
  expect(await Promise.all(receipts)).toEqual(checked);
});
