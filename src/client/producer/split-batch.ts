/** Divides the records of a batch that is not in the log among new batches. */
import type { RecordView } from '../../record/iterate-records.ts';
import { ProducerBatch } from './producer-batch.ts';
import type { BatchSlice } from './batch-result.ts';

/** Returns a batch with only these parts of `batch`, whose records are `records`. */
export function batchWith(
  batch: ProducerBatch,
  records: readonly RecordView[],
  parts: readonly BatchSlice[],
): ProducerBatch {
  const { options, openedAt, bytesMax, isTraced } = batch;
  const own = new ProducerBatch(options, { openedAt, bytesMax, capacityBytes: 0 });
  own.isTraced = isTraced;
  own.timedFrom = batch.timedFrom;
  for (const part of parts) {
    own.parts.push({ ...part, firstIndex: own.recordsCount });
    for (const record of recordsOf(part, records)) own.append(record);
  }
  return own;
}

/**
 * Splits a batch, which must have at least two records, between the records of two `send` calls if
 * possible, so that each call is written completely or not at all. If all records come from one
 * call, they are split in the middle.
 */
export function halvesOf({ parts, recordsCount }: ProducerBatch): BatchSlice[][] {
  if (parts.length === 1) return cut(parts[0]!, [Math.ceil(recordsCount / 2)]).map((one) => [one]);
  const middle = parts.findIndex(({ firstIndex }) => firstIndex >= recordsCount / 2);
  const at = middle <= 0 ? parts.length - 1 : middle;
  return [parts.slice(0, at), parts.slice(at)];
}

/** Returns the slices of a batch, cut so that none mixes single sends with and without a key. */
export function cutAtKeyless(batch: ProducerBatch, records: readonly RecordView[]): BatchSlice[] {
  return batch.parts.flatMap((part) => {
    if (part.owner.failureIn) return part;
    const isKeyless = recordsOf(part, records).map(({ key }) => key === null);
    const starts = [...isKeyless.keys()].filter(
      (at) => at > 0 && isKeyless[at] !== isKeyless[at - 1],
    );
    return cut(part, starts);
  });
}

export function recordsOf(part: BatchSlice, records: readonly RecordView[]): RecordView[] {
  return records.slice(part.firstIndex, part.firstIndex + part.recordsCount);
}

/** `starts` has the index within `part` at which each further slice begins. */
function cut(part: BatchSlice, starts: readonly number[]): BatchSlice[] {
  const { owner, metadata, firstAdded, firstIndex, recordsCount } = part;
  return [0, ...starts].map((start, at) => {
    if (at > 0) owner.sliceAdded();
    return {
      owner,
      metadata: at === 0 ? metadata : undefined,
      firstAdded: firstAdded + start,
      firstIndex: firstIndex + start,
      recordsCount: (starts[at] ?? recordsCount) - start,
    };
  });
}
