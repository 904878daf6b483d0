/**
 * One frame between brokers: a protobuf header, and behind it the bulk bytes that the header speaks of, as they lie
 * in memory.
 *
 *   [uint32 header length][uint32 crc32c of the header][header][payload ...]
 *
 * The header names offset, length and term of every batch, which the batch's own CRC does not cover; so these are
 * under a checksum on the wire too. All numbers are big-endian.
 */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import { crc32c } from '../base/crc32c.ts';
import { BackwardWriter } from './backward-writer.ts';
import { flotilla } from './generated/peer.js';

const { PeerFrame } = flotilla.peer.v1;

const PREFIX_BYTES = 8;
/** A header has some tens of bytes for each partition, so two brokers never need this much in one turn. */
export const PEER_HEADER_BYTES_MAX = 8 * 1024 * 1024;

export type PeerHeader = flotilla.peer.v1.PeerFrame.$Properties;

export interface SplitFrame {
  readonly header: flotilla.peer.v1.PeerFrame;
  /** A view of the frame behind the header. */
  readonly payload: Uint8Array;
}

const writer = new BackwardWriter();

/**
 * The chunks are the frame; the payloads go out as they are. `writeMessages` writes the field `messages`, the last of
 * them first, in place of that of the header.
 */
export function joinFrame(
  header: PeerHeader | undefined,
  payloads: readonly Uint8Array[],
  writeMessages?: (writer: BackwardWriter) => void,
): Uint8Array[] {
  // What was left half written would lead this frame.
  writer.reset();
  if (header !== undefined) writer.raw(PeerFrame.encode(header).finish());
  writeMessages?.(writer);
  const start = writer.finish(PREFIX_BYTES);
  const view = new DataView(start.buffer, start.byteOffset, PREFIX_BYTES);
  view.setUint32(0, start.length - PREFIX_BYTES);
  view.setUint32(4, crc32c(start.subarray(PREFIX_BYTES)));
  return [start, ...payloads];
}

/** Throws MalformedBytes, whatever the bytes are. */
export function splitFrame(frame: Uint8Array): SplitFrame {
  const { encoded, payload } = openFrame(frame);
  return { header: decodeHeader(encoded), payload };
}

/** Opens a frame and leaves its header to `decodeHeader`. */
export function openFrame(frame: Uint8Array): {
  readonly encoded: Uint8Array;
  readonly payload: Uint8Array;
} {
  const reader = new ByteReader(frame);
  const length = reader.uint32();
  const checksum = reader.uint32();
  if (length > PEER_HEADER_BYTES_MAX) {
    throw new MalformedBytes(`a peer frame with a header of ${length} bytes`);
  }
  const encoded = reader.bytes(length);
  if (crc32c(encoded) !== checksum) {
    throw new MalformedBytes('the header of a peer frame fails its checksum');
  }
  return { encoded, payload: reader.bytes(reader.remaining) };
}

export function decodeHeader(encoded: Uint8Array): flotilla.peer.v1.PeerFrame {
  try {
    return PeerFrame.decode(encoded);
  } catch (error) {
    throw new MalformedBytes(`the header of a peer frame: ${(error as Error).message}`);
  }
}
