/**
 * Encodes Raft's internal log entries, which the code calls markers: the start of a term and a
 * configuration change. Each is stored as a Kafka control batch that has no records and uses up no
 * offset (recordsCount 0, lastOffsetDelta -1). The body of the batch says which kind of entry it
 * is.
 *
 * A range of offsets that compaction removed (a gap) is stored in the same format, with the end
 * offset of the range in the body.
 *
 * Clients never see these batches, and `validateIncomingBatch` rejects them.
 */
import { ByteReader, MalformedBytes } from '../base/byte-reader.ts';
import { ByteWriter } from '../base/byte-writer.ts';
import { uuidToBytes, uuidToText } from '../base/kafka-uuid-base64url.ts';
import { NODE_ID_MAX, nodeId, term, uuid } from '../model/ids.ts';
import { type GapEntry, type MarkerEntry } from '../model/compaction-gap-entry.ts';
import type { Configuration, ReplicaId } from '../model/log-entry.ts';
import { afterMarker, position, type Position } from '../model/log-position.ts';
import {
  attributesAt,
  baseOffsetAt,
  batchSizeAt,
  BATCH_HEADER_BYTES,
  CONTROL_BIT,
  crcIsTrue,
  lastOffsetDeltaAt,
  leaderEpochAt,
  MAGIC_V2,
  magicAt,
  NONE,
  recordsCountAt,
  stampBatch,
  writeBatchHeader,
} from './batch-header.ts';

const MARKER_VERSION = 1;
const TERM_START = 1;
const CONFIGURATION = 2;
const GAP = 3;

export function encodeMarker(entry: MarkerEntry | GapEntry): Uint8Array {
  const writer = new ByteWriter(BATCH_HEADER_BYTES + 64);
  writer.bytes(new Uint8Array(BATCH_HEADER_BYTES)).uint8(MARKER_VERSION);
  if (entry.kind === 'term-start') {
    writer.uint8(TERM_START);
  } else if (entry.kind === 'gap') {
    writer.uint8(GAP).int64(entry.end.nextOffset);
  } else {
    writer.uint8(CONFIGURATION);
    writeConfiguration(writer, entry.configuration);
  }
  const bytes = writer.finish();
  writeBatchHeader(bytes, {
    attributes: CONTROL_BIT,
    lastOffsetDelta: -1,
    baseTimestamp: NONE,
    maxTimestamp: NONE,
    producerId: NONE,
    producerEpoch: NONE,
    baseSequence: NONE,
    recordsCount: 0,
  });
  stampBatch(bytes, entry.prev.nextOffset, entry.term);
  return bytes;
}

/**
 * True if the batch that starts at `at` is one of Raft's own entries (a marker) or an offset gap.
 * These are control batches with lastOffsetDelta -1, whereas Kafka's control batches have
 * lastOffsetDelta 0.
 */
export function isMarkerAt(bytes: Uint8Array, at = 0): boolean {
  return lastOffsetDeltaAt(bytes, at) === -1 && (attributesAt(bytes, at) & CONTROL_BIT) !== 0;
}

/**
 * Decodes one of Raft's own log entries (a marker) and verifies its CRC. `bytes` must be exactly
 * one such entry, and `prev` must be the end of the previous entry.
 */
export function decodeMarker(bytes: Uint8Array, prev: Position): MarkerEntry | GapEntry {
  checkHeader(bytes, prev);
  const reader = new ByteReader(bytes.subarray(BATCH_HEADER_BYTES));
  const version = reader.uint8();
  if (version !== MARKER_VERSION) {
    throw new MalformedBytes(`marker version ${version} is not known, only ${MARKER_VERSION}`);
  }
  const kind = reader.uint8();
  const bounds = { prev, end: afterMarker(prev), term: term(leaderEpochAt(bytes)) };
  const entry = readBody(kind, bounds, reader);
  if (reader.remaining > 0) throw new MalformedBytes('a marker has trailing bytes');
  return entry;
}

function readBody(
  kind: number,
  bounds: Pick<MarkerEntry, 'prev' | 'end' | 'term'>,
  reader: ByteReader,
): MarkerEntry | GapEntry {
  if (kind === TERM_START) return { kind: 'term-start', ...bounds };
  if (kind === CONFIGURATION) {
    return { kind: 'configuration', ...bounds, configuration: readConfiguration(reader) };
  }
  if (kind === GAP) return { kind: 'gap', ...bounds, end: readGapEnd(bounds.prev, reader) };
  throw new MalformedBytes(`marker kind ${kind} is not known`);
}

function readGapEnd(prev: Position, reader: ByteReader): Position {
  const nextOffset = reader.int64();
  if (nextOffset <= prev.nextOffset) {
    throw new MalformedBytes('a gap does not end after its start');
  }
  return position(nextOffset, 0);
}

function checkHeader(bytes: Uint8Array, prev: Position): void {
  if (bytes.length < BATCH_HEADER_BYTES || batchSizeAt(bytes) !== bytes.length) {
    throw new MalformedBytes('a marker is not exactly one batch');
  }
  if (magicAt(bytes) !== MAGIC_V2) throw new MalformedBytes('a marker has a magic other than 2');
  if (!crcIsTrue(bytes)) throw new MalformedBytes('a marker fails its checksum');
  if (!isMarkerAt(bytes) || recordsCountAt(bytes) !== 0) {
    throw new MalformedBytes('the batch is not a marker');
  }
  if (baseOffsetAt(bytes) !== prev.nextOffset) {
    throw new MalformedBytes(
      `a marker belongs at offset ${baseOffsetAt(bytes)}, not at ${prev.nextOffset}`,
    );
  }
  if (leaderEpochAt(bytes) < 0) throw new MalformedBytes('the term of a marker is negative');
}

/**
 * Encodes a Raft configuration (the voters and learners). The storage layer also uses this function
 * for its index and checkpoint files.
 */
export function writeConfiguration(writer: ByteWriter, configuration: Configuration): void {
  writeReplicas(writer, configuration.voters);
  writeReplicas(writer, configuration.learners);
  writer.uint8(configuration.oldVoters === undefined ? 0 : 1);
  if (configuration.oldVoters !== undefined) writeReplicas(writer, configuration.oldVoters);
}

export function readConfiguration(reader: ByteReader): Configuration {
  const voters = readReplicas(reader);
  const learners = readReplicas(reader);
  const joint = reader.uint8();
  if (joint > 1) throw new MalformedBytes(`${joint} is not a valid joint configuration flag`);
  return joint === 0 ? { voters, learners } : { voters, learners, oldVoters: readReplicas(reader) };
}

function writeReplicas(writer: ByteWriter, replicas: readonly ReplicaId[]): void {
  writer.uint16(replicas.length);
  for (const replica of replicas) {
    writer.uint32(replica.nodeId).bytes(uuidToBytes(replica.directoryId));
  }
}

function readReplicas(reader: ByteReader): ReplicaId[] {
  const count = reader.uint16();
  const replicas: ReplicaId[] = [];
  for (let i = 0; i < count; i += 1) {
    const id = reader.uint32();
    if (id > NODE_ID_MAX) throw new MalformedBytes(`${id} is not a node id`);
    // Reject duplicates, because a replica that is listed twice would count twice toward a
    // majority.
    if (replicas.some((other) => other.nodeId === id)) {
      throw new MalformedBytes(`node ${id} appears twice in one list of replicas`);
    }
    replicas.push({ nodeId: nodeId(id), directoryId: uuid(uuidToText(reader.bytes(16))) });
  }
  return replicas;
}
