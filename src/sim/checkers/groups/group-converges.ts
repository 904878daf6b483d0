/**
 * Soon after the last fault the members of a group know of every partition exactly once, their shares differ by one at most,
 * and the coordinator calls the group stable. Looks until that is so.
 */
import { Checker } from '../checker.ts';

const CONVERGED_MS_MAX = 30_000;

export interface GroupSight {
  readonly state: string;
  readonly partitions: readonly string[];
  /** What each member believes that it has. */
  readonly shares: readonly (readonly string[])[];
}

export class GroupConverges extends Checker {
  /** True: it has converged. */
  look({ state, partitions, shares }: GroupSight, waitedMs: number): boolean {
    this.looked(partitions.length);
    const sizes = shares.map(({ length }) => length);
    const isEven = Math.max(...sizes) - Math.min(...sizes) <= 1;
    const isWhole = shares.flat().toSorted().join() === partitions.toSorted().join();
    if (state === 'Stable' && isEven && isWhole) return true;
    if (waitedMs <= CONVERGED_MS_MAX) return false;
    return this.broken(
      `after ${waitedMs.toFixed(0)} ms the group is ${state}, and its members have ${JSON.stringify(shares)} of ${partitions.join()}`,
    );
  }
}
