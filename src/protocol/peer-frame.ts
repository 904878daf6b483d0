/**
 * A frame between brokers: a protobuf header, followed by the payloads that it describes, exactly
 * as they are in memory.
 *
 *   [uint32 header length][uint32 crc32c of the header][header][payload ...]
 *
 * The header holds the offset, length and term of every batch. The batch's own CRC does not cover
 * these, so the header has its own checksum. All numbers are big-endian.
 */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import { setUint32 } from '../base/bytes.ts';
import { crc32c } from '../base/crc32c.ts';
import { BackwardWriter } from './backward-writer.ts';
import { flotilla } from './generated/peer.js';

const { PeerFrame } = flotilla.peer.v1;

export const PREFIX_BYTES = 8;
/**
 * The size limit for a frame header. A header takes a few dozen bytes per partition, so the
 * messages sent to one broker in a turn of the event loop never reach this limit.
 */
export const PEER_HEADER_BYTES_MAX = 8 * 1024 * 1024;

export type PeerHeader = flotilla.peer.v1.PeerFrame.$Properties;

export interface SplitFrame {
  readonly header: flotilla.peer.v1.PeerFrame;
  /** A view of the bytes that follow the header. */
  readonly payload: Uint8Array;
}

const writer = new BackwardWriter();

/**
 * Encodes a frame and returns it as a list of chunks. The payloads are not copied.
 *
 * A caller can pass `writeMessages` to encode the header's `messages` field itself. That callback
 * must write the last byte first, as `BackwardWriter` requires.
 */
export function joinFrame(
  header: PeerHeader | undefined,
  payloads: readonly Uint8Array[],
  writeMessages?: (writer: BackwardWriter) => void,
): Uint8Array[] {
  // Reset the writer, because a header that an earlier call left half-written would otherwise end
  // up in this frame.
  writer.reset();
  if (header !== undefined) writer.raw(PeerFrame.encode(header).finish());
  writeMessages?.(writer);
  const start = writer.finish(PREFIX_BYTES);
  setUint32(start, 0, start.length - PREFIX_BYTES);
  setUint32(start, 4, crc32c(start.subarray(PREFIX_BYTES)));
  return [start, ...payloads];
}

/**
 * Splits a frame into its decoded header and its payload. Any invalid input throws MalformedBytes.
 */
export function splitFrame(frame: Uint8Array): SplitFrame {
  const { encoded, payload } = openFrame(frame);
  return { header: decodeHeader(encoded), payload };
}

/** Verifies and splits a frame, but leaves decoding the header to `decodeHeader`. */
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
