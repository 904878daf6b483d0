// Goal: for each partition, a group's last offset commit in the log wins. Commits in open or
// aborted transactions do not count. This rule also holds after a snapshot is loaded.
// Method: replay random logs, and compare the resulting offsets with what the rule predicts.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { GroupImage } from '../../../../../src/features/groups/state/group-image.ts';
import {
  encodeOffsetKey,
  encodeOffsetValue,
} from '../../../../../src/features/groups/state/records.ts';

const ANY_STEP = fc.record({
  does: fc.constantFrom('send', 'send', 'plain', 'commit', 'abort', 'snapshot'),
  producerId: fc.integer({ min: 1, max: 3 }),
  partition: fc.nat(1),
});

test('offset commits take effect in log order, regardless of the order in which their transactions commit', async () => {
  await fc.assert(
    fc.property(fc.array(ANY_STEP, { maxLength: 25, size: 'max' }), (steps) => {
      let image = new GroupImage();
      for (const [offset, { does, producerId, partition }] of steps.entries()) {
        const key = encodeOffsetKey({ groupId: 'g', topic: 't', partition });
        const value = encodeOffsetValue({ offset, metadata: '', committedAtMs: 1 });
        if (does === 'plain') image.replay(key, value);
        else if (does === 'send') image.replayPending(producerId, key, value);
        else if (does === 'snapshot') image = GroupImage.fromSnapshot(image.copy().snapshot());
        else {
          const marker = { producerId, producerEpoch: 0, coordinatorEpoch: 0 };
          image.replayMarker({ ...marker, outcome: does, transactionNumber: offset + 1 });
        }
      }
      const outcomeOf = (at: number) =>
        steps
          .slice(at)
          .find(
            ({ does, producerId }) =>
              producerId === steps[at]!.producerId && (does === 'commit' || does === 'abort'),
          )?.does;
      for (const wanted of [0, 1]) {
        const last = steps.findLastIndex(
          ({ does, partition }, at) =>
            partition === wanted &&
            (does === 'plain' || (does === 'send' && outcomeOf(at) === 'commit')),
        );
        expect(image.offset('g', 't', wanted)?.offset ?? -1).toBe(last);
        const mayChange = steps.some(
          ({ does, partition }, at) =>
            at > last && partition === wanted && does === 'send' && outcomeOf(at) === undefined,
        );
        expect(image.pending.at({ groupId: 'g', topic: 't', partition: wanted }).length > 0).toBe(
          mayChange,
        );
      }
      expect(GroupImage.fromSnapshot(image.snapshot()).sizeBytes).toBe(image.sizeBytes);
    }),
    { numRuns: 300 },
  );
});
