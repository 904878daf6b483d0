/**
 * Presents record batches to the application as kafkajs does. Records are decoded on first access.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { crcIsTrue, leaderEpochAt, recordsCountAt } from '../../record/batch-header.ts';
import {
  iterateRecords,
  type RecordHeader,
  type RecordView,
} from '../../record/iterate-records.ts';
import { decompressBatch, isCompressed } from '../codecs/batch-compression.ts';
import { unreadableBatch } from '../error-mapping.ts';
import type { Bytes } from '../types/bytes.ts';
import type { Batch, KafkaMessage, MessageHeaders } from '../types/consumer.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { TakenBatches } from './partition-fetcher.ts';

type ToBytes = (bytes: Uint8Array) => Bytes;

/** An estimate of the memory that a decoded record takes besides its bytes. */
const RECORD_OVERHEAD_BYTES = 500;

export class KafkaBatch implements Batch {
  readonly topic: string;
  readonly partition: number;
  readonly highWatermark: string;
  /** The offset after this batch (exclusive), even if compaction has removed its last records. */
  readonly endOffset: number;
  /** The batches in encoded form. `decompress` replaces them with uncompressed ones. */
  taken: TakenBatches;
  private readonly toBytes: ToBytes;
  private decoded: KafkaMessage[] | undefined;

  constructor(tp: TopicPartition, taken: TakenBatches, toBytes: ToBytes) {
    this.topic = tp.topic;
    this.partition = tp.partition;
    this.highWatermark = String(taken.highWatermark);
    this.endOffset = taken.batches.at(-1)!.end;
    this.taken = taken;
    this.toBytes = toBytes;
  }

  get isCompressed(): boolean {
    return this.taken.batches.some(({ bytes }) => isCompressed(bytes));
  }

  /** An estimate of the memory that the batch takes once it is decompressed and decoded. */
  get decodedBytes(): number {
    return this.taken.batches.reduce(
      (sum, { bytes }) => sum + bytes.length + recordsCountAt(bytes) * RECORD_OVERHEAD_BYTES,
      0,
    );
  }

  /**
   * Must be called before the records are accessed, because codecs are asynchronous. Rejects with a
   * KafkaJSError if a batch cannot be read.
   */
  async decompress(bytesMax?: number): Promise<void> {
    const batches = await Promise.all(
      this.taken.batches.map(async (batch) => ({
        ...batch,
        bytes: await decompressBatch(batch.bytes, this.toBytes, bytesMax),
      })),
    );
    this.taken = { ...this.taken, batches };
  }

  get messages(): KafkaMessage[] {
    return (this.decoded ??= [...this.decode(toMessage)]);
  }

  /** Decodes one message at a time. Throws a KafkaJSError if a batch cannot be read. */
  iterate(): Iterable<KafkaMessage> {
    return this.decoded ?? this.decode(toMessage);
  }

  /** The records as stored in the log, with all headers in their original order. */
  records(): Iterable<RecordView> {
    return this.decode((record) => record);
  }

  /**
   * The leader epoch at which the record before `offset` was written. This is a binary search,
   * because it runs for every record, and each record may have its own batch.
   */
  leaderEpochBefore(offset: number): number {
    const { batches } = this.taken;
    let low = 0;
    let high = batches.length - 1;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (batches[middle]!.end < offset) low = middle + 1;
      else high = middle;
    }
    return leaderEpochAt(batches[low]!.bytes);
  }

  isEmpty(): boolean {
    return this.firstOffset() === null;
  }

  firstOffset(): string | null {
    return this.messages[0]?.offset ?? null;
  }

  lastOffset(): string {
    return String(this.endOffset - 1);
  }

  /** How far the end of this batch is behind the end of the partition. */
  offsetLag(): string {
    return String(this.taken.highWatermark - this.endOffset);
  }

  /** The lag at the beginning of the batch. */
  offsetLagLow(): string {
    const first = this.firstOffset();
    return first === null ? '0' : String(this.taken.highWatermark - 1 - Number(first));
  }

  private *decode<T>(convert: (record: RecordView) => T): Generator<T, void, undefined> {
    try {
      for (const { bytes, from } of this.taken.batches) {
        if (!crcIsTrue(bytes)) throw new MalformedBytes('its checksum is wrong');
        for (const record of iterateRecords(this.toBytes(bytes))) {
          if (record.offset >= from) yield convert(record);
        }
      }
    } catch (error) {
      throw error instanceof MalformedBytes ? unreadableBatch(error.message, error) : error;
    }
  }
}

/**
 * Converts a record to a kafkajs message. The key and value are only cast, because they are views
 * of the batch and already have the right type. Creating new views for them would take a fifth of
 * the decoding time.
 */
function toMessage(record: RecordView): KafkaMessage {
  return {
    key: record.key as Bytes | null,
    value: record.value as Bytes | null,
    timestamp: String(record.timestampMs),
    // These are the record's attributes, not the batch's. The record format reserves a byte for
    // them, but that byte is unused.
    attributes: 0,
    offset: String(record.offset),
    headers: headersOf(record.headers),
  };
}

/** A repeated header key maps to an array. As in kafkajs, a header without a value is null. */
function headersOf(headers: readonly RecordHeader[]): MessageHeaders {
  if (headers.length === 0) return {};
  const byKey = new Map<string, Bytes | Bytes[]>();
  for (const header of headers) {
    const value = header.value as Bytes;
    const before = byKey.get(header.key);
    if (before === undefined) byKey.set(header.key, value);
    else if (Array.isArray(before)) before.push(value);
    else byKey.set(header.key, [before, value]);
  }
  return Object.fromEntries(byKey);
}
