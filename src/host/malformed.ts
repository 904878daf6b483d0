import { MalformedBytes } from '../base/byte-reader.ts';
import { InvariantViolation } from '../base/invariant.ts';

/** For errors of decoding a frame. Impossible numbers violate invariants of the model, and they too come from the sender. */
export function meansMalformed(error: unknown): error is Error {
  return error instanceof MalformedBytes || error instanceof InvariantViolation;
}
