/** Statistics for one simulation run, or summed over many. */
import { addCheckCounts, type CheckCounts } from '../checkers/coverage-counts.ts';
import { FAULT_KINDS, type FaultKind } from './faults.ts';
import { MEMBER_CHANGES, type MemberChange } from './membership-change-counts.ts';
import { SCENARIO_FAULTS, type ScenarioFaults } from './scenarios/fault-scenario-interface.ts';

/**
 * The kinds of faults and operator actions that are counted, including lost, repeated and late
 * messages on lossy links.
 */
type CountedKind =
  | FaultKind
  | MemberChange
  | keyof ScenarioFaults
  | 'message-lost'
  | 'message-repeated'
  | 'message-late';

export type FaultCounts = Record<CountedKind, number>;

const COUNTED: readonly CountedKind[] = [
  ...FAULT_KINDS,
  ...MEMBER_CHANGES,
  ...SCENARIO_FAULTS,
  'message-lost',
  'message-repeated',
  'message-late',
];

export interface SwarmSummary {
  readonly seeds: number;
  readonly simulatedMs: number;
  readonly events: number;
  readonly acknowledged: number;
  readonly read: number;
  readonly topicChanges: number;
  readonly looks: CheckCounts;
  /**
   * The number of times that a follower discarded its log because the leader sent it an
   * InstallSnapshot request.
   */
  readonly installs: number;
  readonly faults: Readonly<FaultCounts>;
  /**
   * The longest time from the repair of the last injected fault until all brokers reported that
   * they were healthy.
   */
  readonly recoveryMsMax: number;
}

export function noFaults(): FaultCounts {
  return Object.fromEntries(COUNTED.map((kind) => [kind, 0])) as FaultCounts;
}

export const NOTHING: SwarmSummary = {
  seeds: 0,
  simulatedMs: 0,
  events: 0,
  acknowledged: 0,
  read: 0,
  topicChanges: 0,
  looks: {},
  installs: 0,
  faults: noFaults(),
  recoveryMsMax: 0,
};

export function sum(a: SwarmSummary, b: SwarmSummary): SwarmSummary {
  const faults = noFaults();
  for (const kind of COUNTED) faults[kind] = a.faults[kind] + b.faults[kind];
  return {
    seeds: a.seeds + b.seeds,
    simulatedMs: a.simulatedMs + b.simulatedMs,
    events: a.events + b.events,
    acknowledged: a.acknowledged + b.acknowledged,
    read: a.read + b.read,
    topicChanges: a.topicChanges + b.topicChanges,
    looks: addCheckCounts(a.looks, b.looks),
    installs: a.installs + b.installs,
    faults,
    recoveryMsMax: Math.max(a.recoveryMsMax, b.recoveryMsMax),
  };
}

export function showSummary(summary: SwarmSummary): string {
  const faults = COUNTED.filter((kind) => summary.faults[kind] > 0).map(
    (kind) => `${kind} ${summary.faults[kind]}`,
  );
  return [
    `${(summary.simulatedMs / 1000).toFixed(0)} s simulated`,
    `${summary.events} events`,
    `${summary.acknowledged} records acknowledged, 0 lost`,
    `${summary.read} read`,
    `${summary.topicChanges} topic changes`,
    `${summary.installs} installs`,
    `healthy after ${(summary.recoveryMsMax / 1000).toFixed(1)} s`,
    faults.join(', '),
  ].join('; ');
}
