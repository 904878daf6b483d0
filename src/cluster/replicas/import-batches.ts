/** The leader's side of a restore: it appends archived batches at their original offsets. */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { isRestoring } from '../../metadata/archive-entries.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { idFromWire, idToWire } from '../../metadata/protobuf-field-conversions.ts';
import { BrokerError } from '../../model/errors.ts';
import type { PartitionId, TopicPartition } from '../../model/topic-partition.ts';
import { refuseUnlessLeader, requireEndOffset } from '../../partition/rejection-errors.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock } from '../../platform/clock.ts';
import {
  attributesAt,
  baseOffsetAt,
  COMPRESSION_MASK,
  crcIsTrue,
  DELETE_HORIZON_BIT,
  lastOffsetDeltaAt,
  LOG_APPEND_TIME_BIT,
  MAGIC_V2,
  magicAt,
  maxTimestampAt,
  NONE,
  producerIdAt,
  recordsCountAt,
  stampProducer,
} from '../../record/batch-header.ts';
import { CodecMissing, compressionName, TooManyBytes } from '../../record/compression.ts';
import { splitBatches } from '../../record/joined-batches.ts';
import { openRecords, READ_BYTES_MAX } from '../../record/batch-cursor.ts';
import { endOffsetOf } from '../../storage/reading/find-timestamp.ts';
import type { BatchPart, PartialBatches } from './partial-batches.ts';
import { LeaderTerm } from '../leader-term.ts';

export interface ImportRequest extends TopicPartition, PartitionId, BatchPart {
  /** The log end offset after the import. It may be beyond the end of the last batch. */
  readonly endOffset: number;
}

interface WireImport {
  topic?: string | null;
  topicId?: Uint8Array | null;
  partition?: number | null;
  ifEndOffset?: number | null;
  records?: Uint8Array | null;
  endOffset?: number | null;
  partPosition?: number | null;
  hasMoreParts?: boolean | null;
}

export const IMPORT_MS_MAX = 15_000;

const ALLOWED_ATTRIBUTES = COMPRESSION_MASK | LOG_APPEND_TIME_BIT | DELETE_HORIZON_BIT;
const NO_PRODUCER = { id: NONE, epoch: NONE, baseSequence: NONE };

export function importToWire(request: ImportRequest): WireImport {
  return { ...request, topicId: idToWire(request.topicId) };
}

export function importFromWire(wire: WireImport): ImportRequest {
  return {
    topic: wire.topic ?? '',
    topicId: idFromWire(wire.topicId),
    partition: wire.partition ?? 0,
    ifEndOffset: wire.ifEndOffset ?? 0,
    records: wire.records ?? new Uint8Array(),
    endOffset: wire.endOffset ?? 0,
    ...(wire.partPosition ? { partPosition: wire.partPosition } : {}),
    ...(wire.hasMoreParts ? { hasMoreParts: true } : {}),
  };
}

/**
 * Appends restored batches, and resolves when the log is committed up to `endOffset`. A failed call
 * may have appended some of the batches. A retry then fails with an end offset mismatch error,
 * which tells the caller where to continue.
 */
export async function importBatches(
  replica: Replica,
  request: ImportRequest,
  { image, clock, parts }: { image: MetadataImage; clock: Clock; parts: PartialBatches },
): Promise<void> {
  const topic = image.topicById(request.topicId);
  if (topic === undefined || !isRestoring(image, topic)) {
    throw new BrokerError('POLICY_VIOLATION', `The topic ${request.topic} is not being restored.`);
  }
  refuseUnlessLeader(replica);
  const records = parts.add(replica, request);
  if (records === undefined) return requireEndOffset(replica, request.ifEndOffset);
  const batches = validBatchesOf({ ...request, records });
  requireEndOffset(replica, request.ifEndOffset);
  const term = new LeaderTerm(replica);
  for (const batch of batches) {
    // Copy the batch, because the leader modifies its header in place and the caller may send the
    // same bytes again.
    const bytes = new Uint8Array(batch);
    // Remove the producer id, which the original cluster assigned. This cluster could give the same
    // id to a different producer.
    if (producerIdAt(bytes) !== NONE) stampProducer(bytes, NO_PRODUCER);
    replica.appendGapTo(baseOffsetAt(bytes));
    replica.append({ bytes, offsetCount: lastOffsetDeltaAt(bytes) + 1, wait: undefined });
  }
  replica.appendGapTo(request.endOffset);
  const deadlineMs = clock.monotonic() + IMPORT_MS_MAX;
  for (;;) {
    if (term.isActive && replica.highWatermark >= request.endOffset) return;
    const leftMs = deadlineMs - clock.monotonic();
    if (!term.isActive || leftMs <= 0) throw new BrokerError('REQUEST_TIMED_OUT');
    await replica.waiters.wait(replica.highWatermark, leftMs);
  }
}

function validBatchesOf({ records, ifEndOffset, endOffset }: ImportRequest): Uint8Array[] {
  try {
    const batches = splitBatches(records);
    const [first, last] = [batches[0], batches.at(-1)];
    const from = first === undefined ? endOffset : baseOffsetAt(first);
    const to = last === undefined ? endOffset : endOffsetOf(last);
    if (from < ifEndOffset || to > endOffset || !Number.isSafeInteger(endOffset)) {
      throw new MalformedBytes('the offsets are out of order');
    }
    for (const batch of batches) validate(batch);
    return batches;
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    throw new BrokerError('INVALID_RECORD', `The records cannot be imported: ${error.message}.`);
  }
}

/**
 * Validates an imported batch. Unlike a batch from a producer, it may have been compacted, or may
 * have LogAppendTime timestamps.
 */
function validate(batch: Uint8Array): void {
  const attributes = attributesAt(batch);
  const hasValidHeader =
    magicAt(batch) === MAGIC_V2 &&
    (attributes & ~ALLOWED_ATTRIBUTES) === 0 &&
    compressionName(attributes & COMPRESSION_MASK) !== undefined &&
    recordsCountAt(batch) > 0 &&
    Number.isSafeInteger(maxTimestampAt(batch)) &&
    maxTimestampAt(batch) >= NONE;
  if (!hasValidHeader || !crcIsTrue(batch)) throw new MalformedBytes('a batch is invalid');
  try {
    const cursor = openRecords(batch, READ_BYTES_MAX);
    for (let previous = -1; cursor.next(); previous = cursor.offsetDelta) {
      if (cursor.offsetDelta <= previous || cursor.offsetDelta > lastOffsetDeltaAt(batch)) {
        throw new MalformedBytes('a record has an invalid offset');
      }
    }
  } catch (error) {
    // Accept a batch that is too large to decompress or whose codec is missing, because the broker
    // accepts such batches from producers too.
    if (!(error instanceof TooManyBytes) && !(error instanceof CodecMissing)) throw error;
  }
}
