/**
 * The frame numbers by which two brokers order the frames of their main and bulk connections
 * (peer.proto, `FrameSequence`). Every frame has them, so they are encoded by hand, as the first
 * field of the header.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { BackwardWriter } from '../../protocol/backward-writer.ts';
import { PREFIX_BYTES } from '../../protocol/peer-frame.ts';
import { Fields, NOT_FAST_PATH } from './raft-decoder.ts';
import { TAGS } from './raft-protobuf-tags.ts';

/** Main frames and bulk frames are numbered separately, from 1. In every field, 0 means none. */
export interface FrameSequence {
  readonly number: number;
  /** A bulk frame keeps this flag when it is resent on the main connection. */
  readonly isBulk: boolean;
  /** The frame of the other kind that must be handled before this one. */
  readonly after: number;
  /** The last main frame that the sender has received. */
  readonly confirmsMain: number;
  /** The last bulk frame that the sender has handled. */
  readonly confirmsBulk: number;
  /** True if bulk bytes have reached the sender since its previous main frame. */
  readonly isBulkMoving: boolean;
}

export function writeSequence(writer: BackwardWriter, sequence: FrameSequence): void {
  const end = writer.length;
  writer.uint(TAGS.sequence.isBulkMoving, Number(sequence.isBulkMoving));
  writer.uint(TAGS.sequence.confirmsBulk, sequence.confirmsBulk);
  writer.uint(TAGS.sequence.confirmsMain, sequence.confirmsMain);
  writer.uint(TAGS.sequence.after, sequence.after);
  writer.uint(TAGS.sequence.isBulk, Number(sequence.isBulk));
  writer.uint(TAGS.sequence.number, sequence.number);
  writer.message(TAGS.frame.sequence, end);
}

/**
 * Returns undefined if the frame has no sequence, and throws MalformedBytes if it is invalid. The
 * header's checksum is verified later, when the frame is decoded.
 */
export function readSequence(frame: Uint8Array): FrameSequence | undefined {
  const fields = new Fields(frame, PREFIX_BYTES);
  if (!fields.isAt(TAGS.frame.sequence)) return undefined;
  try {
    const end = fields.enter(TAGS.frame.sequence);
    const sequence = {
      number: fields.uint(TAGS.sequence.number),
      isBulk: fields.uint(TAGS.sequence.isBulk) !== 0,
      after: fields.uint(TAGS.sequence.after),
      confirmsMain: fields.uint(TAGS.sequence.confirmsMain),
      confirmsBulk: fields.uint(TAGS.sequence.confirmsBulk),
      isBulkMoving: fields.uint(TAGS.sequence.isBulkMoving) !== 0,
    };
    fields.skipRest(end);
    return sequence;
  } catch (error) {
    throw error === NOT_FAST_PATH ? new MalformedBytes('a frame sequence is truncated') : error;
  }
}
