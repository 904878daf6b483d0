// Goal: the list of brokers tells a broker whose replicas were moved from one that was fenced, also
// after both have been replaced. `broker discard` depends on that.
// Method: simulated brokers with seeds lose their disks.
import { expect, it } from 'vitest';
import { listBrokers } from '../../../src/broker/admin-operation-registry.ts';
import { recover } from '../../support/recovery.ts';
import { SeededPods, type Pod } from '../../support/seeded-pods.ts';
import { pause } from '../../support/sim-broker.ts';

it('lists a replaced broker as left, and a fenced one as fenced', () => {
  const world = new SeededPods(1, 3);
  const [survivor, ...others] = world.pods as [Pod, Pod, Pod];
  const heal = async (): Promise<void> => {
    world.start(...world.pods);
    expect(await world.until(() => world.isHealthy())).toBe(true);
    await pause(world.simulation, 5000);
  };
  const departures = async () => {
    const { brokers } = await survivor.node!.broker.ask(listBrokers, {});
    return brokers.flatMap(({ departure }) => departure ?? []).toSorted();
  };
  return world.run(async () => {
    await heal();
    expect(await departures()).toEqual([]);
    world.wipe(others[0]);
    await heal();
    expect(await departures()).toEqual(['left']);
    for (const pod of others) world.wipe(pod);
    await pause(world.simulation, 5000);
    await recover(survivor.node!.broker, world.simulation);
    expect(await departures()).toEqual(['fenced', 'fenced', 'left']);
    await heal();
    expect(await departures()).toEqual(['fenced', 'fenced', 'left']);
  });
});
