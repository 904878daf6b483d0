/** Finds out what a log must remember of the records that it is about to delete. */
import { offset } from '../model/ids.ts';
import type { DeletedRecords } from '../model/log-entry.ts';
import { attributesAt, baseOffsetAt, CONTROL_BIT, maxTimestampAt } from '../record/batch-header.ts';
import { iterateRecords } from '../record/iterate-records.ts';
import type { Log } from './log.ts';
import { endOffsetOf } from './reading/find-timestamp.ts';
import type { SegmentFiles } from './segments/segment-files.ts';
import type { Segment } from './segments/segment.ts';

/**
 * Appends wait for a deletion, so only a segment up to this size is read whole. A larger one is read
 * from its end, until its time index shows that nothing later comes before.
 */
const SMALL_SEGMENT_BYTES = 256 * 1024;
const READ_BYTES = 256 * 1024;
const READS_MAX = 16;

/** For records that an older version has deleted. */
export function unknownBefore(logStartOffset: number): DeletedRecords {
  return { logStartOffset, maxTimestampMs: -1, endOffset: logStartOffset };
}

/**
 * Adds the records up to the offset `to`. Timestamps after `nowMs` count as `nowMs`, or the deletion
 * of a record from a wrong clock would fail the reads of years to come.
 */
export async function addDeleted(
  { log, files }: { readonly log: Pick<Log, 'readBatches'>; readonly files: SegmentFiles },
  earlier: DeletedRecords,
  to: number,
  nowMs: number,
): Promise<DeletedRecords> {
  const from = earlier.logStartOffset;
  let maxMs = earlier.maxTimestampMs;
  let endOffset = earlier.endOffset;

  const addRange = async (start: number, end: number, segment?: Segment): Promise<void> => {
    const isLarge = segment !== undefined && segment.bytes > SMALL_SEGMENT_BYTES;
    // The time index also counts markers, so it gives only a bound for the records before `unread`.
    let [unread, boundMs] = [end, segment?.maxTimestampMs ?? nowMs];
    let reads = 0;
    try {
      if (boundMs <= maxMs && endOffset >= end) return;
      const found =
        isLarge && (await files.findIndexed((all) => all.find((one) => one === segment)));
      while (unread > start && (boundMs > maxMs || endOffset < unread)) {
        const indexed = found ? found.index.timeAtOrBefore(unread - 1) : undefined;
        const first = Math.max(indexed?.offset ?? start, start);
        for (let next = first; next < unread; reads += 1) {
          if (reads === READS_MAX) throw new RangeError('the time index has no entry nearby');
          const batches = await log.readBatches(offset(next), offset(unread), READ_BYTES);
          for (const batch of batches) {
            if ((attributesAt(batch) & CONTROL_BIT) !== 0) continue;
            maxMs = Math.max(maxMs, maxTimestampBefore(batch, end));
            endOffset = Math.max(endOffset, Math.min(endOffsetOf(batch), end));
          }
          next = batches.length === 0 ? unread : endOffsetOf(batches.at(-1)!);
        }
        [unread, boundMs] = [first, indexed?.timestampMs ?? -1];
      }
    } catch {
      // Damaged records must be deletable.
      maxMs = Math.max(maxMs, boundMs);
      endOffset = Math.max(endOffset, unread);
    }
  };

  // The newest records come first, because they usually make it needless to read older segments.
  // Those after the last segment are only in the journal.
  let end = to;
  for (const segment of [undefined, ...files.segments.toReversed()]) {
    const start = Math.max(from, (segment?.start ?? files.end).nextOffset);
    if (start >= end) continue;
    await addRange(start, end, segment);
    end = start;
  }
  const maxTimestampMs = Math.max(earlier.maxTimestampMs, Math.min(maxMs, Math.floor(nowMs)));
  return { logStartOffset: to, maxTimestampMs, endOffset };
}

/** The highest timestamp of the batch's records before the offset `end`, or -1. */
export function maxTimestampBefore(batch: Uint8Array, end: number): number {
  if (baseOffsetAt(batch) >= end) return -1;
  if (endOffsetOf(batch) <= end) return maxTimestampAt(batch);
  let maxMs = -1;
  for (const record of iterateRecords(batch)) {
    if (record.offset < end) maxMs = Math.max(maxMs, record.timestampMs);
  }
  return maxMs;
}
