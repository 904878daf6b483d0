/**
 * Settles dead letters by appending receipts to their partition. A receipt names offsets, so it
 * never settles a dead letter that was written later. It follows its dead letters in the log, so
 * retention never removes it before them.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { SETTLED_HEADER, SETTLED_TOPIC_HEADER } from '../../api/share/requests.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import type { DeadLetter } from './formats.ts';
import type { DeadLetterQueue } from './list-dead-letters.ts';
import { writeBatch } from './ordered-batches.ts';
import type { Reader } from './scan-partition-records.ts';

export type Writer = Reader & Pick<BrokerApi, 'produce'>;

const encoder = new TextEncoder();

/** Writes the receipts of one partition. */
export class ReceiptWriter {
  private readonly broker: Writer;
  private readonly queue: DeadLetterQueue;
  private readonly tp: TopicPartition;
  private isWritable = false;

  constructor(broker: Writer, queue: DeadLetterQueue, partition: number) {
    this.broker = broker;
    this.queue = queue;
    this.tp = { topic: queue.topic, partition };
  }

  /** Writes a receipt that settles nothing, once. A retry must not start if it cannot finish. */
  async requireWritable(): Promise<void> {
    if (this.isWritable) return;
    const value = this.queue.groupType === 'share' ? new Uint8Array() : null;
    await this.append(SETTLED_HEADER, value, []);
    this.isWritable = true;
  }

  async settle(letters: readonly DeadLetter[]): Promise<void> {
    if (letters.length === 0) return;
    // A unique key and a value keep compaction from removing the receipt.
    await this.append(`${SETTLED_HEADER} ${letters[0]!.place.offset}`, new Uint8Array(), letters);
  }

  private append(
    key: string,
    value: Uint8Array | null,
    letters: readonly DeadLetter[],
  ): Promise<void> {
    const offsets = letters.flatMap(({ place, repeats }) => [place.offset, ...repeats]);
    const { now = Date.now } = this.queue;
    const builder = new BatchBuilder();
    builder.append({
      key: encoder.encode(key),
      value,
      headers: [
        { key: SETTLED_HEADER, value: encoder.encode(offsets.join(',')) },
        { key: SETTLED_TOPIC_HEADER, value: encoder.encode(this.tp.topic) },
      ],
      // If the local clock is behind, retention could delete the receipt before its dead letters.
      timestampMs: letters.reduce((latest, { atMs }) => Math.max(latest, atMs), now()),
    });
    return writeBatch(this.broker, this.tp, builder);
  }
}
