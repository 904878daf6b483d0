// When records finish out of order, a consumer lists the finished ones in the metadata of its
// offset commit. These tests check that a consumer that resumes from such a commit never skips an
// unfinished record.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { OffsetTracker } from '../../../../src/client/consumer/offset-tracker.ts';

const START = 100;

/** Reads `count` records as one batch, and returns those that still need handling. */
function read(records: OffsetTracker, count: number, { from = START, epoch = 7 } = {}): number[] {
  records.enter(from, epoch);
  const offsets = Array.from({ length: count }, (_, i) => from + i);
  const open = offsets.filter((offset) => records.read(offset));
  records.leave(from + count);
  return open;
}

it('a consumer that resumes from a commit skips the records that the commit metadata lists as finished, and processes all others', async () => {
  const finished = fc.array(fc.boolean(), { minLength: 1, maxLength: 60 });
  // Up to four consumers run in turn, each resuming from the previous one's commit. Each reads a
  // random number of records, so it might stop before it reaches all the records that the commit
  // lists as finished.
  const readers = fc.array(fc.tuple(finished, fc.nat(80)), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(readers, (lives) => {
      const done = new Set<number>();
      let records = new OffsetTracker({ offset: START });
      let offset = START;
      for (const [choices, count] of lives) {
        const open = read(records, count, { from: offset });
        expect(open).toEqual(
          Array.from({ length: count }, (_, i) => offset + i).filter((one) => !done.has(one)),
        );
        open.forEach((one, i) => {
          if (!choices[i % choices.length]) return;
          records.finish(one);
          done.add(one);
        });
        const progress = records.progress();
        for (let one = offset; one < progress.offset; one += 1) expect(done).toContain(one);
        ({ offset } = progress);
        records = new OffsetTracker(progress, progress.metadata);
      }
    }),
  );
});

it("the commit metadata's list of finished records is ignored if the start offset or the leader epoch has changed", () => {
  const records = new OffsetTracker({ offset: START });
  read(records, 3);
  records.finish(101);
  const { offset, metadata } = records.progress();
  expect([offset, metadata]).toEqual([100, 'finished 100/7: 1+1']);
  expect(read(new OffsetTracker({ offset }, metadata), 3)).toEqual([100, 102]);
  expect(read(new OffsetTracker({ offset: 99 }, metadata), 3, { from: 99 })).toHaveLength(3);
  expect(read(new OffsetTracker({ offset }, metadata), 3, { epoch: 8 })).toHaveLength(3);
});

it('a list of finished records that is too long for the commit metadata is truncated, and the omitted records are processed again', () => {
  const records = new OffsetTracker({ offset: 0 });
  const open = read(records, 10_000, { from: 0 });
  for (const offset of open) if (offset % 2 === 1) records.finish(offset);
  const { metadata } = records.progress();
  expect(metadata.length).toBeLessThanOrEqual(4000);
  const again = read(new OffsetTracker({ offset: 0 }, metadata), 10_000, { from: 0 });
  expect(again.length).toBeGreaterThan(5000);
  expect(again.length).toBeLessThan(9500);
});
