import { type MapBroker, type MapRow } from './partition-leadership-rows.ts';

/** How far a broker may be from an even share: this fraction of it, or one partition. */
const TOLERANCE = 0.1;

interface LeaderCount {
  readonly id: number;
  readonly leads: number;
}

export interface Balance {
  readonly isBalanced: boolean;
  /** The brokers that are compared. Those that are down or draining are not. */
  readonly brokerCount: number;
  readonly evenShare: number;
  readonly most: LeaderCount;
  readonly fewest: LeaderCount;
}

/** Returns undefined if no partition has a leader, or no broker can lead. */
export function balanceOf(
  rows: readonly MapRow[],
  brokers: readonly MapBroker[],
): Balance | undefined {
  const led = rows.filter(({ leader }) => leader !== null);
  const byLeader = Map.groupBy(led, ({ leader }) => leader);
  const counts = brokers
    .filter(({ status }) => status === undefined)
    .map(({ id }) => ({ id, leads: byLeader.get(id)?.length ?? 0 }))
    .toSorted((a, b) => b.leads - a.leads);
  if (led.length === 0 || counts.length === 0) return undefined;
  const evenShare = counts.reduce((sum, { leads }) => sum + leads, 0) / counts.length;
  const slack = Math.max(1, evenShare * TOLERANCE);
  return {
    isBalanced: counts.every(({ leads }) => Math.abs(leads - evenShare) <= slack),
    brokerCount: counts.length,
    evenShare,
    most: counts[0]!,
    fewest: counts.at(-1)!,
  };
}
