// Goal: the slices of a batch are valid batches that have exactly its records and its offsets.
import { expect, it } from 'vitest';
import { compressBatch } from '../../../src/client/codecs/batch-compression.ts';
import { CompressionTypes } from '../../../src/client/kafkajs-enums.ts';
import { installCodecs } from '../../../src/client/node/load-compression-codecs.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import { crcIsTrue, lastOffsetDeltaAt, stampBatch } from '../../../src/record/batch-header.ts';
import { iterateRecords } from '../../../src/record/iterate-records.ts';
import { keepRecords } from '../../../src/record/key-filter.ts';
import { needsSlicing, sliceBatch } from '../../../src/record/slice-batch.ts';

installCodecs();

/** Like a compacted batch: every second record is missing, including the last one. */
function batchWithGaps(): Uint8Array {
  const builder = new BatchBuilder();
  for (let at = 0; at < 1000; at += 1) {
    const [key, value] = [Buffer.from(`${at % 2}-${at}`), Buffer.alloc(at % 300, at)];
    builder.append({ key, value, timestampMs: 1000 + at });
  }
  const batch = builder.finish();
  stampBatch(batch, 70, 3);
  return keepRecords(batch, [{ bytes: Buffer.from('0'), isExact: false }]);
}

const recordsOf = (batch: Uint8Array): string[] =>
  Array.from(iterateRecords(batch), ({ offset, timestampMs, key, value }) =>
    [offset, timestampMs, ...key!, ...value!].join(),
  );

it.each([CompressionTypes.None, CompressionTypes.GZIP])('with compression %i', async (type) => {
  const batch = await compressBatch(type, batchWithGaps(), (bytes) => Buffer.from(bytes));
  const slices = sliceBatch(batch);
  expect(needsSlicing(batch)).toBe(true);
  expect(slices.filter((slice) => needsSlicing(slice) || !crcIsTrue(slice))).toEqual([]);
  expect(slices.flatMap(recordsOf)).toEqual(recordsOf(batch));
  const lasts = slices.map((slice) => [...iterateRecords(slice)].at(-1)!.offset - 70);
  expect(slices.map((slice) => lastOffsetDeltaAt(slice))).toEqual([...lasts.slice(0, -1), 999]);
});

it('a corrupt batch gets no new checksum', () => {
  const batch = batchWithGaps();
  batch[5000]! ^= 1;
  expect(() => sliceBatch(batch)).toThrow('checksum');
});
