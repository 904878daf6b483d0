/**
 * Settles dead letters by appending receipts to their partition. A receipt names offsets, so it
 * never settles a dead letter that was written later. It follows its dead letters in the log, so
 * retention never removes it before them.
 *
 * Older tools read a consumer group's topic as a table by key, and older consumers create it with
 * compaction. So that both see the change, such a receipt is also a tombstone for the dead letter's
 * key. That is safe only while no later dead letter has the same key, which a conditional append
 * ensures.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import { SETTLED_HEADER, SETTLED_TOPIC_HEADER } from '../../api/share/requests.ts';
import { BrokerError, type ErrorName } from '../../model/errors.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { BatchBuilder, type NewRecord } from '../../record/batch-builder.ts';
import { shortIdOf, type DeadLetter } from './formats.ts';
import type { DeadLetterQueue } from './list-dead-letters.ts';
import { writeBatch } from './ordered-batches.ts';
import { recordsOf, type Reader } from './scan-partition-records.ts';

export type Writer = Reader & Pick<BrokerApi, 'produce'>;

/** After this many attempts on a busy partition, the receipt is written without tombstones. */
const CONDITIONAL_ATTEMPTS_MAX = 10;
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** Writes the receipts of one partition. A consumer group's dead letters must come in log order. */
export class ReceiptWriter {
  private readonly broker: Writer;
  private readonly queue: DeadLetterQueue;
  private readonly tp: TopicPartition;
  /** The last offset of each key, up to `scannedEnd`. */
  private readonly lastOffsets = new Map<string, number>();
  private scannedEnd: number | undefined;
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
    await this.append([this.receipt(SETTLED_HEADER, value, [])]);
    this.isWritable = true;
  }

  async settle(letters: readonly DeadLetter[]): Promise<void> {
    if (letters.length === 0) return;
    if (this.queue.groupType === 'consumer' && (await this.settleWithTombstones(letters))) return;
    await this.append([this.plainReceipt(letters)]);
  }

  private async settleWithTombstones(letters: readonly DeadLetter[]): Promise<boolean> {
    for (let attempt = 0; attempt < CONDITIONAL_ATTEMPTS_MAX; attempt += 1) {
      const endOffset = await this.scan(this.scannedEnd ?? letters[0]!.place.offset);
      const isLast = ({ source, place }: DeadLetter) =>
        this.lastOffsets.get(shortIdOf(source)) === place.offset;
      const records = letters
        .filter(isLast)
        .map((one) => this.receipt(shortIdOf(one.source), null, [one]));
      if (records.length === 0) break;
      const replaced = letters.filter((letter) => !isLast(letter));
      if (replaced.length > 0) records.push(this.plainReceipt(replaced));
      try {
        await this.append(records, endOffset);
        return true;
      } catch (error) {
        if (is(error, 'UNSUPPORTED_VERSION')) break;
        if (!is(error, 'END_OFFSET_MISMATCH')) throw error;
      }
    }
    return false;
  }

  /** Reads the keys up to the end of the partition, and returns that end. */
  private async scan(from: number): Promise<number> {
    const { broker, tp, queue } = this;
    let end = (await broker.listOffsets({ ...tp, at: { kind: 'latest' } })).offset ?? 0;
    for await (const { key, offset } of recordsOf(broker, tp, { ...queue, from })) {
      if (key !== null) this.lastOffsets.set(decoder.decode(key), offset);
      end = Math.max(end, offset + 1);
    }
    this.scannedEnd = end;
    return end;
  }

  /** It has a unique key and a value, so that compaction does not remove it. */
  private plainReceipt(letters: readonly DeadLetter[]): NewRecord {
    return this.receipt(`${SETTLED_HEADER} ${letters[0]!.place.offset}`, new Uint8Array(), letters);
  }

  private receipt(
    key: string,
    value: Uint8Array | null,
    letters: readonly DeadLetter[],
  ): NewRecord {
    const offsets = letters.flatMap(({ place, repeats }) => [place.offset, ...repeats]);
    const { now = Date.now } = this.queue;
    return {
      key: encoder.encode(key),
      value,
      headers: [
        { key: SETTLED_HEADER, value: encoder.encode(offsets.join(',')) },
        { key: SETTLED_TOPIC_HEADER, value: encoder.encode(this.tp.topic) },
      ],
      // If the local clock is behind, retention could delete the receipt before its dead letters.
      timestampMs: letters.reduce((latest, { atMs }) => Math.max(latest, atMs), now()),
    };
  }

  private append(records: readonly NewRecord[], ifEndOffset?: number): Promise<void> {
    const builder = new BatchBuilder();
    for (const record of records) builder.append(record);
    return writeBatch(this.broker, { ...this.tp, ifEndOffset }, builder);
  }
}

function is(error: unknown, name: ErrorName): boolean {
  return error instanceof BrokerError && error.errorName === name;
}
