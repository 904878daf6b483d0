/**
 * Calls `act` when the signal is aborted. Returns a function that cancels this. All callbacks share
 * one listener, because Node 20 warns about more than ten listeners on a signal, and an application
 * may pass the same signal to hundreds of sends.
 */
export function onAbort(signal: AbortSignal | undefined, act: () => void): () => void {
  if (signal === undefined) return () => undefined;
  const waiting = waitingFor.get(signal) ?? new Waiting(signal);
  return waiting.add(act);
}

const waitingFor = new WeakMap<AbortSignal, Waiting>();

class Waiting {
  private readonly signal: AbortSignal;
  private readonly acts = new Set<{ readonly act: () => void }>();
  private readonly aborted = (): void => {
    this.end();
    // One callback may cancel another.
    for (const entry of this.acts) {
      this.acts.delete(entry);
      entry.act();
    }
  };

  constructor(signal: AbortSignal) {
    this.signal = signal;
    waitingFor.set(signal, this);
    signal.addEventListener('abort', this.aborted, { once: true });
  }

  add(act: () => void): () => void {
    const entry = { act };
    this.acts.add(entry);
    return () => {
      if (this.acts.delete(entry) && this.acts.size === 0) this.end();
    };
  }

  private end(): void {
    this.signal.removeEventListener('abort', this.aborted);
    waitingFor.delete(this.signal);
  }
}
