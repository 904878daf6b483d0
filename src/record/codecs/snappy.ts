/**
 * Snappy in Kafka batches. Java, sarama and kafka-python write the snappy-java stream format: a
 * header, then length-prefixed blocks. librdkafka, kafkajs-snappy and @platformatic/kafka write a
 * single unframed block.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { SLICE_BYTES, TooManyBytes, withoutPauses, type Slices } from '../compression.ts';
import { copyLiterals, copyMatch } from './copy-bytes.ts';
import { findMatches } from './lz77-match-finder.ts';

const MAGIC = [0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0x00];
/**
 * The size of the stream header: the magic bytes, the format version, and the oldest compatible
 * version.
 */
const HEADER_BYTES = 16;

export function decompressSnappy(bytes: Uint8Array, bytesMax: number): Uint8Array {
  return withoutPauses(snappySlices(bytes, bytesMax));
}

export function* snappySlices(bytes: Uint8Array, bytesMax: number): Slices {
  const blocks = snappyBlocks(bytes, bytesMax);
  const plain = new Uint8Array(blocks.reduce((sum, block) => sum + plainLengthOf(block).value, 0));
  let at = 0;
  for (const block of blocks) {
    const length = plainLengthOf(block);
    // Use a view of only this block's output, so that a back-reference cannot reach into an earlier
    // block.
    const target = plain.subarray(at, at + length.value);
    const position = { from: length.bytes, to: 0 };
    while (position.from < block.length) yield decodeSlice(block, target, position);
    if (position.from !== block.length || position.to !== target.length) {
      throw new MalformedBytes('a snappy block does not have its declared length');
    }
    at += length.value;
  }
  return plain;
}

/**
 * Splits the input into its compressed blocks. Throws if they declare more than `bytesMax`
 * uncompressed bytes in total.
 */
export function snappyBlocks(bytes: Uint8Array, bytesMax: number): Uint8Array[] {
  const blocks = MAGIC.every((byte, i) => bytes[i] === byte) ? framedBlocks(bytes) : [bytes];
  const total = blocks.reduce((sum, block) => sum + plainLengthOf(block).value, 0);
  if (total > bytesMax) throw new TooManyBytes(bytesMax);
  return blocks;
}

function framedBlocks(bytes: Uint8Array): Uint8Array[] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const blocks: Uint8Array[] = [];
  let at = HEADER_BYTES;
  while (at < bytes.length) {
    const end = bytes.length - at < 4 ? Infinity : at + 4 + view.getUint32(at);
    if (end > bytes.length) throw new MalformedBytes('a snappy block is cut off');
    blocks.push(bytes.subarray(at + 4, end));
    at = end;
  }
  return blocks;
}

/** A block begins with its uncompressed length as a varint. */
function plainLengthOf(block: Uint8Array): { readonly value: number; readonly bytes: number } {
  let value = 0;
  for (let i = 0; i < 5; i += 1) {
    const byte = block[i];
    if (byte === undefined) break;
    value += (byte & 0x7f) * 2 ** (7 * i);
    if (byte < 0x80) return { value, bytes: i + 1 };
  }
  throw new MalformedBytes('a snappy block has no length');
}

/**
 * Decodes the next slice of a block, advances `position`, and returns the number of bytes written.
 *
 * A block is a sequence of literals and matches. Each starts with a tag byte,
 * whose lowest two bits give its type:
 *
 * - 0: a literal. The other six bits hold its length minus 1. The values 60 to 63 mean that the
 * next one to four bytes hold that number instead.
 * - 1: a match of 4 to 11 bytes, with an 11-bit distance.
 * - 2 and 3: a match of 1 to 64 bytes, with a two-byte or four-byte distance respectively.
 */
function decodeSlice(
  block: Uint8Array,
  target: Uint8Array,
  position: { from: number; to: number },
): number {
  let { from, to } = position;
  const start = to;
  while (from < block.length && to - start < SLICE_BYTES) {
    const tag = block[from]!;
    from += 1;
    const kind = tag & 3;
    if (kind === 0) {
      const short = tag >> 2;
      const widthBytes = short < 60 ? 0 : short - 59;
      const length = 1 + (widthBytes === 0 ? short : littleEndian(block, from, widthBytes));
      from += widthBytes;
      to = copyLiterals(block, from, from + length, target, to);
      from += length;
    } else if (kind === 1) {
      const distance = ((tag >> 5) << 8) | (block[from] ?? 0);
      from += 1;
      to = copyMatch(target, to, distance, ((tag >> 2) & 7) + 4);
    } else {
      const widthBytes = kind === 2 ? 2 : 4;
      const distance = littleEndian(block, from, widthBytes);
      from += widthBytes;
      to = copyMatch(target, to, distance, (tag >> 2) + 1);
    }
  }
  position.from = from;
  position.to = to;
  return to - start;
}

/** Bytes beyond the end of the array are read as 0. The caller detects the overrun itself. */
function littleEndian(bytes: Uint8Array, at: number, width: number): number {
  let value = 0;
  for (let i = width - 1; i >= 0; i -= 1) value = value * 256 + (bytes[at + i] ?? 0);
  return value;
}

const MATCH_BYTES_MAX = 64;

/** Writes a single unframed block, which every client can read. */
export function compressSnappy(plain: Uint8Array): Uint8Array {
  const block = new Uint8Array(32 + plain.length + Math.ceil(plain.length / 6));
  let at = 0;
  let length = plain.length;
  for (; length >= 0x80; length >>>= 7, at += 1) block[at] = (length & 0x7f) | 0x80;
  block[at] = length;
  at += 1;
  const writePlain = (from: number, to: number): void => {
    if (to === from) return;
    const last = to - from - 1;
    const widthBytes = last < 60 ? 0 : Math.ceil((32 - Math.clz32(last)) / 8);
    block[at] = (widthBytes === 0 ? last : 59 + widthBytes) << 2;
    at += 1;
    for (let i = 0; i < widthBytes; i += 1, at += 1) block[at] = last >>> (8 * i);
    block.set(plain.subarray(from, to), at);
    at += to - from;
  };
  const rest = findMatches(plain, 0, plain.length, (match) => {
    writePlain(match.plainStart, match.start);
    for (let left = match.length; left > 0; left -= MATCH_BYTES_MAX, at += 3) {
      block[at] = ((Math.min(left, MATCH_BYTES_MAX) - 1) << 2) | 2;
      block[at + 1] = match.distance;
      block[at + 2] = match.distance >> 8;
    }
  });
  writePlain(rest, plain.length);
  return block.slice(0, at);
}
