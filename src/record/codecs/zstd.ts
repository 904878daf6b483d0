/**
 * Decompresses Zstandard data in browsers, with the fzstd library. It cannot limit the size of its
 * output, so this module checks the size that a frame declares, or else counts the output block by
 * block.
 */
import { Decompress as FrameReader, decompress } from 'fzstd';
import { MalformedBytes } from '../../base/byte-reader.ts';
import { TooManyBytes } from '../compression.ts';
import { BLOCK_BYTES_MAX, type Frame, framesOf, joined } from './zstd-frames.ts';

/**
 * A frame's window descriptor byte has a five-bit exponent and a three-bit mantissa. With a
 * mantissa of 0, the window size is 2^(exponent + WINDOW_EXPONENT_MIN) bytes.
 */
const WINDOW_EXPONENT_MIN = 10;

export function decompressZstd(bytes: Uint8Array, bytesMax: number): Uint8Array {
  const contents: Uint8Array[] = [];
  let total = 0;
  for (const frame of framesOf(bytes)) {
    const content = contentOf(frame, bytesMax - total);
    contents.push(content);
    total += content.length;
  }
  return joined(contents, total);
}

/**
 * Decompresses one frame. A frame may declare a window of several gigabytes, which fzstd would
 * allocate and then shift for every block. So this first reduces the window to the content size.
 * That is safe, because a back-reference cannot point before the start of the content.
 */
function contentOf(frame: Frame, bytesMax: number): Uint8Array {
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
  if (contentBytes !== undefined) return decompress(bytes);
  const blocks: Uint8Array[] = [];
  let total = 0;
  const reader = new FrameReader((block) => {
    total += block.length;
    if (total > bytesMax) throw new TooManyBytes(bytesMax);
    blocks.push(block);
  });
  reader.push(bytes, true);
  return joined(blocks, total);
}
