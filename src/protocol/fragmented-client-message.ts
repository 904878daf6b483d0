/**
 * A client's message as it arrived, whole or in fragments. Flotilla's clients send the records of a
 * produce request as a separate fragment, so that neither side concatenates megabytes only to split
 * them again (measured: about 0.3 ms per MiB on each side).
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import {
  CORRELATION_ID_TAG,
  decodeClientFrame,
  guarded,
  PRODUCE_TAG,
  readEnvelope,
  RECORDS_TAG,
  type ClientFrame,
  type Envelope,
} from './client-frame.ts';
import { flotilla } from './generated/flotilla.js';
import { Reader } from './protobuf-runtime.js';

const wire = flotilla.v1;

export interface ClientMessage {
  readonly size: number;
  /** Throws MalformedBytes. */
  envelope(): Envelope;
  /** Decodes the whole message. Throws MalformedBytes if the message is invalid. */
  decode(): ClientFrame;
}

export function wholeMessage(bytes: Uint8Array): ClientMessage {
  return {
    size: bytes.length,
    envelope: () => readEnvelope(bytes),
    decode: () => decodeClientFrame(bytes),
  };
}

/**
 * Builds a message from its WebSocket fragments, which may be split anywhere. A produce request
 * that arrives as two fragments, with only its records in the second, is used as it is. In all
 * other cases the fragments are concatenated.
 */
export function messageInPieces(pieces: readonly Uint8Array[]): ClientMessage {
  if (pieces.length !== 2) return wholeMessage(join(pieces));
  const [head, records] = pieces as [Uint8Array, Uint8Array];
  const start = startOfProduce(head, records.length);
  if (start === undefined) return wholeMessage(join(pieces));
  const { correlationId, header } = start;
  return {
    size: head.length + records.length,
    envelope: () => ({ kind: 'produce', correlationId }),
    decode: () =>
      guarded('a request', () => {
        const produce = wire.ProduceRequest.decode(new Reader(header));
        produce.records = records;
        return new wire.ClientFrame({ correlationId, produce });
      }),
  };
}

interface ProduceStart {
  readonly correlationId: number;
  /** The encoded part of the ProduceRequest that precedes its records. */
  readonly header: Uint8Array;
}

/**
 * Parses `head`, the first of a message's two fragments. The message must be a produce request
 * whose second fragment contains exactly its records (`recordBytes` bytes). Returns undefined for
 * any other message.
 */
function startOfProduce(head: Uint8Array, recordBytes: number): ProduceStart | undefined {
  try {
    return guarded('a head', () => readStart(new Reader(head), head, recordBytes));
  } catch (error) {
    if (error instanceof MalformedBytes) return undefined;
    throw error;
  }
}

function readStart(
  reader: Reader,
  head: Uint8Array,
  recordBytes: number,
): ProduceStart | undefined {
  if (reader.tag() !== CORRELATION_ID_TAG) return undefined;
  const correlationId = reader.uint32();
  if (correlationId === 0 || reader.tag() !== PRODUCE_TAG) return undefined;
  const size = reader.size();
  const headerStart = reader.pos;
  if (headerStart + size !== head.length + recordBytes) return undefined;
  while (reader.pos < reader.len) {
    const headerEnd = reader.pos;
    const tag = reader.tag();
    if (tag !== RECORDS_TAG) {
      reader.skipType(tag & 7, 0, tag >>> 3);
      continue;
    }
    if (reader.size() !== recordBytes || reader.pos !== reader.len) return undefined;
    return { correlationId, header: head.subarray(headerStart, headerEnd) };
  }
  return undefined;
}

function join(pieces: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(pieces.reduce((sum, piece) => sum + piece.length, 0));
  let at = 0;
  for (const piece of pieces) {
    joined.set(piece, at);
    at += piece.length;
  }
  return joined;
}
