/**
 * Reads a segment file, which is a sequence of "runs". Each run consists of a header (`Seal`)
 * followed by log entries. encode-segment-write.ts writes this format.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { crc32c } from '../../base/crc32c.ts';
import { term, type Term } from '../../model/ids.ts';
import type { LogEntry } from '../../model/log-entry.ts';
import { afterBatch, type Position } from '../../model/log-position.ts';
import type { DiskFile } from '../../platform/disk.ts';
import {
  baseOffsetAt,
  BATCH_HEADER_BYTES,
  batchSizeAt,
  crcIsTrue,
  lastOffsetDeltaAt,
  leaderEpochAt,
  MAGIC_V2,
  magicAt,
} from '../../record/batch-header.ts';
import { decodeMarker, isMarkerAt } from '../../record/raft-control-batch.ts';
import { plainBytes } from '../disk/checksummed-binary-file.ts';
import { LogDamage } from '../log.ts';
import { decodeSeal, SEAL_BYTES, SEALED_HEADER_BYTES, type Seal } from './segment-block-header.ts';

/**
 * The size of one file read. The 64 KiB on top of 1 MiB let a batch of the default maximum size fit
 * in one read, together with the header that precedes it.
 */
export const READ_BYTES = (1024 + 64) * 1024;

export interface SealedRun {
  readonly seal: Seal;
  /** The file position of the seal, which is the header that precedes this run of entries. */
  readonly filePosition: number;
  /** The encoded entries, without the header (seal) that precedes them. */
  readonly bytes: Uint8Array;
}

type ParsedRun =
  | { readonly kind: 'run'; readonly seal: Seal; readonly bytes: Uint8Array }
  | { readonly kind: 'longer'; readonly bytes: number }
  | { readonly kind: 'bad'; readonly reason: string };

/**
 * Parses one run, which is a header (seal) followed by entries, without verifying the entries. If
 * `window` ends before the run does, the result has the kind `longer` and says how many bytes are
 * needed, counting from `at`.
 */
function parseRun(window: Uint8Array, at: number, identity: Uint8Array): ParsedRun {
  if (window.length - at < SEAL_BYTES) return { kind: 'longer', bytes: SEAL_BYTES };
  const seal = decodeSeal(window, at, identity);
  if (typeof seal === 'string') return { kind: 'bad', reason: seal };
  const size = SEAL_BYTES + seal.entriesBytes;
  if (window.length - at < size) return { kind: 'longer', bytes: size };
  return { kind: 'run', seal, bytes: window.subarray(at + SEAL_BYTES, at + size) };
}

export interface RunSource {
  readonly file: Pick<DiskFile, 'read'>;
  /** The length of the readable part of the file, in bytes. Nothing beyond it is read. */
  readonly fileBytes: number;
  readonly identity: Uint8Array;
  /** The size of the first read. Later ones read READ_BYTES. */
  readonly firstReadBytes?: number;
  /**
   * Lets the caller stop the scan early by returning true. It is called before each read from the
   * file, except the first.
   */
  readonly isEnough?: () => boolean;
}

/**
 * Where the scan of a file ended. `fault` is set if it stopped at unreadable data, rather than at
 * the end of the file or at the visitor's request.
 */
export interface RunWalk {
  readonly filePosition: number;
  readonly fault: string | undefined;
}

/**
 * Calls `visit` for each run (a header followed by entries) from `filePosition` on, until it
 * returns false or the file ends. If `visit` throws LogDamage, the run is reported as damaged. A
 * corrupt length field never causes an allocation larger than the file.
 */
export async function walkRuns(
  source: RunSource,
  filePosition: number,
  visit: (run: SealedRun) => boolean,
): Promise<RunWalk> {
  let at = filePosition;
  let window: Uint8Array = new Uint8Array(0);
  let windowAt = at;
  let readBytes = source.firstReadBytes ?? READ_BYTES;
  while (at < source.fileBytes) {
    const parsed = parseRun(window, at - windowAt, source.identity);
    if (parsed.kind === 'bad') return { filePosition: at, fault: parsed.reason };
    if (parsed.kind === 'longer') {
      if (at > filePosition && source.isEnough?.() === true) break;
      const left = source.fileBytes - at;
      if (parsed.bytes > left) return { filePosition: at, fault: 'ends before the run does' };
      const length = Math.min(Math.max(parsed.bytes, readBytes), left);
      window = plainBytes(await source.file.read(at, length));
      windowAt = at;
      readBytes = READ_BYTES;
      if (window.length < length) return { filePosition: at, fault: 'is shorter than it was' };
      continue;
    }
    try {
      if (!visit({ seal: parsed.seal, filePosition: at, bytes: parsed.bytes })) {
        return { filePosition: at, fault: undefined };
      }
    } catch (error) {
      if (error instanceof LogDamage) return { filePosition: at, fault: error.message };
      throw error;
    }
    at += SEAL_BYTES + parsed.bytes.length;
  }
  return { filePosition: at, fault: undefined };
}

/**
 * Decodes a run (a header followed by log entries). Verifies the checksum of the entry headers, and
 * fully verifies Raft's control entries.
 *
 * To save work, this does not check the CRCs of record batches. The caller must call
 * `entryIsIntact` for each batch that it uses.
 */
export function openRun(run: SealedRun): LogEntry[] {
  const { seal, bytes } = run;
  const entries: LogEntry[] = [];
  let prev: Position = seal.prev;
  let prevTerm: Term = seal.prevTerm;
  // Copy the entry headers into one buffer, so that a single call can checksum them all.
  // `seal.entryCount` might be corrupt, so size the buffer for no more entries than can fit in
  // `bytes`.
  const countMax = Math.min(seal.entryCount, Math.floor(bytes.length / BATCH_HEADER_BYTES));
  const headers = new Uint8Array(countMax * SEALED_HEADER_BYTES);
  for (let at = 0; at < bytes.length;) {
    if (bytes.length - at < BATCH_HEADER_BYTES) throw new LogDamage('has an entry that is cut off');
    const size = batchSizeAt(bytes, at);
    if (size < BATCH_HEADER_BYTES || size > bytes.length - at) {
      throw new LogDamage('has an entry that does not fit its run');
    }
    if (entries.length >= countMax) {
      throw new LogDamage('does not have as many entries as its seal says');
    }
    const headerAt = entries.length * SEALED_HEADER_BYTES;
    for (let i = 0; i < SEALED_HEADER_BYTES; i += 1) headers[headerAt + i] = bytes[at + i]!;
    const entry = decodeEntry(bytes.subarray(at, at + size), prev, seal.writtenMs);
    if (entry.term < prevTerm)
      throw new LogDamage('has an entry of an earlier term than the one before');
    entries.push(entry);
    prev = entry.end;
    prevTerm = entry.term;
    at += size;
  }
  if (entries.length !== seal.entryCount) {
    throw new LogDamage('does not have as many entries as its seal says');
  }
  if (crc32c(headers) !== seal.headersCrc) {
    throw new LogDamage('has entries whose headers fail the checksum in the seal');
  }
  return entries;
}

/**
 * Decodes one log entry, and throws LogDamage if it is malformed. The CRC of a record batch is
 * checked separately, by `entryIsIntact`.
 */
export function decodeEntry(bytes: Uint8Array, prev: Position, writtenMs?: number): LogEntry {
  if (magicAt(bytes) !== MAGIC_V2)
    throw new LogDamage('has an entry that is not a record batch v2');
  if (baseOffsetAt(bytes) !== prev.nextOffset || leaderEpochAt(bytes) < 0) {
    throw new LogDamage('has an entry with a wrong offset');
  }
  if (isMarkerAt(bytes)) {
    try {
      return decodeMarker(bytes, prev);
    } catch (error) {
      if (error instanceof MalformedBytes)
        throw new LogDamage(`has a bad marker: ${error.message}`);
      throw error;
    }
  }
  const lastOffsetDelta = lastOffsetDeltaAt(bytes);
  if (lastOffsetDelta < 0) throw new LogDamage('has a batch without offsets');
  if (prev.nextOffset + lastOffsetDelta >= Number.MAX_SAFE_INTEGER) {
    throw new LogDamage('has a batch after the last possible offset');
  }
  const end = afterBatch(prev, lastOffsetDelta + 1);
  return { kind: 'batch', prev, end, term: term(leaderEpochAt(bytes)), bytes, writtenMs };
}

/**
 * Verifies a batch's own CRC. The checksum in the run's header covers only the first bytes of each
 * batch, not its records.
 */
export function entryIsIntact(entry: LogEntry): boolean {
  return entry.kind !== 'batch' || crcIsTrue(entry.bytes);
}
