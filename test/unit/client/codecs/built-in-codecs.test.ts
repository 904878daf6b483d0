// Goal: compression works without the optional packages, in Node and in browsers.
// Method: the native packages write what the client reads, and read what it writes.
import { compressFrameSync, decompressFrameSync } from 'lz4-napi';
import { zstdCompressSync } from 'node:zlib';
import { runInNewContext } from 'node:vm';
import { compressSync, uncompressSync } from 'snappy';
import { build } from 'esbuild';
import { expect, test } from 'vitest';
import { toBatch, type fromBatches } from '../../../../src/client/core.ts';
import { BATCH_HEADER_BYTES, replaceRecords } from '../../../../src/record/batch-header.ts';
import { scriptForBrowser } from '../../../support/browser-bundle.ts';
import { createRequire } from 'node:module';
import type { CompressionCodecs } from '../../../../src/client/index.ts';

const VALUE = 'the same again, '.repeat(100);
const batch = toBatch([{ value: VALUE }]);
const records = Buffer.from(batch.subarray(BATCH_HEADER_BYTES));

test('a browser build reads snappy, LZ4 and zstd', async () => {
  const script = await scriptForBrowser('core', 'Flotilla');
  const page = runInNewContext(`${script}; Flotilla`, { TextEncoder, TextDecoder, Uint8Array }) as {
    fromBatches: typeof fromBatches;
  };
  const read = await page.fromBatches([
    replaceRecords(batch, compressSync(records), 2),
    replaceRecords(batch, compressFrameSync(records), 3),
    replaceRecords(batch, zstdCompressSync(records), 4),
  ]);
  expect(read.map(({ value }) => Buffer.from(value!).toString())).toEqual([VALUE, VALUE, VALUE]);
});

test('Node writes snappy and LZ4 without their packages', async () => {
  const missing = ['snappy', 'lz4-napi'];
  const contents = `
    export { CompressionCodecs } from './src/client/codecs/compression-codecs.ts';
    import { installCodecs } from './src/client/node/load-compression-codecs.ts';
    installCodecs();`;
  const { outputFiles } = await build({
    stdin: { contents, resolveDir: process.cwd() },
    bundle: true,
    write: false,
    platform: 'node',
    external: missing,
    supported: { 'dynamic-import': false },
  });
  const require = (name: string): unknown =>
    createRequire(import.meta.url)(missing.includes(name) ? './not-installed' : name);
  const module = { exports: {} as { CompressionCodecs: typeof CompressionCodecs } };
  runInNewContext(outputFiles[0]!.text, { module, require, TextEncoder, TextDecoder, Buffer });
  const compress = async (type: 2 | 3) =>
    Buffer.from(await module.exports.CompressionCodecs[type]!().compress({ buffer: records }));
  expect(uncompressSync(await compress(2))).toEqual(records);
  expect(decompressFrameSync(await compress(3))).toEqual(records);
});
