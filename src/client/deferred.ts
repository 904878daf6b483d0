export type Deferred<T> = PromiseWithResolvers<T>;

/** Like `Promise.withResolvers`, but a rejection that nothing awaits is not an unhandled one. */
export function deferred<T>(): Deferred<T> {
  const result = Promise.withResolvers<T>();
  result.promise.catch(() => undefined);
  return result;
}
