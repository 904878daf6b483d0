// Goal: compaction keeps a transaction marker only while some replica might still need it to learn
// that the transaction has ended.
// Method: calls `neededMarkers` with handwritten marker and snapshot offsets.
import { expect, test } from 'vitest';
import { neededMarkers } from '../../../src/partition/transactions/needed-markers.ts';
import type { TransactionTable } from '../../../src/partition/transactions/transaction-table.ts';

const MARKERS = [10, 20, 30, 40, 50];
const CURRENT = { markers: new Map([[7, { offset: 50 }]]) } as unknown as TransactionTable;

test.each([
  [[], [50]],
  [[20], [20, 50]],
  [[21], [30, 50]],
  [
    [11, 15],
    [20, 50],
  ],
  [
    [35, 5],
    [10, 40, 50],
  ],
  [
    [20, 21],
    [20, 30, 50],
  ],
])(
  'if a producer has a transaction open in snapshots that end at offsets %j, compaction keeps its transaction markers at offsets %j',
  (ends, kept) => {
    const isNeeded = neededMarkers(
      CURRENT,
      ends.map((tableEnd) => ({ producerId: 7, tableEnd })),
    );
    // Check twice, because the results must be the same when compaction copies a segment again.
    for (let round = 0; round < 2; round += 1)
      expect(MARKERS.filter((offset) => isNeeded(7, offset))).toEqual(kept);
  },
);

test("compaction keeps the marker of a transaction that is open at the log start, but drops another producer's marker", () => {
  const isNeeded = neededMarkers(CURRENT, [{ producerId: 7, tableEnd: 0 }]);
  expect([isNeeded(8, 5), isNeeded(7, 10)]).toEqual([false, true]);
});
