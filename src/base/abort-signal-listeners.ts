/**
 * Abort callbacks share one event listener per signal. Hundreds of requests may wait on the same
 * signal, but Node warns of a leak when a signal has more than ten listeners.
 */

/** Like `listenForAbort`, but calls back immediately if the signal is already aborted. */
export function onAbort(signal: AbortSignal, callback: () => void): () => void {
  if (!signal.aborted) return listenForAbort(signal, callback);
  callback();
  return () => undefined;
}

/**
 * Calls `callback` when the signal is aborted, but not if it was already aborted before this call.
 * Returns a function that unregisters the callback.
 */
export function listenForAbort(signal: AbortSignal | undefined, callback: () => void): () => void {
  if (signal === undefined) return () => undefined;
  return (listeners.get(signal) ?? new SharedListener(signal)).add(callback);
}

const listeners = new WeakMap<AbortSignal, SharedListener>();

class SharedListener {
  private readonly signal: AbortSignal;
  private readonly entries = new Set<{ readonly callback: () => void }>();
  private readonly aborted = (): void => {
    this.remove();
    // Do not iterate over a copy of the set. One callback might unregister a later one, which must
    // then be skipped.
    for (const entry of this.entries) {
      this.entries.delete(entry);
      entry.callback();
    }
  };

  constructor(signal: AbortSignal) {
    this.signal = signal;
    listeners.set(signal, this);
    signal.addEventListener('abort', this.aborted, { once: true });
  }

  add(callback: () => void): () => void {
    const entry = { callback };
    this.entries.add(entry);
    return () => {
      if (this.entries.delete(entry) && this.entries.size === 0) this.remove();
    };
  }

  private remove(): void {
    this.signal.removeEventListener('abort', this.aborted);
    listeners.delete(this.signal);
  }
}
