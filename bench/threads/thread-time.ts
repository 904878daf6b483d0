/** What Linux knows of this thread's time. Node 20 only knows that of the whole process. */
import { readFileSync } from 'node:fs';

/** To ask takes some microseconds, and a shorter pause does not matter. */
const PAUSE_MS_MIN = 0.2;

let lastMs = performance.now();
let waitedMs = schedulerMs().waited;
let lostMs = 0;

/** How long the thread has run, and how long it has waited for a core. */
export function schedulerMs(): { ran: number; waited: number } {
  const [ran, waited] = readFileSync('/proc/thread-self/schedstat', 'utf8').split(' ');
  return { ran: Number(ran) / 1e6, waited: Number(waited) / 1e6 };
}

/** A fine clock that stands still while other programs have the core. */
export function ownMs(): number {
  const nowMs = performance.now();
  const passedMs = nowMs - lastMs;
  lastMs = nowMs;
  if (passedMs < PAUSE_MS_MIN) return nowMs - lostMs;
  const { waited } = schedulerMs();
  lastMs = performance.now();
  lostMs += Math.min(waited - waitedMs, passedMs) + lastMs - nowMs;
  waitedMs = waited;
  return lastMs - lostMs;
}
