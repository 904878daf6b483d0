// Goal: emptying a topic deletes nothing from a new topic that takes its name in the meantime.
// Method: a stub broker whose topic is recreated while the first partitions are being emptied.
import { expect, it } from 'vitest';
import { MalformedBytes } from '../../../src/base/byte-reader.ts';
import { deleteRecords } from '../../../src/broker/admin-operation-registry.ts';
import type { OperationContext } from '../../../src/broker/admin-operations/operation-context.ts';
import type { MetadataImage } from '../../../src/metadata/metadata-image.ts';
import { uuid } from '../../../src/model/ids.ts';

const BEFORE = uuid('A'.repeat(22));
const AFTER = uuid('Q'.repeat(22));

it('if a topic is recreated while its records are being deleted, the remaining partitions are skipped and the reason is reported', async () => {
  let topicId = BEFORE;
  const emptied: number[] = [];
  const broker: Partial<OperationContext> = {
    archive: () => undefined,
    caughtUp: async () => undefined,
    image: () => ({ topic: () => ({ topicId, configs: new Map() }) }) as unknown as MetadataImage,
    deleteRecords: async ({ partition }) => {
      emptied.push(partition);
      await Promise.resolve();
      topicId = AFTER;
    },
  };
  const partitions = Array.from({ length: 100 }, (_, partition) => ({
    partition,
    beforeOffset: 1,
  }));
  const request = { topic: 'orders', topicId: BEFORE, partitions };
  const kept = await deleteRecords.execute(broker as OperationContext, request);
  expect(emptied.length).toBeLessThan(100);
  expect(kept).toHaveLength(100 - emptied.length);
  expect(kept[0]?.reason).toBe('The topic orders was deleted or recreated in the meantime.');
});

it('a request to delete records is rejected as malformed if its topic id has the wrong length', () => {
  const request = { topic: 'orders', topicId: new Uint8Array(3), partitions: [] };
  expect(() => deleteRecords.request.fromWire({ deleteRecords: request })).toThrow(MalformedBytes);
});
