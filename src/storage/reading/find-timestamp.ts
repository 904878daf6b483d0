/**
 * Finds the first record at or after a given timestamp. Both implementations of `Log` share this
 * code.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { offset, term, type Offset, type Term } from '../../model/ids.ts';
import {
  baseOffsetAt,
  lastOffsetDeltaAt,
  leaderEpochAt,
  maxTimestampAt,
} from '../../record/batch-header.ts';
import { iterateRecords } from '../../record/iterate-records.ts';
import type { Log } from '../log.ts';

/** The index usually leads close to the record, so the reads start small. */
const SEARCH_BYTES_MIN = 16 * 1024;
const SEARCH_BYTES_MAX = 1024 * 1024;

export interface TimestampQuery {
  readonly timestampMs: number;
  /** The search starts at this offset. */
  readonly from: Offset;
  readonly before: Offset;
}

export type FoundTimestamp = {
  readonly offset: Offset;
  readonly timestampMs: number;
  readonly term: Term;
};

/**
 * Returns the first record in the offset range whose timestamp is at least `query.timestampMs`. It
 * scans the batches in order, because timestamps in a log can be out of order.
 */
export async function findTimestampIn(
  log: Pick<Log, 'readBatches'>,
  query: TimestampQuery,
): Promise<FoundTimestamp | undefined> {
  let next = query.from;
  let bytes = SEARCH_BYTES_MIN;
  while (next < query.before) {
    const batches = await log.readBatches(next, query.before, bytes);
    for (const batch of batches) {
      const found = findInBatch(batch, query);
      if (found !== undefined) return found;
    }
    const last = batches.at(-1);
    if (last === undefined) return undefined;
    next = endOffsetOf(last);
    bytes = Math.min(8 * bytes, SEARCH_BYTES_MAX);
  }
  return undefined;
}

/** Returns the offset after the batch's last record. */
export function endOffsetOf(batch: Uint8Array): Offset {
  return offset(baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1);
}

function findInBatch(batch: Uint8Array, query: TimestampQuery): FoundTimestamp | undefined {
  if (maxTimestampAt(batch) < query.timestampMs) return undefined;
  const found = firstRecordOf(batch, query);
  return found && { ...found, term: term(leaderEpochAt(batch)) };
}

/**
 * Returns the first record in the batch that matches the query.
 *
 * The broker might be decompressing this batch for the first time, and find that its records are
 * corrupt or too large. In that case, this returns the batch's first offset (or `from`, if that is
 * higher). A client that reads from there misses no records, and gets the decoding error itself.
 */
function firstRecordOf(
  batch: Uint8Array,
  { timestampMs, from, before }: TimestampQuery,
): Omit<FoundTimestamp, 'term'> | undefined {
  try {
    for (const record of iterateRecords(batch)) {
      if (record.offset < from) continue;
      if (record.offset >= before) return undefined;
      if (record.timestampMs >= timestampMs) {
        return { offset: offset(record.offset), timestampMs: record.timestampMs };
      }
    }
    return undefined;
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    const first = offset(Math.max(baseOffsetAt(batch), from));
    return { offset: first, timestampMs: maxTimestampAt(batch) };
  }
}
