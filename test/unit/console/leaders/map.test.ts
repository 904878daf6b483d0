// Goal: the leadership map identifies partitions that need attention, judges the balance of
// leaders, and finds leader changes.
import { expect, test } from 'vitest';
import type { LeaderMap, LeaderRow } from '../../../../src/api/views/partition-leader-map.ts';
import { balanceOf } from '../../../../src/console/leaders/balance.ts';
import {
  groupChanges,
  LeaderChanges,
  RECENT_MS,
} from '../../../../src/console/leaders/leader-changes.ts';
import {
  brokersOf,
  isIn,
  matching,
  rowsOf,
  STATES,
} from '../../../../src/console/leaders/partition-leadership-rows.ts';
import type { NodeId } from '../../../../src/model/ids.ts';

const MAP: LeaderMap = {
  topics: [
    {
      name: 'orders',
      partitions: [
        [1, 4, [1, 2]],
        [null, 5, [2, 3], { inSync: [] }],
      ],
    },
    {
      name: 'payments',
      partitions: [[3, 2, [1, 2, 3], { inSync: [2, 3], target: [1, 2], lag: { 1: 70, 2: 3 } }]],
    },
  ],
};

test('filtering by a state such as under-replicated selects the matching partitions, and a partition can match several states', () => {
  const rows = rowsOf(MAP);
  const found = STATES.map((state) => [
    state,
    rows.flatMap((row) => (isIn(state, row) ? `${row.topic}/${row.partition}` : [])).join(' '),
  ]);
  expect(Object.fromEntries(found)).toEqual({
    'no-leader': 'orders/1',
    'under-replicated': 'payments/0',
    moving: 'payments/0',
    'not-preferred': 'payments/0',
  });
  expect(rows[2]!.lag).toBe(70);
});

test('the topic filter matches part of a topic name, and the broker filter matches partitions with a replica on that broker', () => {
  const rows = rowsOf(MAP);
  const names = (topic: string, broker?: number): string[] =>
    matching(rows, { topic, broker }).map((row) => `${row.topic}/${row.partition}`);
  expect(names('PAY')).toEqual(['payments/0']);
  expect(names('', 3)).toEqual(['orders/1', 'payments/0']);
  expect(names('orders', 1)).toEqual(['orders/0']);
});

/** One topic whose partitions have these leaders, all in the same term. */
function ledBy(leaders: readonly (number | null)[], term = 1) {
  const partitions = leaders.map((leader): LeaderRow => [leader, term, [1, 2, 3]]);
  return rowsOf({ topics: [{ name: 't', partitions }] });
}

function isBalanced(counts: readonly number[], registered: Parameters<typeof brokersOf>[1] = []) {
  const rows = ledBy(counts.flatMap((count, at) => Array.from({ length: count }, () => at + 1)));
  return balanceOf(rows, brokersOf(rows, registered))?.isBalanced;
}

test('leaders are balanced if every broker is within one partition or 10% of an even share', () => {
  expect(isBalanced([1, 0, 0])).toBe(true);
  expect(isBalanced([7, 7, 6])).toBe(true);
  expect(isBalanced([9, 6, 5])).toBe(false);
  expect(isBalanced([110, 100, 90])).toBe(true);
  expect(isBalanced([111, 100, 89])).toBe(false);
  expect(isBalanced([0, 0, 0])).toBeUndefined();
});

test('a broker without replicas counts toward the balance unless it is down or draining', () => {
  const nodeId = 4 as NodeId;
  expect(isBalanced([9, 9, 9], [{ nodeId, isConnected: true }])).toBe(false);
  expect(isBalanced([9, 9, 9], [{ nodeId, isConnected: false }])).toBe(true);
  expect(isBalanced([9, 9, 9], [{ nodeId, isConnected: true, isDraining: true }])).toBe(true);
});

test('a failover is one change from the old leader to the new one, and is recent for a minute', () => {
  const history = new LeaderChanges();
  expect(history.update(ledBy([3, 1]), 0).size).toBe(0);
  expect(history.update(ledBy([null, 1]), 1000).get('t/0')).toMatchObject({ from: 3, to: null });
  history.update(ledBy([2, 1]), 2000);
  const changes = history.update(ledBy([2, 1]), 3000);
  expect([...changes]).toMatchObject([['t/0', { from: 3, to: 2, atMs: 2000 }]]);
  expect(history.recent(1999 + RECENT_MS).size).toBe(1);
  expect(history.recent(2000 + RECENT_MS).size).toBe(0);
});

test('a new term is a change, but the first election and a recreated or deleted topic are not', () => {
  const history = new LeaderChanges();
  history.update(ledBy([null]), 0);
  expect(history.update(ledBy([1]), 0).size).toBe(0);
  expect(history.update(ledBy([1], 2), 0).get('t/0')).toMatchObject({ from: 1, to: 1 });
  expect(history.update(ledBy([2], 1), 0).size).toBe(0);
  expect(history.update(ledBy([3], 2), 0).size).toBe(1);
  expect(history.update([], 0).size).toBe(0);
});

test('changes are grouped by old and new leader, the latest first, without earlier incidents', () => {
  const history = new LeaderChanges();
  history.update(ledBy([3, 3, 3, 3]), 0);
  history.update(ledBy([1, 3, 3, 3]), 0);
  history.update(ledBy([1, 1, 1, 3]), RECENT_MS);
  const groups = groupChanges(history.update(ledBy([1, 1, 1, 2]), RECENT_MS + 1));
  expect(groups.map((group) => group.map(({ row }) => row.partition))).toEqual([[3], [1, 2]]);
});
