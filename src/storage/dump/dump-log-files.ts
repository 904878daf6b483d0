/**
 * `flotilla log dump`: shows what is in the files that the storage writes, and what is wrong with them. It reads them
 * with the same code as the broker, does not stop at damage, and changes nothing.
 */
import { ByteReader, MalformedBytes } from '../../base/byte-reader.ts';
import { showPosition } from '../../model/log-position.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import {
  INDEX_SUFFIX,
  LOG_SUFFIX,
  TIME_INDEX_SUFFIX,
  UNREADABLE_SUFFIX,
} from '../recovery/directory-repair.ts';
import { DumpOutput, showConfiguration, type DumpLine } from './dump-output.ts';
import { dumpBounds, dumpJournal, isJournalFile } from './dump-journal.ts';
import { dumpIndexFiles, dumpSegment, type SegmentDumpOptions } from './dump-segment.ts';
import { holdsEvents, textOfLine } from '../event-files.ts';
import { readWholeFile, TEMPORARY_SUFFIX } from '../disk/checksummed-binary-file.ts';
import { decodeHardStateFile } from '../hard-state-file.ts';
import {
  decodeDeleted,
  DELETED,
  CLEAN_STOP,
  COMPACTED,
  decodeCleanStop,
  decodeCompacted,
  decodeLogStart,
  decodeProducerState,
  decodeTailRewrite,
  decodeTrimmed,
  TRIMMED,
  LOG_START,
  PRODUCER_STATE,
  RESET,
  REWRITE,
  SWAP,
} from '../log-files.ts';
import { JOURNAL_FILES } from '../journal/bounds-file.ts';
import { SPARE } from '../journal/journal-files.ts';
import { LogDamage } from '../log.ts';
import { decodeMeta, HARD_STATE, META_PROPERTIES } from '../meta-properties.ts';
import { RESERVE } from '../disk/reserved-space.ts';
import { newestSegmentIn } from '../segments/newest-segment.ts';
import { PARTITION_IDENTITY_BYTES } from '../segments/segment-block-header.ts';
import { decodeSwap } from '../segments/segment-swap.ts';
import { StorageRefused } from '../unusable-directory-error.ts';

export type { DumpLine } from './dump-output.ts';

/**
 * The file that identifies the topic of a partition directory. It is written by
 * host/files/partition-directories.ts, in a higher layer.
 */
const PARTITION_METADATA = 'partition.metadata';

export interface DumpOptions {
  /** Show the records too. */
  readonly deep?: boolean;
  readonly fromOffset?: number;
  emit(line: DumpLine): void;
}

/**
 * Dumps the files at `path`, which is a partition directory, a whole data directory, or a single
 * file. Resolves with the number of problems found.
 */
export async function dumpLog(disk: Disk, path: string, options: DumpOptions): Promise<number> {
  const entries = await listIfDirectory(disk, path);
  if (entries === undefined) return dumpFile(disk, path, options, 'asked-for');
  let faults = 0;
  for (const entry of entries.toSorted((a, b) => (a.name < b.name ? -1 : 1))) {
    const inner = `${path}/${entry.name}`;
    if (entry.kind === 'directory') faults += await dumpLog(disk, inner, options);
    else if (entry.kind === 'file') faults += await dumpFile(disk, inner, options);
  }
  return faults;
}

async function listIfDirectory(
  disk: Disk,
  path: string,
): Promise<Awaited<ReturnType<Disk['list']>> | undefined> {
  try {
    return await disk.list(path);
  } catch (error) {
    if (error instanceof DiskFault) return undefined;
    throw error;
  }
}

/**
 * Dumps one file, and returns the number of problems found. An unrecognized file counts as a
 * problem if the user asked for that file, but not if it was found while listing a directory.
 */
async function dumpFile(
  disk: Disk,
  path: string,
  options: DumpOptions,
  why: 'asked-for' | 'met-in-directory' = 'met-in-directory',
): Promise<number> {
  const output = new DumpOutput(path, (line) => options.emit(line));
  const name = path.slice(path.lastIndexOf('/') + 1);
  const shown = { deep: options.deep ?? false, fromOffset: options.fromOffset ?? 0 };
  if (name.endsWith(LOG_SUFFIX) || name.endsWith(UNREADABLE_SUFFIX)) {
    output.line('file', path);
    await dumpSegment(disk, path, output, shown);
  } else if (isJournalFile(name)) {
    output.line('file', path);
    await dumpJournal(disk, path, output, shown);
  } else if (name === SPARE) {
    output.line('state', 'a spare journal file, kept for reuse');
  } else if (name === RESERVE) {
    output.line('state', 'reserved space, released when the disk is full');
  } else if (newestSegmentIn([name]) !== undefined) {
    output.line('file', path);
    output.line('state', 'names the newest segment');
  } else if (name.endsWith(INDEX_SUFFIX)) {
    output.line('file', path);
    await dumpIndexes(disk, path, output, shown);
  } else if (!name.endsWith(TIME_INDEX_SUFFIX)) {
    const bytes = await readWholeFile(disk, path);
    if (bytes === undefined) throw new DiskFault('not-found', path, `${path} does not exist`);
    const isKnown = dumpSmallFile(name, path, bytes, output);
    if (!isKnown && why === 'asked-for') output.fault('not a file that the storage writes');
    else if (!isKnown) output.line('state', 'not a file that the storage writes');
  } else if ((await readWholeFile(disk, indexPathOf(path))) === undefined) {
    output.line('file', path);
    output.fault('a time index without an index; both will be rebuilt from the segment');
  }
  return output.faults;
}

/**
 * Dumps a segment's offset index and time index together. The broker uses them only as a pair, and
 * rebuilds both if one is missing.
 */
async function dumpIndexes(
  disk: Disk,
  path: string,
  output: DumpOutput,
  options: SegmentDumpOptions,
): Promise<void> {
  const stem = path.slice(0, -INDEX_SUFFIX.length);
  const index = await readWholeFile(disk, path);
  const timeIndex = await readWholeFile(disk, `${stem}${TIME_INDEX_SUFFIX}`);
  if (index === undefined) throw new DiskFault('not-found', path, `${path} does not exist`);
  if (timeIndex === undefined) {
    output.fault('an index without a time index; both will be rebuilt from the segment');
    return;
  }
  const silent = new DumpOutput(path, () => {});
  try {
    const segment = await dumpSegment(disk, `${stem}${LOG_SUFFIX}`, silent, options);
    dumpIndexFiles({ index, timeIndex }, output, segment);
  } catch (error) {
    if (!(error instanceof DiskFault && error.kind === 'not-found')) throw error;
    output.fault('an index without a segment');
  }
}

function indexPathOf(timeIndexPath: string): string {
  return `${timeIndexPath.slice(0, -TIME_INDEX_SUFFIX.length)}${INDEX_SUFFIX}`;
}

/**
 * Dumps a small state file. Returns false if `name` is not a file name that the storage layer uses.
 */
function dumpSmallFile(name: string, path: string, bytes: Uint8Array, output: DumpOutput): boolean {
  output.line('file', path);
  try {
    if (name.endsWith(TEMPORARY_SUFFIX))
      output.line('state', 'left by an interrupted write; unused');
    else if (name === LOG_START || name === RESET) dumpLogStart(bytes, output);
    else if (name === REWRITE) dumpRewrite(bytes, output);
    else if (name === SWAP) dumpSwap(bytes, output);
    else if (name === CLEAN_STOP) dumpCleanStop(bytes, output);
    else if (name === COMPACTED) dumpCompacted(bytes, output);
    else if (name === TRIMMED) dumpTrimmed(bytes, output);
    else if (name === DELETED) dumpDeleted(bytes, output);
    else if (name === PRODUCER_STATE) dumpProducerState(bytes, output);
    else if (name === HARD_STATE) dumpHardState(bytes, path, output);
    else if (name === META_PROPERTIES) dumpMeta(bytes, path, output);
    else if (name === JOURNAL_FILES) dumpBounds(bytes, output);
    else if (holdsEvents(name)) dumpHistory(bytes, output);
    else if (name === PARTITION_METADATA) dumpPartitionMetadata(bytes, output);
    else return false;
  } catch (error) {
    const isFault =
      error instanceof LogDamage ||
      error instanceof StorageRefused ||
      error instanceof MalformedBytes;
    if (!isFault) throw error;
    output.fault(error.message);
  }
  return true;
}

/**
 * Returns the encoded topic id and partition number that follow the file's header. Each decoder
 * takes an expected topic id and partition, and rejects a file that has different ones. The dump
 * must accept any file, so it passes the file's own values as the expected ones.
 */
function identityIn(bytes: Uint8Array): Uint8Array {
  return bytes.subarray(12, 12 + PARTITION_IDENTITY_BYTES);
}

function dumpLogStart(bytes: Uint8Array, output: DumpOutput): void {
  const { base, logStartOffset, state } = decodeLogStart(identityIn(bytes), bytes);
  output.line(
    'state',
    `base ${showPosition(base.position)}^${base.term} log start ${logStartOffset} ` +
      `${showConfiguration(base.configuration)} state ${state.length} bytes`,
    { base, logStartOffset, stateBytes: state.length },
  );
}

function dumpRewrite(bytes: Uint8Array, output: DumpOutput): void {
  const { segmentName, filePosition, bytes: tail } = decodeTailRewrite(identityIn(bytes), bytes);
  output.line(
    'state',
    `${tail.length} bytes to be written to ${segmentName}.log @${filePosition}`,
    {
      segmentName,
      filePosition,
      bytes: tail.length,
    },
  );
}

function dumpSwap(bytes: Uint8Array, output: DumpOutput): void {
  const swap = decodeSwap(identityIn(bytes), bytes);
  const replaced = [swap.name, ...swap.others].map((name) => `${name}.log`).join(', ');
  output.line('state', `${swap.name}.log.new with ${swap.bytes} bytes replaces ${replaced}`, {
    ...swap,
  });
}

function dumpCleanStop(bytes: Uint8Array, output: DumpOutput): void {
  const { end, lastSegment } = decodeCleanStop(identityIn(bytes), bytes);
  const where =
    lastSegment === undefined ? 'no segment' : `${lastSegment.name}.log ${lastSegment.bytes} bytes`;
  output.line('state', `stopped cleanly at ${showPosition(end)}, ${where}`, { end, lastSegment });
}

function dumpTrimmed(bytes: Uint8Array, output: DumpOutput): void {
  const before = decodeTrimmed(identityIn(bytes), bytes);
  output.line('state', `trimmed before ${before}`, { before });
}

function dumpDeleted(bytes: Uint8Array, output: DumpOutput): void {
  for (const row of decodeDeleted(identityIn(bytes), bytes)) {
    output.line(
      'state',
      `deleted before ${row.logStartOffset}: records end at ${row.endOffset}, max timestamp ${row.maxTimestampMs}`,
      { ...row },
    );
  }
}

function dumpCompacted(bytes: Uint8Array, output: DumpOutput): void {
  const compacted = decodeCompacted(identityIn(bytes), bytes);
  const { passedTo, cleanEnd } = compacted;
  output.line('state', `passed below ${passedTo}, one record of each key below ${cleanEnd}`, {
    ...compacted,
  });
}

/**
 * Prints only the header of the producer state: its version, offset and producer count. Printing
 * the rest would require the decoder in partition/producer-table-codec.ts, and the storage layer is
 * not allowed to import that file.
 */
function dumpProducerState(bytes: Uint8Array, output: DumpOutput): void {
  const state = new ByteReader(decodeProducerState(identityIn(bytes), bytes));
  const [version, committedTo, producers] = [state.uint16(), state.int64(), state.uint32()];
  output.line('state', `version ${version} below offset ${committedTo} producers ${producers}`, {
    version,
    committedTo,
    producers,
  });
}

function dumpPartitionMetadata(bytes: Uint8Array, output: DumpOutput): void {
  const [, topicId] = /^topic_id: (\S+)$/m.exec(new TextDecoder().decode(bytes)) ?? [];
  if (topicId === undefined) output.fault('does not say which topic the directory belongs to');
  else output.line('state', `topic id ${topicId}`, { topicId });
}

function dumpHardState(bytes: Uint8Array, path: string, output: DumpOutput): void {
  const { states, tornBytes } = decodeHardStateFile(bytes, path);
  for (const [id, { currentTerm, votedFor }] of states) {
    const vote = votedFor === undefined ? 'no vote' : `voted for ${votedFor}`;
    output.line('state', `${id} term ${currentTerm} ${vote}`, { id, currentTerm, votedFor });
  }
  if (tornBytes > 0)
    output.line('state', `${tornBytes} bytes of an interrupted write`, { tornBytes });
}

/**
 * Dumps an event history file, which has one event per line. A damaged line is not reported as
 * corruption, because the broker simply skips it.
 */
function dumpHistory(bytes: Uint8Array, output: DumpOutput): void {
  for (const line of new TextDecoder().decode(bytes).split('\n')) {
    if (line === '') continue;
    const text = textOfLine(line);
    output.line('event', text ?? 'a damaged line, which the broker skips');
  }
}

function dumpMeta(bytes: Uint8Array, path: string, output: DumpOutput): void {
  const meta = decodeMeta(bytes, path);
  output.line(
    'state',
    `cluster ${meta.clusterId} node ${meta.nodeId} directory ${meta.directoryId} voters ` +
      meta.voters.map((voter) => `${voter.nodeId}@${voter.host}:${voter.port}`).join(','),
    { ...meta },
  );
}
