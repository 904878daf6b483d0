import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { TimeQueue } from '../../../src/base/time-queue.ts';

describe('the time-ordered heap', () => {
  it('returns items in time order, and in insertion order for equal times', async () => {
    const operations = fc.array(fc.option(fc.nat(20)), { maxLength: 200 });
    await fc.assert(
      fc.property(operations, (pushesAndPops) => {
        const queue = new TimeQueue<number>();
        const model: { at: number; id: number }[] = [];
        const fired: number[] = [];
        const expected: number[] = [];
        pushesAndPops.forEach((at, id) => {
          if (at === null) {
            const popped = queue.pop();
            if (popped !== undefined) fired.push(popped.item);
            const first = model.sort((a, b) => a.at - b.at || a.id - b.id).shift();
            if (first !== undefined) expected.push(first.id);
          } else {
            queue.push(at, id);
            model.push({ at, id });
          }
        });
        expect(fired).toEqual(expected);
        expect(queue.next === undefined).toBe(model.length === 0);
      }),
    );
  });
});
