/**
 * Test cases for the Kafka APIs that manage cluster membership and partition reassignments.
 * versions.test.ts runs them.
 */
import { expect } from 'vitest';
import { uuid } from '../../../src/model/ids.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import type {
  ApiName,
  RequestDraft,
  ResponseBody,
} from '../../../src/protocol/kafka/api-registry.ts';

const NO_ID = uuid('AAAAAAAAAAAAAAAAAAAAAA');
/** This topic has one partition, on the only broker. */
export const TOPIC = 't';

export interface Case<Name extends ApiName> {
  draft(version: number): RequestDraft<Name> | Promise<RequestDraft<Name>>;
  check(body: ResponseBody<Name>, version: number): void;
}

export type Cases = { readonly [Name in ApiName]?: Case<Name> };

export const MEMBERSHIP_CASES: Cases = {
  AlterPartitionReassignments: {
    draft: () => ({
      topics: [
        { name: TOPIC, partitions: [{ partitionIndex: 0, replicas: [1] }, { partitionIndex: 7 }] },
      ],
    }),
    check: ({ errorCode, responses }) => {
      expect(errorCode).toBe(0);
      expect(responses[0]!.partitions.map((one) => [one.partitionIndex, one.errorCode])).toEqual([
        [0, 0],
        [7, 3],
      ]);
    },
  },
  ListPartitionReassignments: {
    draft: () => ({}),
    check: ({ errorCode, topics }) => expect([errorCode, topics]).toEqual([0, []]),
  },
  DescribeQuorum: {
    draft: () => ({ topics: [{ topicName: METADATA_TOPIC, partitions: [{ partitionIndex: 0 }] }] }),
    check: ({ errorCode, topics }) => {
      const { leaderId, currentVoters, highWatermark } = topics[0]!.partitions[0]!;
      expect([errorCode, leaderId, currentVoters.length]).toEqual([0, 1, 1]);
      expect(currentVoters[0]!.logEndOffset).toBe(highWatermark);
    },
  },
  AddRaftVoter: {
    draft: () => ({
      clusterId: null,
      timeoutMs: 1000,
      voterId: 1,
      voterDirectoryId: NO_ID,
      listeners: [],
    }),
    check: ({ errorCode, errorMessage }) =>
      expect([errorCode, errorMessage]).toEqual([126, 'Broker 1 is already a voter.']),
  },
  RemoveRaftVoter: {
    draft: () => ({ clusterId: null, voterId: 9, voterDirectoryId: NO_ID }),
    check: ({ errorCode }) => expect(errorCode).toBe(127),
  },
  UnregisterBroker: {
    draft: () => ({ brokerId: 9 }),
    check: ({ errorCode, errorMessage }) =>
      expect([errorCode, errorMessage]).toEqual([102, 'There is no broker 9.']),
  },
};
