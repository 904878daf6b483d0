/** Whether a transaction holds readers back. One that is open for a moment is how transactions work. */
import type { BrokerApi } from '../../broker/api.ts';
import {
  viewTransactions,
  type TransactionsView,
} from '../../broker/diagnostics/health/transaction-view.ts';
import { wordsFor } from '../../broker/diagnostics/health/transaction-words.ts';
import { ok, problem, type Check } from './check.ts';

/** Further ones are seen with `txn list`. */
const NAMED_MAX = 10;

/** Undefined if nobody can tell, for instance because the brokers are older. */
export function transactionsOf(
  broker: Pick<BrokerApi, 'ask' | 'transaction'>,
): Promise<TransactionsView | undefined> {
  return viewTransactions(broker).catch(() => undefined);
}

export function transactionChecks(view: TransactionsView | undefined): Check[] {
  if (view === undefined) return [];
  const where = { name: 'transactions' };
  const overdue = view.transactions.filter(({ isOverdue }) => isOverdue);
  if (overdue.length > 0) {
    return overdue.slice(0, NAMED_MAX).map((one) => {
      const { text, next, command } = wordsFor(one);
      return problem(where, text, `${next.replace(/\.$/, ':')} ${command}`);
    });
  }
  // Other checks name the broker that is away.
  const isWhole = view.notAsked.length === 0 && view.coordinatorsProblem === undefined;
  return isWhole ? [ok(where, 'No transaction holds readers back for long.')] : [];
}
