/**
 * InitProducerId, 0 to 5. Without a transactional id any broker answers, each time with a new id, as Kafka does; which id the
 * producer says that it has (3+) is not looked at then. With one, its coordinator answers.
 */
import type { ProducerIdentity } from '../../../model/transactions.ts';
import type { KafkaRequest } from '../../../protocol/kafka/frames.ts';
import type { CallContext, Handler } from '../call.ts';
import { NO_ERROR } from '../error-codes.ts';
import { asFinal, atCoordinator, transactionRefusal } from '../transactions.ts';

const FENCED_FROM = 4;

export const initProducerId: Handler<'InitProducerId'> = async ({ version, body }, at) => {
  try {
    const { producerId, producerEpoch } = await identityFor(body, at);
    return { errorCode: NO_ERROR, producerId, producerEpoch };
  } catch (error) {
    const { errorCode } = asFinal(
      transactionRefusal(error, { fenced: version >= FENCED_FROM }),
      at,
    );
    return { errorCode, producerId: -1, producerEpoch: -1 };
  }
};

function identityFor(
  body: KafkaRequest<'InitProducerId'>['body'],
  at: CallContext,
): Promise<ProducerIdentity> {
  const { transactionalId, transactionTimeoutMs: timeoutMs, producerId, producerEpoch } = body;
  // A moment without a controller is waited out, because no error suits all clients: sarama gives up at
  // COORDINATOR_LOAD_IN_PROGRESS, and Java's producer fails inside at COORDINATOR_NOT_AVAILABLE.
  if (transactionalId === null) return at.retried.ask(() => at.broker.initProducerId());
  // Some clients say 0 where they mean none, so no transactional id gets that producer id.
  const named =
    producerId > 0 && producerEpoch >= 0 ? { current: { producerId, producerEpoch } } : {};
  return atCoordinator(at, (coordinator) =>
    coordinator.transaction({ kind: 'init', transactionalId, timeoutMs, ...named }),
  );
}
