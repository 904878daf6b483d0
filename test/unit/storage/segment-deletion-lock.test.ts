// Goal: operations on a log's files run one at a time, and no operation runs on files that a failed
// operation left half changed. Method: pass the lock fake operations that succeed or fail as the
// test chooses.
import { expect, it, vi } from 'vitest';
import { DiskFault } from '../../../src/platform/disk.ts';
import { SegmentDeletionLock } from '../../../src/storage/segment-deletion-lock.ts';
import { settle } from '../gateway/recording-connection.ts';

it("the lock on a log's files runs queued operations one at a time, and is released after the last one", async () => {
  const lock = new SegmentDeletionLock();
  const events: string[] = [];
  for (const name of ['a', 'b', 'c']) {
    void lock.run(async () => {
      events.push(`start ${name}`);
      await settle();
      events.push(`end ${name}`);
    });
  }
  await lock.released();
  expect(events).toEqual(['start a', 'end a', 'start b', 'end b', 'start c', 'end c']);
});

it("once an operation fails while holding the lock on a log's files, all queued and future operations are rejected", async () => {
  const lock = new SegmentDeletionLock();
  const error = new Error('I/O error');
  const change = vi.fn(async () => undefined);
  const results = await Promise.allSettled([
    lock.run(() => Promise.reject(error)),
    lock.run(change),
  ]);
  expect(results).toMatchObject([{ reason: error }, { reason: error }]);
  await expect(lock.run(change)).rejects.toBe(error);
  expect(change).not.toHaveBeenCalled();
});

it("after an operation fails with a full disk, the lock on a log's files still runs the next operation", async () => {
  const lock = new SegmentDeletionLock();
  const full = new DiskFault('no-space', '/data', 'The disk is full.');
  await expect(lock.run(() => Promise.reject(full))).rejects.toBe(full);
  expect(await lock.run(async () => 'deleted')).toBe('deleted');
});
