/**
 * A process that was paused may have lost the lock of its data directory. Only the main thread finds that out, with its next
 * timers (sign-of-life.ts). So the other threads stand still unless it has run its timers lately.
 */
const BEAT_MS = 1000;
/** Less than the silence after which a lock can be taken. */
const FRESH_SECONDS = 3;

/** Memory that the threads share. It has the second in which the main thread last ran its timers. */
export type Pulse = Int32Array<SharedArrayBuffer>;

function systemSeconds(): number {
  return process.hrtime()[0];
}

/** In the main thread. */
export function givePulse(): { readonly pulse: Pulse; readonly end: () => void } {
  const pulse = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  const give = (seconds: number): void => {
    Atomics.store(pulse, 0, seconds);
    Atomics.notify(pulse, 0);
  };
  give(systemSeconds());
  // Behind all timers that are due, so behind that of the lock.
  const timer = setInterval(() => setImmediate(give, systemSeconds()), BEAT_MS).unref();
  return { pulse, end: () => clearInterval(timer) };
}

/** In another thread. Returns what each of its timers and each change of the disk has to call first. */
export function followPulse(pulse: Pulse): () => void {
  const wait = (): void => {
    for (;;) {
      const seconds = Atomics.load(pulse, 0);
      if (systemSeconds() - seconds <= FRESH_SECONDS) return;
      Atomics.wait(pulse, 0, seconds);
    }
  };
  // For steps that follow each other without a timer.
  setInterval(wait, BEAT_MS).unref();
  return wait;
}
