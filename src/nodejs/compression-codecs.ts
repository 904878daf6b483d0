/**
 * Installs the codecs with which brokers and commands read compressed batches. They cover all of
 * Kafka's compression types and need no optional package.
 */
import * as zlib from 'node:zlib';
import { compressLz4, decompressLz4, lz4Slices } from '../record/codecs/lz4.ts';
import { compressSnappy, decompressSnappy, snappySlices } from '../record/codecs/snappy.ts';
import { decompressZstd, joined, zstdFrames, zstdSlices } from '../record/codecs/zstd.ts';
import { type Decompress, installCodec, TooManyBytes } from '../record/compression.ts';
import { plainBytes } from '../base/bytes.ts';

/** Node has had zstd since 22.15. */
const { zstdCompressSync, zstdDecompressSync } = zlib as typeof zlib & {
  readonly zstdCompressSync?: (bytes: Uint8Array) => Buffer;
  readonly zstdDecompressSync?: typeof zlib.gunzipSync;
};

/** Called once at startup by the broker, and by every command that reads or writes records. */
export function installRecordCodecs(): void {
  installCodec(1, {
    compress: (bytes) => plainBytes(zlib.gzipSync(bytes)),
    decompress: bounded(zlib.gunzipSync),
  });
  installCodec(2, {
    compress: compressSnappy,
    decompress: decompressSnappy,
    decompressInSlices: snappySlices,
  });
  installCodec(3, {
    compress: compressLz4,
    decompress: decompressLz4,
    decompressInSlices: lz4Slices,
  });
  installCodec(4, {
    ...(zstdCompressSync && {
      compress: (bytes: Uint8Array) => plainBytes(zstdCompressSync(bytes)),
    }),
    ...(zstdDecompressSync
      ? { decompress: ofAllFrames(bounded(zstdDecompressSync)) }
      : { decompress: decompressZstd, decompressInSlices: zstdSlices }),
  });
}

function bounded(decompress: typeof zlib.gunzipSync): Decompress {
  return (bytes, bytesMax) => {
    try {
      return plainBytes(decompress(bytes, { maxOutputLength: Math.max(bytesMax, 1) }));
    } catch (error) {
      const isTooLong = (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
      throw isTooLong ? new TooManyBytes(bytesMax) : error;
    }
  };
}

/**
 * Wraps a decoder so that it reads all frames, because Node's own decoder reads only the first one.
 */
function ofAllFrames(decompress: Decompress): Decompress {
  return (bytes, bytesMax) => {
    let total = 0;
    const contents = zstdFrames(bytes).map((frame) => {
      const content = decompress(frame, bytesMax - total);
      total += content.length;
      return content;
    });
    return joined(contents, total);
  };
}
