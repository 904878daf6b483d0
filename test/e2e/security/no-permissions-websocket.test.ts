// Goal: a WebSocket client without permissions gets no data, and cannot discover what exists.
// Method: sends every kind of frame with existing and with nonexistent names. The responses must be
// the same.
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import {
  brokerDisk,
  brokerSettings,
  changeGroupConfigs,
  cancelScheduled,
  changeQuotas,
  changeUsers,
  createAcls,
  deleteAcls,
  deleteRecords,
  explainAccess,
  finalizeUpgrade,
  groupConfigs,
  listAcls,
  listBrokers,
  listConfiguredGroups,
  listLags,
  listMoves,
  listQuotas,
  listScheduled,
  listUsers,
  movePartitions,
  openTransactions,
  registerBroker,
  scheduleRecords,
  setBrokerState,
  beginRestore,
  finishRestore,
  markAccessRestore,
  importRecords,
  recoverCluster,
  deleteForUndo,
  describeDeletedTopic,
  flushArchive,
  repairArchive,
  resetArchive,
  resetBucket,
} from '../../../src/broker/admin-operation-registry.ts';
import { groupHistory } from '../../../src/broker/admin-operations/describe-group-history.ts';
import { partitionHistory } from '../../../src/broker/admin-operations/partition-history.ts';
import { brokersAtWork } from '../../../src/broker/admin-operations/list-loads.ts';
import { partitionSizes } from '../../../src/broker/admin-operations/describe-topic-sizes.ts';
import { describeSelf } from '../../../src/broker/admin-operations/describe-local-broker.ts';
import { raftGroup } from '../../../src/broker/admin-operations/describe-raft-group.ts';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import type { GroupRequestKind } from '../../../src/api/group/requests.ts';
import type { Acl } from '../../../src/model/acl.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId, uuid } from '../../../src/model/ids.ts';
import { REQUEST_KINDS, type RequestKind } from '../../../src/protocol/client-frame.ts';
import type { ShareRequestKind } from '../../../src/api/share/requests.ts';
import type { RestartableBroker } from '../../../src/testing/restartable-broker.ts';
import { acl } from '../../unit/broker/access-control/acl/acls.ts';
import { oneRecord } from '../cluster/one-record.ts';
import {
  HIDDEN,
  NOWHERE,
  startStrictCluster,
  type Names,
  type StrictCluster,
} from '../cluster/strict-cluster.ts';

type Ask = (client: FlotillaConnection, names: Names) => Promise<unknown>;

const ON_TOPIC = 'TOPIC_AUTHORIZATION_FAILED';
const ON_GROUP = 'GROUP_AUTHORIZATION_FAILED';
const ON_CLUSTER = 'CLUSTER_AUTHORIZATION_FAILED';

const MEMBER = { generationId: 1, memberId: 'm' };
const JOIN = {
  clientId: '',
  clientHost: '',
  memberId: '',
  requiresKnownMemberId: true,
  protocolType: 'consumer',
  protocols: [{ name: 'range', metadata: new Uint8Array(4) }],
  sessionTimeoutMs: 10_000,
  rebalanceTimeoutMs: 1000,
};
const partitionOf = ({ topic }: Names) => ({ topic, partition: 0 });
const offsetOf = (names: Names) => ({ ...partitionOf(names), offset: 0, metadata: '' });

const GROUP: Readonly<Record<GroupRequestKind, Ask>> = {
  join: (client, { group: groupId }) => client.group({ kind: 'join', groupId, ...JOIN }),
  sync: (client, { group: groupId }) =>
    client.group({ kind: 'sync', groupId, ...MEMBER, assignments: [] }),
  heartbeat: (client, { group: groupId }) =>
    client.group({ kind: 'heartbeat', groupId, ...MEMBER }),
  leave: (client, { group: groupId }) =>
    client.group({ kind: 'leave', groupId, members: [MEMBER] }),
  'consumer-heartbeat': (client, { group: groupId }) =>
    client.group({
      kind: 'consumer-heartbeat',
      groupId,
      memberId: 'm',
      memberEpoch: 1,
      clientId: 'c',
      clientHost: '',
    }),
  'commit-offsets': (client, names) =>
    client.group({
      kind: 'commit-offsets',
      groupId: names.group,
      ...MEMBER,
      offsets: [offsetOf(names)],
    }),
  'fetch-offsets': (client, names) =>
    client.group({
      kind: 'fetch-offsets',
      groupId: names.group,
      partitions: [partitionOf(names)],
    }),
  'delete-offsets': (client, names) =>
    client.group({
      kind: 'delete-offsets',
      groupId: names.group,
      partitions: [partitionOf(names)],
    }),
  describe: (client, { group }) => client.group({ kind: 'describe', groupIds: [group] }),
  delete: (client, { group }) => client.group({ kind: 'delete', groupIds: [group] }),
  list: (client) => client.group({ kind: 'list' }),
  inspect: (client, { group: groupId }) => client.group({ kind: 'inspect', groupId }),
  share: (client, { group: groupId }) =>
    client.group({ kind: 'share', groupId, call: new Uint8Array() }),
  'client-gone': (client, { group: groupId }) =>
    client.group({ kind: 'client-gone', groupId, memberId: 'm', how: 'closed' }),
};

const aclOn = ({ topic: name }: Names): Acl => ({
  resource: 'topic',
  name,
  pattern: 'literal',
  permission: 'allow',
  principal: 'User:ANONYMOUS',
  host: '*',
  operation: 'all',
});
const BROKER = {
  nodeId: nodeId(9),
  directoryId: uuid('AAAAAAAAAAAAAAAAAAAAAA'),
  host: '127.0.0.1',
  httpPort: 1,
  peerPort: 2,
};

const ADA = { user: 'ada', mechanism: 'SCRAM-SHA-256' } as const;

const CLUSTER: Readonly<Record<string, Ask>> = {
  'register-broker': (client) => client.ask(registerBroker, { broker: BROKER }),
  'finalize-upgrade': (client) => client.ask(finalizeUpgrade, { isAutomatic: false }),
  'set-broker-state': (client) =>
    client.ask(setBrokerState, { nodeId: nodeId(1), state: 'draining' }),
  'move-partitions': (client, names) =>
    client.ask(movePartitions, {
      moves: [{ ...partitionOf(names), replicas: [nodeId(1)] }],
      reason: 'test',
    }),
  'list-moves': (client) => client.ask(listMoves, {}),
  'list-brokers': (client) => client.ask(listBrokers, {}),
  'list-acls': (client) => client.ask(listAcls, {}),
  'explain-access': (client, names) => client.ask(explainAccess, aclOn(names)),
  'create-acls': (client, names) => client.ask(createAcls, [aclOn(names)]),
  'delete-acls': (client, names) => client.ask(deleteAcls, [aclOn(names)]),
  'list-quotas': (client) => client.ask(listQuotas, {}),
  'change-quotas': (client) => client.ask(changeQuotas, [{ user: 'a', limits: {} }]),
  'list-users': (client) => client.ask(listUsers, {}),
  'change-users': (client) => client.ask(changeUsers, { set: [], removed: [ADA] }),
  'partition-history': (client, names) => partitionHistory(client, partitionOf(names)),
  'list-lags': (client) => client.ask(listLags, {}),
  'log-sizes': (client, { topic }) => partitionSizes(client, topic),
  'open-transactions': (client, { topic }) => client.ask(openTransactions, { topic }),
  'list-loads': (client) => brokersAtWork(client),
  'broker-settings': (client) => client.ask(brokerSettings, { nodeId: nodeId(1) }),
  'broker-disk': (client) => client.ask(brokerDisk, { nodeId: nodeId(1) }),
  'delete-records': (client, { topic }) =>
    client.ask(deleteRecords, { topic, topicId: BROKER.directoryId, partitions: [] }),
  'describe-self': (client) => client.ask(describeSelf, { metrics: [] }),
  'raft-group': (client, names) => raftGroup(client, partitionOf(names)),
  'group-configs': (client, { group: groupId }) => client.ask(groupConfigs, { groupId }),
  'change-group-configs': (client, { group: groupId }) =>
    client.ask(changeGroupConfigs, { groupId, changes: {} }),
  'list-configured-groups': (client) => client.ask(listConfiguredGroups, {}),
  'schedule-records': (client, { topic }) =>
    client.ask(scheduleRecords, { topic, requestId: '', time: { delayMs: 0 }, messages: [] }),
  'cancel-scheduled': (client, { topic }) =>
    client.ask(cancelScheduled, { topic, requestId: '', ids: ['a'] }),
  'list-scheduled': (client, { topic }) => client.ask(listScheduled, { topic, limit: 1 }),
  'begin-restore': (client, { topic: name }) =>
    client.ask(beginRestore, {
      name,
      source: 'a',
      partitionCount: 1,
      replicationFactor: 1,
      configs: {},
      validateOnly: false,
    }),
  'import-records': (client, names) =>
    client.ask(importRecords, {
      ...partitionOf(names),
      topicId: BROKER.directoryId,
      ifEndOffset: 0,
      endOffset: 1,
      records: new Uint8Array(),
    }),
  'finish-restore': (client, { topic: name }) =>
    client.ask(finishRestore, { name, topicId: BROKER.directoryId }),
  'recover-cluster': (client) => client.ask(recoverCluster, { lost: [] }),
  'mark-access-restore': (client) => client.ask(markAccessRestore, { source: 'a', stage: 2 }),
  'describe-deleted-topic': (client, { topic }) => client.ask(describeDeletedTopic, { topic }),
  'delete-for-undo': (client, { topic }) => client.ask(deleteForUndo, { topic, topicId: '' }),
  'flush-archive': (client, { topic }) => client.ask(flushArchive, { topic, partitions: [0] }),
  'repair-archive': (client, names) =>
    client.ask(repairArchive, { ...partitionOf(names), mode: 'repair' }),
  'reset-archive': (client, names) => client.ask(resetArchive, partitionOf(names)),
  'reset-bucket': (client) => client.ask(resetBucket, {}),
  'group-history': (client, { group }) => groupHistory(client, group),
};

/**
 * The share group requests to test. `release` is left out: it needs no permission, because it only
 * gives back records that this connection has already acquired.
 */
const SHARE: Readonly<Record<Exclude<ShareRequestKind, 'release'>, Ask>> = {
  heartbeat: (client, { group: groupId, topic }) =>
    client.share({
      kind: 'heartbeat' as const,
      groupId,
      memberId: 'm',
      memberEpoch: 0,
      topics: [topic],
      clientId: 'c',
      clientHost: '',
    }),
  describe: (client, { group: groupId }) => client.share({ kind: 'describe', groupId }),
  offsets: (client, { group: groupId }) => client.share({ kind: 'offsets', groupId }),
  'set-offsets': (client, names) =>
    client.share({
      kind: 'set-offsets' as const,
      groupId: names.group,
      partitions: [{ ...partitionOf(names), offset: 0 }],
    }),
  redeliver: (client, names) =>
    client.share({ kind: 'redeliver', groupId: names.group, ...partitionOf(names), offsets: [0] }),
  'delete-offsets': (client, { group: groupId, topic }) =>
    client.share({ kind: 'delete-offsets', groupId, topics: [topic] }),
  fetch: (client, { group: groupId, topic }) =>
    client.share({
      kind: 'fetch' as const,
      groupId,
      memberId: 'm',
      topics: [topic],
      recordsMax: 1,
      bytesMax: 1,
      waitMsMax: 30_000,
    }),
  acknowledge: (client, names) =>
    client.share({
      kind: 'acknowledge' as const,
      groupId: names.group,
      memberId: 'm',
      partitions: [{ ...partitionOf(names), acknowledgements: [] }],
    }),
};

/** Watches an HTTP API path, and resolves with the first view that the broker sends for it. */
function viewOf(client: FlotillaConnection, path: string): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const watch = client.watch({
      path,
      onEnded: reject,
      onView: (view) => {
        watch.close();
        resolve(view);
      },
    });
  });
}

/**
 * For each kind of WebSocket request, the calls that send it (`asks`) and the error that a client
 * without permissions must get (`outcome`). The outcome 'open' means that the request needs no
 * permission.
 */
const FRAMES: Readonly<
  Record<RequestKind, { readonly asks: readonly Ask[]; readonly outcome: string }>
> = {
  // Every connection starts with `hello`, followed by `authenticate` if the listener requires a
  // login.
  hello: { asks: [], outcome: 'open' },
  authenticate: { asks: [], outcome: 'open' },
  describeCluster: { asks: [(client) => client.describeCluster()], outcome: 'open' },
  describeTopics: {
    asks: [(client, { topic }) => client.describeTopics([topic])],
    outcome: ON_TOPIC,
  },
  watch: {
    asks: [
      (client, { topic }) => viewOf(client, `/v1/partitions/${topic}/0`),
      (client, { topic }) => viewOf(client, `/v1/partitions/${topic}/0/history`),
    ],
    outcome: ON_TOPIC,
  },
  unwatch: { asks: [], outcome: 'open' },
  transaction: {
    asks: [
      (client) => client.transaction({ kind: 'init', transactionalId: 'pay', timeoutMs: 1000 }),
      (client) => client.transaction({ kind: 'describe', transactionalId: 'pay' }),
      (client) => client.transaction({ kind: 'terminate', transactionalId: 'pay' }),
    ],
    outcome: 'TRANSACTIONAL_ID_AUTHORIZATION_FAILED',
  },
  produce: {
    asks: [
      (client, names) =>
        client.produce({
          ...partitionOf(names),
          acks: -1,
          timeoutMs: 1000,
          records: oneRecord('x', 1),
        }),
    ],
    outcome: ON_TOPIC,
  },
  fetch: {
    asks: [
      (client, names) =>
        client.fetch({
          ...partitionOf(names),
          offset: 0,
          bytesMin: 1,
          bytesMax: 1,
          waitMsMax: 30_000,
        }),
    ],
    outcome: ON_TOPIC,
  },
  listOffsets: {
    asks: [
      (client, names) => client.listOffsets({ ...partitionOf(names), at: { kind: 'latest' } }),
    ],
    outcome: ON_TOPIC,
  },
  createTopic: {
    asks: [(client, { topic }) => client.createTopic({ name: topic })],
    outcome: ON_TOPIC,
  },
  deleteTopic: { asks: [(client, { topic }) => client.deleteTopic(topic)], outcome: ON_TOPIC },
  addPartitions: {
    asks: [(client, { topic }) => client.addPartitions(topic, 9)],
    outcome: ON_TOPIC,
  },
  describeTopicConfig: {
    asks: [(client, { topic }) => client.describeTopicConfig(topic)],
    outcome: ON_TOPIC,
  },
  alterTopicConfig: {
    asks: [(client, { topic }) => client.alterTopicConfig(topic, { 'retention.ms': '1' })],
    outcome: ON_TOPIC,
  },
  describePartition: {
    asks: [(client, names) => client.describePartition(partitionOf(names))],
    outcome: ON_TOPIC,
  },
  subscribe: {
    asks: [
      (client, names) =>
        client.subscribe({
          ...partitionOf(names),
          start: 'earliest',
          creditBytes: 1000,
          creditRecords: 10,
          onRecords: () => undefined,
          onEnded: () => undefined,
        }).started,
    ],
    outcome: ON_TOPIC,
  },
  // This frame can only refer to one of the connection's own subscriptions.
  addCredit: { asks: [], outcome: 'open' },
  unsubscribe: { asks: [], outcome: 'open' },
  transferLeadership: {
    asks: [(client, names) => client.transferLeadership(partitionOf(names), nodeId(1))],
    outcome: ON_CLUSTER,
  },
  clusterHealth: { asks: [(client) => client.clusterHealth()], outcome: ON_CLUSTER },
  initProducerId: { asks: [(client) => client.initProducerId()], outcome: ON_CLUSTER },
  findCoordinator: {
    asks: [(client, { group }) => client.findCoordinator(group)],
    outcome: ON_GROUP,
  },
  group: { asks: Object.values(GROUP), outcome: ON_GROUP },
  share: { asks: Object.values(SHARE), outcome: ON_GROUP },
  // Most admin operations need a permission on the cluster. The exceptions include reading the
  // event history of a partition or group, which needs a permission on that topic or group.
  administer: { asks: Object.values(CLUSTER), outcome: 'AUTHORIZATION_FAILED' },
};

let cluster: StrictCluster;
let client: FlotillaConnection;

beforeAll(async () => {
  cluster = await startStrictCluster();
  client = await cluster.client();
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

/**
 * Sends a request, and returns either the response or the thrown error as text. Both are needed,
 * because some authorization errors are returned inside the response.
 */
async function answerOf(ask: Ask, names: Names): Promise<string> {
  try {
    return JSON.stringify(await ask(client, names)) ?? '';
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    return `${error.errorName}: ${error.message}`;
  }
}

const EMPTY_LIST = '{"kind":"list","groups":[]}';

describe('a WebSocket client without permissions', () => {
  it('is tested with every request type that the protocol defines', () => {
    expect(Object.keys(FRAMES).toSorted()).toEqual(REQUEST_KINDS.toSorted());
  });

  it.each(Object.entries(FRAMES))(
    'cannot tell from a %s request whether a resource exists (expected outcome: $outcome)',
    async (_kind, { asks, outcome }) => {
      for (const ask of asks) {
        const answer = await answerOf(ask, HIDDEN);
        expect(answer.replaceAll('hidden', 'absent')).toBe(await answerOf(ask, NOWHERE));
        if (outcome === 'open') expect(answer).not.toContain('hidden');
        else if (answer !== EMPTY_LIST) expect(answer).toContain(outcome);
      }
    },
  );

  // This test uses spies to check that a denied fetch never reaches the broker, where it would wait
  // for records. It cannot rely on the test timeout to detect that wait, because the listener caps
  // the wait at 60 s, which is shorter than the test timeout.
  it('has its fetches and share fetches rejected before they start to wait for records', async () => {
    await using ownCluster = await startStrictCluster();
    const { broker } = (ownCluster.brokers[0] as RestartableBroker).node!;
    const fetch = vi.spyOn(broker, 'fetch');
    const share = vi.spyOn(broker, 'share');
    const connection = await ownCluster.client();
    const request = { ...partitionOf(HIDDEN), offset: 0, bytesMin: 1, bytesMax: 1 };
    await expect(connection.fetch({ ...request, waitMsMax: 30_000 })).rejects.toMatchObject({
      errorName: ON_TOPIC,
    });
    await expect(SHARE.fetch(connection, HIDDEN)).rejects.toMatchObject({ errorName: ON_GROUP });
    expect(fetch).not.toHaveBeenCalled();
    expect(share).not.toHaveBeenCalled();

    // Confirm that the spies do see authorized requests.
    await broker.ask(createAcls, [
      acl(`allow User:ANONYMOUS read topic ${HIDDEN.topic}`),
      acl(`allow User:ANONYMOUS read group ${HIDDEN.group}`),
    ]);
    await connection.fetch({ ...request, waitMsMax: 0 });
    expect(fetch).toHaveBeenCalled();
    SHARE.fetch(connection, HIDDEN).catch(() => undefined);
    await expect.poll(() => share.mock.calls).not.toEqual([]);
  });

  it('gets an empty list when it asks for all topics', async () => {
    expect(await client.describeTopics()).toEqual([]);
  });
});
