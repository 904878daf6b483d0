/**
 * A scenario injects a multi-step fault into a simulation run. It also supplies the client load and
 * the checks that reveal the fault's effects. The run's usual random faults continue independently,
 * so they can occur during any step of the scenario.
 */
export const SCENARIOS = ['stale-config', 'racks', 'bad-blocks', 'delayed-requests'] as const;
export type ScenarioName = (typeof SCENARIOS)[number];

export const SCENARIO_FAULTS = [
  'controller-cut-off',
  'rack-outage',
  'bad-block',
  'delayed-request',
] as const;
export type ScenarioFaults = Record<(typeof SCENARIO_FAULTS)[number], number>;

export interface Scenario {
  /** Starts the scenario's clients and faults. They end when the run's other clients do. */
  start(): Promise<void>[];
  /** Runs before each round of the final checks. */
  check?(): Promise<void>;
  /** Runs once, after all other checks. It is allowed to stop brokers and leave them stopped. */
  finish?(): Promise<void>;
}

export function noScenarioFaults(): ScenarioFaults {
  return Object.fromEntries(SCENARIO_FAULTS.map((kind) => [kind, 0])) as ScenarioFaults;
}
