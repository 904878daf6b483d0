// Goal: a broker that was interrupted while joining the cluster can always finish joining. Method:
// run complete brokers in the simulator.
import { expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { SeededPods } from '../../support/seeded-pods.ts';

it('a broker that is removed from the cluster partway through joining gets a new node id when it tries again', () => {
  const world = new SeededPods(1, 3);
  return world.run(async () => {
    world.start(...world.pods);
    expect(await world.until(() => world.isHealthy())).toBe(true);
    const { admin, metadata } = world.pods[0]!.node!.memberParts;
    const joining = world.add(4);
    world.simulation.disk(joining.name).syncDelayMs = 500;
    world.start(joining);
    await world.until(() => metadata.image.brokers.length === 4);
    world.kill(joining);
    await admin.change({ kind: 'set-broker-state', nodeId: nodeId(4), state: 'removed' });

    world.simulation.disk(joining.name).syncDelayMs = 1;
    world.start(joining);
    expect(await world.until(() => world.isHealthy(), 20_000)).toBe(true);
    expect(joining.meta!.nodeId).toBe(5);
  });
});
