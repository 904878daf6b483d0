/**
 * Runs on the leader of the target partition, and appends a batch of scheduled records that are
 * due. The batch is skipped if the log already contains it.
 *
 * Each batch has a unique combination of producer id and epoch (see due-record-delivery.ts), so the
 * producer state usually detects a duplicate. If that state has expired, the leader searches the
 * log for the batch.
 */
import { rejectWhileClosed } from '../../metadata/deleted-topics.ts';
import { topicConfigOf } from '../../metadata/topic-configs.ts';
import { idFromWire, idToWire } from '../../metadata/protobuf-field-conversions.ts';
import { BrokerError } from '../../model/errors.ts';
import type { PartitionId, TopicPartition } from '../../model/topic-partition.ts';
import type { Sequence } from '../../partition/producer-table.ts';
import { readNow } from '../../partition/reader.ts';
import type { Replica } from '../../partition/replica.ts';
import {
  producerEpochAt,
  producerIdAt,
  recordsCountAt,
  stampLogAppendTime,
} from '../../record/batch-header.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import type { BrokerQuery } from '../../cluster/broker-query.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import type { Clock } from '../../platform/clock.ts';
import { requireWritable } from '../../cluster/replicas/write-checks.ts';

export interface AppendRequest extends TopicPartition, PartitionId {
  readonly fromOffset: number;
  /**
   * The record batch to append. If it is empty, the request only checks that the partition accepts
   * writes.
   */
  readonly batch: Uint8Array;
}

export interface AppendResponse {
  /** True if the batch is committed, by this request or an earlier one. */
  readonly isWritten: boolean;
  /**
   * Where the next request should start searching the log for a duplicate. It is only used if
   * `isWritten` is false.
   *
   * If the request had no batch, this is the high watermark. If retention or compaction removed
   * records that had to be searched, this is the offset from which the log is still complete.
   */
  readonly fromOffset: number;
}

interface AppendContext {
  readonly config: BrokerConfig;
  readonly clock: Clock;
  readonly image: () => MetadataImage;
  readonly replicaOf: (tp: TopicPartition) => Replica;
}

const APPEND_MS_MAX = 2000;
const SEARCH_BYTES = 1024 * 1024;
const WRITTEN: AppendResponse = { isWritten: true, fromOffset: 0 };

export const appendOnce: BrokerQuery<AppendRequest, AppendResponse, AppendContext> = {
  waitMsMax: APPEND_MS_MAX,
  asked: {
    toWire: (request) => ({ appendScheduled: { ...request, topicId: idToWire(request.topicId) } }),
    fromWire: ({ appendScheduled: wire }) =>
      wire == null
        ? undefined
        : {
            topic: wire.topic ?? '',
            topicId: idFromWire(wire.topicId),
            partition: wire.partition ?? 0,
            fromOffset: wire.fromOffset ?? 0,
            batch: wire.batch ?? new Uint8Array(),
          },
  },
  own: {
    toWire: (response) => ({ appendScheduled: response }),
    fromWire: ({ appendScheduled: wire }) =>
      wire == null
        ? undefined
        : { isWritten: wire.isWritten ?? false, fromOffset: wire.fromOffset ?? 0 },
  },
  answer: append,
};

async function append(broker: AppendContext, request: AppendRequest): Promise<AppendResponse> {
  const topic = broker.image().topicById(request.topicId);
  if (topic === undefined) throw new BrokerError('UNKNOWN_TOPIC_ID');
  const replica = broker.replicaOf(request);
  const config = topicConfigOf(topic.configs, broker.config);
  requireWritable(replica, broker.image(), config.minInsyncReplicas);
  if (request.batch.length === 0) return { isWritten: false, fromOffset: replica.highWatermark };

  // Copy the batch, because the leader sets its offset and epoch in place, and `request.batch` may
  // share memory with the scheduler's log.
  const bytes = new Uint8Array(request.batch);
  const sequence: Sequence = {
    producerId: producerIdAt(bytes),
    producerEpoch: producerEpochAt(bytes),
    baseSequence: 0,
    count: recordsCountAt(bytes),
  };
  const producers = replica.producers!;
  // The search for a duplicate below needs the high watermark. A new leader does not know its high
  // watermark until it is ready to serve reads, so reject the request until then.
  if (!replica.isServing) throw new BrokerError('LEADER_NOT_AVAILABLE');
  // If this producer's state might have expired, search the log for a duplicate of the batch. The
  // search can stop at the high watermark, because producer state never expires while a batch is
  // uncommitted.
  //
  // Do not add an `await` between the last duplicate check and the append. Another copy of the
  // batch could be written during that wait.
  for (let next = request.fromOffset; producers.mayHaveForgotten(sequence.producerId);) {
    if (next < intactFrom(replica)) return { isWritten: false, fromOffset: intactFrom(replica) };
    if (next >= replica.highWatermark) break;
    const wanted = { offset: next, bytesMax: SEARCH_BYTES, readUncommitted: true };
    const { batches } = await readNow(replica, wanted);
    if (batches.some((batch) => isSameOrLater(batch, sequence))) return WRITTEN;
    if (next >= intactFrom(replica)) next = endOffsetOf(batches.at(-1)!);
  }
  const deadlineMs = broker.clock.monotonic() + APPEND_MS_MAX;
  const wait = { deadlineMs, replicasMin: config.minInsyncReplicas };
  // Check for a duplicate here rather than relying on `append`. Once a producer id has expired,
  // `append` treats a batch with sequence 0 as new, and would write this batch a second time.
  const earlier = producers.lastFrom(sequence);
  if (earlier !== undefined) await replica.awaitWritten(earlier, wait);
  else {
    // The topic may have been closed during the search.
    rejectWhileClosed(broker.image(), request.topicId);
    if (config.messageTimestampType === 'LogAppendTime') {
      stampLogAppendTime(bytes, broker.clock.now());
    }
    await replica.append({ bytes, offsetCount: sequence.count, sequence, wait }).committed;
  }
  return WRITTEN;
}

/**
 * Returns the offset from which the log still contains every committed batch, untouched by
 * retention and compaction.
 */
function intactFrom({ log, compaction }: Replica): number {
  const { passedTo } = log.rewriter.compacted;
  return Math.max(log.logStartOffset, compaction.cleanEnd, passedTo);
}

/**
 * True if `batch` has the given producer id, and the given epoch or a later one. A later epoch
 * proves that the batch with the given epoch was written too, because the scheduler moves to a new
 * epoch only after its previous batch is committed.
 */
function isSameOrLater(batch: Uint8Array, { producerId, producerEpoch }: Sequence): boolean {
  return producerIdAt(batch) === producerId && producerEpochAt(batch) >= producerEpoch;
}
