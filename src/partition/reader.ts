/**
 * Reads committed records. The leader supports long polling and lookups by timestamp. Other
 * replicas return what they know to be committed.
 *
 * The broker filters out the batches of aborted transactions itself. Kafka sends them along with a
 * list of aborted transactions, which some clients apply incorrectly.
 */
import { BrokerError } from '../model/errors.ts';
import type { Offset, Term } from '../model/ids.ts';
import { offset } from '../model/ids.ts';
import type { Isolation } from '../model/isolation-level.ts';
import { position } from '../model/log-position.ts';
import { leaderEpochAt } from '../record/batch-header.ts';
import { emptyBatchBefore, hasRecordsFrom } from '../record/empty-batches.ts';
import { isTransactionMarker } from '../record/transaction-marker.ts';
import { DiskFault } from '../platform/disk.ts';
import { endOffsetOf } from '../storage/reading/find-timestamp.ts';
import { LogDamage } from '../storage/log.ts';
import type { Replica } from './replica.ts';
import { abortedAmong } from './transactions/find-aborted-batches.ts';
import { archiveTooSlow, isDownloading, readableStart, REMOTE_WAIT_MS } from './remote-log.ts';

export interface ReadRequest extends Isolation {
  readonly offset: number;
  readonly bytesMax: number;
}

export interface WaitingRead extends ReadRequest {
  readonly bytesMin: number;
  /**
   * The time, on the monotonic clock, at which the read stops waiting and responds with the records
   * that are available.
   */
  readonly deadlineMs: number;
}

export interface ReadBatches {
  /**
   * Every batch contains records for the reader, except that the last batch may be empty (a header
   * only). The empty batch advances the reader past records that were compacted away or are hidden
   * from this reader.
   */
  readonly batches: readonly Uint8Array[];
  readonly highWatermark: Offset;
  /**
   * The last stable offset. It is set only while an open transaction keeps it below the high
   * watermark.
   */
  readonly lastStableOffset?: Offset;
  readonly logStartOffset: Offset;
  readonly leaderEpoch: Term;
}

/** How long a read waits for a new leader to become ready before the reader is told to retry. */
const SERVING_MS_MAX = 500;
/**
 * While skipping empty or aborted batches, read at least this many bytes at a time. A long sequence
 * of small batches would otherwise take many reads.
 */
const SKIPPED_BYTES = 64 * 1024;
/**
 * An aborted transaction may be huge. After skipping this many bytes, the read returns an empty
 * batch that only advances the reader's position.
 */
const HIDDEN_BYTES_MAX = 4 * 1024 * 1024;
const NOTHING_HIDDEN: ReadonlySet<Uint8Array> = new Set();
/** The maximum number of attempts when the log keeps changing during the read. */
const READS_MAX = 3;

/**
 * Waits until there is enough to read. Throws a BrokerError on failure. `monotonic` is the clock
 * against which the deadline is measured.
 */
export async function readCommitted(
  replica: Replica,
  read: WaitingRead,
  monotonic: () => number,
): Promise<ReadBatches> {
  const epoch = replica.raft.currentTerm;
  replica.refuseUnlessReadable();
  await untilServing(replica);
  const start = readableStart(replica);
  for (;;) {
    const result = await readNow(replica, read);
    if (result.batches.length === 0 && read.offset < replica.log.logStartOffset) {
      if (await untilDownloaded(replica, read, monotonic)) continue;
      return result;
    }
    const leftMs = read.deadlineMs - monotonic();
    const isEnough = sizeOf(result.batches) >= read.bytesMin || isCutShort(result, read);
    if (leftMs <= 0 || isEnough || epoch !== replica.raft.currentTerm) return result;
    // A gateway must tell its filtered readers their positions if the log start has passed them.
    if (result.batches.length === 0 && result.logStartOffset > start) return result;
    const after = awaitedOffset(result, read.offset);
    if (!hasMoved(replica, after)) await replica.waiters.wait(after, leftMs, { isReader: true });
  }
}

/**
 * Waits until the records at the read offset have been downloaded from the archive, and returns
 * true.
 *
 * If the wait times out, the function returns false for a long poll, and throws a retriable error
 * for any other read. The error is needed because the caller of such a read would mistake an empty
 * result for the end of the log.
 */
async function untilDownloaded(
  replica: Replica,
  read: WaitingRead,
  monotonic: () => number,
): Promise<boolean> {
  const isLongPoll = read.bytesMin > 0 && read.deadlineMs > monotonic();
  const deadlineMs = isLongPoll ? read.deadlineMs : monotonic() + REMOTE_WAIT_MS;
  while (isDownloading(replica, read.offset)) {
    const leftMs = deadlineMs - monotonic();
    if (leftMs <= 0 && isLongPoll) return false;
    if (leftMs <= 0) throw archiveTooSlow(replica);
    await replica.waiters.wait(offset(Number.MAX_SAFE_INTEGER), leftMs, { isReader: true });
  }
  return true;
}

/**
 * Returns the partition state that `readNow` would report, such as the high watermark, without
 * reading any records. Returns undefined if `readNow` might reject the read.
 */
export function stateAt(replica: Replica, from: number): ReadBatches | undefined {
  const isInLog = from >= readableStart(replica) && from <= replica.logEndOffset;
  return replica.isServing && isInLog ? withoutRecords(replica) : undefined;
}

function withoutRecords(replica: Replica): ReadBatches {
  const { highWatermark, lastStableOffset } = replica;
  const state = {
    batches: [],
    highWatermark,
    logStartOffset: readableStart(replica),
    leaderEpoch: replica.raft.currentTerm,
  };
  return lastStableOffset < highWatermark ? { ...state, lastStableOffset } : state;
}

/**
 * Returns the offset up to which this reader may read: the high watermark or the last stable
 * offset, depending on its isolation level.
 */
export function endFor(
  { highWatermark, lastStableOffset }: Pick<ReadBatches, 'highWatermark' | 'lastStableOffset'>,
  { readUncommitted }: Isolation,
): Offset {
  return readUncommitted === true ? highWatermark : (lastStableOffset ?? highWatermark);
}

/**
 * Returns the records that are committed now. Throws a BrokerError, for example if the replica is
 * not the leader or is not ready yet. Archived records that are still being downloaded are left out.
 */
export async function readNow(
  replica: Replica,
  request: ReadRequest,
  reads = 1,
): Promise<ReadBatches> {
  // Confirm leadership before reporting an offset as out of range. This broker may have been
  // deposed without noticing, and may lack records that the new leader has committed. A wrong error
  // could make the reader reset its position.
  if (request.offset > replica.logEndOffset) await replica.confirmLeadership();
  refuseUnlessServing(replica);
  const from = offsetInLog(replica, request.offset);
  const state = withoutRecords(replica);
  if (from < replica.log.logStartOffset) {
    return { ...state, batches: replica.remoteLog!.read(from, request.bytesMax) };
  }
  const before = endFor(state, request);
  if (from >= before) return state;
  let batches: readonly Uint8Array[];
  try {
    batches = await recordsBetween(replica, request, before);
  } catch (error) {
    // Retention may have deleted the segment during the read.
    const isFault = error instanceof LogDamage || error instanceof DiskFault;
    if (isFault && from < replica.log.logStartOffset) return readNow(replica, request, reads);
    const isGone = error instanceof LogDamage && error.kind === 'gone';
    const mayRetry = isGone ? reads < READS_MAX : reads === 1 && (await isRepaired(replica, error));
    if (!mayRetry) throw toStorageError(replica, error);
    return readNow(replica, request, reads + 1);
  }
  refuseUnlessServing(replica);
  const logStartOffset = readableStart(replica);
  return { ...state, batches, logStartOffset, leaderEpoch: replica.raft.currentTerm };
}

/**
 * Returns the offset to wait on after a read at `from` has found no new records. The reader is
 * woken when the high watermark passes that offset, even if only a transaction marker was
 * committed.
 */
export function awaitedOffset({ highWatermark }: ReadBatches, from: number): Offset {
  return highWatermark > from ? highWatermark : offset(from);
}

/**
 * True if the high watermark has passed `after` or the replica is no longer serving as leader.
 * Check this right before waiting for new records, because either may have happened during the
 * read.
 */
export function hasMoved(replica: Replica, after: Offset): boolean {
  return replica.highWatermark > after || !replica.isServing;
}

/**
 * Reads the records that this replica knows to be committed, whether or not it is the leader. No
 * later leader can undo them. Returns undefined if there are none or they cannot be read, in which
 * case the caller should ask the leader.
 */
export async function readKnownCommitted(
  replica: Replica,
  request: ReadRequest,
): Promise<ReadBatches | undefined> {
  const state = withoutRecords(replica);
  const before = endFor(state, request);
  const { offset: from } = request;
  if (replica.faultReason !== undefined || from < replica.log.logStartOffset || from >= before) {
    return undefined;
  }
  // Let the leader serve the read if this replica's producer state is ahead of its commit index, as
  // can happen after a snapshot is installed. In that case, the producer state might show a
  // transaction as ended although its marker is not in this replica's log yet.
  const isTableAhead = replica.producers?.isTrueAt(replica.commitIndex) === false;
  if (isTableAhead && !replica.producers.transactions.isEmpty) return undefined;
  try {
    const batches = await recordsBetween(replica, request, before);
    return { ...state, batches, logStartOffset: readableStart(replica) };
  } catch (error) {
    void isRepaired(replica, error);
    if (error instanceof LogDamage || error instanceof DiskFault) return undefined;
    throw error;
  }
}

/**
 * Reads the batches up to the offset `before` (exclusive). Batches that compaction has emptied are
 * always filtered out. Aborted batches and transaction markers are filtered out unless the reader
 * asks for them.
 *
 * If every batch is filtered out, returns one empty batch that advances the reader's position. A
 * response without any batch would stall some clients forever.
 */
async function recordsBetween(
  replica: Replica,
  request: ReadRequest,
  before: Offset,
): Promise<readonly Uint8Array[]> {
  const { log, raft } = replica;
  const { bytesMax, takesMarkers = false } = request;
  const from = offset(request.offset);
  const { cleanEnd } = replica.compaction;
  let found = await log.readBatches(from, before, bytesMax);
  for (let hiddenBytes = 0; found.length > 0;) {
    const abortedOrPending = request.readUncommitted
      ? NOTHING_HIDDEN
      : abortedAmong(replica, found, cleanEnd);
    const aborted = abortedOrPending instanceof Promise ? await abortedOrPending : abortedOrPending;
    const isVisible = (batch: Uint8Array): boolean =>
      hasRecordsFrom(batch, from) &&
      !aborted.has(batch) &&
      (takesMarkers || !isTransactionMarker(batch));
    if (found.every(isVisible)) return batchesWithin(found, bytesMax);
    const last = found.at(-1)!;
    const visible = found.filter(isVisible);
    if (visible.length > 0) {
      const batches = batchesWithin(visible, bytesMax);
      // If the last batch is a transaction marker that is hidden from this reader, append an empty
      // batch that advances the reader past the marker. Otherwise the reader would need an extra
      // fetch for each transaction.
      const endsWithMarker = !takesMarkers && isTransactionMarker(last);
      return endsWithMarker && batches.length === visible.length
        ? [...visible, headerAt(last)]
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

/**
 * Returns as many batches from the start of the list as fit in `bytesMax`. The first batch is
 * always included, regardless of its size.
 */
export function batchesWithin(
  batches: readonly Uint8Array[],
  bytesMax: number,
): readonly Uint8Array[] {
  let left = bytesMax;
  const end = batches.findIndex((batch, at) => (left -= batch.length) < 0 && at > 0);
  return end === -1 ? batches : batches.slice(0, end);
}

export function sizeOf(batches: readonly Uint8Array[]): number {
  let bytes = 0;
  for (const batch of batches) bytes += batch.length;
  return bytes;
}

/** Returns true if there are more records for the reader than fit into the response. */
export function isCutShort(result: ReadBatches, request: Omit<ReadRequest, 'bytesMax'>): boolean {
  const last = result.batches.at(-1);
  return (last === undefined ? request.offset : endOffsetOf(last)) < endFor(result, request);
}

/**
 * Waits briefly for a new leader to become ready for reads. After an election, the leader needs one
 * round trip and one disk sync to learn its commit index.
 */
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
 * Throws OFFSET_OUT_OF_RANGE unless the offset is within the log. As in Kafka, a reader may wait at
 * an offset between the high watermark and the log end.
 */
function offsetInLog(replica: Replica, request: number): Offset {
  const start = readableStart(replica);
  const end = replica.logEndOffset;
  if (!Number.isSafeInteger(request) || request < start || request > end) {
    throw new BrokerError(
      'OFFSET_OUT_OF_RANGE',
      `Offset ${request} is not in ${replica.options.name}, which has offsets ${start} to ${end}.`,
      { startOffset: start, endOffset: end },
    );
  }
  return offset(request);
}

/**
 * Finds the first committed record below the offset `before` whose timestamp is at least
 * `timestampMs`. If retention deletes the segment during the search, the search restarts from the
 * new log start.
 */
export async function findCommitted(
  replica: Replica,
  timestampMs: number,
  before: Offset,
): ReturnType<Replica['log']['findTimestamp']> {
  for (let mayRepair = true; ;) {
    const { logStartOffset } = replica.log;
    const remoteLog = logStartOffset > 0 ? replica.remoteLog : undefined;
    if (remoteLog !== undefined) {
      const archived = await remoteLog.findTimestamp(timestampMs, logStartOffset);
      if (archived !== undefined) return archived;
      if (replica.log.logStartOffset !== logStartOffset) continue;
    }
    try {
      return await replica.log.findTimestamp(timestampMs, before);
    } catch (error) {
      const isGone = error instanceof LogDamage && error.kind === 'gone';
      if (isGone && replica.log.logStartOffset !== logStartOffset) continue;
      if (!mayRepair || !(await isRepaired(replica, error))) throw toStorageError(replica, error);
      mayRepair = false;
    }
  }
}

/**
 * Tries to repair a damaged log range from another replica. Resolves with true if the read can be
 * retried.
 */
async function isRepaired({ repairs }: Replica, error: unknown): Promise<boolean> {
  return error instanceof LogDamage && error.kind === 'damaged' && repairs.found(error);
}

function toStorageError(replica: Replica, error: unknown): unknown {
  if (!(error instanceof LogDamage) && !(error instanceof DiskFault)) return error;
  return new BrokerError(
    'KAFKA_STORAGE_ERROR',
    `Reading ${replica.options.name} failed: ${error.message}`,
  );
}
