/**
 * Snappy, LZ4 and zstd in JavaScript, for builds that have not registered a faster codec. A browser
 * loads each one when a batch first needs it.
 */
import { KafkaJSNotImplemented } from '../errors.ts';
import { CompressionTypes } from '../kafkajs-enums.ts';
import type { CompressedType, CompressionCodec } from './compression-codecs.ts';

const snappy = () => import('../../record/codecs/snappy.ts');
const lz4 = () => import('../../record/codecs/lz4.ts');
const zstd = () => import('../../record/codecs/zstd.ts');

export const BUILT_IN_CODECS: Partial<Record<CompressedType, CompressionCodec>> = {
  [CompressionTypes.Snappy]: {
    compress: async ({ buffer }) => (await snappy()).compressSnappy(buffer),
    decompress: async (bytes, max = Infinity) => (await snappy()).decompressSnappy(bytes, max),
  },
  [CompressionTypes.LZ4]: {
    compress: async ({ buffer }) => (await lz4()).compressLz4(buffer),
    decompress: async (bytes, max = Infinity) => (await lz4()).decompressLz4(bytes, max),
  },
  [CompressionTypes.ZSTD]: {
    compress: () =>
      Promise.reject(
        new KafkaJSNotImplemented('This build cannot write zstd; use GZIP, Snappy or LZ4.'),
      ),
    decompress: async (bytes, max = Infinity) => (await zstd()).decompressZstd(bytes, max),
  },
};
