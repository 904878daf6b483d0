/**
 * A fuzzing seed is a valid input plus a list of marks. Each mark gives the position of a length,
 * count or type tag in that input.
 */
export interface Mark {
  readonly at: number;
  /**
   * The size in bytes of the big-endian integer at this position, or 0 if the integer is a varint.
   */
  readonly width: 0 | 1 | 2 | 4 | 8;
  /** The end position of the whole field that starts at `at`, if it is known. */
  readonly end?: number;
}

export interface Seed {
  readonly bytes: Uint8Array;
  readonly marks: readonly Mark[];
}

const NO_MARKS: readonly Mark[] = [];

export function seedOf(bytes: Uint8Array, marks: readonly Mark[] = NO_MARKS): Seed {
  return { bytes: Uint8Array.from(bytes), marks };
}

export function joined(chunks: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(chunks.reduce((sum, chunk) => sum + chunk.length, 0));
  let at = 0;
  for (const chunk of chunks) {
    whole.set(chunk, at);
    at += chunk.length;
  }
  return whole;
}
