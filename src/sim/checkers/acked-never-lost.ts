/**
 * Checks that a record acknowledged with acks=all is never lost, whichever replica becomes leader.
 * During the run, every log end offset that a broker reports must be above the offsets acknowledged
 * so far. At the end, once the cluster is healthy again, the checker requires each acknowledged
 * record to be at its offset, unless retention has deleted it.
 */
import { Checker, type Tally } from './checker-base-class.ts';

export class AckedNeverLost extends Checker {
  private readonly partition: string;
  private readonly valueAt = new Map<number, string>();
  private readonly somewhere = new Set<string>();
  /** One past the highest acknowledged offset. */
  private end = 0;

  constructor(tally: Tally, partition: string) {
    super(tally);
    this.partition = partition;
  }

  get acknowledgedEnd(): number {
    return this.end;
  }

  /**
   * Records an acknowledged batch. `endWhenSent` is the value that `acknowledgedEnd` had when the
   * batch was sent. The batch must start at or after that offset, because it must follow all
   * records that were already acknowledged.
   */
  acknowledged(baseOffset: number, values: readonly string[], endWhenSent: number): void {
    this.countCheck(values.length);
    if (baseOffset < endWhenSent) {
      this.broken(
        `${this.partition}: ${baseOffset} was given out after ${endWhenSent - 1} was acknowledged`,
      );
    }
    for (const [at, value] of values.entries()) this.valueAt.set(baseOffset + at, value);
    this.end = Math.max(this.end, baseOffset + values.length);
  }

  /** Records a value that a broker acknowledged without reporting its offset. */
  acknowledgedSomewhere(value: string): void {
    this.countCheck();
    this.somewhere.add(value);
  }

  /**
   * Checks that the latest offset that a broker returned is at least `endWhenAsked`. All records
   * below `endWhenAsked` had already been acknowledged when the request was sent.
   */
  latestListed(latest: number, endWhenAsked: number): void {
    this.countCheck();
    if (latest >= endWhenAsked) return;
    this.broken(
      `${this.partition}: latest is ${latest} after ${endWhenAsked - 1} was acknowledged`,
    );
  }

  /** Checks the contents of the whole partition, from `logStart` to `end`. */
  readToEnd(valueAt: ReadonlyMap<number, string>, logStart: number, end: number): void {
    this.countCheck(this.valueAt.size);
    for (const [offset, value] of this.valueAt) {
      if (offset < logStart) continue;
      if (valueAt.get(offset) === value) continue;
      const what = offset < end ? `is ${valueAt.get(offset)?.slice(0, 20)}` : `is not there`;
      this.broken(
        `${this.partition} has [${logStart}, ${end}), and acknowledged ${offset} ${what}`,
      );
    }
    // For some records, the broker sent an acknowledgment but did not report the offset. Search the
    // whole log for those records. Skip the search if retention has deleted anything, because a
    // deleted record would look like a lost one.
    if (logStart > 0 || this.somewhere.size === 0) return;
    const there = new Set(valueAt.values());
    const lost = [...this.somewhere].find((value) => !there.has(value));
    if (lost !== undefined) {
      this.broken(`${this.partition}: acknowledged "${lost.slice(0, 20)}" is nowhere`);
    }
  }
}
