// Goal: brokers reconnect to each other even if their addresses have changed or their advertised
// addresses are wrong.
// Method: simulated brokers that move to new ports or advertise unreachable addresses. Temporary
// network partitions force them to reconnect.
import { describe, expect, test } from 'vitest';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

const METADATA = { topic: METADATA_TOPIC, partition: 0 };

/** True if all brokers are connected to each other. */
function isWhole({ cluster }: World): boolean {
  return cluster.nodes.every(
    (node) =>
      node.readiness().length === 0 &&
      cluster.ids.every((id) => node.replicas.peers.isConnected(nodeId(id))),
  );
}

async function wholeWithin(world: World, ms: number): Promise<void> {
  const endMs = world.simulation.now + ms;
  while (!isWhole(world) && world.simulation.now < endMs) await pause(world.simulation, 100);
  expect(world.cluster.nodes.flatMap((node) => node.readiness())).toEqual([]);
  expect(isWhole(world)).toBe(true);
}

async function cutAll({ simulation, cluster }: World, ms: number): Promise<void> {
  for (const a of cluster.ids) {
    for (const b of cluster.ids) if (a < b) simulation.network.partition(hostOf(a), hostOf(b));
  }
  await pause(simulation, ms);
  simulation.network.heal();
}

describe('a wrong advertised peer port', () => {
  test("does not prevent reconnection if the brokers' data directories were formatted with the correct peer addresses", async () => {
    const settings = { 'advertised.peer.port': 9999 };
    await inWorld({ brokers: 3, settings }, async (world) => {
      await pause(world.simulation, 1000);
      await cutAll(world, 15_000);
      await wholeWithin(world, 10_000);
      for (const id of [1, 2, 3]) await world.cluster.stopBroker(id);
      for (const id of [1, 2, 3]) await world.cluster.startBroker(id);
      await wholeWithin(world, 10_000);
    });
  });
});

describe('two brokers that join an existing cluster', () => {
  test('can connect to each other even if both advertise localhost', async () => {
    const settingsOf = (id: number) => (id > 3 ? { 'advertised.host': 'localhost' } : {});
    await inWorld({ brokers: 3, settingsOf }, async (world) => {
      const { cluster } = world;
      for (const id of [4, 5]) await cluster.join(id);
      await wholeWithin(world, 10_000);
      await cutAll(world, 15_000);
      await wholeWithin(world, 10_000);
    });
  });
});

describe('brokers whose addresses change at the same time', () => {
  test('find each other through a broker that kept its address', async () => {
    const ports = new Map<number, number>();
    const settingsOf = (id: number) => ({ 'peer.port': ports.get(id) ?? 9090 });
    await inWorld({ brokers: 3, settingsOf }, async (world) => {
      const { cluster } = world;
      for (const id of [2, 3]) await cluster.stopBroker(id);
      for (const id of [2, 3]) ports.set(id, 9100 + id);
      await cluster.startBroker(3);
      while (cluster.nodes.some((node) => node.readiness().length > 0))
        await pause(world.simulation, 100);
      // Make broker 3 the metadata leader, so that broker 2 cannot receive metadata until it knows
      // broker 3's new address. Broker 2 therefore has to get that address from broker 1.
      await cluster.broker(1).transferLeadership(METADATA, nodeId(3));
      await cluster.startBroker(2);
      await wholeWithin(world, 10_000);
    });
  });

  test('restart successfully when each is given all the new addresses', async () => {
    const ports = new Map<number, number>();
    const settingsOf = (id: number) => ({ 'peer.port': ports.get(id) ?? 9090 });
    await inWorld({ brokers: 3, settingsOf }, async (world) => {
      const { cluster } = world;
      await cluster.join(4);
      await wholeWithin(world, 10_000);
      for (const id of cluster.ids) await cluster.stopBroker(id);
      for (const id of cluster.ids) ports.set(id, 9100 + id);
      for (const id of cluster.ids) await cluster.relocate(id);
      for (const id of cluster.ids) await cluster.startBroker(id);
      await wholeWithin(world, 10_000);
    });
  });
});
