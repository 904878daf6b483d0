/**
 * Finds where the records of a leader epoch end, by Kafka's rules. Readers compare this with the last record that they have
 * read, to find out whether it is still in the log.
 */
import { term, type Offset, type Term } from '../model/ids.ts';
import type { Replica } from './replica.ts';

export interface EpochEnd {
  readonly epoch: Term;
  /** The offset after the last record of the epoch. */
  readonly endOffset: Offset;
}

/**
 * Returns undefined for an epoch that this leader does not know. Throws a BrokerError if the
 * replica is not the leader.
 */
export function endOfEpoch(replica: Replica, epoch: number): EpochEnd | undefined {
  // Only the leader can serve this request, because a follower's log might be missing committed
  // records.
  replica.refuseUnlessReadable();
  const { currentTerm } = replica.raft;
  if (epoch < 0 || epoch > currentTerm) return undefined;
  // The current epoch always ends at the log end, even if it has no records yet.
  if (epoch === currentTerm) return { epoch: currentTerm, endOffset: replica.logEndOffset };
  return replica.log.endOfEpoch(term(epoch));
}
