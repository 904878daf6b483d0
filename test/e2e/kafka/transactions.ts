/**
 * The test cases for the transaction APIs, which versions.test.ts runs. Each API version uses
 * its own transactional id.
 */
import { expect } from 'vitest';
import type { KafkaClient } from '../../support/kafka-client.ts';
import type { Cases } from './membership.ts';

export function transactionCases(client: () => KafkaClient, topic: string): Cases {
  const topics = [{ name: topic, partitions: [0] }];
  const started = async (transactionalId: string) => {
    const wanted = { transactionalId, transactionTimeoutMs: 600_000 };
    const { errorCode, producerId, producerEpoch } = await client().ask(
      'InitProducerId',
      4,
      wanted,
    );
    expect(errorCode).toBe(0);
    return { transactionalId, producerId, producerEpoch };
  };
  const ongoing = async (transactionalId: string) => {
    const producer = await started(transactionalId);
    await client().ask('AddOffsetsToTxn', 3, { ...producer, groupId: 'in-transaction' });
    return producer;
  };
  return {
    AddPartitionsToTxn: {
      draft: async (version) => {
        const producer = await started(`add-${version}`);
        if (version >= 4) return { transactions: [{ ...producer, topics }] };
        return {
          v3AndBelowTransactionalId: producer.transactionalId,
          v3AndBelowTopics: topics,
          v3AndBelowProducerId: producer.producerId,
          v3AndBelowProducerEpoch: 0,
        };
      },
      check: (body, version) => {
        const results =
          version < 4 ? body.resultsByTopicV3AndBelow : body.resultsByTransaction[0]!.topicResults;
        expect(results).toEqual([
          { name: topic, resultsByPartition: [{ partitionIndex: 0, partitionErrorCode: 0 }] },
        ]);
      },
    },
    AddOffsetsToTxn: {
      draft: async (version) => ({
        ...(await started(`offsets-${version}`)),
        groupId: 'in-transaction',
      }),
      check: ({ errorCode }) => expect(errorCode).toBe(0),
    },
    EndTxn: {
      draft: async (version) => ({ ...(await ongoing(`end-${version}`)), committed: true }),
      check: ({ errorCode, producerEpoch }, version) => {
        expect([errorCode, producerEpoch]).toEqual([0, version < 5 ? -1 : 1]);
      },
    },
    TxnOffsetCommit: {
      draft: async (version) => {
        const producer = await (version < 5 ? ongoing : started)(`commit-${version}`);
        const partitions = [0, 7].map((partitionIndex) => ({
          partitionIndex,
          committedOffset: 1,
          committedMetadata: null,
        }));
        return { ...producer, groupId: 'in-transaction', topics: [{ name: topic, partitions }] };
      },
      check: ({ topics: [first] }) =>
        expect(first!.partitions.map(({ errorCode }) => errorCode)).toEqual([0, 3]),
    },
    WriteTxnMarkers: {
      draft: () => {
        const marker = {
          producerId: 1,
          producerEpoch: 0,
          transactionResult: false,
          coordinatorEpoch: 0,
        };
        return { markers: [{ ...marker, topics: [{ name: topic, partitionIndexes: [0, 7] }] }] };
      },
      check: ({ markers }) => {
        expect(markers[0]!.topics[0]!.partitions.map(({ errorCode }) => errorCode)).toEqual([0, 3]);
      },
    },
    DescribeTransactions: {
      draft: () => ({ transactionalIds: ['add-0', 'nobody'] }),
      check: ({ transactionStates: [known, unknown] }) => {
        expect(known).toMatchObject({
          transactionState: 'Ongoing',
          topics: [{ topic, partitions: [0] }],
        });
        expect(unknown!.errorCode).toBe(105);
      },
    },
    ListTransactions: {
      draft: () => ({ stateFilters: ['CompleteCommit', 'Asleep'], producerIdFilters: [] }),
      check: ({ errorCode, unknownStateFilters, transactionStates }) => {
        expect([errorCode, unknownStateFilters]).toEqual([0, ['Asleep']]);
        const ids = transactionStates.map(({ transactionalId }) => transactionalId);
        expect(ids.toSorted()).toEqual([0, 1, 2, 3, 4, 5].map((version) => `end-${version}`));
      },
    },
  };
}
