/**
 * Checks that offsets start at 0 and have no gaps: a sequential reader always gets the next offset,
 * and the log start offset is above 0 only if retention is enabled. Every record that any reader
 * gets is checked.
 */
import { Checker, type Tally } from './checker-base-class.ts';

export class OffsetDense extends Checker {
  private readonly partition: string;
  private readonly mayLosePrefix: boolean;

  constructor(tally: Tally, options: { partition: string; mayLosePrefix: boolean }) {
    super(tally);
    this.partition = options.partition;
    this.mayLosePrefix = options.mayLosePrefix;
  }

  read(offset: number, expected: number): void {
    this.countCheck();
    if (offset !== expected) {
      this.broken(`${this.partition}: after ${expected - 1} comes ${offset}`);
    }
  }

  /**
   * Called when a reader at `offset` gets an out-of-range error from a log that starts at
   * `logStart`.
   */
  outOfRange(offset: number, logStart: number): void {
    this.countCheck();
    if (offset >= logStart) {
      this.broken(
        `${this.partition}: ${offset} is out of range of a log that starts at ${logStart}`,
      );
    }
  }

  startSeen(logStart: number): void {
    if (logStart > 0 && !this.mayLosePrefix) {
      this.broken(`${this.partition} starts at ${logStart}`);
    }
  }
}
