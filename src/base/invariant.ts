/** Indicates a bug, never a user error. The affected state must not be used any further. */
export class InvariantViolation extends Error {
  override readonly name = 'InvariantViolation';
}

/**
 * Throws if `condition` is false, even in production. Check one condition per call, so that the
 * error message shows which one failed.
 */
export function invariant(condition: boolean, fact: string): asserts condition {
  if (!condition) throw new InvariantViolation(fact);
}

/** Marks a branch that the types already rule out. */
export function unreachable(value: never): never {
  throw new InvariantViolation(`unreachable: ${JSON.stringify(value)}`);
}
