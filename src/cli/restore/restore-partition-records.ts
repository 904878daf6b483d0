/**
 * Restores the records of one partition from the archive. If the partition already has records, the
 * restore resumes at its log end offset.
 */
import { isAfterCut, type PartitionCut } from '../../features/archive/format/transaction-cut.ts';
import { deleteRecords } from '../../broker/admin-operations/delete-records.ts';
import { importRecords } from '../../broker/admin-operations/restore.ts';
import type { BatchPart } from '../../cluster/replicas/partial-batches.ts';
import { offsetAfterRestore, STREAMS_CONFIG } from '../../metadata/durable-stream-topics.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { batchesWithin } from '../../partition/reader.ts';
import { baseOffsetAt, leaderEpochAt, stampBatch } from '../../record/batch-header.ts';
import { joinBatches } from '../../record/joined-batches.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import { CliError } from '../cli-error.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import { PartitionReader, type DamageHandler } from './partition-reader.ts';
import type { RestoredTopic, RestoreJob } from './restore-context.ts';

/** A request may have 1 MiB, including its other fields. Larger batches are sent in parts. */
const REQUEST_BYTES = 1020 * 1024;

interface CopyOptions {
  readonly cut: PartitionCut | undefined;
  /** Called with the size of each archive object that is done. */
  readonly advanced: (bytes: number) => void;
  readonly onDamage: DamageHandler;
}

export async function restoreRecords(
  { source, use, warn, now }: RestoreJob,
  { archived, name: topic, topicId, heads, atMs, shifts }: RestoredTopic,
  partition: number,
  { cut, advanced, onDamage }: CopyOptions,
): Promise<void> {
  const head = heads[partition]!;
  const stored = source.partition({ topicId: archived.topicId, partition });
  const reader = new PartitionReader(stored, { head, atMs }, onDamage);
  const name = showTopicPartition({ topic, partition });
  const shift = shifts?.[partition] ?? 0;
  /** As an offset of the archived topic. */
  let logEnd = 0;
  /**
   * Appends the batches only if the log currently ends at `logEnd`. Otherwise it sets `logEnd` to
   * the actual log end offset and returns false. Such a mismatch happens after a retry or an
   * earlier restore attempt.
   */
  const append = async (batches: readonly Uint8Array[], endOffset: number): Promise<boolean> => {
    const request = {
      topic,
      topicId,
      partition,
      ifEndOffset: logEnd + shift,
      endOffset: endOffset + shift,
    };
    const records = joinBatches(shift === 0 ? batches : batches.map((one) => shifted(one, shift)));
    try {
      for (const part of partsOf(records)) {
        await use((broker) => broker.ask(importRecords, { ...request, ...part }));
      }
      logEnd = endOffset;
      return true;
    } catch (error) {
      if (!isBrokerError(error) || error.errorName !== 'END_OFFSET_MISMATCH') throw error;
      logEnd = error.logRange!.endOffset - shift;
      return false;
    }
  };
  // Find the log end offset by appending nothing. If `logEnd` is wrong, `append` corrects it and
  // returns false. Once `append` returns true, the log is committed up to `logEnd`.
  while (!(await append([], logEnd)));
  let reportedTo = 0;
  const report = (to: number, bytes: number): void => {
    if (to > reportedTo) advanced(bytes);
    reportedTo = Math.max(reportedTo, to);
  };
  const isKept = (batch: Uint8Array): boolean => cut === undefined || !isAfterCut(batch, cut);
  const isStreams = archived.configs.has(STREAMS_CONFIG);
  const end = isStreams ? offsetAfterRestore(head.end, now()) : head.end;
  for (let isDone = false; !isDone;) {
    isDone = await copyObjects(reader, { name, logEnd: () => logEnd, isKept, append, report });
    isDone &&= await append([], Math.max(logEnd, end));
  }
  // The start of a successor is not that of the log.
  if (head.start === 0 || shift > 0) return;
  const partitions = [{ partition, beforeOffset: head.start }];
  await use(async (broker) => {
    const [kept] = await broker.ask(deleteRecords, { topic, topicId, partitions });
    if (kept === undefined) return;
    const configs = await broker.describeTopicConfig(topic);
    const policy = configs.find((config) => config.name === 'cleanup.policy')?.value;
    // The broker refused to delete the records before the archive's start offset. If
    // `cleanup.policy` is exactly `compact`, it will always refuse, so only print a warning. With
    // any other policy, throw a retriable error so that the deletion is tried again.
    if (policy !== 'compact') throw new BrokerError('REQUEST_TIMED_OUT', kept.reason);
    warn(`${name} starts at offset 0 instead of ${head.start}: ${kept.reason}`);
  });
}

function shifted(batch: Uint8Array, shift: number): Uint8Array {
  const copy = Uint8Array.from(batch);
  stampBatch(copy, baseOffsetAt(batch) + shift, leaderEpochAt(batch));
  return copy;
}

function partsOf(records: Uint8Array): Omit<BatchPart, 'ifEndOffset'>[] {
  if (records.length <= REQUEST_BYTES) return [{ records }];
  return Array.from({ length: Math.ceil(records.length / REQUEST_BYTES) }, (_, n) => {
    const [partPosition, end] = [n * REQUEST_BYTES, (n + 1) * REQUEST_BYTES];
    const hasMoreParts = end < records.length;
    return { records: records.subarray(partPosition, end), partPosition, hasMoreParts };
  });
}

interface Target {
  readonly name: string;
  readonly logEnd: () => number;
  readonly isKept: (batch: Uint8Array) => boolean;
  readonly append: (batches: readonly Uint8Array[], endOffset: number) => Promise<boolean>;
  readonly report: (to: number, bytes: number) => void;
}

/**
 * Copies the archived objects into the partition's log. Returns false if a failover has removed
 * batches that were copied but not yet committed. The caller must then call this function again.
 */
async function copyObjects(reader: PartitionReader, target: Target): Promise<boolean> {
  const { name, logEnd, isKept, append, report } = target;
  let previousEnd = 0;
  for await (const object of reader.entries()) {
    let all: readonly Uint8Array[] | undefined;
    const to = Math.min(object.to, reader.end);
    while (logEnd() < to) {
      all ??= (await reader.batchesOf(object)).filter(isKept);
      if (logEnd() < previousEnd) return false;
      const next = all.findIndex((one) => endOffsetOf(one) > logEnd());
      if (next === -1) {
        // The rest of the object is damaged or left out, and becomes a gap in the offsets.
        await append([], to);
        continue;
      }
      const batches = batchesWithin(all.slice(next), REQUEST_BYTES);
      if (baseOffsetAt(batches[0]!) < logEnd()) {
        throw new CliError(
          `${name} ends in the middle of an archived batch, so the archive has changed since the restore began.`,
          'delete the topic, and restore it again.',
        );
      }
      await append(batches, endOffsetOf(batches.at(-1)!));
    }
    previousEnd = to;
    report(object.to, object.bytes);
  }
  return true;
}
