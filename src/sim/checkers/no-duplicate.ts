/**
 * Checks the log for duplicate and reordered records.
 *
 * The application sends each value only once, so a value must appear in the log at most once. This
 * is checked for every record that is acknowledged or read.
 *
 * The records of an idempotent producer must be in the order in which they were sent, even after
 * retries. This is checked when a whole partition is read. Non-idempotent producers are exempt,
 * because a write that they gave up on may be appended after their next write.
 */
import { Checker, type Tally } from './checker-base-class.ts';

export interface Origin {
  readonly producer: string;
  /** Increases with each record of the same producer. */
  readonly number: number;
}

export class NoDuplicate extends Checker {
  private readonly partition: string;
  private readonly offsetOf = new Map<string, number>();
  /**
   * Returns which producer sent a value, and the value's place in that producer's send order.
   * Undefined if no order is guaranteed for the value.
   */
  private readonly originOf: (value: string) => Origin | undefined;

  constructor(
    tally: Tally,
    options: {
      partition: string;
      originOf: (value: string) => Origin | undefined;
    },
  ) {
    super(tally);
    this.partition = options.partition;
    this.originOf = options.originOf;
  }

  seen(offset: number, value: string): void {
    this.countCheck();
    const elsewhere = this.offsetOf.get(value);
    if (elsewhere === undefined) this.offsetOf.set(value, offset);
    else if (elsewhere !== offset) {
      const shown = JSON.stringify(value.slice(0, 20));
      this.broken(`${this.partition}: ${shown} is at ${elsewhere} and at ${offset}`);
    }
  }

  readToEnd(values: readonly string[]): void {
    this.countCheck(values.length);
    const last = new Map<string, number>();
    for (const value of values) {
      const origin = this.originOf(value);
      if (origin === undefined) continue;
      const before = last.get(origin.producer);
      if (before !== undefined && origin.number <= before) {
        this.broken(
          `${this.partition}: of ${origin.producer}, ${origin.number} is behind ${before}`,
        );
      }
      last.set(origin.producer, origin.number);
    }
  }
}
