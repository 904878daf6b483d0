// Goal: a broker forces a garbage collection after a burst of load to free the memory of its
// batches, but only when that is worthwhile. Method: most tests use fake memory readings, and one
// runs a real garbage collection.
import { expect, test } from 'vitest';
import { collectGarbage, IdleGc } from '../../../src/nodejs/idle-gc.ts';
import { realWorld, until } from '../../support/worlds.ts';

const MIB = 1024 * 1024;

/**
 * Runs the idle garbage collection check once for each memory usage value in `heldMib`. Returns the
 * indexes of the values at which a collection was triggered.
 */
function checksThatCollect(heldMib: readonly number[], heapMib = 30): number[] {
  const collected: number[] = [];
  let at = 0;
  const memory = new IdleGc({
    heldBytes: () => heldMib[at]! * MIB,
    heapBytes: () => heapMib * MIB,
    collect: () => collected.push(at),
  });
  for (; at < heldMib.length; at += 1) memory.check();
  return collected;
}

test('collects garbage once after a burst of load ends', () => {
  expect(checksThatCollect([5, 80, 140, 120, 120, 120, 120, 8, 8, 8, 8, 8])).toEqual([6]);
});

test('a broker forces a garbage collection after each burst of load, not just after the first one', () => {
  const load = [100, 130, 130, 130, 130];
  expect(checksThatCollect([2, ...load, 10, 10, 10, 10, ...load, 10, 10])).toEqual([5, 14]);
});

test('does not force a garbage collection while the broker is busy, or if there is little memory to reclaim', () => {
  expect(checksThatCollect([5, 90, 130, 70, 120, 95, 140, 80])).toEqual([]);
  expect(checksThatCollect([1, 2, 3, 3, 3, 3, 3, 3])).toEqual([]);
  expect(checksThatCollect([0, 50, 50, 50, 50, 49, 49, 49, 49, 49, 49])).toEqual([4]);
});

test('idle garbage collection is skipped if the heap is so large that the pause would be too long', () => {
  expect(checksThatCollect([0, 90, 90, 90, 90, 90, 90], 300)).toEqual([]);
});

test('a forced garbage collection frees unused buffers even though Node was started without --expose-gc', async () => {
  const held = (): number => process.memoryUsage().arrayBuffers;
  const before = held();
  for (let count = 0; count < 8; count += 1) new Uint8Array(4 * MIB).fill(1);
  const { clock } = realWorld();
  collectGarbage();
  await until(clock, () => held() < before + 4 * MIB, 30_000);
  expect('gc' in globalThis).toBe(false);
});
