/** The checkers of share groups, and the delivery history that they keep for each record. */
import { Checker } from '../checker-base-class.ts';
import type { CoverageCounts } from '../coverage-counts.ts';

/**
 * The time of a request or response, and the partition's Raft term at that time.
 *
 * Time alone is not enough. Suppose that a record is acknowledged at a new leader. A deposed leader
 * can still deliver that record later, and this is not a bug. The checkers use the term to exclude
 * such deliveries.
 */
export interface TimeAndTerm {
  readonly atMs: number;
  /**
   * The partition's Raft term. For a request, this is the lowest term of any leader that could
   * serve the request. For a response, it is the highest term that the partition had reached when
   * the response arrived.
   */
  readonly term: number;
}

export interface Delivered {
  readonly name: string;
  readonly value: string;
  readonly attempt: number;
  readonly asked: TimeAndTerm;
  readonly answered: TimeAndTerm;
}

/** What the members did with one record. */
export class JobHistory {
  value: string | undefined;
  /**
   * Lower bounds for this record's delivery attempt number, each with the time from which it
   * applies. For example, once a member has received attempt 2, any later fetch must return attempt
   * 2 or higher.
   */
  readonly floors: { readonly since: TimeAndTerm; readonly attempt: number }[] = [];
  /**
   * When a broker first confirmed that this record was accepted or rejected. Undefined until then.
   */
  finished: TimeAndTerm | undefined;
  mayBeAccepted = false;
  mayBeRejected = false;
}

function isAfter(asked: TimeAndTerm, answered: TimeAndTerm): boolean {
  return asked.atMs > answered.atMs && asked.term >= answered.term;
}

/** A record whose acknowledgement was confirmed is never delivered again. */
class FinishedStaysFinished extends Checker {
  delivered({ name, asked }: Delivered, { finished }: JobHistory): void {
    this.countCheck();
    if (finished === undefined || !isAfter(asked, finished)) return;
    this.broken(
      `${name} came again, although it was acknowledged at ${finished.atMs.toFixed(0)} ms`,
    );
  }
}

/**
 * Checks a record's delivery attempt number. It must never decrease or exceed the limit. After the
 * broker confirms that the record was released, the next delivery must have a higher number.
 */
class AttemptsNeverFall extends Checker {
  delivered(
    { name, attempt, asked }: Delivered,
    { floors }: JobHistory,
    attemptsMax: number,
  ): void {
    this.countCheck();
    if (attempt > attemptsMax)
      this.broken(`${name} came with attempt ${attempt} of ${attemptsMax}`);
    const floor = floors.find((one) => one.attempt > attempt && isAfter(asked, one.since));
    if (floor === undefined) return;
    this.broken(`${name} came with attempt ${attempt}, after it had reached ${floor.attempt}`);
  }
}

/**
 * Checks that by the end of the run every record was either accepted or dead-lettered, and that the
 * values in deliveries and dead letters matched the log.
 */
class NoJobLost extends Checker {
  ended(
    name: string,
    value: string,
    story: JobHistory,
    letters: readonly Letter[],
    attemptsMax: number,
  ): void {
    this.countCheck();
    if (!story.mayBeAccepted && letters.length === 0) {
      this.broken(`${name} is finished, but nobody accepted it and it is no dead letter`);
    }
    for (const other of [story.value ?? value, ...letters.map((letter) => letter.value)]) {
      if (other !== value) this.broken(`${name} is ${value}, and was handed on as ${other}`);
    }
    if (letters.some(({ attempts }) => attempts < attemptsMax) && !story.mayBeRejected) {
      this.broken(`${name} is a dead letter, although it had attempts left and nobody rejected it`);
    }
  }
}

export interface Letter {
  readonly value: string;
  readonly attempts: number;
}

/**
 * How long a share group is given to finish all records after the last fault. This is enough for
 * several elections, and for a short record lock (up to a second) to expire.
 *
 * Some simulated members use one-hour locks. The brokers must release those locks when the member
 * is gone, or the check fails.
 */
const DRAINED_MS_MAX = 15_000;

/**
 * The stored start offset never decreases, and reaches the end of the log soon after the last
 * fault.
 */
class StartOffsetMoves extends Checker {
  private readonly highest = new Map<string, number>();

  /**
   * Checks that an observed start offset is not lower than an earlier one. The observations must
   * come from a single reader with at most one request in flight.
   */
  saw(partition: string, startOffset: number | undefined): void {
    this.countCheck();
    const before = this.highest.get(partition);
    if (before !== undefined && (startOffset ?? -1) < before) {
      this.broken(`the start offset of ${partition} fell from ${before} to ${startOffset}`);
    }
    if (startOffset !== undefined) this.highest.set(partition, startOffset);
  }

  waited(waitedMs: number, problem: string | undefined): void {
    this.countCheck();
    if (problem === undefined || waitedMs <= DRAINED_MS_MAX) return;
    this.broken(`${DRAINED_MS_MAX} ms after the last fault, ${problem}`);
  }
}

export class ShareCheckers {
  readonly noJobLost: NoJobLost;
  readonly startOffsetMoves: StartOffsetMoves;
  private readonly finishedStaysFinished: FinishedStaysFinished;
  private readonly attemptsNeverFall: AttemptsNeverFall;
  private readonly histories = new Map<string, JobHistory>();

  constructor(tallies: CoverageCounts, hasShareGroup: boolean) {
    const tallyOf = (checker: string) => {
      if (!hasShareGroup) tallies.excuse(checker);
      return tallies.of(checker);
    };
    this.noJobLost = new NoJobLost(tallyOf('NoJobLost'));
    this.startOffsetMoves = new StartOffsetMoves(tallyOf('StartOffsetMoves'));
    this.finishedStaysFinished = new FinishedStaysFinished(tallyOf('FinishedStaysFinished'));
    this.attemptsNeverFall = new AttemptsNeverFall(tallyOf('AttemptsNeverFall'));
  }

  /**
   * Returns the delivery history of a record. `name` identifies the record's partition and offset.
   */
  storyOf(name: string): JobHistory {
    if (!this.histories.has(name)) this.histories.set(name, new JobHistory());
    return this.histories.get(name)!;
  }

  delivered(delivery: Delivered, attemptsMax: number): void {
    const story = this.storyOf(delivery.name);
    this.finishedStaysFinished.delivered(delivery, story);
    this.attemptsNeverFall.delivered(delivery, story, attemptsMax);
    story.value ??= delivery.value;
    story.floors.push({ since: delivery.answered, attempt: delivery.attempt });
  }
}
