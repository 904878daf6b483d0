/**
 * Deletes the dead letters that were retried or deleted, and their receipts, from the partitions
 * that this broker leads. A log loses records only at its start, so the deletion ends at the first
 * record that no receipt for this topic names. That also makes it harmless in a topic that only
 * looks like a dead-letter topic, such as a copy of one.
 *
 * A queue's retried dead letter stays until its job has finished, because the job's topic can lose
 * the record in the meantime (share/dead-letter-copies.ts).
 */
import {
  DEAD_LETTER_HEADERS,
  SETTLED_HEADER,
  SETTLED_TOPIC_HEADER,
  type PartitionProgress,
} from '../../api/share/requests.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import type { ClusterContext } from '../../cluster/context.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import type { Topic } from '../../metadata/entities.ts';
import { BrokerError } from '../../model/errors.ts';
import { RETRY_SOURCE_HEADER } from '../../model/retry-topic.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { CodecMissing } from '../../record/compression.ts';
import type { RecordView } from '../../record/iterate-records.ts';
import { boundsOf, failedJobIn, recordsOf, textOf, type FailedJob } from './stored-dead-letters.ts';

type Modules = Pick<ClusterContext, 'self' | 'clock' | 'metadata' | 'lookup' | 'broker'>;

/** What the previous pass found. Nothing from `start` on could be deleted then. */
interface Scanned {
  readonly start: number;
  /** Infinite if the record at `start` is no dead letter, so that no receipt can name it. */
  readonly end: number;
}

/** The unsettled dead letters that one pass keeps track of. The next pass continues after them. */
const TRACKED_MAX = 100_000;
const NO_GROUP: ReadonlySet<string> = new Set(['GROUP_ID_NOT_FOUND', 'INVALID_GROUP_ID']);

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
    const { start, end } = await boundsOf(this.modules, tp);
    if (last?.start === start && !(await this.hasReceipt(tp, last.end, end))) {
      return { start, end: Math.max(last.end, end) };
    }
    const open = new Map<number, FailedJob | undefined>();
    // Read after `end`, so that it includes the retry of every receipt in this pass.
    const progress = new Map<string, readonly PartitionProgress[]>();
    let untracked = end;
    /** The first settled dead letter whose job is unfinished. */
    let retried = Infinity;
    let hasDefaultName = name.endsWith('.parked');
    for await (const record of recordsOf(this.modules, tp, start, end)) {
      hasDefaultName ||= name === `dlq.${textOf(record, DEAD_LETTER_HEADERS.group)}`;
      const receipt = receiptIn(record);
      // The receipts of 0.13.0 name no topic.
      const isOwn = receipt?.topic === undefined ? hasDefaultName : receipt.topic === name;
      const settled = isOwn ? receipt?.offsets : undefined;
      if (settled === undefined && record.offset < untracked) {
        if (isDeadLetter(record) && open.size < TRACKED_MAX)
          open.set(record.offset, failedJobIn(record));
        else untracked = record.offset;
        if (untracked === start) return { start, end: Infinity };
      }
      for (const offset of settled ?? []) {
        const job = open.get(offset);
        open.delete(offset);
        if (job === undefined || offset > retried) continue;
        if (!progress.has(job.groupId))
          progress.set(job.groupId, await this.progressOf(job.groupId));
        if (isUnfinished(job, progress.get(job.groupId)!)) retried = offset;
      }
      if (open.size === 0 && untracked < end) break;
    }
    const [firstOpen = untracked] = open.keys();
    const kept = Math.min(firstOpen, retried);
    if (kept > start && metadata.image.topic(name)?.topicId === topicId) {
      await broker.deleteRecords({ ...tp, beforeOffset: kept });
    }
    // The receipts of untracked dead letters were not noted, and a job finishes without a receipt, so
    // the next pass must read those again.
    return { start: kept, end: open.size === 0 || kept === retried ? kept : end };
  }

  private async hasReceipt(tp: TopicPartition, from: number, end: number): Promise<boolean> {
    for await (const record of recordsOf(this.modules, tp, from, end))
      if (receiptIn(record)) return true;
    return false;
  }

  private async progressOf(groupId: string): Promise<readonly PartitionProgress[]> {
    try {
      const request = { kind: 'offsets', groupId, withFinished: true } as const;
      return (await this.modules.broker().share(request)).partitions;
    } catch (error) {
      // The group was deleted, or no group can have this id.
      const isGone = error instanceof BrokerError && NO_GROUP.has(error.errorName);
      if (isGone) return [];
      throw error;
    }
  }
}

function isUnfinished(
  { topic, partition, offset }: FailedJob,
  progress: readonly PartitionProgress[],
): boolean {
  const {
    startOffset = 0,
    nextOffset = 0,
    finished = [],
  } = progress.find((one) => one.topic === topic && one.partition === partition) ?? {};
  const isInRange = finished.findLastIndex((bound) => bound <= offset) % 2 === 0;
  return offset >= startOffset && offset < nextOffset && !isInRange;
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
