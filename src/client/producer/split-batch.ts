/**
 * Splits a batch that was too large for its topic into two, each with about half the records. A
 * half that is still too large is split again.
 */
import { iterateRecords } from '../../record/iterate-records.ts';
import { ProducerBatch } from './producer-batch.ts';
import type { BatchSlice } from './batch-result.ts';

/**
 * Splits a batch, which must have at least two records, in two. `plain` is the batch's uncompressed
 * bytes.
 */
export function splitBatch(batch: ProducerBatch, plain: Uint8Array): ProducerBatch[] {
  const records = [...iterateRecords(plain)];
  return halvesOf(batch.parts, records.length).map((parts) => {
    const { options, openedAt, bytesMax, isTraced } = batch;
    const own = new ProducerBatch(options, { openedAt, bytesMax, capacityBytes: 0 });
    own.isTraced = isTraced;
    own.timedFrom = batch.timedFrom;
    for (const part of parts) {
      own.parts.push({ ...part, firstIndex: own.recordsCount });
      const end = part.firstIndex + part.recordsCount;
      for (const record of records.slice(part.firstIndex, end)) own.append(record);
    }
    return own;
  });
}

/**
 * Splits the batch between the records of two `send` calls if possible, so that each call is
 * written completely or not at all. If all records come from one call, they are split in the
 * middle.
 */
function halvesOf(parts: readonly BatchSlice[], recordsCount: number): BatchSlice[][] {
  if (parts.length === 1) return splitSlice(parts[0]!).map((part) => [part]);
  const middle = parts.findIndex(({ firstIndex }) => firstIndex >= recordsCount / 2);
  const at = middle <= 0 ? parts.length - 1 : middle;
  return [parts.slice(0, at), parts.slice(at)];
}

function splitSlice(part: BatchSlice): BatchSlice[] {
  const { owner, firstAdded, firstIndex, recordsCount } = part;
  const count = Math.ceil(recordsCount / 2);
  owner.sliceAdded();
  const rest = {
    owner,
    metadata: undefined,
    firstAdded: firstAdded + count,
    firstIndex: firstIndex + count,
    recordsCount: recordsCount - count,
  };
  return [{ ...part, recordsCount: count }, rest];
}
