/**
 * Decompresses and decodes records for display in the console, and truncates them to fit into table
 * rows.
 */
import { decompressBatch } from '../../../client/codecs/batch-compression.ts';
import type { TopicPartition } from '../../../model/topic-partition.ts';
import { baseOffsetAt, crcIsTrue, startTimestampAt } from '../../../record/batch-header.ts';
import { iterateRecords, type RecordView } from '../../../record/iterate-records.ts';
import { RegisteredValues, type SchemaAccess } from './registered-values.ts';
import type { FieldColumn } from '../filter/parsed-filter-types.ts';
import { cellsOf } from '../filter/columns.ts';

export interface ReadRecord extends RecordView {
  readonly partition: number;
  /** Why the batch at this offset is unreadable. If set, the record has no contents. */
  readonly fault?: string;
  /** The original bytes, if `key` or `value` was decoded with a schema. */
  readonly sent?: Pick<RecordView, 'key' | 'value'>;
  /** The parts that name a schema, but could not be decoded with it. */
  readonly undecoded?: readonly ('key' | 'value')[];
}

/** The beginning of a key or value. */
export interface Prefix {
  readonly bytes: Uint8Array;
  /** The length of the whole value. */
  readonly length: number;
}

/**
 * The part of a record that stays in memory. The full record is fetched again when the user opens
 * it.
 */
export interface Row {
  readonly partition: number;
  readonly offset: number;
  readonly timestampMs: number;
  readonly key: Prefix | null;
  readonly value: Prefix | null;
  /**
   * The size of the value as it is stored. For a value that was decoded with a schema, this differs
   * from the length of the displayed JSON.
   */
  readonly valueBytes: number;
  readonly headersCount: number;
  /** The contents of the columns that the user has chosen. */
  readonly cells: readonly (Prefix | null)[];
  readonly fault?: string;
}

const KEY_BYTES_MAX = 128;
const VALUE_BYTES_MAX = 400;

export function rowOf(record: ReadRecord, columns: readonly FieldColumn[] = []): Row {
  const { partition, offset, timestampMs, key, value, ...rest } = record;
  return {
    partition,
    offset,
    timestampMs,
    key: prefixOf(key, KEY_BYTES_MAX),
    value: prefixOf(value, VALUE_BYTES_MAX),
    valueBytes: (rest.sent?.value ?? value)?.length ?? 0,
    headersCount: rest.headers.length,
    cells: cellsOf(record, columns).map((cell) => prefixOf(cell, VALUE_BYTES_MAX)),
    ...(rest.fault === undefined ? {} : { fault: rest.fault }),
  };
}

/** Copies the bytes, because a view would keep the whole fetch response in memory. */
function prefixOf(bytes: Uint8Array | null, bytesMax: number): Prefix | null {
  return bytes && { bytes: bytes.slice(0, bytesMax), length: bytes.length };
}

let registered: RegisteredValues | undefined;

/** Enables decoding of keys and values that have a schema. */
export function installSchemas(access: SchemaAccess): void {
  registered ??= new RegisteredValues(access);
}

/**
 * Returns the records of one batch. An unreadable batch yields one record with a `fault`, so that
 * reading can continue after it.
 */
export async function recordsIn(
  batch: Uint8Array,
  { topic, partition }: TopicPartition,
): Promise<ReadRecord[]> {
  try {
    const plain = await decompressBatch(batch);
    if (plain === batch && !crcIsTrue(batch)) throw new Error('Its checksum is wrong.');
    const records = Array.from(iterateRecords(plain), (record) => ({ ...record, partition }));
    return await (registered?.show(topic, records) ?? records);
  } catch (error) {
    const offset = baseOffsetAt(batch);
    const timestampMs = startTimestampAt(batch);
    const nothing = { key: null, value: null, headers: [] };
    return [{ partition, offset, timestampMs, ...nothing, fault: (error as Error).message }];
  }
}
