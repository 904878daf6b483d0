// Goal: the index of scheduled records behaves like a map that is sorted by due time.
// Method: apply the same random operations to the index and to a Map, and compare the results. The
// test adds enough keys to make the index grow, and periodically removes all of them.
import { expect, test } from 'vitest';
import { SipHash } from '../../../../src/base/sip-hash.ts';
import { DueHeap, DueIndex } from '../../../../src/features/scheduling/pending-record-index.ts';
import { Simulation } from '../../../../src/sim/simulation.ts';
import { settle } from '../../../support/settle.ts';

test('the index of scheduled records behaves like a plain map under random operations', () => {
  const random = new Simulation({ seed: 1, settle }).random('test');
  const index = new DueIndex(new SipHash(new Uint8Array(16)));
  const heaps = [new DueHeap(), new DueHeap(), new DueHeap()];
  const model = new Map<number, { heap: DueHeap; dueMs: number; offset: number }>();
  const keyOf = (id: number) => new TextEncoder().encode(String(id));
  const remove = (id: number): void => {
    const entry = index.find(keyOf(id));
    expect(entry?.offset).toBe(model.get(id)?.offset);
    if (entry !== undefined) index.remove(entry);
    model.delete(id);
  };
  for (let offset = 1; offset <= 9000; offset += 1) {
    const [id, dueMs] = [random.integer(0, 2500), random.integer(0, 100)];
    const heap = heaps[random.integer(0, 2)]!;
    const before = index.find(keyOf(id));
    if (offset % 4 === 0) remove(id);
    else if (offset % 7 === 0 && before !== undefined) {
      index.postpone(before, dueMs);
      model.get(id)!.dueMs = dueMs;
    } else {
      index.set(keyOf(id), heap, dueMs, offset);
      model.set(id, { heap, dueMs, offset });
      if (before !== undefined) index.remove(before);
    }
    if (offset % 100 !== 0) continue;
    const expected = [...model.values()]
      .filter((one) => one.heap === heap && one.dueMs <= dueMs)
      .toSorted((a, b) => a.dueMs - b.dueMs || a.offset - b.offset);
    expect(index.earliest([heap], 50, dueMs).map((one) => one.offset)).toEqual(
      expected.slice(0, 50).map((one) => one.offset),
    );
    expect(index.earliest(heaps, Infinity)).toHaveLength(model.size);
    if (offset % 3000 === 0) for (const known of [...model.keys()]) remove(known);
    expect(index.size).toBe(model.size);
  }
});
