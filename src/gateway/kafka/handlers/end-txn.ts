/**
 * EndTxn v0-5: commits or aborts a transaction. From v5 the response has the epoch for the next
 * transaction (KIP-890).
 */
import type { TransactionalProducer } from '../../../api/transaction/requests.ts';
import { BrokerError } from '../../../model/errors.ts';
import { CLOSE } from '../../websocket-close-codes.ts';
import { Disconnect, type CallContext, type Handler } from '../handler-types.ts';
import { NO_ERROR } from '../error-codes.ts';
import { atCoordinator, transactionError, UNREPEATED } from '../transactions.ts';

const FENCED_FROM = 2;
const OWN_EPOCH_FROM = 5;

export const endTxn: Handler<'EndTxn'> = async ({ version, body }, at) => {
  const { committed, ...producer } = body;
  const raisesEpoch = version >= OWN_EPOCH_FROM;
  const outcome = committed ? 'commit' : 'abort';
  const end = (transactionNumber: number | undefined) =>
    atCoordinator(at, UNREPEATED, (coordinator) => {
      if (!raisesEpoch && at.transactions.isLateEnd(producer)) throw late();
      const request = { kind: 'end', ...producer, outcome, raisesEpoch } as const;
      return coordinator.transaction({ ...request, transactionNumber });
    });
  const remembered = raisesEpoch ? undefined : at.transactions.numberOf(producer);
  try {
    const { producerId, producerEpoch } = await end(remembered).catch(async (error: unknown) => {
      if (!hasEnded(error) || !at.workarounds.neverRepeatsEndTxn) throw error;
      return end(await awaitedTransaction(producer, at));
    });
    if (at.workarounds.neverRepeatsEndTxn) at.transactions.forget(producer);
    return { errorCode: NO_ERROR, producerId, producerEpoch };
  } catch (error) {
    if (hasEnded(error)) throw late();
    return transactionError(error, { fenced: version >= FENCED_FROM });
  }
};

function hasEnded(error: unknown): boolean {
  return error instanceof BrokerError && error.errorName === 'TRANSACTION_ABORTABLE';
}

/**
 * Returns the number of the producer's current transaction if the client still waits for its EndTxn.
 *
 * kafkajs looks up the coordinator before each request, and may get another broker each time. So its
 * EndTxn can arrive on a connection that last added to an earlier transaction. A late EndTxn of
 * sarama can look exactly the same, but sarama closes that connection before it continues elsewhere.
 */
async function awaitedTransaction(
  producer: TransactionalProducer,
  at: CallContext,
): Promise<number> {
  // Adding no partitions only returns the number.
  const { transactionNumber } = await atCoordinator(at, UNREPEATED, (coordinator) =>
    coordinator.transaction<'add'>({ kind: 'add', ...producer, partitions: [] }),
  );
  if (transactionNumber === undefined || (await at.transactions.isAbandoned())) throw late();
  return transactionNumber;
}

/**
 * Returns an error that closes the connection. It is thrown for an EndTxn that looks stale because
 * the producer has since used another connection. If the request was valid after all, the client
 * reconnects and retries it.
 */
function late(): Disconnect {
  return new Disconnect(
    'an EndTxn arrived after its producer had continued on another connection',
    CLOSE.tryAgainLater,
  );
}
