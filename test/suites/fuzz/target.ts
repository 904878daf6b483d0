/**
 * The interface of a fuzz target. A target passes the fuzzer's bytes to production code, which is
 * either a single decoder or a whole client session.
 */
import type { FindingKind } from './finding.ts';
import type { Seed } from './seed.ts';

export interface Verdict {
  readonly isAccepted: boolean;
  /**
   * Identifies the behavior that was reached. An input that reaches new behavior is mutated
   * further.
   */
  readonly feature: string;
}

// oxlint-disable-next-line typescript/no-explicit-any
type ErrorClass = abstract new (...args: any[]) => Error;

export interface Target {
  readonly name: string;
  /** A description of the code that this target fuzzes. It is shown in the results table. */
  readonly what: string;
  /** The errors with which this target rejects bad input. Any other error is a finding. */
  readonly refusals: readonly ErrorClass[];
  /** This target's relative share of a run's inputs. */
  readonly weight: number;
  readonly inputBytesMax?: number;
  /** Valid inputs; each must be accepted. */
  seeds(): readonly Seed[] | Promise<readonly Seed[]>;
  /**
   * Runs one input. Throws one of the errors in `refusals` if the input is rejected, or a `Finding`
   * if the input reveals a bug.
   */
  run(input: Uint8Array): Verdict | Promise<Verdict>;
  /**
   * Fixes checksums and sizes, so that the code after those checks is reached. Applied to three out
   * of four inputs.
   */
  readonly repair?: (input: Uint8Array) => void;
}

export function accepted(feature: string): Verdict {
  return { isAccepted: true, feature };
}

export function refused(feature: string): Verdict {
  return { isAccepted: false, feature };
}

/** A copy of a decoder with a planted bug, which the fuzzer must find. */
export interface Canary {
  readonly target: Target;
  readonly kind: FindingKind;
  /** The bug must be found within this many inputs. */
  readonly within: number;
}
