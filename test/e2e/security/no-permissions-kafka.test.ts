// Goal: a Kafka client without permissions gets only Kafka's authorization errors, and cannot
// discover what exists. Method: sends every advertised version of every API with existing and with
// nonexistent names. The responses must be the same.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { SERVED } from '../../../src/gateway/kafka/handle-request.ts';
import { ERRORS, type ErrorName } from '../../../src/model/errors.ts';
import { uuid, type Uuid } from '../../../src/model/ids.ts';
import { APIS, type ApiName, type RequestDraft } from '../../../src/protocol/kafka/api-registry.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { ACL, ANY_ACL } from '../kafka/acls.ts';
import {
  HIDDEN,
  NOWHERE,
  startStrictCluster,
  type Names,
  type StrictCluster,
} from '../cluster/strict-cluster.ts';
import { oneRecord } from '../cluster/one-record.ts';
import { LONGER_THAN_TEST_MS } from '../../support/time-limits.ts';

interface Asked extends Names {
  readonly version: number;
}

interface Try<Name extends ApiName> {
  draft(asked: Asked): RequestDraft<Name>;
  /**
   * The expected result for a client without permissions. It is an error name, or 'open' if the
   * request needs no permission, or 'nothing' if the response is empty and has no error.
   */
  readonly outcome: ErrorName | 'open' | 'nothing';
  /** The highest version of this API that identifies topics by name rather than by topic id. */
  readonly namesUpTo?: number;
  /** The first version whose response has an error code field. Earlier responses are empty. */
  readonly codeFrom?: number;
}

type Tries = { readonly [Name in ApiName]?: Try<Name> };

const NO_ID = uuid('AAAAAAAAAAAAAAAAAAAAAA');
const MEMBER = { memberId: 'm', generationId: 1 };
const ON_TOPIC = 'TOPIC_AUTHORIZATION_FAILED';
const ON_GROUP = 'GROUP_AUTHORIZATION_FAILED';
const ON_CLUSTER = 'CLUSTER_AUTHORIZATION_FAILED';

const ON_ID = 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED';
const PRODUCER = { transactionalId: 'pay', producerId: 1, producerEpoch: 0 };

const configsOf = ({ topic }: Asked) => ({ resourceType: 2, resourceName: topic });

const TRIES: Tries = {
  Produce: {
    draft: ({ topic }) => ({
      acks: -1,
      timeoutMs: 1000,
      topicData: [{ name: topic, partitionData: [{ index: 0, records: oneRecord('x', 1) }] }],
    }),
    outcome: ON_TOPIC,
    namesUpTo: 12,
  },
  Fetch: {
    draft: ({ topic }) => ({
      maxWaitMs: LONGER_THAN_TEST_MS,
      minBytes: 1,
      isolationLevel: 0,
      topics: [{ topic, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] }],
    }),
    outcome: ON_TOPIC,
    namesUpTo: 12,
  },
  ListOffsets: {
    draft: ({ topic }) => ({
      replicaId: -1,
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, timestamp: -1 }] }],
    }),
    outcome: ON_TOPIC,
  },
  Metadata: {
    draft: ({ topic }) => ({ topics: [{ name: topic }], includeTopicAuthorizedOperations: true }),
    outcome: ON_TOPIC,
  },
  OffsetCommit: {
    draft: ({ topic, group }) => ({
      groupId: group,
      memberId: '',
      topics: [
        {
          name: topic,
          partitions: [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }],
        },
      ],
    }),
    outcome: ON_GROUP,
    namesUpTo: 9,
  },
  OffsetFetch: {
    draft: ({ topic, group, version }) => {
      const topics = [{ name: topic, partitionIndexes: [0] }];
      return version < 8 ? { groupId: group, topics } : { groups: [{ groupId: group, topics }] };
    },
    outcome: ON_GROUP,
  },
  FindCoordinator: {
    draft: ({ group, version }) =>
      version < 4 ? { key: group } : { keyType: 0, coordinatorKeys: [group] },
    outcome: ON_GROUP,
  },
  JoinGroup: {
    draft: ({ group }) => ({
      groupId: group,
      sessionTimeoutMs: 10_000,
      memberId: '',
      protocolType: 'consumer',
      protocols: [{ name: 'range', metadata: new Uint8Array(4) }],
    }),
    outcome: ON_GROUP,
  },
  Heartbeat: { draft: ({ group }) => ({ groupId: group, ...MEMBER }), outcome: ON_GROUP },
  SyncGroup: {
    draft: ({ group }) => ({ groupId: group, ...MEMBER, assignments: [] }),
    outcome: ON_GROUP,
  },
  LeaveGroup: {
    draft: ({ group, version }) =>
      version < 3
        ? { groupId: group, memberId: 'm' }
        : { groupId: group, members: [{ memberId: 'm' }] },
    outcome: ON_GROUP,
  },
  DescribeGroups: {
    draft: ({ group }) => ({ groups: [group], includeAuthorizedOperations: true }),
    outcome: ON_GROUP,
  },
  ListGroups: { draft: () => ({}), outcome: 'nothing' },
  DeleteGroups: { draft: ({ group }) => ({ groupsNames: [group] }), outcome: ON_GROUP },
  OffsetDelete: {
    draft: ({ topic, group }) => ({
      groupId: group,
      topics: [{ name: topic, partitions: [{ partitionIndex: 0 }] }],
    }),
    outcome: ON_GROUP,
  },
  SaslHandshake: { draft: () => ({ mechanism: 'PLAIN' }), outcome: 'open' },
  SaslAuthenticate: { draft: () => ({ authBytes: new Uint8Array(0) }), outcome: 'open' },
  ApiVersions: {
    draft: () => ({ clientSoftwareName: 'test', clientSoftwareVersion: '1' }),
    outcome: 'open',
  },
  CreateTopics: {
    draft: ({ topic }) => ({
      topics: [
        { name: topic, numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
      ],
      validateOnly: false,
    }),
    outcome: ON_TOPIC,
  },
  DeleteTopics: {
    draft: ({ topic, version }) =>
      version < 6
        ? { topicNames: [topic], timeoutMs: 1000 }
        : { topics: [{ name: topic, topicId: NO_ID }], timeoutMs: 1000 },
    outcome: ON_TOPIC,
  },
  DeleteRecords: {
    draft: ({ topic }) => ({
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, offset: 0 }] }],
      timeoutMs: 1000,
    }),
    outcome: ON_TOPIC,
  },
  CreatePartitions: {
    draft: ({ topic }) => ({
      topics: [{ name: topic, count: 9, assignments: null }],
      timeoutMs: 1000,
      validateOnly: false,
    }),
    outcome: ON_TOPIC,
  },
  InitProducerId: {
    draft: () => ({ transactionalId: null, transactionTimeoutMs: 1000 }),
    outcome: ON_CLUSTER,
  },
  OffsetForLeaderEpoch: {
    draft: ({ topic }) => ({ topics: [{ topic, partitions: [{ partition: 0, leaderEpoch: 1 }] }] }),
    outcome: ON_TOPIC,
  },
  DescribeConfigs: {
    draft: (asked) => ({
      resources: [{ ...configsOf(asked), configurationKeys: null }],
      includeSynonyms: false,
    }),
    outcome: ON_TOPIC,
  },
  AlterConfigs: {
    draft: (asked) => ({
      resources: [{ ...configsOf(asked), configs: [{ name: 'retention.ms', value: '1' }] }],
      validateOnly: false,
    }),
    outcome: ON_TOPIC,
  },
  IncrementalAlterConfigs: {
    draft: (asked) => ({
      resources: [
        {
          ...configsOf(asked),
          configs: [{ name: 'retention.ms', configOperation: 0, value: '1' }],
        },
      ],
      validateOnly: false,
    }),
    outcome: ON_TOPIC,
  },
  AddPartitionsToTxn: {
    draft: ({ topic }) => {
      const topics = [{ name: topic, partitions: [0] }];
      return {
        v3AndBelowTransactionalId: 'pay',
        v3AndBelowProducerId: 1,
        v3AndBelowTopics: topics,
        transactions: [{ ...PRODUCER, topics }],
      };
    },
    outcome: ON_ID,
  },
  AddOffsetsToTxn: { draft: ({ group }) => ({ ...PRODUCER, groupId: group }), outcome: ON_ID },
  EndTxn: { draft: () => ({ ...PRODUCER, committed: true }), outcome: ON_ID },
  WriteTxnMarkers: {
    draft: ({ topic }) => {
      const topics = [{ name: topic, partitionIndexes: [0] }];
      return { markers: [{ ...PRODUCER, transactionResult: false, coordinatorEpoch: 0, topics }] };
    },
    outcome: ON_CLUSTER,
  },
  TxnOffsetCommit: {
    draft: ({ topic, group }) => {
      const partitions = [{ partitionIndex: 0, committedOffset: 1, committedMetadata: '' }];
      return { ...PRODUCER, groupId: group, topics: [{ name: topic, partitions }] };
    },
    outcome: ON_ID,
  },
  DescribeTransactions: { draft: () => ({ transactionalIds: ['pay'] }), outcome: ON_ID },
  ListTransactions: {
    draft: () => ({ stateFilters: [], producerIdFilters: [] }),
    outcome: 'nothing',
  },
  DescribeProducers: {
    draft: ({ topic }) => ({ topics: [{ name: topic, partitionIndexes: [0] }] }),
    outcome: ON_TOPIC,
  },
  DescribeTopicPartitions: {
    draft: ({ topic }) => ({ topics: [{ name: topic }] }),
    outcome: ON_TOPIC,
  },
  DescribeCluster: {
    draft: () => ({ includeClusterAuthorizedOperations: true }),
    outcome: 'open',
  },
  DescribeAcls: { draft: () => ANY_ACL, outcome: ON_CLUSTER },
  CreateAcls: {
    draft: () => ({ creations: [ACL, { ...ACL, operation: 99 }] }),
    outcome: ON_CLUSTER,
  },
  DeleteAcls: { draft: () => ({ filters: [ANY_ACL] }), outcome: ON_CLUSTER },
  DescribeClientQuotas: {
    draft: () => ({
      components: [{ entityType: 'user', matchType: 2, match: null }],
      strict: false,
    }),
    outcome: ON_CLUSTER,
  },
  AlterClientQuotas: {
    draft: () => ({
      entries: [{ entity: [{ entityType: 'ip', entityName: 'x' }], ops: [] }],
      validateOnly: true,
    }),
    outcome: ON_CLUSTER,
  },
  DescribeUserScramCredentials: { draft: () => ({ users: [] }), outcome: ON_CLUSTER },
  AlterUserScramCredentials: {
    draft: () => ({ deletions: [{ name: 'ada', mechanism: 1 }], upsertions: [] }),
    outcome: ON_CLUSTER,
  },
  DescribeLogDirs: {
    draft: ({ topic }) => ({ topics: [{ topic, partitions: [0] }] }),
    outcome: ON_CLUSTER,
    codeFrom: 3,
  },
  ElectLeaders: {
    draft: ({ topic }) => ({ electionType: 0, topicPartitions: [{ topic, partitions: [0] }] }),
    outcome: ON_CLUSTER,
  },
  AlterPartitionReassignments: {
    draft: ({ topic }) => ({
      topics: [{ name: topic, partitions: [{ partitionIndex: 0, replicas: [1] }] }],
    }),
    outcome: ON_CLUSTER,
  },
  ListPartitionReassignments: { draft: () => ({}), outcome: ON_CLUSTER },
  DescribeQuorum: {
    draft: ({ topic }) => ({
      topics: [{ topicName: topic, partitions: [{ partitionIndex: 0 }] }],
    }),
    outcome: ON_CLUSTER,
  },
  UnregisterBroker: { draft: () => ({ brokerId: 1 }), outcome: ON_CLUSTER },
  AddRaftVoter: {
    draft: () => ({
      clusterId: null,
      timeoutMs: 1000,
      voterId: 1,
      voterDirectoryId: NO_ID,
      listeners: [],
    }),
    outcome: ON_CLUSTER,
  },
  RemoveRaftVoter: {
    draft: () => ({ clusterId: null, voterId: 1, voterDirectoryId: NO_ID }),
    outcome: ON_CLUSTER,
  },
  ConsumerGroupHeartbeat: {
    draft: ({ group: groupId, topic }) => ({
      groupId,
      memberId: 'm',
      memberEpoch: 0,
      rebalanceTimeoutMs: 1000,
      subscribedTopicNames: [topic],
      topicPartitions: [],
    }),
    outcome: ON_GROUP,
  },
  ConsumerGroupDescribe: {
    draft: ({ group }) => ({ groupIds: [group], includeAuthorizedOperations: true }),
    outcome: ON_GROUP,
  },
  ShareGroupHeartbeat: {
    draft: ({ group: groupId, topic }) => ({
      groupId,
      memberId: 'm',
      memberEpoch: 0,
      subscribedTopicNames: [topic],
    }),
    outcome: ON_GROUP,
  },
  ShareGroupDescribe: {
    draft: ({ group }) => ({ groupIds: [group], includeAuthorizedOperations: true }),
    outcome: ON_GROUP,
  },
  ShareFetch: {
    draft: ({ group: groupId }) => ({
      groupId,
      memberId: 'm',
      shareSessionEpoch: 0,
      maxWaitMs: LONGER_THAN_TEST_MS,
      minBytes: 1,
      maxRecords: 1,
      batchSize: 1,
      topics: [],
      forgottenTopicsData: [],
    }),
    outcome: ON_GROUP,
  },
  ShareAcknowledge: {
    draft: ({ group: groupId }) => ({ groupId, memberId: 'm', shareSessionEpoch: -1, topics: [] }),
    outcome: ON_GROUP,
  },
  DescribeShareGroupOffsets: {
    draft: ({ group: groupId }) => ({ groups: [{ groupId, topics: null }] }),
    outcome: ON_GROUP,
  },
  AlterShareGroupOffsets: {
    draft: ({ group: groupId, topic: topicName }) => ({
      groupId,
      topics: [{ topicName, partitions: [{ partitionIndex: 0, startOffset: 0 }] }],
    }),
    outcome: ON_GROUP,
  },
  DeleteShareGroupOffsets: {
    draft: ({ group: groupId, topic: topicName }) => ({ groupId, topics: [{ topicName }] }),
    outcome: ON_GROUP,
  },
  ListConfigResources: { draft: () => ({ resourceTypes: [] }), outcome: ON_CLUSTER },
};

let cluster: StrictCluster;
let client: KafkaClient;

beforeAll(async () => {
  cluster = await startStrictCluster();
  client = await KafkaClient.connect(cluster.kafkaAddresses[0]!);
});
afterAll(async () => {
  await client?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

/** Returns all nonzero error codes in a response. */
function codesIn(answer: unknown): number[] {
  if (typeof answer !== 'object' || answer === null) return [];
  return Object.entries(answer).flatMap(([name, value]) =>
    name === 'errorCode' || name === 'partitionErrorCode'
      ? value === 0
        ? []
        : [value as number]
      : codesIn(value),
  );
}

describe('a Kafka client without permissions', () => {
  it('has a test case in this file for every Kafka API that the broker supports', () => {
    expect(Object.keys(TRIES).toSorted()).toEqual(SERVED.toSorted());
  });

  const rows = Object.entries(TRIES) as [ApiName, Try<ApiName>][];
  it.each(rows)('cannot tell from a response whether a resource exists (%s)', async (name, one) => {
    const { min, max } = APIS[name].versions;
    const { outcome, namesUpTo = max, codeFrom = min } = one;
    for (let version = min; version <= namesUpTo; version += 1) {
      const answer = await client.ask(name, version, one.draft({ ...HIDDEN, version }));
      const text = JSON.stringify(answer);
      const other = await client.ask(name, version, one.draft({ ...NOWHERE, version }));
      const otherText = JSON.stringify(other);
      expect(text.replaceAll('hidden', 'absent')).toBe(otherText);
      if (outcome === 'open') continue;
      const isEmpty = outcome === 'nothing' || version < codeFrom;
      const expected = isEmpty ? [] : [ERRORS[outcome].code];
      expect([version, ...new Set(codesIn(answer))]).toEqual([version, ...expected]);
    }
  });
});

/**
 * As in Kafka, a request by topic id reveals whether the topic exists. That is acceptable because
 * topic ids are too long and random to guess.
 */
describe('a client that knows the id of a topic', () => {
  const byId: readonly [ApiName, number, (topicId: Uuid) => RequestDraft<ApiName>][] = [
    ['Metadata', 12, (topicId) => ({ topics: [{ name: null, topicId }] })],
    ['DeleteTopics', 6, (topicId) => ({ topics: [{ name: null, topicId }], timeoutMs: 1000 })],
    [
      'Produce',
      13,
      (topicId) => ({
        acks: -1,
        timeoutMs: 1000,
        topicData: [{ topicId, partitionData: [{ index: 0, records: oneRecord('x', 1) }] }],
      }),
    ],
    [
      'Fetch',
      13,
      (topicId) => ({
        maxWaitMs: LONGER_THAN_TEST_MS,
        minBytes: 1,
        isolationLevel: 0,
        topics: [{ topicId, partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] }],
      }),
    ],
  ];

  it.each(byId)(
    "cannot learn the topic's name from a request by id (%s) without permission",
    async (name, version, draft) => {
      const answer = await client.ask(name, version, draft(cluster.hiddenId));
      expect(codesIn(answer)).toEqual([ERRORS[ON_TOPIC].code]);
      expect(JSON.stringify(answer)).not.toContain(HIDDEN.topic);
    },
  );
});
