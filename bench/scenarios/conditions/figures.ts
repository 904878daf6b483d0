/** What a cell measures, and when a difference counts. */
import type { Cell } from './cells.ts';

interface Tolerance {
  /** A figure differs if it is above the other by both this factor and this amount. */
  readonly factor: number;
  readonly amount: number;
}

const NONE: Tolerance = { factor: 1, amount: 0 };
const BYSTANDER: Tolerance = { factor: 1.5, amount: 100 };

/** Less is better in all. */
const TOLERANCES = {
  loadMs: { factor: 1.3, amount: 250 },
  /** The slowest call of the load, and of each bystander. */
  callMs: { factor: 1.5, amount: 250 },
  siblingMs: BYSTANDER,
  strangerMs: BYSTANDER,
  failed: NONE,
  missing: NONE,
  copies: NONE,
  reordered: NONE,
  connections: { factor: 1.5, amount: 4 },
  syncs: { factor: 1.5, amount: 50 },
  peerKB: { factor: 1.3, amount: 500 },
} satisfies Record<string, Tolerance>;

const FAILOVER: Tolerance = { factor: 1.5, amount: 1500 };
const REPEATS: Tolerance = { factor: 1.5, amount: 30 };

/**
 * In an outage, random election timeouts decide how long clients wait and what they repeat. They also
 * decide who leads afterward, and so how much is forwarded.
 */
const IN_OUTAGES: Partial<Record<Figure, Tolerance>> = {
  loadMs: FAILOVER,
  callMs: FAILOVER,
  siblingMs: FAILOVER,
  strangerMs: FAILOVER,
  copies: REPEATS,
  reordered: REPEATS,
  peerKB: { factor: 2.5, amount: 500 },
};

export type Figure = keyof typeof TOLERANCES;
export type Figures = Readonly<Record<Figure, number>>;
/** A string is the error that ended the run. */
export type Result = Figures | string;

export const FIGURES = Object.keys(TOLERANCES) as Figure[];

export type Verdict = 'violated' | 'worse' | 'better' | 'same' | 'moot';

export function judge(cell: Cell, figure: Figure, old: Figures, current: Figures): Verdict {
  const [before, now] = [old[figure], current[figure]];
  if (now > 0 && isForbidden(cell, figure)) return 'violated';
  // A build that failed did less work, so it may well have been faster and cheaper.
  if (now > before && current.failed < old.failed && TOLERANCES[figure] !== NONE) return 'moot';
  const { factor, amount } = toleranceOf(cell, figure);
  const exceeds = (a: number, b: number): boolean => a > b * factor && a > b + amount;
  if (exceeds(now, before)) return 'worse';
  return exceeds(before, now) ? 'better' : 'same';
}

function toleranceOf(cell: Cell, figure: Figure): Tolerance {
  const { isOutage, chanceMs } = cell.condition;
  const usual = TOLERANCES[figure];
  if (isOutage && !isForbidden(cell, figure)) return IN_OUTAGES[figure] ?? usual;
  return usual === BYSTANDER && chanceMs ? { ...usual, amount: chanceMs } : usual;
}

function isForbidden({ load, condition }: Cell, figure: Figure): boolean {
  if (figure === 'copies' || figure === 'reordered') {
    return !(load.isAtLeastOnce && condition.isOutage);
  }
  return figure === 'missing';
}
