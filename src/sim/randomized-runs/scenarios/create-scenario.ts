/** Sets up the test scenario that the plan of a simulation run specifies. */
import type { SimRandom } from '../../sim-random.ts';
import { compactionSettings } from '../compacted-topic-workload.ts';
import type { SwarmPlan } from '../plan.ts';
import type { SwarmWorld } from '../shared-simulation-state.ts';
import { createBadBlocks, slowCleanerSettings } from './bad-blocks.ts';
import { createBusyBrokers } from './busy-brokers.ts';
import { createDelayedRequests } from './delayed-transaction-requests.ts';
import { createLongOutages } from './long-outages.ts';
import { createDeadLink, createDeadPartition } from './partial-failures.ts';
import { createRacks, rackOf } from './rack-failures.ts';
import type { Scenario, ScenarioName } from './fault-scenario-interface.ts';
import { createSilentBroker, createSlowDisks, createSlowLinks } from './gray-failures.ts';
import { createStaleConfig } from './stale-retention-config.ts';

const CREATORS: Record<ScenarioName, (world: SwarmWorld) => Scenario | Promise<Scenario>> = {
  'stale-config': createStaleConfig,
  'long-outages': createLongOutages,
  'dead-link': createDeadLink,
  'dead-partition': createDeadPartition,
  racks: createRacks,
  'bad-blocks': createBadBlocks,
  'delayed-requests': createDelayedRequests,
  'slow-disks': createSlowDisks,
  'slow-links': createSlowLinks,
  'silent-broker': createSilentBroker,
  'busy-brokers': createBusyBrokers,
};

export async function createScenario(world: SwarmWorld): Promise<Scenario | undefined> {
  const { scenario } = world.plan;
  return scenario && CREATORS[scenario](world);
}

/** Returns the scenario's broker settings. Called each time a broker starts. */
export function scenarioSettings(
  { scenario, damagedBroker, seed }: SwarmPlan,
  broker: number,
  random: SimRandom,
): Readonly<Record<string, unknown>> {
  if (scenario === 'racks') return { 'broker.rack': rackOf(broker) };
  // A large journal would copy a whole catch-up in one write. Real catch-ups bypass the journal.
  if (scenario === 'long-outages') return { 'journal.bytes': seed % 2 === 0 ? 0 : 4000 };
  if (scenario === 'stale-config') return compactionSettings(random);
  return scenario === 'bad-blocks' && broker === damagedBroker ? slowCleanerSettings(random) : {};
}
