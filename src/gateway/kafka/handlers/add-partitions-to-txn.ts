/**
 * AddPartitionsToTxn v0-5: adds either all partitions or none. `verifyOnly` is rejected, because
 * only Kafka brokers send it.
 */
import { BrokerError, ERRORS } from '../../../model/errors.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import { byPartition } from '../partitions-by-topic.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { NO_ERROR } from '../error-codes.ts';
import { addToTransaction, transactionError } from '../transactions.ts';

type RequestedTransaction = RequestBody<'AddPartitionsToTxn'>['transactions'][number];
type Results = NonNullable<ResponseDraft<'AddPartitionsToTxn'>['resultsByTopicV3AndBelow']>;

const FENCED_FROM = 2;
const SEVERAL_FROM = 4;

export const addPartitionsToTxn: Handler<'AddPartitionsToTxn'> = async ({ version, body }, at) => {
  if (version < SEVERAL_FROM) {
    const wanted = {
      transactionalId: body.v3AndBelowTransactionalId,
      producerId: body.v3AndBelowProducerId,
      producerEpoch: body.v3AndBelowProducerEpoch,
      topics: body.v3AndBelowTopics,
      verifyOnly: false,
    };
    return { resultsByTopicV3AndBelow: await add(wanted, version, at) };
  }
  const results = body.transactions.map(async (wanted) => ({
    transactionalId: wanted.transactionalId,
    topicResults: await add(wanted, version, at),
  }));
  return { errorCode: NO_ERROR, resultsByTransaction: await Promise.all(results) };
};

async function add(
  { topics, verifyOnly, ...producer }: RequestedTransaction,
  version: number,
  at: CallContext,
): Promise<Results> {
  const resultsOf = (codeOf: (topic: string, partition: number) => number): Results =>
    topics.map(({ name, partitions }) => ({
      name,
      resultsByPartition: partitions.map((partitionIndex) => ({
        partitionIndex,
        partitionErrorCode: codeOf(name, partitionIndex),
      })),
    }));
  try {
    if (verifyOnly) throw new BrokerError('CLUSTER_AUTHORIZATION_FAILED');
    const partitions = topics.flatMap(({ name: topic, partitions: numbers }) =>
      numbers.map((partition) => ({ topic, partition })),
    );
    const rejected = await addToTransaction({ kind: 'add', ...producer, partitions }, at);
    if (rejected.length === 0) return resultsOf(() => NO_ERROR);
    const rejectionOf = byPartition(rejected);
    return resultsOf(
      (...tp) => ERRORS[rejectionOf(...tp)?.error ?? 'OPERATION_NOT_ATTEMPTED'].code,
    );
  } catch (error) {
    const { errorCode } = transactionError(error, { fenced: version >= FENCED_FROM });
    return resultsOf(() => errorCode);
  }
}
