// Goal: an archive object contains exactly the batches that were added to its builder, whether the
// builder copies them or keeps references to them.
import { expect, test } from 'vitest';
import {
  decodeBlock,
  decodeIndex,
  ObjectBuilder,
} from '../../../../../src/features/archive/format/object-format.ts';
import { BatchBuilder } from '../../../../../src/record/batch-builder.ts';
import { stampBatch } from '../../../../../src/record/batch-header.ts';

/**
 * Returns a batch as a view of a larger buffer, which has `unusedBytes` extra bytes after the
 * batch.
 */
function batchAt(offset: number, valueBytes: number, unusedBytes: number): Uint8Array {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: new Uint8Array(valueBytes).fill(offset), timestampMs: 1 });
  const batch = builder.finish();
  stampBatch(batch, offset, 1);
  const buffer = new Uint8Array(batch.length + unusedBytes);
  buffer.set(batch);
  return buffer.subarray(0, batch.length);
}

test.each([
  { what: 'large batches without copying them', valueBytes: 9000, unusedBytes: 0, isCopied: false },
  { what: 'a copy of small batches', valueBytes: 4000, unusedBytes: 0, isCopied: true },
  {
    what: 'a copy of batches that are views of much larger buffers',
    valueBytes: 9000,
    unusedBytes: 20_000,
    isCopied: true,
  },
])('the archive object builder stores $what', ({ valueBytes, unusedBytes, isCopied }) => {
  const batches = Array.from({ length: 7 }, (_, at) => batchAt(at, valueBytes, unusedBytes));
  const builder = new ObjectBuilder(20_000);
  for (const batch of batches) builder.add(batch);
  const { ref, chunks } = builder.finish('object');
  expect(batches.filter((batch) => chunks.includes(batch))).toHaveLength(isCopied ? 0 : 7);

  const stored = new Uint8Array(Buffer.concat(chunks));
  const blocks = decodeIndex(ref, stored.subarray(ref.bytes));
  expect(blocks.length).toBeGreaterThan(1);
  const read = blocks.flatMap((block) =>
    decodeBlock(block, stored.subarray(block.position, block.position + block.bytes)),
  );
  expect(read).toEqual(batches);
});
