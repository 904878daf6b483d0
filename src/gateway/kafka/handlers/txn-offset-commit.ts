/**
 * TxnOffsetCommit v0-5: commits offsets that take effect when the transaction commits. From v5 it
 * also adds the group to the transaction.
 */
import { BrokerError } from '../../../model/errors.ts';
import { byPartition } from '../partitions-by-topic.ts';
import type { Handler } from '../handler-types.ts';
import { groupErrorCode } from '../error-codes.ts';
import { identityOf, offsetsOf } from '../group-request-conversion.ts';
import { atCoordinator, transactionError } from '../transactions.ts';

/**
 * The first API version for which the broker returns COORDINATOR_LOAD_IN_PROGRESS. Clients that use
 * older versions treat that error as fatal (KAFKA-7296).
 */
const LOADING_FROM = 2;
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
    const { partitions } = await atCoordinator(at, (coordinator) =>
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
    return draftOf((...tp) => groupErrorCode(outcomeOf(...tp)?.error));
  } catch (error) {
    const known = { fenced: false, abortable: version >= ABORTABLE_FROM };
    const { errorCode } = transactionError(asRetriable(error, version), known);
    return draftOf(() => errorCode);
  }
};

/**
 * Maps CONCURRENT_TRANSACTIONS and COORDINATOR_LOAD_IN_PROGRESS to an error that clients retry in
 * this API version. Clients do not expect CONCURRENT_TRANSACTIONS from a group coordinator at all.
 */
function asRetriable(error: unknown, version: number): unknown {
  const name = error instanceof BrokerError ? error.errorName : undefined;
  if (name !== 'CONCURRENT_TRANSACTIONS' && name !== 'COORDINATOR_LOAD_IN_PROGRESS') return error;
  return new BrokerError(
    version < LOADING_FROM ? 'COORDINATOR_NOT_AVAILABLE' : 'COORDINATOR_LOAD_IN_PROGRESS',
  );
}
