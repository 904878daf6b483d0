/**
 * Reads committed records. The leader supports long polls and searches by time. Other replicas return what they know.
 *
 * The broker itself leaves out the batches of aborted transactions. Kafka sends them with a list, by which some clients filter
 * wrongly.
 */
import { BrokerError } from '../model/errors.ts';
import type { Offset, Term } from '../model/ids.ts';
import { offset } from '../model/ids.ts';
import { position } from '../model/position.ts';
import { leaderEpochAt } from '../record/batch-header.ts';
import { emptyBatchBefore, hasRecordsFrom } from '../record/reader-batches.ts';
import { isTransactionMarker } from '../record/transaction-marker.ts';
import { DiskFault } from '../platform/disk.ts';
import { endOffsetOf } from '../storage/reading/find-timestamp.ts';
import { LogDamage } from '../storage/log.ts';
import type { Replica } from './replica.ts';
import { abortedAmong } from './transactions/outcomes.ts';

/** What a reader sees of transactions. */
export interface Isolation {
  /** Also the records of open and aborted transactions. */
  readonly readUncommitted?: boolean | undefined;
  /** The reader knows the markers of transactions, as Kafka's clients do. Others get a header without records. */
  readonly takesMarkers?: boolean | undefined;
}

export interface Wanted extends Isolation {
  readonly offset: number;
  readonly bytesMax: number;
}

export interface Read extends Wanted {
  readonly bytesMin: number;
  /** On the monotonic clock: when to answer with what there is. */
  readonly deadlineMs: number;
}

export interface ReadBatches {
  /**
   * Each has records for the reader, except that the last may be a header without records: the reader goes on behind it.
   * It stands for what compaction has removed, or what this reader does not see.
   */
  readonly batches: readonly Uint8Array[];
  readonly highWatermark: Offset;
  /** Only while an open transaction keeps it below the high watermark. */
  readonly lastStableOffset?: Offset;
  readonly logStartOffset: Offset;
  readonly leaderEpoch: Term;
}

/** After this long a reader of a new leader is told to ask again. */
const SERVING_MS_MAX = 500;
/** Headers without records are small, and there may be many. */
const SKIPPED_BYTES = 64 * 1024;
/** An aborted transaction may be huge. After this much of it, the reader is told how far the read came. */
const HIDDEN_BYTES_MAX = 4 * 1024 * 1024;
const NOTHING_HIDDEN: ReadonlySet<Uint8Array> = new Set();
/** Each finds the log changed since the one before. */
const READS_MAX = 3;

/** Waits until there is enough to read. Throws BrokerErrors. `monotonic` is the clock that the deadline is on. */
export async function readCommitted(
  replica: Replica,
  read: Read,
  monotonic: () => number,
): Promise<ReadBatches> {
  const epoch = replica.raft.currentTerm;
  replica.refuseUnlessReadable();
  await untilServing(replica);
  for (;;) {
    const result = await readNow(replica, read);
    const leftMs = read.deadlineMs - monotonic();
    const isEnough = sizeOf(result.batches) >= read.bytesMin || isCutShort(result, read);
    if (leftMs <= 0 || isEnough || epoch !== replica.raft.currentTerm) return result;
    const after = awaitedOffset(result, read.offset);
    if (!hasMoved(replica, after)) await replica.waiters.wait(after, leftMs);
  }
}

/** What `readNow` returns beside the records. Undefined if it may refuse. */
export function stateAt(replica: Replica, from: number): ReadBatches | undefined {
  const isInLog = from >= replica.log.logStartOffset && from <= replica.logEndOffset;
  return replica.isServing && isInLog ? withoutRecords(replica) : undefined;
}

function withoutRecords(replica: Replica): ReadBatches {
  const { highWatermark, lastStableOffset } = replica;
  const { logStartOffset } = replica.log;
  const state = {
    batches: [],
    highWatermark,
    logStartOffset,
    leaderEpoch: replica.raft.currentTerm,
  };
  return lastStableOffset < highWatermark ? { ...state, lastStableOffset } : state;
}

/** Where the log ends for this reader. */
export function endFor(
  { highWatermark, lastStableOffset }: Pick<ReadBatches, 'highWatermark' | 'lastStableOffset'>,
  { readUncommitted }: Isolation,
): Offset {
  return readUncommitted === true ? highWatermark : (lastStableOffset ?? highWatermark);
}

/** Returns what is committed now. Throws BrokerErrors, also if the replica does not lead or is not ready yet. */
export async function readNow(replica: Replica, wanted: Wanted, reads = 1): Promise<ReadBatches> {
  // A deposed leader that does not know it yet lacks what the next one has committed. Its word that an offset does not
  // exist could make a reader start elsewhere for good.
  if (wanted.offset > replica.logEndOffset) await replica.confirmLeadership();
  refuseUnlessServing(replica);
  const from = offsetInLog(replica, wanted.offset);
  const state = withoutRecords(replica);
  const before = endFor(state, wanted);
  let batches: readonly Uint8Array[] = [];
  try {
    if (from < before) batches = await recordsBetween(replica, wanted, before);
  } catch (error) {
    // Retention may have taken the segment away during the read.
    if (error instanceof LogDamage || error instanceof DiskFault) offsetInLog(replica, from);
    const isGone = error instanceof LogDamage && error.kind === 'gone';
    const mayWork = isGone ? reads < READS_MAX : reads === 1 && (await isRepaired(replica, error));
    if (!mayWork) throw explained(replica, error);
    return readNow(replica, wanted, reads + 1);
  }
  refuseUnlessServing(replica);
  const { logStartOffset } = replica.log;
  return { ...state, batches, logStartOffset, leaderEpoch: replica.raft.currentTerm };
}

/** A reader that found nothing new at `from` waits for the high watermark to pass this offset. A marker moves it too. */
export function awaitedOffset({ highWatermark }: ReadBatches, from: number): Offset {
  return highWatermark > from ? highWatermark : offset(from);
}

/** Ask this right before waiting. During the read, more may have been committed or the leadership lost. */
export function hasMoved(replica: Replica, after: Offset): boolean {
  return replica.highWatermark > after || !replica.isServing;
}

/**
 * Reads what this replica knows to be committed from `from` on, whether it leads or not. No other leader takes that
 * back. Undefined if it knows of nothing or cannot read it. Then ask the leader.
 */
export async function readKnownCommitted(
  replica: Replica,
  wanted: Wanted,
): Promise<ReadBatches | undefined> {
  const state = withoutRecords(replica);
  const before = endFor(state, wanted);
  const { offset: from } = wanted;
  if (replica.faultReason !== undefined || from < state.logStartOffset || from >= before) {
    return undefined;
  }
  // A table that came with a snapshot may know of markers that this log does not have yet.
  const isTableAhead = replica.producers?.isTrueAt(replica.commitIndex) === false;
  if (isTableAhead && !replica.producers.transactions.isEmpty) return undefined;
  try {
    const batches = await recordsBetween(replica, wanted, before);
    return { ...state, batches, logStartOffset: replica.log.logStartOffset };
  } catch (error) {
    void isRepaired(replica, error);
    if (error instanceof LogDamage || error instanceof DiskFault) return undefined;
    throw error;
  }
}

/**
 * Leaves out what compaction has left without records, and what the reader does not see. An empty answer would hold up some
 * clients for ever, so there is at least a header.
 */
async function recordsBetween(
  replica: Replica,
  wanted: Wanted,
  before: Offset,
): Promise<readonly Uint8Array[]> {
  const { log, raft } = replica;
  const { bytesMax, takesMarkers = false } = wanted;
  const from = offset(wanted.offset);
  const { cleanEnd } = replica.compaction;
  let found = await log.readBatches(from, before, bytesMax);
  for (let hiddenBytes = 0; found.length > 0;) {
    const looked = wanted.readUncommitted ? NOTHING_HIDDEN : abortedAmong(replica, found, cleanEnd);
    const aborted = looked instanceof Promise ? await looked : looked;
    const isShown = (batch: Uint8Array): boolean =>
      hasRecordsFrom(batch, from) &&
      !aborted.has(batch) &&
      (takesMarkers || !isTransactionMarker(batch));
    if (found.every(isShown)) return fitting(found, bytesMax);
    const last = found.at(-1)!;
    const shown = found.filter(isShown);
    if (shown.length > 0) {
      const batches = fitting(shown, bytesMax);
      // Otherwise the reader would need another fetch for each transaction.
      const endsWithMarker = !takesMarkers && isTransactionMarker(last);
      return endsWithMarker && batches.length === shown.length
        ? [...shown, headerAt(last)]
        : batches;
    }
    hiddenBytes += sizeOf(found);
    if (hiddenBytes >= HIDDEN_BYTES_MAX) return [headerAt(last)];
    const next = endOffsetOf(last);
    found =
      next < before ? await log.readBatches(next, before, Math.max(bytesMax, SKIPPED_BYTES)) : [];
  }
  const epoch = raft.termAt(position(before, 0));
  if (epoch === undefined) throw new LogDamage(`offset ${from} is no longer in the log`, 'gone');
  return [emptyBatchBefore(before, epoch)];
}

function headerAt(last: Uint8Array): Uint8Array {
  return emptyBatchBefore(endOffsetOf(last), leaderEpochAt(last));
}

/** The first one whatever its size. */
function fitting(batches: readonly Uint8Array[], bytesMax: number): readonly Uint8Array[] {
  let left = bytesMax;
  const end = batches.findIndex((batch, at) => (left -= batch.length) < 0 && at > 0);
  return end === -1 ? batches : batches.slice(0, end);
}

export function sizeOf(batches: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const batch of batches) bytes += batch.length;
  return bytes;
}

/** Returns true if there are more records for the reader than fitted into the answer. */
export function isCutShort(result: ReadBatches, wanted: Omit<Wanted, 'bytesMax'>): boolean {
  const last = result.batches.at(-1);
  return (last === undefined ? wanted.offset : endOffsetOf(last)) < endFor(result, wanted);
}

/** A new leader does not know yet how far its log is committed. A round trip and a sync later it does. */
export function untilServing(replica: Replica): Promise<void> | undefined {
  if (!replica.isLeader || replica.isServing) return undefined;
  return replica.waiters.wait(offset(Number.MAX_SAFE_INTEGER), SERVING_MS_MAX);
}

function refuseUnlessServing(replica: Replica): void {
  replica.refuseUnlessReadable();
  if (!replica.isServing) {
    throw new BrokerError(
      'LEADER_NOT_AVAILABLE',
      `The new leader of ${replica.options.name} is not ready yet; try again in a moment.`,
    );
  }
}

/**
 * As in Kafka, a reader may wait at offsets between the high watermark and the log end. It is ahead of what this leader
 * knows to be committed, but not of the log.
 */
function offsetInLog(replica: Replica, wanted: number): Offset {
  const start = replica.log.logStartOffset;
  const end = replica.logEndOffset;
  if (!Number.isSafeInteger(wanted) || wanted < start || wanted > end) {
    throw new BrokerError(
      'OFFSET_OUT_OF_RANGE',
      `Offset ${wanted} is not in ${replica.options.name}, which has offsets ${start} to ${end}.`,
      { startOffset: start, endOffset: end },
    );
  }
  return offset(wanted);
}

/**
 * Finds a committed record below `before` by its time. If retention deletes it in the meantime, searches again after
 * the new log start.
 */
export async function findCommitted(
  replica: Replica,
  timestampMs: number,
  before: Offset,
): ReturnType<Replica['log']['findTimestamp']> {
  for (let mayRepair = true; ;) {
    const { logStartOffset } = replica.log;
    try {
      return await replica.log.findTimestamp(timestampMs, before);
    } catch (error) {
      const isGone = error instanceof LogDamage && error.kind === 'gone';
      if (isGone && replica.log.logStartOffset !== logStartOffset) continue;
      if (!mayRepair || !(await isRepaired(replica, error))) throw explained(replica, error);
      mayRepair = false;
    }
  }
}

/** Another replica may have what cannot be read here. */
async function isRepaired({ repairs }: Replica, error: unknown): Promise<boolean> {
  return error instanceof LogDamage && error.kind === 'damaged' && repairs.found(error);
}

function explained(replica: Replica, error: unknown): unknown {
  if (!(error instanceof LogDamage) && !(error instanceof DiskFault)) return error;
  return new BrokerError(
    'KAFKA_STORAGE_ERROR',
    `Reading ${replica.options.name} failed: ${error.message}`,
  );
}
