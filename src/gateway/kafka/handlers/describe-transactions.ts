/** DescribeTransactions v0: the state of transactional ids that this broker coordinates. */
import type { ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import { byTopic } from '../partitions-by-topic.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

type Described = ResponseDraft<'DescribeTransactions'>['transactionStates'][number];

export const describeTransactions: Handler<'DescribeTransactions'> = async ({ body }, at) => ({
  transactionStates: await Promise.all(body.transactionalIds.map((id) => describe(id, at))),
});

async function describe(transactionalId: string, { broker }: CallContext): Promise<Described> {
  try {
    const found = await broker.own.transaction({ kind: 'describe', transactionalId });
    return {
      errorCode: NO_ERROR,
      transactionalId,
      transactionState: found.phase,
      transactionTimeoutMs: found.timeoutMs,
      transactionStartTimeMs: found.startedMs ?? -1,
      producerId: found.producerId,
      producerEpoch: found.producerEpoch,
      topics: Array.from(byTopic(found.partitions), ([topic, some]) => ({
        topic,
        partitions: some.map(({ partition }) => partition),
      })),
    };
  } catch (error) {
    return {
      errorCode: kafkaError(error).errorCode,
      transactionalId,
      transactionState: '',
      transactionTimeoutMs: 0,
      transactionStartTimeMs: 0,
      producerId: 0,
      producerEpoch: 0,
      topics: [],
    };
  }
}
