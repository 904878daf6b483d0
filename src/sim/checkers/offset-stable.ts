/**
 * Checks that the record at an offset always has the same value, on every replica. The check covers
 * every record that is acknowledged to a producer or returned to a reader.
 */
import { Checker, type Tally } from './checker-base-class.ts';

export class OffsetStable extends Checker {
  private readonly partition: string;
  private readonly valueAt = new Map<number, string>();

  constructor(tally: Tally, partition: string) {
    super(tally);
    this.partition = partition;
  }

  seen(offset: number, value: string, how: string): void {
    this.countCheck();
    const before = this.valueAt.get(offset);
    if (before === undefined) this.valueAt.set(offset, value);
    else if (before !== value) {
      this.broken(`${this.partition}: ${offset} was ${how} as ${show(value)}, was ${show(before)}`);
    }
  }
}

/**
 * Shortens a value for an error message. The start of a value identifies it, and the rest is
 * padding.
 */
function show(value: string): string {
  return JSON.stringify(value.slice(0, 20));
}
