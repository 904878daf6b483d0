/**
 * LZ4 frames as Kafka clients write them: with or without content size, checksums and linked
 * blocks. The checksums are not verified, because the batch's CRC covers the same bytes.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { TooManyBytes, withoutPauses, type Slices } from '../compression.ts';
import { copyLiterals, copyMatch } from './copy-bytes.ts';
import { findMatches } from './lz77-match-finder.ts';
import { FrameWalk } from './frame-walk.ts';

const LZ4_MAGIC = 0x184d2204;
const MATCH_BYTES_MIN = 4;

interface Block {
  readonly bytes: Uint8Array;
  readonly isPlain: boolean;
  /** The maximum size of the block after decompression. */
  readonly plainBytesMax: number;
}

/**
 * Decompresses LZ4 frames. The output size is computed first, so that oversized data throws
 * TooManyBytes before the output buffer is allocated.
 */
export function decompressLz4(bytes: Uint8Array, bytesMax: number): Uint8Array {
  return withoutPauses(lz4Slices(bytes, bytesMax));
}

/** A slice is one block, which has at most 4 MiB. */
export function* lz4Slices(bytes: Uint8Array, bytesMax: number): Slices {
  const blocks = [...blocksOf(bytes)];
  let total = 0;
  for (const block of blocks) {
    total += block.isPlain ? block.bytes.length : plainBytesOf(block);
    if (total > bytesMax) throw new TooManyBytes(bytesMax);
  }
  const plain = new Uint8Array(total);
  let at = 0;
  for (const block of blocks) {
    const start = at;
    if (block.isPlain) plain.set(block.bytes, at);
    at = block.isPlain ? at + block.bytes.length : decodeBlock(block.bytes, plain, at);
    yield at - start;
  }
  return plain;
}

/**
 * Computes an upper bound on the decompressed size from the block headers, for libraries that
 * cannot limit their output. It overestimates each frame by at most one block.
 */
export function lz4BytesMax(bytes: Uint8Array): number {
  let total = 0;
  for (const { plainBytesMax } of blocksOf(bytes)) total += plainBytesMax;
  return total;
}

function* blocksOf(bytes: Uint8Array): Generator<Block, void, undefined> {
  const walk = new FrameWalk(bytes);
  while (!walk.isDone) {
    if (walk.uint(4) !== LZ4_MAGIC) throw new MalformedBytes('this is not an LZ4 frame');
    const flags = walk.uint(1);
    const blockBytesMax = 2 ** (8 + 2 * ((walk.uint(1) >> 4) & 7));
    const has = (bit: number): boolean => (flags & (1 << bit)) !== 0;
    // Skip the optional content size, the optional dictionary id, and the header checksum.
    walk.skip((has(3) ? 8 : 0) + (has(0) ? 4 : 0) + 1);
    for (let size = walk.uint(4); size !== 0; size = walk.uint(4)) {
      const isPlain = size >= 0x8000_0000;
      const length = isPlain ? size - 0x8000_0000 : size;
      const start = walk.at;
      walk.skip(length);
      const plainBytesMax = isPlain ? length : blockBytesMax;
      yield { bytes: bytes.subarray(start, start + length), isPlain, plainBytesMax };
      if (has(4)) walk.skip(4);
    }
    if (has(2)) walk.skip(4);
  }
}

/**
 * Iterates over a block's sequences: literals followed by a match. The last sequence of a block has
 * no match.
 */
class Sequences {
  literalsStart = 0;
  literalsEnd = 0;
  distance = 0;
  matchBytes = 0;
  private at = 0;
  private readonly block: Uint8Array;

  constructor(block: Uint8Array) {
    this.block = block;
  }

  next(): boolean {
    const { block } = this;
    if (this.at >= block.length) return false;
    const token = block[this.at]!;
    this.at += 1;
    const literals = this.length(token >> 4);
    this.literalsStart = this.at;
    this.literalsEnd = this.at + literals;
    this.at = this.literalsEnd;
    if (this.at > block.length) throw new MalformedBytes('an LZ4 block is cut off');
    this.matchBytes = 0;
    if (this.at === block.length) return true;
    this.distance = (block[this.at] ?? 0) | ((block[this.at + 1] ?? 0) << 8);
    this.at += 2;
    this.matchBytes = this.length(token & 15) + MATCH_BYTES_MIN;
    if (this.at > block.length) throw new MalformedBytes('an LZ4 block is cut off');
    return true;
  }

  /**
   * Reads an LZ4 length. If its initial value is 15, the following bytes are added to it, up to and
   * including the first byte that is not 255.
   */
  private length(start: number): number {
    if (start < 15) return start;
    let length = start;
    for (let more = 255; more === 255; this.at += 1) {
      more = this.block[this.at] ?? 0;
      length += more;
    }
    return length;
  }
}

function plainBytesOf({ bytes, plainBytesMax }: Block): number {
  const sequences = new Sequences(bytes);
  let total = 0;
  while (sequences.next()) {
    total += sequences.literalsEnd - sequences.literalsStart + sequences.matchBytes;
  }
  if (total > plainBytesMax)
    throw new MalformedBytes('an LZ4 block is larger than its frame allows');
  return total;
}

function decodeBlock(block: Uint8Array, plain: Uint8Array, start: number): number {
  const sequences = new Sequences(block);
  let at = start;
  while (sequences.next()) {
    const { literalsStart, literalsEnd, distance, matchBytes } = sequences;
    at = copyLiterals(block, literalsStart, literalsEnd, plain, at);
    if (matchBytes > 0) at = copyMatch(plain, at, distance, matchBytes);
  }
  return at;
}

/**
 * The LZ4 frame header that this encoder writes. It declares format version 1 and independent
 * blocks of up to 4 MiB. The frame's only checksum is the header checksum, which is the last byte.
 */
const FRAME_HEADER = [0x04, 0x22, 0x4d, 0x18, 0x60, 0x70, 0x73];
const BLOCK_BYTES_MAX = 4 * 1024 * 1024;

export function compressLz4(plain: Uint8Array): Uint8Array {
  const blocks = Math.ceil(plain.length / BLOCK_BYTES_MAX);
  // Allocate for the worst case, in which no block shrinks. Such blocks are stored uncompressed.
  const frame = new Uint8Array(
    FRAME_HEADER.length + 4 + blocks * 4 + plain.length + Math.ceil(plain.length / 255) + 16,
  );
  frame.set(FRAME_HEADER);
  let at = FRAME_HEADER.length;
  for (let from = 0; from < plain.length; from += BLOCK_BYTES_MAX) {
    const block = plain.subarray(from, from + BLOCK_BYTES_MAX);
    let size = encodeBlock(block, frame, at + 4) - at - 4;
    const isPlain = size >= block.length;
    if (isPlain) {
      size = block.length;
      frame.set(block, at + 4);
    }
    new DataView(frame.buffer).setUint32(at, isPlain ? size + 0x8000_0000 : size, true);
    at += 4 + size;
  }
  frame.fill(0, at, at + 4);
  return frame.slice(0, at + 4);
}

/**
 * Compresses `block` into `target`, beginning at index `start`. Returns the index after the last
 * byte written.
 */
function encodeBlock(block: Uint8Array, target: Uint8Array, start: number): number {
  let at = start;
  const writeLength = (length: number): void => {
    let rest = length - 15;
    if (rest < 0) return;
    for (; rest >= 255; rest -= 255) {
      target[at] = 255;
      at += 1;
    }
    target[at] = rest;
    at += 1;
  };
  const writePlain = (from: number, to: number, matchCode: number): void => {
    target[at] = (Math.min(to - from, 15) << 4) | Math.min(matchCode, 15);
    at += 1;
    writeLength(to - from);
    target.set(block.subarray(from, to), at);
    at += to - from;
  };
  const rest = findMatches(
    block,
    0,
    block.length,
    ({ plainStart, start: to, distance, length }) => {
      writePlain(plainStart, to, length - MATCH_BYTES_MIN);
      target[at] = distance;
      target[at + 1] = distance >> 8;
      at += 2;
      writeLength(length - MATCH_BYTES_MIN);
    },
  );
  writePlain(rest, block.length, 0);
  return at;
}
