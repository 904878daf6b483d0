/** The checkers of share groups, and what they know of each record. */
import { Checker } from '../checker.ts';
import type { Tallies } from '../tallies.ts';

/**
 * When a call was made or answered, and the terms of the partition then. A deposed leader that does not know it yet may deliver
 * what its successor has finished. So only a fetch that no such leader can have answered is held against an earlier answer.
 */
export interface Moment {
  readonly atMs: number;
  /** Of a call: the lowest term of a leader that may answer it. Of an answer: the highest term so far. */
  readonly term: number;
}

export interface Delivered {
  readonly name: string;
  readonly value: string;
  readonly attempt: number;
  readonly asked: Moment;
  readonly answered: Moment;
}

/** What the members did with one record. */
export class JobStory {
  value: string | undefined;
  /** From each of these moments on, no attempt has a lower number. */
  readonly floors: { readonly since: Moment; readonly attempt: number }[] = [];
  /** Since then it is stored as accepted or rejected. */
  finished: Moment | undefined;
  mayBeAccepted = false;
  mayBeRejected = false;
}

function isAfter(asked: Moment, answered: Moment): boolean {
  return asked.atMs > answered.atMs && asked.term >= answered.term;
}

/** A record whose acknowledgement was confirmed is never delivered again. */
class FinishedStaysFinished extends Checker {
  delivered({ name, asked }: Delivered, { finished }: JobStory): void {
    this.looked();
    if (finished === undefined || !isAfter(asked, finished)) return;
    this.broken(
      `${name} came again, although it was acknowledged at ${finished.atMs.toFixed(0)} ms`,
    );
  }
}

/** The number of a record's attempt never falls, rises after a confirmed release, and stays within the limit. */
class AttemptsNeverFall extends Checker {
  delivered({ name, attempt, asked }: Delivered, { floors }: JobStory, attemptsMax: number): void {
    this.looked();
    if (attempt > attemptsMax)
      this.broken(`${name} came with attempt ${attempt} of ${attemptsMax}`);
    const floor = floors.find((one) => one.attempt > attempt && isAfter(asked, one.since));
    if (floor === undefined) return;
    this.broken(`${name} came with attempt ${attempt}, after it had reached ${floor.attempt}`);
  }
}

/** At the end each record was accepted or is a dead letter, and members and letters had what the log has. */
class NoJobLost extends Checker {
  ended(
    name: string,
    value: string,
    story: JobStory,
    letters: readonly Letter[],
    attemptsMax: number,
  ): void {
    this.looked();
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

/** Longer than all locks that members let run out, and several elections. Shorter than the other locks. */
const DRAINED_MS_MAX = 15_000;

/** The stored start offset never falls, and soon after the last fault it is the end of the log. */
class StartOffsetMoves extends Checker {
  private readonly highest = new Map<string, number>();

  /** For one reader, which asks again only when it has the last answer or has given up on it. */
  saw(partition: string, startOffset: number | undefined): void {
    this.looked();
    const before = this.highest.get(partition);
    if (before !== undefined && (startOffset ?? -1) < before) {
      this.broken(`the start offset of ${partition} fell from ${before} to ${startOffset}`);
    }
    if (startOffset !== undefined) this.highest.set(partition, startOffset);
  }

  waited(waitedMs: number, complaint: string | undefined): void {
    this.looked();
    if (complaint === undefined || waitedMs <= DRAINED_MS_MAX) return;
    this.broken(`${DRAINED_MS_MAX} ms after the last fault, ${complaint}`);
  }
}

export class ShareCheckers {
  readonly noJobLost: NoJobLost;
  readonly startOffsetMoves: StartOffsetMoves;
  private readonly finishedStaysFinished: FinishedStaysFinished;
  private readonly attemptsNeverFall: AttemptsNeverFall;
  private readonly stories = new Map<string, JobStory>();

  constructor(tallies: Tallies, hasShareGroup: boolean) {
    const tallyOf = (checker: string) => {
      if (!hasShareGroup) tallies.excuse(checker);
      return tallies.of(checker);
    };
    this.noJobLost = new NoJobLost(tallyOf('NoJobLost'));
    this.startOffsetMoves = new StartOffsetMoves(tallyOf('StartOffsetMoves'));
    this.finishedStaysFinished = new FinishedStaysFinished(tallyOf('FinishedStaysFinished'));
    this.attemptsNeverFall = new AttemptsNeverFall(tallyOf('AttemptsNeverFall'));
  }

  /** `name`: the partition and the offset. */
  storyOf(name: string): JobStory {
    if (!this.stories.has(name)) this.stories.set(name, new JobStory());
    return this.stories.get(name)!;
  }

  delivered(delivery: Delivered, attemptsMax: number): void {
    const story = this.storyOf(delivery.name);
    this.finishedStaysFinished.delivered(delivery, story);
    this.attemptsNeverFall.delivered(delivery, story, attemptsMax);
    story.value ??= delivery.value;
    story.floors.push({ since: delivery.answered, attempt: delivery.attempt });
  }
}
