/** Sends that fail together share one error object, so it is copied before it is changed. */
import { KafkaJSError } from '../errors.ts';

export function copyOfError(error: Error, stack = (): unknown => error.stack): Error {
  let assigned: unknown;
  const copy = Object.defineProperties(new Error(), {
    ...Object.getOwnPropertyDescriptors(error),
    // V8 formats a stack trace when it is first read, which takes longer than the rest of a send.
    stack: {
      get: () => (assigned ??= stack()),
      set(value: unknown) {
        assigned = value;
      },
      configurable: true,
    },
  });
  return Object.setPrototypeOf(copy, Object.getPrototypeOf(error)) as Error;
}

/**
 * A rejection handler that adds the functions that await its promise to the error's stack trace.
 * V8 finds them only if each promise on the way has a single handler.
 */
export function throwWithCallers(error: unknown): never {
  if (!(error instanceof KafkaJSError)) throw error;
  const here = new Error();
  throw copyOfError(error, () => {
    const callers = here.stack?.split('\n').slice(2) ?? [];
    return [error.stack, ...callers].join('\n');
  });
}
