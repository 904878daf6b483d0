// Goal: until all founders have registered, a request for a feature that has a metadata level waits
// or gets a retriable error that names the missing broker. Only a real upgrade gives a final one.
// Method: two of three new brokers run in the simulator, and the third starts later.
import { expect, test } from 'vitest';
import * as operations from '../../../src/broker/admin-operation-registry.ts';
import type { BrokerNode } from '../../../src/broker/broker-node.ts';
import { readUpgradeState } from '../../../src/cli/rolling-upgrade-progress.ts';
import { BASE_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { SimCluster } from '../../../src/sim/sim-cluster.ts';
import { KAFKA_PORT } from '../../../src/sim/simulated-client-listeners.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { settle } from '../../support/settle.ts';
import { batchOf, pause, type World } from '../../support/sim-broker.ts';
import { clientIn } from '../../support/sim-clients.ts';

const topic = 'orders';
const MISSING = 'broker 3 has not registered';
const COMPACT = { 'cleanup.policy': 'compact' };

/** With `metadataLevel: 0`, an older release has created the cluster. */
function withoutThird(
  options: { readonly metadataLevel?: number },
  script: (world: World) => Promise<void>,
): Promise<void> {
  const simulation = new Simulation({ seed: 1, settle });
  // With fewer replicas than brokers, no internal topic has to wait for the third one.
  const settings = {
    'default.replication.factor': 2,
    'offsets.topic.replication.factor': 2,
    'transaction.state.log.replication.factor': 2,
  };
  const cluster = new SimCluster(simulation, {
    brokers: 3,
    hasGateways: true,
    settings,
    ...options,
  });
  const run = async (): Promise<void> => {
    await Promise.all([cluster.startBroker(1), cluster.startBroker(2)]);
    while (cluster.nodes.some((node) => node.readiness().length > 0)) await pause(simulation, 20);
    await cluster.broker(1).createTopic({ name: topic, partitionCount: 1 });
    await pause(simulation, 1000);
    await script({ simulation, cluster });
  };
  return simulation.run(run(), 120_000);
}

async function startThird({ cluster, simulation }: World): Promise<void> {
  await cluster.startBroker(3);
  await pause(simulation, 5000);
}

async function kafkaClient({ simulation }: World, host = 'broker-1'): Promise<RawKafkaClient> {
  const address = { host, port: KAFKA_PORT };
  return new RawKafkaClient(await simulation.network.node('client').connect(address));
}

type Uses = Record<string, (node: BrokerNode) => Promise<unknown>>;

const AT_ONCE: Uses = {
  'a compacted topic': ({ broker }) => broker.createTopic({ name: 'table', configs: COMPACT }),
  'a new cleanup policy': ({ broker }) => broker.alterTopicConfig(topic, COMPACT),
  'a transaction': ({ broker }) =>
    broker.transaction({ kind: 'init', transactionalId: 't', timeoutMs: 10_000 }),
  'a share group': ({ broker }) => broker.share({ kind: 'release', groupId: 'g', memberId: 'a' }),
  'a group config': ({ broker }) =>
    broker.ask(operations.changeGroupConfigs, {
      groupId: 'g',
      changes: { 'share.auto.offset.reset': 'earliest' },
    }),
  'a quota': ({ broker }) =>
    broker.ask(operations.changeQuotas, [{ user: 'ada', limits: { producer_byte_rate: 1000 } }]),
  'a conditional append': ({ broker }) => {
    const request = { topic, partition: 0, acks: -1, timeoutMs: 5000 } as const;
    return broker.produce({ ...request, records: batchOf('a'), ifEndOffset: 0 });
  },
  'a stream': ({ streams }) => streams.create({ name: 'chat', contentType: 'text/plain' }),
};

const ONCE_FORMED: Uses = {
  'a partition move': ({ broker }) =>
    broker.ask(operations.movePartitions, {
      moves: [{ topic, partition: 0, replicas: [1] }],
      reason: 'test',
    }),
  'a drain': ({ broker }) =>
    broker.ask(operations.setBrokerState, { nodeId: nodeId(2), state: 'draining' }),
  'a scheduled record': ({ broker }) =>
    broker.ask(operations.scheduleRecords, {
      topic,
      requestId: 'r',
      time: { delayMs: 1000 },
      messages: [],
    }),
  'finalizing an upgrade': ({ broker }) =>
    broker.ask(operations.finalizeUpgrade, { isAutomatic: false }),
};

test.each(Object.entries(AT_ONCE))('%s works without the last founder', (_, use) =>
  withoutThird({}, async ({ cluster }) => {
    await expect(use(cluster.node(1)).then(() => 'done')).resolves.toBe('done');
  }),
);

test.each(Object.entries(ONCE_FORMED))(
  '%s is retriable at every broker until the last founder has registered',
  (_, use) =>
    withoutThird({}, async (world) => {
      for (const node of world.cluster.nodes) {
        await expect(use(node)).rejects.toMatchObject({
          retriable: true,
          message: expect.stringContaining(MISSING),
        });
      }
      await startThird(world);
      await use(world.cluster.node(1));
    }),
);

test('a cluster that an older release created gets the base level without its absent broker', () =>
  withoutThird({ metadataLevel: 0 }, async (world) => {
    const levels = () => world.cluster.nodes.map((node) => node.memberParts.metadata.image.level);
    expect(levels()).toEqual([BASE_LEVEL, BASE_LEVEL]);
    await startThird(world);
    expect(levels()).toEqual([BASE_LEVEL, BASE_LEVEL, BASE_LEVEL]);
  }));

test('a consumer that starts early keeps the new protocol, and a share consumer joins', async () => {
  // Clients cannot load modules in virtual time.
  await import('../../../src/client/consumer/lazy-features.ts');
  await import('../../../src/client/share/index.ts');
  await withoutThird({}, async (world) => {
    const kafka = clientIn(world);
    const consumer = kafka.consumer({ groupId: 'readers', groupProtocol: 'consumer' });
    const worker = kafka.shareConsumer({ groupId: 'workers' });
    await consumer.subscribe({ topics: [topic] });
    await worker.subscribe({ topics: [topic] });
    await Promise.all([
      consumer.run({ eachMessage: async () => {} }),
      worker.run(() => {}),
      pause(world.simulation, 3000).then(() => startThird(world)),
    ]);
    const types: string[] = [];
    for (const id of world.cluster.ids) {
      const each = await kafkaClient(world, `broker-${id}`);
      const { groups } = await each.ask('ListGroups', 5, { statesFilter: [], typesFilter: [] });
      types.push(...groups.map(({ groupId, groupType }) => `${groupId} ${groupType}`));
    }
    expect(types.toSorted()).toEqual(['readers consumer', 'workers share']);
  });
});

test('`cluster upgrade` names the missing founder, and does not advise finalizing', () =>
  withoutThird({}, async (world) => {
    const state = () => readUpgradeState(world.cluster.broker(1));
    expect(await state()).toMatchObject({
      canFinish: false,
      sentence: expect.stringContaining(MISSING),
    });
    await startThird(world);
    expect((await state()).sentence).toBe('The cluster is up to date.');
  }));
