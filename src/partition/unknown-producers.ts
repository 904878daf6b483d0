/**
 * Decides which batch to accept first from an unknown producer whose sequence need not start at 0,
 * because its topic was re-created or the partition may have evicted it.
 *
 * Sequence 50 must not be accepted while 49 may still be resent. A batch that is known to be the
 * producer's earliest is accepted at once (`ProduceRequest.isEarliest`). If the sender cannot tell,
 * the batch is rejected, so that the client resends all its batches in order. The lowest sequence
 * is accepted when it arrives again.
 */
import { BrokerError } from '../model/errors.ts';
import { SEQUENCE_COUNT } from '../record/batch-header.ts';
import { outOfOrder, type Sequence } from './producer-table.ts';

/** If more producers than this wait for their first append, the oldest is rejected once more. */
const PRODUCERS_MAX = 1000;
/** An idempotent producer has at most this many batches in flight behind its first. */
const LATER_BATCHES_MAX = 4;

export class UnknownProducers {
  /** The lowest sequence that has arrived from each producer. Only the leader has this state. */
  private readonly lowest = new Map<number, Sequence & { laterBatches: number }>();

  /** Throws a BrokerError unless the batch may be the producer's first in this log. */
  admit(wanted: Sequence, isEarliest: boolean): void {
    const { producerId, producerEpoch, baseSequence } = wanted;
    const seen = this.lowest.get(producerId);
    const lowest = seen?.producerEpoch === producerEpoch ? seen.baseSequence : undefined;
    if (lowest !== undefined && isBefore(lowest, baseSequence)) {
      // After a topic has vanished, librdkafka takes an out-of-order error for fatal. A producer that
      // goes on sending later batches has given up the lowest, and needs that error to start over.
      const hasGivenUp = isEarliest || (seen!.laterBatches += 1) > LATER_BATCHES_MAX;
      throw hasGivenUp ? outOfOrder(wanted, lowest) : resend(wanted);
    }
    this.lowest.set(producerId, { ...wanted, laterBatches: 0 });
    if (this.lowest.size > PRODUCERS_MAX) this.lowest.delete(this.lowest.keys().next().value!);
    if (isEarliest || baseSequence === 0 || baseSequence === lowest) return;
    throw resend(wanted);
  }

  written(producerId: number): void {
    this.lowest.delete(producerId);
  }

  clear(): void {
    this.lowest.clear();
  }
}

function resend({ producerId, baseSequence }: Sequence): BrokerError {
  return new BrokerError(
    'NOT_ENOUGH_REPLICAS',
    `Producer ${producerId} is new to this partition but starts at sequence ${baseSequence}; resend earlier batches first, then this one.`,
  );
}

/** Sequence numbers wrap around, so a number is earlier only if it is behind by less than half. */
function isBefore(sequence: number, other: number): boolean {
  const behind = (other - sequence + SEQUENCE_COUNT) % SEQUENCE_COUNT;
  return behind > 0 && behind < SEQUENCE_COUNT / 2;
}
