/** Builds a batch of one record, and batches with one corrupted field. */
import { crc32c } from '../../../src/base/crc32c.ts';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';

/** Field offsets in a v2 batch (docs/internals/formats). */
export const AT = { length: 8, magic: 16, crc: 17, attributes: 22, count: 60, record: 65 };

export function oneRecord(value: Uint8Array | string, timestampMs = Date.now()): Uint8Array {
  const builder = new BatchBuilder();
  const bytes = typeof value === 'string' ? new TextEncoder().encode(value) : value;
  builder.append({ key: null, value: bytes, timestampMs });
  return builder.finish();
}

export function withByte(batch: Uint8Array, at: number, value: number): Uint8Array {
  const changed = batch.slice();
  changed[at] = value;
  return changed;
}

/** Recomputes the checksum, so that only the corrupted field is wrong. */
export function sealed(batch: Uint8Array): Uint8Array {
  new DataView(batch.buffer).setUint32(AT.crc, crc32c(batch.subarray(AT.crc + 4)));
  return batch;
}
