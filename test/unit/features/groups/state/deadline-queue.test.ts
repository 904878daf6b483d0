// Goal: a coordinator wakes up for the earliest deadline of any group, without scanning the other
// groups. Method: comparison with a model that scans all groups.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { DeadlineQueue } from '../../../../../src/features/groups/state/deadline-queue.ts';

const step = fc.oneof(
  fc.record({ id: fc.constantFrom('a', 'b', 'c', 'd'), wakeAtMs: fc.nat(50) }),
  fc.record({ gone: fc.constantFrom('a', 'b', 'c', 'd') }),
  fc.record({ nowMs: fc.nat(50) }),
);

it('the deadline queue returns the group with the earliest deadline, and does not return that group again until it has a new deadline', async () => {
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 100 }), (steps) => {
      const alarms = new DeadlineQueue();
      const model = new Map<string, number>();
      for (const one of steps) {
        if ('wakeAtMs' in one) {
          alarms.set(one);
          model.set(one.id, Math.min(one.wakeAtMs, model.get(one.id) ?? Infinity));
        } else if ('gone' in one) {
          alarms.clear(one.gone);
          model.delete(one.gone);
        } else {
          const taken = alarms.take(one.nowMs);
          const firstMs = Math.min(...model.values());
          if (firstMs > one.nowMs) expect(taken).toBeUndefined();
          else expect(model.get(taken!)).toBe(firstMs);
          model.delete(taken ?? '');
        }
        expect(alarms.nextMs).toBe(Math.min(...model.values()));
      }
    }),
  );
});

it('the deadline queue does not accumulate an entry for every group that ever existed', () => {
  const alarms = new DeadlineQueue();
  for (let n = 0; n < 10_000; n += 1) {
    alarms.set({ id: `g${n}`, wakeAtMs: 1_800_000 });
    alarms.clear(`g${n}`);
  }
  expect(alarms['queue'].size).toBeLessThan(2000);
});
