/**
 * Fuzzes cluster admin requests, which any WebSocket client can send
 * (broker/admin-operations/dispatch.ts).
 */
import { aclEntry, aclOfKey } from '../../../../src/broker/access-control/acl/acl-entries.ts';
import * as operations from '../../../../src/broker/admin-operation-registry.ts';
import type { Operation } from '../../../../src/broker/admin-operations/define-admin-operation.ts';
import { readOperation } from '../../../../src/broker/admin-operations/dispatch.ts';
import type { Acl } from '../../../../src/model/acl.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';
import { protobufMarks } from '../marks.ts';
import { requireSame } from '../oracle.ts';
import { seedOf, type Seed } from '../seed.ts';
import { accepted, type Target } from '../target.ts';

const RULE: Acl = {
  resource: 'topic',
  name: 'orders',
  pattern: 'prefixed',
  permission: 'allow',
  principal: 'User:alice',
  host: '*',
  operation: 'read',
};
const ADA = { user: 'ada', mechanism: 'SCRAM-SHA-256' } as const;

/**
 * Returns valid requests for the fuzzer to mutate. They are encoded by the production client code.
 */
async function requests(): Promise<readonly Seed[]> {
  const asked: Uint8Array[] = [];
  const ask = async <Request>(operation: Operation<Request>, request: Request): Promise<void> => {
    const isAsked = operation.askOver(async (bytes) => {
      asked.push(bytes);
      return new Uint8Array(0);
    }, request);
    // Only the encoded request is needed, so ignore any error that the empty stub response causes.
    await isAsked.catch(() => undefined);
  };
  await ask(operations.listBrokers, {});
  await ask(operations.setBrokerState, { nodeId: nodeId(1), state: 'draining' });
  await ask(operations.listAcls, { pattern: 'match', name: 'orders' });
  await ask(operations.createAcls, [RULE, { ...RULE, host: '10.0.0.1' }]);
  await ask(operations.deleteAcls, [RULE]);
  await ask(operations.explainAccess, RULE);
  await ask(operations.brokerDisk, { nodeId: nodeId(1) });
  await ask(operations.deleteRecords, {
    topic: 'orders',
    topicId: uuid('AAAAAAAAAAAAAAAAAAAABA'),
    partitions: [{ partition: 1, beforeOffset: 9 }],
  });
  await ask(operations.groupConfigs, { groupId: 'billing' });
  await ask(operations.changeGroupConfigs, {
    groupId: 'billing',
    changes: { 'share.delivery.count.limit': '3', 'share.isolation.level': null },
  });
  const value = Uint8Array.of(1, 2);
  await ask(operations.scheduleRecords, {
    topic: 'mails',
    requestId: 'r1',
    time: { atMs: 1_700_000_000_000 },
    messages: [{ id: 'a', partition: 1, key: null, value, headers: [{ key: 'h', value }] }],
  });
  await ask(operations.cancelScheduled, { topic: 'mails', requestId: 'r2', ids: ['a', 'b'] });
  await ask(operations.listScheduled, { topic: 'mails', limit: 10 });
  await ask(operations.listUsers, {});
  await ask(operations.changeUsers, { set: [], removed: [ADA] });
  await ask(operations.listQuotas, {});
  await ask(operations.changeQuotas, [
    { user: 'ada', clientId: null, limits: { producer_byte_rate: 1000 } },
  ]);
  return asked.map((bytes) => seedOf(bytes, protobufMarks(bytes)));
}

export const clusterRequest: Target = {
  name: 'cluster-request',
  what: 'readOperation; a permission survives a round trip through its stored entry',
  refusals: [BrokerError],
  weight: 60,
  seeds: requests,
  run: (input) => {
    const { operation, request } = readOperation(input);
    if (operation === operations.createAcls) {
      for (const acl of request as readonly Acl[])
        requireSame(acl, aclOfKey(aclEntry(acl).key), 'a permission');
    }
    return accepted(operation.name);
  },
};
