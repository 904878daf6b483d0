/** Handles record batches that are concatenated in one buffer. */
import { MalformedBytes } from '../base/byte-reader.ts';
import {
  baseOffsetAt,
  BATCH_HEADER_BYTES,
  batchSizeAt,
  lastOffsetDeltaAt,
} from './batch-header.ts';

export function joinBatches(batches: readonly Uint8Array[]): Uint8Array {
  const joined = new Uint8Array(batches.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const batch of batches) {
    joined.set(batch, at);
    at += batch.length;
  }
  return joined;
}

/** Throws MalformedBytes unless `bytes` consists of whole batches in offset order. */
export function splitBatches(bytes: Uint8Array): Uint8Array[] {
  const batches: Uint8Array[] = [];
  for (let at = 0, next = 0; at < bytes.length;) {
    const size = bytes.length - at < BATCH_HEADER_BYTES ? 0 : batchSizeAt(bytes, at);
    if (size < BATCH_HEADER_BYTES || size > bytes.length - at) {
      throw new MalformedBytes('a batch is truncated');
    }
    const batch = bytes.subarray(at, at + size);
    const [from, delta] = [baseOffsetAt(batch), lastOffsetDeltaAt(batch)];
    if (from < next || delta < 0 || !Number.isSafeInteger(from + delta + 1)) {
      throw new MalformedBytes('a batch has invalid offsets');
    }
    batches.push(batch);
    next = from + delta + 1;
    at += size;
  }
  return batches;
}
