// Goal: the audit log records who changed what, over every protocol. Method: makes one change of
// each kind and checks the log of the broker that handled it.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  changeQuotas,
  changeUsers,
  createAcls,
  deleteAcls,
  listAcls,
  movePartitions,
  setBrokerState,
} from '../../../src/broker/admin-operation-registry.ts';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import type { Acl } from '../../../src/model/acl.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { KafkaClient } from '../../support/kafka-client.ts';

const RULE: Acl = {
  resource: 'topic',
  name: 'ord',
  pattern: 'prefixed',
  permission: 'allow',
  principal: 'User:alice',
  host: '*',
  operation: 'read',
};

let cluster: TestCluster;
let client: FlotillaConnection;
const lines: string[] = [];

beforeAll(async () => {
  const log = (line: string): void => {
    if (/^\w+ (?:cluster|permissions|quota|topic|user)-changed /.test(line)) lines.push(line);
  };
  cluster = await startCluster({ brokers: 1, log });
  client = await cluster.client();
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

/**
 * Waits for `change` and returns the audit events that it logged, one per line. The fields that all
 * events share are left out.
 */
async function told(change: Promise<unknown>): Promise<string> {
  lines.length = 0;
  await change;
  return lines
    .map((line) => {
      const [, event, ...json] = line.split(' ');
      const fields = JSON.parse(json.join(' ')) as Record<string, unknown>;
      const { broker: _, principal, host, door, ...details } = fields;
      expect([principal, host, door]).toEqual(['User:ANONYMOUS', '127.0.0.1', expect.any(String)]);
      return [event, ...Object.values(details)].join(' ');
    })
    .join('\n');
}

describe('the audit log', () => {
  it('records who changes topics', async () => {
    expect(await told(client.createTopic({ name: 'a' }))).toBe('topic-changed create topic a');
    expect(await told(client.createTopic({ name: 'b', validateOnly: true }))).toBe('');
    expect(await told(client.addPartitions('a', 2))).toBe('topic-changed alter topic a 2');
    expect(
      await told(client.alterTopicConfig('a', { 'retention.ms': '9', 'segment.ms': null })),
    ).toBe('topic-changed alter-configs topic a retention.ms=9 segment.ms=default');
    expect(await told(client.deleteTopic('a'))).toBe('topic-changed delete topic a');
    expect(await told(client.deleteTopic('a').catch(() => undefined))).toBe('');
  });

  it('records who changes permissions', async () => {
    const rule = 'User:alice read topic ord --prefix';
    expect(await told(client.ask(createAcls, [RULE]))).toBe(`permissions-changed ${rule}`);
    expect(await told(client.ask(listAcls, {}))).toBe('');
    expect(await told(client.ask(deleteAcls, [{ principal: 'User:alice' }]))).toBe(
      `permissions-changed ${rule}`,
    );
    expect(await told(client.ask(deleteAcls, [{}]))).toBe('');
  });

  it('records who changes users, without logging passwords', async () => {
    const ada = { user: 'ada', mechanism: 'SCRAM-SHA-256' } as const;
    const key = new Uint8Array(32);
    const credential = { salt: key, iterations: 4096, storedKey: key, serverKey: key };
    expect(
      await told(client.ask(changeUsers, { set: [{ ...ada, credential }], removed: [] })),
    ).toBe('user-changed set User:ada SCRAM-SHA-256');
    expect(await told(client.ask(changeUsers, { set: [], removed: [ada] }))).toBe(
      'user-changed remove User:ada SCRAM-SHA-256',
    );
  });

  it('records who changes quotas', async () => {
    const change = (value: number | null) =>
      client.ask(changeQuotas, [
        { user: 'ada', clientId: null, limits: { consumer_byte_rate: value } },
      ]);
    expect(await told(change(1000))).toBe('quota-changed ada * 1000');
    expect(await told(change(null))).toBe('quota-changed ada * none');
  });

  it('records who changes the cluster', async () => {
    expect(await told(client.ask(setBrokerState, { nodeId: nodeId(1), state: 'active' }))).toBe(
      'cluster-changed set-broker-state broker 1 active',
    );
    await client.createTopic({ name: 'moved' });
    const move = { topic: 'moved', partition: 0, replicas: [nodeId(1)] };
    const validated = client.ask(movePartitions, {
      moves: [move],
      reason: 'why',
      validateOnly: true,
    });
    expect(await told(validated)).toBe('');
    expect(await told(client.ask(movePartitions, { moves: [move], reason: 'why' }))).toBe(
      'cluster-changed move-partitions moved/0 why',
    );
  });

  it('records changes made by Kafka clients', async () => {
    await using kafka = await KafkaClient.connect(cluster.kafkaAddresses[0]!);
    const topics = [
      { name: 'k', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] },
    ];
    const creation = kafka.ask('CreateTopics', 5, { topics, validateOnly: false });
    expect(await told(creation)).toBe('topic-changed create topic k');
  });
});
