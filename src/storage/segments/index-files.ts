/**
 * The `.index` and `.timeindex` files of a closed segment (the format is in
 * docs/internals/formats/files.md). They are written when the segment is full or the log shuts down
 * cleanly. They are only caches, and are rebuilt if they do not match the segment.
 *
 * The `.index` file begins with a summary of the segment, including its Raft terms and
 * configurations. The summary has its own checksum, so a starting broker reads neither the segment
 * nor the index entries.
 */
import { ByteReader, MalformedBytes } from '../../base/byte-reader.ts';
import { ByteWriter } from '../../base/byte-writer.ts';
import type { Term } from '../../model/ids.ts';
import type { TermRun } from '../../model/log-entry.ts';
import { isBefore, isSamePosition } from '../../model/log-position.ts';
import type { Disk } from '../../platform/disk.ts';
import { readConfiguration, writeConfiguration } from '../../record/raft-control-batch.ts';
import {
  checkIdentity,
  decodeBody,
  encodeFrame,
  plainBytes,
  readPosition,
  readTerm,
  readWholeFile,
  writePosition,
  type FrameKind,
} from '../disk/checksummed-binary-file.ts';
import { LogDamage } from '../log.ts';
import { INDEX_SUFFIX, TIME_INDEX_SUFFIX } from '../recovery/directory-repair.ts';
import { Segment } from './segment.ts';
import type { SparseIndex } from './sparse-index.ts';
import type { PlacedConfiguration } from '../log-outline.ts';

export const INDEX_FILE: FrameKind = { magic: 'FLIX', version: 1, name: 'the index' };
export const TIME_INDEX_FILE: FrameKind = { magic: 'FLTX', version: 1, name: 'the time index' };

/** The first read of an `.index` file. It holds the summary of a segment with up to 25 terms. */
const SUMMARY_READ_BYTES = 512;

export interface SegmentSummary {
  readonly segment: Segment;
  /** The term of the entry before the segment. */
  readonly prevTerm: Term;
  /**
   * The segment's entries, grouped into consecutive ranges by Raft term. Every entry is in exactly
   * one range.
   */
  readonly runs: readonly TermRun[];
  readonly configurations: readonly PlacedConfiguration[];
}

export function encodeIndex(
  identity: Uint8Array,
  summary: SegmentSummary,
  index: SparseIndex,
): Uint8Array {
  const { segment } = summary;
  const body = new ByteWriter(256 + index.offsets.length * 16);
  body.bytes(identity);
  writePosition(body, segment.start);
  writePosition(body, segment.end);
  body.uint32(summary.prevTerm).int64(segment.bytes).int64(segment.createdMs);
  body.int64(timeFieldOf(segment)).uint32(summary.runs.length);
  for (const run of summary.runs) {
    body.uint32(run.term);
    writePosition(body, run.to);
  }
  body.uint32(summary.configurations.length);
  for (const one of summary.configurations) {
    writePosition(body, one.position);
    writeConfiguration(body, one.configuration);
  }
  const summaryCrc = crc16(body.written());
  writePairs(body, index.offsets, index.filePositions);
  return encodeFrame(INDEX_FILE, body, summaryCrc);
}

/**
 * One field holds both times. If there are timestamps, it is an upper bound of them. Otherwise it
 * is negative, which older versions read as "no timestamp".
 */
function timeFieldOf({ maxTimestampMs, writtenMs }: Segment): number {
  return maxTimestampMs < 0 ? -2 - writtenMs : Math.max(maxTimestampMs, writtenMs);
}

export function encodeTimeIndex(identity: Uint8Array, index: SparseIndex): Uint8Array {
  const body = new ByteWriter(64 + index.timestamps.length * 16);
  body.bytes(identity);
  writePairs(body, index.timestamps, index.timeOffsets);
  return encodeFrame(TIME_INDEX_FILE, body);
}

export interface IndexFiles {
  readonly index: Uint8Array;
  readonly timeIndex: Uint8Array;
}

export interface IndexedSummary extends SegmentSummary {
  readonly index: SparseIndex;
}

/** Throws LogDamage if one of the files is damaged or belongs to another partition. */
export function decodeIndexFiles(
  files: IndexFiles,
  identity: Uint8Array,
  indexIntervalBytes: number,
): IndexedSummary {
  const decoded = decodeBody(INDEX_FILE, files.index, (body) => {
    checkIdentity(body, identity);
    const summary = readSummary(body, indexIntervalBytes);
    const index = summary.segment.index!;
    readPairs(body, index.offsets, index.filePositions);
    return { ...summary, index };
  });
  decodeBody(TIME_INDEX_FILE, files.timeIndex, (body) => {
    checkIdentity(body, identity);
    readPairs(body, decoded.index.timestamps, decoded.index.timeOffsets);
  });
  return decoded;
}

export interface IndexLocation {
  readonly directory: string;
  readonly identity: Uint8Array;
  readonly indexIntervalBytes: number;
}

/** Reads both index files of a segment. Rejects with LogDamage if one is missing or damaged. */
export async function readIndexFiles(
  disk: Disk,
  { directory, identity, indexIntervalBytes }: IndexLocation,
  name: string,
): Promise<IndexedSummary> {
  const index = await readWholeFile(disk, `${directory}/${name}${INDEX_SUFFIX}`);
  const timeIndex = await readWholeFile(disk, `${directory}/${name}${TIME_INDEX_SUFFIX}`);
  if (index === undefined || timeIndex === undefined) throw new LogDamage('a file is missing');
  const decoded = decodeIndexFiles({ index, timeIndex }, identity, indexIntervalBytes);
  decoded.index.thin();
  return decoded;
}

/**
 * Reads only the summary at the start of an `.index` file, and returns a segment without its index.
 * Resolves with undefined if the summary fails its checksum. The file is then damaged, or an older
 * version wrote it without that checksum.
 */
export async function readIndexSummary(
  disk: Disk,
  location: IndexLocation,
  name: string,
): Promise<SegmentSummary | undefined> {
  const file = await disk.open(`${location.directory}/${name}${INDEX_SUFFIX}`, 'read');
  try {
    for (let length = SUMMARY_READ_BYTES; ; length *= 8) {
      const head = plainBytes(await file.read(0, length));
      try {
        return decodeIndexSummary(head, location);
      } catch (error) {
        if (error instanceof LogDamage) return undefined;
        if (!(error instanceof MalformedBytes)) throw error;
        if (head.length < length) return undefined;
      }
    }
  } finally {
    await file.close();
  }
}

/** Throws MalformedBytes if `head` ends before the summary does. */
function decodeIndexSummary(head: Uint8Array, location: IndexLocation): SegmentSummary | undefined {
  const reader = new ByteReader(head);
  const magic = String.fromCharCode(...reader.bytes(4));
  if (magic !== INDEX_FILE.magic || reader.uint16() !== INDEX_FILE.version) return undefined;
  const summaryCrc = reader.uint16();
  reader.uint32();
  const bodyAt = head.length - reader.remaining;
  checkIdentity(reader, location.identity);
  const summary = readSummary(reader, location.indexIntervalBytes);
  if (crc16(head.subarray(bodyAt, head.length - reader.remaining)) !== summaryCrc) return undefined;
  summary.segment.index = undefined;
  summary.segment.isIndexed = true;
  return summary;
}

/**
 * CRC-16/CCITT-FALSE. The frame has only 16 bits that older versions ignore. They suffice for
 * flipped bits. A lost or misplaced sector also breaks the partition's identity, the segment's size
 * or the chain of positions and terms, which recovery checks too.
 */
function crc16(bytes: Uint8Array): number {
  let crc = 0xffff;
  for (const byte of bytes) {
    crc ^= byte << 8;
    for (let bit = 0; bit < 8; bit += 1) crc = ((crc << 1) ^ (crc & 0x8000 ? 0x1021 : 0)) & 0xffff;
  }
  return crc;
}

function readSummary(body: ByteReader, indexIntervalBytes: number): SegmentSummary {
  const segment = new Segment(readPosition(body), indexIntervalBytes);
  segment.end = readPosition(body);
  const prevTerm = readTerm(body);
  segment.bytes = body.int64();
  segment.createdMs = body.int64();
  const time = body.int64();
  segment.maxTimestampMs = Math.max(time, -1);
  if (time < -1) segment.untimedMs = -2 - time;
  segment.writtenMs = Math.max(time, segment.untimedMs);
  const runs: TermRun[] = [];
  let from = segment.start;
  for (let count = body.uint32(); count > 0; count -= 1) {
    const runTerm = readTerm(body);
    const to = readPosition(body);
    if (runTerm < (runs.at(-1)?.term ?? prevTerm)) throw new MalformedBytes('the terms fall');
    if (!isBefore(from, to)) throw new MalformedBytes('a run of a term is empty');
    runs.push({ term: runTerm, from, to });
    from = to;
  }
  if (!isSamePosition(from, segment.end))
    throw new MalformedBytes('the runs do not fill the segment');
  const configurations: PlacedConfiguration[] = [];
  for (let count = body.uint32(); count > 0; count -= 1) {
    configurations.push({ position: readPosition(body), configuration: readConfiguration(body) });
  }
  return { segment, prevTerm, runs, configurations };
}

function writePairs(body: ByteWriter, left: readonly number[], right: readonly number[]): void {
  body.uint32(left.length);
  for (let i = 0; i < left.length; i += 1) body.int64(left[i]!).int64(right[i]!);
}

/**
 * Reads pairs of numbers into `left` and `right`. Throws MalformedBytes unless both lists are
 * increasing.
 */
function readPairs(body: ByteReader, left: number[], right: number[]): void {
  for (let count = body.uint32(); count > 0; count -= 1) {
    const a = body.int64();
    const b = body.int64();
    if (a <= (left.at(-1) ?? -2) || b <= (right.at(-1) ?? -1)) {
      throw new MalformedBytes('the entries of an index are not increasing');
    }
    left.push(a);
    right.push(b);
  }
}
