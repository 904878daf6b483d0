// Goal: admin operations stay compatible between brokers and clients of different versions.
// Method: runs every operation, both with many fields set and with few. Compares the request bytes,
// the response bytes and the client's decoded result with test/golden/operations/*.txt.
//
// UPDATE_GOLDEN=1 rewrites those files. Commit a change only if old brokers can still read the new
// bytes.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { BrokerApi } from '../../src/api/broker-api.ts';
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
  listLoads,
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
  deleteForUndo,
  describeDeletedTopic,
  flushArchive,
  repairArchive,
  resetArchive,
  resetBucket,
  recoverCluster,
} from '../../src/broker/admin-operation-registry.ts';
import { RemoteBroker } from '../../src/cluster/remote-broker.ts';
import {
  describeGroupHistory,
  groupHistory,
} from '../../src/broker/admin-operations/describe-group-history.ts';
import {
  describePartitionHistory,
  partitionHistory,
} from '../../src/broker/admin-operations/partition-history.ts';
import {
  logSizes,
  partitionSizes,
  topicSizes,
} from '../../src/broker/admin-operations/describe-topic-sizes.ts';
import {
  describeRaftGroup,
  raftGroup,
} from '../../src/broker/admin-operations/describe-raft-group.ts';
import { describeSelf } from '../../src/broker/admin-operations/describe-local-broker.ts';
import * as operations from '../../src/broker/admin-operation-registry.ts';
import type { Operation } from '../../src/broker/admin-operations/define-admin-operation.ts';
import type { PeerConnections } from '../../src/host/peers/peer-connections.ts';
import type { Acl } from '../../src/model/acl.ts';
import { nodeId, uuid } from '../../src/model/ids.ts';
import { flotilla } from '../../src/protocol/generated/cluster.js';
import { flotilla as peer } from '../../src/protocol/generated/peer.js';

const { ClusterRequest, ClusterResponse } = flotilla.cluster.v1;
type Broker = Pick<BrokerApi, 'ask'>;
type Answer = flotilla.cluster.v1.ClusterResponse.$Properties;
type PeerResponse = peer.peer.v1.ForwardResponse.$Properties;

interface Case<Asked, Answered> {
  readonly ask: (asked: Asked) => Promise<unknown>;
  readonly answer: Answered;
}

const ACL: Acl = {
  resource: 'topic',
  name: 'orders',
  pattern: 'prefixed',
  permission: 'deny',
  principal: 'User:alice',
  host: '10.0.0.1',
  operation: 'alter-configs',
};
const CREDENTIAL = {
  salt: new Uint8Array(8).fill(1),
  iterations: 4096,
  storedKey: new Uint8Array(32).fill(2),
  serverKey: new Uint8Array(32).fill(3),
};
const ADA = { user: 'ada', mechanism: 'SCRAM-SHA-256' } as const;
const EVE = { user: 'eve', mechanism: 'SCRAM-SHA-512' } as const;
const ORDERS = { topic: 'orders', partition: 3 };
const EVENT = '{"atMs":5,"kind":"role-changed","term":2,"role":"leader","leader":1}';
const STATE = '{"role":"leader","term":2,"messages":[]}';
const LOAD = '{"leads":2,"traffic":{}}';
const SETTINGS = '[{"name":"rack","value":"a","source":"broker","changesAtRunTime":false}]';
const DISK = '{"path":"/data","logs":[],"space":{"size":9,"available":5}}';
const OPEN =
  '[{"topic":"orders","partition":3,"producerId":7,"producerEpoch":1,"firstOffset":5,"openMs":900,"waiting":4}]';
const AWAY = { nodeId: 2, problem: 'It is away.' };
const DIRECTORY = uuid('AAAAAAAAAAAAAAAAAAAABA');

/** The first sample of each message sets every field, and the last sets only a few. */
const CLIENTS: Readonly<Record<string, readonly Case<Broker, Answer>[]>> = {
  'register-broker': [
    {
      ask: (broker) =>
        broker.ask(registerBroker, {
          broker: {
            nodeId: nodeId(4),
            directoryId: DIRECTORY,
            host: 'four',
            level: 3,
            rack: 'a',
            httpPort: 8084,
            kafkaPort: 9092,
            peerPort: 9084,
            listeners: [{ door: 'kafka', name: 'OUT', host: 'out.example', port: 19_092 }],
          },
        }),
      answer: { changed: {} },
    },
  ],
  'move-partitions': [
    {
      ask: (broker) => {
        const [replicas, rate] = [[nodeId(1), nodeId(4)], 1_000_000];
        return broker.ask(movePartitions, {
          moves: [
            { ...ORDERS, replicas },
            { ...ORDERS, cancel: true },
          ],
          reason: 'by hand',
          rate,
          validateOnly: true,
        });
      },
      answer: { changed: {} },
    },
  ],
  'set-broker-state': [
    {
      ask: (broker) => broker.ask(setBrokerState, { nodeId: nodeId(4), state: 'draining' }),
      answer: { changed: {} },
    },
  ],
  'finalize-upgrade': [
    {
      ask: (broker) => broker.ask(finalizeUpgrade, { isAutomatic: false }),
      answer: { changed: {} },
    },
  ],
  'list-moves': [
    {
      ask: (broker) => broker.ask(listMoves, {}),
      answer: {
        moves: {
          moves: [
            {
              ...ORDERS,
              replicas: [4, 1, 2],
              target: [4, 1],
              before: [1, 2],
              reason: 'by hand',
              startedAtMs: 1_700_000_000_000,
              rate: 0,
            },
          ],
        },
      },
    },
    { ask: (broker) => broker.ask(listMoves, {}), answer: { moves: { moves: [] } } },
  ],
  'list-brokers': [
    {
      ask: (broker) => broker.ask(listBrokers, {}),
      answer: {
        brokers: {
          level: 3,
          brokers: [
            {
              nodeId: 4,
              state: 'draining',
              level: 3,
              replicas: 12,
              rack: 'a',
              directoryId: new Uint8Array(16).fill(9),
              host: 'four',
              peerPort: 9084,
            },
          ],
        },
      },
    },
    {
      ask: (broker) => broker.ask(listBrokers, {}),
      answer: { brokers: { level: 0, brokers: [] } },
    },
  ],
  'list-acls': [
    { ask: (broker) => broker.ask(listAcls, ACL), answer: { acls: { acls: [ACL] } } },
    { ask: (broker) => broker.ask(listAcls, {}), answer: { acls: { acls: [] } } },
  ],
  'create-acls': [
    { ask: (broker) => broker.ask(createAcls, [ACL]), answer: { changed: {} } },
    { ask: (broker) => broker.ask(createAcls, []), answer: { changed: {} } },
  ],
  'delete-acls': [
    {
      ask: (broker) => broker.ask(deleteAcls, [ACL, { name: 'orders', pattern: 'match' }]),
      answer: { deletedAcls: { byFilter: [{ acls: [ACL] }, { acls: [] }] } },
    },
    { ask: (broker) => broker.ask(deleteAcls, []), answer: { deletedAcls: { byFilter: [] } } },
  ],
  'explain-access': [
    {
      ask: (broker) =>
        broker.ask(explainAccess, {
          principal: 'User:alice',
          host: '10.0.0.1',
          operation: 'read',
          resource: 'topic',
          name: 'orders',
        }),
      answer: { access: { isAllowed: false, acl: ACL } },
    },
    {
      ask: (broker) =>
        broker.ask(explainAccess, {
          principal: 'User:alice',
          operation: 'read',
          resource: 'topic',
          name: 'orders',
        }),
      answer: { access: { isAllowed: true, trustedAs: 'super-user' } },
    },
  ],
  'list-users': [
    {
      ask: (broker) => broker.ask(listUsers, {}),
      answer: { users: { users: [{ id: ADA, iterations: 4096 }] } },
    },
    { ask: (broker) => broker.ask(listUsers, {}), answer: { users: { users: [] } } },
  ],
  'change-users': [
    {
      ask: (broker) =>
        broker.ask(changeUsers, {
          set: [{ ...ADA, credential: CREDENTIAL }],
          removed: [EVE],
          each: true,
        }),
      answer: {
        changed: {
          refused: [{ user: 'eve', error: 'RESOURCE_NOT_FOUND', message: 'There is no user.' }],
        },
      },
    },
    {
      ask: (broker) => broker.ask(changeUsers, { set: [], removed: [EVE] }),
      answer: { changed: {} },
    },
  ],
  'list-quotas': [
    {
      ask: (broker) => broker.ask(listQuotas, {}),
      answer: {
        quotas: {
          quotas: [
            {
              user: { name: 'ada' },
              clientId: { name: null },
              limits: [{ name: 'producer_byte_rate', value: 1000.5 }],
            },
          ],
        },
      },
    },
    { ask: (broker) => broker.ask(listQuotas, {}), answer: { quotas: { quotas: [] } } },
  ],
  'change-quotas': [
    {
      ask: (broker) =>
        broker.ask(changeQuotas, [
          {
            user: 'ada',
            clientId: null,
            limits: { producer_byte_rate: 1000.5, consumer_byte_rate: null },
          },
        ]),
      answer: { changed: {} },
    },
    {
      ask: (broker) => broker.ask(changeQuotas, [{ clientId: 'app', limits: {} }]),
      answer: { changed: {} },
    },
  ],
  'partition-history': [
    {
      ask: (broker) => partitionHistory(broker, ORDERS, 1_700_000_000_000),
      answer: { histories: { brokers: [{ nodeId: 1, events: [EVENT] }, AWAY] } },
    },
    {
      ask: (broker) => partitionHistory(broker, { topic: 'orders', partition: 0 }),
      answer: { histories: { brokers: [{ nodeId: 1, events: [] }] } },
    },
  ],
  'group-history': [
    {
      ask: (broker) => groupHistory(broker, 'billing', 1_700_000_000_000),
      answer: { histories: { brokers: [{ nodeId: 1, events: [EVENT] }, AWAY] } },
    },
    {
      ask: (broker) => groupHistory(broker, 'billing'),
      answer: { histories: { brokers: [{ nodeId: 1, events: [] }] } },
    },
  ],
  'raft-group': [
    {
      ask: (broker) => raftGroup(broker, ORDERS),
      answer: { raftServers: { servers: [{ nodeId: 1, state: STATE }, AWAY] } },
    },
    {
      ask: (broker) => raftGroup(broker, { topic: 'orders', partition: 0 }),
      answer: { raftServers: { servers: [] } },
    },
  ],
  'list-lags': [
    {
      ask: (broker) => broker.ask(listLags, {}),
      answer: { lags: { byLeader: ['{"orders":{"3":{"2":7}}}', '{}'] } },
    },
    { ask: (broker) => broker.ask(listLags, {}), answer: { lags: { byLeader: [] } } },
  ],
  'log-sizes': [
    {
      ask: (broker) => partitionSizes(broker, 'orders'),
      answer: {
        logSizes: {
          brokers: [
            {
              nodeId: 1,
              sizes: '[{"partition":3,"startOffset":1,"endOffset":9,"sizeBytes":900}]',
            },
            AWAY,
          ],
        },
      },
    },
    {
      ask: (broker) => topicSizes(broker),
      answer: { logSizes: { brokers: [{ nodeId: 1, sizes: '[]' }] } },
    },
  ],
  'open-transactions': [
    {
      ask: (broker) => broker.ask(openTransactions, { topic: 'orders' }),
      answer: { openTransactions: { brokers: [{ nodeId: 1, open: OPEN }, AWAY] } },
    },
    {
      ask: (broker) => broker.ask(openTransactions, { topic: undefined }),
      answer: { openTransactions: { brokers: [{ nodeId: 1, open: '[]' }] } },
    },
  ],
  'list-loads': [
    {
      ask: (broker) => broker.ask(listLoads, {}),
      answer: { loads: { brokers: [{ nodeId: 1, load: LOAD }, AWAY] } },
    },
    {
      ask: (broker) => broker.ask(listLoads, {}),
      answer: { loads: { brokers: [] } },
    },
  ],
  'broker-settings': [
    {
      ask: (broker) => broker.ask(brokerSettings, { nodeId: nodeId(1) }),
      answer: { brokerSettings: { brokers: [{ nodeId: 1, settings: SETTINGS }] } },
    },
    {
      ask: (broker) => broker.ask(brokerSettings, { nodeId: nodeId(2) }),
      answer: { brokerSettings: { brokers: [AWAY] } },
    },
  ],
  'broker-disk': [
    {
      ask: (broker) => broker.ask(brokerDisk, { nodeId: nodeId(1) }),
      answer: { brokerDisk: { brokers: [{ nodeId: 1, disk: DISK }] } },
    },
    {
      ask: (broker) => broker.ask(brokerDisk, { nodeId: nodeId(2) }),
      answer: { brokerDisk: { brokers: [AWAY] } },
    },
  ],
  'delete-records': [
    {
      ask: (broker) =>
        broker.ask(deleteRecords, {
          topic: 'orders',
          topicId: DIRECTORY,
          partitions: [{ partition: 3, beforeOffset: 900 }],
        }),
      answer: { recordsDeleted: { kept: [{ partition: 3, reason: 'It has no leader.' }] } },
    },
    {
      ask: (broker) =>
        broker.ask(deleteRecords, { topic: 'orders', topicId: DIRECTORY, partitions: [] }),
      answer: { recordsDeleted: { kept: [] } },
    },
  ],
  'group-configs': [
    {
      ask: (broker) => broker.ask(groupConfigs, { groupId: 'billing' }),
      answer: { groupConfigs: { configs: '[{"name":"share.isolation.level","source":"group"}]' } },
    },
  ],
  'change-group-configs': [
    {
      ask: (broker) =>
        broker.ask(changeGroupConfigs, { groupId: 'billing', changes: { a: '3', b: null, c: '' } }),
      answer: { changed: {} },
    },
    {
      ask: (broker) =>
        broker.ask(changeGroupConfigs, {
          groupId: 'billing',
          changes: {},
          replacesAll: true,
          validateOnly: true,
        }),
      answer: { changed: {} },
    },
  ],
  'list-configured-groups': [
    {
      ask: (broker) => broker.ask(listConfiguredGroups, {}),
      answer: { configuredGroups: { groupIds: ['billing', 'mails'] } },
    },
  ],
  'schedule-records': [{ atMs: 1_700_000_000_000 }, { delayMs: 0 }].map((time) => ({
    ask: (broker) =>
      broker.ask(scheduleRecords, {
        topic: 'mails',
        requestId: 'r1',
        time,
        messages: [
          { id: 'a', partition: 2, key: Uint8Array.of(1), value: new Uint8Array(), headers: [] },
          { id: 'b', partition: 0, key: null, value: null, headers: [{ key: 'h', value: null }] },
        ],
      }),
    answer: { changed: {} },
  })),
  'cancel-scheduled': [
    {
      ask: (broker) =>
        broker.ask(cancelScheduled, { topic: 'mails', requestId: 'r2', ids: ['a', 'b'] }),
      answer: { cancelledIds: { ids: ['a'] } },
    },
  ],
  'list-scheduled': [
    {
      ask: (broker) => broker.ask(listScheduled, { topic: 'mails', limit: 1 }),
      answer: {
        pendingRecords: {
          total: 2,
          records: [{ id: 'a', dueMs: 1_700_000_000_000, partition: 2, valueBytes: 5 }],
        },
      },
    },
  ],
  'begin-restore': [
    {
      ask: (broker) =>
        broker.ask(beginRestore, {
          name: 'orders',
          source: 'a/b',
          partitionCount: 2,
          replicationFactor: 3,
          configs: { 'retention.ms': '-1' },
          validateOnly: false,
        }),
      answer: { restoreState: { topicId: new Uint8Array(16).fill(7), isComplete: true } },
    },
  ],
  'import-records': [
    {
      ask: (broker) =>
        broker.ask(importRecords, {
          topic: 'orders',
          topicId: DIRECTORY,
          partition: 1,
          ifEndOffset: 5,
          endOffset: 9,
          records: Uint8Array.of(1, 2),
        }),
      answer: { changed: {} },
    },
  ],
  'finish-restore': [
    {
      ask: (broker) => broker.ask(finishRestore, { name: 'orders', topicId: DIRECTORY }),
      answer: { changed: {} },
    },
  ],
  'mark-access-restore': [0, 2].map((stage) => ({
    ask: (broker) => broker.ask(markAccessRestore, { source: 'cluster', stage }),
    answer: { accessRestoreStage: stage },
  })),
  'describe-deleted-topic': [
    {
      ask: (broker) => broker.ask(describeDeletedTopic, { topic: 'orders' }),
      answer: { deletedTopic: 'null' },
    },
  ],
  'delete-for-undo': [
    {
      ask: (broker) => broker.ask(deleteForUndo, { topic: 'orders', topicId: 'b', appendsTo: 'a' }),
      answer: { wasDeleted: true },
    },
  ],
  'flush-archive': [
    {
      ask: (broker) => broker.ask(flushArchive, { topic: 'orders', partitions: [0, 2] }),
      answer: { flushedAtMs: 1_800_000_000_000 },
    },
  ],
  'repair-archive': [
    {
      ask: (broker) =>
        broker.ask(repairArchive, { topic: 'orders', partition: 1, mode: 'plan-repair' }),
      answer: { archiveRepair: '{"kind":"cut","from":80,"to":100,"bytes":3400}' },
    },
  ],
  'reset-archive': [
    {
      ask: (broker) => broker.ask(resetArchive, { topic: 'orders', partition: 1 }),
      answer: { changed: {} },
    },
  ],
  'reset-bucket': [{ ask: (broker) => broker.ask(resetBucket, {}), answer: { changed: {} } }],
  'recover-cluster': [
    {},
    { lost: [nodeId(1), nodeId(2)] },
    { lost: [nodeId(1)], archiveWaitMs: 0 },
  ].map((request) => ({
    ask: (broker) => broker.ask(recoverCluster, request),
    answer: {
      recoveryPlan:
        '{"survivors":[3],"lost":[1,2],"partitions":[{"topic":"orders","partition":0,"broker":3,"endOffset":5}],"partitionCount":1,"recovered":[],"isUnfinished":false}',
    },
  })),
  'describe-self': [
    {
      ask: (broker) => broker.ask(describeSelf, { metrics: ['flotilla_', 'process_'] }),
      answer: {
        self: {
          nodeId: 4,
          version: '0.1.0',
          runtime: 'Node.js v24.1.0, linux x64',
          timeMs: 1_700_000_000_000,
          notReady: ['It has no leader.'],
          settings: [{ name: 'broker.id', value: '4', source: 'broker' }],
          addresses: [
            {
              nodeId: 4,
              door: 'kafka',
              listener: 'OUT',
              host: 'out.example',
              port: 19_092,
              isEncrypted: true,
            },
          ],
          metrics: 'flotilla_records_total 3\n',
        },
      },
    },
    {
      ask: (broker) => broker.ask(describeSelf, { metrics: [] }),
      answer: {
        self: {
          nodeId: 1,
          version: '',
          runtime: '',
          metrics: '',
          settings: [],
          notReady: [],
          addresses: [],
          timeMs: 0,
        },
      },
    },
  ],
};

const PARTITION = `${DIRECTORY}:3`;

/**
 * Test cases for the requests and responses that brokers exchange with each other, keyed by admin
 * operation.
 */
const PEERS: Readonly<Record<string, readonly Case<RemoteBroker, PeerResponse>[]>> = {
  'partition-history': [
    {
      ask: questionOf(describePartitionHistory, { partition: PARTITION, atMs: 1_700_000_000_000 }),
      answer: { history: { events: [EVENT] } },
    },
    {
      ask: questionOf(describePartitionHistory, { partition: PARTITION, atMs: undefined }),
      answer: { history: { events: [] } },
    },
  ],
  'group-history': [
    {
      ask: questionOf(describeGroupHistory, { groupId: 'billing', atMs: 1_700_000_000_000 }),
      answer: { history: { events: [EVENT] } },
    },
    {
      ask: questionOf(describeGroupHistory, { groupId: 'billing', atMs: undefined }),
      answer: { history: { events: [] } },
    },
  ],
  'raft-group': [{ ask: questionOf(describeRaftGroup, ORDERS), answer: { raftServer: STATE } }],
  'list-lags': [{ ask: questionOf(listLags, {}), answer: { lags: '{"orders":{"3":{"2":7}}}' } }],
  'log-sizes': [
    { ask: questionOf(logSizes, { topic: 'orders' }), answer: { logSizes: '[]' } },
    { ask: questionOf(logSizes, { topic: undefined }), answer: { logSizes: '[]' } },
  ],
  'open-transactions': [
    {
      ask: questionOf(openTransactions, { topic: 'orders', suspects: [7, 2 ** 40] }),
      answer: { openTransactions: OPEN },
    },
    {
      ask: questionOf(openTransactions, { topic: undefined, suspects: [] }),
      answer: { openTransactions: '[]' },
    },
  ],
  'list-loads': [{ ask: questionOf(listLoads, {}), answer: { load: LOAD } }],
  'broker-settings': [{ ask: questionOf(brokerSettings, {}), answer: { settings: SETTINGS } }],
  'broker-disk': [{ ask: questionOf(brokerDisk, {}), answer: { disk: DISK } }],
};

function questionOf({ question }: Operation, asked: unknown) {
  return (remote: RemoteBroker) => remote.question(question!.asked.toWire(asked));
}

async function playClient({ ask, answer }: Case<Broker, Answer>): Promise<string[]> {
  const answered = ClusterResponse.encode(answer).finish();
  let asked = new Uint8Array();
  const administer = async (request: Uint8Array): Promise<Uint8Array> => {
    asked = request.slice();
    return answered;
  };
  const understood = await ask({
    ask: (operation, request) => operation.askOver(administer, request),
  });
  return [
    `asked ${hex(asked)}`,
    `answered ${hex(answered)}`,
    `understood ${JSON.stringify(understood) ?? 'nothing'}`,
  ];
}

async function playPeer({ ask, answer }: Case<RemoteBroker, PeerResponse>): Promise<string[]> {
  const answered = peer.peer.v1.ForwardResponse.encode(answer).finish();
  let asked = new Uint8Array();
  const peers: Pick<PeerConnections, 'forward'> = {
    forward: async (_to, { body }) => {
      asked = body.slice();
      return { body: answered, payloads: [] };
    },
  };
  await ask(new RemoteBroker(peers, nodeId(2), 1000));
  return [`another broker asked ${hex(asked)}`, `another broker answered ${hex(answered)}`];
}

function hex(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('hex') || 'nothing';
}

describe('the wire format of', () => {
  it.each(Object.entries(CLIENTS))(
    'the %s operation matches its golden file',
    async (name, cases) => {
      const played = [
        ...(await Promise.all(cases.map(playClient))),
        ...(await Promise.all((PEERS[name] ?? []).map(playPeer))),
      ];
      const text = played.map((lines) => `${lines.join('\n')}\n`).join('\n');
      const file = new URL(`operations/${name}.txt`, import.meta.url);
      if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(file, text);
      expect(existsSync(file) && readFileSync(file, 'utf8')).toBe(text);
    },
  );
});

describe('decoding and re-encoding preserves the bytes of', () => {
  it.each(Object.values<Operation>(operations))(
    'the recorded request and response of the $name operation',
    ({ name, request, answer }) => {
      const text = readFileSync(new URL(`operations/${name}.txt`, import.meta.url), 'utf8');
      for (const [, asked, answered] of text.matchAll(/^asked (.*)\nanswered (.*)$/gm)) {
        const read = request.fromWire(ClusterRequest.decode(Buffer.from(asked!, 'hex')));
        expect(hex(ClusterRequest.encode(request.toWire(read)).finish())).toBe(asked);
        const given = answer.fromWire(ClusterResponse.decode(Buffer.from(answered!, 'hex')));
        expect(hex(ClusterResponse.encode(answer.toWire(given)).finish())).toBe(answered);
      }
    },
  );
});
