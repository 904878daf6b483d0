/**
 * Finds the frames in Zstandard data without decompressing them. The contents of the frames are
 * concatenated, and skippable frames are ignored (RFC 8878, section 3).
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { FrameWalk } from './frame-walk.ts';

const ZSTD_MAGIC = 0xfd2fb528;
const SKIPPABLE_MAGIC = 0x184d2a50;
export const BLOCK_BYTES_MAX = 128 * 1024;

export interface Frame {
  /** The whole frame, including its magic number. */
  readonly bytes: Uint8Array;
  /**
   * The index of the window descriptor in `bytes`. Undefined for a single-segment frame, which has
   * no window descriptor.
   */
  readonly windowAt: number | undefined;
  /** The decompressed size that the frame declares, or undefined if it declares none. */
  readonly contentBytes: number | undefined;
  /**
   * An upper bound on the decompressed size. It counts every compressed block at the maximum block
   * size. Encoders often write smaller blocks, so the bound can be twice the real size.
   */
  readonly plainBytesMax: number;
}

/** Returns an upper bound on the decompressed size, which can be twice the real size. */
export function zstdBytesMax(bytes: Uint8Array): number {
  let total = 0;
  for (const { plainBytesMax } of framesOf(bytes)) total += plainBytesMax;
  return total;
}

export function joined(parts: readonly Uint8Array[], total: number): Uint8Array {
  if (parts.length === 1) return parts[0]!;
  const whole = new Uint8Array(total);
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

export function* framesOf(bytes: Uint8Array): Generator<Frame, void, undefined> {
  const walk = new FrameWalk(bytes);
  while (!walk.isDone) {
    const start = walk.at;
    const magic = walk.uint(4);
    if ((magic & 0xffff_fff0) >>> 0 === SKIPPABLE_MAGIC) walk.skip(walk.uint(4));
    else if (magic !== ZSTD_MAGIC) throw new MalformedBytes('this is not a Zstandard frame');
    else {
      const frame = frameAt(walk, start);
      yield { ...frame, bytes: bytes.subarray(start, walk.at) };
    }
  }
}

/**
 * Scans one frame and returns its size information. `walk` must be positioned just after the
 * frame's magic number, which is at `start`.
 */
function frameAt(walk: FrameWalk, start: number): Omit<Frame, 'bytes'> {
  const descriptor = walk.uint(1);
  const isSingleSegment = (descriptor & 0x20) !== 0;
  const windowAt = isSingleSegment ? undefined : walk.at - start;
  if (!isSingleSegment) walk.skip(1);
  walk.skip([0, 1, 2, 4][descriptor & 3]!);
  const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][descriptor >> 6]!;
  const named = walk.uint(sizeBytes) + (sizeBytes === 2 ? 256 : 0);
  const contentBytes = sizeBytes === 0 ? undefined : named;
  let plainBytesMax = 0;
  for (let isLast = false; !isLast;) {
    const header = walk.uint(3);
    isLast = (header & 1) !== 0;
    const size = header >> 3;
    const kind = (header >> 1) & 3;
    // Block kind 0 is uncompressed, kind 1 is one byte repeated `size` times, and kind 2 is
    // compressed.
    walk.skip(kind === 1 ? 1 : size);
    plainBytesMax += kind === 2 ? BLOCK_BYTES_MAX : size;
  }
  if ((descriptor & 4) !== 0) walk.skip(4);
  return { windowAt, contentBytes, plainBytesMax };
}
