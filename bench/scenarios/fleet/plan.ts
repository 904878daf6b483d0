/** The load of the fleet benchmark, and what a round of it yields. */
import type { Job } from '../../compare/node/driver.ts';

export const FLEET = { producers: 20, groups: 3, members: 4, partitions: 24, eventBytes: 200 };
/** Each round starts with this much load that does not count. */
export const RAMP_MS = 500;
/** A system that handles less than this share of the rate has fallen behind. */
const RATE_SHARE_MIN = 0.9;

export type Target = Pick<Job, 'library' | 'from' | 'servers' | 'topic'>;

export interface Round {
  /** Tells this round's events from repeats of earlier ones. */
  readonly id: number;
  readonly rate: number;
  /** On the clock of `nowMs`. */
  readonly startMs: number;
  readonly measureMs: number;
}

export type FleetJob = { readonly measureMs: number } & (
  | { readonly command: 'create'; readonly target: Target; readonly isSynced: boolean }
  | { readonly command: 'producers' | 'members'; readonly target: Target }
  | { readonly command: 'expect' | 'send'; readonly round: Round }
  | { readonly command: 'collect'; readonly sent: number }
);

export interface Handled {
  readonly p50Ms: number;
  readonly p99Ms: number;
  /** The rate at which the groups handled events, which is at most the round's. */
  readonly reachedRate: number;
  /** The members that handled no event. */
  readonly idleMembers: number;
}

export interface Sample extends Handled {
  readonly serverCores: number;
  readonly clientCores: number;
  /** Programs that are no part of the benchmark. */
  readonly otherCores: number;
}

export function isBehind(rate: number, { reachedRate }: Pick<Handled, 'reachedRate'>): boolean {
  return reachedRate < RATE_SHARE_MIN * rate;
}

/** A monotonic clock that all processes of a Linux machine share. */
export function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
