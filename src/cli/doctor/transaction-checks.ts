/**
 * Checks for transactions that block consumers for too long. Briefly open transactions are normal.
 */
import type { BrokerApi } from '../../api/broker-api.ts';
import {
  viewTransactions,
  type TransactionsView,
} from '../../broker/diagnostics/health/list-open-transactions.ts';
import { adviceFor } from '../../broker/diagnostics/health/advice-for-hanging-transactions.ts';
import { ok, problem, type Check } from './check-result.ts';

/** Maximum number of transactions to report. `txn list` shows the rest. */
const NAMED_MAX = 10;

/**
 * Returns undefined if the transactions cannot be listed, for example because the brokers run an
 * older version.
 */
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
      const { text, next, command } = adviceFor(one);
      return problem(where, text, `${next.replace(/\.$/, ':')} ${command}`);
    });
  }
  // If some brokers could not be queried, they may have long-running transactions, so do not report
  // this check as passed. Other checks report unreachable brokers.
  const isWhole = view.notAsked.length === 0 && view.coordinatorsProblem === undefined;
  return isWhole ? [ok(where, 'No long-running transaction is blocking consumers.')] : [];
}
