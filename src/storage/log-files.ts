/**
 * The small files of a partition directory besides segments and indexes (byte tables in
 * docs/internals/formats/files.md):
 *
 *   `log-start`       the checkpoint: the log's base position, logStartOffset, and the state there
 *   `reset`           a pending log reset; it is renamed to `log-start` when the reset completes
 *   `rewrite`         a segment tail that is about to be rewritten; see `finishRewrite`
 *   `swap`            a pending replacement of segments by a new one; see segment-swap.ts
 *   `clean-stop`      marks a clean shutdown: the log is synced and the indexes are complete
 *   `compacted`       the progress of compaction; without this file, compaction starts over
 *   `trimmed`         a log start offset that DeleteRecords has set; see `Log.isTrimmed`
 *   `deleted`         what is known of the records before the log start; see `Log.deleted`
 *   `producer-state`  a cache of the producer state derived from the log up to some offset
 */
import { ByteWriter } from '../base/byte-writer.ts';
import { MalformedBytes, type ByteReader } from '../base/byte-reader.ts';
import { offset, term, type Offset } from '../model/ids.ts';
import type { DeletedRecords, Configuration, LogBase } from '../model/log-entry.ts';
import { ORIGIN, type Position } from '../model/log-position.ts';
import { readConfiguration, writeConfiguration } from '../record/raft-control-batch.ts';
import type { Compacted } from './log.ts';
import {
  checkIdentity,
  decodeBody,
  encodeFrame,
  readPosition,
  readTerm,
  writePosition,
  type FrameKind,
} from './disk/checksummed-binary-file.ts';

export const LOG_START = 'log-start';
export const RESET = 'reset';
export const REWRITE = 'rewrite';
export const SWAP = 'swap';
export const CLEAN_STOP = 'clean-stop';
export const PRODUCER_STATE = 'producer-state';
export const COMPACTED = 'compacted';
export const TRIMMED = 'trimmed';
export const DELETED = 'deleted';

export const LOG_START_FILE: FrameKind = {
  magic: 'FLLS',
  version: 1,
  name: 'the log-start checkpoint',
};
export const REWRITE_FILE: FrameKind = { magic: 'FLRW', version: 1, name: 'the rewrite intent' };
export const CLEAN_STOP_FILE: FrameKind = {
  magic: 'FLCS',
  version: 1,
  name: 'the clean-stop mark',
};

export const PRODUCER_STATE_FILE: FrameKind = {
  magic: 'FLPS',
  version: 1,
  name: 'the producer state',
};

const COMPACTED_FILE: FrameKind = {
  magic: 'FLCP',
  version: 1,
  name: 'the progress of compaction',
};

const TRIMMED_FILE: FrameKind = { magic: 'FLTR', version: 1, name: 'the trim mark' };
const DELETED_FILE: FrameKind = { magic: 'FLDR', version: 1, name: 'the deleted records' };

export interface LogStart {
  readonly base: LogBase;
  readonly logStartOffset: Offset;
  readonly state: Uint8Array;
}

/** Returns the log-start checkpoint of a new, empty log. */
export function newLogStart(configuration: Configuration): LogStart {
  return {
    base: { position: ORIGIN, term: term(0), configuration },
    logStartOffset: ORIGIN.nextOffset,
    state: new Uint8Array(0),
  };
}

export interface TailRewrite {
  /** The segment's file name without `.log`. */
  readonly segmentName: string;
  readonly filePosition: number;
  /** The bytes from `filePosition` to the end of the file. */
  readonly bytes: Uint8Array;
}

export interface CleanStop {
  readonly end: Position;
  /**
   * The name and size of the log's last segment at shutdown. Undefined if the log had no segments.
   */
  readonly lastSegment: { readonly name: string; readonly bytes: number } | undefined;
}

export function encodeLogStart(identity: Uint8Array, start: LogStart): Uint8Array {
  const body = new ByteWriter(256 + start.state.length).bytes(identity);
  writePosition(body, start.base.position);
  body.uint32(start.base.term).int64(start.logStartOffset);
  writeConfiguration(body, start.base.configuration);
  body.uint32(start.state.length).bytes(start.state);
  return encodeFrame(LOG_START_FILE, body);
}

export function decodeLogStart(identity: Uint8Array, bytes: Uint8Array): LogStart {
  return decodeBody(LOG_START_FILE, bytes, (body) => {
    checkIdentity(body, identity);
    const position = readPosition(body);
    const baseTerm = readTerm(body);
    const logStartOffset = readOffset(body);
    const configuration = readConfiguration(body);
    const state = body.bytes(body.uint32()).slice();
    return { base: { position, term: baseTerm, configuration }, logStartOffset, state };
  });
}

export function encodeTailRewrite(identity: Uint8Array, rewrite: TailRewrite): Uint8Array {
  const body = new ByteWriter(128 + rewrite.bytes.length).bytes(identity);
  body.string(rewrite.segmentName).int64(rewrite.filePosition);
  body.uint32(rewrite.bytes.length).bytes(rewrite.bytes);
  return encodeFrame(REWRITE_FILE, body);
}

export function decodeTailRewrite(identity: Uint8Array, bytes: Uint8Array): TailRewrite {
  return decodeBody(REWRITE_FILE, bytes, (body) => {
    checkIdentity(body, identity);
    const segmentName = body.string();
    if (!/^\d{20}$/.test(segmentName)) throw new MalformedBytes('it names no segment');
    const filePosition = body.int64();
    if (filePosition < 0) throw new MalformedBytes('its position is negative');
    return { segmentName, filePosition, bytes: body.bytes(body.uint32()) };
  });
}

export function encodeCleanStop(identity: Uint8Array, stop: CleanStop): Uint8Array {
  const body = new ByteWriter(128).bytes(identity);
  writePosition(body, stop.end);
  body.string(stop.lastSegment?.name ?? '').int64(stop.lastSegment?.bytes ?? 0);
  return encodeFrame(CLEAN_STOP_FILE, body);
}

export function decodeCleanStop(identity: Uint8Array, bytes: Uint8Array): CleanStop {
  return decodeBody(CLEAN_STOP_FILE, bytes, (body) => {
    checkIdentity(body, identity);
    const end = readPosition(body);
    const name = body.string();
    const segmentBytes = body.int64();
    return { end, lastSegment: name === '' ? undefined : { name, bytes: segmentBytes } };
  });
}

export function encodeProducerState(identity: Uint8Array, state: Uint8Array): Uint8Array {
  const body = new ByteWriter(64 + state.length).bytes(identity);
  body.uint32(state.length).bytes(state);
  return encodeFrame(PRODUCER_STATE_FILE, body);
}

export function decodeProducerState(identity: Uint8Array, bytes: Uint8Array): Uint8Array {
  return decodeBody(PRODUCER_STATE_FILE, bytes, (body) => {
    checkIdentity(body, identity);
    return body.bytes(body.uint32()).slice();
  });
}

export function encodeCompacted(identity: Uint8Array, compacted: Compacted): Uint8Array {
  const body = new ByteWriter(64).bytes(identity);
  body.int64(compacted.passedTo).int64(compacted.cleanEnd).int64(compacted.lastPassMs);
  body.int64(compacted.lastDeletion).int64(compacted.horizonMs);
  return encodeFrame(COMPACTED_FILE, body);
}

export function decodeCompacted(identity: Uint8Array, bytes: Uint8Array): Compacted {
  return decodeBody(COMPACTED_FILE, bytes, (body) => {
    checkIdentity(body, identity);
    const passedTo = readOffset(body);
    const cleanEnd = readOffset(body);
    if (cleanEnd > passedTo) throw new MalformedBytes('it is clean beyond the last pass');
    const lastPassMs = body.int64();
    return { passedTo, cleanEnd, lastPassMs, lastDeletion: body.int64(), horizonMs: body.int64() };
  });
}

export function encodeTrimmed(identity: Uint8Array, before: Offset): Uint8Array {
  return encodeFrame(TRIMMED_FILE, new ByteWriter(64).bytes(identity).int64(before));
}

export function decodeTrimmed(identity: Uint8Array, bytes: Uint8Array): Offset {
  return decodeBody(TRIMMED_FILE, bytes, (body) => {
    checkIdentity(body, identity);
    return readOffset(body);
  });
}

export function encodeDeleted(identity: Uint8Array, rows: readonly DeletedRecords[]): Uint8Array {
  const body = new ByteWriter(128).bytes(identity).uint8(rows.length);
  for (const row of rows)
    body.int64(row.logStartOffset).int64(row.maxTimestampMs).int64(row.endOffset);
  return encodeFrame(DELETED_FILE, body);
}

export function decodeDeleted(identity: Uint8Array, bytes: Uint8Array): DeletedRecords[] {
  return decodeBody(DELETED_FILE, bytes, (body) => {
    checkIdentity(body, identity);
    return Array.from({ length: body.uint8() }, () => ({
      logStartOffset: readOffset(body),
      maxTimestampMs: body.int64(),
      endOffset: readOffset(body),
    }));
  });
}

function readOffset(body: ByteReader): Offset {
  const value = body.int64();
  if (value < 0) throw new MalformedBytes('an offset is negative');
  return offset(value);
}
