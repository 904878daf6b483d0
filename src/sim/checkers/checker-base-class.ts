/**
 * The base class of the simulator's checkers. Each checker verifies one guarantee and throws
 * GuaranteeViolation if the guarantee does not hold. Its `Tally` counts the checks that it has run
 * and the items that it has checked.
 */

/** A guarantee was violated, which ends the run. */
export class GuaranteeViolation extends Error {
  override readonly name = 'GuaranteeViolation';
}

export class Tally {
  readonly checker: string;
  looks = 0;
  things = 0;

  constructor(checker: string) {
    this.checker = checker;
  }
}

export abstract class Checker {
  private readonly tally: Tally;

  constructor(tally: Tally) {
    this.tally = tally;
  }

  protected countCheck(things = 1): void {
    this.tally.looks += 1;
    this.tally.things += things;
  }

  protected broken(what: string): never {
    throw new GuaranteeViolation(`${this.tally.checker}: ${what}`);
  }
}
