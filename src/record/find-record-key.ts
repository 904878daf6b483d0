/** Locates the record keys in a batch's uncompressed bytes. */
import { MalformedBytes } from '../base/byte-reader.ts';
import {
  openRecordsInBackground,
  RECORDS_PER_STEP,
  type Pause,
} from './background-batch-decompression.ts';
import type { RecordCursor } from './record-cursor.ts';

export interface KeyLocation {
  readonly keyStart: number;
  readonly keyEnd: number;
  readonly offsetDelta: number;
}

/**
 * Calls `visit` for each record that has a key and passes `filter`. Returns the offset delta of the
 * first record for which `visit` returns false. A batch that cannot be decoded completely is treated
 * as having no keys.
 */
export async function findKey(
  batch: Uint8Array,
  visit: (bytes: Uint8Array, key: KeyLocation) => boolean,
  pause: Pause,
  filter?: (cursor: RecordCursor) => boolean,
): Promise<number | undefined> {
  const keys: KeyLocation[] = [];
  let bytes: Uint8Array;
  try {
    const cursor = await openRecordsInBackground(batch);
    for (let count = 1; cursor.next(); count += 1) {
      const { keyStart, keyLength, offsetDelta } = cursor;
      if (keyLength >= 0 && filter?.(cursor) !== false)
        keys.push({ keyStart, keyEnd: keyStart + keyLength, offsetDelta });
      if (count % RECORDS_PER_STEP === 0) await pause();
    }
    bytes = cursor.bytes;
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    return undefined;
  }
  for (let i = 0; i < keys.length; i += 1) {
    if (!visit(bytes, keys[i]!)) return keys[i]!.offsetDelta;
    if ((i + 1) % RECORDS_PER_STEP === 0) await pause();
  }
  return undefined;
}
