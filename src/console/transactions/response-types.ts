/** The response types of `/v1/transactions`. */
import type { SilentBroker } from '../../api/views/brokers.ts';
import type { TransactionView, TransactionAdvice } from '../../api/views/transactions.ts';

export interface TransactionRow
  extends
    TransactionAdvice,
    Pick<
      TransactionView,
      'state' | 'startedMs' | 'producerId' | 'partitions' | 'holds' | 'isOverdue'
    > {
  readonly transactionalId: string | null;
  readonly openMs: number | null;
  readonly timeoutMs: number | null;
  readonly mayAbort: boolean;
}

export interface TransactionsView {
  readonly transactions: readonly TransactionRow[];
  readonly omitted: number;
  readonly notAsked: readonly SilentBroker[];
  readonly coordinatorsProblem: string | null;
}

/**
 * Returns a unique row key. The producer id is not enough, because a producer can have hanging
 * transactions in several partitions, plus an open transaction.
 */
export function keyOf({ state, producerId, holds: [first] }: TransactionRow): string {
  return state === 'Hanging'
    ? `${producerId} ${first!.topic}/${first!.partition}`
    : `${producerId}`;
}
