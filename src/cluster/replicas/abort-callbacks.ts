const callbacksBySignal = new WeakMap<AbortSignal, (() => void)[]>();

/**
 * The callbacks of the polls that end when `signal` is aborted. The signal belongs to a connection,
 * and keeps its listener between polls, because adding and removing one is expensive.
 */
export function abortCallbacksOf(signal: AbortSignal): (() => void)[] {
  const known = callbacksBySignal.get(signal);
  if (known !== undefined) return known;
  const callbacks: (() => void)[] = [];
  callbacksBySignal.set(signal, callbacks);
  signal.addEventListener('abort', () => {
    for (const callback of callbacks.slice()) callback();
  });
  return callbacks;
}
