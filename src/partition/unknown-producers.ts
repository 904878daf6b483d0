/**
 * Decides which batch to accept first from an unknown producer whose sequence does not start at 0.
 * This happens when a topic is deleted and re-created while the producer keeps running, or when
 * the partition has evicted an idle producer.
 *
 * Suppose that sequence 50 arrives first. The leader cannot simply accept it, because sequence 49
 * might have been rejected or lost in a leader change. So the leader rejects 50 once, with an error
 * that makes the client resend all its outstanding batches in order. If 50 arrives again and
 * nothing lower has arrived in between, the leader accepts it.
 *
 * These rejections are not replicated, so a new leader does not know about them.
 */
import { BrokerError } from '../model/errors.ts';
import { SEQUENCE_COUNT } from '../record/batch-header.ts';
import { outOfOrder, type Sequence } from './producer-table.ts';

interface FirstSeen {
  readonly producerEpoch: number;
  /** The lowest sequence number that has arrived from this producer. */
  readonly sequence: number;
  /** True once the log has a batch of this producer. */
  isWritten: boolean;
}

/**
 * The maximum number of producers that the leader remembers after rejecting their first batch. If a
 * producer is evicted before it retries, its retry is treated as a first attempt and is rejected
 * again.
 */
const SEEN_MAX = 1000;
/**
 * The leader remembers the first sequence number of an unknown producer, so that it can reject
 * delayed batches with a lower sequence. It forgets that number after the producer has written this
 * many records, because no such batch can still be in flight by then.
 */
const RECORDS_OPEN_MAX = 2 ** 24;

export class UnknownProducers {
  private readonly seen = new Map<number, FirstSeen>();

  /**
   * Checks a batch from a producer that has no records in this log. The batch is accepted only if
   * it was already rejected once and no lower sequence has arrived since. Otherwise this throws a
   * BrokerError.
   */
  admit(wanted: Sequence): undefined {
    const { producerId, producerEpoch, baseSequence } = wanted;
    const seen = this.seen.get(producerId);
    // A producer that has written and is unknown again was evicted since, and starts over here.
    if (seen?.producerEpoch === producerEpoch && !seen.isWritten) {
      if (seen.sequence === baseSequence) return undefined;
      if (!isBefore(baseSequence, seen.sequence)) throw outOfOrder(wanted, seen.sequence);
    }
    this.seen.delete(producerId);
    this.seen.set(producerId, { producerEpoch, sequence: baseSequence, isWritten: false });
    if (this.seen.size > SEEN_MAX) this.seen.delete(this.seen.keys().next().value!);
    throw new BrokerError(
      'NOT_ENOUGH_REPLICAS',
      `Producer ${producerId} is new to this partition but starts at sequence ${baseSequence}; resend earlier batches first, then this one.`,
    );
  }

  /**
   * Rejects a batch whose sequence number is lower than the first one that this log accepted from
   * the producer.
   *
   * Suppose that the producer's records start at sequence 50, and sequence 49 arrives late. Without
   * this check, 49 would look like a duplicate, although it was never written.
   */
  refuseBeforeBeginning(wanted: Sequence): void {
    const { producerId, producerEpoch, baseSequence } = wanted;
    const seen = this.seen.get(producerId);
    if (seen?.producerEpoch !== producerEpoch) return;
    if (isBefore(baseSequence, seen.sequence)) {
      throw new BrokerError(
        'OUT_OF_ORDER_SEQUENCE_NUMBER',
        `Producer ${producerId} sent sequence ${baseSequence}, but its records in this partition start at ${seen.sequence}; start at 0 with a new epoch.`,
      );
    }
    const passed = (baseSequence - seen.sequence + SEQUENCE_COUNT) % SEQUENCE_COUNT;
    if (passed > RECORDS_OPEN_MAX) this.seen.delete(producerId);
  }

  /**
   * Called when an unknown producer sends sequence 0. That batch needs no second attempt, but later
   * ones must now follow it, even if it is throttled.
   */
  startAtZero({ producerId, producerEpoch }: Sequence): void {
    if (!this.seen.has(producerId)) return;
    this.seen.set(producerId, { producerEpoch, sequence: 0, isWritten: false });
  }

  written(producerId: number): void {
    const seen = this.seen.get(producerId);
    if (seen !== undefined) seen.isWritten = true;
  }

  clear(): void {
    this.seen.clear();
  }
}

/**
 * Returns true if `sequence` comes before `other`. Sequence numbers wrap around, so a number counts
 * as earlier only if it is behind by less than half of their range.
 */
function isBefore(sequence: number, other: number): boolean {
  const behind = (other - sequence + SEQUENCE_COUNT) % SEQUENCE_COUNT;
  return behind > 0 && behind < SEQUENCE_COUNT / 2;
}
