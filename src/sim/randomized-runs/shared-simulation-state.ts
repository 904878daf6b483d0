/** The state shared by the clients, faults and checks of one run. */
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import type { Simulation } from '../simulation.ts';
import type { BrokerLifecycle } from './broker-lifecycle.ts';
import { GuaranteeViolation } from '../checkers/checker-base-class.ts';
import type { CommitLedger } from '../checkers/group-offset-monotone.ts';
import type { WatchedPartition } from '../checkers/synced-disks.ts';
import type { SwarmChecks } from './swarm-checks.ts';
import type { PartitionHistory } from './partition-history.ts';
import type { MemberChanges } from './membership-change-counts.ts';
import type { SwarmPlan } from './plan.ts';
import type { Scenario, ScenarioFaults } from './scenarios/fault-scenario-interface.ts';

export interface SwarmWorld {
  readonly plan: SwarmPlan;
  readonly simulation: Simulation;
  readonly fleet: BrokerLifecycle;
  readonly checks: SwarmChecks;
  /** The id of `TOPIC`, once it exists. */
  topicId: Uuid | undefined;
  /** One history for each partition of `TOPIC`. */
  histories: readonly PartitionHistory[];
  /** The partition of the compacted topic `TABLE`, if this simulation has that topic. */
  table: WatchedPartition | undefined;
  /** The commit history of each client in offset-commit-workload.ts. */
  readonly ledgers: CommitLedger[];
  /** How many admin requests to create, delete or alter a topic have succeeded. */
  topicChanges: number;
  /** Counts the changes to the cluster's membership, by kind. */
  readonly memberChanges: MemberChanges;
  /**
   * The run's fault scenario, if it has one. A scenario is a fault that takes several steps,
   * together with the load and the checks that expose it. Set once the scenario's topics exist.
   */
  scenario: Scenario | undefined;
  readonly scenarioFaults: ScenarioFaults;
  /** The factor by which clients lengthen their pauses between requests. */
  pace: number;
  /**
   * Set when the final phase of the run begins, in which all faults are repaired. No more faults
   * are injected after that.
   */
  isRepairing: boolean;
  /** Set when the clients are to stop. */
  isOver: boolean;
  /** The first violated guarantee, wherever it was detected. */
  broken: Error | undefined;
}

export function pause(world: Pick<SwarmWorld, 'simulation'>, ms: number): Promise<void> {
  return new Promise((resolve) => world.simulation.after(ms, resolve));
}

/**
 * Returns the result of `work`, or undefined if it takes longer than `ms`. This is needed because a
 * killed broker never responds.
 */
export async function within<T>(
  world: Pick<SwarmWorld, 'simulation'>,
  work: Promise<T>,
  ms: number,
): Promise<T | undefined> {
  return Promise.race([work, pause(world, ms).then(() => undefined)]);
}

/** A broker may return any retriable error. Any other error must be one of those in `expected`. */
export function checkRefusal(error: unknown, what: string, ...expected: readonly string[]): void {
  if (error instanceof BrokerError) {
    if (error.retriable || expected.includes(error.errorName)) return;
    throw new GuaranteeViolation(`${what}: ${error.errorName}: ${error.message}`);
  }
  throw error;
}

export function noteBroken(world: SwarmWorld, error: unknown): void {
  world.broken ??= error instanceof Error ? error : new Error(String(error));
}
