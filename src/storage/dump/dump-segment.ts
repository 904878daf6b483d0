/**
 * Prints a segment file and its indexes. Entries are stored in groups, each with its own header. If
 * part of the file is corrupt, the dump resumes at the next valid header.
 */
import { LogDamage } from '../log.ts';
import type { Disk, DiskFile } from '../../platform/disk.ts';
import {
  entryIsIntact,
  openRun,
  walkRuns,
  type SealedRun,
  type RunSource,
} from '../segments/read-segment-blocks.ts';
import { dumpEntry, dumpRecords, dumpSeal, showEnds, type DumpOutput } from './dump-output.ts';
import { decodeIndexFiles } from '../segments/index-files.ts';
import { findSeals } from '../recovery/scan-segment.ts';
import { PARTITION_IDENTITY_BYTES } from '../segments/segment-block-header.ts';

export interface SegmentDumpOptions {
  readonly deep: boolean;
  /** Batches that end at or before this offset are left out. */
  readonly fromOffset: number;
}

/**
 * What `dumpSegment` found in a segment file. The dump uses this to verify the segment's index
 * files.
 */
export interface DumpedSegment {
  /** For each valid group of entries (a run), maps its file position to its first offset. */
  readonly runs: ReadonlyMap<number, number>;
  readonly bytes: number;
}

export async function dumpSegment(
  disk: Disk,
  path: string,
  output: DumpOutput,
  options: SegmentDumpOptions,
): Promise<DumpedSegment> {
  const file = await disk.open(path, 'read');
  try {
    const fileBytes = await file.size();
    const runs = new Map<number, number>();
    const source = { file, fileBytes, identity: await identityOf(file) };
    let expected: SealedRun['seal']['prev'] | undefined;
    const visit = (run: SealedRun): boolean => {
      runs.set(run.filePosition, run.seal.prev.nextOffset);
      const { prev } = run.seal;
      const isNext =
        expected === undefined ||
        (expected.nextOffset === prev.nextOffset && expected.ordinal === prev.ordinal);
      if (!isNext) output.fault(`@${run.filePosition} gap: ${showEnds(expected!, prev)}`);
      expected = dumpRun(run, output, options);
      return true;
    };
    for (let at: number | undefined = 0; at !== undefined;)
      at = await walkToNextFault(source, at, output, visit);
    return { runs, bytes: fileBytes };
  } finally {
    await file.close();
  }
}

/**
 * Reads the segment from `at` up to the next corrupt range. Returns the file position at which to
 * continue after that range, or undefined at the end of the file.
 */
async function walkToNextFault(
  source: RunSource,
  at: number,
  output: DumpOutput,
  visit: (run: SealedRun) => boolean,
): Promise<number | undefined> {
  let faultAt = at;
  let reason: string | undefined;
  try {
    const walk = await walkRuns(source, at, (run) => {
      faultAt = run.filePosition + run.bytes.length;
      return visit(run);
    });
    ({ filePosition: faultAt, fault: reason } = walk);
  } catch (error) {
    if (!(error instanceof LogDamage)) throw error;
    reason = error.message;
  }
  if (reason === undefined) return undefined;
  let next: number | undefined;
  await findSeals(source, faultAt + 1, (_seal, filePosition) => {
    next = filePosition;
    return false;
  });
  const bytes = (next ?? source.fileBytes) - faultAt;
  output.fault(`@${faultAt} the file ${reason}; ${bytes} bytes cannot be read`, {
    filePosition: faultAt,
    reason,
    bytes,
  });
  return next;
}

function dumpRun(
  run: SealedRun,
  output: DumpOutput,
  { deep, fromOffset }: SegmentDumpOptions,
): SealedRun['seal']['prev'] | undefined {
  const entries = openRun(run);
  const end = entries.at(-1)?.end ?? run.seal.prev;
  let isSealShown = false;
  for (const entry of entries) {
    const isIntact = entryIsIntact(entry);
    const isWanted = entry.end.nextOffset > fromOffset || entry.prev.nextOffset >= fromOffset;
    if (!isWanted && isIntact) continue;
    if (!isSealShown) dumpSeal(output, run);
    isSealShown = true;
    dumpEntry(output, entry, isIntact);
    if (deep && isIntact && entry.kind === 'batch') dumpRecords(output, entry.bytes);
  }
  return end;
}

/**
 * Reads the partition identity from the first header (called a seal) in the file. The dump is not
 * told which partition the file belongs to, so it checks all later headers against this identity.
 */
async function identityOf(file: DiskFile): Promise<Uint8Array> {
  const head = await file.read(8, PARTITION_IDENTITY_BYTES);
  return head.length === PARTITION_IDENTITY_BYTES ? head : new Uint8Array(PARTITION_IDENTITY_BYTES);
}

/** Compares both index files with their segment. */
export function dumpIndexFiles(
  files: { readonly index: Uint8Array; readonly timeIndex: Uint8Array },
  output: DumpOutput,
  segment: DumpedSegment,
): void {
  try {
    const identity = files.index.subarray(12, 12 + PARTITION_IDENTITY_BYTES);
    const { segment: indexed, runs, index } = decodeIndexFiles(files, identity, 1);
    const { offsets, filePositions, timestamps, timeOffsets } = index;
    output.line(
      'file',
      `${showEnds(indexed.start, indexed.end)} bytes ${indexed.bytes} epochs ${runs.length} ` +
        `entries ${offsets.length} time entries ${timestamps.length}`,
      { start: indexed.start, end: indexed.end, bytes: indexed.bytes, runs },
    );
    if (indexed.bytes !== segment.bytes) {
      output.fault(`the index is for ${indexed.bytes} bytes, but the segment has ${segment.bytes}`);
    }
    for (const [i, offset] of offsets.entries()) {
      const filePosition = filePositions[i]!;
      const isTrue = segment.runs.get(filePosition) === offset;
      if (isTrue) output.line('index', `  ${offset} @${filePosition} ok`, { offset, filePosition });
      else
        output.fault(`  ${offset} @${filePosition}: no run begins there`, {
          offset,
          filePosition,
        });
    }
    for (const [i, timestampMs] of timestamps.entries()) {
      const offset = timeOffsets[i]!;
      output.line('index', `  below ${offset} no later than ${timestampMs}`, {
        offset,
        timestampMs,
      });
    }
  } catch (error) {
    if (!(error instanceof LogDamage)) throw error;
    output.fault(`${error.message}; it will be rebuilt from the segment`);
  }
}
