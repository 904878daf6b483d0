/**
 * Decompresses Zstandard data with the fzstd library. The input is a sequence of frames, whose
 * contents are concatenated. Skippable frames are ignored (RFC 8878, section 3).
 *
 * fzstd cannot limit the size of its output, so this module enforces the limit. It checks the size
 * that a frame declares, or else counts the output block by block.
 */
import { Decompress as FrameReader, decompress } from 'fzstd';
import { MalformedBytes } from '../../base/byte-reader.ts';
import { SLICE_BYTES, TooManyBytes, withoutPauses, type Slices } from '../compression.ts';
import { FrameWalk } from './frame-walk.ts';

const ZSTD_MAGIC = 0xfd2fb528;
const SKIPPABLE_MAGIC = 0x184d2a50;
const BLOCK_BYTES_MAX = 128 * 1024;
/**
 * A frame's window descriptor byte has a five-bit exponent and a three-bit mantissa. With a
 * mantissa of 0, the window size is 2^(exponent + WINDOW_EXPONENT_MIN) bytes.
 */
const WINDOW_EXPONENT_MIN = 10;

interface Frame {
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
  /** The index in `bytes` at which each block ends. */
  readonly blockEnds: readonly number[];
}

export function decompressZstd(bytes: Uint8Array, bytesMax: number): Uint8Array {
  return withoutPauses(zstdSlices(bytes, bytesMax, Infinity));
}

/** A frame that declares up to `wholeBytesMax` is decoded in one slice, which is faster. */
export function* zstdSlices(
  bytes: Uint8Array,
  bytesMax: number,
  wholeBytesMax = 4 * SLICE_BYTES,
): Slices {
  const contents: Uint8Array[] = [];
  let total = 0;
  for (const frame of framesOf(bytes)) {
    const content = yield* contentOf(frame, bytesMax - total, wholeBytesMax);
    contents.push(content);
    total += content.length;
  }
  return joined(contents, total);
}

/**
 * Splits the input into frames. Some decoders need this because they read only the first frame and
 * do not detect a truncated frame.
 */
export function zstdFrames(bytes: Uint8Array): Uint8Array[] {
  return Array.from(framesOf(bytes), (frame) => frame.bytes);
}

/**
 * Returns an upper bound on the decompressed size, which can be twice the real size. Check it
 * before calling a zstd library that cannot limit its output.
 */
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

/**
 * Decompresses one frame. A frame may declare a window of several gigabytes, which fzstd would
 * allocate and then shift for every block. So this first reduces the window to the content size.
 * That is safe, because a back-reference cannot point before the start of the content.
 */
function* contentOf(frame: Frame, bytesMax: number, wholeBytesMax: number): Slices {
  const { windowAt, contentBytes, plainBytesMax } = frame;
  if (contentBytes !== undefined) {
    if (contentBytes > plainBytesMax)
      throw new MalformedBytes('a frame is shorter than its declared size');
    if (contentBytes > bytesMax) throw new TooManyBytes(bytesMax);
  }
  const windowBytes = Math.max(Math.min(contentBytes ?? plainBytesMax, bytesMax), BLOCK_BYTES_MAX);
  let { bytes } = frame;
  if (windowAt !== undefined) {
    bytes = new Uint8Array(bytes);
    const exponent = Math.ceil(Math.log2(windowBytes)) - WINDOW_EXPONENT_MIN;
    if (exponent < bytes[windowAt]! >> 3) bytes[windowAt] = exponent << 3;
  }
  if (contentBytes !== undefined && contentBytes <= wholeBytesMax) {
    const content = decompress(bytes);
    yield Math.max(content.length, BLOCK_BYTES_MAX);
    return content;
  }
  const blocks: Uint8Array[] = [];
  let total = 0;
  const reader = new FrameReader((block) => {
    total += block.length;
    if (total > bytesMax) throw new TooManyBytes(bytesMax);
    blocks.push(block);
  });
  let at = 0;
  for (const end of frame.blockEnds.slice(0, -1)) {
    reader.push(bytes.subarray(at, end));
    at = end;
    // Even a tiny block is expensive, because fzstd shifts its window.
    yield BLOCK_BYTES_MAX;
  }
  reader.push(bytes.subarray(at), true);
  yield BLOCK_BYTES_MAX;
  return joined(blocks, total);
}

function* framesOf(bytes: Uint8Array): Generator<Frame, void, undefined> {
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
  const blockEnds: number[] = [];
  for (let isLast = false; !isLast;) {
    const header = walk.uint(3);
    isLast = (header & 1) !== 0;
    const size = header >> 3;
    const kind = (header >> 1) & 3;
    // Block kind 0 is uncompressed, kind 1 is one byte repeated `size` times, and kind 2 is
    // compressed.
    walk.skip(kind === 1 ? 1 : size);
    plainBytesMax += kind === 2 ? BLOCK_BYTES_MAX : size;
    blockEnds.push(walk.at - start);
  }
  if ((descriptor & 4) !== 0) walk.skip(4);
  return { windowAt, contentBytes, plainBytesMax, blockEnds };
}
