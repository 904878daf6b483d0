/**
 * Provides gzip and zstd codecs that run on the libuv thread pool, for validation and compaction. They
 * are installed only in a real broker process, because a simulation runs in virtual time and cannot
 * wait for real threads.
 */
import { promisify } from 'node:util';
import * as zlib from 'node:zlib';
import {
  installBackgroundCodec,
  TooManyBytes,
  type BackgroundCodec,
} from '../record/compression.ts';
import { plainBytes } from '../base/bytes.ts';
import { ZSTD_OPTIONS } from './compression-codecs.ts';

type Transform = (bytes: Uint8Array, options: object, done: zlib.CompressCallback) => void;

/**
 * The size of zlib's output chunks. It is large because each chunk costs a round trip to the thread
 * pool.
 */
const CHUNK_BYTES = 64 * 1024;

export function installBackgroundCodecs(): void {
  installBackgroundCodec(1, codecOf(zlib.gzip, zlib.gunzip));
  installBackgroundCodec(4, codecOf(zlib.zstdCompress, zlib.zstdDecompress, ZSTD_OPTIONS));
}

function codecOf(compress: Transform, decompress: Transform, reading = {}): BackgroundCodec {
  const run = async (transform: Transform, bytes: Uint8Array, options: zlib.ZlibOptions = {}) =>
    plainBytes(await promisify(transform)(bytes, { chunkSize: CHUNK_BYTES, ...options }));
  return {
    compress: (bytes) => run(compress, bytes),
    decompress: (bytes, bytesMax) =>
      run(decompress, bytes, { ...reading, maxOutputLength: Math.max(bytesMax, 1) }).catch(
        (error: unknown) => {
          const isTooLong = (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
          throw isTooLong ? new TooManyBytes(bytesMax) : error;
        },
      ),
  };
}
