// Goal: a broker finds its cluster, however much changed while it was down, and learns if it has
// been removed.
// Method: simulated brokers. While one of them is down, the brokers that it knows leave the
// cluster.
import { describe, expect, test, vi } from 'vitest';
import { setBrokerState } from '../../../src/broker/admin-operation-registry.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import { copyDirectory, removeDirectory } from '../../support/directory-copy.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

const METADATA = { topic: METADATA_TOPIC, partition: 0 };

/**
 * Waits until the broker is ready. A caller can wait for another state by passing `isAsWanted`,
 * which receives the broker's reasons for not being ready. On timeout, the test fails and shows
 * those reasons.
 */
async function untilReady(
  { cluster, simulation }: World,
  id: number,
  isAsWanted = (reasons: string): boolean => reasons === '',
): Promise<void> {
  const reasons = (): string => cluster.node(id).readiness().join(' ');
  for (let waited = 0; waited < 600 && !isAsWanted(reasons()); waited += 1) {
    await pause(simulation, 100);
  }
  expect(reasons()).toSatisfy(isAsWanted);
}

/** Removes these brokers permanently, and shuts down their machines. */
async function retire({ cluster, simulation }: World, ids: readonly number[]): Promise<void> {
  const contact = cluster.ids.find((id) => !ids.includes(id) && cluster.isRunning(id))!;
  const admin = cluster.broker(contact);
  for (const id of ids) await admin.ask(setBrokerState, { nodeId: nodeId(id), state: 'removed' });
  await pause(simulation, 15_000);
  for (const id of ids) {
    await cluster.stopBroker(id);
    cluster.forget(id);
  }
}

describe('a broker that was down', () => {
  test('learns that it was removed, although the others no longer connect to it', async () => {
    await inWorld({ brokers: 4 }, async (world) => {
      const { cluster, simulation } = world;
      for (const id of [1, 2, 3]) simulation.network.partition(hostOf(id), hostOf(4));
      await pause(simulation, 5000);
      await cluster.broker(1).ask(setBrokerState, { nodeId: nodeId(4), state: 'removed' });
      await pause(simulation, 10_000);
      simulation.network.heal();
      await untilReady(world, 4, (reasons) => reasons.includes('Broker 4 was removed'));
    });
  });

  test('retries catching up with the metadata if the metadata partition briefly has no leader', async () => {
    await inWorld({ brokers: 3 }, async (world) => {
      const { cluster, simulation } = world;
      cluster.kill(3);
      await cluster.startBroker(3);
      const caughtUp = vi
        .spyOn(cluster.broker(3).own, 'metadataCaughtUp')
        .mockRejectedValueOnce(new BrokerError('LEADER_NOT_AVAILABLE'));
      await untilReady(world, 3);
      await pause(simulation, 10_000);
      expect(caughtUp.mock.settledResults.map(({ type }) => type)).toEqual([
        'rejected',
        'fulfilled',
      ]);
    });
  });

  test('rejoins the cluster even if all the brokers that it knew were replaced in the meantime', async () => {
    await inWorld({ brokers: 3, virtualMsMax: 400_000 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.stopBroker(3);
      for (const id of [4, 5]) await cluster.join(id);
      await pause(simulation, 10_000);
      await retire(world, [1, 2]);
      await cluster.startBroker(3);
      await untilReady(world, 3);
      expect((await cluster.broker(4).clusterHealth()).reasons).toEqual([]);
      expect((await cluster.broker(3).clusterHealth()).reasons).toEqual([]);
    });
  });

  test('does not rejoin with an old copy of its data directory, even if all its former peers have been replaced', async () => {
    await inWorld({ brokers: 3, virtualMsMax: 400_000 }, async (world) => {
      const { cluster, simulation } = world;
      const disk = simulation.disk(hostOf(3));
      await cluster.stopBroker(3);
      await copyDirectory({ disk, path: DATA_DIRECTORY }, { disk, path: '/copy' });
      await cluster.startBroker(3);
      for (const id of [4, 5]) await cluster.join(id);
      await pause(simulation, 15_000);
      await retire(world, [1, 2]);
      await cluster.stopBroker(3);
      await removeDirectory({ disk, path: DATA_DIRECTORY });
      await copyDirectory({ disk, path: '/copy' }, { disk, path: DATA_DIRECTORY });
      await cluster.startBroker(3);
      await untilReady(world, 3, (reasons) => reasons.includes('has an older copy of its data'));
    });
  });

  test('learns of its own removal, even if all the brokers that it knew have since been replaced', async () => {
    await inWorld({ brokers: 3, virtualMsMax: 400_000 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.stopBroker(3);
      for (const id of [4, 5, 6]) await cluster.join(id);
      await pause(simulation, 10_000);
      await cluster.broker(4).ask(setBrokerState, { nodeId: nodeId(3), state: 'removed' });
      await retire(world, [1, 2]);
      await cluster.startBroker(3);
      await untilReady(world, 3, (reasons) => reasons.includes('Broker 3 was removed'));
    });
  });
});

test('a new broker joins the cluster even if the controller is not in the broker list that it was formatted with', async () => {
  await inWorld({ brokers: 3, virtualMsMax: 400_000 }, async (world) => {
    const { cluster, simulation } = world;
    await cluster.admit(7, cluster.broker(1));
    for (const id of [4, 5]) await cluster.join(id);
    // Broker 7 is registered but has not started. Wait until it has been unreachable for so long
    // that it is passed over as a metadata voter. Brokers 4 and 5 then become voters.
    await pause(simulation, 90_000);
    await cluster.broker(1).transferLeadership(METADATA, nodeId(4));
    await cluster.startBroker(7);
    await untilReady(world, 7);
  });
});
