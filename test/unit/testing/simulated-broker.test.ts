// Goal: a simulated broker that fails to start is down, and can be started again. Method: occupy
// its port.
import { expect, it } from 'vitest';
import { hostOf, SimCluster } from '../../../src/sim/sim-cluster.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { GATEWAY_PORT, SimulatedBroker } from '../../../src/testing/simulated-broker.ts';
import { settle } from '../../support/settle.ts';

it('a failed start leaves the broker down, and the next start works', async () => {
  const simulation = new Simulation({ seed: 1, settle });
  const slot = new SimulatedBroker(1, {
    simulation,
    cluster: new SimCluster(simulation, { brokers: 1 }),
  });
  const host = hostOf(1);
  await simulation.network.node(host).listen({ host, port: GATEWAY_PORT }, () => undefined);
  await expect(simulation.run(slot.start())).rejects.toThrow('in use');
  await expect(slot.kill()).rejects.toThrow('already down');
  await simulation.run(slot.start());
  expect(slot.isRunning).toBe(true);
});
