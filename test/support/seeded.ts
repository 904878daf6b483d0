/**
 * Runs a seeded random test. The first line of a failure says what broke, for which seed, and how
 * to reproduce it.
 */
export async function seeded<T>(
  seed: number,
  again: string,
  scenario: () => Promise<T> | T,
): Promise<T> {
  try {
    return await scenario();
  } catch (error) {
    if (error instanceof Error) sayHowToRepeat(error, `seed ${seed}; again: ${again}`);
    throw error;
  }
}

/**
 * Adds `how`, the instructions for reproducing the failure, to the first line of the error message.
 * The error is modified in place, so that it keeps its stack trace and its assertion diff.
 */
export function sayHowToRepeat(error: Error, how: string, more: readonly string[] = []): void {
  const { message, stack = '' } = error;
  const [what, ...rest] = message.split('\n');
  error.message = [`${what} [${how}]`, ...rest, ...more].join('\n');
  // Update the message inside the stack too, because JSON test reports contain only the stack.
  error.stack = stack.replace(message, () => error.message);
}
