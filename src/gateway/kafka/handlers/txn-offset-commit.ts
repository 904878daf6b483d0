/**
 * TxnOffsetCommit v0-5: commits offsets that take effect when the transaction commits. From v5 it
 * also adds the group to the transaction.
 */
import { byPartition } from '../partitions-by-topic.ts';
import type { Handler } from '../handler-types.ts';
import { kafkaErrorCode } from '../error-codes.ts';
import { identityOf, offsetsOf } from '../group-request-conversion.ts';
import { atCoordinator, transactionError, UNREPEATED } from '../transactions.ts';

const ABORTABLE_FROM = 4;
const ADDS_FROM = 5;

export const txnOffsetCommit: Handler<'TxnOffsetCommit'> = async ({ version, body }, at) => {
  const { transactionalId, producerId, producerEpoch, topics } = body;
  const draftOf = (codeOf: (topic: string, partition: number) => number) => ({
    topics: topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions.map(({ partitionIndex }) => ({
        partitionIndex,
        errorCode: codeOf(name, partitionIndex),
      })),
    })),
  });
  try {
    const { partitions } = await atCoordinator(at, UNREPEATED, (coordinator) =>
      coordinator.group({
        kind: 'commit-offsets',
        ...identityOf(body),
        offsets: topics.flatMap((topic) => offsetsOf(topic, topic.name)),
        transaction: {
          transactionalId,
          producerId,
          producerEpoch,
          addsPartition: version >= ADDS_FROM,
        },
      }),
    );
    const outcomeOf = byPartition(partitions);
    return draftOf((...tp) => kafkaErrorCode(outcomeOf(...tp)?.error));
  } catch (error) {
    const known = { fenced: false, abortable: version >= ABORTABLE_FROM };
    const { errorCode } = transactionError(error, known);
    return draftOf(() => errorCode);
  }
};
