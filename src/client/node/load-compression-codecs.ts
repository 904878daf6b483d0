/**
 * The compression codecs that Node and optional npm packages provide. A package is loaded when a
 * batch first needs it. If the package is not installed, the slower JavaScript codec takes its
 * place.
 */
import { promisify } from 'node:util';
import * as zlib from 'node:zlib';
import { MalformedBytes } from '../../base/byte-reader.ts';
import { type CompressionCodec, CompressionCodecs } from '../codecs/compression-codecs.ts';
import { compressLz4, decompressLz4, lz4BytesMax } from '../../record/codecs/lz4.ts';
import { compressSnappy, decompressSnappy, snappyBlocks } from '../../record/codecs/snappy.ts';
import { framesOf, joined } from '../../record/codecs/zstd-frames.ts';
import { CompressionTypes } from '../kafkajs-enums.ts';

const gzip = promisify<Uint8Array, Buffer>(zlib.gzip);
const gunzip = promisify<Uint8Array, zlib.ZlibOptions, Buffer>(zlib.gunzip);
const GZIP_CHUNK_BYTES_MAX = 4 * 1024 * 1024;

const gzipCodec: CompressionCodec = {
  compress: ({ buffer }) => gzip(buffer),
  decompress: (bytes, bytesMax = Infinity) =>
    gunzip(bytes, {
      chunkSize: gzipChunkBytes(bytes),
      ...(Number.isFinite(bytesMax) && { maxOutputLength: Math.max(bytesMax, 1) }),
    }),
};

/**
 * Each chunk of output costs a round trip to the thread pool, which is slow in a busy process. The
 * last four bytes of gzip data state its size. They are only a hint, so the result is bounded.
 */
function gzipChunkBytes(bytes: Uint8Array): number {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const stated = bytes.length < 4 ? 0 : view.getUint32(bytes.length - 4, true);
  return Math.min(Math.max(stated + 1, zlib.constants.Z_DEFAULT_CHUNK), GZIP_CHUNK_BYTES_MAX);
}

// Bundlers treat a package as optional only if its `import()` has a `catch` handler.
const snappyPackage = once(() => import('snappy').catch(() => undefined));
const lz4Package = once(() => import('lz4-napi').catch(() => undefined));

function once<T>(load: () => Promise<T>): () => Promise<T> {
  let loading: Promise<T> | undefined;
  return () => (loading ??= load());
}

const snappyCodec: CompressionCodec = {
  // Write a single unframed block: every client can read that, and @platformatic/kafka can read
  // nothing else.
  compress: async ({ buffer }) =>
    (await snappyPackage())?.compress(buffer) ?? compressSnappy(buffer),
  async decompress(bytes, bytesMax = Infinity) {
    const snappy = await snappyPackage();
    if (snappy === undefined) return decompressSnappy(bytes, bytesMax);
    const plain: Uint8Array[] = [];
    for (const block of snappyBlocks(bytes, bytesMax)) {
      plain.push((await snappy.uncompress(block)) as Buffer);
    }
    return Buffer.concat(plain);
  },
};

const lz4Codec: CompressionCodec = {
  compress: async ({ buffer }) =>
    (await lz4Package())?.compressFrame(buffer) ?? compressLz4(buffer),
  async decompress(bytes, bytesMax = Infinity) {
    const lz4 = await lz4Package();
    if (lz4 === undefined) return decompressLz4(bytes, bytesMax);
    checkBound(lz4BytesMax(bytes), bytesMax);
    return lz4.decompressFrame(bytes);
  },
};

const zstdCodec: CompressionCodec = {
  compress: ({ buffer }) => promisify<Uint8Array, Buffer>(zlib.zstdCompress)(buffer),
  // Deno's decoder reads only one frame for each call, and accepts a truncated one.
  async decompress(bytes, bytesMax = Infinity) {
    const decompress = promisify<Uint8Array, zlib.ZstdOptions, Buffer>(zlib.zstdDecompress);
    const contents: Uint8Array[] = [];
    let total = 0;
    for (const frame of framesOf(bytes)) {
      const left = bytesMax - total;
      const options = Number.isFinite(left) ? { maxOutputLength: Math.max(left, 1) } : {};
      const content = await decompress(frame.bytes, options);
      total += content.length;
      contents.push(content);
    }
    return joined(contents, total);
  },
};

export function installCodecs(): void {
  CompressionCodecs[CompressionTypes.GZIP] ??= () => gzipCodec;
  CompressionCodecs[CompressionTypes.Snappy] ??= () => snappyCodec;
  CompressionCodecs[CompressionTypes.LZ4] ??= () => lz4Codec;
  CompressionCodecs[CompressionTypes.ZSTD] ??= () => zstdCodec;
}

function checkBound(most: number, bytesMax: number): void {
  if (most > bytesMax) throw new MalformedBytes(`it may decompress to more than ${bytesMax} bytes`);
}
