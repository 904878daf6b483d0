// Goal: the console can read every compression type that producers use. Method: compresses batches
// with the Node client and decompresses them with the console's decoders.
import { afterAll, expect, it } from 'vitest';
import { compressBatch } from '../../../../src/client/codecs/batch-compression.ts';
import { CompressionCodecs } from '../../../../src/client/codecs/compression-codecs.ts';
import { CompressionTypes } from '../../../../src/client/kafkajs-enums.ts';
import { toBatch } from '../../../../src/client/core.ts';
import { installBrowserCodecs } from '../../../../src/client/browser/browser-codecs.ts';
import { installCodecs as installNodeCodecs } from '../../../../src/client/node/load-compression-codecs.ts';
import { recordsIn } from '../../../../src/console/messages/reader/read-record.ts';

const { GZIP, Snappy, LZ4, ZSTD } = CompressionTypes;

const before = { ...CompressionCodecs };

function forget(): void {
  for (const type of [GZIP, Snappy, LZ4, ZSTD]) delete CompressionCodecs[type];
}

// Restore the global `CompressionCodecs`, because other test files use it too.
afterAll(() => {
  forget();
  Object.assign(CompressionCodecs, before);
});

it.each([GZIP, Snappy, LZ4, ZSTD])('reads a batch with compression type %i', async (type) => {
  forget();
  installNodeCodecs();
  const value = 'the same again, '.repeat(100);
  const batch = toBatch([{ key: 'a', value }, { value: null }]);
  const packed = await compressBatch(type, batch, (bytes) => Buffer.from(bytes));
  expect(packed.length).toBeLessThan(batch.length);
  forget();
  installBrowserCodecs();
  const records = await recordsIn(packed, { topic: 't', partition: 3 });
  expect(records).toHaveLength(2);
  expect(records[0]).toMatchObject({ partition: 3, offset: 0 });
  expect(new TextDecoder().decode(records[0]!.value ?? undefined)).toBe(value);
});
