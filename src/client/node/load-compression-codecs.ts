/**
 * The compression codecs that Node and optional npm packages provide. A package is loaded when a
 * batch first needs it. If the package is not installed, the slower JavaScript codec takes its
 * place. There is none that writes zstd.
 */
import { promisify } from 'node:util';
import * as zlib from 'node:zlib';
import { MalformedBytes } from '../../base/byte-reader.ts';
import { type CompressionCodec, CompressionCodecs } from '../codecs/compression-codecs.ts';
import { compressLz4, decompressLz4, lz4BytesMax } from '../../record/codecs/lz4.ts';
import { compressSnappy, decompressSnappy, snappyBlocks } from '../../record/codecs/snappy.ts';
import { decompressZstd, joined, zstdBytesMax, zstdFrames } from '../../record/codecs/zstd.ts';
import { CompressionTypes } from '../kafkajs-enums.ts';
import { OptionalPackage } from './optional-package.ts';

const gzip = promisify<Uint8Array, Buffer>(zlib.gzip);
const gunzip = promisify<Uint8Array, zlib.ZlibOptions, Buffer>(zlib.gunzip);
const ZSTD_LEVEL = 3;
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

/**
 * A `catch` handler that only rethrows. It exists because bundlers treat a package as optional if
 * its dynamic import has a `catch` handler.
 */
const rethrow = (error: unknown): never => {
  throw error;
};
const snappyPackage = new OptionalPackage('snappy', () => import('snappy').catch(rethrow));
const lz4Package = new OptionalPackage('lz4-napi', () => import('lz4-napi').catch(rethrow));
const zstdPackage = new OptionalPackage('@toondepauw/node-zstd', () =>
  import('@toondepauw/node-zstd').catch(rethrow),
);

const snappyCodec: CompressionCodec = {
  // Write a single unframed block: every client can read that, and @platformatic/kafka can read
  // nothing else.
  compress: async ({ buffer }) =>
    (await snappyPackage.loaded())?.compress(buffer) ?? compressSnappy(buffer),
  async decompress(bytes, bytesMax = Infinity) {
    const snappy = await snappyPackage.loaded();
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
    (await lz4Package.loaded())?.compressFrame(buffer) ?? compressLz4(buffer),
  async decompress(bytes, bytesMax = Infinity) {
    const lz4 = await lz4Package.loaded();
    if (lz4 === undefined) return decompressLz4(bytes, bytesMax);
    checkBound(lz4BytesMax(bytes), bytesMax);
    return lz4.decompressFrame(bytes);
  },
};

/** Node has zstd since 22.15. */
const nodeZstd = zlib as typeof zlib & {
  zstdCompress?: (bytes: Uint8Array, done: (error: Error | null, result: Buffer) => void) => void;
  zstdDecompress?: (
    bytes: Uint8Array,
    options: zlib.ZlibOptions,
    done: (error: Error | null, result: Buffer) => void,
  ) => void;
};

const zstdCodec: CompressionCodec = {
  async compress({ buffer }) {
    const { zstdCompress } = nodeZstd;
    if (zstdCompress) return promisify(zstdCompress)(buffer);
    const { Encoder } = await zstdPackage.needed();
    return new Encoder(ZSTD_LEVEL).encode(buffer);
  },
  async decompress(bytes, bytesMax = Infinity) {
    const { zstdDecompress } = nodeZstd;
    if (zstdDecompress) return await decompressFrames(promisify(zstdDecompress), bytes, bytesMax);
    // The optional zstd package cannot limit its output size, so use it only if the decompressed
    // size is known to be within `bytesMax`.
    const zstd = zstdBytesMax(bytes) > bytesMax ? undefined : await zstdPackage.loaded();
    return zstd === undefined ? decompressZstd(bytes, bytesMax) : new zstd.Decoder().decode(bytes);
  },
};

/** Decompresses zstd data frame by frame, because Node's decoder reads only one frame per call. */
async function decompressFrames(
  decompress: (bytes: Uint8Array, options: zlib.ZlibOptions) => Promise<Uint8Array>,
  bytes: Uint8Array,
  bytesMax: number,
): Promise<Uint8Array> {
  const contents: Uint8Array[] = [];
  let total = 0;
  for (const frame of zstdFrames(bytes)) {
    const left = bytesMax - total;
    const options = Number.isFinite(left) ? { maxOutputLength: Math.max(left, 1) } : {};
    const content = await decompress(frame, options);
    total += content.length;
    contents.push(content);
  }
  return joined(contents, total);
}

export function installCodecs(): void {
  CompressionCodecs[CompressionTypes.GZIP] ??= () => gzipCodec;
  CompressionCodecs[CompressionTypes.Snappy] ??= () => snappyCodec;
  CompressionCodecs[CompressionTypes.LZ4] ??= () => lz4Codec;
  CompressionCodecs[CompressionTypes.ZSTD] ??= () => zstdCodec;
}

function checkBound(most: number, bytesMax: number): void {
  if (most > bytesMax) throw new MalformedBytes(`it may decompress to more than ${bytesMax} bytes`);
}
