/** The interface that every fault implements. */
import type { SimRandom } from '../../../../src/sim/sim-random.ts';
import type { ClusterProcesses } from '../../../support/cluster-processes.ts';
import type { Disks } from '../disks.ts';
import type { Fleet } from '../fleet.ts';
import type { Namespaces } from '../namespaces.ts';
import type { FaultyNetwork } from '../network.ts';
import type { Need } from '../tools.ts';

export interface World {
  readonly directory: string;
  readonly cluster: ClusterProcesses;
  readonly fleet: Fleet;
  readonly network: FaultyNetwork;
  /** Undefined without root, in which case the faults that need namespaces are skipped. */
  readonly namespaces: Namespaces | undefined;
  readonly disks: Disks | undefined;
  readonly topics: readonly string[];
}

export interface Turn {
  readonly world: World;
  /** Each fault has its own generator, so that its draws do not affect other faults. */
  readonly random: SimRandom;
  /** How long the fault should last. */
  readonly holdMs: number;
}

/** A fault in progress. */
export interface Begun {
  /** A description of the injected fault, including the ids of the affected brokers. */
  readonly text: string;
  /** Removes the fault. The test runner calls this after the fault has lasted for `holdMs`. */
  readonly end: () => Promise<void> | void;
}

export interface Fault {
  readonly needs: readonly Need[];
  /**
   * True if the fault neither kills nor suspends a process, so that it can overlap with another
   * fault.
   */
  readonly goesWithOthers?: boolean;
  begin(turn: Turn): Promise<Begun> | Begun;
}

export function anyOf<T>(random: SimRandom, all: readonly T[]): T {
  return all[random.integer(0, all.length - 1)]!;
}

/** Shuffles deterministically. */
export function shuffled<T>(random: SimRandom, all: readonly T[]): T[] {
  const rest = [...all];
  return all.map(() => rest.splice(random.integer(0, rest.length - 1), 1)[0]!);
}

export const DONE: Begun['end'] = () => undefined;
