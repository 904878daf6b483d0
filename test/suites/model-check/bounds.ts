import type { Membership } from '../../../src/model/log-entry.ts';

/** The bounds of a model. Within them, every ordering of events is explored. */
export interface Bounds {
  readonly servers: number;
  /**
   * The highest term that the model explores. Until this term is reached, any server can start an
   * election at any time.
   */
  readonly termMax: number;
  /**
   * The batch sizes, in offsets, that a leader can propose. With [1, 2], for example, the batches
   * of two leaders can start at the same offset but end at different offsets.
   */
  readonly batchSizes: readonly number[];
  /** If false, every write is durable immediately. */
  readonly areDisksSlow: boolean;
  /** If true, a leader can send a heartbeat at any time. */
  readonly hasHeartbeats: boolean;
  /**
   * If true, each AppendEntries request carries at most one entry. If false, it carries all
   * available entries.
   */
  readonly hasShortMessages: boolean;
  /**
   * The initial members, and the configurations that a leader may switch to at any time. This
   * disables symmetry reduction, since the servers are no longer interchangeable. By default all
   * servers are voters.
   */
  readonly members?: { readonly start: Membership; readonly next: readonly Membership[] };
  readonly budget: Readonly<Record<Spending, number>>;
}

/**
 * The kinds of events whose number is limited in a run. Each kind has one budget, which all servers
 * share. A budget of `UNLIMITED` never runs out.
 */
export const SPENDINGS = [
  'campaigns',
  'proposals',
  'crashes',
  'retentions',
  'transfers',
  'stepDowns',
  'changes',
] as const;
export type Spending = (typeof SPENDINGS)[number];

export const UNLIMITED = 15;

/** Packs the remaining budgets into four bits each. */
export function packBudget(budget: Bounds['budget']): number {
  return SPENDINGS.reduce((packed, name, i) => packed | (budget[name] << (4 * i)), 0);
}

/**
 * Subtracts one from the budget for `spending`, and returns the new packed budgets. Returns
 * undefined if that budget is already used up.
 */
export function spend(packed: number, spending: Spending | undefined): number | undefined {
  if (spending === undefined) return packed;
  const shift = 4 * SPENDINGS.indexOf(spending);
  const left = (packed >> shift) & 15;
  if (left === UNLIMITED) return packed;
  return left === 0 ? undefined : packed - (1 << shift);
}
