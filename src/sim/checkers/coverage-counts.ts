/**
 * Counts how many checks each checker ran and how many items they covered, for one run or summed
 * over many.
 */
import { Tally } from './checker-base-class.ts';

export interface CheckCount {
  readonly looks: number;
  readonly things: number;
  /** The number of runs in which the checker was expected to run. */
  readonly due: number;
}

export type CheckCounts = Readonly<Record<string, CheckCount>>;

export class CoverageCounts {
  private readonly tallies: Tally[] = [];
  private readonly notDue = new Set<string>();

  /**
   * Creates a new counter for a checker. Several checkers can have the same name, for example one
   * per partition, and their counts are then added up.
   */
  of(checker: string): Tally {
    const tally = new Tally(checker);
    this.tallies.push(tally);
    return tally;
  }

  /** Marks a checker as not applicable to this run. */
  excuse(checker: string): void {
    this.notDue.add(checker);
  }

  looks(): CheckCounts {
    const looks: Record<string, CheckCount> = {};
    for (const { checker, looks: times, things } of this.tallies) {
      const before = looks[checker];
      looks[checker] = {
        looks: (before?.looks ?? 0) + times,
        things: (before?.things ?? 0) + things,
        due: this.notDue.has(checker) ? 0 : 1,
      };
    }
    return looks;
  }
}

export function addCheckCounts(a: CheckCounts, b: CheckCounts): CheckCounts {
  const sum: Record<string, CheckCount> = { ...a };
  for (const [checker, { looks, things, due }] of Object.entries(b)) {
    const before = sum[checker];
    sum[checker] = {
      looks: (before?.looks ?? 0) + looks,
      things: (before?.things ?? 0) + things,
      due: (before?.due ?? 0) + due,
    };
  }
  return sum;
}

/**
 * Returns the checkers that were expected to run but never did. Such a checker gives false
 * confidence, because it can never fail.
 */
export function unusedCheckers(looks: CheckCounts): string[] {
  return Object.entries(looks)
    .filter(([, look]) => look.due > 0 && look.looks === 0)
    .map(([checker]) => checker);
}

/** One line per checker: its name, the number of checks, and the number of items checked. */
export function showCheckCounts(looks: CheckCounts): string[] {
  const width = Math.max(0, ...Object.keys(looks).map((checker) => checker.length));
  return Object.entries(looks)
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([checker, { looks: times, things }]) =>
      [checker.padEnd(width), String(times).padStart(10), String(things).padStart(12)].join(' '),
    );
}
