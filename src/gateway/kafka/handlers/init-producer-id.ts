/**
 * InitProducerId v0-5. Without a transactional id, any broker handles it and, like Kafka, always
 * returns a new producer id, ignoring the current one in the request (v3+). With a transactional
 * id, the transaction coordinator handles it.
 */
import type { ProducerIdentity } from '../../../model/transaction-types.ts';
import type { KafkaRequest } from '../../../protocol/kafka/frames.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { NO_ERROR } from '../error-codes.ts';
import { atCoordinator, REPEATED, transactionError } from '../transactions.ts';

const FENCED_FROM = 4;

export const initProducerId: Handler<'InitProducerId'> = async ({ version, body }, at) => {
  try {
    const { producerId, producerEpoch } = await identityFor(body, at);
    return { errorCode: NO_ERROR, producerId, producerEpoch };
  } catch (error) {
    const { errorCode } = transactionError(error, { fenced: version >= FENCED_FROM });
    return { errorCode, producerId: -1, producerEpoch: -1 };
  }
};

function identityFor(
  body: KafkaRequest<'InitProducerId'>['body'],
  at: CallContext,
): Promise<ProducerIdentity> {
  const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = body;
  // If there is no controller, retry here instead of returning an error. No retriable error works
  // for all clients: sarama gives up on COORDINATOR_LOAD_IN_PROGRESS, and the Java producer fails
  // internally on COORDINATOR_NOT_AVAILABLE.
  if (transactionalId === null) {
    const identity = at.retried.ask(() => at.broker.initProducerId());
    return at.redirect.during(identity, () => at.broker.connectivity().lacksController());
  }
  // Some clients send 0 to mean that they have no producer id, so treat 0 that way. This is safe
  // because a transactional producer never gets producer id 0.
  const named =
    producerId > 0 && producerEpoch >= 0 ? { current: { producerId, producerEpoch } } : {};
  return atCoordinator(at, REPEATED, (coordinator) =>
    coordinator.transaction({ kind: 'init', transactionalId, timeoutMs, ...named }),
  );
}
