/**
 * Collects the parts of a restored batch that is larger than one request may be. A partition has at
 * most one such batch at a time, because its restore sends one request after the other.
 */
import { BrokerError } from '../../model/errors.ts';
import type { Replica } from '../../partition/replica.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import { joinBatches } from '../../record/joined-batches.ts';

/** The largest `max.message.bytes`. */
const BATCH_BYTES_MAX = 64 * 1024 * 1024;
const PARTS_MAX = 256;
/** The parts that an interrupted restore left behind are dropped after this long. */
const KEEP_MS = 60_000;

export interface BatchPart {
  /** The request is rejected with END_OFFSET_MISMATCH unless the log ends at this offset. */
  readonly ifEndOffset: number;
  /** Complete batches, with any offset gaps before and between them, or a part of one batch. */
  readonly records: Uint8Array;
  /** For a part, its position in the batch. */
  readonly partPosition?: number;
  readonly hasMoreParts?: boolean;
}

interface PartialBatch {
  readonly ifEndOffset: number;
  readonly parts: Uint8Array[];
  readonly bytes: number;
  readonly expiry: Timer;
}

export class PartialBatches {
  private readonly batches = new Map<Replica, PartialBatch>();
  private readonly clock: Clock;

  constructor(clock: Clock) {
    this.clock = clock;
  }

  /**
   * Returns the request's records, joined to any earlier parts, or undefined if more parts follow.
   * A part that does not continue the collected ones, as after a leader change, gets
   * END_OFFSET_MISMATCH. The restore then sends the batch again from its start.
   */
  add(replica: Replica, request: BatchPart): Uint8Array | undefined {
    const { ifEndOffset, records, partPosition = 0, hasMoreParts = false } = request;
    const before = this.batches.get(replica);
    before?.expiry.cancel();
    this.batches.delete(replica);
    if (partPosition === 0 && !hasMoreParts) return records;
    const continues = before?.ifEndOffset === ifEndOffset && before.bytes === partPosition;
    if (partPosition > 0 && !continues) {
      throw new BrokerError(
        'END_OFFSET_MISMATCH',
        `The leader of ${replica.options.name} lacks the earlier parts of this batch; send it again.`,
        { startOffset: replica.log.logStartOffset, endOffset: replica.logEndOffset },
      );
    }
    const bytes = partPosition + records.length;
    if (bytes > BATCH_BYTES_MAX) {
      throw new BrokerError('MESSAGE_TOO_LARGE', `A batch may have ${BATCH_BYTES_MAX} bytes.`);
    }
    const parts = continues ? before.parts : [];
    if (parts.length >= PARTS_MAX) {
      throw new BrokerError('INVALID_REQUEST', `A batch may be sent in ${PARTS_MAX} parts.`);
    }
    parts.push(records);
    if (!hasMoreParts) return joinBatches(parts);
    const expiry = this.clock.setTimer(KEEP_MS, () => this.batches.delete(replica));
    this.batches.set(replica, { ifEndOffset, parts, bytes, expiry });
    return undefined;
  }
}
