/**
 * Provides gzip and zstd codecs that run on the libuv thread pool, for validation and compaction. They
 * are installed only in a real broker process, because a simulation runs in virtual time and cannot
 * wait for real threads.
 */
import { promisify } from 'node:util';
import * as zlib from 'node:zlib';
import { joined, zstdFrames } from '../record/codecs/zstd.ts';
import {
  installBackgroundCodec,
  TooManyBytes,
  type BackgroundCodec,
} from '../record/compression.ts';
import { plainBytes } from '../base/bytes.ts';

type Transform = typeof zlib.gunzip;

/**
 * The size of zlib's output chunks. It is large because each chunk costs a round trip to the thread
 * pool.
 */
const CHUNK_BYTES = 64 * 1024;

export function installBackgroundCodecs(): void {
  installBackgroundCodec(1, codecOf(zlib.gzip, zlib.gunzip));
  // Node has had zstd since 22.15.
  const { zstdCompress, zstdDecompress } = zlib as typeof zlib & {
    readonly zstdCompress?: Transform;
    readonly zstdDecompress?: Transform;
  };
  if (zstdCompress === undefined || zstdDecompress === undefined) return;
  const { compress, decompress } = codecOf(zstdCompress, zstdDecompress);
  installBackgroundCodec(4, {
    compress,
    // Decompress frame by frame, because Node's zstd decoder stops after the first frame.
    decompress: async (bytes, bytesMax) => {
      const contents: Uint8Array[] = [];
      let total = 0;
      for (const frame of zstdFrames(bytes)) {
        const content = await decompress(frame, bytesMax - total);
        contents.push(content);
        total += content.length;
      }
      return joined(contents, total);
    },
  });
}

function codecOf(compress: Transform, decompress: Transform): BackgroundCodec {
  const run = async (transform: Transform, bytes: Uint8Array, options: zlib.ZlibOptions = {}) =>
    plainBytes(await promisify(transform)(bytes, { chunkSize: CHUNK_BYTES, ...options }));
  return {
    compress: (bytes) => run(compress, bytes),
    decompress: (bytes, bytesMax) =>
      run(decompress, bytes, { maxOutputLength: Math.max(bytesMax, 1) }).catch((error: unknown) => {
        const isTooLong = (error as NodeJS.ErrnoException).code === 'ERR_BUFFER_TOO_LARGE';
        throw isTooLong ? new TooManyBytes(bytesMax) : error;
      }),
  };
}
