// Goal: a producer that cannot use its coordinator, because its broker list is old, still commits.
// Method: simulated brokers, and connections that use the same request versions as real clients.
import { expect, test } from 'vitest';
import { ProfiledClient } from '../../support/kafka-client-profiles.ts';
import { A, onStage, STATES } from '../../support/transaction-stage.ts';

const CLUSTER = { hasGateways: true };
const PLATFORMATIC = 'platformatic on a later connection';
const [GROUP, TRANSACTION] = [0, 1];

async function lookUp({ raw }: ProfiledClient, key: string, keyType = TRANSACTION) {
  const { coordinators } = await raw.ask('FindCoordinator', 6, { keyType, coordinatorKeys: [key] });
  return coordinators[0]!.nodeId;
}

test.each([1, 2])('@platformatic/kafka gets each broker in turn after coordinator %i', (leader) =>
  onStage(CLUSTER, async (stage) => {
    const client = await ProfiledClient.connect(stage, PLATFORMATIC);
    const producer = await client.start();
    await client.add(producer, A);
    await client.write(producer, A, 'a');
    await stage.lead(STATES, leader);
    const next = () => lookUp(client, producer.transactionalId);
    const named = [await next(), await next(), await next(), await next()];
    expect(named).toEqual([leader, 3 - leader, 3, leader]);
    const other = await ProfiledClient.connect(stage, PLATFORMATIC, { broker: 3 });
    expect(await other.end(producer, 'commit')).toBe('ok');
    expect(await stage.values(A)).toEqual(['a']);
  }),
);

test('other lookups get the coordinator', () =>
  onStage(CLUSTER, async (stage) => {
    const client = await ProfiledClient.connect(stage, PLATFORMATIC);
    const { transactionalId: id } = await client.start();
    expect(await lookUp(client, id)).toBe(1);
    await stage.pause(31_000);
    expect(await lookUp(client, id)).toBe(1);
    await stage.lead(STATES, 2);
    expect(await lookUp(client, id)).toBe(2);
    const ofGroup = await lookUp(client, 'readers', GROUP);
    expect(await lookUp(client, 'readers', GROUP)).toBe(ofGroup);
    const other = await ProfiledClient.connect(stage, 'librdkafka');
    expect([await lookUp(other, id), await lookUp(other, id)]).toEqual([2, 2]);
  }));
