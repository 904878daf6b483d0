/**
 * Where compaction or an aborted transaction has left no record, an answer ends with a header without records, behind which a client goes on. Three
 * clients do not:
 * - kafkajs ignores it, and would ask for the same place for ever. It goes on behind a control record, which no application
 *   sees.
 * - kafka-python before 2.1 fails at it, and hands control records to its application. It goes on behind a batch whose only
 *   record lies before the wanted offset.
 * - kafka-go's Reader goes back to offset 1 and reads everything again. It skips an earlier record as kafka-python does.
 */
import type { ReadOutcome } from '../../broker/local-api.ts';
import { isResult } from '../../broker/replicas/several-reads.ts';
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
import type { Workarounds } from './client-workarounds.ts';

const OFFSET_DELTA_MAX = 2 ** 31 - 1;

/** Version 0 of the key, type 1: the transaction is committed. */
const COMMIT_KEY = Uint8Array.of(0, 0, 0, 1);
/** Version 0 of the value, coordinator epoch 0. */
const COMMIT_VALUE = new Uint8Array(6);

/** `from` is the offset that the client asked for. */
export function withPassableEnd(
  outcome: ReadOutcome,
  from: number,
  emptyBatchAs: NonNullable<Workarounds['emptyBatchAs']>,
): ReadOutcome {
  if (!isResult(outcome)) return outcome;
  const { batches } = outcome;
  if (batches.every((batch) => recordsCountAt(batch) > 0)) return outcome;
  const passable = emptyBatchAs === 'control-record' ? controlBatch : earlierBatch;
  if (passable === earlierBatch) {
    // Behind other records, kafka-python would not skip the made-up one.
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

interface Place {
  readonly baseOffset: number;
  readonly lastOffsetDelta: number;
  readonly attributes: number;
  readonly leaderEpoch: number;
}

function batchOfOne(
  key: Uint8Array | null,
  value: Uint8Array | null,
  { baseOffset, lastOffsetDelta, attributes, leaderEpoch }: Place,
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
  // Before the first record there is only offset -1.
  if (baseOffset < 0) batch.fill(0xff, 0, 8);
  return batch;
}
