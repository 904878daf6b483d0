/**
 * EndTxn v0-5: commits or aborts a transaction. From v5 the response has the epoch for the next
 * transaction (KIP-890).
 */
import type { TransactionalProducer } from '../../../api/transaction/requests.ts';
import { BrokerError } from '../../../model/errors.ts';
import { CLOSE } from '../../../protocol/websocket-close-codes.ts';
import { Disconnect, type CallContext, type Handler } from '../handler-types.ts';
import { NO_ERROR } from '../error-codes.ts';
import type { Hold } from '../retried-requests.ts';
import { atCoordinator, transactionError, UNREPEATED } from '../transactions.ts';

const FENCED_FROM = 2;
const OWN_EPOCH_FROM = 5;
/** After a failover, the age of a transaction includes the skew between two brokers' clocks. */
const CLOCK_SKEW_MS = 250;

export const endTxn: Handler<'EndTxn'> = async ({ version, body }, at) => {
  const { committed, ...producer } = body;
  const raisesEpoch = version >= OWN_EPOCH_FROM;
  const outcome = committed ? 'commit' : 'abort';
  const heldMs = at.transactions.stopwatch();
  const end = (transactionNumber: number | undefined) =>
    atCoordinator(at, holdAfter(heldMs()), (coordinator) => {
      if (!raisesEpoch && at.transactions.isLateEnd(producer)) throw late();
      const request = { kind: 'end', ...producer, outcome, raisesEpoch } as const;
      return coordinator.transaction({ ...request, transactionNumber });
    });
  const remembered = raisesEpoch ? undefined : at.transactions.numberOf(producer);
  try {
    const { producerId, producerEpoch } = await end(remembered).catch(async (error: unknown) => {
      if (!hasEnded(error) || !at.workarounds.neverRepeatsEndTxn) throw error;
      return end(await awaitedTransaction(producer, heldMs, at));
    });
    if (at.workarounds.neverRepeatsEndTxn) at.transactions.forget(producer);
    return { errorCode: NO_ERROR, producerId, producerEpoch };
  } catch (error) {
    if (hasEnded(error)) throw late();
    return transactionError(error, { fenced: version >= FENCED_FROM });
  }
};

function holdAfter(heldMs: number): Hold {
  return { ...UNREPEATED, msMax: UNREPEATED.msMax - heldMs };
}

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
  heldMs: () => number,
  at: CallContext,
): Promise<number> {
  const { transactionalId } = producer;
  const current = await atCoordinator(at, holdAfter(heldMs()), async (coordinator) => {
    // Adding no partitions only returns the number.
    const added = await coordinator.transaction<'add'>({
      kind: 'add',
      ...producer,
      partitions: [],
    });
    // An outage can delay the close, but a request cannot mean a transaction that began after it.
    const openMsMin = heldMs() - CLOCK_SKEW_MS;
    const { openMs } = await coordinator.transaction({ kind: 'describe', transactionalId });
    return openMs !== undefined && openMs >= openMsMin ? added.transactionNumber : undefined;
  });
  if (current === undefined || (await at.transactions.isAbandoned())) throw late();
  return current;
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
