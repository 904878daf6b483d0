import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { applyChange, changeBetween, type Json } from '../../../src/base/json-diff.ts';

/**
 * Generates random JSON trees. It uses only a few keys and values, so that any two trees have a lot
 * in common. The keys include `__proto__`, which JavaScript treats specially.
 */
const { tree } = fc.letrec<{ tree: Json }>((tie) => ({
  tree: fc.oneof(
    { maxDepth: 4 },
    fc.constantFrom<Json>(null, true, 0, 1, 'a', ''),
    fc.array(tie('tree'), { maxLength: 4 }),
    fc
      .array(fc.tuple(fc.constantFrom('a', 'b', '1', '__proto__'), tie('tree')), { maxLength: 4 })
      .map((entries) => JSON.parse(JSON.stringify(Object.fromEntries(entries))) as Json),
  ),
}));

describe('a diff between two JSON values', () => {
  it('transforms one into the other, even after a round trip through JSON', async () => {
    await fc.assert(
      fc.property(fc.array(tree, { minLength: 2, maxLength: 5 }), (states) => {
        let [shown] = states as [Json];
        for (const next of states) {
          const change = changeBetween(shown, next);
          if (change === undefined) expect(shown).toEqual(next);
          else shown = applyChange(shown, JSON.parse(JSON.stringify(change)) as typeof change);
          expect(shown).toStrictEqual(next);
        }
      }),
    );
  });

  it('is undefined only for equal values', async () => {
    await fc.assert(
      fc.property(tree, (value) => {
        expect(changeBetween(value, structuredClone(value))).toBeUndefined();
      }),
    );
  });

  it('contains only the differences, and applying it reuses the objects that did not change', () => {
    const before = { brokers: [{ id: 1 }, { id: 2, lag: 5 }], gone: true, same: { a: 1 } };
    const after = { brokers: [{ id: 1 }, { id: 2, lag: 6 }, { id: 3 }], same: { a: 1 } };
    const change = changeBetween(before, after)!;
    expect(change).toEqual([
      { brokers: [[3, { 1: [{ lag: [6] }, []], 2: [{ id: 3 }] }]].flat() },
      ['gone'],
    ]);
    const applied = applyChange(before, change) as typeof before;
    expect(applied.same).toBe(before.same);
    expect(applied.brokers[0]).toBe(before.brokers[0]);
  });
});
