/**
 * The header that precedes each group of entries in a segment file (see
 * docs/internals/formats/segment.md for the layout). The code calls the group a "run" and its
 * header a "seal". The header is neither replicated nor sent to clients.
 *
 * The header has three purposes:
 * - Its checksum covers the fields that a batch's CRC leaves out (offset, length and term).
 * - It names the partition, so that bytes written to the wrong file are detected.
 * - Its `synced` field (the "durable mark") records how far the log was synced when the write
 * started.
 *
 * `synced` is normally the position at which the write starts, because each write waits for the
 * previous sync. One write can contain several groups. If the earlier groups were already synced to
 * the broker's write-ahead log, `synced` can include them. It never includes the header's own
 * group.
 */
import { setInt64, setUint32 } from '../../base/bytes.ts';
import { crc32c, crc32cOfFew } from '../../base/crc32c.ts';
import { uuidToBytes, uuidToText } from '../../base/kafka-uuid-base64url.ts';
import { term, TERM_MAX, uuid, type Term } from '../../model/ids.ts';
import { position, type Position } from '../../model/log-position.ts';
import type { PartitionId } from '../../model/topic-partition.ts';
import { LogDamage } from '../log.ts';

export const SEAL_BYTES = 80;
/**
 * "FLSG" in ASCII. A record batch cannot be mistaken for this header. A batch starts with its base
 * offset, and an offset that starts with these bytes would exceed `Number.MAX_SAFE_INTEGER`.
 */
export const SEAL_MAGIC = 0x464c5347;
export const SEAL_VERSION = 1;
/**
 * The size of the batch prefix that `headersCrc` covers. The prefix holds the batch's offset,
 * length, term and CRC. The batch's own CRC does not protect the offset, length or term.
 */
export const SEALED_HEADER_BYTES = 21;

export const PARTITION_IDENTITY_BYTES = 20;
const IDENTITY_AT = 8;
const CRC_AT = SEAL_BYTES - 4;
const MARK_OF_JOURNAL = 1;
/**
 * Multiplying the `replica` number by this value shifts it left by one bit. That frees the lowest
 * bit of its header field for the MARK_OF_JOURNAL flag.
 */
const REPLICA_UNIT = 2;
const REPLICAS = 0x7fff;

export interface Seal {
  /** The end position and the term of the last entry before this header. */
  readonly prev: Position;
  readonly prevTerm: Term;
  /** How far the log was synced when this write started (the "durable mark"). */
  readonly synced: Position;
  /**
   * True if `synced` includes entries that had been synced only to the journal, the broker's shared
   * write-ahead log. In that case, `synced` does not prove that this segment file was synced that
   * far.
   */
  readonly isMarkOfJournal?: boolean;
  /**
   * The wall clock time of the write. The time of a segment's first write determines the segment's
   * age.
   */
  readonly writtenMs: number;
  readonly entryCount: number;
  readonly entriesBytes: number;
  /**
   * A checksum over the start of each entry in the group (`SEALED_HEADER_BYTES` bytes per entry).
   * Those bytes contain the batch's offset, length, term and CRC.
   */
  readonly headersCrc: number;
  /**
   * Identifies the replica that wrote these entries, in case the partition later moves off this
   * broker and back (see `sealedReplica`). Only headers in the journal (the shared write-ahead log)
   * have this tag. It is 0 or absent if the replica is unknown.
   */
  readonly replica?: number;
}

/**
 * Returns the nonzero tag that a replica stores with its entries in the journal (the broker's
 * shared write-ahead log).
 *
 * Suppose that a partition moves off this broker and later moves back. The new replica has a higher
 * `generation` (model/replica-generation.ts), so its tag is different. It therefore
 * does not mistake the old replica's journal entries for its own.
 */
export function sealedReplica(generation: number): number {
  return 1 + (generation % REPLICAS);
}

/** Encodes the topic id and partition in the form that all of a partition's files contain. */
export function encodePartitionIdentity(id: PartitionId): Uint8Array {
  const bytes = new Uint8Array(PARTITION_IDENTITY_BYTES);
  bytes.set(uuidToBytes(id.topicId));
  new DataView(bytes.buffer).setUint32(16, id.partition);
  return bytes;
}

export function decodePartitionIdentity(bytes: Uint8Array): PartitionId {
  const partition = new DataView(bytes.buffer, bytes.byteOffset).getUint32(16);
  return { topicId: uuid(uuidToText(bytes.subarray(0, 16))), partition };
}

export function isSameIdentity(a: Uint8Array, b: Uint8Array): boolean {
  for (let i = 0; i < PARTITION_IDENTITY_BYTES; i += 1) if (a[i] !== b[i]) return false;
  return true;
}

/**
 * Encodes a seal (the header of a group of entries) into `target`, starting at index `at`.
 *
 * Passing an index saves the caller from allocating a subarray. That matters because every write to
 * the shared journal encodes one seal per partition.
 */
export function encodeSeal(target: Uint8Array, identity: Uint8Array, seal: Seal, at = 0): void {
  const mark = seal.isMarkOfJournal === true ? MARK_OF_JOURNAL : 0;
  setUint32(target, at, SEAL_MAGIC);
  setUint32(target, at + 4, (SEAL_VERSION << 16) | ((seal.replica ?? 0) * REPLICA_UNIT + mark));
  for (let i = 0; i < PARTITION_IDENTITY_BYTES; i += 1) target[at + IDENTITY_AT + i] = identity[i]!;
  setInt64(target, at + 28, seal.prev.nextOffset);
  setUint32(target, at + 36, seal.prev.ordinal);
  setUint32(target, at + 40, seal.prevTerm);
  setInt64(target, at + 44, seal.synced.nextOffset);
  setUint32(target, at + 52, seal.synced.ordinal);
  setInt64(target, at + 56, seal.writtenMs);
  setUint32(target, at + 64, seal.entryCount);
  setUint32(target, at + 68, seal.entriesBytes);
  setUint32(target, at + 72, seal.headersCrc);
  setUint32(target, at + CRC_AT, crc32cOfFew(target, at, at + CRC_AT));
}

/**
 * Updates `headersCrc` with the header (the first 21 bytes) of the next entry, and returns the new
 * checksum. For the first entry of a group, pass 0.
 */
export function sealHeader(headersCrc: number, entry: Uint8Array): number {
  return crc32cOfFew(entry, 0, SEALED_HEADER_BYTES, headersCrc);
}

/**
 * Decodes the seal (the header of a group of entries) at `at`. If there is no valid one, returns a
 * phrase for an error message, such as "has no seal". Throws LogDamage if the checksum is correct,
 * but the seal belongs to another partition, has a newer format or contains impossible values.
 */
export function decodeSeal(bytes: Uint8Array, at: number, identity: Uint8Array): Seal | string {
  if (bytes.length - at < SEAL_BYTES) return 'is cut off within a seal';
  const view = new DataView(bytes.buffer, bytes.byteOffset + at, SEAL_BYTES);
  if (view.getUint32(0) !== SEAL_MAGIC) return 'has no seal';
  const sealed = bytes.subarray(at, at + CRC_AT);
  if (view.getUint32(CRC_AT) !== crc32c(sealed)) return 'has a seal that fails its checksum';
  // The checksum is valid, so an unknown version means a different format rather than a torn write.
  // It is safe to verify the checksum first, because every format version stores it at the same
  // position.
  const version = view.getUint16(4);
  if (version !== SEAL_VERSION) {
    throw new LogDamage(
      `has segment format ${version}, but this version of Flotilla reads ${SEAL_VERSION}; use a newer version`,
    );
  }
  if (
    !isSameIdentity(
      bytes.subarray(at + IDENTITY_AT, at + IDENTITY_AT + PARTITION_IDENTITY_BYTES),
      identity,
    )
  ) {
    throw new LogDamage('has bytes that belong to another partition');
  }
  return {
    prev: positionAt(view, 28),
    prevTerm: termAt(view, 40),
    synced: positionAt(view, 44),
    isMarkOfJournal: (view.getUint16(6) & MARK_OF_JOURNAL) !== 0,
    writtenMs: getInt64(view, 56),
    entryCount: view.getUint32(64),
    entriesBytes: view.getUint32(68),
    headersCrc: view.getUint32(72),
    replica: Math.floor(view.getUint16(6) / REPLICA_UNIT),
  };
}

/**
 * Reads a log position and validates its offset. A correct checksum is not enough, because it only
 * shows that the bytes are unchanged, not that they were valid when written.
 */
function positionAt(view: DataView, at: number): Position {
  const nextOffset = getInt64(view, at);
  if (!Number.isSafeInteger(nextOffset) || nextOffset < 0) {
    throw new LogDamage('has a seal with an impossible offset');
  }
  return position(nextOffset, view.getUint32(at + 8));
}

function termAt(view: DataView, at: number): Term {
  const value = view.getUint32(at);
  if (value > TERM_MAX) throw new LogDamage('has a seal with an impossible term');
  return term(value);
}

function getInt64(view: DataView, at: number): number {
  return view.getInt32(at) * 0x1_0000_0000 + view.getUint32(at + 4);
}
