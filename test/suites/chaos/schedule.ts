/**
 * The fault schedule, determined by the seed alone. Each round injects every kind of fault once, in
 * a new order. Some faults overlap with a network fault or a partition move.
 */
import { SimRandom } from '../../../src/sim/sim-random.ts';
import { faultOf, type FaultName } from './faults/catalogue.ts';
import { shuffled } from './faults/fault.ts';

export interface Step {
  /** The fault's sequence number, which also seeds its random generator. */
  readonly number: number;
  readonly fault: FaultName;
  /** Another fault that starts before this one and ends after it. */
  readonly around?: FaultName;
  readonly holdMs: number;
  /** The pause before the next fault, counted from when the cluster is healthy again. */
  readonly quietMs: number;
}

export interface Pace {
  readonly holdMs: readonly [least: number, most: number];
  readonly quietMs: readonly [least: number, most: number];
}

const AROUND_CHANCE = 0.25;

export function* schedule(
  seed: number,
  names: readonly FaultName[],
  pace: Pace,
): Generator<Step, never> {
  const random = new SimRandom(seed, 'schedule');
  const lasting = names.filter((name) => faultOf(name).goesWithOthers === true);
  for (let number = 1; ;) {
    for (const fault of shuffled(random, names)) {
      const holdMs = random.integer(...pace.holdMs);
      const quietMs = random.integer(...pace.quietMs);
      const [around] = shuffled(random, lasting);
      const hasAround = random.chance(AROUND_CHANCE) && faultOf(fault).goesWithOthers !== true;
      const common = { number, fault, holdMs, quietMs };
      yield hasAround && around !== undefined ? { ...common, around } : common;
      number += 1;
    }
  }
}
