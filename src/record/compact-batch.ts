/**
 * Compacts one batch. It keeps the newest record of each key, and keeps tombstones until they
 * expire. The batch's offset range, producer and codec do not change.
 *
 * A tombstone must stay for a while so that consumers see it. That period starts only when no
 * replica can serve an older value of its key. The end of the period is called the delete horizon.
 * As in Kafka, the next compaction pass stores it in baseTimestamp, sets bit 6 of the attributes,
 * and adjusts the timestamp deltas.
 *
 * Compaction also removes aborted records and turns committed batches into non-transactional ones,
 * so fully compacted data does not need transaction markers. A marker can be removed once every
 * replica is fully compacted past it and no stored snapshot of the transaction state needs it.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import {
  openRecordsInBackground,
  RECORDS_PER_STEP,
  type Pause,
} from './background-batch-decompression.ts';
import {
  attributesAt,
  baseOffsetAt,
  baseTimestampAt,
  DELETE_HORIZON_BIT,
  lastOffsetDeltaAt,
  maxTimestampAt,
  LOG_APPEND_TIME_BIT,
  NONE,
  outsideTransaction,
  producerIdAt,
  recordsCountAt,
  writeCompactedBatch,
} from './batch-header.ts';
import { compressAgainInBackground, TooManyBytes } from './compression.ts';
import type { RecordCursor } from './record-cursor.ts';
import { isInTransaction, isTransactionMarker } from './transaction-marker.ts';

/** The largest timestamp delta that is still a safe integer after zigzag encoding. */
const DELTA_MS_MAX = 2 ** 52;

/**
 * For a log in which the records of a key add up instead of replacing each other. Only a record for
 * which this returns true is a tombstone, and only a tombstone supersedes the earlier records of its
 * key. Records without a key stay.
 */
export type EndsKey = (cursor: RecordCursor) => boolean;

export interface CompactionRules {
  readonly endsKey?: EndsKey | undefined;
  /** Records at or after this offset are left unchanged. */
  readonly before: number;
  /**
   * Returns the offset of the newest record with a given key, or undefined if that is not known.
   * The key is the part of `bytes` from `keyStart` up to, but not including, `keyEnd`.
   */
  readonly newestOf: (bytes: Uint8Array, keyStart: number, keyEnd: number) => number | undefined;
  /** True if the tombstones with this delete horizon may be removed. */
  readonly hasPassed: (horizonMs: number) => boolean;
  /**
   * The delete horizon that this compaction pass sets on batches that need one. A batch's
   * tombstones can be removed after its delete horizon.
   */
  readonly newHorizonMs: number;
  /**
   * The offset up to which all replicas have been compacted. No replica has an older record for a
   * key whose tombstone is below this offset.
   */
  readonly cleanEverywhere: number;
  /**
   * True if the producer id and sequence of the batch at this offset are still needed to detect a
   * producer's retry as a duplicate.
   */
  readonly isRemembered: (baseOffset: number) => boolean;
  /**
   * Returns true if the batch belongs to an aborted transaction. If this callback is omitted, no
   * batch counts as aborted.
   */
  readonly isAborted?: (baseOffset: number) => boolean;
  /**
   * Returns true if compaction must keep this transaction marker. A stored snapshot might list the
   * transaction as open, and a replica that loads the snapshot needs the marker to see it end.
   * Defaults to false for every marker.
   */
  readonly isMarkerNeeded?: (producerId: number, baseOffset: number) => boolean;
  /**
   * Rewriting a batch can make it larger. If the rewritten batch is larger than both the original
   * and this limit, compaction keeps the original.
   */
  readonly batchBytesMax: number;
  readonly pause: Pause;
}

export interface CompactedBatch {
  /**
   * The compacted batch, or undefined if compaction removed the whole batch. If nothing changed,
   * this is the original batch.
   */
  readonly bytes: Uint8Array | undefined;
  /** The batch's delete horizon: the time from which its tombstones can be removed. */
  readonly horizonMs?: number;
  /**
   * Set if the batch has tombstones but no delete horizon yet. The horizon is set only after every
   * replica has compacted its log past this batch.
   */
  readonly awaitsHorizon?: true;
  /** The batch still contains superseded records, because it is too large to rewrite. */
  readonly isUnclean?: true;
}

/**
 * Compacts `batch`, which must be complete and uncorrupted.
 *
 * If its records cannot be decoded, the batch is kept unchanged. That is safe because consumers
 * cannot decode the records either, so they never read a stale value from the batch.
 */
export async function compactBatch(
  batch: Uint8Array,
  rules: CompactionRules,
): Promise<CompactedBatch> {
  const baseOffset = baseOffsetAt(batch);
  if (baseOffset >= rules.before) return { bytes: batch };
  if (isTransactionMarker(batch)) {
    const isNeeded = rules.isMarkerNeeded?.(producerIdAt(batch), baseOffset) === true;
    return { bytes: isNeeded || baseOffset >= rules.cleanEverywhere ? batch : undefined };
  }
  if (!isInTransaction(batch)) return compactPlain(batch, rules);
  if (rules.isAborted?.(baseOffset) !== true) return compactPlain(outsideTransaction(batch), rules);
  return { bytes: rules.isRemembered(baseOffset) ? headerOf(batch) : undefined };
}

/**
 * Returns the batch without its records. The header is kept so that the broker can still detect a
 * producer's retry of this batch as a duplicate.
 */
function headerOf(batch: Uint8Array): Uint8Array {
  const left = { compression: 0, recordsCount: 0, maxTimestamp: NONE, horizonMs: undefined };
  return outsideTransaction(writeCompactedBatch(batch, new Uint8Array(), left));
}

async function compactPlain(batch: Uint8Array, rules: CompactionRules): Promise<CompactedBatch> {
  try {
    return await new BatchCompactor(batch, await openRecordsInBackground(batch), rules).left();
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    return error instanceof TooManyBytes ? { bytes: batch, isUnclean: true } : { bytes: batch };
  }
}

class BatchCompactor {
  private readonly batch: Uint8Array;
  private readonly rules: CompactionRules;
  private readonly cursor: RecordCursor;
  private readonly baseOffset: number;
  /**
   * The batch's delete horizon, after which its tombstones may be removed. Undefined if no
   * compaction pass has set one yet.
   */
  private readonly horizonMs: number | undefined;
  private readonly starts: number[] = [];
  private readonly ends: number[] = [];
  private hasDeletion = false;
  private minTimestamp = Infinity;
  private maxTimestamp = NONE;

  constructor(batch: Uint8Array, cursor: RecordCursor, rules: CompactionRules) {
    this.batch = batch;
    this.rules = rules;
    this.baseOffset = baseOffsetAt(batch);
    const isMarked = (attributesAt(batch) & DELETE_HORIZON_BIT) !== 0;
    this.horizonMs = isMarked ? baseTimestampAt(batch) : undefined;
    this.cursor = cursor;
  }

  async left(): Promise<CompactedBatch> {
    const { batch, rules, cursor, starts } = this;
    const baseTimestamp = baseTimestampAt(batch);
    for (let count = 1; cursor.next(); count += 1) {
      if (count % RECORDS_PER_STEP === 0) await rules.pause();
      if (!this.stays()) continue;
      starts.push(cursor.recordStart);
      this.ends.push(cursor.recordEnd);
      const timestamp = baseTimestamp + cursor.timestampDelta;
      this.minTimestamp = Math.min(this.minTimestamp, timestamp);
      this.maxTimestamp = Math.max(this.maxTimestamp, timestamp);
    }
    if (starts.length === 0) return this.withoutRecords();
    const deletions = this.deletions();
    const { horizonMs } = deletions;
    const isMarkedNow = horizonMs !== undefined && this.horizonMs === undefined;
    const areAll = starts.length === recordsCountAt(batch);
    if (areAll && !isMarkedNow) return { bytes: batch, ...deletions };
    const bytes = await this.written(isMarkedNow ? horizonMs : undefined);
    const isTooLarge = bytes.length > Math.max(batch.length, rules.batchBytesMax);
    if (!isTooLarge) return { bytes, ...deletions };
    // The rewritten batch would be too large, so keep the original. Its tombstones get no delete
    // horizon and stay forever, which is harmless.
    return areAll ? { bytes: batch } : { bytes: batch, isUnclean: true };
  }

  private stays(): boolean {
    const { rules, cursor } = this;
    const offset = this.baseOffset + cursor.offsetDelta;
    if (offset >= rules.before) return true;
    if (cursor.keyLength < 0) return rules.endsKey !== undefined;
    const { bytes, keyStart } = cursor;
    const newest = rules.newestOf(bytes, keyStart, keyStart + cursor.keyLength);
    if (newest !== undefined && newest > offset) return false;
    const isTombstone = rules.endsKey?.(cursor) ?? cursor.valueLength < 0;
    if (!isTombstone) return true;
    const isOver = this.horizonMs !== undefined && rules.hasPassed(this.horizonMs);
    if (isOver && offset < rules.cleanEverywhere) return false;
    this.hasDeletion = true;
    return true;
  }

  private deletions(): Pick<CompactedBatch, 'horizonMs' | 'awaitsHorizon'> {
    const { batch, rules } = this;
    const lastOffset = this.baseOffset + lastOffsetDeltaAt(batch);
    if (!this.hasDeletion || lastOffset >= rules.before) return {};
    if (this.horizonMs !== undefined) return { horizonMs: this.horizonMs };
    const horizonMs = this.newHorizon();
    if (horizonMs === undefined) return {};
    return lastOffset < rules.cleanEverywhere ? { horizonMs } : { awaitsHorizon: true };
  }

  /**
   * Returns the delete horizon for this batch, which is the time after which its tombstones may be
   * removed. Record timestamps are stored as deltas from the horizon. If a delta would be too large
   * to be exact, this returns undefined and the batch gets no horizon.
   */
  private newHorizon(): number | undefined {
    const { newHorizonMs } = this.rules;
    const farthest = Math.max(newHorizonMs - this.minTimestamp, this.maxTimestamp - newHorizonMs);
    return farthest < DELTA_MS_MAX ? newHorizonMs : undefined;
  }

  /**
   * Handles a batch whose records have all been removed. The empty batch is kept if its header is
   * still needed to detect a duplicate from the producer. Otherwise the batch is dropped.
   */
  private async withoutRecords(): Promise<CompactedBatch> {
    const { batch, baseOffset } = this;
    if (!this.rules.isRemembered(baseOffset)) return { bytes: undefined };
    if (recordsCountAt(batch) === 0) return { bytes: batch };
    return { bytes: await this.written(undefined) };
  }

  private async written(horizonMs: number | undefined): Promise<Uint8Array> {
    const { batch, starts, ends, cursor } = this;
    const hasAppendTime = (attributesAt(batch) & LOG_APPEND_TIME_BIT) !== 0;
    const shiftMs = horizonMs === undefined ? 0 : baseTimestampAt(batch) - horizonMs;
    const records = await joinRecords(cursor.bytes, { starts, ends, shiftMs }, this.rules.pause);
    const compression = attributesAt(batch) & 7;
    const packed = await compressAgainInBackground(compression, records);
    return writeCompactedBatch(batch, packed.bytes, {
      compression: packed.compression,
      recordsCount: starts.length,
      maxTimestamp: hasAppendTime ? maxTimestampAt(batch) : this.maxTimestamp,
      horizonMs,
    });
  }
}

interface Kept {
  readonly starts: readonly number[];
  readonly ends: readonly number[];
  /**
   * The number of milliseconds to add to each record's timestamp delta when the batch's base
   * timestamp changes.
   */
  readonly shiftMs: number;
}

/**
 * The most that a record can grow when it is re-encoded. Two of its varints can get longer: its
 * length and its timestamp delta.
 */
const GROWTH_BYTES_MAX = 16;

async function joinRecords(
  bytes: Uint8Array,
  { starts, ends, shiftMs }: Kept,
  pause: Pause,
): Promise<Uint8Array> {
  let size = 0;
  for (let i = 0; i < starts.length; i += 1) size += ends[i]! - starts[i]! + GROWTH_BYTES_MAX;
  const joined = new Uint8Array(size);
  let at = 0;
  for (let i = 0; i < starts.length; i += 1) {
    if ((i + 1) % RECORDS_PER_STEP === 0) await pause();
    if (shiftMs === 0) {
      joined.set(bytes.subarray(starts[i], ends[i]), at);
      at += ends[i]! - starts[i]!;
    } else {
      at = writeShifted(joined, at, { record: bytes.subarray(starts[i], ends[i]), shiftMs });
    }
  }
  return joined.subarray(0, at);
}

/**
 * Writes a record with a shifted timestamp delta. A record consists of its length, an attributes
 * byte, the timestamp delta, and further fields that are copied unchanged (record-cursor.ts).
 */
function writeShifted(
  target: Uint8Array,
  start: number,
  { record, shiftMs }: { readonly record: Uint8Array; readonly shiftMs: number },
): number {
  const attributesStart = endOfVarint(record, 0);
  const deltaStart = attributesStart + 1;
  const restStart = endOfVarint(record, deltaStart);
  const delta = zigzag(varintAt(record, deltaStart), shiftMs);
  const length = 1 + varintBytes(delta) + record.length - restStart;
  let at = writeVarint(target, start, 2 * length);
  target[at] = record[attributesStart]!;
  at = writeVarint(target, at + 1, delta);
  target.set(record.subarray(restStart), at);
  return at + record.length - restStart;
}

function endOfVarint(bytes: Uint8Array, start: number): number {
  let at = start;
  while (bytes[at]! >= 0x80) at += 1;
  return at + 1;
}

function varintAt(bytes: Uint8Array, start: number): number {
  let value = 0;
  let scale = 1;
  for (let at = start; ; at += 1, scale *= 0x80) {
    value += (bytes[at]! & 0x7f) * scale;
    if (bytes[at]! < 0x80) return value;
  }
}

function zigzag(coded: number, shift: number): number {
  const value = (coded % 2 === 0 ? coded / 2 : -(coded + 1) / 2) + shift;
  return value >= 0 ? value * 2 : -value * 2 - 1;
}

function varintBytes(coded: number): number {
  let count = 1;
  for (let rest = coded; rest >= 0x80; rest = Math.floor(rest / 0x80)) count += 1;
  return count;
}

function writeVarint(target: Uint8Array, start: number, coded: number): number {
  let at = start;
  let rest = coded;
  while (rest >= 0x80) {
    target[at] = (rest % 0x80) | 0x80;
    at += 1;
    rest = Math.floor(rest / 0x80);
  }
  target[at] = rest;
  return at + 1;
}
