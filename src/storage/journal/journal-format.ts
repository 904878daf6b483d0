/**
 * The format of a journal file (the byte layouts are in docs/internals/formats/journal.md). A file
 * is a sequence of frames, one per write. A frame contains groups of log entries (runs), in the
 * same format as in segments, and truncation records (cuts). A cut invalidates the partition's
 * journal entries after its position.
 */
import { setInt64, setUint32 } from '../../base/bytes.ts';
import { crc32c, crc32cOfFew } from '../../base/crc32c.ts';
import type { Term } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { position, type Position } from '../../model/log-position.ts';
import { LogDamage } from '../log.ts';
import { entryIsIntact, openRun } from '../segments/read-segment-blocks.ts';
import { StorageRefused } from '../unusable-directory-error.ts';
import {
  decodeSeal,
  PARTITION_IDENTITY_BYTES,
  SEAL_BYTES,
  SEAL_MAGIC,
} from '../segments/segment-block-header.ts';

export const FRAME_HEADER_BYTES = 32;
/** "FLJF" in ASCII. */
const FRAME_MAGIC = 0x464c4a46;
export const FRAME_MAGIC_BYTES = [0x46, 0x4c, 0x4a, 0x46] as const;
/** "FLJC" in ASCII, the magic number of a truncation record (cut). */
const CUT_MAGIC = 0x464c4a43;
const VERSION = 1;
const CUT_BYTES = 44;
export const CRC_BYTES = 4;
/**
 * Each frame header has a 16-bit count of the frames that recovery still needs. For example, 3
 * means this frame and the two before it. This constant is the largest count that fits.
 */
const NEEDED_MAX = 0xffff;
const SEAL_IDENTITY_AT = 8;
const CUT_IDENTITY_AT = 8;

/**
 * A random value that is chosen for each journal file and stored in its frame headers. It prevents
 * bytes inside a record from being mistaken for a frame header.
 */
export type JournalSalt = number;

export interface FrameHeader {
  /** The frame number, which continues across files. */
  readonly sequence: number;
  readonly salt: JournalSalt;
  /**
   * The sequence number of the oldest frame whose entries were still needed for crash recovery when
   * this frame was written. It is at most `sequence`. If it is undefined, recovery must assume that
   * it needs all earlier frames.
   */
  readonly needed: number | undefined;
  /** The size of the frame, excluding its header. */
  readonly bytes: number;
  /**
   * The checksum over the frame's items (see `crcOfItems`). It is 0 in frames from a version that
   * did not write it.
   */
  readonly itemsCrc: number;
}

/** Writes the header to the start of `target`, and returns `target`. */
export function encodeFrameHeader(
  frame: FrameHeader,
  target: Uint8Array = new Uint8Array(FRAME_HEADER_BYTES),
): Uint8Array {
  const { sequence, salt, needed, bytes, itemsCrc } = frame;
  const neededCount = needed === undefined ? 0 : sequence - needed + 1;
  setUint32(target, 0, FRAME_MAGIC);
  setUint32(target, 4, (VERSION << 16) | (neededCount > NEEDED_MAX ? 0 : neededCount));
  setInt64(target, 8, sequence);
  setUint32(target, 16, salt);
  setUint32(target, 20, bytes);
  setUint32(target, 24, itemsCrc);
  setUint32(target, 28, crc32cOfFew(target, 0, 28));
  return target;
}

/**
 * Returns undefined if no complete header starts at `at`. Throws StorageRefused if a newer version
 * wrote it.
 */
export function decodeFrameHeader(file: Uint8Array, at: number): FrameHeader | undefined {
  if (file.length - at < FRAME_HEADER_BYTES) return undefined;
  const view = new DataView(file.buffer, file.byteOffset + at, FRAME_HEADER_BYTES);
  if (view.getUint32(0) !== FRAME_MAGIC) return undefined;
  if (view.getUint32(28) !== crc32c(file.subarray(at, at + 28))) return undefined;
  const version = view.getUint16(4);
  if (version !== VERSION) {
    throw new StorageRefused(
      `The journal has format version ${version}, but this version of Flotilla reads ${VERSION}; start a newer version.`,
    );
  }
  const sequence = view.getUint32(8) * 0x1_0000_0000 + view.getUint32(12);
  const neededCount = view.getUint16(6);
  return {
    sequence,
    needed: neededCount === 0 ? undefined : sequence - neededCount + 1,
    salt: view.getUint32(16),
    bytes: view.getUint32(20),
    itemsCrc: view.getUint32(24),
  };
}

/**
 * Computes the checksum of a whole journal write by combining the checksums of its items (groups of
 * log entries, and truncation records).
 *
 * The combined checksum detects torn writes. Journal files are reused, so a torn write can leave an
 * old item in the place of a new one, and the old item's own checksum would still be valid.
 *
 * For a group of entries, only the header's checksum is used, because the header already protects
 * the entries. Reading the entries too would cost up to thirty times as much.
 */
export function crcOfItems(chunks: readonly Uint8Array[]): number {
  const checksums = new Checksums(chunks.length);
  for (const chunk of chunks) if (isSealOrCut(chunk)) checksums.take(chunk, chunk.length);
  return checksums.crc;
}

/**
 * Whether the chunk is the header of a group of log entries (a seal) or a truncation record (a
 * cut). Both start with a magic number. A log entry is never mistaken for them: it starts with its
 * base offset, and no valid offset is large enough to match a magic number.
 */
export function isSealOrCut(chunk: Uint8Array): boolean {
  const magic = (chunk[0]! << 24) | (chunk[1]! << 16) | (chunk[2]! << 8) | chunk[3]!;
  return magic === SEAL_MAGIC || magic === CUT_MAGIC;
}

class Checksums {
  private readonly bytes: Uint8Array;
  private length = 0;

  constructor(count: number) {
    this.bytes = new Uint8Array(count * CRC_BYTES);
  }

  /** Collects the checksum that is stored in the four bytes before `end`. */
  take(bytes: Uint8Array, end: number): void {
    for (let at = end - CRC_BYTES; at < end; at += 1) this.bytes[this.length++] = bytes[at]!;
  }

  get crc(): number {
    return crc32c(this.bytes.subarray(0, this.length));
  }
}

export function encodeCut(identity: Uint8Array, to: Position): Uint8Array {
  const cut = new Uint8Array(CUT_BYTES);
  const view = new DataView(cut.buffer);
  view.setUint32(0, CUT_MAGIC);
  view.setUint16(4, VERSION);
  cut.set(identity, CUT_IDENTITY_AT);
  view.setUint32(28, Math.floor(to.nextOffset / 0x1_0000_0000));
  view.setUint32(32, to.nextOffset >>> 0);
  view.setUint32(36, to.ordinal);
  view.setUint32(40, crc32c(cut.subarray(0, 40)));
  return cut;
}

export type JournalItem =
  | {
      readonly kind: 'run';
      readonly identity: Uint8Array;
      readonly prevTerm: Term;
      readonly replica: number;
      readonly entries: readonly LogEntry[];
    }
  | { readonly kind: 'cut'; readonly identity: Uint8Array; readonly to: Position };

/** Reads and verifies the content of a frame, without its header. Throws LogDamage if anything in it is wrong. */
export function decodeItems({ itemsCrc }: FrameHeader, frame: Uint8Array): JournalItem[] {
  const items: JournalItem[] = [];
  const checksums = new Checksums(Math.floor(frame.length / CUT_BYTES));
  const view = new DataView(frame.buffer, frame.byteOffset, frame.length);
  for (let at = 0; at < frame.length;) {
    if (frame.length - at < CUT_BYTES) throw new LogDamage('is cut off within a frame');
    const magic = view.getUint32(at);
    if (magic === CUT_MAGIC) {
      items.push(decodeCut(frame.subarray(at, at + CUT_BYTES)));
      at += CUT_BYTES;
      checksums.take(frame, at);
    } else if (magic === SEAL_MAGIC) {
      const { item, bytes } = decodeRun(frame, at);
      items.push(item);
      checksums.take(frame, at + SEAL_BYTES);
      at += bytes;
    } else {
      throw new LogDamage('has a frame with an unknown item');
    }
  }
  if (itemsCrc !== 0 && itemsCrc !== checksums.crc) {
    throw new LogDamage('has a frame with items from another frame');
  }
  return items;
}

function decodeCut(bytes: Uint8Array): JournalItem {
  const view = new DataView(bytes.buffer, bytes.byteOffset, CUT_BYTES);
  if (view.getUint32(40) !== crc32c(bytes.subarray(0, 40))) {
    throw new LogDamage('has a cut that fails its checksum');
  }
  const nextOffset = view.getUint32(28) * 0x1_0000_0000 + view.getUint32(32);
  return {
    kind: 'cut',
    identity: bytes.slice(CUT_IDENTITY_AT, CUT_IDENTITY_AT + PARTITION_IDENTITY_BYTES),
    to: position(nextOffset, view.getUint32(36)),
  };
}

function decodeRun(
  frame: Uint8Array,
  at: number,
): { readonly item: JournalItem; readonly bytes: number } {
  const identityAt = at + SEAL_IDENTITY_AT;
  const identity = frame.slice(identityAt, identityAt + PARTITION_IDENTITY_BYTES);
  const seal = decodeSeal(frame, at, identity);
  if (typeof seal === 'string') throw new LogDamage(seal);
  const end = at + SEAL_BYTES + seal.entriesBytes;
  if (end > frame.length) throw new LogDamage('has a run that is longer than its frame');
  const bytes = frame.subarray(at + SEAL_BYTES, end);
  const entries = openRun({ seal, filePosition: at, bytes });
  if (entries.length === 0) throw new LogDamage('has a run without entries');
  if (!entries.every(entryIsIntact)) throw new LogDamage('has a batch that fails its checksum');
  return {
    item: { kind: 'run', identity, prevTerm: seal.prevTerm, replica: seal.replica ?? 0, entries },
    bytes: end - at,
  };
}
