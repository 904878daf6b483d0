/**
 * EndTxn v0-5: commits or aborts a transaction. From v5 the response has the epoch for the next
 * transaction (KIP-890).
 */
import { BrokerError } from '../../../model/errors.ts';
import { CLOSE } from '../../websocket-close-codes.ts';
import { Disconnect, type Handler } from '../handler-types.ts';
import { NO_ERROR } from '../error-codes.ts';
import { atCoordinator, transactionError, UNREPEATED } from '../transactions.ts';

const FENCED_FROM = 2;
const OWN_EPOCH_FROM = 5;

export const endTxn: Handler<'EndTxn'> = async ({ version, body }, at) => {
  const { committed, ...producer } = body;
  const raisesEpoch = version >= OWN_EPOCH_FROM;
  const outcome = committed ? 'commit' : 'abort';
  const transactionNumber = raisesEpoch ? undefined : at.transactions.numberOf(producer);
  try {
    const { producerId, producerEpoch } = await atCoordinator(at, UNREPEATED, (coordinator) => {
      if (!raisesEpoch && at.transactions.isLateEnd(producer)) throw late();
      const request = { kind: 'end', ...producer, outcome, raisesEpoch } as const;
      return coordinator.transaction({ ...request, transactionNumber });
    });
    if (at.workarounds.neverRepeatsEndTxn) at.transactions.forget(producer);
    return { errorCode: NO_ERROR, producerId, producerEpoch };
  } catch (error) {
    if (error instanceof BrokerError && error.errorName === 'TRANSACTION_ABORTABLE') throw late();
    return transactionError(error, { fenced: version >= FENCED_FROM });
  }
};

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
