/** The requests of `flotilla txn`, with broker errors translated into CLI messages. */
import type { TransactionView } from '../../api/views/transactions.ts';
import { shellWord } from '../../base/shell-quoting.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { viewOf, viewTransaction } from '../../broker/diagnostics/health/list-open-transactions.ts';
import { CliError } from '../cli-error.ts';
import { isBrokerError } from '../connect/retry-rules.ts';

export async function findTransaction(
  broker: BrokerApi,
  transactionalId: string,
): Promise<TransactionView> {
  try {
    return await viewTransaction(broker, transactionalId);
  } catch (error) {
    if (!isBrokerError(error) || error.errorName !== 'TRANSACTIONAL_ID_NOT_FOUND') throw error;
    throw new CliError(
      `There is no transactional id ${shellWord(transactionalId)}.`,
      'list the ids with: npx flotilla txn list --all',
    );
  }
}

/** The transactional ids without an open transaction, sorted by name. */
export async function idleIds(broker: BrokerApi): Promise<TransactionView[]> {
  const phases = ['Empty', 'CompleteCommit', 'CompleteAbort'] as const;
  const { transactions } = await broker.transaction({ kind: 'list', phases, producerIds: [] });
  return transactions
    .toSorted((a, b) => (a.transactionalId < b.transactionalId ? -1 : 1))
    .map((one) => viewOf(one, []));
}
