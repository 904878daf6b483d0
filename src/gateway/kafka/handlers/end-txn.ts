/** EndTxn, 0 to 5: commits or aborts. From 5 on the answer has the epoch of the next transaction (KIP-890). */
import { CLOSE } from '../../close-codes.ts';
import { Disconnect, type Handler } from '../call.ts';
import { NO_ERROR } from '../error-codes.ts';
import { atCoordinator, transactionRefusal } from '../transactions.ts';

const FENCED_FROM = 2;
const OWN_EPOCH_FROM = 5;

export const endTxn: Handler<'EndTxn'> = async ({ version, body }, at) => {
  const { committed, ...producer } = body;
  const raisesEpoch = version >= OWN_EPOCH_FROM;
  const outcome = committed ? 'commit' : 'abort';
  try {
    const { producerId, producerEpoch } = await atCoordinator(at, (coordinator) => {
      // A client that still uses this connection opens another one, and sends the request again.
      if (!raisesEpoch && at.endings.isLate(producer)) {
        throw new Disconnect(
          'an EndTxn came after its producer had moved to a newer connection',
          CLOSE.tryAgainLater,
        );
      }
      return coordinator.transaction({ kind: 'end', ...producer, outcome, raisesEpoch });
    });
    return { errorCode: NO_ERROR, producerId, producerEpoch };
  } catch (error) {
    return transactionRefusal(error, { fenced: version >= FENCED_FROM });
  }
};
