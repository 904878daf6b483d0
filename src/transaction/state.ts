/**
 * What a coordinator knows of one transactional id. Each change replaces the whole state, and becomes one record.
 *
 *   Empty --first partition--> Ongoing --end, time-out, takeover--> Prepare… --last marker--> Complete… --> Ongoing, Empty
 *
 * The outcome is decided when a Prepare record is committed. Nothing turns one Prepare into the other.
 */
import type { ProducerIdentity, TransactionOutcome } from '../model/transactions.ts';
import type { TransactionPartition, TransactionPhase } from './requests.ts';

export interface TransactionState extends ProducerIdentity {
  readonly phase: TransactionPhase;
  /**
   * The identity before the last new epoch, unless that fenced the producer. A retry names it, also at the next coordinator.
   */
  readonly previous: ProducerIdentity | undefined;
  /** The coordinator aborted the last transaction, because its time was over. */
  readonly hasTimedOut: boolean;
  /** Of the open or the last transaction. 0 before the first. */
  readonly transactionNumber: number;
  /** Empty unless a transaction is open or ending. */
  readonly partitions: readonly TransactionPartition[];
  readonly timeoutMs: number;
  /** Of the open or the last transaction. */
  readonly startedMs: number | undefined;
  readonly updatedMs: number;
}

/** Its markers are being written. */
export function isEnding({ phase }: TransactionState): boolean {
  return phase === 'PrepareCommit' || phase === 'PrepareAbort';
}

export function isOpen(state: TransactionState): boolean {
  return state.phase === 'Ongoing' || isEnding(state);
}

/** Undefined unless a transaction is ending, or was the last thing that happened. */
export function outcomeOf({ phase }: TransactionState): TransactionOutcome | undefined {
  if (phase === 'PrepareCommit' || phase === 'CompleteCommit') return 'commit';
  return phase === 'PrepareAbort' || phase === 'CompleteAbort' ? 'abort' : undefined;
}
