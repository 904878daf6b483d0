/**
 * Limits how many records one fetch may acquire across all its partitions. A record that crashes
 * its consumer also uses up a delivery attempt of every record that was fetched with it. Records
 * that have failed repeatedly are therefore delivered in smaller groups, and a record on its last
 * attempt is delivered alone.
 */
import type { Attempts } from '../../groups/state/share/persisted-delivery-state.ts';
import { hasRoomFor, type SuspectLoad } from './suspect-limit.ts';

export interface FetchBudgetLimits {
  readonly recordsMax: number;
  /**
   * How many records may be acquired beyond `recordsMax`, as long as all are on their first
   * delivery attempt.
   */
  readonly aheadMax?: number | undefined;
  readonly takesWholeBatches: boolean;
  readonly bytesMax: number;
  readonly attemptsMax: number;
  /**
   * True if this fetch is allowed to acquire a suspected poison record for its last delivery
   * attempt. A member can hold only one such record at a time, so this is false if the member
   * already has one.
   */
  readonly takesLast: boolean;
  readonly suspects: SuspectLoad;
}

/** True if the record is suspected of crashing consumers and has only one delivery attempt left. */
function isLastOfSuspect({ attempts, silence }: Attempts, attemptsMax: number): boolean {
  return silence !== undefined && attempts + 1 >= attemptsMax;
}

/** True if the suspects that a worker holds leave room for this record. */
export function mayRedeliver(
  record: Attempts,
  { takesLast, suspects }: Pick<FetchBudgetLimits, 'takesLast' | 'suspects'>,
  attemptsMax: number,
): boolean {
  if (isLastOfSuspect(record, attemptsMax)) return takesLast;
  return hasRoomFor(record, suspects, attemptsMax);
}

export class FetchBudget {
  /**
   * True if this fetch includes a record that is on its last delivery attempt and is suspected of
   * crashing consumers.
   */
  isLast = false;
  private readonly limits: FetchBudgetLimits;
  /** The worker's suspects, including those of this fetch. */
  private readonly suspects: { readonly capacity: number; readonly held: number[] };
  private recordsMax: number;
  private records = 0;
  private bytes = 0;

  constructor(limits: FetchBudgetLimits) {
    this.limits = limits;
    this.suspects = { capacity: limits.suspects.capacity, held: [...limits.suspects.held] };
    this.recordsMax = this.sizeFor(0);
  }

  get isFull(): boolean {
    return this.records >= this.recordsMax;
  }

  /**
   * True if the fetch is allowed to exceed its record limit in order to acquire the rest of a
   * record batch that it has started.
   */
  get finishesBatch(): boolean {
    return this.limits.takesWholeBatches && this.recordsMax === this.sizeFor(0);
  }

  /** True if the current fetch may acquire this record for redelivery. */
  admits(record: Attempts): boolean {
    const { takesLast, attemptsMax } = this.limits;
    if (!mayRedeliver(record, { takesLast, suspects: this.suspects }, attemptsMax)) return false;
    return this.records < Math.min(this.recordsMax, this.sizeFor(record.attempts));
  }

  /**
   * Whether another record fits within the fetch's byte limit. Bytes are counted per batch, so
   * `bytes` is 0 for a further record of a batch that is already counted.
   */
  fits(bytes: number): boolean {
    return this.records === 0 || bytes === 0 || this.bytes + bytes <= this.limits.bytesMax;
  }

  /** Counts a record against this fetch's limits. Call this before the record is acquired. */
  add(bytes: number, record?: Attempts): void {
    this.records += 1;
    this.bytes += bytes;
    if (record === undefined) return;
    if (record.silence !== undefined) this.suspects.held.push(record.attempts);
    this.recordsMax = Math.min(this.recordsMax, this.sizeFor(record.attempts));
    this.isLast = isLastOfSuspect(record, this.limits.attemptsMax);
  }

  private sizeFor(attempts: number): number {
    const { recordsMax, aheadMax = 0, attemptsMax } = this.limits;
    // Allow `aheadMax` extra records for prefetching only if records get more than one delivery
    // attempt. If the consumer crashes, a prefetched record can lose an attempt without having been
    // processed, and that must not be its only attempt.
    if (attempts === 0) return attemptsMax > 1 ? recordsMax + aheadMax : recordsMax;
    if (attempts + 1 >= attemptsMax) return 1;
    const halvings = attempts - Math.max(2, Math.ceil(attemptsMax / 2)) + 1;
    return halvings > 0 ? Math.max(1, Math.floor(recordsMax / 2 ** halvings)) : recordsMax;
  }
}
