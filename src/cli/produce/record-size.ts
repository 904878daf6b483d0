/**
 * Computes record sizes in the v2 batch format, to detect an oversized line before building a
 * batch.
 */
import { BATCH_HEADER_BYTES } from '../../record/batch-header.ts';

/**
 * The exact size of a batch with one record. That record's offset delta and timestamp delta are
 * both 0, so each takes one byte.
 */
export function loneRecordBatchBytes(keyBytes: number | undefined, valueBytes: number): number {
  const key = keyBytes === undefined ? 1 : varintBytes(keyBytes) + keyBytes;
  const body = 1 + 1 + 1 + key + varintBytes(valueBytes) + valueBytes + 1;
  return BATCH_HEADER_BYTES + varintBytes(body) + body;
}

/**
 * Returns the size of the largest value that fits in a batch of `batchBytesMax` bytes. The result
 * is negative if even an empty value is too large.
 */
export function valueBytesMax(keyBytes: number | undefined, batchBytesMax: number): number {
  let size = batchBytesMax - loneRecordBatchBytes(keyBytes, 0);
  while (size >= 0 && loneRecordBatchBytes(keyBytes, size) > batchBytesMax) size -= 1;
  return size;
}

/**
 * Returns how many bytes a non-negative length takes as a zigzag varint. Zigzag encoding doubles
 * such a number.
 */
function varintBytes(length: number): number {
  let bytes = 1;
  for (let rest = length * 2; rest >= 0x80; rest = Math.floor(rest / 0x80)) bytes += 1;
  return bytes;
}
