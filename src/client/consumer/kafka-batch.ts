/**
 * Presents record batches to the application as kafkajs does. Records are decoded on first access.
 */
import { leaderEpochAt } from '../../record/batch-header.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';
import { decompressBatch, isCompressed } from '../codecs/batch-compression.ts';
import type { Bytes } from '../types/bytes.ts';
import type { Batch, KafkaMessage } from '../types/consumer.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { asUnreadable, MessageCursor, verified } from './message-cursor.ts';
import type { TakenBatches } from './partition-fetcher.ts';

type ToBytes = (bytes: Uint8Array) => Bytes;

interface Decoded {
  readonly messages: KafkaMessage[];
  readonly firstOffset: string | null;
}

const HIDDEN = { enumerable: false };

export class KafkaBatch implements Batch {
  readonly topic: string;
  readonly partition: number;
  readonly highWatermark: string;
  /** The offset after this batch (exclusive), even if compaction has removed its last records. */
  readonly endOffset: number;
  /** The batches in encoded form. `decompress` replaces them with uncompressed ones. */
  taken: TakenBatches;
  private readonly toBytes: ToBytes;
  private decoded: Decoded | undefined;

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

  /**
   * Must be called before the records are accessed, because codecs are asynchronous. Rejects with a
   * KafkaJSError if a batch cannot be read.
   */
  async decompress(bytesMax?: number): Promise<void> {
    const batches = await Promise.all(
      this.taken.batches.map(async (batch) => ({
        ...batch,
        bytes: await decompressBatch(batch.bytes, this.toBytes, bytesMax).catch((error: Error) => {
          error.message += ` It is in ${this.topic}/${this.partition}, and the next one begins at offset ${batch.end}.`;
          throw error;
        }),
      })),
    );
    this.taken = { ...this.taken, batches };
  }

  get messages(): KafkaMessage[] {
    return this.decode().messages;
  }

  private decode(): Decoded {
    if (this.decoded !== undefined) return this.decoded;
    const [cursor, messages] = [this.cursor(), [] as KafkaMessage[]];
    for (let message = cursor.next(); message; message = cursor.next()) messages.push(message);
    return (this.decoded = { messages, firstOffset: messages[0]?.offset ?? null });
  }

  /**
   * Makes this an ordinary object for `eachBatch`, whose handlers replace or shorten `messages`, and
   * copy, serialize or clone the batch. The offsets still describe the records that were fetched.
   */
  expose(): this {
    return Object.defineProperties(this, {
      messages: { value: this.messages, writable: true, enumerable: true, configurable: true },
      endOffset: HIDDEN,
      taken: HIDDEN,
      toBytes: HIDDEN,
      decoded: HIDDEN,
    });
  }

  cursor(): MessageCursor {
    return new MessageCursor(this.taken.batches, this.toBytes);
  }

  /** Decodes one message at a time. Throws a KafkaJSError if a batch cannot be read. */
  *iterate(): Iterable<KafkaMessage> {
    const cursor = this.cursor();
    for (let message = cursor.next(); message; message = cursor.next()) yield message;
  }

  /** The records as stored in the log, with all headers in their original order. */
  *records(): Iterable<RecordView> {
    try {
      for (const { bytes, from } of this.taken.batches) {
        for (const record of iterateRecords(this.toBytes(verified(bytes)))) {
          if (record.offset >= from) yield record;
        }
      }
    } catch (error) {
      throw asUnreadable(error);
    }
  }

  /**
   * The leader epoch at which the record before `offset` was written. This is a binary search,
   * because `resolveOffset` may run for every record, and each record may have its own batch.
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
    return this.messages.length === 0;
  }

  firstOffset(): string | null {
    return this.decode().firstOffset;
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
}
