/** Reads a leader's log for the archive. */
import { bytesOf, type BatchChecksum } from './format/partition-manifest.ts';
import { ObjectBuilder } from './format/object-format.ts';
import { archivedTransactionBatch } from './format/transaction-cut.ts';
import { BrokerError } from '../../model/errors.ts';
import { offset } from '../../model/ids.ts';
import { position } from '../../model/log-position.ts';
import type { Replica } from '../../partition/replica.ts';
import { abortedAmong } from '../../partition/transactions/find-aborted-batches.ts';
import { baseOffsetAt, recordsCountAt } from '../../record/batch-header.ts';
import { isInTransaction, isTransactionMarker } from '../../record/transaction-marker.ts';
import { LogDamage, type Log, type SegmentView } from '../../storage/log.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import type { ArchiveLimits } from './context.ts';
import { checksumOf } from './batch-checksum.ts';

export interface LogPart {
  readonly builder: ObjectBuilder;
  /** The end offset of this part (exclusive). The next part starts here. */
  readonly end: number;
  /** False if compaction has removed records from this part. */
  readonly isIntact: boolean;
  readonly lastBatch: BatchChecksum | undefined;
  /** No batch of this part was written later. */
  readonly writtenMs: number;
}

/**
 * Reads as much of `[from, before)` as fits into one archive object. The range must be below the
 * last stable offset. Aborted batches and transaction markers are omitted, and committed batches
 * are converted to non-transactional ones, so that the archive needs no transaction index.
 * `visit` is called with each batch of the object, and its original.
 */
export async function readLogPart(
  replica: Replica,
  { from, before }: { readonly from: number; readonly before: number },
  { objectBytes, blockBytes }: ArchiveLimits,
  visit?: (archived: Uint8Array, logged: Uint8Array) => void,
): Promise<LogPart> {
  const builder = new ObjectBuilder(blockBytes);
  let [end, isIntact] = [from, true];
  let lastBatch: BatchChecksum | undefined;
  while (end < before && builder.bytes < objectBytes) {
    const { batches, aborted } = await readBatches(replica, { from: end, before }, blockBytes / 2);
    if (batches.length === 0) {
      [end, isIntact] = [before, false];
      break;
    }
    for (const batch of batches) {
      const [baseOffset, count] = [baseOffsetAt(batch), recordsCountAt(batch)];
      if (baseOffset > end || baseOffset + count < endOffsetOf(batch)) isIntact = false;
      end = endOffsetOf(batch);
      if (count === 0 || isTransactionMarker(batch) || aborted.has(batch)) continue;
      const archived = isInTransaction(batch) ? archivedTransactionBatch(batch) : batch;
      builder.add(archived);
      visit?.(archived, batch);
    }
    lastBatch = checksumOf(batches.at(-1)!) ?? lastBatch;
  }
  return { builder, end, isIntact, lastBatch, writtenMs: latestWriteMs(replica.log, from, end) };
}

/** Infinite if a part of the range is in no segment, as the newest records are only in the journal. */
function latestWriteMs(log: Log, from: number, end: number): number {
  const segments = segmentsOf(log).filter(
    (one) => one.to.nextOffset > from && one.from.nextOffset < end,
  );
  if ((segments.at(-1)?.to.nextOffset ?? -1) < end) return Infinity;
  const writtenMs = segments.reduce((max, one) => Math.max(max, one.writtenMs), -1);
  return writtenMs < 0 ? Infinity : writtenMs;
}

async function readBatches(
  replica: Replica,
  { from, before }: { readonly from: number; readonly before: number },
  bytesMax: number,
): Promise<{ batches: readonly Uint8Array[]; aborted: ReadonlySet<Uint8Array> }> {
  const { log } = replica;
  const requireReadable = (): void => {
    if (!replica.isServing) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
    if (from < log.logStartOffset) throw new LogDamage('retention overtook the upload', 'gone');
  };
  try {
    requireReadable();
    const { cleanEnd } = replica.compaction;
    const batches = await log.readBatches(offset(from), offset(before), bytesMax);
    const aborted = await abortedAmong(replica, batches, cleanEnd);
    requireReadable();
    return { batches, aborted };
  } catch (error) {
    if (error instanceof LogDamage && error.kind === 'damaged') void replica.repairs.found(error);
    throw error;
  }
}

export function segmentsOf({ rewriter: { closed, open } }: Log): readonly SegmentView[] {
  return open === undefined ? closed : [...closed, open];
}

/**
 * Estimates the size of the offset range `[from, before)`, assuming that the records within a
 * segment have about the same size.
 */
export function estimateBytes(log: Log, from: number, before: number): number {
  const segments = segmentsOf(log);
  // The newest records may not be in a segment yet, but only in the journal (the write-ahead log
  // that the partitions share).
  const tail = {
    from: segments.at(-1)?.to ?? position(log.logStartOffset, 0),
    to: log.lastPosition,
    bytes: log.sizeBytes - bytesOf(segments),
  };
  let bytes = 0;
  for (const segment of [...segments, tail]) {
    const [first, end] = [segment.from.nextOffset, segment.to.nextOffset];
    const overlap = Math.min(end, before) - Math.max(first, from);
    if (overlap > 0) bytes += (segment.bytes * overlap) / (end - first);
  }
  return bytes;
}
