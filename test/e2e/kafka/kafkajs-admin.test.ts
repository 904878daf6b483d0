// Goal: every method of the kafkajs admin client either works or fails with a reason and Kafka's
// exact error code. Method: unmodified kafkajs with its defaults, against three in-process brokers.
// One table lists the calls that succeed, and another those that are rejected.
import type { Admin } from 'kafkajs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Kafka, logLevel } from '../../support/observed-kafkajs.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';

const TOPIC_RESOURCE = 2;
const BROKER_RESOURCE = 4;
const TOPIC = 'there';
const GROUP = 'group-there';
const BUSY_GROUP = 'group-with-a-member';
const RECORDS = 10;
/**
 * The timestamp of the first record. It must be recent, because one test lowers `retention.ms`, and
 * old records would then be deleted.
 */
const FIRST_MS = Date.now();
const ANY = 1;
const MATCH = 2;
const ACL = {
  resourceType: TOPIC_RESOURCE,
  resourceName: TOPIC,
  resourcePatternType: 3,
  principal: 'User:a',
  host: '*',
  operation: 3,
  permissionType: 3,
};

let cluster: TestCluster;
let kafka: InstanceType<typeof Kafka>;
let admin: Admin;
let consumer: ReturnType<InstanceType<typeof Kafka>['consumer']>;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 3 });
  kafka = new Kafka({ brokers: [...cluster.kafkaAddresses], logLevel: logLevel.NOTHING });
  admin = kafka.admin();
  await admin.connect();
  await admin.createTopics({
    topics: [{ topic: TOPIC, numPartitions: 2, replicationFactor: 3 }, { topic: 'busy' }],
  });
  const producer = kafka.producer();
  await producer.connect();
  const messages = Array.from({ length: RECORDS }, (_, at) => ({
    partition: 0,
    value: String(at),
    timestamp: String(FIRST_MS + at),
  }));
  await producer.send({ topic: TOPIC, messages });
  await producer.disconnect();
  await admin.setOffsets({
    groupId: GROUP,
    topic: TOPIC,
    partitions: [{ partition: 0, offset: '4' }],
  });
  consumer = kafka.consumer({ groupId: BUSY_GROUP });
  await consumer.connect();
  await consumer.subscribe({ topics: ['busy'] });
  const joined = new Promise((resolve) => consumer.on(consumer.events.GROUP_JOIN, resolve));
  await consumer.run({ eachMessage: async () => undefined });
  await joined;
  // The kafkajs admin client finds leaders only for topics whose metadata it has already fetched.
  await admin.fetchTopicOffsets(TOPIC);
});
afterAll(async () => {
  await consumer?.disconnect();
  await admin?.disconnect();
  await cluster?.[Symbol.asyncDispose]();
});

/** The cases run in this order, because some depend on earlier ones. */
const SUCCESSFUL_CALLS: readonly (readonly [
  string,
  (admin: Admin) => Promise<unknown>,
  unknown,
])[] = [
  [
    'createTopics, with the broker’s defaults for -1',
    async (at) => {
      const made = await at.createTopics({
        topics: [{ topic: 'defaults', numPartitions: -1, replicationFactor: -1 }],
      });
      return [made, ...(await replicasOf(at, 'defaults')).map((replicas) => replicas.length)];
    },
    [true, 3],
  ],
  [
    'createTopics, with a manual replica assignment',
    async (at) => {
      const replicaAssignment = [
        { partition: 1, replicas: [2, 3] },
        { partition: 0, replicas: [3, 1] },
      ];
      await at.createTopics({ topics: [{ topic: 'placed', replicaAssignment }] });
      return await replicasOf(at, 'placed');
    },
    [
      [3, 1],
      [2, 3],
    ],
  ],
  [
    'createTopics, for a topic that already exists',
    (at) => at.createTopics({ topics: [{ topic: TOPIC }] }),
    false,
  ],
  [
    'createTopics, with validateOnly',
    async (at) => {
      const topics = [{ topic: 'only-validated' }];
      const answer = await at.createTopics({ topics, validateOnly: true, waitForLeaders: false });
      return [answer, (await at.listTopics()).includes('only-validated')];
    },
    [true, false],
  ],
  [
    'createPartitions, with and without a replica assignment',
    async (at) => {
      const topic = 'placed';
      await at.createPartitions({ topicPartitions: [{ topic, count: 3, assignments: [[1, 2]] }] });
      await at.createPartitions({ topicPartitions: [{ topic, count: 4 }] });
      await at.createPartitions({ topicPartitions: [{ topic, count: 9 }], validateOnly: true });
      const replicas = await replicasOf(at, topic);
      return [replicas.length, replicas[2], replicas[3]!.length];
    },
    [4, [1, 2], 2],
  ],
  [
    'listTopics',
    async (at) => (await at.listTopics()).filter((name) => !name.startsWith('_')).sort(),
    ['busy', 'defaults', 'placed', TOPIC],
  ],
  [
    'fetchTopicMetadata',
    async (at) => {
      const { topics } = await at.fetchTopicMetadata({ topics: [TOPIC] });
      return topics.map(({ name, partitions }) => [name, partitions.length]);
    },
    [[TOPIC, 2]],
  ],
  [
    'fetchTopicOffsets',
    async (at) => (await at.fetchTopicOffsets(TOPIC)).sort((a, b) => a.partition - b.partition)[0],
    { partition: 0, offset: '10', high: '10', low: '0' },
  ],
  [
    'fetchTopicOffsetsByTimestamp',
    async (at) =>
      (await at.fetchTopicOffsetsByTimestamp(TOPIC, FIRST_MS + 6)).find(
        ({ partition }) => partition === 0,
      ),
    { partition: 0, offset: '6' },
  ],
  [
    'fetchOffsets',
    async (at) => offsetsOf(at),
    [
      [0, '4'],
      [1, '-1'],
    ],
  ],
  [
    'setOffsets',
    async (at) => {
      const partitions = [{ partition: 0, offset: '7' }];
      await at.setOffsets({ groupId: GROUP, topic: TOPIC, partitions });
      return (await offsetsOf(at))[0];
    },
    [0, '7'],
  ],
  [
    'resetOffsets',
    async (at) => {
      await at.resetOffsets({ groupId: GROUP, topic: TOPIC, earliest: true });
      const [{ partitions } = { partitions: [] }] = await at.fetchOffsets({
        groupId: GROUP,
        topics: [TOPIC],
        resolveOffsets: true,
      });
      return partitions.find(({ partition }) => partition === 0)!.offset;
    },
    '0',
  ],
  [
    'describeCluster',
    async (at) => {
      const { brokers, controller, clusterId } = await at.describeCluster();
      return [brokers.length, controller !== null, clusterId.length];
    },
    [3, true, 22],
  ],
  [
    'listGroups',
    async (at) => (await at.listGroups()).groups.map(({ groupId }) => groupId).sort(),
    [GROUP, BUSY_GROUP].sort(),
  ],
  [
    'describeGroups',
    async (at) => {
      const { groups } = await at.describeGroups([GROUP, BUSY_GROUP, 'nobody']);
      return groups
        .map(({ groupId, state, members }) => `${groupId} ${state} ${members.length}`)
        .sort();
    },
    [`${GROUP} Empty 0`, `${BUSY_GROUP} Stable 1`, 'nobody Dead 0'],
  ],
  [
    'describeConfigs of a topic and of a broker',
    async (at) => {
      const { resources } = await at.describeConfigs({
        includeSynonyms: false,
        resources: [
          { type: TOPIC_RESOURCE, name: TOPIC, configNames: ['retention.ms'] },
          { type: BROKER_RESOURCE, name: '1', configNames: ['num.partitions'] },
        ],
      });
      const entries = resources.flatMap(({ configEntries }) => configEntries);
      return entries.map(({ configName, configValue }) => `${configName} ${configValue}`).sort();
    },
    ['num.partitions 1', 'retention.ms -1'],
  ],
  [
    'alterConfigs',
    async (at) => {
      const configEntries = [{ name: 'retention.ms', value: '1234567' }];
      const resources = [{ type: TOPIC_RESOURCE, name: TOPIC, configEntries }];
      await at.alterConfigs({ validateOnly: false, resources });
      const described = await at.describeConfigs({
        includeSynonyms: false,
        resources: [{ type: TOPIC_RESOURCE, name: TOPIC, configNames: ['retention.ms'] }],
      });
      return described.resources[0]!.configEntries[0]!.configValue;
    },
    '1234567',
  ],
  [
    'createAcls and describeAcls',
    async (at) => {
      const ofPrefix = { ...ACL, resourceName: 'th', resourcePatternType: 4, operation: 4 };
      const made = await at.createAcls({ acl: [ACL, ofPrefix, { ...ACL, resourceName: 'x' }] });
      const { resources } = await at.describeAcls({
        resourceType: TOPIC_RESOURCE,
        resourceName: TOPIC,
        resourcePatternType: MATCH,
        operation: ANY,
        permissionType: ANY,
      });
      const found = resources.map(({ resourceName, resourcePatternType, acls }) => [
        ...[resourceName, resourcePatternType],
        ...acls.map((acl) => `${acl.principal} ${acl.operation}`),
      ]);
      return [made, ...found];
    },
    [true, [TOPIC, 3, 'User:a 3'], ['th', 4, 'User:a 4']],
  ],
  [
    'deleteAcls',
    async (at) => {
      const any = { resourceType: ANY, resourcePatternType: ANY, operation: ANY };
      const filters = [{ ...any, permissionType: ANY, principal: 'User:a' }];
      const { filterResponses } = await at.deleteAcls({ filters });
      const again = await at.deleteAcls({ filters });
      return [filterResponses, again.filterResponses].map((all) => all[0]!.matchingAcls.length);
    },
    [3, 0],
  ],
  [
    'listPartitionReassignments',
    (at) => at.listPartitionReassignments({ topics: [{ topic: TOPIC, partitions: [0] }] }),
    { topics: [] },
  ],
  [
    'deleteTopicRecords',
    async (at) => {
      await at.deleteTopicRecords({ topic: TOPIC, partitions: [{ partition: 0, offset: '3' }] });
      const offsets = await at.fetchTopicOffsets(TOPIC);
      return offsets.find(({ partition }) => partition === 0)!.low;
    },
    '3',
  ],
  [
    'deleteGroups',
    async (at) => {
      const [deleted] = await at.deleteGroups([GROUP]);
      const { groups } = await at.listGroups();
      return [deleted!.errorCode, groups.some(({ groupId }) => groupId === GROUP)];
    },
    [0, false],
  ],
  [
    'deleteTopics',
    async (at) => {
      await at.deleteTopics({ topics: ['placed'] });
      // Poll, because `listTopics` can go to a broker that has not learned of the deletion yet.
      await expect.poll(() => at.listTopics()).not.toContain('placed');
    },
    undefined,
  ],
];

const create = (topic: object) => (at: Admin) =>
  at.createTopics({ topics: [{ topic: 'refused', ...topic }] });
const config = (type: number, name: string, configName: string, value: string) => (at: Admin) => {
  const configEntries = [{ name: configName, value }];
  return at.alterConfigs({ validateOnly: false, resources: [{ type, name, configEntries }] });
};
const grow = (topic: string, count: number, assignments?: number[][]) => (at: Admin) =>
  at.createPartitions({
    topicPartitions: [{ topic, count, ...(assignments && { assignments }) }],
  });
const describeConfigsOf = (type: number, name: string) => (at: Admin) =>
  at.describeConfigs({ includeSynonyms: false, resources: [{ type, name }] });
const deleteRecords = (partition: number, offset: string) => (at: Admin) =>
  at.deleteTopicRecords({ topic: TOPIC, partitions: [{ partition, offset }] });
const reassign = (topic: string, replicas: number[]) => (at: Admin) =>
  at.alterPartitionReassignments({
    topics: [{ topic, partitionAssignment: [{ partition: 0, replicas }] }],
  });

const REJECTED_CALLS: readonly (readonly [string, (admin: Admin) => Promise<unknown>, string])[] = [
  ['a topic without partitions', create({ numPartitions: 0 }), 'INVALID_PARTITIONS'],
  ['a topic with -2 partitions', create({ numPartitions: -2 }), 'INVALID_PARTITIONS'],
  ['a replication factor of 0', create({ replicationFactor: 0 }), 'INVALID_REPLICATION_FACTOR'],
  ['more replicas than brokers', create({ replicationFactor: 9 }), 'INVALID_REPLICATION_FACTOR'],
  ['an illegal topic name', create({ topic: 'a b' }), 'INVALID_TOPIC_EXCEPTION'],
  [
    'a topic name that is reserved for the broker',
    create({ topic: '__transaction_state' }),
    'INVALID_TOPIC_EXCEPTION',
  ],
  [
    'a new topic with an unknown config',
    create({ configEntries: [{ name: 'retention.sm', value: '1' }] }),
    'INVALID_CONFIG',
  ],
  [
    'a new topic with an invalid config value',
    create({ configEntries: [{ name: 'retention.ms', value: 'soon' }] }),
    'INVALID_CONFIG',
  ],
  [
    'a replica assignment that names an unknown broker',
    create({ replicaAssignment: [{ partition: 0, replicas: [1, 9] }] }),
    'INVALID_REPLICA_ASSIGNMENT',
  ],
  [
    'a replica assignment that skips a partition',
    create({ replicaAssignment: [{ partition: 1, replicas: [1] }] }),
    'INVALID_REPLICA_ASSIGNMENT',
  ],
  [
    'a replica assignment combined with a partition count',
    create({ numPartitions: 1, replicaAssignment: [{ partition: 0, replicas: [1] }] }),
    'INVALID_REQUEST',
  ],
  ['reducing the partition count', grow(TOPIC, 1), 'INVALID_PARTITIONS'],
  ['adding partitions to an unknown topic', grow('nobody', 3), 'UNKNOWN_TOPIC_OR_PARTITION'],
  [
    'adding partitions with too few replica assignments',
    grow(TOPIC, 4, [[1, 2, 3]]),
    'INVALID_REPLICA_ASSIGNMENT',
  ],
  [
    'deleting an unknown topic',
    (at) => at.deleteTopics({ topics: ['nobody'] }),
    'UNKNOWN_TOPIC_OR_PARTITION',
  ],
  [
    'altering an unknown topic config',
    config(TOPIC_RESOURCE, TOPIC, 'no.such.config', '1'),
    'INVALID_CONFIG',
  ],
  [
    'altering a config of an unknown topic',
    config(TOPIC_RESOURCE, 'nobody', 'retention.ms', '1'),
    'UNKNOWN_TOPIC_OR_PARTITION',
  ],
  [
    'altering a config of a running broker',
    config(BROKER_RESOURCE, '1', 'num.partitions', '2'),
    'INVALID_CONFIG',
  ],
  [
    'describing the configs of an unknown topic',
    describeConfigsOf(TOPIC_RESOURCE, 'nobody'),
    'UNKNOWN_TOPIC_OR_PARTITION',
  ],
  ['deleting records beyond the log end offset', deleteRecords(0, '11'), 'OFFSET_OUT_OF_RANGE'],
  ['a reassignment to an unknown broker', reassign(TOPIC, [9]), 'INVALID_REPLICA_ASSIGNMENT'],
  ['a reassignment to an empty replica list', reassign(TOPIC, []), 'INVALID_REPLICA_ASSIGNMENT'],
  ['a reassignment for an unknown topic', reassign('nobody', [1]), 'UNKNOWN_TOPIC_OR_PARTITION'],
  ['deleting a group that has members', (at) => at.deleteGroups([BUSY_GROUP]), 'NON_EMPTY_GROUP'],
  ['deleting an unknown group', (at) => at.deleteGroups(['nobody']), 'GROUP_ID_NOT_FOUND'],
  [
    'an ACL whose principal has no type prefix',
    (at) => at.createAcls({ acl: [{ ...ACL, principal: 'alice' }] }),
    'INVALID_REQUEST',
  ],
  [
    'an ACL whose operation is ANY',
    (at) => at.createAcls({ acl: [{ ...ACL, operation: 1 }] }),
    'INVALID_REQUEST',
  ],
];

async function replicasOf(at: Admin, topic: string): Promise<number[][]> {
  const { topics } = await at.fetchTopicMetadata({ topics: [topic] });
  return topics[0]!.partitions
    .toSorted((a, b) => a.partitionId - b.partitionId)
    .map(({ replicas }) => replicas);
}

async function offsetsOf(at: Admin): Promise<(readonly [number, string])[]> {
  const [topic] = await at.fetchOffsets({ groupId: GROUP, topics: [TOPIC] });
  return topic!.partitions
    .map(({ partition, offset }) => [partition, offset] as const)
    .sort(([a], [b]) => a - b);
}

/**
 * Returns the Kafka error type inside a kafkajs error. The search is recursive, because kafkajs
 * nests the protocol error in different fields for different calls.
 */
function typeIn(error: unknown): string | undefined {
  if (typeof error !== 'object' || error === null) return undefined;
  const {
    type,
    error: inner,
    errors,
    groups,
    partitions,
    cause,
  } = error as {
    readonly [name: string]: unknown;
  };
  if (typeof type === 'string') return type;
  const lists = [errors, groups, partitions].flatMap((list) => (Array.isArray(list) ? list : []));
  for (const one of [inner, ...lists, cause]) {
    const found = typeIn(one);
    if (found !== undefined) return found;
  }
  return undefined;
}

describe('a kafkajs admin call succeeds', () => {
  it.each(SUCCESSFUL_CALLS)(
    'and returns the expected result (call: %s)',
    async (_, ask, answer) => {
      expect(await ask(admin)).toEqual(answer);
    },
  );
});

describe('a kafkajs admin call is rejected', () => {
  it.each(REJECTED_CALLS)('with the expected error type for %s', async (_, ask, type) => {
    const outcome: unknown = await ask(admin).catch((error: unknown) => error);
    expect([outcome, typeIn(outcome)]).toEqual([expect.any(Error), type]);
  });
});
