// Goal: the head as of a time is the first one that was retained since then. Method: heads are
// written to a bucket in memory.
import { expect, test } from 'vitest';
import { EMPTY_HEAD } from '../../../../../src/features/archive/format/partition-manifest.ts';
import { StoredPartition } from '../../../../../src/features/archive/format/stored-partition.ts';
import { uuid } from '../../../../../src/model/ids.ts';
import { MemoryBucket } from '../../../../support/memory-bucket.ts';

test('a time selects the first head that was retained since then, and never an outdated copy', async () => {
  const bucket = new MemoryBucket();
  const id = { topicId: uuid('AAAAAAAAAAAAAAAAAAAABA'), partition: 0 };
  const stored = new StoredPartition(bucket.store(), 'cluster', id);
  const first = (await stored.writeHead({ ...EMPTY_HEAD, version: 1 }, undefined))!;
  await stored.retainHead(first, 1000);
  const second = (await stored.writeHead({ ...EMPTY_HEAD, version: 2 }, first.etag))!;
  await stored.retainHead(second, 2000);
  await stored.writeHead({ ...EMPTY_HEAD, version: 3 }, second.etag);
  expect(await stored.retainHead(first, 3000)).toBe(false);
  const heads = await Promise.all([0, 1000, 1001, 2001].map((ms) => stored.readHeadAt(ms)));
  expect(heads.map(({ version }) => version)).toEqual([1, 1, 2, 3]);

  bucket.objects.delete(`cluster/${id.topicId}/0/head`);
  expect((await stored.readHeadAt(1500)).version).toBe(2);
  await expect(stored.readHeadAt(2001)).rejects.toThrow('head is missing');
});
