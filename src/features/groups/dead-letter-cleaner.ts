/**
 * Deletes the dead letters that were retried or deleted, and their receipts, from the partitions
 * that this broker leads. A log loses records only at its start, so the deletion ends at the first
 * record that no receipt for this topic names. That also makes it harmless in a topic that only
 * looks like a dead-letter topic, such as a copy of one.
 */
import {
  DEAD_LETTER_HEADERS,
  SETTLED_HEADER,
  SETTLED_TOPIC_HEADER,
} from '../../api/share/requests.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { ClusterContext } from '../../cluster/context.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import type { Topic } from '../../metadata/entities.ts';
import { BrokerError } from '../../model/errors.ts';
import { RETRY_SOURCE_HEADER } from '../../model/retry-topic.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { sleep } from '../../platform/timers.ts';
import { baseOffsetAt, lastOffsetDeltaAt } from '../../record/batch-header.ts';
import { CodecMissing } from '../../record/compression.ts';
import { iterateRecords, type RecordView } from '../../record/iterate-records.ts';

type Modules = Pick<ClusterContext, 'self' | 'clock' | 'metadata' | 'lookup' | 'broker'>;

/** What the previous pass found. Nothing from `start` on could be deleted then. */
interface Scanned {
  readonly start: number;
  /** Infinite if the record at `start` is no dead letter, so that no receipt can name it. */
  readonly end: number;
}

/** The unsettled dead letters that one pass keeps track of. The next pass continues after them. */
const TRACKED_MAX = 100_000;
const FETCH_BYTES = 256 * 1024;
const decoder = new TextDecoder();

export class DeadLetterCleaner {
  private readonly modules: Modules;
  /** By topic id and partition. */
  private scanned = new Map<string, Scanned>();

  constructor(modules: Modules) {
    this.modules = modules;
  }

  async clean(): Promise<void> {
    const { self, metadata, lookup } = this.modules;
    const next = new Map<string, Scanned>();
    for (const topic of metadata.image.topics.filter(mayHoldDeadLetters)) {
      if (isRestoring(metadata.image, topic)) continue;
      for (const partition of topic.partitions.keys()) {
        if (lookup.known({ topicId: topic.topicId, partition }) !== self) continue;
        const key = `${topic.topicId}/${partition}`;
        try {
          next.set(key, await this.cleanPartition(topic, partition, this.scanned.get(key)));
        } catch (error) {
          const isUnreadable = error instanceof MalformedBytes || error instanceof CodecMissing;
          if (!isUnreadable && !(error instanceof BrokerError)) throw error;
        }
      }
    }
    this.scanned = next;
  }

  private async cleanPartition(
    { name, topicId }: Topic,
    partition: number,
    last: Scanned | undefined,
  ): Promise<Scanned> {
    const { metadata } = this.modules;
    const broker = this.modules.broker();
    const tp = { topic: name, partition };
    const { offset: start = 0 } = await broker.listOffsets({ ...tp, at: { kind: 'earliest' } });
    const { offset: end = 0 } = await broker.listOffsets({ ...tp, at: { kind: 'latest' } });
    if (last?.start === start && !(await this.hasReceipt(tp, last.end, end))) {
      return { start, end: Math.max(last.end, end) };
    }
    const open = new Set<number>();
    let untracked = end;
    let hasDefaultName = name.endsWith('.parked');
    for await (const record of this.recordsOf(tp, start, end)) {
      hasDefaultName ||= name === `dlq.${textOf(record, DEAD_LETTER_HEADERS.group)}`;
      const receipt = receiptIn(record);
      // The receipts of 0.13.0 name no topic.
      const isOwn = receipt?.topic === undefined ? hasDefaultName : receipt.topic === name;
      const settled = isOwn ? receipt?.offsets : undefined;
      if (settled === undefined && record.offset < untracked) {
        if (isDeadLetter(record) && open.size < TRACKED_MAX) open.add(record.offset);
        else untracked = record.offset;
        if (untracked === start) return { start, end: Infinity };
      }
      for (const offset of settled ?? []) open.delete(offset);
      if (open.size === 0 && untracked < end) break;
    }
    const [kept = untracked] = open;
    if (kept > start && metadata.image.topic(name)?.topicId === topicId) {
      await broker.deleteRecords({ ...tp, beforeOffset: kept });
    }
    // The receipts of untracked dead letters were not noted, so the next pass must read them again.
    return { start: kept, end: open.size === 0 ? kept : end };
  }

  private async hasReceipt(tp: TopicPartition, from: number, end: number): Promise<boolean> {
    for await (const record of this.recordsOf(tp, from, end)) if (receiptIn(record)) return true;
    return false;
  }

  private async *recordsOf(tp: TopicPartition, from: number, end: number) {
    const { broker, clock } = this.modules;
    for (let offset = from; offset < end;) {
      const request = { ...tp, offset, bytesMin: 0, bytesMax: FETCH_BYTES, waitMsMax: 0 };
      const { batches } = await broker().fetch(request);
      if (batches.length === 0) throw new BrokerError('OFFSET_OUT_OF_RANGE');
      for (const batch of batches) {
        for (const record of iterateRecords(batch)) if (record.offset >= offset) yield record;
        offset = baseOffsetAt(batch) + lastOffsetDeltaAt(batch) + 1;
      }
      // A fetch from the cache would not let other work run.
      await sleep(clock, 1);
    }
  }
}

/** The last case is a topic that a consumer has created for `retryLater.parkIn`. */
function mayHoldDeadLetters({ name, configs }: Topic): boolean {
  return (
    configs.get('errors.deadletterqueue.group.enable') === 'true' ||
    name.endsWith('.parked') ||
    (configs.get('cleanup.policy') === 'delete' && configs.get('retention.ms') === '-1')
  );
}

function isDeadLetter({ headers }: RecordView): boolean {
  return headers.some(
    ({ key }) => key === DEAD_LETTER_HEADERS.group || key === RETRY_SOURCE_HEADER,
  );
}

/** Undefined unless the record is a receipt. A dead letter keeps its record's headers, so it has more. */
function receiptIn(
  record: RecordView,
): { offsets: number[]; topic: string | undefined } | undefined {
  const [offsets, topic] = [SETTLED_HEADER, SETTLED_TOPIC_HEADER].map((key) => textOf(record, key));
  if (offsets === undefined || record.headers.length > (topic === undefined ? 1 : 2))
    return undefined;
  return {
    offsets: offsets
      .split(',')
      .filter((text) => /^\d{1,15}$/.test(text))
      .map(Number),
    topic,
  };
}

function textOf({ headers }: RecordView, name: string): string | undefined {
  const value = headers.find(({ key }) => key === name)?.value;
  return value ? decoder.decode(value) : undefined;
}
