// Tests which kinds the limit on replicated state refuses, and that their sum stays bounded.
import { expect, test } from 'vitest';
import { divideMemory } from '../../../src/config/memory-shares.ts';
import { STATE_COSTS } from '../../../src/model/state-costs.ts';
import {
  hasRoom,
  STATE_KIND_NAMES,
  totalOf,
  type StateKind,
  type StateUsage,
} from '../../../src/model/state-limit.ts';

const MIB = 2 ** 20;

function usageOf(bytes: StateUsage['bytes']): StateUsage {
  return { bytesMax: 1000, bytes };
}

function refusedIn(usage: StateUsage): StateKind[] {
  return STATE_KIND_NAMES.filter((kind) => !hasRoom(usage, kind));
}

test('at the limit, only the largest kind is refused, and its groups may still grow', () => {
  const bytes = { partitions: 300, 'transactional-ids': 200, producers: 100 };
  expect(refusedIn(usageOf({ ...bytes, groups: 399 }))).toEqual([]);
  expect(refusedIn(usageOf({ ...bytes, groups: 400 }))).toEqual(['groups']);
  expect(hasRoom(usageOf({ ...bytes, groups: 400 }), 'groups', { isGrowth: true })).toBe(true);
});

test('smaller kinds do not stop new topics, even if partitions are the largest kind', () => {
  const usage = usageOf({ partitions: 700, groups: 325, streams: 30 });
  expect(refusedIn(usage)).toEqual(['groups', 'streams']);
});

test('far above the limit, a kind with few entries and new producers are still admitted', () => {
  const usage = usageOf({ groups: 5000, partitions: 10, producers: 400, users: 100 });
  expect(refusedIn(usage)).toEqual(['groups', 'users']);
});

test('partitions keep their reserves, however far the groups are above the limit', () => {
  for (const groups of [1000, 1500, 5000]) {
    expect(hasRoom(usageOf({ groups, partitions: 100 }), 'partitions', { bytes: 74 })).toBe(true);
    expect(hasRoom(usageOf({ groups, partitions: 100 }), 'partitions', { bytes: 75 })).toBe(false);
  }
});

test('the reserves together add less than a third, whichever kind is filled first', () => {
  const kinds = STATE_KIND_NAMES.filter((kind) => !kind.endsWith('producers'));
  for (const at of kinds.keys()) {
    const bytes: Partial<Record<StateKind, number>> = {};
    for (const kind of [...kinds.slice(at), ...kinds.slice(0, at)]) {
      while (hasRoom(usageOf(bytes), kind)) bytes[kind] = (bytes[kind] ?? 0) + 1;
      expect(bytes[kind]).toBeGreaterThan(0);
    }
    expect(totalOf(usageOf(bytes))).toBeLessThan(1333);
  }
});

test('2,000 partitions cause no warning with 512 MiB', () => {
  const bytes = 2000 * (STATE_COSTS.replica + STATE_COSTS.partition);
  expect(bytes).toBeLessThan(0.6 * divideMemory(512 * MIB).stateBytesMax);
});

test('with 4 GiB, state may use all of the heap that the broker itself does not need', () => {
  const { heap, stateBytesMax } = divideMemory(4096 * MIB);
  expect(heap - stateBytesMax).toBe(64 * MIB);
});
