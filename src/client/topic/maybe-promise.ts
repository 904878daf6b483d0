/**
 * Codecs and schemas may be asynchronous. If neither is, no promise is created, because that would
 * cost about as much as parsing a small record.
 */
export type MaybePromise<T> = T | Promise<T>;

/** `instanceof` would miss a promise from another realm, such as Jest's. */
export function isPromise<T>(value: MaybePromise<T>): value is Promise<T> {
  return typeof (value as Partial<Promise<T>> | null | undefined)?.then === 'function';
}

export function andThen<T, Next>(
  value: MaybePromise<T>,
  next: (value: T) => MaybePromise<Next>,
): MaybePromise<Next> {
  return isPromise(value) ? value.then(next) : next(value);
}

/** Catches both a throw and a rejection. */
export function orElse<T>(
  work: () => MaybePromise<T>,
  recover: (error: unknown) => MaybePromise<T>,
): MaybePromise<T> {
  try {
    const value = work();
    return isPromise(value) ? value.then(undefined, recover) : value;
  } catch (error) {
    return recover(error);
  }
}

export function all<T>(values: MaybePromise<T>[]): MaybePromise<T[]> {
  if (!values.some(isPromise)) return values as T[];
  return Promise.all(values.map((value) => Promise.resolve(value)));
}
