/** Builds batches of an idempotent producer, both as sent and as stored in the log. */
import { stampBatch, stampLogAppendTime } from '../../src/record/batch-header.ts';
import { BatchBuilder } from '../../src/record/batch-builder.ts';

export interface ProducedShape {
  readonly id?: number;
  readonly epoch?: number;
  readonly sequence: number;
  readonly count?: number;
  readonly timestampMs?: number;
  /** The text of the values. Defaults to the producer id. */
  readonly text?: string;
}

/**
 * Builds a batch as a client sends it. By default, each value is the producer id and the record's
 * sequence number, such as `7/0`.
 */
export function producedBatch(shape: ProducedShape): Uint8Array {
  const { id = 7, epoch = 0, sequence, count = 1, timestampMs = 1000, text = id } = shape;
  const builder = new BatchBuilder({ producer: { id, epoch, baseSequence: sequence } });
  for (let i = 0; i < count; i += 1) {
    const value = new TextEncoder().encode(`${text}/${sequence + i}`);
    builder.append({ key: null, value, timestampMs });
  }
  return builder.finish();
}

/** The batch as stored in the log. */
export function loggedBatch(
  shape: ProducedShape & {
    readonly offset: number;
    readonly leaderEpoch?: number;
    readonly appendTimeMs?: number;
  },
): Uint8Array {
  const bytes = producedBatch(shape);
  if (shape.appendTimeMs !== undefined) stampLogAppendTime(bytes, shape.appendTimeMs);
  stampBatch(bytes, shape.offset, shape.leaderEpoch ?? 1);
  return bytes;
}
