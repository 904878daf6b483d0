/**
 * Installs the codecs with which brokers and commands read compressed batches. They cover all of
 * Kafka's compression types and need no optional package.
 */
import * as zlib from 'node:zlib';
import { compressLz4, decompressLz4, lz4Slices } from '../record/codecs/lz4.ts';
import { compressSnappy, decompressSnappy, snappySlices } from '../record/codecs/snappy.ts';
import { type Decompress, installCodec, TooManyBytes } from '../record/compression.ts';
import { plainBytes } from '../base/bytes.ts';

/** Without this option, zlib ignores a truncated last frame, which clients cannot read. */
export const ZSTD_OPTIONS = { rejectGarbageAfterEnd: true };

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
    compress: (bytes) => plainBytes(zlib.zstdCompressSync(bytes)),
    decompress: bounded(zlib.zstdDecompressSync, ZSTD_OPTIONS),
  });
}

function bounded(
  decompress: (bytes: Uint8Array, options: object) => Buffer,
  options = {},
): Decompress {
  return (bytes, bytesMax) => {
    try {
      return plainBytes(decompress(bytes, { ...options, maxOutputLength: Math.max(bytesMax, 1) }));
    } catch (error) {
      const isTooLong = (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
      throw isTooLong ? new TooManyBytes(bytesMax) : error;
    }
  };
}
