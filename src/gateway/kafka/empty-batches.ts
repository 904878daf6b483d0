/**
 * Replaces empty batches for clients that cannot handle them. If compaction or an aborted
 * transaction leaves a gap in the offsets, a fetch response ends with an empty batch, which tells
 * the client to skip the gap. Three clients need a substitute.
 *
 * kafkajs ignores the empty batch and would fetch the same offset forever. It gets a control record
 * instead, which applications never see.
 *
 * kafka-python before 2.1 fails on the empty batch, and passes control records to the application.
 * It gets a batch whose only record precedes the fetch offset.
 *
 * kafka-go's Reader goes back to offset 1 and reads everything again. It gets the same substitute
 * as kafka-python.
 */
import type { ReadOutcome } from '../../cluster/local-broker.ts';
import { isResult } from '../../cluster/replicas/multi-partition-reads.ts';
import { BatchBuilder } from '../../record/batch-builder.ts';
import {
  baseOffsetAt,
  CONTROL_BIT,
  leaderEpochAt,
  NONE,
  recordsCountAt,
  stampBatch,
  TRANSACTIONAL_BIT,
  writeBatchHeader,
} from '../../record/batch-header.ts';
import type { Workarounds } from './client-recognizer.ts';

const OFFSET_DELTA_MAX = 2 ** 31 - 1;

/** The key of a commit control record: version 0, type 1 (commit). */
const COMMIT_KEY = Uint8Array.of(0, 0, 0, 1);
/** The value of a commit control record: version 0, coordinator epoch 0. */
const COMMIT_VALUE = new Uint8Array(6);

/** Replaces empty batches with ones that the client can skip past. `from` is the fetch offset. */
export function withSkippableEnd(
  outcome: ReadOutcome,
  from: number,
  emptyBatchAs: NonNullable<Workarounds['emptyBatchAs']>,
): ReadOutcome {
  if (!isResult(outcome)) return outcome;
  const { batches } = outcome;
  if (batches.every((batch) => recordsCountAt(batch) > 0)) return outcome;
  const passable = emptyBatchAs === 'control-record' ? controlBatch : earlierBatch;
  if (passable === earlierBatch) {
    // If the response has real records, simply drop the empty batches. A substitute batch contains
    // a dummy record, and kafka-python would pass that record to the application if it came after
    // real ones.
    const withRecords = batches.filter((batch) => recordsCountAt(batch) > 0);
    if (withRecords.length > 0) return { ...outcome, batches: withRecords };
  }
  return {
    ...outcome,
    batches: batches.map((batch) => (recordsCountAt(batch) > 0 ? batch : passable(batch, from))),
  };
}

function controlBatch(header: Uint8Array): Uint8Array {
  return batchOfOne(COMMIT_KEY, COMMIT_VALUE, {
    baseOffset: baseOffsetAt(header),
    lastOffsetDelta: 0,
    attributes: CONTROL_BIT | TRANSACTIONAL_BIT,
    leaderEpoch: leaderEpochAt(header),
  });
}

function earlierBatch(header: Uint8Array, from: number): Uint8Array {
  const baseOffset = from - 1;
  const lastOffsetDelta = Math.min(baseOffsetAt(header) - baseOffset, OFFSET_DELTA_MAX);
  const leaderEpoch = leaderEpochAt(header);
  return batchOfOne(null, null, { baseOffset, lastOffsetDelta, attributes: 0, leaderEpoch });
}

interface GapPosition {
  readonly baseOffset: number;
  readonly lastOffsetDelta: number;
  readonly attributes: number;
  readonly leaderEpoch: number;
}

function batchOfOne(
  key: Uint8Array | null,
  value: Uint8Array | null,
  { baseOffset, lastOffsetDelta, attributes, leaderEpoch }: GapPosition,
): Uint8Array {
  const builder = new BatchBuilder();
  builder.append({ key, value, timestampMs: 0 });
  const batch = builder.finish();
  writeBatchHeader(batch, {
    attributes,
    lastOffsetDelta,
    recordsCount: 1,
    baseTimestamp: 0,
    maxTimestamp: 0,
    producerId: NONE,
    producerEpoch: NONE,
    baseSequence: NONE,
  });
  stampBatch(batch, Math.max(baseOffset, 0), leaderEpoch);
  // The substitute batch starts one offset before the fetch offset, so its base offset is -1 for a
  // fetch at offset 0. `stampBatch` rejects negative offsets, so write the -1 directly into the
  // batch header.
  if (baseOffset < 0) batch.fill(0xff, 0, 8);
  return batch;
}
