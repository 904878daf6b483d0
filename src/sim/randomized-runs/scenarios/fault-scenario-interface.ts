/**
 * A scenario injects a multi-step fault into a simulation run. It also supplies the client load and
 * the checks that reveal the fault's effects. The run's usual random faults continue independently,
 * so they can occur during any step of the scenario.
 */
export const SCENARIOS = ['stale-config', 'racks', 'bad-blocks', 'delayed-requests'] as const;
/**
 * The scenarios in which something is slow or silent, but not down. They run without other faults
 * and with default settings, because they check progress while the fault lasts.
 */
export const GRAY_FAILURES = ['slow-disks', 'slow-links', 'silent-broker'] as const;
export type ScenarioName =
  | (typeof SCENARIOS | typeof GRAY_FAILURES)[number]
  | 'dead-link'
  | 'dead-partition'
  | 'busy-brokers'
  | 'long-outages';

export const SCENARIO_FAULTS = [
  'controller-cut-off',
  'dead-partition',
  'long-outage',
  'restart-in-outage',
  'clock-ahead',
  'clock-behind',
  'rack-outage',
  'bad-block',
  'delayed-request',
  'slow-disks',
  'saturated-links',
  'silent-broker',
  'write-flood',
] as const;
export type ScenarioFaults = Record<(typeof SCENARIO_FAULTS)[number], number>;

export interface Scenario {
  /** Starts the scenario's clients and faults. They end when the run's other clients do. */
  start(): Promise<void>[];
  /** Runs before the ordinary faults begin, so that none of them interferes. */
  runAlone?(): Promise<void>;
  /** Runs before each round of the final checks. */
  check?(): Promise<void>;
  /** Runs once, after all other checks. It is allowed to stop brokers and leave them stopped. */
  finish?(): Promise<void>;
}

export function isGrayFailure(scenario: ScenarioName | undefined): boolean {
  return scenario === 'busy-brokers' || GRAY_FAILURES.some((name) => name === scenario);
}

export function noScenarioFaults(): ScenarioFaults {
  return Object.fromEntries(SCENARIO_FAULTS.map((kind) => [kind, 0])) as ScenarioFaults;
}
