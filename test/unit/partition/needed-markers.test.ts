// Goal: compaction keeps each marker without which a transaction would stay open on some replica, and no others. Method: examples.
import { expect, test } from 'vitest';
import { neededMarkers } from '../../../src/partition/transactions/keep-markers-during-compaction.ts';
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
  "compaction keeps the markers that end transactions still open in a replica's snapshot (snapshots at offsets %j, markers kept at %j)",
  (ends, kept) => {
    const isNeeded = neededMarkers(
      CURRENT,
      ends.map((tableEnd) => ({ producerId: 7, tableEnd })),
    );
    // A pass can ask about a marker again when it repeats a copy.
    for (let round = 0; round < 2; round += 1)
      expect(MARKERS.filter((offset) => isNeeded(7, offset))).toEqual(kept);
  },
);

test('compaction keeps an old transaction marker only if its transaction is still open at the log start', () => {
  const isNeeded = neededMarkers(CURRENT, [{ producerId: 7, tableEnd: 0 }]);
  expect([isNeeded(8, 5), isNeeded(7, 10)]).toEqual([false, true]);
});
