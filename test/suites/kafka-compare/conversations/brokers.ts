/**
 * Compares how Kafka and Flotilla describe their cluster before any topic exists. It also compares
 * the user and ACL APIs, although neither broker requires a login in this test.
 */
import { NO_ID } from '../../../../src/gateway/kafka/topic-ids.ts';
import { METADATA_TOPIC } from '../../../../src/model/topic-partition.ts';
import type { Side } from '../side.ts';
import { inVersions } from './in-versions.ts';
import { until } from '../../../support/eventually.ts';

export async function brokers(side: Side): Promise<void> {
  const cluster = await side.askQuietly('DescribeCluster', 0, {
    includeClusterAuthorizedOperations: false,
  });
  await untilReady(side);
  side.call(cluster!.clusterId, 'cluster');
  await inVersions(side, 'ApiVersions', {
    'a client with a name': () => ({ clientSoftwareName: 'test', clientSoftwareVersion: '1' }),
    'a name with a space': () => ({ clientSoftwareName: 'a b', clientSoftwareVersion: '1' }),
    'an empty name': () => ({ clientSoftwareName: '', clientSoftwareVersion: '' }),
  });
  await inVersions(side, 'DescribeCluster', {
    brokers: () => ({ includeClusterAuthorizedOperations: true }),
    controllers: () => ({ includeClusterAuthorizedOperations: false, endpointType: 2 }),
    'an unknown kind': () => ({ includeClusterAuthorizedOperations: false, endpointType: 7 }),
    'fenced brokers too': () => ({
      includeClusterAuthorizedOperations: false,
      includeFencedBrokers: true,
    }),
  });
  await side.ask('all topics', 'Metadata', 13, { topics: null });
  await inVersions(side, 'DescribeLogDirs', {
    'a topic that does not exist': () => ({ topics: [{ topic: 'nothing', partitions: [0] }] }),
  });
  await quorum(side);
  await users(side);
  await acls(side);
}

/**
 * Waits until the broker can allocate producer ids and serve group offsets. A newly started Kafka
 * broker cannot do either at first.
 */
async function untilReady(side: Side): Promise<void> {
  const wanted = { transactionalId: null, transactionTimeoutMs: 1000 };
  await until(async () => (await side.askQuietly('InitProducerId', 4, wanted))!.errorCode === 0);
  const group = { groupId: 'nobody', topics: [] };
  await until(async () => {
    const { errorCode } = (await side.askQuietly('FindCoordinator', 3, { key: 'nobody' }))!;
    return errorCode === 0 && (await side.askQuietly('OffsetFetch', 7, group))!.errorCode === 0;
  });
}

async function quorum(side: Side): Promise<void> {
  const of = (topicName: string, partitionIndex: number) => ({
    topics: [{ topicName, partitions: [{ partitionIndex }] }],
  });
  await inVersions(side, 'DescribeQuorum', {
    'of the metadata partition': () => of(METADATA_TOPIC, 0),
    'of a partition that does not exist': () => of(METADATA_TOPIC, 1),
    'of another topic': () => of('a', 0),
  });
  await inVersions(side, 'UnregisterBroker', { 'an unknown broker': () => ({ brokerId: 9 }) });
  await inVersions(side, 'AddRaftVoter', {
    'that is one': () => ({
      clusterId: null,
      timeoutMs: 1000,
      voterId: 1,
      voterDirectoryId: NO_ID,
      listeners: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 1 }],
    }),
    'of another cluster': () => ({
      clusterId: 'another',
      timeoutMs: 1000,
      voterId: 1,
      voterDirectoryId: NO_ID,
      listeners: [{ name: 'CONTROLLER', host: '127.0.0.1', port: 1 }],
    }),
  });
  await inVersions(side, 'RemoveRaftVoter', {
    'that is none': () => ({ clusterId: null, voterId: 9, voterDirectoryId: NO_ID }),
    'of another cluster': () => ({ clusterId: 'another', voterId: 9, voterDirectoryId: NO_ID }),
  });
}

async function users(side: Side): Promise<void> {
  const credential = {
    name: 'ada',
    mechanism: 1,
    iterations: 8192,
    salt: new Uint8Array(16),
    saltedPassword: new Uint8Array(32),
  };
  const upsert = (changed: Partial<typeof credential>) => ({
    deletions: [],
    upsertions: [{ ...credential, ...changed }],
  });
  await inVersions(side, 'AlterUserScramCredentials', {
    'a new user': () => upsert({}),
    'an unknown mechanism': () => upsert({ mechanism: 7 }),
    'too few iterations': () => upsert({ iterations: 100 }),
    'too many iterations': () => upsert({ iterations: 1e6 }),
    'no name': () => upsert({ name: '' }),
    'deleting a credential that does not exist': () => ({
      deletions: [{ name: 'nobody', mechanism: 1 }],
      upsertions: [],
    }),
    'the same user twice': () => ({
      deletions: [{ name: 'ada', mechanism: 1 }],
      upsertions: [credential],
    }),
  });
  await inVersions(side, 'DescribeUserScramCredentials', {
    all: () => ({ users: null }),
    'several users, one of them twice': () => ({
      users: ['ada', 'nobody', 'eve', 'eve'].map((name) => ({ name })),
    }),
  });
  await inVersions(side, 'SaslHandshake', { 'without SASL': () => ({ mechanism: 'PLAIN' }) });
  await inVersions(side, 'SaslAuthenticate', {
    'without SASL': () => ({ authBytes: new Uint8Array(1) }),
  });
}

async function acls(side: Side): Promise<void> {
  const any = { principalFilter: null, hostFilter: null, operation: 1, permissionType: 1 };
  const filter = { resourceTypeFilter: 1, resourceNameFilter: null, patternTypeFilter: 1, ...any };
  const acl = {
    resourceType: 2,
    resourceName: 'a',
    resourcePatternType: 3,
    principal: 'User:ada',
    host: '*',
    operation: 3,
    permissionType: 3,
  };
  await inVersions(side, 'CreateAcls', {
    'of a topic': () => ({ creations: [acl] }),
    'for nobody': () => ({ creations: [{ ...acl, principal: '' }] }),
    'for a principal without a type': () => ({ creations: [{ ...acl, principal: 'ada' }] }),
    'of an unknown type': () => ({ creations: [{ ...acl, resourceType: 77 }] }),
    'of any type': () => ({ creations: [{ ...acl, resourceType: 1 }] }),
    'without a name': () => ({ creations: [{ ...acl, resourceName: '' }] }),
    'of a cluster with another name': () => ({
      creations: [{ ...acl, resourceType: 4, resourceName: 'c' }],
    }),
    'of any operation': () => ({ creations: [{ ...acl, operation: 1 }] }),
  });
  await inVersions(side, 'DescribeAcls', {
    all: () => filter,
    'of a topic': () => ({ ...filter, resourceTypeFilter: 2, resourceNameFilter: 'a' }),
    'that match a topic': () => ({
      ...filter,
      resourceTypeFilter: 2,
      resourceNameFilter: 'a',
      patternTypeFilter: 2,
    }),
    'of nothing': () => ({ ...filter, resourceNameFilter: 'nothing' }),
    'of an unknown type': () => ({ ...filter, resourceTypeFilter: 0 }),
  });
  await inVersions(side, 'DeleteAcls', {
    'of a topic': () => ({ filters: [{ ...filter, resourceNameFilter: 'a' }] }),
    'of nothing': () => ({ filters: [{ ...filter, resourceNameFilter: 'nothing' }] }),
  });
}
