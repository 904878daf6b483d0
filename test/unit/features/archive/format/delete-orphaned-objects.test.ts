// Goal: archive cleanup deletes an object only if no current or future manifest can refer to it.
// Method: updates of one manifest race or fail, and the cleanup runs before and after they commit.
import { expect, test } from 'vitest';
import { ManifestUpdate } from '../../../../../src/features/archive/format/manifest-update.ts';
import {
  EMPTY_HEAD,
  type Head,
} from '../../../../../src/features/archive/format/partition-manifest.ts';
import { ObjectBuilder } from '../../../../../src/features/archive/format/object-format.ts';
import { StoredPartition } from '../../../../../src/features/archive/format/stored-partition.ts';
import { planSweep } from '../../../../../src/features/archive/format/delete-orphaned-objects.ts';
import { uuid } from '../../../../../src/model/ids.ts';
import { SimRandom } from '../../../../../src/sim/sim-random.ts';
import { MemoryBucket } from '../../../../support/memory-bucket.ts';
import { loggedBatch } from '../../../../support/producer-batches.ts';

async function emptyPartition() {
  const bucket = new MemoryBucket();
  const topicId = uuid('AAAAAAAAAAAAAAAAAAAABA');
  const stored = new StoredPartition(bucket.store(), 'cluster', { topicId, partition: 0 });
  const modules = {
    stored,
    random: new SimRandom(1, 'names'),
    pageObjects: 2,
    now: () => Promise.resolve(0),
  };
  const base = (await stored.writeHead({ ...EMPTY_HEAD, version: 1 }, undefined))!;
  const upload = async (): Promise<ManifestUpdate> => {
    const update = new ManifestUpdate(base, modules);
    const builder = new ObjectBuilder(1000);
    builder.add(loggedBatch({ offset: 0, sequence: 0 }));
    await update.upload(builder);
    update.next.end = 1;
    return update;
  };
  const sweep = async (head: Head): Promise<void> => {
    const { garbage } = await planSweep(stored, head, () => Promise.resolve(true));
    for (const name of garbage) await stored.deleteObject(name);
  };
  const names = () => bucket.keys().map((key) => key.split('/').at(-1));
  return { stored, base, upload, sweep, names };
}

test('archive cleanup keeps the objects of a manifest update that is in progress, and deletes the objects of an update that failed to commit', async () => {
  const { base, upload, sweep, names } = await emptyPartition();
  const [winner, loser] = [await upload(), await upload()];
  await sweep(base.head);
  const { head } = (await winner.commit())!;
  expect(await loser.commit()).toBeUndefined();
  await sweep(head);
  expect(names()).toEqual([head.entries[0]!.name, 'head']);
});

test('an update keeps its objects if the manifest is stored but the response is lost', async () => {
  const { stored, upload, sweep, names } = await emptyPartition();
  const update = await upload();
  const writeHead = stored.writeHead.bind(stored);
  stored.writeHead = async (...request) => {
    await writeHead(...request);
    throw new Error('the connection was reset');
  };
  await expect(update.commit()).rejects.toThrow('the connection was reset');
  const { head } = await stored.readHead();
  await sweep(head);
  expect(names()).toEqual([head.entries[0]!.name, 'head']);
});
