/**
 * A coordinator's state for one transactional id. Each change replaces the whole state and is
 * written as one record.
 *
 * The first partition that is added moves the state from Empty to Ongoing. EndTxn, a timeout or a
 * new producer with the same id then moves it to PrepareCommit or PrepareAbort. Once all markers
 * are written, it becomes CompleteCommit or CompleteAbort. From there it returns to Ongoing or
 * Empty.
 *
 * The outcome is final once the Prepare record is committed. PrepareCommit never changes to
 * PrepareAbort, or the reverse.
 */
import type { ProducerIdentity, TransactionOutcome } from '../../../model/transaction-types.ts';
import type { TransactionPartition, TransactionPhase } from '../../../api/transaction/requests.ts';

export interface TransactionState extends ProducerIdentity {
  readonly phase: TransactionPhase;
  /**
   * The producer id and epoch from before the last epoch bump. A retried request still carries
   * them, so the coordinator can recognize the retry even after a failover. Undefined if the bump
   * was made to fence the producer.
   */
  readonly previous: ProducerIdentity | undefined;
  /** The `InitRequest.token` with which the current producer took over the transactional id. */
  readonly initToken?: number | undefined;
  /** True if the coordinator aborted the last transaction because it timed out. */
  readonly hasTimedOut: boolean;
  /**
   * A counter that increases by one whenever this transactional id starts a transaction. 0 before
   * the first transaction.
   */
  readonly transactionNumber: number;
  /** The partitions in the current transaction. Empty unless a transaction is open or ending. */
  readonly partitions: readonly TransactionPartition[];
  readonly timeoutMs: number;
  /** The start time of the current transaction, or of the last one if none is open. */
  readonly startedMs: number | undefined;
  readonly updatedMs: number;
}

/** True while the transaction's markers are being written. */
export function isEnding({ phase }: TransactionState): boolean {
  return phase === 'PrepareCommit' || phase === 'PrepareAbort';
}

export function isOpen(state: TransactionState): boolean {
  return state.phase === 'Ongoing' || isEnding(state);
}

/**
 * The outcome of the transaction that is ending or has just ended. Undefined in any other phase.
 */
export function outcomeOf({ phase }: TransactionState): TransactionOutcome | undefined {
  if (phase === 'PrepareCommit' || phase === 'CompleteCommit') return 'commit';
  return phase === 'PrepareAbort' || phase === 'CompleteAbort' ? 'abort' : undefined;
}
