// Goal: the key scan that compaction uses returns the keys of a valid batch, and yields regularly
// to other work. It ignores a truncated batch, because compaction must treat a record as superseded
// only if consumers can read the newer record.
import { expect, it } from 'vitest';
import { findKey } from '../../../src/record/find-record-key.ts';
import { batchOf, bytesOf, T, textOf } from './samples.ts';

async function keysOf(batch: Uint8Array, last?: string): Promise<[string[], number | undefined]> {
  const keys: string[] = [];
  const found = await findKey(
    batch,
    (bytes, { keyStart, keyEnd }) => {
      keys.push(textOf(bytes.subarray(keyStart, keyEnd))!);
      return keys.at(-1) !== last;
    },
    () => Promise.resolve(),
  );
  return [keys, found];
}

it('the key scan returns the record keys of a batch, and returns no keys if the batch is truncated', async () => {
  const value = bytesOf('value');
  const records = ['a', null, 'b', 'c'].map((key) => {
    return { key: key === null ? null : bytesOf(key), value, timestampMs: T };
  });
  const batch = batchOf(records);
  expect(await keysOf(batch)).toEqual([['a', 'b', 'c'], undefined]);
  expect(await keysOf(batch, 'b')).toEqual([['a', 'b'], 2]);
  expect(await keysOf(batch.subarray(0, -1))).toEqual([[], undefined]);
});

it('the key scan of a large batch pauses for other work at least every 100 keys', async () => {
  const record = { key: bytesOf('key'), value: null, timestampMs: T };
  const steps = [0];
  const visit = (): boolean => (steps[steps.length - 1]! += 1) > 0;
  await findKey(batchOf(Array.from({ length: 1000 }, () => record)), visit, async () =>
    steps.push(0),
  );
  expect(Math.max(...steps)).toBe(100);
});
