// Goal: until the cluster upgrade is finalized, a reassignment request gets one top-level error
// instead of an error for each partition.
// Method: calls the handler with a fake broker that rejects reassignments because its metadata
// feature level is 0.
import { expect, it } from 'vitest';
import { alterPartitionReassignments } from '../../../../src/gateway/kafka/handlers/alter-partition-reassignments.ts';
import { requireLevel } from '../../../../src/metadata/metadata-feature-level.ts';
import { MetadataImage } from '../../../../src/metadata/metadata-image.ts';

it('AlterPartitionReassignments fails with a top-level error before the upgrade is finalized', async () => {
  const ask = async () => requireLevel(new MetadataImage(), 1, 'Replicas can be moved');
  const partitions = [0, 1].map((partitionIndex) => ({ partitionIndex, replicas: [1] }));
  const body = { allowReplicationFactorChange: true, topics: [{ name: 't', partitions }] };
  const answer = await alterPartitionReassignments({ body } as never, { broker: { ask } } as never);
  expect(answer).toMatchObject({
    errorCode: 35,
    errorMessage: expect.stringContaining('npx flotilla cluster upgrade --finalize'),
    responses: [],
  });
});
