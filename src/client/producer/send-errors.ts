/** Sends that fail together share one error object, so it is copied before it is changed. */
import { KafkaJSError } from '../errors.ts';

/** A key appears in a message only if it is short and printable, because messages are logged. */
const KEY_BYTES_MAX = 100;

interface MessagePlace {
  readonly topic: string;
  readonly partition?: number;
  readonly messageIndex: number;
}

/** Returns a copy of the error that names the message which caused it. */
export function naming(error: Error, place: MessagePlace, key: Uint8Array | null): Error {
  const isShown = key && key.length <= KEY_BYTES_MAX && key.every((one) => one >= 32 && one < 127);
  const withKey = isShown ? ` with key ${JSON.stringify(String.fromCharCode(...key))}` : '';
  const message = `messages[${place.messageIndex}]${withKey} for topic ${place.topic} was rejected. ${error.message}`;
  const copy = copyOfError(error, () => error.stack?.replace(error.message, () => message));
  return Object.assign(copy, place, { message });
}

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
    // A send that has waited passes through this function twice.
    return [error.stack, ...callers.filter((line) => !error.stack?.includes(line))].join('\n');
  });
}
