/**
 * Encodes and decodes the heartbeats of idle Raft groups. Their format is described under `Beats`
 * in peer.proto.
 */
import { ByteReader, MalformedBytes } from '../../base/byte-reader.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import { TERM_MAX } from '../../model/ids.ts';
import { position } from '../../model/log-position.ts';
import type { IdleHeartbeat } from './peer-item.ts';
import { bytesOfUuid, decodeTerm, decodeUuid } from './raft-message-codec.ts';

export const IDLE_HEARTBEAT_BYTES = 36;
const TERM_AT = 20;
const OFFSET_AT = 24;
/** The upper 32 bits of the largest safe integer. */
const SAFE_HIGH_MAX = 0x1f_ffff;

export function encodeIdleHeartbeat({ id, term, commitIndex }: IdleHeartbeat): Uint8Array {
  return new ByteWriter(IDLE_HEARTBEAT_BYTES)
    .bytes(bytesOfUuid(id.topicId))
    .uint32(id.partition)
    .uint32(term)
    .int64(commitIndex.nextOffset)
    .uint32(commitIndex.ordinal)
    .finish();
}

/** Decodes one heartbeat from bytes that `checkIdleHeartbeats` has validated. */
export function decodeIdleHeartbeat(beats: Uint8Array, place: number): IdleHeartbeat {
  const at = place * IDLE_HEARTBEAT_BYTES;
  const reader = new ByteReader(beats.subarray(at, at + IDLE_HEARTBEAT_BYTES));
  const id = { topicId: decodeUuid(reader.bytes(16)), partition: reader.uint32() };
  const term = decodeTerm(reader.uint32());
  return { id, term, commitIndex: position(reader.int64(), reader.uint32()) };
}

/**
 * Validates a list of heartbeats, and throws MalformedBytes if any is invalid. It checks the bytes
 * without decoding them, because a list can hold thousands of heartbeats and most of them never
 * need to be decoded.
 */
export function checkIdleHeartbeats(beats: Uint8Array): void {
  if (beats.length % IDLE_HEARTBEAT_BYTES !== 0)
    throw new MalformedBytes('a heartbeat is cut short');
  const view = new DataView(beats.buffer, beats.byteOffset, beats.length);
  for (let at = 0; at < beats.length; at += IDLE_HEARTBEAT_BYTES) {
    if (view.getUint32(at + TERM_AT) > TERM_MAX) throw new MalformedBytes('a term is out of range');
    if (view.getUint32(at + OFFSET_AT) > SAFE_HIGH_MAX)
      throw new MalformedBytes('a heartbeat has an impossible offset');
  }
}

/** True if the heartbeat at index `place` is byte for byte the same in both encoded lists. */
export function isSameHeartbeat(before: DataView, now: DataView, place: number): boolean {
  const start = place * IDLE_HEARTBEAT_BYTES;
  for (let at = start; at < start + IDLE_HEARTBEAT_BYTES; at += 4) {
    if (before.getUint32(at) !== now.getUint32(at)) return false;
  }
  return true;
}

/**
 * True if the encoded list of heartbeats has no heartbeat at index `place`. An unused entry is
 * marked by an all-zero topic id, which no real topic has.
 */
export function isEmptySlot(beats: DataView, place: number): boolean {
  const at = place * IDLE_HEARTBEAT_BYTES;
  return [0, 4, 8, 12].every((offset) => beats.getUint32(at + offset) === 0);
}
