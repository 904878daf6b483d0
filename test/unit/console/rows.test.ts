// Tests the sorting, filtering and matching behind the console's tables, search and routes.
import { describe, expect, it } from 'vitest';
import { findNames } from '../../../src/console/search-suggestions.ts';
import { namesIn } from '../../../src/console/path-parameters.ts';
import { sortedRows } from '../../../src/console/sorted-rows.ts';

const ROWS = [
  { name: 'orders-10', lag: 3 },
  { name: 'orders-9', lag: undefined },
  { name: 'Payments', lag: 20 },
];
const COLUMNS = [
  { value: (row: (typeof ROWS)[number]) => row.name },
  { value: (row: (typeof ROWS)[number]) => row.lag },
];

describe('table rows', () => {
  it.each([
    [undefined, '', ['orders-10', 'orders-9', 'Payments']],
    [{ column: 0, isFalling: false }, '', ['orders-9', 'orders-10', 'Payments']],
    [{ column: 1, isFalling: true }, '', ['Payments', 'orders-10', 'orders-9']],
    [{ column: 1, isFalling: false }, '', ['orders-10', 'Payments', 'orders-9']],
    [undefined, 'ORD 3', ['orders-10']],
  ])(
    'follow the selected sort order and filter (sorted by %j, filtered by "%s")',
    (sorting, filter, names) => {
      const rows = sortedRows(ROWS, COLUMNS, { sorting, filter });
      expect(rows.map(({ name }) => name)).toEqual(names);
    },
  );
});

describe('the search', () => {
  const names = {
    topics: [
      { name: 'old-orders', partitions: [] },
      { name: 'orders', partitions: [{ partition: 0 }, { partition: 1 }] },
    ],
    groups: [{ groupId: 'orders / billing' }],
    streams: [{ name: 'chat/42' }, { name: 'chat/42' }],
    brokers: [{ nodeId: 3 }],
    pages: [{ path: '/', inNavigation: 'Overview' }],
  };

  it.each([
    ['orders', ['/topics/orders', '/groups/orders%20%2F%20billing', '/topics/old-orders']],
    ['orders/1', ['/topics/orders/1']],
    ['BROKER', ['/brokers/3']],
    ['chat', ['/streams/chat%2F42']],
    ['nothing', []],
  ])(
    'returns links to the topics, partitions, groups and brokers that match "%s"',
    (text, addresses) => {
      expect(findNames(text, names).map(({ address }) => address)).toEqual(addresses);
    },
  );
});

it.each([
  ['/topics/:topic/:partition', '/topics/a%2Fb/0', { topic: 'a/b', partition: '0' }],
  ['/topics/:topic', '/topics/a/0', undefined],
  ['/', '/', {}],
  ['/groups/:id', '/groups/%', { id: '%' }],
])(
  'matching the route %s against the path %s returns the path parameters, or undefined for a mismatch (expected: %j)',
  (pattern, path, names) => {
    expect(namesIn(pattern, path)).toEqual(names);
  },
);
