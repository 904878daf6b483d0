// Goal: the leadership map identifies partitions that need attention, and every cell maps back to
// its partition.
import { expect, test } from 'vitest';
import type { LeaderMap, LeaderRow } from '../../../../src/api/views/partition-leader-map.ts';
import {
  layOutMap,
  cellIn,
  cellsOf,
  rowAt,
} from '../../../../src/console/leaders/leadership-map-layout.ts';
import {
  brokersOf,
  hasChanged,
  isIn,
  matching,
  rowsOf,
  STATES,
} from '../../../../src/console/leaders/partition-leadership-rows.ts';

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
    'under-replicated': 'orders/1 payments/0',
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
  expect(brokersOf(rows)).toEqual([1, 2, 3]);
});

test('the leader map does not mark a partition as changed if only its in-sync replicas have changed', () => {
  const [orders, payments] = MAP.topics;
  const [before] = rowsOf(MAP).slice(-1);
  const next = (row: LeaderRow): LeaderMap => ({
    topics: [orders!, { ...payments!, partitions: [row] }],
  });
  const lagging = rowsOf(next([3, 2, [1, 2, 3], { inSync: [2, 3], target: [1, 2] }]));
  expect(lagging[0]).toBe(rowsOf(MAP)[0]);
  expect(hasChanged(before!, lagging[2]!)).toBe(false);
  expect(hasChanged(before!, rowsOf(next([2, 3, [1, 2, 3]]))[2]!)).toBe(true);
});

test('clicking a cell of the leader map selects the replica that it shows, for any number of partitions', () => {
  for (const [partitions, brokers, width] of [
    [1, 3, 1200],
    [500, 9, 328],
    [10_000, 3, 1224],
    [10_000, 30, 328],
  ] as const) {
    const ids = Array.from({ length: brokers }, (_, at) => at + 1);
    const rows = Array.from({ length: partitions }, (_, at) => ({
      replicas: [0, 1, 2].map((next) => ids[(at + next) % brokers]!),
    }));
    const layout = layOutMap(rows, ids, width);
    expect(layout.tracks.map((track) => track.rows.length).reduce((a, b) => a + b)).toBe(
      3 * partitions,
    );
    for (const track of layout.tracks) {
      for (const at of [0, track.rows.length - 1]) {
        const { x, y } = cellIn(layout, track, at);
        expect(x + layout.cellPx).toBeLessThanOrEqual(width);
        expect(y + layout.cellPx).toBeLessThanOrEqual(layout.height);
        expect(rowAt(layout, { x: x + 1, y: y + 1 })).toBe(track.rows[at]);
        expect(cellsOf(layout, track.rows[at]!)).toContainEqual({ x, y });
      }
    }
    expect(rowAt(layout, { x: 3, y: 3 })).toBeUndefined();
  }
});
