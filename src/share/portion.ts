/**
 * How many records one fetch may acquire, over all its partitions. A record that kills its consumer uses up the attempts of all
 * that came with it. So records that have failed often come in smaller portions, and at their last attempt alone.
 */
import type { Attempts } from './stored-delivery.ts';

export interface PortionLimits {
  readonly recordsMax: number;
  /** So many more, while all are at their first attempt. */
  readonly aheadMax?: number | undefined;
  readonly takesWholeBatches: boolean;
  readonly bytesMax: number;
  readonly attemptsMax: number;
  /** False: the member holds a record that may kill it, so it gets no other such record. */
  readonly takesLast: boolean;
}

/** Whether the next attempt is the last, of a record that may have killed its consumers. */
export function isLastOfSuspect({ attempts, silence }: Attempts, attemptsMax: number): boolean {
  return silence !== undefined && attempts + 1 >= attemptsMax;
}

export class Portion {
  /** It consists of the last attempt of a record that may have killed its consumers. */
  isLast = false;
  private readonly limits: PortionLimits;
  private recordsMax: number;
  private records = 0;
  private bytes = 0;

  constructor(limits: PortionLimits) {
    this.limits = limits;
    this.recordsMax = this.sizeFor(0);
  }

  get isFull(): boolean {
    return this.records >= this.recordsMax;
  }

  /** Whether a batch that has given a record may give all its others. */
  get finishesBatch(): boolean {
    return this.limits.takesWholeBatches && this.recordsMax === this.sizeFor(0);
  }

  /** For a record that was delivered before. */
  admits(record: Attempts): boolean {
    const { takesLast, attemptsMax } = this.limits;
    if (!takesLast && isLastOfSuspect(record, attemptsMax)) return false;
    return this.records < Math.min(this.recordsMax, this.sizeFor(record.attempts));
  }

  /** Bytes count by batches: 0 for a further record of the same one. */
  fits(bytes: number): boolean {
    return this.records === 0 || bytes === 0 || this.bytes + bytes <= this.limits.bytesMax;
  }

  /** Call this before the record is acquired. */
  add(bytes: number, record?: Attempts): void {
    this.records += 1;
    this.bytes += bytes;
    if (record === undefined) return;
    this.recordsMax = Math.min(this.recordsMax, this.sizeFor(record.attempts));
    this.isLast = isLastOfSuspect(record, this.limits.attemptsMax);
  }

  private sizeFor(attempts: number): number {
    const { recordsMax, aheadMax = 0, attemptsMax } = this.limits;
    // A record that is fetched ahead must be able to spare an attempt.
    if (attempts === 0) return attemptsMax > 1 ? recordsMax + aheadMax : recordsMax;
    if (attempts + 1 >= attemptsMax) return 1;
    const halvings = attempts - Math.max(2, Math.ceil(attemptsMax / 2)) + 1;
    return halvings > 0 ? Math.max(1, Math.floor(recordsMax / 2 ** halvings)) : recordsMax;
  }
}
