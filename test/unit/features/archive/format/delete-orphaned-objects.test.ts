// Goal: archive cleanup deletes an object only if no current or future manifest can refer to it.
// Method: two writers race to update the same manifest, and the cleanup runs before and after one
// of them commits.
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

test('archive cleanup keeps the objects of a manifest update that is in progress, and deletes the objects of an update that failed to commit', async () => {
  const bucket = new MemoryBucket();
  const topicId = uuid('AAAAAAAAAAAAAAAAAAAABA');
  const stored = new StoredPartition(bucket.store(), 'cluster', { topicId, partition: 0 });
  const modules = {
    stored,
    random: new SimRandom(1, 'names'),
    pageObjects: 2,
    now: () => Promise.resolve(0),
  };
  const sweep = async (head: Head): Promise<void> => {
    const { garbage } = await planSweep(stored, head, () => Promise.resolve(true));
    for (const name of garbage) await stored.deleteObject(name);
  };
  const base = (await stored.writeHead({ ...EMPTY_HEAD, version: 1 }, undefined))!;
  const [winner, loser] = [new ManifestUpdate(base, modules), new ManifestUpdate(base, modules)];
  for (const update of [winner, loser]) {
    const builder = new ObjectBuilder(1000);
    builder.add(loggedBatch({ offset: 0, sequence: 0 }));
    await update.upload(builder);
    update.next.end = 1;
  }
  await sweep(base.head);
  const { head } = (await winner.commit())!;
  expect(await loser.commit()).toBeUndefined();
  await sweep(head);
  const names = bucket.keys().map((key) => key.split('/').at(-1));
  expect(names).toEqual([head.entries[0]!.name, 'head']);
});
