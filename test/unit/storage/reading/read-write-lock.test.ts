// Goal: a read never uses data from a segment file that was replaced or truncated during the read.
// Method: the test controls when each read and each file change completes.
import { expect, it, vi } from 'vitest';
import { deferred } from '../../../../src/client/deferred.ts';
import { ReadWriteLock } from '../../../../src/storage/reading/read-write-lock.ts';
import { settle } from '../../gateway/recording-connection.ts';

it('the read-write lock delays the replacement of segment files until all reads in progress have finished, and blocks new reads until the replacement is done', async () => {
  const gate = new ReadWriteLock();
  const [first, second, swap] = [deferred<void>(), deferred<void>(), deferred<void>()];
  const { generation } = gate;
  for (const { promise } of [first, second]) void gate.read(() => promise);
  const change = vi.fn(() => swap.promise);
  const swapped = gate.afterReads(change);
  const newRead = vi.fn(async () => undefined);
  const reading = gate.read(newRead);
  first.resolve();
  await settle();
  expect(change).not.toHaveBeenCalled();
  expect(gate.generation).toBe(generation);
  second.resolve();
  await settle();
  expect(change).toHaveBeenCalledOnce();
  expect(newRead).not.toHaveBeenCalled();
  swap.resolve();
  await Promise.all([swapped, reading]);
  expect(newRead).toHaveBeenCalledOnce();
});

it("the read lock's generation number changes when a truncation starts, and again when it ends", async () => {
  const gate = new ReadWriteLock();
  const generations = [gate.generation];
  void gate.read(() => deferred<void>().promise);
  await gate.interrupt(async () => void generations.push(gate.generation));
  expect(new Set([...generations, gate.generation]).size).toBe(3);
});

it('the read-write lock is released when a read or a file change throws an error', async () => {
  const gate = new ReadWriteLock();
  const fail = () => Promise.reject(new Error('I/O error'));
  await expect(gate.read(fail)).rejects.toThrow('I/O error');
  const changing = gate.afterReads(fail);
  const reading = gate.read(async () => 'bytes');
  await expect(changing).rejects.toThrow('I/O error');
  expect(await reading).toBe('bytes');
});
