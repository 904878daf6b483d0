/**
 * ListTransactions v0-1: the transactional ids that this broker coordinates. Clients ask every
 * broker.
 */
import { TRANSACTION_PHASES } from '../../../api/transaction/requests.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

/**
 * The state names that are valid in a filter. Kafka defines `Dead` and `PrepareEpochFence`, but no
 * transaction is ever in those states on this broker.
 */
const KNOWN: ReadonlySet<string> = new Set([...TRANSACTION_PHASES, 'Dead', 'PrepareEpochFence']);

export const listTransactions: Handler<'ListTransactions'> = async ({ body }, { broker }) => {
  const { stateFilters, producerIdFilters: producerIds, durationFilter } = body;
  const phases = TRANSACTION_PHASES.filter((phase) => stateFilters.includes(phase));
  const nothing = {
    unknownStateFilters: stateFilters.filter((name) => !KNOWN.has(name)),
    transactionStates: [],
  };
  if (stateFilters.length > 0 && phases.length === 0) return { ...nothing, errorCode: NO_ERROR };
  try {
    const { transactions } = await broker.own.transaction({ kind: 'list', phases, producerIds });
    const transactionStates = transactions
      .filter(({ openMs = -1 }) => durationFilter < 0 || openMs > durationFilter)
      .map(({ transactionalId, producerId, phase }) => ({
        transactionalId,
        producerId,
        transactionState: phase,
      }));
    return { ...nothing, errorCode: NO_ERROR, transactionStates };
  } catch (error) {
    return { ...nothing, errorCode: kafkaError(error).errorCode };
  }
};
