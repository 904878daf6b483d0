/** The figures that may be worse than in a release. Any other fails the comparison with it. */
import type { Figure } from './figures.ts';

export interface AcceptedCost {
  /** An entry excuses nothing in the comparison with another release. */
  readonly against: string;
  readonly cell: string;
  readonly figure: Figure;
  readonly max: number;
  readonly why: string;
}

export const ACCEPTED: readonly AcceptedCost[] = [
  {
    against: '0.8.0',
    cell: 'steady; client 300 ms away',
    figure: 'syncs',
    max: 900,
    why: 'A distant producer sends small batches without waiting for responses, to cut latency.',
  },
  {
    against: '0.9.0',
    cell: 'group; staggered start',
    figure: 'loadMs',
    max: 15_000,
    why: 'It depends on the seed: 0.9.0 takes 8 to 15 s with seeds 1 to 9, and is faster only with 1.',
  },
];

export function findAccepted(
  against: string | undefined,
  cell: string,
  figure: Figure,
  value: number,
): AcceptedCost | undefined {
  return ACCEPTED.find(
    (cost) =>
      cost.against === against && cost.cell === cell && cost.figure === figure && value <= cost.max,
  );
}
