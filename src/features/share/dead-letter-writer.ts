/**
 * Copies the records that a share group has given up on to its dead letter topic, with
 * at-least-once delivery. One instance serves one share partition.
 *
 * A record is first stored in the `archiving` state, then copied, and only then marked as finished.
 * A failed copy is retried forever, because a stalled queue is better than a lost record.
 */
import type { GroupConfig } from '../../metadata/group-configs.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { backoffMs, sleep } from '../../platform/timers.ts';
import type { Clock } from '../../platform/clock.ts';
import { BatchBuilder, type NewRecord } from '../../record/batch-builder.ts';
import { BATCH_HEADER_BYTES, replaceRecords } from '../../record/batch-header.ts';
import { CodecMissing, compressAgainInBackground, GZIP } from '../../record/compression.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import type { DeadLetterCopies } from './dead-letter-copies.ts';
import type { DeliveryTracker, Unfinished } from './state/delivery-tracker.ts';
import {
  DEAD_LETTER_HEADERS,
  SOURCE_TIMESTAMP_HEADER,
  type Obstacle,
} from '../../api/share/requests.ts';
import { reasonFor } from '../groups/state/share/persisted-delivery-state.ts';
import { reasonOf, problemOf } from '../../model/problem.ts';

export interface LetterSource extends TopicPartition {
  readonly groupId: string;
  readonly clock: Clock;
  readonly delivery: DeliveryTracker;
  readonly isOpen: () => boolean;
  readonly destination: () => Promise<GroupConfig['share']['deadLetters']>;
  /** Returns undefined if the log no longer has the record. */
  readonly recordAt: (offset: number) => Promise<RecordView | undefined>;
  readonly copies: DeadLetterCopies;
  /**
   * Produces the batch to `topic`. Resolves when a majority of the replicas have it and it is
   * committed.
   */
  readonly post: (topic: string, batch: Uint8Array) => Promise<void>;
  readonly changed: () => void;
  readonly failed: (obstacle: string) => void;
}

const LETTERS_MAX = 100;
const BATCH_BYTES_MAX = 64 * 1024;
const RETRY_BACKOFF = { initialMs: 100, maxMs: 5000 };
const OWN_HEADERS: ReadonlySet<string> = new Set([
  ...Object.values(DEAD_LETTER_HEADERS),
  SOURCE_TIMESTAMP_HEADER,
]);
const encoder = new TextEncoder();

export class DeadLetterWriter {
  /** Why the last dead letter could not be written, as a sentence. */
  obstacle: Obstacle | undefined;
  private readonly source: LetterSource;
  private isRunning = false;

  constructor(source: LetterSource) {
    this.source = source;
  }

  /**
   * Starts writing any pending dead letters. Call this whenever the coordinator has stored the
   * delivery state.
   */
  start(): void {
    if (this.isRunning || !this.source.delivery.hasLetters) return;
    this.isRunning = true;
    void this.run();
  }

  private async run(): Promise<void> {
    const { delivery, copies, clock, isOpen } = this.source;
    for (let failures = 0; isOpen();) {
      // After a failure, write one at a time, because a single dead letter may be the cause.
      const due = first(delivery.letters(), failures === 0 ? LETTERS_MAX : 1);
      if (due.length === 0) break;
      try {
        for (const offset of await this.write(due)) delivery.finish(offset);
        failures = 0;
        this.obstacle = undefined;
        this.source.changed();
      } catch (error) {
        this.report(error);
        copies.forget();
        delivery.postponeLetter(due[0]![0]);
        await sleep(clock, backoffMs(failures, RETRY_BACKOFF));
        failures += 1;
      }
    }
    copies.forget();
    this.isRunning = false;
  }

  /** Returns the offsets of the records whose dead letters were written. */
  private async write(due: readonly (readonly [number, Unfinished])[]): Promise<number[]> {
    const { source } = this;
    const destination = await source.destination();
    // The group has no dead letter topic, for example because an operator has removed the setting.
    // Drop the records.
    if (destination === undefined) {
      for (const [offset] of due) source.delivery.drop(offset);
      return [];
    }
    const builder = new BatchBuilder();
    const written: number[] = [];
    for (const [offset, unfinished] of due) {
      const record = destination.copiesRecord
        ? await this.recordOf(offset, unfinished, destination.topic)
        : undefined;
      // Without a copy, the timestamp tells the record from one of a recreated topic.
      const timestampMs = (record ?? (await source.recordAt(offset)))?.timestampMs;
      const bytes = (record?.key?.length ?? 0) + (record?.value?.length ?? 0);
      if (written.length > 0 && builder.sizeBytes + bytes > BATCH_BYTES_MAX) break;
      builder.append(letterOf(source, offset, unfinished, { record, timestampMs }));
      written.push(offset);
    }
    const batch = await compressedIfLarge(builder.finish());
    await source.post(destination.topic, batch);
    return written;
  }

  private async recordOf(
    offset: number,
    { isRetried }: Unfinished,
    topic: string,
  ): Promise<RecordView | undefined> {
    const { delivery, copies, recordAt } = this.source;
    const record = await recordAt(offset);
    if (record !== undefined || !isRetried) return record;
    return copies.read(topic, offset, () => Array.from(delivery.letters(), ([waiting]) => waiting));
  }

  private report(error: unknown): void {
    const why = error instanceof BrokerError ? error.message : String(error);
    const obstacle = `Dead letters of ${showTopicPartition(this.source)} cannot be written: ${why}`;
    if (this.obstacle === undefined) this.source.failed(obstacle);
    const obstacleNext =
      reasonOf(error) === 'dead-letters-refused' ? problemOf(error).next : undefined;
    this.obstacle = { obstacle, obstacleKind: 'dead-letters', obstacleNext };
  }
}

/**
 * Compresses a large batch. A record that originally arrived compressed may, once decompressed,
 * exceed the dead-letter topic's maximum batch size.
 */
async function compressedIfLarge(batch: Uint8Array): Promise<Uint8Array> {
  if (batch.length <= 2 * BATCH_BYTES_MAX) return batch;
  const records = batch.subarray(BATCH_HEADER_BYTES);
  try {
    const { bytes, compression } = await compressAgainInBackground(GZIP, records);
    return compression === 0 ? batch : replaceRecords(batch, bytes, compression);
  } catch (error) {
    // Some tests run without any compression codecs. Their records cannot have arrived compressed,
    // so it is fine to write the batch uncompressed.
    if (error instanceof CodecMissing) return batch;
    throw error;
  }
}

function letterOf(
  { groupId, topic, partition, clock }: LetterSource,
  offset: number,
  unfinished: Unfinished,
  { record, timestampMs }: { record: RecordView | undefined; timestampMs: number | undefined },
): NewRecord {
  const headerValues: Record<keyof typeof DEAD_LETTER_HEADERS, string | number> = {
    topic,
    partition,
    offset,
    group: groupId,
    attempts: unfinished.attempts,
    reason: reasonFor(unfinished) ?? 'A member rejected or released it, and gave no reason.',
  };
  const own = Object.entries(DEAD_LETTER_HEADERS).map(([what, key]) => ({
    key,
    value: encoder.encode(String(headerValues[what as keyof typeof headerValues])),
  }));
  // If the record is itself a dead letter that was put back into the queue, drop its old
  // dead-letter headers.
  const kept = record?.headers.filter(({ key }) => !OWN_HEADERS.has(key)) ?? [];
  if (timestampMs !== undefined)
    kept.push({ key: SOURCE_TIMESTAMP_HEADER, value: encoder.encode(String(timestampMs)) });
  const [key, value] = [record?.key ?? null, record?.value ?? null];
  return { key, value, headers: [...kept, ...own], timestampMs: Math.floor(clock.now()) };
}

function first<T>(items: Iterable<T>, count: number): T[] {
  const taken: T[] = [];
  for (const item of items) if (taken.push(item) >= count) break;
  return taken;
}
