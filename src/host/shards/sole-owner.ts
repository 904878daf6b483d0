/**
 * Finds whom a frame of another broker is for, without decoding it. Each shard sends frames of its own, and a partition has the
 * same shard on all brokers with as many threads. So most frames are for one shard, which then does all the work on them.
 */
import type { PartitionId } from '../../model/topic-partition.ts';
import { PREFIX_BYTES } from '../../protocol/peer-frame.ts';
import { TAGS } from '../raft-tags.ts';
import { uuidAt } from '../raft-wire.ts';

const UUID_BYTES = 16;
/** Four bytes of a varint. No size in a header and no partition needs more. */
const SHIFT_MAX = 21;

/**
 * Undefined unless the header has only Raft messages, and all their partitions have the same owner. It checks nothing else, and
 * throws nothing: the owner decodes the frame.
 */
export function soleOwner<Owner>(
  frame: Uint8Array,
  ownerOf: (id: PartitionId) => Owner | undefined,
): Owner | undefined {
  if (frame.length < PREFIX_BYTES || frame[0] !== 0) return undefined;
  const end = PREFIX_BYTES + ((frame[1]! << 16) | (frame[2]! << 8) | frame[3]!);
  if (end > frame.length) return undefined;
  let sole: Owner | undefined;
  for (let at = PREFIX_BYTES; at < end;) {
    const size = frame[at] === TAGS.frame.messages ? varintAt(frame, at + 1) : -1;
    do at += 1;
    while (frame[at]! >= 0x80);
    const tagAt = at + 1;
    const idAt = tagAt + 2;
    const idEnd = idAt + UUID_BYTES;
    at = tagAt + size;
    if (at <= idEnd || at > end) return undefined;
    if (frame[tagAt] !== TAGS.group.topicId || frame[tagAt + 1] !== UUID_BYTES) return undefined;
    const partition = frame[idEnd] === TAGS.group.partition ? varintAt(frame, idEnd + 1) : 0;
    const owner = partition < 0 ? undefined : ownerOf({ topicId: uuidAt(frame, idAt), partition });
    if (owner === undefined || (sole !== undefined && owner !== sole)) return undefined;
    sole = owner;
  }
  return sole;
}

/** -1 if it is too long. */
function varintAt(bytes: Uint8Array, start: number): number {
  let value = 0;
  for (let at = start, shift = 0; at < bytes.length && shift <= SHIFT_MAX; at += 1, shift += 7) {
    value |= (bytes[at]! & 0x7f) << shift;
    if (bytes[at]! < 0x80) return value;
  }
  return -1;
}
