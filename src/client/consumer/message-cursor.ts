/** Decodes fetched batches into kafkajs messages, one at a time. This runs for every record. */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { BatchCursor } from '../../record/batch-cursor.ts';
import { crcIsTrue, leaderEpochAt } from '../../record/batch-header.ts';
import type { RecordHeader } from '../../record/record-cursor.ts';
import { unreadableBatch } from '../error-mapping.ts';
import type { Bytes } from '../types/bytes.ts';
import type { KafkaMessage, MessageHeaders } from '../types/consumer.ts';
import type { TakenBatches } from './partition-fetcher.ts';

type View = new (buffer: ArrayBufferLike, byteOffset: number, length: number) => Bytes;

/** One batch, and what its messages share. */
interface OpenBatch {
  readonly cursor: BatchCursor;
  readonly from: number;
  /** `subarray` would look up these three for every key and value, which costs more than the view. */
  readonly View: View;
  readonly buffer: ArrayBufferLike;
  readonly byteOffset: number;
}

export class MessageCursor {
  /** The offset of the last message returned. */
  offset = -1;
  /** The leader epoch at which that message was written. */
  leaderEpoch = -1;
  private readonly batches: TakenBatches['batches'];
  private readonly toBytes: (bytes: Uint8Array) => Bytes;
  private opened = 0;
  private batch: OpenBatch | undefined;
  /** Neighbouring records often have the same timestamp, and formatting one is slow. */
  private timestampMs = Number.NaN;
  private timestamp = '';

  constructor(batches: TakenBatches['batches'], toBytes: (bytes: Uint8Array) => Bytes) {
    this.batches = batches;
    this.toBytes = toBytes;
  }

  /** Returns undefined after the last message. Throws a KafkaJSError if a batch cannot be read. */
  next(): KafkaMessage | undefined {
    try {
      for (let batch = this.batch ?? this.open(); batch !== undefined; batch = this.open()) {
        while (batch.cursor.next()) {
          if (batch.cursor.offset >= batch.from) return this.messageOf(batch);
        }
      }
      return undefined;
    } catch (error) {
      throw asUnreadable(error);
    }
  }

  private open(): OpenBatch | undefined {
    if (this.opened === this.batches.length) return undefined;
    const { bytes, from } = this.batches[this.opened]!;
    const cursor = new BatchCursor(this.toBytes(verified(bytes)));
    const records = cursor.record.bytes;
    const { [Symbol.species]: View } = records.constructor as unknown as { [Symbol.species]: View };
    this.opened += 1;
    this.leaderEpoch = leaderEpochAt(bytes);
    this.batch = { cursor, from, View, buffer: records.buffer, byteOffset: records.byteOffset };
    return this.batch;
  }

  private messageOf({ cursor, View, buffer, byteOffset }: OpenBatch): KafkaMessage {
    const { record, offset, timestampMs } = cursor;
    const { keyLength, valueLength } = record;
    this.offset = offset;
    if (timestampMs !== this.timestampMs) {
      this.timestampMs = timestampMs;
      this.timestamp = `${timestampMs}`;
    }
    const message = {
      // The types of kafkajs do not declare this either.
      magicByte: 2,
      key: keyLength < 0 ? null : new View(buffer, byteOffset + record.keyStart, keyLength),
      value: valueLength < 0 ? null : new View(buffer, byteOffset + record.valueStart, valueLength),
      timestamp: this.timestamp,
      // These are the record's attributes, not the batch's. The record format reserves a byte for
      // them, but that byte is unused.
      attributes: 0,
      offset: `${offset}`,
      headers: record.headersCount === 0 ? {} : headersOf(record.headers()),
    };
    return message;
  }
}

export function verified(batch: Uint8Array): Uint8Array {
  if (!crcIsTrue(batch)) throw new MalformedBytes('its checksum is wrong');
  return batch;
}

export function asUnreadable(error: unknown): unknown {
  return error instanceof MalformedBytes ? unreadableBatch(error.message, error) : error;
}

/** A repeated header key maps to an array. As in kafkajs, a header without a value is null. */
function headersOf(headers: readonly RecordHeader[]): MessageHeaders {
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
