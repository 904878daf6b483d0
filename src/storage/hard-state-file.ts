/**
 * Encodes and decodes the file that stores the Raft hard state (see
 * docs/internals/formats/files.md). The file has a header, a sync mark, and blocks of data. It is
 * padded with zeros to the size given in the header, so truncation can be detected.
 *
 * The sync mark records how far the blocks are durable. It is updated after each block is synced,
 * without an extra sync of its own.
 *
 * An invalid block within that durable range is corruption. An invalid block beyond it is treated
 * as a torn write. The mark has its own disk page, so it is not lost together with a block.
 */
import { ByteReader } from '../base/byte-reader.ts';
import { ByteWriter } from '../base/byte-writer.ts';
import { crc32c } from '../base/crc32c.ts';
import { uuidToBytes, uuidToText } from '../base/kafka-uuid-base64url.ts';
import { nodeId, NODE_ID_MAX, term, TERM_MAX, uuid } from '../model/ids.ts';
import type { HardState } from '../model/log-entry.ts';
import { partitionKey, type PartitionKey } from '../model/topic-partition.ts';
import { StorageDamaged, StorageRefused } from './unusable-directory-error.ts';

const FILE_MAGIC = 0x464c4853; // "FLHS"
const BLOCK_MAGIC = 0x464c4842; // "FLHB"
const SYNC_MARK_MAGIC = 0x464c4856; // "FLHV"
const VERSION = 1;
export const HEADER_BYTES = 16;
/**
 * The file position of the sync mark, which records how far the blocks are durable. The header, the
 * sync mark and the blocks are on different pages, because disks lose whole sectors and file
 * systems lose whole pages.
 */
export const SYNC_MARK_AT = 4096;
const SYNC_MARK_BYTES = 12;
/**
 * The file position of the first block. The only data between the header and this position is the
 * sync mark, which records how far the blocks are durable.
 */
export const BLOCKS_AT = 8192;
const BLOCK_HEAD_BYTES = 12;
const ROW_BYTES = 29;
const CRC_BYTES = 4;
const BLOCK_BYTES_MIN = BLOCK_HEAD_BYTES + CRC_BYTES;
const CAPACITY_MIN = 64 * 1024;

const HAS_NO_VOTE = 0;
const HAS_VOTE = 1;
const FORGOTTEN = 2;

/** A partition and its Raft hard state. The state is undefined if the partition was deleted. */
export type HardStateRow = readonly [PartitionKey, HardState | undefined];

export function encodeHardStateBlock(rows: readonly HardStateRow[], at: number): Uint8Array {
  const block = new ByteWriter(BLOCK_HEAD_BYTES + rows.length * ROW_BYTES + CRC_BYTES);
  block.uint32(BLOCK_MAGIC).uint32(at).uint32(rows.length);
  for (const [key, state] of rows) {
    const [topicId, partition] = key.split(':');
    const isVoteGiven = state?.votedFor !== undefined;
    const flag = state === undefined ? FORGOTTEN : isVoteGiven ? HAS_VOTE : HAS_NO_VOTE;
    block.bytes(uuidToBytes(topicId!)).uint32(Number(partition)).uint8(flag);
    block.uint32(state?.currentTerm ?? 0).uint32(state?.votedFor ?? 0);
  }
  block.uint32(crc32c(block.written()));
  return block.finish();
}

/** Encodes the sync mark, which records that every block before `end` is durable. */
export function encodeSyncMark(end: number): Uint8Array {
  const syncMark = new ByteWriter(SYNC_MARK_BYTES).uint32(SYNC_MARK_MAGIC).uint32(end);
  return syncMark.uint32(crc32c(syncMark.written())).finish();
}

/**
 * Encodes a new hard state file that contains `rows`, all marked as durable. Returns the file's
 * bytes, and the position (`end`) at which to write the next block.
 */
export function encodeHardStateFile(rows: readonly HardStateRow[]): {
  readonly bytes: Uint8Array;
  readonly end: number;
} {
  const block = encodeHardStateBlock(rows, BLOCKS_AT);
  const end = BLOCKS_AT + block.length;
  const capacity = Math.max(CAPACITY_MIN, Math.ceil((end * 4) / 4096) * 4096);
  const header = new ByteWriter(HEADER_BYTES);
  header.uint32(FILE_MAGIC).uint16(VERSION).uint16(0).uint32(capacity);
  header.uint32(crc32c(header.written()));
  const bytes = new Uint8Array(capacity);
  bytes.set(header.finish(), 0);
  bytes.set(encodeSyncMark(end), SYNC_MARK_AT);
  bytes.set(block, BLOCKS_AT);
  return { bytes, end };
}

export interface DecodedHardState {
  readonly states: Map<PartitionKey, HardState>;
  /**
   * The number of nonzero bytes after the last valid block. They are left over from a write that a
   * crash interrupted.
   */
  readonly tornBytes: number;
}

/** Throws StorageRefused if anything that was durable is damaged. */
export function decodeHardStateFile(bytes: Uint8Array, path: string): DecodedHardState {
  checkHeader(bytes, path);
  const states = new Map<PartitionKey, HardState>();
  let at = BLOCKS_AT;
  for (;;) {
    const block = readBlock(bytes, at);
    if (block === undefined) break;
    for (const [key, state] of block.rows) {
      if (state === undefined) states.delete(key);
      else states.set(key, state);
    }
    at += block.size;
  }
  // The valid blocks end at `at`. Normally, only padding or an interrupted write follows. But in
  // three cases a block that was durable is missing, so the file is damaged:
  //
  // - There is no valid block at all. The first block was synced before the file was renamed into
  // place.
  // - The sync mark says that the file is durable beyond `at`.
  // - Another valid block follows later in the file.
  const isShort = at === BLOCKS_AT || at < confirmedEnd(bytes) || hasBlockAfter(bytes, at);
  if (isShort) throw damaged(path, `at byte ${at}`);
  let end = bytes.length;
  while (end > at && bytes[end - 1] === 0) end -= 1;
  return { states, tornBytes: end - at };
}

/**
 * Returns the byte ranges of the valid blocks, in order. The simulator uses them to choose which
 * blocks to corrupt.
 */
export function blockPositions(bytes: Uint8Array): { readonly at: number; readonly end: number }[] {
  const places: { at: number; end: number }[] = [];
  for (let at = BLOCKS_AT; ;) {
    const block = readBlock(bytes, at);
    if (block === undefined) return places;
    places.push({ at, end: at + block.size });
    at += block.size;
  }
}

function checkHeader(bytes: Uint8Array, path: string): void {
  if (bytes.length < HEADER_BYTES) throw damaged(path, 'it is cut off');
  const header = new ByteReader(bytes.subarray(0, HEADER_BYTES));
  const magic = header.uint32();
  const version = header.uint16();
  header.uint16();
  const capacity = header.uint32();
  if (magic !== FILE_MAGIC || header.uint32() !== crc32c(bytes.subarray(0, 12))) {
    throw damaged(path, 'its header is not valid');
  }
  if (version !== VERSION) {
    throw new StorageRefused(
      `${path} has format version ${version}, but this version of Flotilla reads ${VERSION}; start a newer version.`,
    );
  }
  if (capacity !== bytes.length || capacity < CAPACITY_MIN) {
    throw damaged(path, `it has ${bytes.length} bytes instead of ${capacity}`);
  }
}

function readBlock(
  bytes: Uint8Array,
  at: number,
): { rows: HardStateRow[]; size: number } | undefined {
  if (bytes.length - at < BLOCK_BYTES_MIN) return undefined;
  const reader = new ByteReader(bytes.subarray(at));
  if (reader.uint32() !== BLOCK_MAGIC || reader.uint32() !== at) return undefined;
  const count = reader.uint32();
  const size = BLOCK_BYTES_MIN + count * ROW_BYTES;
  if (size > bytes.length - at) return undefined;
  const crc = new ByteReader(bytes.subarray(at + size - CRC_BYTES)).uint32();
  if (crc !== crc32c(bytes.subarray(at, at + size - CRC_BYTES))) return undefined;
  const rows: HardStateRow[] = [];
  for (let i = 0; i < count; i += 1) {
    const row = readRow(reader);
    if (row === undefined) return undefined;
    rows.push(row);
  }
  return { rows, size };
}

function readRow(reader: ByteReader): HardStateRow | undefined {
  const topicId = uuid(uuidToText(reader.bytes(16)));
  const key = partitionKey({ topicId, partition: reader.uint32() });
  const flag = reader.uint8();
  const currentTerm = reader.uint32();
  const votedFor = reader.uint32();
  if (flag > FORGOTTEN || currentTerm > TERM_MAX || votedFor > NODE_ID_MAX) return undefined;
  if (flag === FORGOTTEN) return [key, undefined];
  return [
    key,
    { currentTerm: term(currentTerm), votedFor: flag === HAS_VOTE ? nodeId(votedFor) : undefined },
  ];
}

/**
 * Reads the sync mark, the field that records how far the file's blocks are durable. Returns 0 if
 * the field is invalid, because the write that updated it may have been torn.
 */
function confirmedEnd(bytes: Uint8Array): number {
  const reader = new ByteReader(bytes.subarray(SYNC_MARK_AT, SYNC_MARK_AT + SYNC_MARK_BYTES));
  const isSyncMark = reader.uint32() === SYNC_MARK_MAGIC;
  const end = reader.uint32();
  const crc = crc32c(bytes.subarray(SYNC_MARK_AT, SYNC_MARK_AT + SYNC_MARK_BYTES - CRC_BYTES));
  return isSyncMark && reader.uint32() === crc ? end : 0;
}

/**
 * Whether there is a valid block after `from`. A block is written only when everything before it is durable, so a gap
 * before a valid block is damage.
 */
function hasBlockAfter(bytes: Uint8Array, from: number): boolean {
  const first = BLOCK_MAGIC >>> 24;
  for (let at = bytes.indexOf(first, from + 1); at >= 0; at = bytes.indexOf(first, at + 1)) {
    if (readBlock(bytes, at) !== undefined) return true;
  }
  return false;
}

function damaged(path: string, what: string): StorageRefused {
  return new StorageDamaged(
    `${path} is damaged (${what}), so this broker no longer knows its votes and must not take part`,
    path.slice(0, path.lastIndexOf('/')),
  );
}
