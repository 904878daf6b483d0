// Goal: once the removal of a broker is reported, the cluster no longer needs that broker.
// Method: simulated brokers. The removed broker is killed as soon as the request returns.
import { expect, test } from 'vitest';
import { movePartitions, setBrokerState } from '../../../src/broker/admin-operation-registry.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { METADATA_TOPIC } from '../../../src/model/topic-partition.ts';
import { inWorld, pause, type World } from '../../support/sim-broker.ts';

function remove({ cluster }: World, id: number, through: number): Promise<void> {
  return cluster.broker(through).ask(setBrokerState, { nodeId: nodeId(id), state: 'removed' });
}

async function expectController({ cluster, simulation }: World, id: number): Promise<void> {
  await pause(simulation, 5000);
  const created = await cluster.broker(id).createTopic({ name: 'later', replicationFactor: 1 });
  expect(created.name).toBe('later');
}

test.each([1, 2])(
  'the only metadata voter can be killed as soon as broker %i reports its removal',
  (through) =>
    inWorld({ brokers: 1 }, async (world) => {
      const { cluster, simulation } = world;
      await cluster.broker(1).createTopic({ name: 'orders', placed: [[1]] });
      await cluster.join(2);
      await pause(simulation, 3000);
      const moves = [{ topic: 'orders', partition: 0, replicas: [2] }];
      await cluster.broker(1).ask(movePartitions, { moves, reason: 'test' });
      await pause(simulation, 3000);
      await remove(world, 1, through);
      cluster.kill(1);
      await expectController(world, 2);
    }),
);

test.each(
  [1, 2].flatMap((controller) =>
    [1, 2].flatMap((id) => [1, 2].map((through) => ({ controller, id, through }))),
  ),
)(
  'voter $id of two can be killed as soon as broker $through reports its removal, with controller $controller',
  ({ controller, id, through }) =>
    inWorld({ brokers: 2 }, async (world) => {
      const { cluster, simulation } = world;
      await pause(simulation, 3000);
      const metadata = { topic: METADATA_TOPIC, partition: 0 };
      await cluster.broker(1).transferLeadership(metadata, nodeId(controller));
      const startedMs = simulation.now;
      await remove(world, id, through);
      expect(simulation.now - startedMs).toBeLessThan(4000);
      cluster.kill(id);
      await expectController(world, 3 - id);
    }),
);

test('a removal times out, also when it is repeated, while the quorum depends on the broker', () =>
  inWorld({ brokers: 3 }, async (world) => {
    const { cluster, simulation } = world;
    await pause(simulation, 3000);
    await cluster.stopBroker(2);
    await pause(simulation, 3000);
    for (let attempt = 0; attempt < 2; attempt += 1) {
      await expect(remove(world, 3, 1)).rejects.toMatchObject({ errorName: 'REQUEST_TIMED_OUT' });
    }
    await cluster.startBroker(2);
    await pause(simulation, 3000);
    await remove(world, 3, 1);
    cluster.kill(3);
    await expectController(world, 1);
  }));
