/**
 * Recovers a partition's log from its directory, and returns it fully synced
 * (docs/internals/formats/segment.md). Recovery first finishes any change that a crash interrupted.
 * It then reads the checkpoint and the segments, oldest first.
 *
 * Unreadable bytes are either a write that a crash cut short, or damage to synced data. To tell the
 * two apart, every write records how far the log was synced when that write began. If the
 * unreadable bytes come after all data that is known to be synced, recovery truncates them.
 * Otherwise, unless the journal has the missing entries, recovery reports the damage and changes
 * nothing.
 *
 * After an unclean shutdown, recovery copies the last write to a new file and syncs that file.
 * Syncing the old file is not enough. If an earlier sync failed, the kernel considers the pages
 * clean, so a second sync would succeed without writing them.
 */
import type { Offset } from '../../model/ids.ts';
import type { DeletedRecords } from '../../model/log-entry.ts';
import { position, type Position } from '../../model/log-position.ts';
import type { Disk } from '../../platform/disk.ts';
import {
  finishReset,
  finishRewrite,
  listOrMakeDirectory,
  LOG_SUFFIX,
  logPath,
  UNREADABLE_SUFFIX,
} from './directory-repair.ts';
import { readWholeFile, replaceFile, TEMPORARY_SUFFIX } from '../disk/checksummed-binary-file.ts';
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
  encodeLogStart,
  LOG_START,
  newLogStart,
  PRODUCER_STATE,
  RESET,
  REWRITE,
  SWAP,
  TRIMMED,
  type LogStart,
} from '../log-files.ts';
import { LogDamage, NOT_COMPACTED, type Compacted } from '../log.ts';
import type { LogOutline } from '../log-outline.ts';
import { NewestSegment, newestSegmentIn } from '../segments/newest-segment.ts';
import { located, SegmentChain, type Leftover, type RecoveryOptions } from './segment-chain.ts';
import { decodeSwap, recoverSwap } from '../segments/segment-swap.ts';
import type { Segment } from '../segments/segment.ts';

export interface RecoveredDirectory {
  readonly start: LogStart;
  /**
   * The checkpoint of the producer state that was saved with this log. Undefined if the file is
   * missing or damaged, in which case the producer state has to be rebuilt from the log.
   */
  readonly checkpoint: Uint8Array | undefined;
  readonly compacted: Compacted;
  readonly trimmedTo: Offset | undefined;
  /** It is for an earlier log start if an older version has deleted records since. */
  readonly deleted: DeletedRecords | undefined;
  readonly segments: Segment[];
  /**
   * An index of the log's Raft terms and configurations. It begins at the first segment, which may
   * begin before the log start.
   */
  readonly outline: LogOutline;
  readonly newest: NewestSegment;
}

export async function recoverDirectory(options: RecoveryOptions): Promise<RecoveredDirectory> {
  const { disk, directory } = options;
  await finishIntents(options);
  const names = await listOrMakeDirectory(disk, directory);
  const segmentNames = segmentNamesOf(directory, names);
  const newest = newestSegmentIn(names);
  if (newest !== undefined && !segmentNames.includes(newest)) {
    throw new LogDamage(`${directory} has lost its newest segment, ${newest}${LOG_SUFFIX}`);
  }
  const start = await loadLogStart(options, names);
  const cleanStop = await loadOptional(options, names, [
    CLEAN_STOP,
    decodeCleanStop,
    'log-clean-stop-unreadable',
  ]);
  const stored =
    (await loadOptional(options, names, [
      COMPACTED,
      decodeCompacted,
      'log-compacted-unreadable',
    ])) ?? NOT_COMPACTED;
  const chain = new SegmentChain({
    options,
    names: new Set(names),
    start,
    cleanStop,
    newest,
    compactedTo: passedWithin(stored, start),
  });
  for (const [i, name] of segmentNames.entries()) {
    await chain.add(name, i === segmentNames.length - 1);
  }
  chain.check();
  const { segments, outline } = chain;
  const naming = new NewestSegment(disk, directory, names);
  if (newest !== undefined) {
    await naming.replace(segments.some(({ name }) => name === newest) ? newest : undefined);
  }
  for (const leftover of chain.leftovers) await removeLeftovers(options, leftover);
  await reopen(options, names, segments);
  const checkpoint = await loadOptional(options, names, [
    PRODUCER_STATE,
    decodeProducerState,
    'log-checkpoint-unreadable',
  ]);
  const trimmedTo = await loadOptional(options, names, [
    TRIMMED,
    decodeTrimmed,
    'log-trimmed-unreadable',
  ]);
  const rows = await loadOptional(options, names, [
    DELETED,
    decodeDeleted,
    'log-deleted-unreadable',
  ]);
  const deleted = rows?.findLast(({ logStartOffset }) => logStartOffset <= start.logStartOffset);
  const end = segments.at(-1)?.end ?? start.base.position;
  const isBeyondLog = end.nextOffset < passedWithin(stored, start).nextOffset;
  const compacted = isBeyondLog ? await discardCompacted(options) : stored;
  return { start, checkpoint, compacted, trimmedTo, deleted, segments, outline, newest: naming };
}

/**
 * Returns the position up to which the saved compaction progress proves that the segment files are
 * durable.
 *
 * Progress at or before the log start proves nothing, so the result is then position 0. A
 * compaction pass saves the log start as its progress even if it finds no records. At that time,
 * the earlier entries might be durable only in the shared write-ahead journal.
 */
function passedWithin({ passedTo }: Compacted, { logStartOffset }: LogStart): Position {
  return position(passedTo > logStartOffset ? passedTo : 0, 0);
}

/**
 * Deletes the stored compaction progress. Called when that progress is beyond the log end, which
 * can happen if an older release truncated the log. Otherwise, new records at the truncated offsets
 * would wrongly count as compacted.
 */
async function discardCompacted({ disk, directory, logger }: RecoveryOptions): Promise<Compacted> {
  const path = `${directory}/${COMPACTED}`;
  logger.warn('log-compacted-unreadable', { path, reason: 'it belongs to a longer log' });
  await disk.remove(path);
  await disk.syncDirectory(directory);
  return NOT_COMPACTED;
}

/**
 * Removes a leftover segment file. If the file is unreadable, it is renamed instead and kept for
 * manual inspection, because it may hold durable data and not just a torn write.
 */
async function removeLeftovers(
  { disk, directory, logger }: RecoveryOptions,
  { name, reason }: Leftover,
): Promise<void> {
  const path = logPath(directory, name);
  if (reason === undefined) return disk.remove(path);
  const kept = `${path}${UNREADABLE_SUFFIX}`;
  logger.warn('log-segment-unreadable', { path, reason, kept });
  await disk.rename(path, kept);
}

/**
 * Completes any change to the log's files that a crash interrupted. Each such change first writes
 * an intent file that describes it, and this function looks for those files.
 *
 * If it finds the intent file `reset`, the whole log was being replaced. The old files might be
 * damaged, so they are not read.
 */
export async function finishIntents({
  disk,
  directory,
  identity,
  logger,
  journaled,
}: Pick<
  RecoveryOptions,
  'disk' | 'directory' | 'identity' | 'logger' | 'journaled'
>): Promise<void> {
  const names = await listOrMakeDirectory(disk, directory);
  if (names.includes(RESET)) {
    await readIfValid(disk, `${directory}/${RESET}`, (bytes) => decodeLogStart(identity, bytes));
    logger.warn('log-reset-finished', { directory });
    await journaled?.forget();
    await finishReset(disk, directory);
    return;
  }
  // Finish an interrupted segment swap before removing temporary files, because the replacement
  // segment looks like a temporary file.
  if (names.includes(SWAP)) {
    const swap = await readIfValid(disk, `${directory}/${SWAP}`, (bytes) =>
      decodeSwap(identity, bytes),
    );
    logger.warn('log-swap-finished', { directory, segment: swap.name });
    await recoverSwap(disk, directory, { names, swap });
    return finishIntents({ disk, directory, identity, logger, journaled });
  }
  for (const name of names) {
    if (name.endsWith(TEMPORARY_SUFFIX)) await disk.remove(`${directory}/${name}`);
  }
  if (names.includes(REWRITE)) {
    const rewrite = await readIfValid(disk, `${directory}/${REWRITE}`, (bytes) =>
      decodeTailRewrite(identity, bytes),
    );
    logger.warn('log-rewrite-finished', { directory, bytes: rewrite.bytes.length });
    await finishRewrite(disk, directory, rewrite);
  }
}

/**
 * Returns the sorted segment names. Unrelated files in the directory are ignored. Throws LogDamage
 * if a log or index file has an invalid name.
 */
function segmentNamesOf(directory: string, names: readonly string[]): string[] {
  const segments: string[] = [];
  for (const name of names) {
    const [, stem, ending] = /^(.*)(\.log|\.index|\.timeindex)$/.exec(name) ?? [];
    if (stem === undefined) continue;
    if (!/^\d{20}$/.test(stem)) {
      throw new LogDamage(
        `${directory}/${name} does not have a valid name for a log file; move it elsewhere`,
      );
    }
    if (ending === LOG_SUFFIX) segments.push(stem);
  }
  return segments.sort();
}

async function loadLogStart(options: RecoveryOptions, names: readonly string[]): Promise<LogStart> {
  const { disk, directory, identity, bootstrap } = options;
  const path = `${directory}/${LOG_START}`;
  if (names.includes(LOG_START)) {
    return readIfValid(disk, path, (bytes) => decodeLogStart(identity, bytes));
  }
  if (names.some((name) => name.endsWith(LOG_SUFFIX)))
    throw new LogDamage(`${directory} has segments but no ${LOG_START} checkpoint`);
  const start = newLogStart(bootstrap);
  await replaceFile(disk, directory, LOG_START, encodeLogStart(identity, start));
  return start;
}

/**
 * Reads a file without which the log loses no record. Returns undefined if it is missing or
 * damaged, and logs `event` in the second case.
 */
async function loadOptional<T>(
  { disk, directory, identity, logger }: RecoveryOptions,
  names: readonly string[],
  [name, decode, event]: readonly [string, (identity: Uint8Array, bytes: Uint8Array) => T, string],
): Promise<T | undefined> {
  if (!names.includes(name)) return undefined;
  const path = `${directory}/${name}`;
  try {
    return decode(identity, (await readWholeFile(disk, path)) ?? new Uint8Array(0));
  } catch (error) {
    if (!(error instanceof LogDamage)) throw error;
    logger.warn(event, { path, reason: error.message });
    return undefined;
  }
}

/**
 * Prepares the log for new appends. Removes the index files of the last segment and the
 * `clean-stop` file (which records a clean shutdown), because the next append would make them
 * stale.
 */
async function reopen(
  { disk, directory }: RecoveryOptions,
  names: readonly string[],
  segments: readonly Segment[],
): Promise<void> {
  const indexed = new Set(segments.slice(0, -1).map((segment) => segment.name));
  const isStale = (name: string): boolean => {
    const [, stem] = /^(\d{20})\.(?:index|timeindex)$/.exec(name) ?? [];
    if (stem === undefined) return name === CLEAN_STOP;
    return !indexed.has(stem);
  };
  const stale = names.filter(isStale);
  for (const name of stale) await disk.remove(`${directory}/${name}`);
  // Make the removals durable. The previous process might also have crashed after it created a
  // segment and before it synced the directory, and this sync covers that case too.
  await disk.syncDirectory(directory);
}

async function readIfValid<T>(
  disk: Disk,
  path: string,
  decode: (bytes: Uint8Array) => T,
): Promise<T> {
  const bytes = await readWholeFile(disk, path);
  try {
    return decode(bytes ?? new Uint8Array(0));
  } catch (error) {
    throw located(error, path);
  }
}
