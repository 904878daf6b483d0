/**
 * Builds the response for /v1/transactions, which lists the open transactions. Each entry includes
 * advice for the operator, and says whether this client is allowed to abort the transaction.
 */
import type { TransactionView } from '../../api/views/open-transaction-response-types.ts';
import { transactionalIdOf, type Access } from '../../broker/access-control/authorizer-types.ts';
import { viewTransactions } from '../../broker/diagnostics/health/list-open-transactions.ts';
import { adviceFor } from '../../broker/diagnostics/health/advice-for-hanging-transactions.ts';
import type { RouteModules } from './route-types.ts';

export async function showTransactions(
  { broker, access }: RouteModules,
  topic?: string,
): Promise<object> {
  const view = await viewTransactions(broker, topic);
  const transactions = view.transactions.map((one) => ({
    ...one,
    ...adviceFor(one),
    mayAbort: mayAbort(access, one),
  }));
  return { ...view, transactions };
}

function mayAbort(access: Access, { transactionalId }: TransactionView): boolean {
  return transactionalId === undefined
    ? access.allows('alter', { kind: 'cluster' })
    : access.allows('write', transactionalIdOf({ transactionalId }));
}
