/**
 * Encodes and decodes the frames of `flotilla.v1` (flotilla.proto). An incoming frame is read in
 * two steps, starting with the envelope, which identifies the request. That way an error in the
 * body can be reported under its correlation id, and a large frame is decoded only if its request
 * kind may be that large.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import { flotilla } from './generated/flotilla.js';
import { Reader, Writer } from './protobuf-runtime.js';

const { ClientFrame, ProduceRequest, FetchResponse, ServerFrame, SubscribedRecords } = flotilla.v1;

export type ClientFrame = flotilla.v1.ClientFrame;
export type ServerFrame = flotilla.v1.ServerFrame;
export type Request = Omit<flotilla.v1.ClientFrame.$Properties, 'correlationId' | 'request'>;
export type Response = Omit<flotilla.v1.ServerFrame.$Properties, 'correlationId' | 'response'>;

export const SUBPROTOCOL = 'flotilla.v1';
/** The only protocol version so far. Within `flotilla.v1`, fields are added but never changed. */
export const PROTOCOL_VERSION = 1;

/**
 * The kinds of request, in the order of their protobuf field numbers, starting at 2. A response has
 * the same field number as its request.
 */
export const REQUEST_KINDS = [
  'hello',
  'describeCluster',
  'describeTopics',
  'produce',
  'fetch',
  'listOffsets',
  'createTopic',
  'deleteTopic',
  'addPartitions',
  'describeTopicConfig',
  'alterTopicConfig',
  'describePartition',
  'transferLeadership',
  'clusterHealth',
  'initProducerId',
  'subscribe',
  'addCredit',
  'unsubscribe',
  'group',
  'findCoordinator',
  'administer',
  'authenticate',
  'watch',
  'unwatch',
  'transaction',
  'share',
] as const satisfies readonly (keyof Request)[];

export type RequestKind = (typeof REQUEST_KINDS)[number];

const FIRST_KIND_NUMBER = 2;
const WIRE_VARINT = 0;
const WIRE_BYTES = 2;
export const CORRELATION_ID_TAG = (1 << 3) | WIRE_VARINT;
export const PRODUCE_TAG = tagOf('produce');
const SUBSCRIBED_RECORDS_TAG = (40 << 3) | WIRE_BYTES;
/**
 * The protobuf tag of the `records` field, which is field 15 of every message that carries records.
 */
export const RECORDS_TAG = (15 << 3) | WIRE_BYTES;

function tagOf(kind: RequestKind): number {
  return ((REQUEST_KINDS.indexOf(kind) + FIRST_KIND_NUMBER) << 3) | WIRE_BYTES;
}

export type Envelope =
  | { readonly kind: RequestKind; readonly correlationId: number }
  /**
   * A well-formed frame that is rejected because it has no request, several requests, or a request
   * of an unknown kind.
   */
  | { readonly kind: 'refused'; readonly correlationId: number; readonly why: RejectedFrame };

export type RejectedFrame = 'no-request' | 'many-requests' | 'unknown-request';

/**
 * Scans the top-level fields of a ClientFrame without decoding them. Throws MalformedBytes if the
 * fields cannot be scanned or there is no correlation id, because no response is possible then.
 */
export function readEnvelope(frame: Uint8Array): Envelope {
  return guarded('a frame', () => {
    const reader = new Reader(frame);
    let correlationId = 0;
    const requests: number[] = [];
    while (reader.pos < reader.len) {
      const tag = reader.tag();
      const number = tag >>> 3;
      if (tag === CORRELATION_ID_TAG) {
        correlationId = reader.uint32();
        continue;
      }
      reader.skipType(tag & 7, 0, number);
      // Collect at most two requests. A second request is enough to reject the frame, and a hostile
      // frame could contain millions.
      if (requests.length < 2) requests.push((tag & 7) === WIRE_BYTES ? number : 0);
    }
    if (correlationId === 0) throw new MalformedBytes('a frame without correlation id');
    if (requests.length === 0) return { kind: 'refused', correlationId, why: 'no-request' };
    if (requests.length > 1) return { kind: 'refused', correlationId, why: 'many-requests' };
    const kind = REQUEST_KINDS[requests[0]! - FIRST_KIND_NUMBER];
    if (kind === undefined) return { kind: 'refused', correlationId, why: 'unknown-request' };
    return { kind, correlationId };
  });
}

/**
 * Decodes a request frame, or throws MalformedBytes. Fields of the protobuf type `bytes` share
 * memory with `frame`.
 */
export function decodeClientFrame(frame: Uint8Array): ClientFrame {
  return guarded('a request', () => ClientFrame.decode(new Reader(frame)));
}

export function decodeServerFrame(frame: Uint8Array): ServerFrame {
  return guarded('a response', () => ServerFrame.decode(new Reader(frame)));
}

/**
 * Returns the total size of a response that carries records, given only the first bytes of that
 * response. Returns 0 if those bytes do not include the size.
 */
export function announcedBytes(start: Uint8Array): number {
  const reader = new Reader(start);
  try {
    if (reader.uint32() !== CORRELATION_ID_TAG) return 0;
    reader.uint32();
    reader.uint32();
    const bytes = reader.uint32();
    return reader.pos + bytes;
  } catch {
    return 0;
  }
}

export function encodeRequest(correlationId: number, request: Request): Uint8Array[] {
  const { produce } = request;
  const records = produce?.records;
  if (produce && records && records.length >= CHUNK_BYTES_MIN) {
    const header = encoded(() => ProduceRequest.encode({ ...produce, records: null }, writer));
    return withRecords({ correlationId, tag: PRODUCE_TAG, header }, [records]);
  }
  const frame = Object.assign({ correlationId }, request);
  return [encoded(() => ClientFrame.encode(frame, writer))];
}

export function encodeResponse(correlationId: number, response: Response): Uint8Array[] {
  const frame = Object.assign({ correlationId }, response);
  return [encoded(() => ServerFrame.encode(frame, writer))];
}

export type FetchHeader = Omit<flotilla.v1.FetchResponse.$Properties, 'records'>;

/** Encodes a fetch response. The batches become separate chunks, so they are not copied. */
export function encodeFetchResponse(
  correlationId: number,
  fetch: FetchHeader,
  batches: readonly Uint8Array[],
): Uint8Array[] {
  const header = encoded(() => FetchResponse.encode(fetch, writer));
  return withRecords({ correlationId, tag: tagOf('fetch'), header }, batches);
}

export type SubscribedRecordsHeader = Omit<flotilla.v1.SubscribedRecords.$Properties, 'records'>;

/**
 * Returns a function that encodes the frame that pushes these batches to one subscriber. The frame
 * has the same layout as a fetch response. The header is encoded only once, and the batches are not
 * copied for each subscriber.
 */
export function subscribedRecordsEncoder(
  pushed: SubscribedRecordsHeader,
  batches: readonly Uint8Array[],
): (subscription: number) => Uint8Array[] {
  const header = encoded(() => SubscribedRecords.encode(pushed, writer));
  return (correlationId) =>
    withRecords({ correlationId, tag: SUBSCRIBED_RECORDS_TAG, header }, batches);
}

interface FrameStart {
  readonly correlationId: number;
  readonly tag: number;
  /**
   * All fields of the protobuf message except `records`, already encoded. The `records` field is
   * written after them.
   */
  readonly header: Uint8Array;
}

/**
 * Encodes a frame without copying its records, which are returned as separate chunks after the
 * header. The bytes are the same as those that the generated protobuf code would write.
 *
 * Encoding the header takes 0.7 microseconds. Copying 64 KiB of records would take 48 microseconds.
 */
function withRecords(start: FrameStart, records: readonly Uint8Array[]): Uint8Array[] {
  const size = records.reduce((sum, chunk) => sum + chunk.length, 0);
  const recordsTag = encoded(() => writer.uint32(RECORDS_TAG).uint32(size));
  const prefix = encoded(() =>
    writer
      .uint32(CORRELATION_ID_TAG)
      .uint32(start.correlationId)
      .uint32(start.tag)
      .uint32(start.header.length + recordsTag.length + size)
      .raw(start.header)
      .raw(recordsTag),
  );
  return [prefix, ...records];
}

/**
 * Records smaller than this are copied into the frame, which is cheaper than sending a separate
 * chunk.
 */
const CHUNK_BYTES_MIN = 8 * 1024;
const WRITER_BYTES_KEPT = 64 * 1024;

/**
 * One protobuf writer is shared by all frames. Its buffer is reused, so each frame needs only one
 * allocation, for the finished bytes.
 */
let writer = Writer.create();

function encoded(write: () => unknown): Uint8Array {
  writer.reset();
  try {
    write();
  } catch (error) {
    // Discard the writer. Otherwise the half-written message would end up at the start of the next
    // frame, and the broker would close the connection.
    writer = Writer.create();
    throw error;
  }
  const bytes = writer.finish();
  if (bytes.length > WRITER_BYTES_KEPT) writer = Writer.create();
  return bytes;
}

/** Converts the RangeError, Error or TypeError of protobufjs to MalformedBytes. */
export function guarded<T>(what: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (error instanceof MalformedBytes) throw error;
    throw new MalformedBytes(`${what} is malformed: ${(error as Error).message}`);
  }
}
