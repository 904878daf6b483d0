// Goal: a broker starts quickly even if it replays many metadata changes. A committed change is
// never reported as failed.
// Method: one test applies many batches in the same event loop iteration. The other stops the
// replica right after a change is committed.
import { expect, test } from 'vitest';
import { MetadataPartition } from '../../../../src/cluster/metadata/metadata-partition.ts';
import { encodeRecord } from '../../../../src/metadata/records.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { BatchBuilder } from '../../../../src/record/batch-builder.ts';
import { singleReplica } from '../../../support/single-replica.ts';
import { simulatedWorld } from '../../../support/worlds.ts';

function batchOf(first: number): Uint8Array {
  const ids = { brokerId: nodeId(1), first, count: 1 };
  const builder = new BatchBuilder();
  const value = encodeRecord({ kind: 'producer-ids-allocated', ids });
  builder.append({ key: null, value, timestampMs: 1000 });
  return builder.finish();
}

test('listeners are called once for all metadata changes in one event loop iteration', async () => {
  const metadata = new MetadataPartition(simulatedWorld().clock, () => ({}) as never);
  const seen: number[] = [];
  metadata.onChange(() => seen.push(metadata.image.nextProducerId));
  for (let n = 0; n < 1000; n += 1) metadata.apply(batchOf(n));
  await Promise.resolve();
  metadata.apply(batchOf(1000));
  await Promise.resolve();
  expect(seen).toEqual([1000, 1001]);
});

test('a metadata change that is committed while the broker stops is reported with an unknown outcome, not as a definite failure', async () => {
  const world = simulatedWorld();
  const metadata = new MetadataPartition(world.clock, () => ({}) as never);
  const { replica, log } = await singleReplica({ stateMachine: metadata }, world);
  metadata.attach(replica);
  const change = metadata.change({ kind: 'allocate-producer-ids', brokerId: nodeId(1) });
  const outcome = change.catch((error: unknown) => error);
  await world.simulation.runFor(0);
  log.sync();
  expect(replica.highWatermark).toBe(1);
  await replica.stop();
  expect(await outcome).toMatchObject({ errorName: 'REQUEST_TIMED_OUT', written: 'maybe' });
});
