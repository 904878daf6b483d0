/**
 * The kinds of bug that the fuzzer reports. A decoder that rejects bad input with an expected error
 * does not count as a bug.
 */
export type FindingKind =
  /** An error that the decoder is not allowed to throw. */
  | 'exception'
  | 'slow'
  /** The output or memory use is out of proportion to the input. */
  | 'allocation'
  /** Encoding and decoding the result again gives a different value. */
  | 'round-trip'
  /** Two decoders of one format disagree, or one contradicts itself. */
  | 'differential'
  /** A valid corpus input was rejected. */
  | 'refused-seed';

export class Finding extends Error {
  override readonly name = 'Finding';
  readonly kind: FindingKind;

  constructor(kind: FindingKind, message: string, cause?: unknown) {
    super(message, { cause });
    this.kind = kind;
  }
}
