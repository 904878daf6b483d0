/**
 * Extracts small ranges of records from one batch. A share group may deliver a batch of ten
 * thousand records ten at a time. Sending the whole batch for each delivery would make the total
 * work quadratic in the batch size.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import {
  baseOffsetAt,
  BATCH_HEADER_BYTES,
  lastOffsetDeltaAt,
  recordsCountAt,
  replaceRecords,
} from './batch-header.ts';
import { CodecMissing } from './compression.ts';
import { DECOMPRESSED_BYTES_MAX, openRecords } from './batch-cursor.ts';
import { iterateRecords, type RecordView } from './iterate-records.ts';

/** The positions of the records in the uncompressed bytes, in offset order. */
interface RecordPositions {
  readonly bytes: Uint8Array;
  readonly deltas: Uint32Array;
  readonly starts: Uint32Array;
  readonly ends: Uint32Array;
}

export class OpenBatch {
  readonly bytes: Uint8Array;
  readonly baseOffset: number;
  /** The offset after the batch's last record. */
  readonly endOffset: number;
  /** The batch's size, plus the memory used for decoding it. */
  heldBytes: number;
  private readonly count: number;
  /**
   * The byte position of each record. Undefined if the batch has not been decoded yet.
   *
   * Null if decoding failed. The batch is then assumed to have a record at every offset, and is
   * sent to the reader whole.
   */
  private found: RecordPositions | null | undefined;
  private readonly grew: (bytes: number) => void;

  /** Decoding the batch uses extra memory. The `grew` callback reports that amount, in bytes. */
  constructor(bytes: Uint8Array, grew: (bytes: number) => void) {
    this.bytes = bytes;
    this.heldBytes = bytes.length;
    this.baseOffset = baseOffsetAt(bytes);
    this.endOffset = this.baseOffset + lastOffsetDeltaAt(bytes) + 1;
    this.count = recordsCountAt(bytes);
    this.grew = grew;
  }

  /**
   * The offset of the first record at or after `offset`. Compaction may have removed some records.
   */
  firstFrom(offset: number): number | undefined {
    const from = Math.max(offset, this.baseOffset);
    if (this.count === 0 || from >= this.endOffset) return undefined;
    const positions = this.count === this.endOffset - this.baseOffset ? null : this.positions;
    if (positions === null) return from;
    const delta = positions.deltas[this.indexOf(positions, from)];
    return delta === undefined ? undefined : this.baseOffset + delta;
  }

  /**
   * Returns a batch that contains only the records at `offsets`, which must be in ascending order.
   * Falls back to the whole original batch if that is smaller or cannot be decoded.
   */
  cut(offsets: readonly number[]): Uint8Array {
    const only = offsets.length < this.count ? this.only(offsets, this.bytes.length) : undefined;
    return only ?? this.bytes;
  }

  /**
   * Returns the record at `offset`, or undefined if the batch has no such record or cannot be
   * decoded.
   */
  recordAt(offset: number): RecordView | undefined {
    const batch = this.firstFrom(offset) === offset ? this.only([offset], Infinity) : undefined;
    return batch && (iterateRecords(batch).next().value ?? undefined);
  }

  private only(offsets: readonly number[], bytesMax: number): Uint8Array | undefined {
    const { positions } = this;
    if (positions === null) return undefined;
    const records = offsets.map((offset) => {
      const at = this.indexOf(positions, offset);
      return positions.bytes.subarray(positions.starts[at], positions.ends[at]);
    });
    const size = records.reduce((sum, { length }) => sum + length, 0);
    if (BATCH_HEADER_BYTES + size > bytesMax) return undefined;
    const joined = new Uint8Array(size);
    let at = 0;
    for (const record of records) {
      joined.set(record, at);
      at += record.length;
    }
    return replaceRecords(this.bytes, joined, 0, records.length);
  }

  private get positions(): RecordPositions | null {
    if (this.found !== undefined) return this.found;
    const found = positionsIn(this.bytes, this.count);
    this.found = found;
    if (found === null) return null;
    const more =
      3 * found.deltas.byteLength + (found.bytes === this.bytes ? 0 : found.bytes.length);
    this.heldBytes += more;
    this.grew(more);
    return found;
  }

  /** The index of the first record at or after `offset`. */
  private indexOf({ deltas }: RecordPositions, offset: number): number {
    let [low, high] = [0, deltas.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.baseOffset + deltas[middle]! < offset) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function positionsIn(batch: Uint8Array, count: number): RecordPositions | null {
  try {
    const cursor = openRecords(batch, DECOMPRESSED_BYTES_MAX);
    // Do not trust the record count in the batch header. Every record takes several bytes, so a
    // count above the number of bytes is invalid.
    if (count > cursor.bytes.length) return null;
    const [deltas, starts, ends] = [
      new Uint32Array(count),
      new Uint32Array(count),
      new Uint32Array(count),
    ];
    for (let record = 0; cursor.next(); record += 1) {
      deltas[record] = cursor.offsetDelta;
      starts[record] = cursor.recordStart;
      ends[record] = cursor.recordEnd;
    }
    return { bytes: cursor.bytes, deltas, starts, ends };
  } catch (error) {
    if (error instanceof MalformedBytes || error instanceof CodecMissing) return null;
    throw error;
  }
}
