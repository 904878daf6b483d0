// When records finish out of order, a consumer describes the unfinished ones in the metadata of its
// offset commit. These tests check what a consumer that resumes from such a commit handles.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { OffsetTracker } from '../../../../src/client/consumer/offset-tracker.ts';
import { keyIdOf, type KeyQueue } from '../../../../src/client/consumer/record-job.ts';
import type { KafkaMessage } from '../../../../src/client/types.ts';
import { callsFinished } from '../../../support/commit-notes.ts';

const START = 100;

/** Reads the keys as one batch, and returns the queue of each record that needs handling. */
function read(records: OffsetTracker, keys: readonly (string | null)[]): Map<number, KeyQueue> {
  const from = records.readTo;
  const open = new Map<number, KeyQueue>();
  records.enter(from, 7);
  for (const [i, text] of keys.entries()) {
    const [offset, key] = [from + i, text === null ? null : Buffer.from(text)];
    const id = keyIdOf(key, offset);
    const queue = records.read(offset, id, key);
    if (queue === undefined) continue;
    const message = { timestamp: '1' } as KafkaMessage;
    records.add(queue, { id, offset, epoch: 7, bytes: 1, message, batch: undefined });
    open.set(offset, queue);
  }
  records.leave(from + keys.length);
  return open;
}

it('a consumer that resumes from a commit skips the records that the commit metadata lists as finished, and processes all others', async () => {
  const logs = fc.array(fc.constantFrom('a', 'b', 'c', null), { maxLength: 80, size: 'max' });
  const steps = fc.array(fc.constantFrom('finish', 'finish', 'wait', 'forget'), { minLength: 1 });
  // Up to four consumers run in turn, each resuming from the previous one's commit. Each reads a
  // random number of records, so it might stop before the end of what the commit describes.
  const readers = fc.array(fc.tuple(steps, fc.nat(80)), { minLength: 1, maxLength: 4 });
  await fc.assert(
    fc.property(logs, readers, (log, lives) => {
      const done = new Set<number>();
      let records = new OffsetTracker({ offset: START });
      for (const [choices, count] of lives) {
        const open = read(records, log.slice(records.readTo - START).slice(0, count));
        for (const [offset, queue] of open) {
          expect(done).not.toContain(offset);
          const choice = choices[offset % choices.length];
          if (queue.jobs[0]?.offset !== offset || choice === 'wait') continue;
          if (choice === 'forget') records.forget(queue, offset % 2 === 0 ? 0 : 1);
          else {
            records.finish(queue);
            done.add(offset);
          }
        }
        const progress = records.progress();
        const isFinished = callsFinished(progress.offset, progress.metadata);
        expect(log.map((key, i) => isFinished(START + i, key))).toEqual(
          log.map((_, i) => done.has(START + i)),
        );
        records = new OffsetTracker(progress, progress.metadata);
      }
    }),
  );
});

it("the commit metadata's list of finished records is ignored if the start offset or the leader epoch has changed", () => {
  const keys = ['a', 'b', 'c'];
  const records = new OffsetTracker({ offset: START });
  records.finish(read(records, keys).get(101)!);
  const { offset, metadata } = records.progress();
  expect([...read(new OffsetTracker({ offset }, metadata), keys).keys()]).toEqual([100, 102]);
  expect(read(new OffsetTracker({ offset: 99 }, metadata), keys).size).toBe(3);
  const later = new OffsetTracker({ offset }, metadata);
  later.enter(offset, 8);
  expect([later.hasDiverged(102), later.hasDiverged(103)]).toEqual([true, false]);
});

it('a consumer resumes from the note of 0.13.0', () => {
  const records = new OffsetTracker({ offset: START }, 'finished 100/7: 1+2 1+1');
  expect([...read(records, ['a', 'b', 'c', 'a', 'b', 'c']).keys()]).toEqual([100, 103, 105]);
});

it('the commit has no leader epoch if the record before its offset was skipped', () => {
  const first = new OffsetTracker({ offset: START, lastEpoch: 6 });
  const open = read(first, ['a', 'b', 'b', 'c', 'b']);
  for (const offset of [101, 102, 104]) first.finish(open.get(offset)!);
  const records = new OffsetTracker({ offset: START, lastEpoch: 6 }, first.progress().metadata);
  records.finish(read(records, ['a']).get(100)!);
  expect(records.skip(103)).toBeUndefined();
  expect(records.skip(101)).toEqual({ offset: 103 });
  expect(records.progress()).not.toHaveProperty('leaderEpoch');
  records.finish(read(records, ['c']).get(103)!);
  expect(records.skip(104)).toEqual({ offset: 105, lastEpoch: 7 });
  expect(records.progress()).toEqual({ offset: 105, leaderEpoch: 7, metadata: '' });
});
